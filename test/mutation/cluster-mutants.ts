/**
 * Mutants of a search on several machines.
 *
 * @module
 */

const SESSION = "cluster/session.ts"
const SEARCH = "cluster/cluster-search.ts"
const SET = "cluster/partitioned-set.ts"
const COMMON = "cluster/common-checkpoint.ts"

const mutant = (name: string, file: string, from: string, to = "") => ({ name: `cluster: ${name}`, file, from, to })

/** The mutants, in the form of `engine-mutants.ts`. */
export const clusterMutants = [
  mutant(
    "an initial state is new to all runners",
    SET,
    "if (this.#ownerOf(batch.lo[0]) === this.#self) ",
    "if (this.#self >= 0) ",
  ),
  mutant(
    "the bits of an answer are those of its first byte",
    SET,
    "fresh[at >> 3] >> (at & 7)",
    "fresh[at >> 3]",
  ),
  mutant(
    "discovered states are not recorded for a checkpoint",
    SET,
    "if (this.pending !== undefined) this.writer?.buffer(this.pending)",
  ),
  mutant(
    "the initial states count once for each runner",
    SESSION,
    "if (this.#runners.self > 0) this.#runner.exploration.counts.generated = 0",
  ),
  mutant(
    "a level ends while another runner still sends requests",
    SESSION,
    "if (hadLookUps) continue",
    "if (hadLookUps && !frontier.isIdle) continue",
  ),
  mutant(
    "all is explored when one runner has no states",
    SESSION,
    "this.statuses.every(({ queue }) => queue === 0)",
    "this.statuses.some(({ queue }) => queue === 0)",
  ),
  mutant(
    "a violation ends the search only where all have one",
    SESSION,
    "this.statuses.some(({ isViolated })",
    "this.statuses.every(({ isViolated })",
  ),
  mutant(
    "transferred states keep the sender's numbers",
    SESSION,
    "(from, state) => traces.addRemote(from, state)",
    "(_, state) => state + 0 * traces.count",
  ),
  mutant(
    "a checkpoint forgets the senders of transferred states",
    SESSION,
    "for (const origin of part.header.far) traces.origins.push(origin)",
  ),
  mutant(
    "a trace is assembled in the wrong order",
    SESSION,
    "[...before.steps, ...steps]",
    "[...steps, ...before.steps]",
  ),
  mutant("the other runners' counts are omitted", SEARCH, "      mergeCounts(exploration, other)\n"),
  mutant(
    "another runner's depth cut-off is ignored",
    SEARCH,
    "if (other.stopped !== undefined) search.stop(other.stopped)",
  ),
  mutant(
    "each runner resumes from its own last checkpoint",
    COMMON,
    "own.findIndex((one) => one.session === session && one.number === number)",
    "own.findIndex(() => session !== `${number}`)",
  ),
  mutant(
    "checkpoints of two sessions are mixed",
    COMMON,
    "one.session === session && one.number",
    "one.number",
  ),
]
