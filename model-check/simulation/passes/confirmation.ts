/**
 * The outcome of a pass whose rules hold in every deployment, so that its failure is a violation.
 *
 * @module
 */
import { SimulationError } from "../base/simulation-error.ts"
import { firstLineOf, type Outcome, withResult } from "../result/outcome.ts"
import { Failures } from "../scheduling/failures.ts"
import type { Main, Searched } from "./pass.ts"

const LEFTOVERS = "Now the first schedule fails too, so the scenario leaves data behind. Reset that data in the setup."

/** The result of a search that has thrown. */
export const failed = (error: unknown): Partial<Searched> => ({ error })

/** Whether the first schedule, or its setup, fails now. Any other error of the simulation says nothing about the data. */
const showsLeftovers = ({ error, findings }: Partial<Searched>): boolean =>
  findings
    ? findings.result.violation !== undefined
    : !(error instanceof SimulationError) || error.reason === "unrepeatable"

/**
 * A failure of the pass is a violation, unless the scenario has only run out of data.
 *
 * @param title - names the pass, in case it has ended with an error.
 */
export const asViolation = async (
  main: Main,
  { error, findings }: Partial<Searched>,
  title: string,
): Promise<Outcome> => {
  const { result, session: { fixture } } = main
  const violation = findings ? findings.result.violation : fixture.part(Failures).violation
  // A kit throws this if it cannot check its subject.
  if (violation?.error instanceof SimulationError) return { kind: "unfinished", title, error: violation.error }
  // A stock that no setup refills may have lasted just for the first search. But a race may leave data behind too.
  const hasLeftovers = violation && showsLeftovers(await main.again("main", { maxExecutions: 1 }).catch(failed))
  if (violation && (hasLeftovers || !findings)) {
    const cause = hasLeftovers ? LEFTOVERS : `That search has ended with an error: ${firstLineOf(error)}`
    return { kind: "unconfirmed", violation, cause }
  }
  if (!findings) return { kind: "unfinished", title, error }
  if (!violation && (!findings.isSuspect || main.isSuspect)) return { kind: "nothingFound" }
  const counts = { executions: result.executions, steps: result.steps, cut: result.cut, faults: result.faults }
  return { kind: "verdict", findings: withResult(findings, counts) }
}
