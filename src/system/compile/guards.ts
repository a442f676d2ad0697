/**
 * Decides which steps of a system are enabled in a state, and how a process reacts in them.
 *
 * Each function reads as little of the state as it can, which keeps the engine's read sets small. So it tests the
 * blueprint first, and reads no variable that the system's faults cannot change.
 *
 * @module
 */
import type { AnyState } from "../../model/actions/action.ts"
import { FAULT, type Update } from "../../model/actions/update.ts"
import { handlerWatch } from "../../model/reduction/generated.ts"
import type { Blueprint } from "../blueprint.ts"
import type { Timer } from "../environment/clock.ts"
import { isBroken } from "../environment/connection.ts"
import { UNDELIVERED } from "../environment/delivery-tracking.ts"
import { ageOf, type InFlight, unqueued } from "../environment/in-flight.ts"
import { type Channel, channelName, type Envelope } from "../environment/network.ts"
import { affectedBy, CRASHES } from "../faults/affected.ts"
import { warnOfDiscarded } from "../process/discarded-commands.ts"
import { handlerKey } from "../process/impurity.ts"
import {
  awaitedBy,
  type Context,
  type Event,
  type Ignored,
  type LocalState,
  type Next,
  type Reaction,
} from "../process/process.ts"
import { rejectClockRead } from "../process/reaction-validation.ts"
import { Budgets } from "./budgets.ts"
import { observedReaction } from "./observed-reaction.ts"
import { channelsOf } from "./variables.ts"

/** The handler that is running. Handlers are synchronous, so there is at most one. */
interface Running {
  readonly s: AnyState
  readonly name: string
  readonly event: Event
  /** Replaces the process's clock. */
  readonly now: (() => number) | undefined
}

/** The guards of one system. */
export class SystemGuards {
  readonly budgets: Budgets
  readonly #blueprint: Blueprint
  readonly #mayBeDown: ReadonlySet<string>
  readonly #channels: ReadonlyArray<Channel>
  /** By sender. */
  readonly #contexts = new Map<string | undefined, Context>()
  #running: Running | undefined

  constructor(blueprint: Blueprint) {
    this.budgets = new Budgets(blueprint)
    this.#blueprint = blueprint
    this.#mayBeDown = affectedBy(blueprint.faults, ...CRASHES)
    this.#channels = channelsOf(blueprint.names)
  }

  /** The reading of a process's clock. Without a horizon, times are relative and this is 0. */
  now(s: AnyState, process: string): number {
    const { clock, drifts } = this.#blueprint
    return clock?.horizon === undefined ? 0 : s.clock + (drifts ? s.offset[process] : 0)
  }

  isUp(s: AnyState, process: string): boolean {
    return this.#blueprint.faults.length === 0 || s.status[process] === "up"
  }

  /** Whether a process has crashed and not come back. A paused one is neither up nor down. */
  isDown(s: AnyState, process: string): boolean {
    return this.#mayBeDown.has(process) && ["down", "stopped", "wiped"].includes(s.status[process])
  }

  /** Whether a timer of a running process is as late as it may be. Unless a clock jumps, time waits for it to fire. */
  isOverdue(s: AnyState, { at, process }: Timer): boolean {
    const { late } = this.#blueprint.clock!
    return this.isUp(s, process) && this.now(s, process) >= at! + late
  }

  /** Whether a timer is set and has reached its deadline, even if it may still fire later. */
  #isDue(s: AnyState, process: string, timer: string): boolean {
    handlerWatch.current?.readTime()
    return s.timers.where({ process, timer }).some(({ at }: Timer) => at !== null && this.now(s, process) >= at)
  }

  /**
   * The receiver's reaction to a message, or undefined if the delivery is blocked or deferred.
   *
   * @param state - overrides the receiver's current state.
   */
  reception(s: AnyState, envelope: Envelope, state?: LocalState): Next<LocalState> | Ignored | undefined {
    const reaction = this.arrival(s, envelope, state)
    // A network that keeps ignored messages treats them as deferred.
    return reaction?._tag === "Ignored" && this.#blueprint.definition.network.ignored === "kept" ? undefined : reaction
  }

  /** Like `reception`, but an ignored message arrives even if the network keeps it. */
  arrival(s: AnyState, { from, message, to }: Envelope, state?: LocalState): Next<LocalState> | Ignored | undefined {
    const { order } = this.#blueprint.definition.network
    if (!this.isUp(s, to) || this.isCut(s, { from, to })) return undefined
    // An end must notice that the old connection is closed before it receives over the new one.
    if (order === "connections" && isBroken(s, to, from)) return undefined
    const reaction = this.react(s, to, { _tag: "Message", message }, from, state)
    return reaction._tag === "Deferred" ? undefined : reaction
  }

  /**
   * The messages that the ordering allows to be delivered next. If first deliveries are tracked, the undelivered ones.
   */
  nextMessages(s: AnyState): ReadonlyArray<InFlight> {
    const { network } = this.#blueprint.definition
    if (this.#blueprint.tracksDeliveries) return [...s[UNDELIVERED]]
    return network.order === "unordered"
      ? [...s.network]
      : this.#channels.flatMap((channel) => this.#nextIn(s, channel))
  }

  /** Like `nextMessages`, for one channel. */
  #nextIn(s: AnyState, channel: Channel): ReadonlyArray<InFlight> {
    const { network } = this.#blueprint.definition
    if (network.order === "unordered") {
      return (this.#blueprint.tracksDeliveries ? s[UNDELIVERED] : s.network).where({
        from: channel.from,
        to: channel.to,
      })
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
  firing(s: AnyState, timer: Timer): Update | false {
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
      this.#nextIn(s, channel).some((envelope) => this.reception(s, envelope) !== undefined)
    )
  }

  /** Whether some message whose age passes a test could be delivered now, if there were no minimum delay. */
  hasDeliverable(s: AnyState, isOfAge: (age: number) => boolean): boolean {
    return this.nextMessages(s).some((envelope) =>
      isOfAge(ageOf(envelope)) && this.reception(s, envelope) !== undefined
    )
  }

  /** The process that a timer waits for, if the failure detector watches that process. */
  watchedBy({ process, timer }: Timer): string | undefined {
    const { detector, processes } = this.#blueprint
    const other = detector && awaitedBy(processes.get(process)!, timer)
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
    // To a real detector, an unreachable process looks down.
    if (this.isCut(s, { from: other, to: process })) return {}
    const isAccurate = this.isDown(s, other)
      ? detector.kind !== "failStop" || !this.#hasInFlight(s, other, process)
      : detector.recovered === "suspected" && this.budgets.hasFailed(s, other)
    if (isAccurate) return {}
    // A wrong suspicion is a fault, so that neither fairness nor deadlock freedom relies on it.
    if (detector.kind === "unreliable") return { [FAULT]: true }
    const spent = detector.wrongSuspicions > 0 && this.budgets.spend(s, "wrongSuspicions")
    return spent && { ...spent, [FAULT]: true }
  }

  /** The reaction of a process to an event. */
  react(s: AnyState, name: string, event: Event, from?: string, state = s.state[name]): Reaction<LocalState> {
    return this.#react({ s, name, event, now: undefined }, from, state)
  }

  /** The reaction of a process to an event, with `now` as its clock. It is plain data, without caught errors. */
  reactAt(s: AnyState, name: string, event: Event, from: string | undefined, now: () => number): Reaction<LocalState> {
    const reaction = this.#react({ s, name, event, now }, from, s.state[name])
    return reaction._tag === "Next"
      ? { _tag: "Next", state: reaction.state, commands: reaction.commands }
      : { _tag: reaction._tag }
  }

  #react(running: Running, from: string | undefined, state: LocalState): Reaction<LocalState> {
    const { event, name } = running
    const { impurities, processes, warnings } = this.#blueprint
    const context = this.#contextOf(from)
    const discarded: Array<string> = []
    let reaction: Reaction<LocalState>
    const outer = this.#running
    this.#running = running
    try {
      handlerWatch.current?.consult(name, from, state, event._tag === "Message" ? event.message : event)
      reaction = observedReaction(name, processes.get(name)!, state, event, context, discarded)
    } finally {
      // The state is a view of a search, whose memory the model would otherwise hold after the search has ended.
      this.#running = outer
    }
    for (const command of discarded) warnings.add(warnOfDiscarded(name, event, command))
    // A handler that was impure when the system was defined may look pure by now.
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
        handlerWatch.current?.readTime()
        return readClock()
      },
      isDue: (timer: string) => this.#isDue(this.#running!.s, this.#running!.name, timer),
      ...(from !== undefined && { from }),
    })
    this.#contexts.set(from, context)
    return context
  }
}
