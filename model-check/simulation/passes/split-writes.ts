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
import { counted } from "../../report/text/count.ts"
import type { SimulatedViolation } from "../base/ending.ts"
import { SimulationError } from "../base/simulation-error.ts"
import type { SimulationWarning } from "../base/simulation-warning.ts"
import type { SplitWrites } from "../base/split-writes.ts"
import type { Findings } from "../result/findings.ts"
import { Failures } from "../scheduling/failures.ts"
import { firstLineOf, type Main, type Pass, type Searched, withUnfinished, withWarnings } from "./pass.ts"

const LEFTOVERS = "Now the first schedule fails too, so the scenario leaves data behind. Reset that data in the setup."

/** The warnings about errors that the code has caught, which a race may cause as well. */
const CAUGHT = new Set<SimulationWarning["kind"]>(["caughtAssertion", "programmingError"])

const failed = (error: unknown): Partial<Searched> => ({ error })

/** Why the second search does not run, if so. */
export const whySkipped = ({ result: { executions, verdict }, session }: Main): SplitWrites["skipped"] => {
  const { hasBatches, hasLoneWrites, hasOverlaps } = session.fixture.knowledge.facts
  if (!hasLoneWrites && !hasBatches) return "noWrites"
  if (verdict === "holds" && !hasOverlaps) return "noOverlap"
  if (executions < 2) return "oneExecution"
  return session.deadline.isAborted ? "interrupted" : undefined
}

/** Whether the first schedule, or its setup, fails now. Any other error of the simulation says nothing about the data. */
const showsLeftovers = ({ error, findings }: Partial<Searched>): boolean =>
  findings
    ? findings.result.violation !== undefined
    : !(error instanceof SimulationError) || error.reason === "unrepeatable"

const withPass = (first: Findings, second: Findings, title: string, splitWrites: SplitWrites): Findings => {
  const { result, result: { report, warnings: known = [] } } = first
  const { warnings = [] } = second.result
  const line = `${title} has passed ${counted(second.passed, "execution")}.`
  const isNew = ({ kind, target }: SimulationWarning): boolean =>
    CAUGHT.has(kind) && !known.some((one) => one.kind === kind && one.target === target)
  const passed = { ...first, result: { ...result, report: `${report}\n${line}`, splitWrites } }
  return withWarnings(passed, warnings.filter(isNew))
}

const withError = (first: Findings, title: string, executions: number, error: unknown): Findings =>
  withUnfinished({ ...first, result: { ...first.result, splitWrites: { executions, error } } }, title, error)

/** The findings if an error has kept the second search from confirming a violation. */
const withUnconfirmed = (first: Findings, { message }: SimulatedViolation, cause: string): Findings => {
  const reason = `an execution of the second search had a violation that could not be repeated: ${message}`
  const report = `incomplete: ${reason}\n${cause}`
  const { replay: _, ...result } = first.result
  return { result: { ...result, verdict: "incomplete", reason, report }, passed: 0, isSuspect: true }
}

/** A failure of the pass is a violation, unless the scenario has only run out of data. */
export const asViolation =
  (title: string): Pass["failure"] => async (first, search, { again, session: { fixture } }) => {
    const { result } = first
    const { error, findings, progress } = await search().catch(failed)
    const executions = (result.splitWrites?.executions ?? 0) + (progress?.executions ?? 0)
    const violation = findings ? findings.result.violation : fixture.part(Failures).violation
    // A kit throws this if it cannot check its subject.
    if (violation?.error instanceof SimulationError) return withError(first, title, executions, violation.error)
    if (findings && !violation && (!findings.isSuspect || first.isSuspect)) {
      return withPass(first, findings, title, { ...result.splitWrites, executions })
    }
    if (!findings && !violation) return withError(first, title, executions, error)
    // A stock that no setup refills may have lasted just for the first search. But a race may leave data behind too.
    const hasLeftovers = violation && showsLeftovers(await again("main", { maxExecutions: 1 }).catch(failed))
    const failure = hasLeftovers
      ? withUnconfirmed(first, violation, LEFTOVERS)
      : findings ?? withUnconfirmed(first, violation!, `That search has ended with an error: ${firstLineOf(error)}`)
    const counts = { executions: result.executions, steps: result.steps, cut: result.cut, faults: result.faults }
    const splitWrites = { executions, ...findings === undefined && { error } }
    return { ...failure, result: { ...failure.result, ...counts, splitWrites } }
  }

/** Says in the result why the second search does not run, if PostgreSQL has had a statement. */
export const withSkipped = (first: Findings, main: Main): Findings => {
  const skipped = whySkipped(main)
  if (skipped === undefined || main.session.fixture.knowledge.facts.hasLoneWrites === undefined) return first
  return { ...first, result: { ...first.result, splitWrites: { executions: 0, skipped } } }
}
