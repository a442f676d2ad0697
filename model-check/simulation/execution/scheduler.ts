/**
 * Takes the steps of an execution in the order that its strategy chooses.
 *
 * A step is one event, together with all the ticks and microtasks that follow from it.
 *
 * @module
 */
import { keepsAlive, type PendingEvent, receiverOf } from "../base/actor.ts"
import { mix } from "../base/hash.ts"
import { invalid } from "../base/simulation-error.ts"
import type { Choice } from "../scheduling/agenda.ts"
import { NO_FAULTS } from "../scheduling/fault-profile.ts"
import { thrown } from "./diagnosis.ts"
import type { Execution } from "./execution.ts"
import { Guess } from "./guessing/guess.ts"
import { IdleInstants } from "./idle-instants.ts"
import { Idleness } from "./idleness.ts"
import { SilentRounds } from "./silent-rounds.ts"

/** An execution with more steps, most of them idle, would take minutes. */
const MAX_TIMED_STEPS = 500_000

const tooLong = (now: number): string =>
  `timers have taken half a million steps by ${now.toLocaleString("en-US")} ms; skip the time in which nothing is to ` +
  "happen, with world.runFor(milliseconds, { after })"

const isSleepOfProcess = (event: PendingEvent): boolean =>
  event.kind === "timer" && keepsAlive(event) && event.actor.kind === "process" && !event.actor.hasEnded

/** Why there is no next step. `idle` is a deadlock with unreferenced timers; `server` lasts while a server works. */
export type Stop = "finished" | "deadlock" | "idle" | "cut" | "abandoned" | "server"

/** The scheduler of one execution. */
export class Scheduler {
  readonly idleness = new Idleness()
  readonly #execution: Execution
  readonly #silentRounds = new SilentRounds()
  readonly #guess: Guess
  readonly #instants: IdleInstants
  /** Under `world.runFor`: all steps, and those during which the processes have waited without a timer. */
  #steps = 0
  #waited = 0
  /** The step at which the last hidden rounds have started, and the length of the trace then. */
  #hidden: { readonly step: number; readonly lines: number } | undefined

  constructor(execution: Execution) {
    this.#execution = execution
    this.#guess = new Guess(execution)
    this.#instants = new IdleInstants(execution)
  }

  readonly #monitor = (): void => {
    const execution = this.#execution
    const breach = execution.monitors.evaluate()
    if (breach === undefined) return
    const message = `the invariant ${"error" in breach ? `fails${thrown(execution, breach.error)}` : "returns false"}`
    execution.violation ??= { kind: "property", message, ...breach }
  }

  /**
   * Takes the next step, or returns the reason to stop. It runs in a turn of its own, after the last step has drained.
   */
  next(): Stop | undefined {
    const execution = this.#execution
    const { agenda, population, realTime, sample } = execution
    if (execution.hasFailed) return "abandoned"
    if (realTime.runDeferred()) return undefined
    if (realTime.awaitsServer(execution.openCalls)) return "server"
    if (execution.arrivals.length > 0) {
      const order = (one: PendingEvent, other: PendingEvent): number =>
        one.actor.order - other.actor.order || one.serial - other.serial
      for (const reply of execution.arrivals.splice(0).toSorted(order)) execution.schedule(reply)
    }
    population.cluster.stepped()
    if (!execution.monitors.isEmpty) execution.scenario.enter(this.#monitor)
    if (execution.hasFailed) return "abandoned"
    if (execution.isStopped) return "finished"
    // Both may restart nodes, whose microtasks must drain before the next step.
    if (population.startProbes()) return undefined
    const { haveEnded } = population
    // Under endless faults, some heartbeat would always be in flight.
    if (haveEnded && sample !== undefined && sample.rates !== NO_FAULTS) return void execution.endFaults()
    this.#silentRounds.observe(execution)
    const { comparesValues } = execution.fixture
    // If each execution has its own date, a cron scheduler's idle ticks differ in number.
    const isCompared = this.#instants.hasShownStep || execution.timeline.isRepeatable
    for (const { actor, content = 0, packageSite, kind } of isCompared ? execution.fresh : []) {
      // The test's own pool sets its timers in some setups only.
      if (packageSite !== undefined && execution.step === 0) continue
      execution.signature = mix(mix(execution.signature, actor.id + kind.length), comparesValues ? content : 0)
    }

    if (execution.isTimed) return this.#chooseInPeriod()
    // As in Node, messages in flight and referenced timers keep an execution alive after its processes have returned.
    return !haveEnded || agenda.events.some(keepsAlive) || this.#guess.continues() ? this.#choose() : "finished"
  }

  /** Lets the strategy choose a step, and takes it. */
  #choose(): Stop | undefined {
    const execution = this.#execution
    const { agenda, population } = execution
    let choices = agenda.choices(population.crashable)
    // With latencies, the clock advances before most steps. A swarm has nothing to choose there, and saves the turn.
    while (execution.sample !== undefined && choices[0]?.action === "advance") {
      this.#take(choices[0])
      choices = agenda.choices(population.crashable)
    }
    if (choices.length === 0) return "deadlock"
    if (this.#silentRounds.hides(choices, execution)) return void this.#takeHidden(choices[0])
    this.idleness.observe(execution.step, agenda, execution.trace)
    if (execution.step - this.#silentRounds.steps >= execution.session.settings.maxSteps) {
      return this.idleness.isDeadlock(execution.step, agenda) ? "idle" : "cut"
    }
    const choice = this.#ask(choices)
    return choice === undefined ? "abandoned" : void this.#step(choice)
  }

  /** Likewise under `world.runFor`, where the steps of idle instants do not count towards `maxSteps`. */
  #chooseInPeriod(): Stop | undefined {
    const [execution, instants] = [this.#execution, this.#instants]
    const { agenda, faults, periods, population, session: { settings: { maxSteps } }, trace } = execution
    const isBusy = !population.haveEnded
    instants.observe()
    const choices = periods.limit(agenda.choices(population.crashable), isBusy, faults.length)
    if (choices === undefined) return (instants.close(), "finished")
    if (choices.length === 0) return "deadlock"
    // A process that waits for nothing but pollers may wait forever.
    if (isBusy && !agenda.events.some(isSleepOfProcess)) this.idleness.observe(this.#waited++, agenda, trace)
    if (instants.busySteps >= maxSteps) return "cut"
    if (this.#waited >= maxSteps) return this.idleness.isDeadlock(this.#waited, agenda) ? "idle" : "cut"
    if (++this.#steps > MAX_TIMED_STEPS) return (execution.abort(invalid(tooLong(agenda.now))), "abandoned")
    const choice = instants.shows(choices) ? this.#ask(choices) : choices[0]
    if (choice === undefined) return "abandoned"
    instants.take(choice, choice === choices[0])
    return void this.#step(choice)
  }

  #ask(choices: ReadonlyArray<Choice>): Choice | undefined {
    const execution = this.#execution
    execution.signature = mix(execution.signature, choices.length)
    const index = execution.strategy(choices, execution)
    if (index === undefined) return undefined
    execution.step++
    return choices[index]
  }

  #step(choice: Choice): void {
    const execution = this.#execution
    execution.fresh = []
    execution.tableUses = []
    execution.watchdog.stepped()
    execution.realTime.stepped()
    this.#take(choice)
  }

  /** The trace keeps only the last of consecutive hidden rounds, which may have had an effect. */
  #takeHidden(choice: Choice): void {
    const { step, trace } = this.#execution
    if (this.#hidden?.step !== step) this.#hidden = { step, lines: trace?.steps.length ?? 0 }
    trace?.truncate(this.#hidden.lines)
    trace?.note(undefined, "further rounds of this timer, which cause no event, are not shown")
    this.#step(choice)
  }

  #take(choice: Choice): void {
    const execution = this.#execution
    const { agenda } = execution
    execution.current = choice
    if (choice.action === "advance") {
      execution.gate.advance(choice.time)
      execution.session.assumptions.delayEnded(agenda.advance(choice.time))
      execution.watchdog.clockAdvanced()
    }
    if (choice.actor === undefined) return
    execution.watchdog.took(choice)
    const { action, actor, event } = choice
    const receiver = event === undefined ? actor : receiverOf(event)
    execution.trace?.add(agenda.now, choice)
    if (execution.isIsolated) execution.touch(receiver.history)
    // Dropping a message and prolonging a delay are consequences of an earlier fault or abort, and cost no budget.
    if (action !== "run" && action !== "drop" && action !== "prolong") {
      agenda.budgets[action]--
      execution.injected(action, actor.service ?? actor.name)
    }

    if (event === undefined) {
      if (action === "pause") return execution.pause(actor, agenda.delay())
      execution.crash(actor)
      if (actor.service === undefined) execution.population.cluster.hosts.get(actor.name)?.restartAsChosen()
    } else if (action === "late") event.held = agenda.delay()
    else if (action === "prolong") agenda.prolong(event)
    else if (action === "drop" && event.kind === "request") {
      // On an ordered connection, the later requests of a crashed process were not sent either.
      const lane = actor.status === "crashed" ? event.lane : undefined
      for (const unsent of lane?.slice() ?? [event]) agenda.remove(unsent)
    } else {
      agenda.take(event)
      execution.session.assumptions.ran(event, agenda.events)
      receiver.dispatch(action === "run" ? event.run : event.message!.lose!)
    }
  }
}
