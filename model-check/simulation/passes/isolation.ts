/**
 * Only the user knows whether the processes share memory. If a test does not say, and its main pass cannot finish
 * (`search/forecast.ts`), a pass with the reduction shows whether `isolated` would give a verdict.
 *
 * @module
 */
import type { Findings } from "../result/result.ts"
import { isObstacle } from "../scheduling/facts.ts"
import { parseToken } from "../search/replay-token.ts"
import { failureOf, type Main, mayAsk, type Pass, type Prelude } from "./pass.ts"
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

const unlessOff: Prelude = async ({ facts }) =>
  isObstacle(facts.sharing) ? { limit: "the reduction is off" } : undefined

/** A failure of the trial is a violation, and its `holds` is only a question. Otherwise the main search continues. */
export const isolation: Pass = {
  applies: ({ progress }) => progress.resume !== undefined,
  run: async (main) => {
    if (!mayAsk(main)) return { kind: "verdict", findings: await main.resume() }
    // The main search has taken about two seconds.
    const settings = { isolated: true, maxTotalSteps: 4 * main.result.steps }
    const searched = await main.again("main", settings, unlessOff)
    const failure = failureOf(searched)
    if (failure !== undefined) {
      const findings = searched.findings && await repeated(searched.findings, main)
      return findings ? { kind: "verdict", findings } : { kind: "question", condition: CONDITION, failure }
    }
    const { executions, verdict } = searched.findings?.result ?? {}
    if (verdict === "holds") return { kind: "holdsIfIsolated", executions: executions! }
    return { kind: "verdict", findings: await main.resume() }
  },
}
