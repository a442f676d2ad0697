/**
 * Guesses the facts that replay tokens of the formats up to 9 lack. No other token reaches this file.
 *
 * @module
 */
import type { Execution } from "./execution/execution.ts"
import type { Findings } from "./findings.ts"
import { Restart } from "./scheduling/facts.ts"
import type { Replay } from "./search/replay-token.ts"

/** Restarts a replay that does not fit, unless it has tried every guess. */
export const guessMissingFact = (execution: Execution): void => {
  const { facts, fixture, hasHandlerIo, hasServer, population, session: { packageTimers }, unfired } = execution
  // The search may have waited for a timer that does work in other schedules only.
  const timers = unfired.filter((timer) => !packageTimers.isEndless(timer))
  const [next] = timers.toSorted((one, other) => one.timer.due - other.timer.due)
  if (next !== undefined && !packageTimers.isFixed) packageTimers.restartWith([next])
  if (hasServer && population.hasPrograms && fixture.comparesValues) throw new Restart("oldToken", { isVolatile: true })
  if (hasHandlerIo && facts.schedulesHandlerIo) {
    throw new Restart("oldToken", { isVolatile: false, schedulesHandlerIo: false })
  }
}

/** Replays a token under `isolated`. Its search may have given that up, so that the processes of a program crash together. */
export const inEitherMode = async (replay: Replay, run: (replay: Replay) => Promise<Findings>): Promise<Findings> => {
  const isExact = (outcome: Promise<Findings>): Promise<boolean> =>
    outcome.then(({ result }) => result.replay === replay.token, () => false)
  const declared = run(replay)
  if (replay.model.faults.crash === 0 || await isExact(declared)) return declared
  const unreduced = run({ ...replay, facts: { ...replay.facts, sharing: "faults" } })
  return await isExact(unreduced) ? unreduced : declared
}
