/**
 * Computes the updates of a system's steps: process reactions and faults.
 *
 * Each function reads as little of the state as it can, which keeps the engine's read sets small.
 *
 * @module
 */
import type { Observation } from "../../history/history.ts"
import type { AnyState } from "../../model/actions/action.ts"
import { CAUGHT, FAULT, merged, MILESTONES, NO_UPDATE, type Update } from "../../model/actions/update.ts"
import { isSameValue } from "../../model/values/encoding.ts"
import type { Blueprint } from "../blueprint.ts"
import type { PlannedClock, Timer } from "../environment/clock.ts"
import { closeConnections, isBroken, routeOverConnections } from "../environment/connection.ts"
import { DeliveryTracker, UNDELIVERED } from "../environment/delivery-tracking.ts"
import { type InFlight, posted, queued, unqueued } from "../environment/in-flight.ts"
import { type Channel, channelName, type Envelope } from "../environment/network.ts"
import { groupCounter } from "../faults/fault-group.ts"
import { type PlannedFault, type Status, STATUS_AFTER } from "../faults/fault.ts"
import { warnOfDiscarded } from "../process/discarded-commands.ts"
import type { ProcessGhost } from "../process/ghost.ts"
import { handlerKey } from "../process/impurity.ts"
import {
  type AnyProcess,
  awaitedBy,
  type Context,
  type Event,
  type Ignored,
  type Next,
  type Reaction,
  recovered,
} from "../process/process.ts"
import { rejectClockRead } from "../process/reaction-validation.ts"
import { rolledBack, trackUnforcedWrites, type Unforced, writesUnforced } from "../process/unforced.ts"
import { reachedBy, sentBy } from "./coverage-goals.ts"
import { type Effects, effectsOf, extendHistory } from "./effects.ts"
import { caughtBy, memoizedReaction } from "./memoized-reaction.ts"
import { channelsOf } from "./variables.ts"

/** A fault by which a process may crash in the middle of a step. */
export type CrashInStep = "crashRecovery" | "crashStop"

/** The handler that is running. Handlers are synchronous, so there is at most one. */
interface Running {
  readonly s: AnyState
  readonly name: string
  readonly event: Event
  /** Replaces the process's clock. */
  readonly now: (() => number) | undefined
}

/** Computes the steps of one system. */
export class SystemSteps {
  readonly #blueprint: Blueprint
  readonly #mayBeDown: ReadonlySet<string>
  readonly #isConnected: boolean
  readonly #channels: ReadonlyArray<Channel>
  /** The processes that can lose unforced writes in a crash. */
  readonly #mayLoseWrites: ReadonlySet<string>
  readonly #mayStop: ReadonlySet<string>
  /** By sender. */
  readonly #contexts = new Map<string | undefined, Context>()
  #running: Running | undefined
  /** Tracks undelivered messages, if the model needs that. */
  readonly arrivals: DeliveryTracker | undefined

  constructor(blueprint: Blueprint) {
    this.#blueprint = blueprint
    this.#mayBeDown = new Set(blueprint.faults.flatMap(({ kind, of }) => kind === "pause" ? [] : of))
    this.arrivals = blueprint.remembersArrivals ? new DeliveryTracker(this, blueprint.remembersIgnored) : undefined
    this.#isConnected = blueprint.definition.network.order === "connections"
    this.#channels = channelsOf(blueprint.names)
    this.#mayLoseWrites = new Set(
      blueprint.faults.flatMap(({ kind, of }) => kind === "crashRecovery" ? of : [])
        .filter((name) => writesUnforced(blueprint.processes.get(name) as AnyProcess)),
    )
    this.#mayStop = new Set(blueprint.faults.flatMap(({ kind, of }) => kind === "crashStop" ? of : []))
  }

  /** Whether a crash can lose writes of any process. */
  get mayLoseWrites(): boolean {
    return this.#mayLoseWrites.size > 0
  }

  /** The reading of a process's clock. Without a horizon, times are relative and this is 0. */
  now(s: AnyState, process: string): number {
    const { clock, drifts } = this.#blueprint
    return clock?.horizon === undefined ? 0 : s.clock + (drifts ? s.offset[process] : 0)
  }

  isUp(s: AnyState, process: string): boolean {
    return this.#blueprint.faults.length === 0 || s.status[process] === "up"
  }

  isDown(s: AnyState, process: string): boolean {
    return this.#mayBeDown.has(process) && ["down", "stopped", "wiped"].includes(s.status[process])
  }

  /** Whether a timer of a running process is as late as it may be. Unless a clock jumps, time waits for it to fire. */
  isOverdue(s: AnyState, { at, process }: Timer): boolean {
    const { late } = this.#blueprint.clock as PlannedClock
    return this.isUp(s, process) && this.now(s, process) >= (at as number) + late
  }

  /** Whether a timer is set and has reached its deadline, even if it may still fire later. */
  #isDue(s: AnyState, process: string, timer: string): boolean {
    return s.timers.where({ process, timer }).some(({ at }: Timer) => at !== null && this.now(s, process) >= at)
  }

  /**
   * The receiver's reaction to a message, or undefined if the delivery is blocked or deferred.
   *
   * @param state - overrides the receiver's current state.
   */
  arrival(s: AnyState, { from, message, to }: Envelope, state?: unknown): Next<any> | Ignored | undefined {
    const { ignored } = this.#blueprint.definition.network
    if (!this.isUp(s, to) || this.isCut(s, { from, to })) return undefined
    // An end must notice that the old connection is closed before it receives over the new one.
    if (this.#isConnected && isBroken(s, to, from)) return undefined
    const reaction = this.react(s, to, { _tag: "Message", message }, from, state)
    if (reaction._tag === "Deferred") return undefined
    return reaction._tag === "Ignored" && ignored === "kept" ? undefined : reaction
  }

  /**
   * The messages that the ordering allows to be delivered next. If first deliveries are tracked, the undelivered ones.
   */
  next(s: AnyState): ReadonlyArray<InFlight> {
    const { network } = this.#blueprint.definition
    if (this.arrivals !== undefined) return [...s[UNDELIVERED]]
    return network.order === "unordered"
      ? [...s.network]
      : this.#channels.flatMap((channel) => this.#nextIn(s, channel))
  }

  /** Like `next`, for one channel. */
  #nextIn(s: AnyState, channel: Channel): ReadonlyArray<InFlight> {
    const { network } = this.#blueprint.definition
    if (network.order === "unordered") {
      return (this.arrivals === undefined ? s.network : s[UNDELIVERED]).where({ from: channel.from, to: channel.to })
    }
    const [first] = s.channels[channelName(channel)]
    return first === undefined ? [] : [unqueued(network, channel, first)]
  }

  /** Whether a partition or a cut link blocks messages from one process to another. */
  isCut(s: AnyState, { from, to }: { readonly from: string; readonly to: string }): boolean {
    const { links, partitions } = this.#blueprint.definition.network
    if (partitions !== 0 && s.cut !== null && s.cut.includes(from) !== s.cut.includes(to)) return true
    return links !== 0 && s.cutLinks.length > 0 && s.cutLinks.includes(channelName({ from, to }))
  }

  /** Whether a message is in flight from one process to another. */
  #hasInFlight(s: AnyState, from: string, to: string): boolean {
    return this.#blueprint.definition.network.order === "unordered"
      ? s.network.some({ _tag: "Envelope", from, to })
      : s.channels[channelName({ from, to })].length > 0
  }

  /**
   * The update for letting a timer fire, or false if it may not. Under eventual synchrony, firing while a message is
   * deliverable is a fault.
   */
  fires(s: AnyState, timer: Timer): Update | false {
    const suspected = this.#suspects(s, timer)
    const isEarly = suspected !== false && this.#blueprint.isPatient && this.canDeliver(s)
    return suspected && isEarly ? { ...suspected, [FAULT]: true } : suspected
  }

  /**
   * Whether some message can be delivered now. Timers wait for this in every state, so it reads the network channel by
   * channel and stops at the first such message: one memoised answer then covers all contents of the later channels.
   */
  canDeliver(s: AnyState): boolean {
    return this.#channels.some((channel) =>
      this.#nextIn(s, channel).some((envelope) => this.arrival(s, envelope) !== undefined)
    )
  }

  /** The process that a timer waits for, if the failure detector watches that process. */
  watchedBy({ process, timer }: Timer): string | undefined {
    const { detector, processes } = this.#blueprint
    const other = detector && awaitedBy(processes.get(process) as AnyProcess, timer)
    return other !== undefined && detector?.of.includes(other) === true ? other : undefined
  }

  /**
   * A timer that monitors a process may fire only if the detector can suspect that process.
   *
   * @returns the update that accounts for a wrong suspicion, if any; or false if the timer may not fire.
   */
  #suspects(s: AnyState, timer: Timer): Update | false {
    const { detector } = this.#blueprint
    const [process, other] = [timer.process, this.watchedBy(timer)]
    if (detector === undefined || other === undefined) return {}
    if (this.isCut(s, { from: other, to: process })) return {}
    const isAccurate = this.isDown(s, other)
      ? detector.kind !== "failStop" || !this.#hasInFlight(s, other, process)
      : detector.recovered === "suspected" && this.#hasFailed(s, other)
    if (isAccurate) return {}
    if (detector.kind === "unreliable") return { [FAULT]: true }
    const spent = detector.wrongSuspicions > 0 && this.spend(s, "wrongSuspicions")
    return spent && { ...spent, [FAULT]: true }
  }

  /** Whether a process has ever crashed, as inferred from its remaining fault budgets. */
  #hasFailed(s: AnyState, process: string): boolean {
    return this.#blueprint.faults.some(({ each, kind, of }) =>
      kind !== "pause" && of.includes(process) && each !== "unbounded" && s.leftOf[kind][process] < each
    )
  }

  /** Whether a fault has reached its concurrency limit in a group that contains this process. */
  #isAtLimit(s: AnyState, { groups, kind }: PlannedFault, process: string): boolean {
    return groups.some(({ atOnce, of, total }) =>
      of.includes(process) &&
      (total === 0 || of.filter((name) => s.status[name] === STATUS_AFTER[kind]).length >= atOnce)
    )
  }

  /** Spends one unit of a budget. Returns false if none is left, or if the fault may not hit another process now. */
  spend(s: AnyState, kind: string, process?: string): Update | false {
    const fault = process === undefined ? undefined : this.#blueprint.faults.find((fault) => fault.kind === kind)
    const isCounted = fault !== undefined && fault.each !== "unbounded"
    if (fault !== undefined && this.#isAtLimit(s, fault, process as string)) return false
    const groups = fault?.groups.filter(({ of }) => of.includes(process as string)) ?? []
    const finite = [kind, ...groups.map((group) => groupCounter((fault as PlannedFault).kind, group))]
      .filter((counter) => this.#blueprint.budgets.has(counter))
    if (finite.some((counter) => s.left[counter] === 0)) return false
    if (isCounted && s.leftOf[kind][process as string] === 0) return false
    return {
      ...(finite.length > 0 && {
        left: Object.fromEntries(finite.map((counter) => [counter, s.left[counter] - 1])),
      }),
      ...(isCounted && { leftOf: { [kind]: { [process as string]: s.leftOf[kind][process as string] - 1 } } }),
    }
  }

  react(s: AnyState, name: string, event: Event, from?: string, state = s.state[name]): Reaction<any> {
    return this.#react({ s, name, event, now: undefined }, from, state)
  }

  /** The reaction of a process to an event, with `now` as its clock. It is plain data, without caught errors. */
  reactAt(s: AnyState, name: string, event: Event, from: string | undefined, now: () => number): Reaction<any> {
    const reaction = this.#react({ s, name, event, now }, from, s.state[name])
    return reaction._tag === "Next"
      ? { _tag: "Next", state: reaction.state, commands: reaction.commands }
      : { _tag: reaction._tag }
  }

  #react(running: Running, from: string | undefined, state: any): Reaction<any> {
    const { event, name } = running
    const { impurities, processes, warnings } = this.#blueprint
    const context = this.#contextOf(from)
    const discarded: Array<string> = []
    this.#running = running
    const reaction = memoizedReaction(name, processes.get(name) as AnyProcess, state, event, context, discarded)
    for (const command of discarded) warnings.add(warnOfDiscarded(name, event, command))
    const impurity = impurities.size === 0 ? undefined : impurities.get(handlerKey(name, event))
    if (impurity !== undefined) throw impurity
    return reaction
  }

  /** The context of the running handler. It is shared between steps, since an object with a getter is slow to create. */
  #contextOf(from: string | undefined): Context {
    const known = this.#contexts.get(from)
    if (known !== undefined) return known
    const { clock } = this.#blueprint
    const readClock = ({ event, name, now, s }: Running = this.#running!): number =>
      now?.() ?? (clock?.horizon === undefined ? rejectClockRead(name, event, clock !== undefined) : this.now(s, name))
    const context: Context = Object.freeze({
      // Lazy, so that the clock enters the read set only if the handler reads it.
      get now() {
        return readClock()
      },
      isDue: (timer: string) => this.#isDue(this.#running!.s, this.#running!.name, timer),
      ...(from !== undefined && { from }),
    })
    this.#contexts.set(from, context)
    return context
  }

  /**
   * The update for a step of a process.
   *
   * @param event - the event that it handles.
   * @param observations - the observations that precede those of its commands.
   * @param baseUpdate - the other changes of the step.
   * @param crash - the fault, if the process crashes after writing its state and before sending anything.
   */
  step(
    s: AnyState,
    name: string,
    event: Event,
    reaction: Next<any>,
    observations: ReadonlyArray<Observation>,
    baseUpdate: Update,
    crash?: CrashInStep,
  ): Update | false {
    const { state } = reaction
    const caught = caughtBy(reaction)
    if (caught !== undefined) baseUpdate = { ...baseUpdate, [CAUGHT]: caught }
    if (crash !== undefined) {
      const isTorn = this.#isTorn(name, reaction, crash) &&
        this.#blueprint.faults.some(({ kind, of }) => kind === crash && of.includes(name))
      const spent = isTorn && this.spend(s, crash, name)
      return spent && merged(
        baseUpdate,
        spent,
        crash === "crashRecovery"
          ? this.down(s, name, state)
          : { ...this.#setState(s, name, state), ...this.stopped(s, name) },
        this.#ghosts(s, name, event, reaction),
        this.#history(s, observations),
      )
    }
    const update = merged(
      ...this.#reactionParts(s, name, reaction, observations, baseUpdate),
      this.#ghosts(s, name, event, reaction),
      { [MILESTONES]: reachedBy(name, event).concat(this.#blueprint.definition.remarks ?? []) },
    )
    return this.arrivals === undefined ? update : merged(update, this.arrivals.after(s, name, update))
  }

  /** The update for a reaction without a crash, excluding the tracking of undelivered messages. */
  reacting(
    s: AnyState,
    name: string,
    event: Event,
    reaction: Next<any>,
    observations: ReadonlyArray<Observation>,
    baseUpdate: Update,
  ): Update {
    return merged(
      ...this.#reactionParts(s, name, reaction, observations, baseUpdate),
      this.#ghosts(s, name, event, reaction),
    )
  }

  /**
   * Whether crashing before the commands run can differ from crashing after them. For a crash-stop, `loseUnsent`
   * already covers messages, so only replies and recorded operations make a difference.
   */
  #isTorn(name: string, { commands }: Next<any>, crash: CrashInStep): boolean {
    if (crash === "crashRecovery" || commands.length === 0) return commands.length > 0
    const { observations } = effectsOf(this.#blueprint.processes, name, commands)
    return observations.some((observation) => observation._tag === "Replied" || this.#isRecorded(observation))
  }

  /** The updates that set a process's next state and execute its commands. */
  #reactionParts(
    s: AnyState,
    name: string,
    { commands, state }: Next<any>,
    observations: ReadonlyArray<Observation>,
    baseUpdate: Update,
  ): ReadonlyArray<Update> {
    const { sent, observations: emitted, timers, replies } = effectsOf(this.#blueprint.processes, name, commands)
    return [
      baseUpdate,
      this.#setState(s, name, state),
      this.#send(s, baseUpdate, sent),
      this.#setTimers(s, name, timers),
      replies.length === 0 ? NO_UPDATE : { replies: { add: replies } },
      this.#history(s, observations.concat(emitted)),
      sent.length === 0 ? NO_UPDATE : { [MILESTONES]: sentBy(sent) },
    ]
  }

  /** Starts a blank process in place of a lost one. Starting is not a step, so ghosts do not observe it. */
  starts(s: AnyState, name: string): Update {
    const { start } = this.#blueprint.processes.get(name) as AnyProcess
    const update = merged(...this.#reactionParts(s, name, start, [], { status: { [name]: "up" } }))
    return merged(update, this.arrivals?.after(s, name, update) ?? {})
  }

  /** The update that sets a process's local state, with its observed fields and its unforced writes. */
  #setState(s: AnyState, name: string, state: any): Update {
    const before = s.state[name]
    const process = this.#blueprint.processes.get(name) as AnyProcess
    const observed = process.observed as ReadonlyArray<string>
    if (observed.length === 0 && !this.#mayLoseWrites.has(name)) return { state: { [name]: state } }
    const changed = observed.filter((field) => !isSameValue(before[field], state[field]))
    return {
      state: { [name]: state },
      ...Object.fromEntries(changed.map((field) => [field, { [name]: state[field] }])),
      ...(this.#mayLoseWrites.has(name) &&
        trackUnforcedWrites(name, process, s.unforced.where({ process: name }), before, state)),
    }
  }

  /** Marks all of a process's writes so far as persisted. */
  #persisted(s: AnyState, process: string): Update {
    return this.#mayLoseWrites.has(process) ? { unforced: { remove: s.unforced.where({ process }) } } : {}
  }

  /** Marks a process as up. The writes that survived its crash are now on disk. */
  up(s: AnyState, process: string): Update {
    return { status: { [process]: "up" }, ...this.#persisted(s, process) }
  }

  /** Loses an unforced write of a crashed process, and all later ones. */
  loseWrite(s: AnyState, { before, process }: Unforced): Update {
    const state = rolledBack(this.#blueprint.processes.get(process) as AnyProcess, s.state[process], before)
    return { ...this.#setState(s, process, state), ...this.#persisted(s, process) }
  }

  /** Updates the ghosts of a process for its step. */
  #ghosts(s: AnyState, process: string, event: Event, reaction: Next<any>): Update {
    const own = this.#blueprint.ghosts.get(process) as ReadonlyArray<ProcessGhost>
    if (own.length === 0) return NO_UPDATE
    const update: Record<string, unknown> = {}
    for (const { name, next } of own) {
      const ghost = s[name][process]
      const after = next(ghost, { before: s.state[process], event, reaction })
      if (after !== ghost) update[name] = { [process]: after }
    }
    return update
  }

  /** Stops a process forever, and drops the messages in flight to it. */
  stopped(s: AnyState, name: string): Update {
    const { names, definition: { network } } = this.#blueprint
    const undeliverable = network.order === "unordered"
      ? { network: { remove: s.network.where({ _tag: "Envelope", to: name }) } }
      : { channels: Object.fromEntries(names.map((from) => [channelName({ from, to: name }), []])) }
    return merged(undeliverable, this.takeDown(s, name, "stopped"))
  }

  /** Takes a process down, which drops its timers and its connections. */
  takeDown(s: AnyState, name: string, status: Status): Update {
    const { names } = this.#blueprint
    return {
      status: { [name]: status },
      timers: { remove: s.timers.where({ process: name }) },
      ...this.arrivals?.without(s, name, status),
      ...(status !== "down" && this.#persisted(s, name)),
      ...(this.#isConnected &&
        closeConnections(name, names, names.filter((other) => other !== name && !this.isDown(s, other)))),
    }
  }

  /** Wipes a process and its disk. Its state becomes that of the replacement, which has not started yet. */
  wiped(s: AnyState, name: string): Update {
    return {
      ...this.#setState(s, name, (this.#blueprint.processes.get(name) as AnyProcess).start.state),
      ...this.takeDown(s, name, "wiped"),
    }
  }

  /** Crashes a process, which resets its volatile state. */
  down(s: AnyState, name: string, state: any): Update {
    return {
      ...this.#setState(s, name, recovered(this.#blueprint.processes.get(name) as AnyProcess, state)),
      ...this.takeDown(s, name, "down"),
    }
  }

  /** Removes a message from the network; in an ordered network, the head of its channel. */
  without(s: AnyState, envelope: Envelope): Update {
    if (this.#blueprint.definition.network.order === "unordered") {
      return { network: { remove: [envelope] }, ...this.arrivals?.untrack([envelope]) }
    }
    const name = channelName(envelope)
    return { channels: { [name]: s.channels[name].slice(1) } }
  }

  /** Puts messages in flight. `baseUpdate` has the step's other changes to channels and connections. */
  #send(s: AnyState, baseUpdate: Update, all: ReadonlyArray<Envelope>): Update {
    const { network } = this.#blueprint.definition
    // Drop messages to stopped processes. Connections handle this below, since the sender may notice the failure.
    const sent = this.#isConnected ? all : all.filter(({ to }) => !this.#mayStop.has(to) || s.status[to] !== "stopped")
    if (sent.length === 0) return NO_UPDATE
    if (network.order === "unordered") return { network: { add: sent.map((envelope) => posted(network, envelope)) } }
    const { arriving, refused } = this.#isConnected
      ? routeOverConnections(s, sent, (name) => !this.isDown(s, name), baseUpdate)
      : { arriving: sent, refused: [] }
    const channels: { [channel: string]: ReadonlyArray<unknown> } = {}
    for (const envelope of arriving) {
      const name = channelName(envelope)
      const before = channels[name] ?? baseUpdate["channels"]?.[name] ?? s.channels[name]
      channels[name] = [...before, queued(network, envelope.message)]
    }
    return { channels, ...(refused.length > 0 && { broken: { add: refused } }) }
  }

  #setTimers(s: AnyState, process: string, timers: Effects["timers"]): Update {
    if (timers.size === 0) return NO_UPDATE
    const update = { add: [] as Array<Timer>, remove: [] as Array<Timer> }
    for (const [timer, after] of timers) {
      const timed = this.#blueprint.clock !== undefined
      // Without a clock a timer has no deadline, so it can be replaced without reading the set of timers.
      if (timed) update.remove.push(...s.timers.where({ process, timer }))
      else if (after === null) update.remove.push({ _tag: "Timer", process, timer, at: null })
      if (after !== null) {
        update.add.push({ _tag: "Timer", process, timer, at: timed ? this.now(s, process) + after : null })
      }
    }
    return { timers: update }
  }

  #history(s: AnyState, observations: ReadonlyArray<Observation>): Update {
    const { recording } = this.#blueprint.definition
    // Read the history only if there is something to record.
    return recording !== undefined && observations.some((observation) => this.#isRecorded(observation))
      ? { history: extendHistory(recording, s.history, observations) }
      : NO_UPDATE
  }

  #isRecorded(observation: Observation): boolean {
    const { recording } = this.#blueprint.definition
    return (recording?.invocation(observation) ?? recording?.response(observation)) !== undefined
  }
}
