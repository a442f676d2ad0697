/**
 * The horizon of a scenario that does not call `world.runFor`. As in Node, messages in flight and referenced timers keep
 * an execution alive after its processes have returned. `guess.ts` has the rules for all other timers.
 *
 * @module
 */
import { type Actor, keepsAlive } from "../../base/actor.ts"
import type { Ending, SimulatedViolation } from "../../base/ending.ts"
import { invalid } from "../../base/simulation-error.ts"
import type { PackageSite } from "../../base/source-place.ts"
import type { Choice } from "../../scheduling/agenda.ts"
import type { Horizon, Stepper, Stop } from "../../scheduling/horizon.ts"
import { whyCut } from "../diagnosis.ts"
import type { Execution } from "../execution.ts"
import { Idleness } from "../idleness.ts"
import { SilentRounds } from "../silent-rounds.ts"
import { Guess } from "./guess.ts"
import type { Review } from "./leap.ts"
import { lookAhead } from "./look-ahead.ts"
import { isPackageTimer } from "./package-timers.ts"
import { reviewed } from "./review.ts"

const LIMIT = "Which timers have work is a guess; world.runFor says how long time runs."

const GUESSED_JOBS = "The simulator has guessed which background jobs to run, and may have missed their races. Say " +
  "how long time runs with world.runFor."

/** Applies the guess to each phase of one execution. */
export class GuessedTime extends Guess implements Horizon<Execution> {
  readonly hidesSkips = true
  readonly dropsTimers = false
  readonly isSkipping = false
  readonly isUnseen = false
  readonly idleness = new Idleness()
  readonly #silentRounds = new SilentRounds()
  /** The number of short timeouts that packages have set, by place. */
  readonly #shortTimeouts = new Map<string, number>()
  /** The step at which the last hidden rounds have started, and the length of the trace then. */
  #hidden: { readonly step: number; readonly lines: number } | undefined

  noteShortTimeout(site: PackageSite): boolean {
    const { isScheduling, population, session } = this.execution
    this.#shortTimeouts.set(site.place, (this.#shortTimeouts.get(site.place) ?? 0) + 1)
    // A replay knows no heartbeats at first, and must have the same choices while the processes run.
    return isScheduling && population.haveEnded && session.packageTimers.isHeartbeat(site)
  }

  isScheduler(site: PackageSite): boolean {
    return this.execution.session.packageTimers.isScheduler(site)
  }

  start(): void {
    const { processes } = this.execution.population
    if (processes.length === 0) throw invalid("the scenario has no process; add some with world.process")
    if (processes.every(({ isDaemon }) => isDaemon)) {
      throw invalid("every process is a daemon, so the execution would wait for none; add one that is not")
    }
    this.gate.start()
  }

  next(stepper: Stepper): Stop | undefined {
    const { execution } = this
    const { agenda, population } = execution
    this.#silentRounds.observe(execution)
    if (population.haveEnded && !agenda.events.some(keepsAlive) && !this.continues()) return "finished"
    let choices = agenda.choices(population.crashable)
    // With latencies, the clock advances before most steps. A swarm has nothing to choose there, and saves the turn.
    while (execution.sample !== undefined && choices[0]?.action === "advance") {
      stepper.take(choices[0])
      choices = agenda.choices(population.crashable)
    }
    if (choices.length === 0) return "deadlock"
    if (this.#silentRounds.hides(choices, execution)) return void this.#takeHidden(stepper, choices[0])
    this.idleness.observe(execution.step, agenda, execution.trace)
    if (execution.step - this.#silentRounds.steps >= execution.session.settings.maxSteps) {
      return this.idleness.isDeadlock(execution.step, agenda) ? "idle" : "cut"
    }
    const choice = stepper.ask(choices)
    return choice === undefined ? "abandoned" : void stepper.step(choice)
  }

  /** The trace keeps only the last of consecutive hidden rounds, which may have had an effect. */
  #takeHidden(stepper: Stepper, choice: Choice): void {
    const { step, trace } = this.execution
    if (this.#hidden?.step !== step) this.#hidden = { step, lines: trace?.steps.length ?? 0 }
    trace?.truncate(this.#hidden.lines)
    trace?.note(undefined, "further rounds of this timer, which cause no event, are not shown")
    stepper.step(choice)
  }

  advance(time: number): void {
    this.gate.advance(time, this.settledAt !== undefined)
  }

  /** A pool's idle timeout calls nothing, so it is no job. */
  called(): void {
    if (this.settledAt === undefined || this.execution.kit !== undefined) return
    this.execution.warn({ kind: "guessedJobs", message: GUESSED_JOBS })
  }

  end(stop: Stop): void {
    const { agenda, isStopped, population, realTime, session } = this.execution
    realTime.suspended = this.gate.unguardedTimers
    if (stop === "abandoned" || isStopped) return
    if (stop === "finished") this.unfired = agenda.events.filter(isPackageTimer)
    if (stop === "cut" && population.haveEnded) session.packageTimers.findHeartbeats(this.#shortTimeouts)
    if (this.settledAt !== undefined) session.assumptions.limitOfHorizon = LIMIT
  }

  async lookBeyond(): Promise<void> {
    if (this.unfired.length === 0 || this.execution.session.packageTimers.isFixed) return
    this.distant = await lookAhead(this.execution)
  }

  review(review: Review): Promise<Ending> {
    return reviewed(review)
  }

  whyCut(): string {
    return whyCut(this.execution, this.execution.step)
  }

  whyEarly(): string {
    const { agenda, hasServer, isStopped, openCalls, population } = this.execution
    const sleeps = (actor: Actor): boolean =>
      agenda.events.some((event) =>
        event.actor === actor && event.timer && !event.isBackground && !event.packageSite
      ) ||
      openCalls.values().some(({ request }) => request.actor === actor)
    const daemon = population.processes.find((actor) => actor.isDaemon && !actor.isReliable && sleeps(actor))
    return daemon === undefined || isStopped || !hasServer || agenda.hasLeapt
      ? ""
      : `\nThe daemon ${daemon.name} was asleep or blocked, and executions do not wait for it; if the check needs its work, let a process wait for that, or call world.runFor.`
  }

  adviceOn({ kind }: SimulatedViolation): ReadonlyArray<string> {
    const { kit, now, session: { packageTimers } } = this.execution
    const { settledAt = now, unfired } = this
    if (kit !== undefined) return []
    if (now > settledAt) {
      return [
        "A delayed job ran first, because the simulator guessed that it should. To check before it, call " +
        "world.runFor(0) in the setup.",
      ]
    }
    return kind === "check" && unfired.some((timer) => packageTimers.isEndless(timer))
      ? ["The simulator guessed that the periodic timers have no work. If the check needs them, call world.runFor."]
      : []
  }
}
