/**
 * Mutants of parallel search. Each must be killed by random models searched with several threads.
 *
 * @module
 */

const BARRIER = "threads/level-barrier.ts"
const CANONICAL = "threads/canonical-paths.ts"
const SET = "threads/shared-set.ts"
const TRANSFER = "transfer/state-transfer.ts"
const FRONTIER = "threads/shared-frontier.ts"
const THREAD = "threads/search-thread.ts"
const SEARCH = "threads/parallel-search.ts"
const PARTIAL_REPORT = "transfer/partial-report.ts"

/** The mutants, in the form of `engine-mutants.ts`. */
export const threadMutants = [
  {
    name: "threads: the canonical path keeps the parent that was found first",
    file: CANONICAL,
    from: "this.#leadsToTarget(candidate)) best = candidate",
    to: "false) best = candidate",
  },
  {
    name: "threads: the canonical path ends in any violating state",
    file: CANONICAL,
    from: "minimum === undefined || precedes(ranked, minimum)",
    to: "minimum === undefined",
  },
  {
    name: "threads: the canonical path leaves the constraint",
    file: CANONICAL,
    from: "predicates.constraint !== undefined && ",
    to: "false && ",
  },
  {
    name: "threads: a thread that receives work still counts as idle",
    file: BARRIER,
    from: "      Atomics.sub(words, Word.idle, 1)\n",
    to: "",
  },
  {
    name: "threads: the idle count is not reset for the next level",
    file: BARRIER,
    from: "    Atomics.store(words, Word.idle, 0)\n",
    to: "",
  },
  {
    name: "threads: a level ends when one thread is idle",
    file: BARRIER,
    from: "=== Atomics.load(words, Word.members)) this.#endLevel()",
    to: ">= 1) this.#endLevel()",
  },
  {
    name: "threads: entries near the start of the table are lost when it doubles",
    file: SET,
    from: "    else waiting.push(first, second)\n",
    to: "",
  },
  {
    name: "threads: the table is looked up as if it had not grown",
    file: SET,
    from: "const shift = 32 - words[Word.log2]",
    to: "const shift = 31",
  },
  {
    name: "threads: values keep the numbers that another thread has for them",
    file: TRANSFER,
    from: "numbers.every(([there, here]) => there === here)",
    to: "true",
  },
  {
    name: "threads: bits stay where another thread has them in their word",
    file: TRANSFER,
    from: "(ownShift - shift) & 31",
    to: "0",
  },
  {
    name: "threads: of the fields that move together, only the last one does",
    file: TRANSFER,
    from: "(moves.get(path)?.[1] ?? 0) | (mask << shift)",
    to: "mask << shift",
  },
  {
    name: "threads: states are unpacked onto stale words",
    file: TRANSFER,
    from: "    for (let word = base; word < record + own; word++) words[word] = 0\n",
    to: "",
  },
  {
    name: "threads: there is no room for the copies of an element",
    file: TRANSFER,
    from: `    if (element !== undefined && layout.slots[slot]?.kind === "bag") layout.count(field, element.most)\n`,
    to: "",
  },
  {
    name: "threads: the layout does not settle before states are unpacked",
    file: TRANSFER,
    from: "  layout.settle()\n",
    to: "",
  },
  {
    name: "threads: transferred states are not visited",
    file: TRANSFER,
    from: "    visit(words, base, state)\n",
    to: "",
  },
  {
    name: "threads: transferred states are also expanded by their sender",
    file: FRONTIER,
    from: "      this.now.remove(sent.length)\n",
    to: "",
  },
  {
    name: "threads: the initial states count for each thread",
    file: THREAD,
    from: "generated: progress.generated - this.#initial",
    to: "generated: progress.generated",
  },
  {
    name: "threads: the states of others do not count",
    file: PARTIAL_REPORT,
    from: "exploration.counts[count] += counts[count]",
    to: "exploration.counts[count] += 0",
  },
  {
    name: "threads: the workers' exercised properties are not merged",
    file: PARTIAL_REPORT,
    from: "  for (const property of tested) predicates.tested.add(property)\n",
    to: "",
  },
  {
    name: "threads: the workers' findings are not merged",
    file: SEARCH,
    from: "[this.#main.partialReport(), ...this.#others].flatMap",
    to: "[this.#main.partialReport()].flatMap",
  },
  {
    name: "threads: the longest trace is reported, not the shortest",
    file: PARTIAL_REPORT,
    from: "lengthOf(one) < lengthOf(known)",
    to: "lengthOf(one) > lengthOf(known)",
  },
  {
    name: "threads: a trace lacks its prefix from another thread",
    file: SEARCH,
    from: "steps: [...before.steps, ...steps]",
    to: "steps",
  },
  {
    name: "threads: the counterexample depends on the schedule",
    file: SEARCH,
    from: "if (nondeterministic.length > 0)",
    to: "if (false)",
  },
  {
    name: "threads: parallel findings count as sequential ones",
    file: THREAD,
    from: "if (isAlone) this.decidedAlone",
    to: "this.decidedAlone",
  },
  {
    name: "threads: workers do not share which lists of names are sets",
    file: THREAD,
    from: "    if (names !== undefined) names.areSets = new SharedDecisions(shared.decisions)\n",
    to: "",
  },
]
