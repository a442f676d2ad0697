/**
 * Runs the schedule of a replay token.
 *
 * @module
 */
import { findingsOfReplay } from "../result/findings.ts"
import type { Findings } from "../result/result.ts"
import type { Fixture } from "../scheduling/fixture.ts"
import type { Progress } from "../search/progress.ts"
import { type Replay, tokenOf } from "../search/replay-token.ts"
import { checksumOf, execute, type Executed, following, retried, type Run, violationIdOf } from "../search/schedule.ts"
import { replaySample } from "../search/swarm.ts"
import { Misfit } from "./stale-tokens.ts"

const hasItsViolation = ({ violation }: Replay, { ending }: Run): boolean =>
  ending.type === "violated" && (violation === undefined || violation === violationIdOf(ending.violation))

const fits = (replay: Replay, { execution: { facts, timeline }, run }: Executed): boolean => {
  const isViolated = hasItsViolation(replay, run)
  // The checksum omits generated values, and another release of fast-check may derive others from the same seed.
  const hasGeneratedValues = (run.sample?.generated.size ?? 0) > 0
  if (hasGeneratedValues && replay.violation !== undefined && run.ending.type !== "violated") return false
  // On another day, the payloads that contain the date differ. Another order of waiters may change the steps too.
  const isOtherDay = !timeline.isRecorded && (timeline.wasRead || facts.origin !== "serverless")
  const isSame = checksumOf(run) === replay.checksum || (isOtherDay && isViolated)
  return (isSame && run.schedule.length >= replay.schedule.length) || (run.hasWaiters && isViolated)
}

/** Whether a run has all that its token records. */
const isExact = (replay: Replay, run: Run): boolean =>
  hasItsViolation(replay, run) && checksumOf(run) === replay.checksum &&
  (replay.signature === undefined || replay.signature === (run.signatures.at(-1) ?? 0) >>> 0)

/**
 * One attempt of a replay.
 *
 * @throws {@link Misfit}
 */
export const replayed = async (progress: Progress, replay: Replay): Promise<Findings> => {
  const [{ session }, { facts, granularity, plan, schedule }] = [progress, replay]
  const tries = await retried(
    () => plan ? replaySample(session, plan) : execute(session, following(schedule, []), true, undefined, granularity),
    ({ run }) => hasItsViolation(replay, run),
  )
  const traced = tries.findLast((executed) => fits(replay, executed))
  if (traced === undefined) throw new Misfit()
  // No new token can name the steps of 0.7.0.
  const token = facts.isLegacy || isExact(replay, traced.run) ? replay.token : tokenOf(session, traced.run)
  return findingsOfReplay(progress, traced, token)
}

/** The recorded date suits code that depends on the time of day. Rows that the test has just seeded need the present. */
export const restartAtPresent = (
  replay: Replay,
  { knowledge }: Fixture,
  findings: Findings | undefined,
): void => {
  const { facts } = knowledge
  if (replay.signature === undefined || facts.recordedStart === undefined) return
  if (findings?.result.replay === replay.token) return
  // The facts of the other date no longer hold, except for the connections that the processes share.
  const learned = { ...replay.facts, sharing: facts.sharing }
  knowledge.restart("replayDate", { ...learned, recordedStart: undefined })
}
