/**
 * Runs the schedule of a replay token.
 *
 * @module
 */
import type { Granularity } from "../base/granularity.ts"
import type { Session } from "../execution/execution.ts"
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

/** Runs the schedule of a token with a trace. There is no result if it does not fit. */
const followed = async (session: Session, replay: Replay, granularity: Granularity): Promise<Executed | undefined> => {
  const { plan, schedule } = replay
  const tries = await retried(
    () => plan ? replaySample(session, plan) : execute(session, following(schedule, []), true, undefined, granularity),
    ({ run }) => hasItsViolation(replay, run),
  )
  return tries.findLast((executed) => fits(replay, executed))
}

/**
 * Up to 0.20.0, the operations of a fiber with Effect's default scheduler were no steps, even those that lead to
 * `simulationLayer`. A token does not say which numbering it has, so a replay tries both. A search cannot replace the
 * second try: it bounds its preemptions, and so may miss a race that the token shows.
 */
const followedInEitherNumbering = async (session: Session, replay: Replay): Promise<Executed | undefined> => {
  const { granularity } = replay
  const present = await followed(session, replay, granularity)
  if (granularity.fibers === "cooperative" || (present && hasItsViolation(replay, present.run))) return present
  const earlier = await followed(session, replay, { ...granularity, sparesDefaultFibers: true })
  return earlier && hasItsViolation(replay, earlier.run) ? earlier : present
}

/**
 * Up to 0.20.0, `WAITAOF` went to the real server, where it timed out. A token does not say that either. The second try
 * counts only if it is exactly the recorded execution, since the missing replica could also fail a repaired program.
 */
const followedWithEitherAofWait = async (session: Session, replay: Replay): Promise<Executed | undefined> => {
  const { knowledge } = session.fixture
  const present = await followedInEitherNumbering(session, replay)
  if (!knowledge.facts.usesAofWait || (present && hasItsViolation(replay, present.run))) return present
  knowledge.learn({ hasRealAofWait: true })
  const earlier = await followedInEitherNumbering(session, replay)
    .finally(() => knowledge.learn({ hasRealAofWait: false }))
  return earlier && isExact(replay, earlier.run) ? earlier : present
}

/**
 * One attempt of a replay.
 *
 * @throws {@link Misfit}
 */
export const replayed = async (progress: Progress, replay: Replay): Promise<Findings> => {
  const { session } = progress
  const traced = await followedWithEitherAofWait(session, replay)
  if (traced === undefined) throw new Misfit()
  // No new token can name the steps of 0.7.0.
  const token = replay.facts.isLegacy || isExact(replay, traced.run) ? replay.token : tokenOf(session, traced.run)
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
