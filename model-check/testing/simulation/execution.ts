/**
 * One execution of a scenario: the setup, one step after another as a strategy chooses them, and the final check.
 *
 * A step is one event, together with all the ticks and microtasks that follow from it.
 *
 * @module
 */
import { type Actor, currentActor, keepsAlive, type PendingEvent } from "./actor.ts"
import { Agenda, type Choice, type Hazard } from "./agenda.ts"
import type { Assumptions } from "./assumptions.ts"
import { expectStragglers } from "./control/stragglers.ts"
import type { Controller } from "./controller.ts"
import { remedyForIo, thrown, waitingIn, whyCut, whyStale } from "./diagnosis.ts"
import type { Ending, SimulatedViolation } from "./ending.ts"
import type { EventLoop } from "./event-loop.ts"
import { NO_FAULTS } from "./fault-profile.ts"
import type { Granularity } from "./granularity.ts"
import { mix, type SequenceHash } from "./hash.ts"
import { Idleness } from "./idleness.ts"
import { Monitors } from "./monitors.ts"
import { FAULTS, type Settings } from "./options.ts"
import { RealTime } from "./real-time.ts"
import type { OpenCall, OpenConnection } from "./remote/connection.ts"
import { shown } from "./remote/payload.ts"
import type { Sample } from "./sample.ts"
import type { Scenario } from "./scenario.ts"
import type { SimulatedFault } from "./simulated-fault.ts"
import { invalid, type SimulationError } from "./simulation-error.ts"
import type { SimulationWarning } from "./simulation-warning.ts"
import { atPlace, captureLazily, captureStack } from "./source-place.ts"
import { addStep } from "./state-key.ts"
import { Trace } from "./trace.ts"
import type { Failure, Warnings } from "./warnings.ts"
import { Watchdog } from "./watchdog.ts"
import { performed, Population } from "./world.ts"

/** The state shared by all executions of a simulation. */
export interface Session {
  readonly scenario: Scenario
  readonly settings: Settings
  readonly loop: EventLoop
  readonly assumptions: Assumptions
  readonly warnings: Warnings
  /** The first error that ends the simulation. The process of an execution that is over may still cause one. */
  error?: SimulationError
}

/** Returns the index of a choice, or nothing to abandon the execution. Index 0 is the plain schedule. */
export type Strategy = (choices: ReadonlyArray<Choice>, execution: Execution) => number | undefined

/** Why there is no next step. `idle` is a deadlock with unreferenced timers; `server` lasts while a server works. */
type Stop = "finished" | "deadlock" | "idle" | "cut" | "abandoned" | "server"

/** How long a deadlock is watched, in real milliseconds, for a process that something outside wakes. */
const GRACE = 100

const ignore = (): void => {}

/** Runs a scenario once. */
export class Execution implements Controller {
  readonly agenda: Agenda
  readonly population: Population
  readonly openCalls = new Set<OpenCall>()
  readonly trace: Trace | undefined
  readonly monitors = new Monitors()
  readonly sample: Sample | undefined
  readonly faults: Array<SimulatedFault> = []
  readonly seed: number
  /** The number of choices made so far. */
  step = 0
  /** A hash of all events so far. Executions with the same choices must agree on it. */
  signature = 0
  /** The events that the last step scheduled and did not cancel. */
  fresh: Array<PendingEvent> = []
  isScheduling = false
  isOver = false
  /** Whether explored code has run fibers. */
  hasFibers = false
  /** The remotes whose tasks ran as part of another step. */
  readonly unexploredRemotes = new Set<Actor>()
  readonly #granularity: Granularity
  readonly #idleness = new Idleness()
  readonly #session: Session
  readonly #strategy: Strategy
  readonly #realTime: RealTime
  readonly #watchdog: Watchdog
  /** Replies of real servers, which arrive in no repeatable order. */
  readonly #arrivals: Array<PendingEvent> = []
  #current: Choice | undefined
  #violation: SimulatedViolation | undefined
  readonly #teardowns: Array<() => unknown> = []
  #isTearingDown = false
  #isStopped = false
  /** Whether the strategy gave up in the middle of a step. */
  #isAbandoned = false

  constructor(session: Session, strategy: Strategy, isTraced: boolean, granularity: Granularity, sample?: Sample) {
    this.#granularity = granularity
    this.sample = sample
    this.seed = sample?.plan.seed ?? 0
    sample?.use(sample.stream("profile").pick(session.settings.profiles))
    this.#session = session
    this.#strategy = strategy
    this.#watchdog = new Watchdog(this, session.settings.maxStepsPerInstant)
    this.agenda = new Agenda(session.settings, granularity.delaysAnyEvent)
    this.population = new Population(this, (actor) => this.#returned(actor))
    this.#realTime = new RealTime(
      session.loop,
      this.agenda,
      session.settings,
      () => this.#hasFailed && !this.#isTearingDown,
    )
    this.trace = isTraced ? new Trace(this) : undefined
  }

  get now(): number {
    return this.agenda.now
  }

  get scenario(): Actor {
    return this.population.scenario
  }

  get simulation(): object {
    return this.#session
  }

  get isTraced(): boolean {
    return this.trace !== undefined
  }

  get isIsolated(): boolean {
    return this.#session.settings.isolated
  }

  get hasEscaped(): boolean {
    return this.#session.error?.reason === "escaped"
  }

  get isLegacy(): boolean {
    return this.#session.settings.isLegacy
  }

  get canInterrupt(): boolean {
    return this.agenda.events.length > 0 || this.agenda.budgets.lost > 0
  }

  get #hasFailed(): boolean {
    return this.#isAbandoned || this.#violation !== undefined || this.#session.error !== undefined
  }

  /** @throws {@link SimulationError}, or any error of the setup or a teardown. */
  async run(): Promise<Ending> {
    try {
      const ending = await this.#phases().catch(async (error) => {
        await this.#tearDown()
        throw error
      })
      const violation = this.#violation
      const errors = await this.#tearDown()
      if (this.#session.error !== undefined) throw this.#session.error
      // A teardown may fail because of the violation, and must not hide it.
      if (violation === undefined && errors.length > 0) throw errors[0]
      return this.#isAbandoned
        ? { type: "abandoned" }
        : violation === undefined
        ? ending
        : { type: "violated", violation }
    } finally {
      this.isOver = true
      this.isScheduling = false
      this.trace?.stop()
    }
  }

  stack(): string | undefined {
    return this.trace !== undefined || this.#watchdog.needsStacks ? captureStack() : undefined
  }

  explores(actor: Actor): boolean {
    if (actor.kind === "process") return this.isScheduling || this.#isTearingDown || this.isOver
    if (!this.isScheduling || actor.isReal) return false
    if (actor.kind === "remote") {
      if (this.#granularity.fakes.includes(actor.id)) return true
      this.unexploredRemotes.add(actor)
      return false
    }
    // The setup may have started a background task. But the sockets that it opened call back in its context too.
    return this.#current?.actor === actor || !this.population.hasRealServer
  }

  fibersOf(actor: Actor): Granularity["fibers"] | undefined {
    if (!this.explores(actor)) return undefined
    this.hasFibers = true
    return this.#granularity.fibers
  }

  schedule(event: PendingEvent): void {
    if (event.kind !== "reply" && event.kind !== "start") this.#watchdog.running(currentActor(), this.#current)
    if (this.faults.length > 0 && !this.isOver) this.#session.assumptions.caused(event, this.#current?.actor)
    // The network itself may still act for a crashed process: it duplicates a request, or closes a connection.
    const outlivesSender = event.kind === "request" && event.message!.lose === undefined
    if (this.isOver || (event.actor.status === "crashed" && !outlivesSender)) return
    this.agenda.add(event)
    this.fresh.push(event)
    if (this.isScheduling) this.#session.assumptions.scheduled(event)
    this.population.cluster.scheduled(event)
    this.trace?.scheduled(event)
  }

  cancel(event: PendingEvent): void {
    this.agenda.remove(event)
    const index = this.fresh.lastIndexOf(event)
    if (index >= 0) this.fresh.splice(index, 1)
  }

  reply(event: PendingEvent): void {
    if (!event.message!.remote.isReal) return this.schedule(event)
    this.#arrivals.push(event)
    this.wake()
  }

  defer(actor: Actor, callback: () => void): void {
    this.#realTime.defer(actor, callback)
  }

  atEndOfStep(actor: Actor, callback: () => void): void {
    this.#realTime.atEndOfStep(actor, callback)
  }

  holdStep(): () => void {
    return this.#realTime.hold()
  }

  wake(): void {
    this.#session.loop.wake()
  }

  assume(sentence: string): void {
    if (this.isScheduling) this.#session.assumptions.add(sentence)
  }

  assumeIfClockIsRead(sentence: string): void {
    this.#session.assumptions.addIfClockIsRead(sentence)
  }

  warn(warning: SimulationWarning): void {
    this.#session.warnings.add(warning)
  }

  reached(service: string, address: string): void {
    this.#session.warnings.reached(service, address)
  }

  answered(callee: string, failure?: Failure): void {
    if (this.isScheduling) this.#session.warnings.answered(callee, failure)
  }

  expose({ onBreak, remote, ...connection }: OpenConnection): () => void {
    if (this.agenda.budgets.lost === 0 || connection.actor.isReliable || this.isLegacy) return ignore
    const message = { remote, ordinal: 0, label: () => "reset", lose: onBreak }
    const hazard: Hazard = { ...connection, kind: "connection", isBackground: true, message, run: ignore }
    this.agenda.add(hazard)
    this.trace?.scheduled(hazard)
    return () => this.agenda.remove(hazard)
  }

  touchShared(): void {
    if (this.isIsolated && this.isScheduling) this.#touch(this.population.shared)
  }

  readClock(actor: Actor): number {
    this.#watchdog.readClock(actor)
    this.population.cluster.usedClock(actor)
    this.agenda.isClockRead ||= this.isScheduling
    this.agenda.mayHaveLease = true
    return this.agenda.now
  }

  readElapsed(): number {
    this.agenda.mayHaveLease = true
    this.#session.assumptions.delayEnded(this.agenda.shortestDelay)
    return this.agenda.now
  }

  drewNumber(): void {
    if (this.sample === undefined) this.#session.assumptions.drewNumber()
  }

  threw(actor: Actor, error: unknown, how = "throws"): void {
    if (this.isOver) return this.#watchdog.running(actor, this.#current)
    if (actor.status === "crashed") return
    this.#violation ??= { kind: "error", message: `${actor.name} ${how}${thrown(this, error)}`, error }
  }

  didIo(actor: Actor, what: string, advice?: string): void {
    // A handler may respond before its I/O completes.
    if (actor.service !== undefined) expectStragglers()
    if (actor.kind === "remote") {
      if (!actor.isReal) {
        const origin = captureLazily()
        actor.firstIo = () => `${what}${atPlace(origin.stack)}`
        if (actor.service !== undefined) this.#session.warnings.didIo(actor.service, actor.firstIo)
      }
      actor.isReal = true
      this.#deferTasks((owner) => owner === actor)
      if (this.#realTime.hasWaited) this.#session.assumptions.repeatedIo(actor, this.agenda.events)
    }
    if (actor.kind === "process" || this.explores(actor)) {
      this.#watchdog.escaped(actor, what, advice ?? remedyForIo(captureStack()))
    } else this.#realTime.hasIo = true
  }

  permitIo(actor: Actor, what: string, advice?: string): SimulationError | undefined {
    this.didIo(actor, what, advice)
    if (actor.kind === "process" || this.explores(actor)) return this.#session.error
    if (actor.service === undefined || !this.isScheduling) return undefined
    const conflict = this.#realTime.conflictOf(actor, this.openCalls)
    if (conflict !== undefined) this.abort(conflict)
    return this.#session.error
  }

  abort(error: SimulationError): SimulationError {
    this.#session.error ??= error
    return error
  }

  teardown(cleanup: () => unknown): void {
    this.#teardowns.push(cleanup)
  }

  pick(count: number): number {
    if (count === 1 || this.#hasFailed || this.isOver) return 0
    this.signature = mix(this.signature, -count)
    const index = this.#strategy(Array.from({ length: count }, () => ({ action: "choose" })), this)
    if (index === undefined) this.#isAbandoned = true
    else this.step++
    return index ?? 0
  }

  injected(kind: SimulatedFault["kind"], target: string): void {
    this.faults.push({ kind, target, time: this.now })
  }

  crash(actor: Actor): void {
    for (const pending of this.agenda.events.slice()) {
      if (pending.actor === actor && pending.kind !== "request") this.agenda.remove(pending)
    }
    this.population.crash(actor)
  }

  pause(actor: Actor, held: PendingEvent["held"]): void {
    actor.isPaused = true
    this.schedule({
      kind: "resume",
      actor,
      serial: actor.nextSerial(),
      held,
      run: () => actor.isPaused = false,
      describe: () => `${actor.name} resumes`,
    })
  }

  endFaults(): void {
    if (this.faults.length > 0) this.trace?.note(undefined, "the faults end")
    for (const fault of FAULTS) this.agenda.budgets[fault] = 0
    if (this.sample !== undefined) this.sample.rates = NO_FAULTS
    this.population.cluster.recover()
  }

  fail(property: string, message: string): void {
    this.#violation ??= { kind: "property", property, message }
  }

  stop(): void {
    this.#isStopped = true
  }

  /** Makes the pending tasks of some actors part of the current step, and returns whether there were any. */
  #deferTasks(applies: (actor: Actor) => boolean): boolean {
    const tasks = this.agenda.events.filter(({ actor, kind }) => kind === "task" && applies(actor))
    for (const task of tasks) {
      this.cancel(task)
      this.defer(task.actor, task.run)
    }
    return tasks.length > 0
  }

  /** Runs all cleanups, and returns their errors. */
  async #tearDown(): Promise<Array<unknown>> {
    const errors: Array<unknown> = []
    this.isScheduling = false
    this.#isTearingDown = true
    // A fake that outlives the execution must not be left in the middle of a call. If it spins instead, it is
    // abandoned.
    if (this.#deferTasks(({ kind }) => kind === "remote")) {
      await this.#realTime.unscheduled("a remote", this.scenario, () => {}).catch(() => {})
    }
    for (let next; (next = this.#teardowns.pop() ?? this.population.teardowns.pop());) {
      const cleanup = next
      const outcome = await this.#realTime
        .unscheduled("a teardown", this.scenario, async () => performed(this, "a teardown", await cleanup()))
        .catch((error: unknown) => ({ error }))
      if (outcome !== undefined && "error" in outcome) errors.push(outcome.error)
    }
    return errors
  }

  readonly #monitor = (): void => {
    const breach = this.monitors.evaluate()
    if (breach === undefined) return
    const message = `the invariant ${"error" in breach ? `fails${thrown(this, breach.error)}` : "returns false"}`
    this.#violation ??= { kind: "property", message, ...breach }
  }

  async #phases(): Promise<Ending> {
    const { population } = this
    const { loop, scenario } = this.#session
    const setup = await this.#realTime.unscheduled("the setup", population.scenario, () => scenario(population.world))
    if (setup !== undefined && "error" in setup) throw this.#session.error ?? setup.error
    if (this.#hasFailed) return { type: "abandoned" }
    const check = setup?.value
    if (check !== undefined && typeof check !== "function") {
      throw invalid(`the scenario returns ${shown(check)}; return nothing, or a function that checks the outcome`)
    }
    population.start()
    this.#session.assumptions.started(population)

    if (this.agenda.budgets.duplicate > 0 && population.cluster.hosts.size === 0) {
      throw invalid("faults.duplicate applies only to calls of nodes, and the scenario has none")
    }
    this.isScheduling = true
    population.cluster.boot()
    let stop: Stop
    while ((stop = await loop.repeat(() => this.#next())) === "server") await this.#realTime.servers(this.openCalls)
    const isStuck = stop === "deadlock" || stop === "idle"
    const staleness = isStuck ? whyStale(this) : undefined
    if (isStuck && staleness === undefined) await this.#deadlock(stop === "idle")
    if (stop === "abandoned") return { type: "abandoned" }
    this.#session.assumptions.ended(population, this.agenda, this.faults)
    this.isScheduling = false

    if (stop === "finished" && check !== undefined) await this.#check(check as () => unknown)
    // A prefix of a linearizable history is linearizable, so one that was cut off can be checked too.
    for (const recording of this.#hasFailed ? [] : population.recordings) {
      const problem = recording.problem()
      if (problem?.isUndecided) return { type: "cut", reason: problem.explanation }
      if (problem !== undefined) this.#violation ??= { kind: "history", message: problem.explanation }
    }
    const reason = stop === "cut" ? whyCut(this) : staleness
    return reason === undefined ? { type: "passed" } : { type: "cut", reason }
  }

  /**
   * Takes the next step, or returns the reason to stop. It runs in a turn of its own, after the last step has drained.
   */
  #next(): Stop | undefined {
    if (this.#hasFailed) return "abandoned"
    if (this.#realTime.runDeferred()) return undefined
    if (this.#realTime.awaitsServer(this.openCalls)) return "server"
    if (this.#arrivals.length > 0) {
      const order = (one: PendingEvent, other: PendingEvent): number =>
        one.actor.order - other.actor.order || one.serial - other.serial
      for (const reply of this.#arrivals.splice(0).toSorted(order)) this.schedule(reply)
    }
    this.population.cluster.stepped()
    if (!this.monitors.isEmpty) this.scenario.enter(this.#monitor)
    if (this.#hasFailed) return "abandoned"
    if (this.#isStopped) return "finished"
    // Both may restart nodes, whose microtasks must drain before the next step.
    if (this.population.startProbes()) return undefined
    const haveEnded = this.population.processes.every(({ hasEnded, isDaemon }) => hasEnded || isDaemon)
    // Under endless faults, some heartbeat would always be in flight.
    if (haveEnded && this.sample !== undefined && this.sample.rates !== NO_FAULTS) return void this.endFaults()
    for (const { actor, content = 0, kind } of this.fresh) {
      this.signature = mix(mix(this.signature, actor.id + kind.length), content)
    }

    const { agenda } = this
    // As in Node, messages in flight and referenced timers keep an execution alive after its processes have returned.
    if (haveEnded && !agenda.events.some(keepsAlive)) return "finished"
    let choices = agenda.choices(this.population.crashable)
    // With latencies, the clock advances before most steps. A swarm has nothing to choose there, and saves the turn.
    while (this.sample !== undefined && choices[0]?.action === "advance") {
      this.#take(choices[0])
      choices = agenda.choices(this.population.crashable)
    }
    if (choices.length === 0) return "deadlock"
    this.#idleness.observe(this.step, agenda, this.trace)
    if (this.step >= this.#session.settings.maxSteps) {
      return this.#idleness.isDeadlock(this.step, agenda)
        ? "idle"
        : "cut"
    }
    this.signature = mix(this.signature, choices.length)
    const index = this.#strategy(choices, this)
    if (index === undefined) return "abandoned"
    this.step++
    this.fresh = []
    this.#watchdog.stepped()
    this.#realTime.stepped()
    this.#take(choices[index])
    return undefined
  }

  #take(choice: Choice): void {
    const { agenda } = this
    this.#current = choice
    if (choice.action === "advance") {
      this.#session.assumptions.delayEnded(agenda.advance(choice.time))
      this.#watchdog.clockAdvanced()
    }
    if (choice.actor === undefined) return
    this.#watchdog.took(choice)
    const { action, actor, event } = choice
    const receiver = event?.kind === "request" ? event.message!.remote : actor
    this.trace?.add(agenda.now, choice)
    if (this.isIsolated) this.#touch(receiver.history)
    if (action !== "run" && action !== "drop" && action !== "prolong") {
      agenda.budgets[action]--
      this.injected(action, actor.service ?? actor.name)
    }

    if (event === undefined) {
      if (action === "pause") return this.pause(actor, agenda.delay())
      this.crash(actor)
      if (actor.service === undefined) this.population.cluster.crashed(actor)
    } else if (action === "late") event.held = agenda.delay()
    else if (action === "prolong") agenda.prolong(event)
    else if (action === "drop" && event.kind === "request") {
      // On an ordered connection, the later requests of a crashed process were not sent either.
      const lane = actor.status === "crashed" ? event.lane : undefined
      for (const unsent of lane?.slice() ?? [event]) agenda.remove(unsent)
    } else {
      agenda.take(event)
      this.#session.assumptions.ran(event, agenda.events)
      receiver.dispatch(action === "run" ? event.run : event.message!.lose!)
    }
  }

  /** Adds the current step to a happens-before hash. */
  #touch(history: SequenceHash): void {
    if (this.#current !== undefined) addStep(history, this.#current, this.now)
  }

  #returned(actor: Actor): void {
    this.#watchdog.running(actor, this.#current)
    if (actor.status === "running") actor.status = "returned"
  }

  async #check(check: () => unknown): Promise<void> {
    const outcome = await this.#realTime.unscheduled(
      "the final check",
      this.population.scenario,
      async () => performed(this, "the final check", await check()),
    )
    if (outcome === undefined) return
    if ("error" in outcome) {
      const { error } = outcome
      this.#violation ??= { kind: "check", message: `the final check fails${thrown(this, error)}`, error }
    } else if (outcome.value === false) this.#violation ??= { kind: "check", message: "the final check returns false" }
    else if (outcome.value === null) this.#session.assumptions.checkReturnedNull()
  }

  async #deadlock(isIdle: boolean): Promise<void> {
    const waiting = waitingIn(this)
    expectStragglers()
    // A real server may break a deadlock after a timeout, but it was one all the same.
    if (this.isTraced && ![...this.openCalls].some(({ connection }) => connection.remote.isReal)) {
      for (let waited = 0; waited < GRACE;) waited += await this.#session.loop.sleep(GRACE)
      const woken = waiting.find(({ actor }) =>
        actor.hasEnded || [...this.agenda.events, ...this.#arrivals].some((event) =>
          event.actor === actor && !event.isBackground
        )
      ) ?? (this.#hasFailed ? waiting[0] : undefined)
      if (woken !== undefined) {
        this.#watchdog.escaped(
          woken.actor,
          "waits for something outside the simulation",
          "Await it in the setup, or put it behind world.remote.",
          woken.stack ?? "",
        )
      }
    }
    const lines = waiting.map(({ stack, text }) => `\n  ${text}${atPlace(stack)}`)
    if (isIdle) {
      this.trace?.steps.splice(this.#idleness.lines)
      lines.push(`\nOnly unreferenced timers are left, and they changed nothing by ${this.now} ms (maxSteps).`)
    }
    this.#violation ??= { kind: "deadlock", message: `deadlock${lines.join("")}` }
  }
}
