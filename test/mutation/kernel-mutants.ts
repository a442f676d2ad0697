/**
 * Mutants of the kernel, and of the code that keeps its memory images current. Each must be killed by comparing
 * searches with and without the kernel.
 *
 * @module
 */

const SUCCESSORS = "kernel/assembly/successors.ts"
const STEPS = "kernel/assembly/steps.ts"
const STATES = "kernel/assembly/states.ts"
const KERNEL = "kernel/kernel.ts"
const EXPLORATION = "explore/exploration.ts"

const mutant = (name: string, file: string, from: string, to = "") => ({ name: `kernel: ${name}`, file, from, to })

/** The mutants, in the form of `engine-mutants.ts`. */
export const kernelMutants = [
  mutant(
    "steps are taken in the order in which they are found",
    SUCCESSORS,
    "to > 0 && steps[to - 2] > node[at]",
    "false",
  ),
  mutant("instances without trees are not enabled", SUCCESSORS, "    if (node[JOINT_DIRECT] > 0) return UNKNOWN\n"),
  mutant("tables are about any number of copies", SUCCESSORS, "copies == 1 ?", "true ?"),
  mutant("gates without a table are closed", SUCCESSORS, "let open = tables.alwaysOpen[word]", "let open = 0"),
  mutant("copies need no key", SUCCESSORS, " || (keyLo[keys + after] | keyHi[keys + after]) == 0"),
  mutant("a fault is a step like others", SUCCESSORS, " << (FAULTY * outcome.isFault)"),
  mutant(
    "a behaviour may end anywhere",
    SUCCESSORS,
    "  if ((kinds & CHANGE) == 0 && !mayEnd(search, ends.ends, vector)) return false\n",
  ),
  mutant(
    "a state is within the constraint unless it is known not to be",
    SUCCESSORS,
    "if (within != TRUE)",
    "if (within == 0)",
  ),
  mutant("no state is too deep", SUCCESSORS, "[DEPTH] < tooDeep", "[DEPTH] <= tooDeep"),
  mutant("the visits of clusters are not counted", SUCCESSORS, "VISITS] += 1", "VISITS] += 0"),
  mutant(
    "all steps are looked up as if they left the first state",
    STEPS,
    "    if (search.parents[index] != record) {",
    "    if (record < 0) {",
  ),
  mutant(
    "the cell of one state is reused for the next",
    STEPS,
    "step.cells != cells || search.parents[index] != record",
    "step.cells != cells",
  ),
  mutant("a step is allowed where another one is", STEPS, "(load<u16>(cell) & step.bit) != 0", "load<u16>(cell) != 0"),
  mutant("an unevaluated predicate holds", STATES, "result < 0 || result ==", "result =="),
  mutant(
    "there is no limit of states",
    "explore/kernel-driver.ts",
    "Math.max(0, maxStates - counts.distinct)",
    "Infinity",
  ),
  mutant("the model is not asked again", EXPLORATION, "this.#crossCheck.remaining - 1", "Infinity"),
  mutant("it continues with the last page", KERNEL, "    this.#copied = -1\n  }", "  }"),
  mutant("its page does not move with the layout", KERNEL, "this.#copied !== settled", "this.#copied < 0"),
  mutant(
    "arrays are looked for where they were",
    KERNEL,
    "this.#search.at(settled + memory.released)",
    "this.#search.at(settled)",
  ),
  mutant("it ignores tables that were revalidated", "step/transition-table.ts", "    this.version++\n"),
  mutant(
    "it ignores predicates that read more",
    "check/predicates.ts",
    "    this.#indexed++\n",
    "    this.#indexed = 1\n",
  ),
  mutant("it ignores predicates of steps that read more", "check/step-table.ts", "    this.version++\n"),
  mutant(
    "it ignores steps of a refinement that read more",
    "check/refinement.ts",
    "this.#changes + this.#trees.readSetVersion",
    "this.#changes",
  ),
  mutant(
    "tables of steps are about all predicates",
    "check/step-table.ts",
    "return !this.#direct && this.#wide === undefined",
    "return true",
  ),
]
