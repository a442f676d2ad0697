/**
 * Only the user knows whether the processes share memory. If a test does not say, and its main pass cannot finish
 * (`search/forecast.ts`), a pass with the reduction shows whether `isolated` would give a verdict.
 *
 * @module
 */
import { counted } from "../../report/text/count.ts"
import { type Findings, warningLines } from "../result/findings.ts"
import { parseToken } from "../search/replay-token.ts"
import { failureOf, withQuestion } from "./open-facts.ts"
import type { Main, Pass } from "./pass.ts"
import { near } from "./stale-tokens.ts"

const CONDITION = "the processes share no variables. If so, add { isolated: true }, and otherwise { isolated: false }"

/**
 * Repeats a failure under the test's own options. Under `isolated` a crash ends fewer processes, and a token that records
 * that option would later start a search with it, which could hold on our guess.
 */
const repeated = async ({ result }: Findings, main: Main): Promise<Findings | undefined> => {
  if (result.replay === undefined) return undefined
  const nearby = near(parseToken(result.replay))
  const { findings } = await main.again("main", { maxTotalSteps: main.result.steps }, async (progress) => {
    const end = await nearby(progress)
    if (end === undefined) return undefined
    // The result counts the passes that have found the violation.
    progress.executions = main.result.executions + result.executions
    progress.steps = main.result.steps + result.steps
    return end
  })
  return findings?.result.violation || findings?.isSuspect ? findings : undefined
}

const asking = ({ passed, result, session }: Main, { result: reduced }: Findings): Findings => {
  const { bound = 0, executions, warnings = [] } = result
  const reason = "the code holds if its processes share no variables. If so, add { isolated: true }"
  const report = [
    `incomplete: ${reason}, which needs ${counted(reduced.executions, "execution")}.`,
    `Otherwise make the scenario smaller, since its search cannot finish in ${session.settings.maxSeconds} s. ` +
    "To run it anyway, add { isolated: false } and raise maxSeconds.",
    `All schedules with at most ${counted(bound, "deviation")} have passed (${counted(executions, "execution")}).`,
    ...warningLines(warnings),
  ].join("\n")
  return { passed, result: { ...result, reason, report } }
}

/** A failure of the pass is a violation, and its `holds` is only a question. Otherwise it returns the same findings. */
export const asViolationOrAdvice: Pass["failure"] = async (first, search, main) => {
  // A failure that is found late needs time to be repeated.
  const searched = await main.session.deadline.excluding(search)
  const { findings } = searched
  const failure = failureOf(searched)
  if (failure === undefined) return findings?.result.verdict === "holds" ? asking(main, findings) : first
  return (findings && await repeated(findings, main)) ?? withQuestion(first, CONDITION, failure)
}
