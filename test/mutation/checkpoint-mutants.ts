/**
 * Mutants of checkpointing. Each must be detected by random models whose search is repeatedly killed and resumed.
 *
 * @module
 */

const WRITER = "checkpoint/checkpoint-writer.ts"
const RESUME = "checkpoint/resume.ts"
const CHECKPOINT = "checkpoint/checkpoint.ts"
const THREAD = "threads/search-thread.ts"
const PARTIAL_REPORT = "transfer/partial-report.ts"

/** The mutants, in the form of `engine-mutants.ts`. */
export const checkpointMutants = [
  {
    name: "checkpoints: states are written that were known already",
    file: WRITER,
    from: "      if (found[index] !== FRESH) continue\n",
    to: "",
  },
  {
    name: "checkpoints: the last states are not written before a checkpoint is",
    file: WRITER,
    from: "    this.flush(search.traces)\n",
    to: "",
  },
  {
    name: "checkpoints: only the first thread is asked for its part",
    file: THREAD,
    from: "helpers: Atomics.load(words, Word.workers) })",
    to: "helpers: 0 })",
  },
  {
    name: "checkpoints: the rest of a suspended level is resumed with the next one",
    file: RESUME,
    from: `unfinished-- > 0 ? "now" : "next"`,
    to: `"next"`,
  },
  {
    name: "checkpoints: a suspended search stores only the rest of its level",
    file: WRITER,
    from: "[frontier.waiting, frontier.coming]",
    to: "[frontier.waiting]",
  },
  {
    name: "checkpoints: a part is missing",
    file: CHECKPOINT,
    from: "isWhole: parts.length > others.length && ",
    to: "isWhole: ",
  },
  {
    name: "checkpoints: the initial states are expanded again",
    file: RESUME,
    from: "    frontier.clear()\n",
    to: "",
  },
  {
    name: "checkpoints: states keep the numbers that other threads had for them",
    file: RESUME,
    from: "this.#numbered(part.thread, parent),",
    to: "parent,",
  },
  {
    name: "checkpoints: elements that are gone bring no instances",
    file: RESUME,
    from: "layout.element(slot, revived(element, layout.slots[slot]))",
    to: "void [slot, element, revived]",
  },
  {
    name: "checkpoints: the initial states count twice",
    file: RESUME,
    from: "exploration.counts.distinct = exploration.counts.generated = 0",
    to: "exploration.counts.distinct = 0",
  },
  {
    name: "checkpoints: decided properties are not restored",
    file: RESUME,
    from: "found.set(property, one)",
    to: "void one",
  },
  {
    name: "checkpoints: symmetry reduction forgets which lists are sets",
    file: THREAD,
    from: "names?.areSets.set(key, areSets)",
    to: "void [names, key, areSets]",
  },
  {
    name: "checkpoints: action coverage is not restored",
    file: PARTIAL_REPORT,
    from: "  exploration.covered.merge(coverage)\n",
    to: "",
  },
  {
    name: "checkpoints: the depth is that of states found since",
    file: PARTIAL_REPORT,
    from: "  exploration.counts.depth = Math.max(exploration.counts.depth, depth)\n",
    to: "",
  },
]
