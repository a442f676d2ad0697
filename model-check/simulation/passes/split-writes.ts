/**
 * The second search, which finds races within one SQL statement.
 *
 * In the first search, a statement outside a transaction and its commit are one step. On a real server, another
 * statement can take its snapshot between the two, so `INSERT … WHERE NOT EXISTS` may insert twice. Here such a *lone
 * write* runs in a transaction block, whose commit is a later step. That multiplies the schedules, so this search is
 * short, and only its failures count. Its plain schedule commits last, so that the writes overlap without a deviation.
 *
 * If a statement has written several rows, a further part pauses each write between its rows instead, so that two
 * batches can deadlock.
 *
 * @module
 */
import type { SimulationWarning } from "../base/simulation-warning.ts"
import type { SplitWrites } from "../base/split-writes.ts"
import type { Outcome } from "../result/outcome.ts"
import type { Findings, Note } from "../result/result.ts"
import type { PassName } from "../scheduling/facts.ts"
import { searchSlowCommits } from "../search/slow-commits.ts"
import { asViolation, failed } from "./confirmation.ts"
import { type Main, type Pass, type Prelude, type Searched, shareOf } from "./pass.ts"

/** The warnings about errors that the code has caught, which a race may cause as well. */
const CAUGHT = new Set<SimulationWarning["kind"]>(["caughtAssertion", "programmingError"])

/** Why the second search does not run, if so. */
const whySkipped = ({ facts, result: { executions, verdict }, session }: Main): SplitWrites["skipped"] => {
  const { hasBatches, hasLoneWrites, hasOverlaps } = facts
  if (!hasLoneWrites && !hasBatches) return "noWrites"
  if (verdict === "holds" && !hasOverlaps) return "noOverlap"
  if (executions < 2) return "oneExecution"
  return session.deadline.isAborted ? "interrupted" : undefined
}

const notesOf = (main: Main, { passed, result: { warnings = [] } }: Findings, title: string): ReadonlyArray<Note> => {
  const isNew = ({ kind, target }: SimulationWarning): boolean =>
    CAUGHT.has(kind) && !main.result.warnings?.some((one) => one.kind === kind && one.target === target)
  return [{ kind: "passed", title, executions: passed }, ...warnings.filter(isNew)]
}

const outcomeOf = async (main: Main, searched: Partial<Searched>, title: string): Promise<Outcome> => {
  const [{ error, findings, progress }, earlier] = [searched, main.result.splitWrites]
  const executions = (earlier?.executions ?? 0) + (progress?.executions ?? 0)
  const outcome = await asViolation(main, searched, title)
  if (outcome.kind === "unfinished") return { ...outcome, splitWrites: { executions, error: outcome.error } }
  if (outcome.kind !== "nothingFound") return { ...outcome, splitWrites: { executions, ...!findings && { error } } }
  return { ...outcome, notes: notesOf(main, findings!, title), splitWrites: { ...earlier, executions } }
}

/** A pass that splits the statements of PostgreSQL, if the main one has seen such writes. */
const splitting = (name: PassName, writes: "hasLoneWrites" | "hasBatches", sought: string): Pass => ({
  applies: (main) => main.facts[writes] === true && whySkipped(main) === undefined,
  run: async (main) => {
    // A complete search may be tiny, above all with the reduction.
    const hasFloor = main.result.verdict === "holds" && !main.isOneOfMany
    // The floor is twice what a race of three processes has needed. The reduction does not know what a commit depends on.
    const settings = { maxExecutions: 50, maxTotalSteps: shareOf(main, hasFloor ? 250 : 0), isolated: false }
    // An execution of a swarm search needs a sample.
    const prelude: Prelude = async (progress) =>
      main.session.settings.search === "swarm" ? undefined : searchSlowCommits(progress, hasFloor)
    return outcomeOf(main, await main.again(name, settings, prelude).catch(failed), `The second search, for ${sought},`)
  },
})

/** Says in the result why the second search does not run, if PostgreSQL has had a statement. */
const skipping: Pass = {
  applies: (main) => main.facts.hasLoneWrites !== undefined && whySkipped(main) !== undefined,
  run: async (main) => ({ kind: "nothingFound", splitWrites: { executions: 0, skipped: whySkipped(main)! } }),
}

/** The parts of the second search. */
export const secondSearch: ReadonlyArray<Pass> = [
  skipping,
  splitting("splitWrites", "hasLoneWrites", "races within one statement"),
  splitting("pausedBatches", "hasBatches", "deadlocks of batches"),
]
