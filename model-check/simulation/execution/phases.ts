/**
 * The phases of an execution: the setup, the scheduled steps, the final check and the teardown.
 *
 * @module
 */
import type { Actor } from "../base/actor.ts"
import type { Ending } from "../base/ending.ts"
import { shown } from "../base/payload.ts"
import { invalid } from "../base/simulation-error.ts"
import { atPlace } from "../base/source-place.ts"
import { expectOrphans } from "../control/orphans.ts"
import { Restart } from "../scheduling/facts.ts"
import { performed } from "../world/world.ts"
import { thrown, waitingIn, whyCut, whyStale, whyStarved } from "./diagnosis.ts"
import type { Execution } from "./execution.ts"
import type { Probe } from "./guessing/leap.ts"
import { lookAhead } from "./guessing/look-ahead.ts"
import { isPackageTimer } from "./guessing/package-timers.ts"
import type { Idleness } from "./idleness.ts"
import { Scheduler, type Stop } from "./scheduler.ts"

/** How long a deadlock is watched, in real milliseconds, for a process that something outside wakes. */
const GRACE = 100

/** The packages that close idle connections. Knex uses tarn. */
const POOLS = /^(?:(?:pg|sequelize|generic)-pool|tarn)$/

/** Explains a check that may have run earlier than its author expects. */
const whyEarly = ({ agenda, hasServer, isStopped, openCalls, population }: Execution): string => {
  const sleeps = (actor: Actor): boolean =>
    agenda.events.some((event) => event.actor === actor && event.timer && !event.isBackground && !event.packageSite) ||
    openCalls.values().some(({ request }) => request.actor === actor)
  const daemon = population.processes.find((actor) => actor.isDaemon && !actor.isReliable && sleeps(actor))
  return daemon === undefined || isStopped || !hasServer
    ? ""
    : `\nThe daemon ${daemon.name} was asleep or blocked, and executions do not wait for it; if the check needs its work, let a process wait for that, or call world.runFor.`
}

const runCheck = async (execution: Execution, check: () => unknown): Promise<void> => {
  const outcome = await execution.realTime.unscheduled(
    "the final check",
    execution.population.scenario,
    async () => performed(execution, "the final check", await check()),
  )
  if (outcome === undefined) return
  const advice = execution.agenda.hasLeapt || execution.isTimed ? "" : whyEarly(execution)
  if ("error" in outcome) {
    const { error } = outcome
    execution.violation ??= {
      kind: "check",
      message: `the final check fails${thrown(execution, error)}${advice}`,
      error,
    }
  } else if (outcome.value === false) {
    execution.violation ??= { kind: "check", message: `the final check returns false${advice}` }
  } else if (outcome.value === null) execution.session.assumptions.hasNullCheck = true
}

/** @param idleness - present if unreferenced timers kept firing. */
const reportDeadlock = async (execution: Execution, idleness: Idleness | undefined): Promise<void> => {
  const { agenda, arrivals, openCalls, session, watchdog } = execution
  const waiting = waitingIn(execution)
  expectOrphans()
  // A real server may break a deadlock after a timeout, but it was one all the same.
  if (execution.isTraced && ![...openCalls].some(({ connection }) => connection.remote.isReal)) {
    for (let waited = 0; waited < GRACE;) waited += await session.loop.sleep(GRACE)
    const woken = waiting.find(({ actor }) =>
      actor.hasEnded || [...agenda.events, ...arrivals].some((event) =>
        event.actor === actor && !event.isBackground && !event.packageSite
      )
    ) ?? (execution.hasFailed ? waiting[0] : undefined)
    if (woken !== undefined) {
      watchdog.escaped(
        woken.actor,
        "waits for something outside the simulation",
        execution.kit?.wait ?? "Await it in the setup, or put it behind world.remote.",
        woken.stack ?? "",
      )
    }
  }
  const lines = waiting.map(({ stack, text }) => `\n  ${text}${atPlace(stack)}`)
  if (idleness !== undefined) {
    execution.trace?.steps.splice(idleness.lines)
    lines.push(`\nOnly unreferenced timers are left, and they changed nothing by ${execution.now} ms (maxSteps).`)
  }
  execution.violation ??= { kind: "deadlock", message: `deadlock${lines.join("")}` }
}

/** Validates what the setup has built, schedules its processes, and returns its final check. */
const finishSetup = ({ agenda, population, session }: Execution, check: unknown): (() => unknown) | undefined => {
  if (check !== undefined && typeof check !== "function") {
    throw invalid(`the scenario returns ${shown(check)}; return nothing, or a function that checks the outcome`)
  }
  population.start()
  session.assumptions.started(population)
  if (agenda.budgets.duplicate > 0 && population.cluster.hosts.size === 0) {
    throw invalid("faults.duplicate applies only to calls of nodes, and the scenario has none")
  }
  return check as (() => unknown) | undefined
}

/**
 * Returns the reason if a history cannot be decided. A prefix of a linearizable history is linearizable, so one
 * that was cut off can be checked too.
 */
const checkHistories = (execution: Execution): string | undefined => {
  for (const recording of execution.hasFailed ? [] : execution.population.recordings) {
    const problem = recording.problem()
    if (problem?.isUndecided) return problem.explanation
    if (problem !== undefined) execution.violation ??= { kind: "history", message: problem.explanation }
  }
  return undefined
}

/** The test's own pool outlives an execution. Its idle timeout would close a real socket, in some executions only. */
const keepPooledConnections = ({ agenda }: Execution): void => {
  for (const event of agenda.events.filter(({ packageSite }) => POOLS.test(packageSite?.name ?? ""))) {
    agenda.remove(event)
  }
}

/** Otherwise a slow final check or teardown would let the timers fire that are due after `world.runFor`. */
const dropTimers = (execution: Execution): void => {
  const timers = execution.agenda.events.filter(({ kind }) => kind === "timer")
  const owners = [...new Set(timers.flatMap(({ packageSite }) => packageSite?.name ?? []))].toSorted().join(", ")
  const examples = owners === "" ? "" : `, such as those of ${owners},`
  if (timers.length > 0) execution.assume(`Timers that are due after the time of world.runFor${examples} do not fire.`)
  for (const timer of timers) execution.agenda.remove(timer)
}

/** Runs all phases before the teardown. */
const runPhases = async (execution: Execution, probe: Probe | undefined): Promise<Ending> => {
  const { agenda, fixture: { knowledge, resets, timeline }, openCalls, population, realTime, session } = execution
  const { assumptions, loop, scenario } = session
  for (const reset of resets) await reset()
  timeline.setupStarted()
  if (session.packageTimers.isBeyondReplay) knowledge.learn({ repeatsJitter: true })
  const setup = await realTime.unscheduled("the setup", population.scenario, () => scenario(population.world))
  timeline.setupEnded()
  if (setup !== undefined && "error" in setup) throw session.error ?? setup.error
  if (execution.hasFailed) return { type: "abandoned" }
  if (execution.isTimed && !knowledge.facts.isTimed) {
    knowledge.request(new Restart("runFor", { isTimed: true, repeatsJitter: true }))
    return { type: "abandoned" }
  }
  if (execution.isTimed) keepPooledConnections(execution)
  else execution.gate.start()
  const check = finishSetup(execution, setup?.value)
  execution.isScheduling = true
  population.cluster.boot()
  const scheduler = new Scheduler(execution)
  let stop: Stop
  while ((stop = await loop.repeat(() => scheduler.next())) === "server") await realTime.servers(openCalls)
  realTime.suspended = execution.gate.unguardedTimers
  const isStuck = stop === "deadlock" || stop === "idle"
  const staleness = isStuck ? whyStale(execution) ?? whyStarved(execution, true) : undefined
  if (isStuck && staleness === undefined) {
    await reportDeadlock(execution, stop === "idle" ? scheduler.idleness : undefined)
  }
  if (stop === "abandoned") return { type: "abandoned" }
  const hasFinished = stop === "finished" && !execution.isStopped
  if (execution.isTimed) dropTimers(execution)
  else if (hasFinished) execution.unfired = agenda.events.filter(isPackageTimer)
  else if (stop === "cut" && population.haveEnded) session.packageTimers.findHeartbeats(execution.shortTimeouts)
  if (hasFinished) { for (const line of execution.addresses.lines) line.checkForLeak() }
  if (execution.settledAt !== undefined && !execution.isStopped) assumptions.hasGuessed = true
  assumptions.ended(population, agenda, execution.faults)
  execution.isScheduling = false

  await probe?.(execution)
  if (execution.isAbandoned) return { type: "abandoned" }
  if (stop === "finished" && check !== undefined) await runCheck(execution, check)
  const reason = checkHistories(execution) ??
    (stop === "cut" ? whyCut(execution, execution.isTimed ? session.settings.maxSteps : execution.step) : staleness)
  const mayLearn = probe === undefined && !session.ignoresEndings && !session.packageTimers.isFixed
  if (mayLearn && execution.unfired.length > 0) execution.distant = await lookAhead(execution)
  return reason === undefined ? { type: "passed" } : { type: "cut", reason }
}

/** Runs all cleanups, and returns their errors. */
const tearDown = async (execution: Execution): Promise<Array<unknown>> => {
  const { population, realTime, scenario, teardowns } = execution
  const errors: Array<unknown> = []
  execution.isScheduling = false
  execution.isTearingDown = true
  // A fake that outlives the execution must not be left in the middle of a call. If it spins, it is abandoned.
  if (execution.deferTasks(({ kind }) => kind === "remote")) {
    await realTime.unscheduled("a remote", scenario, () => {}).catch(() => {})
  }
  // A real pool's `end` waits for the connections that crashed or unfinished processes hold.
  // Under `runFor`, a worker's `stop` may wait for a timer that was dropped.
  const mayHang = execution.hasServer || execution.isTimed
  if (mayHang) realTime.suspended = [...realTime.suspended, ...execution.gate.distantTimers]
  for (let next; (next = teardowns.pop() ?? population.teardowns.pop());) {
    const cleanup = next
    const outcome = await realTime
      .unscheduled("a teardown", scenario, async () => performed(execution, "a teardown", await cleanup()), mayHang)
      .catch((error: unknown) => ({ error }))
    if (outcome !== undefined && "error" in outcome) errors.push(outcome.error)
  }
  return errors
}

/**
 * Runs a scenario once.
 *
 * @param probe - runs before the final check, in an execution that only repeats another.
 * @throws a {@link Restart}, a {@link SimulationError}, or any error of the setup or a teardown.
 */
export const runExecution = async (execution: Execution, probe?: Probe): Promise<Ending> => {
  try {
    const ending = await runPhases(execution, probe).catch(async (error) => {
      await tearDown(execution)
      // A teardown may know why the setup has stalled.
      throw error?.reason === "stalled" ? execution.session.error ?? error : error
    })
    const { violation } = execution
    const starvation = violation && whyStarved(execution, false)
    const errors = await tearDown(execution)
    const { fixture: { knowledge: { requests } }, gate: { preparation } } = execution
    // After any other restart, the next attempt meets the gate again.
    if (preparation && !probe && requests.length === 0) requests.push(new Restart("safetyCopy", {}, preparation))
    if (requests.length > 0) execution.abort(requests[0])
    if (execution.session.error !== undefined) throw execution.session.error
    // A teardown may fail because of the violation, and must not hide it; or because the gate has withheld a request.
    if (violation === undefined && !preparation && errors.length > 0) throw errors[0]
    if (execution.isAbandoned) return { type: "abandoned" }
    if (starvation !== undefined) return { type: "cut", reason: starvation }
    return violation === undefined ? ending : { type: "violated", violation }
  } finally {
    execution.isOver = true
    execution.isScheduling = false
    execution.trace?.stop()
  }
}
