/**
 * The loop that runs a search or a replay, and starts it again whenever it has learned that it must.
 * `scheduling/facts.ts` lists the reasons.
 *
 * @module
 */
import { EventLoop, realTime } from "../base/event-loop.ts"
import { SimulationError } from "../base/simulation-error.ts"
import { underControl } from "../control/control.ts"
import { Assumptions } from "../execution/assumptions.ts"
import type { Session } from "../execution/execution.ts"
import { Registrations } from "../postgres/registration.ts"
import { Warnings } from "../reporting/warnings.ts"
import { findingsOfSearch } from "../result/findings.ts"
import type { Findings } from "../result/result.ts"
import { Interrupted, type Restart } from "../scheduling/facts.ts"
import { Failures } from "../scheduling/failures.ts"
import type { Fixture } from "../scheduling/fixture.ts"
import { hasGlobalFaults } from "../scheduling/options.ts"
import { searchExhaustively, type StartSideSearch } from "../search/exhaustive.ts"
import { Progress, type SearchEnd } from "../search/progress.ts"
import { searchRandomly } from "../search/random.ts"
import type { Replay } from "../search/replay-token.ts"
import { following } from "../search/schedule.ts"
import { searchSwarm, shuffled } from "../search/swarm.ts"
import type { Prelude, Searched } from "./pass.ts"
import { replayed, restartAtPresent } from "./replay.ts"

const SEARCHES = { exhaustive: searchExhaustively, random: searchRandomly, swarm: searchSwarm }

/** What all attempts of a search share. */
export interface Search extends Pick<Session, "deadline" | "fixture" | "scenario" | "settings" | "sought"> {
  readonly sideSearches: ReadonlyArray<StartSideSearch>
  readonly prelude?: Prelude | undefined
}

/** An attempt ends with findings, or with an error. */
type Attempt = Omit<Searched, "progress">

/** After a restart, a search may reach its limit before it reaches a schedule that has failed. So those run again. */
const withEarlierFailures = async (progress: Progress, end: SearchEnd): Promise<SearchEnd> => {
  if (end.limit === undefined) return end
  const { executions, session: { fixture } } = progress
  for (const { granularity, sample, schedule } of fixture.part(Failures).discarded) {
    const run = await progress.execute(sample ? shuffled : following(schedule, []), sample?.rewound(), granularity)
    // As with shrinking, this does not count as searching.
    progress.executions = executions
    if (run.ending.type === "violated") return { violation: run }
  }
  return end
}

const searched = async (progress: Progress, { prelude, settings, sideSearches }: Search): Promise<Findings> => {
  const { resume } = progress
  progress.resume = undefined
  const end = await (resume ?? prelude)?.(progress) ?? await SEARCHES[settings.search](progress, sideSearches)
  return findingsOfSearch(progress, await withEarlierFailures(progress, end))
}

/** Searches or replays with the current facts. A process of an execution that is over may still cause an error. */
const attempt = (progress: Progress, search: Search, replay: Replay | undefined): Promise<Attempt> => {
  const { session } = progress
  const run = (): Promise<Findings> => replay ? replayed(progress, replay) : searched(progress, search)
  return underControl(session.loop, run).then(
    (findings) => session.error === undefined ? { findings } : { error: session.error },
    (error: unknown) => ({ error: error instanceof Interrupted ? session.error ?? error : error }),
  )
}

/** The restarts that an attempt calls for. Without any, its outcome stands. */
const restartsAfter = async (fixture: Fixture, ended: Attempt, replay?: Replay): Promise<ReadonlyArray<Restart>> => {
  const { knowledge } = fixture
  const { error, findings } = ended
  const restarts = knowledge.takeRestarts()
  const reason = error instanceof SimulationError ? error.reason : undefined
  // A client whose write was refused may still wait for the reply. It would stall the next setup, or queue the requests
  // of the next execution, which would then fail for no reason of its own.
  const wasRefused = reason === "escaped" || (reason === "invalid" && error === fixture.dataError)
  if (restarts.length > 0 && !wasRefused) return restarts
  // A mistake in the use of the API does not depend on the data.
  const isMistake = reason === "invalid" || reason === "escaped"
  const hasFailed = findings ? (findings.result.violation ?? findings.excused) !== undefined : !isMistake
  if (hasFailed) await fixture.part(Registrations).restartIfDisturbed(knowledge, findings === undefined)
  if (replay && knowledge.restarts.length === 0) restartAtPresent(replay, fixture, findings)
  return knowledge.takeRestarts()
}

/**
 * Makes attempts until one calls for no restart.
 *
 * @param progress - that of a search which the first attempt continues.
 */
const attempts = async (search: Search, replay?: Replay, progress?: Progress): Promise<Searched> => {
  const { deadline, fixture, fixture: { knowledge, timeline }, settings } = search
  /** A replay that passes on its recorded date need not fit at the present. */
  let onRecordedDate: Findings | undefined
  const failures = fixture.part(Failures)
  failures.clear()
  for (;;) {
    if (progress === undefined) {
      knowledge.learn({ fakes: [] })
      timeline.lateReading = undefined
      const caveats = { assumptions: new Assumptions(settings, knowledge), warnings: new Warnings() }
      progress = new Progress({
        ...search,
        ...caveats,
        isReplay: replay?.mayHaveWaited === false,
        loop: new EventLoop(),
      })
    }
    const start = realTime()
    const ended = await attempt(progress, search, replay)
    const restarts = await restartsAfter(fixture, ended, replay)
    if (restarts.length === 0) {
      const findings = ended.findings ?? onRecordedDate
      return findings === undefined ? { error: ended.error, progress } : { findings, progress }
    }
    failures.discard()
    const isFor = (reason: Restart["reason"]): boolean => restarts.some((restart) => restart.reason === reason)
    // Otherwise a real violation that was found late could not be found again.
    if (isFor("otherSimulation")) deadline.extend(realTime() - start)
    if (isFor("replayDate") && ended.findings?.result.verdict === "incomplete") onRecordedDate = ended.findings
    for (const { change, discards, prepare } of restarts) {
      knowledge.learn(change)
      if (prepare !== undefined) await deadline.excluding(prepare)
      if (discards !== "order") progress = undefined
    }
    if (restarts.some(({ discards }) => discards === "timers")) timeline.renew()
  }
}

/** Runs a search or a replay from its start. */
export const withRestarts = (search: Search, replay?: Replay): Promise<Searched> => {
  const { knowledge, timeline } = search.fixture
  // The searches of a kit share the other facts.
  knowledge.learn({ sharing: "separate", ...replay?.facts })
  if (hasGlobalFaults(search.settings.faults)) knowledge.learn({ sharing: "global" })
  if (replay !== undefined) timeline.renew()
  return attempts(search, replay)
}

/** Saves the state that other searches overwrite, and returns a function that continues a search that has just paused. */
export const resumable = (search: Search, progress: Progress): () => Promise<Searched> => {
  const { knowledge, timeline } = search.fixture
  const { fakes, sharing } = knowledge.facts
  const { generation, lateReading } = timeline
  return () => {
    // With another start of the clock, the schedules so far may no longer exist.
    if (timeline.generation !== generation) return withRestarts(search)
    knowledge.learn({ fakes, sharing })
    timeline.lateReading = lateReading
    return attempts(search, undefined, progress)
  }
}
