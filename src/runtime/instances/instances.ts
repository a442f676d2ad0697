/**
 * Instances: independent runs of one process, such as one per transaction. Every message carries the name of its
 * instance.
 *
 * An instance starts when the application calls `begin`, or with its first message. A forgetful process has an instance
 * only while that is open; a message for any other is answered from the initial state, which is not stored.
 *
 * This module does no I/O. It schedules effects through a {@link World}, which performs them once the step is durable.
 *
 * @module
 */
import { Struct } from "effect"
import { invalid } from "../../model/validation/definition.ts"
import { show } from "../../model/values/show.ts"
import type { Processes, SystemDefinition } from "../../system/blueprint.ts"
import { clock as clockOf, type PlannedClock } from "../../system/environment/clock.ts"
import type { Envelope } from "../../system/environment/network.ts"
import { loggedAction } from "../../system/logged-action.ts"
import { isForgetful } from "../../system/process/forgetful.ts"
import {
  type AnyProcess,
  type Event,
  type LocalState,
  type MessageContext,
  type Reaction,
  recovered,
  type SendReply,
  type Tagged,
} from "../../system/process/process.ts"
import { rejectClockRead } from "../../system/process/reaction-validation.ts"
import { react } from "../../system/process/reaction.ts"
import { messagesOf } from "../codec.ts"
import type { RecordedEvent } from "../storage/journal.ts"
import { type DeferredMessage, logOf, type StoredEntries, type StoredMessage } from "../storage/log.ts"
import { Backoff } from "./backoff.ts"
import { type Arguments, type KnownArguments, knownArguments } from "./input-arguments.ts"
import { type MutationGuard, mutationGuard } from "./mutation-guard.ts"
import { type RealStep, realStep } from "./real-step.ts"

/** An input would send a message that the transport cannot carry. The step is not taken. */
export class MessageTooLarge extends Error {}

/** A timer that is set, with its deadline in ticks. Setting the timer again creates a new alarm. */
export interface Alarm {
  readonly at: number
  /** The multiple of its configured duration that it takes, in a system without a clock. */
  readonly factor: number
  /** See {@link World.deadline}. */
  readonly isOverdue: (() => boolean) | undefined
}

/** The effects of steps. They are buffered until the steps are durable. */
export interface World {
  /** The time, in ticks. */
  readonly now: () => number
  /** If the log replaces a lost one, or is assumed to: since when, in microseconds. */
  readonly replacedAt: number | undefined
  /** Whether an instance that begins now may have run on a log that is lost. It is asked once per instance. */
  readonly wasLost: (instance: string) => boolean
  /** Persists the changed entries of an instance: see {@link StoredEntries}. */
  readonly persist: (instance: string, changes: ReadonlyMap<string, string | null>, isForced: boolean) => void
  /** Counts a step. The event is built only if tracing is on. */
  readonly record: (instance: string, event: () => Omit<RecordedEvent, "time">) => void
  /** @returns the message's identifier in traces. */
  readonly send: (instance: string, envelope: Envelope) => string
  /** Why a message is too large to send, if it is. */
  readonly tooLarge: (instance: string, envelope: Envelope) => string | undefined
  readonly set: (instance: string, timer: string, alarm: Alarm, after: number) => void
  /** For a timer that is set now and that safety requires to fire on time: a test of whether its time is up. */
  readonly deadline: (timer: string, after: number) => (() => boolean) | undefined
  readonly cancel: (instance: string, timer: string) => void
  readonly reply: (instance: string, reply: SendReply) => void
  readonly changed: (instance: string, state: LocalState) => void
  /** Asks the application for the arguments of an input, for as long as that is due. */
  readonly requestInput: (instance: string, input: string) => void
  /** Reports that a forgetful process has forgotten an instance. */
  readonly forgotten: (instance: string) => void
  /** Reports a message that is dropped because it makes the process throw. */
  readonly dropped: (from: string, cause: unknown) => void
}

interface Instance {
  state: LocalState
  /** The last persisted state, against which changes are computed; `undefined` if everything must be written. */
  persisted: LocalState | undefined
  readonly timers: Map<string, Alarm>
  /** Deferred messages, in order of arrival. */
  readonly waiting: Array<StoredMessage>
  /** The inputs with an outstanding call to the application. */
  readonly requested: Set<string>
}

/** All instances of one process. */
export class Instances {
  readonly isForgetful: boolean
  readonly hasReplies: boolean
  readonly #name: string
  readonly #definition: SystemDefinition<Processes>
  readonly #processes: ReadonlyMap<string, AnyProcess>
  readonly #process: AnyProcess
  readonly #clock: PlannedClock | undefined
  readonly #world: World
  /** The inputs that the application chooses when they are due. */
  readonly #dueInputs: ReadonlyArray<string>
  readonly #arguments: ReadonlyMap<string, KnownArguments>
  readonly #log: ReturnType<typeof logOf>
  readonly #message: ReturnType<typeof messagesOf>
  readonly #backoff: Backoff
  readonly #guard: MutationGuard
  readonly #known = new Map<string, Instance>()
  /** For instances with steps that are not written yet: the state before these; `undefined` if they did not exist. */
  readonly #lastWritten = new Map<string, unknown>()
  #isDelivering = false

  /** @throws InvalidDefinition when the application would choose an input that is never due. */
  constructor(
    definition: SystemDefinition<Processes>,
    name: string,
    inputs: ReadonlyArray<string>,
    world: World,
  ) {
    this.#name = name
    this.#definition = definition
    this.#processes = new Map(definition.processes.map(({ name, process }) => [name, process]))
    this.#process = this.#processes.get(name)!
    this.#clock = definition.clock && clockOf(definition.clock)
    this.#world = world
    this.#log = logOf(this.#process)
    this.#backoff = new Backoff(this.#process)
    this.#guard = mutationGuard(name, this.#process)
    this.#message = messagesOf(this.#process)
    const all = Object.entries(this.#process.inputs)
    const dueInputs = all.flatMap(([input, { isDue = false }]) => isDue ? [input] : [])
    const other = inputs.find((input) => !dueInputs.includes(input))
    if (other !== undefined) {
      throw invalid(`${name} has no due input ${other}; expected one of: ${dueInputs.join(", ") || "none"}`)
    }
    this.hasReplies = this.#process.replies !== undefined
    this.isForgetful = isForgetful(this.#process)
    if (this.isForgetful && !inputs.includes("forget")) {
      throw invalid(
        `${name} is forgetful; give it inputs.forget, which applies the outcome of an instance and returns {}`,
      )
    }
    if (this.isForgetful && this.#clock !== undefined) {
      // A trace with clocks must start with the process's `begin`, and nothing remembers whether that was recorded.
      throw invalid(`${name} is forgetful, which the runtime does not support with a clock`)
    }
    this.#dueInputs = inputs
    this.#arguments = new Map(all.map(([input, { parameters }]) => [input, knownArguments(name, input, parameters)]))
  }

  /** Whether messages from one process to another keep their order. */
  get #isOrdered(): boolean {
    return this.#definition.network.order === "fifo"
  }

  get size(): number {
    return this.#known.size
  }

  get names(): ReadonlyArray<string> {
    return [...this.#known.keys()]
  }

  has(name: string): boolean {
    return this.#known.has(name)
  }

  /** The state of an instance as of the last write that succeeded. */
  stateOf(name: string): unknown {
    return this.#lastWritten.has(name) ? this.#lastWritten.get(name) : this.#known.get(name)?.state
  }

  /** The state of an instance after its last step, even if that is not written yet. */
  latestStateOf(name: string): LocalState | undefined {
    return this.#known.get(name)?.state
  }

  /** The instances with steps that are not written yet. */
  get unwritten(): ReadonlyArray<string> {
    return [...this.#lastWritten.keys()]
  }

  /** Marks all steps so far as written. */
  readonly written = (): void => this.#lastWritten.clear()

  #willChange(name: string): void {
    if (!this.#lastWritten.has(name)) this.#lastWritten.set(name, this.#known.get(name)?.state)
  }

  #create(name: string): Instance {
    const { state } = this.#process.start
    const instance: Instance = { state, persisted: undefined, timers: new Map(), waiting: [], requested: new Set() }
    this.#willChange(name)
    this.#known.set(name, instance)
    return instance
  }

  /** Whether an instance is one that the runtime need not store. */
  #isBlank({ state }: Instance): boolean {
    return this.isForgetful && state["life"] !== "open"
  }

  /** Applies an event to an instance of a forgetful process, and removes the instance afterwards unless it is open. */
  #transiently<A>(name: string, apply: (instance: Instance) => A): A {
    const instance = this.#known.get(name) ?? this.#create(name)
    try {
      return apply(instance)
    } finally {
      if (this.#isBlank(instance)) this.end(name)
      if (instance.state["life"] === "forgotten") this.#world.forgotten(name)
    }
  }

  #repaired(state: LocalState): LocalState {
    const { replacedAt } = this.#world
    return replacedAt === undefined ? state : this.#process.afterDataLoss?.(state, replacedAt) ?? state
  }

  /** Creates an instance and runs the process's start step, or restarts a lost one. The creation is a forced write. */
  begin(name: string): void {
    if (this.#world.wasLost(name)) {
      const instance = this.#create(name)
      this.#persist(name, instance, true)
      return this.#recover(name, instance)
    }
    const start = { ...this.#process.start, state: this.#repaired(this.#process.start.state) }
    const instance = this.#create(name)
    const now = this.#world.now()
    const sends = this.#applyStep(name, instance, realStep(this.#processes, this.#name, start.state, start), now)
    // The start time matters only in a system with a clock.
    if (this.#clock !== undefined) this.#record(name, instance, { _tag: "Begin" }, { sends, ticks: now })
    this.#persist(name, instance, true)
    this.#requestDueInputs(name, instance)
  }

  /**
   * Recovers an instance after a crash.
   *
   * @throws StoreMismatch if the stored state does not fit the process.
   */
  restart(name: string, entries: StoredEntries): void {
    const { absent, log, unmigrated, waiting } = this.#log.read(name, entries)
    const stored = recovered(this.#process, { ...Struct.omit(this.#process.start.state, absent), ...log })
    const state = this.#repaired(stored)
    // Format 1 stored an instance as one entry, so such an instance must be rewritten in full.
    const persisted = entries.size > 1 ? log : undefined
    const instance: Instance = { state, persisted, timers: new Map(), waiting: [...waiting], requested: new Set() }
    this.#known.set(name, instance)
    for (const message of unmigrated) this.#defer(name, instance, message)
    this.#recover(name, instance)
  }

  /** Crashes and restarts every instance, while the node keeps running. */
  crash(): void {
    for (const [name, instance] of this.#known) {
      for (const timer of instance.timers.keys()) this.#world.cancel(name, timer)
      instance.timers.clear()
      this.#willChange(name)
      instance.state = recovered(this.#process, instance.state)
      this.#recover(name, instance)
    }
  }

  /** Runs the restart step of an instance whose volatile state has been reset. */
  #recover(name: string, instance: Instance): void {
    const { state } = instance
    this.#world.record(name, () => loggedAction(this.#definition.network, this.#name, { _tag: "Crash" }))
    this.#handle(name, instance, { _tag: "Restart" })
    if (instance.state === state) this.#world.changed(name, state)
  }

  /** Deletes an instance, with its timers and its stored state. */
  end(name: string): void {
    const instance = this.#known.get(name)
    if (instance === undefined) return
    for (const timer of instance.timers.keys()) this.#world.cancel(name, timer)
    this.#willChange(name)
    this.#known.delete(name)
    if (this.isForgetful && instance.persisted === undefined) return
    this.#world.persist(name, this.#log.changes(instance.persisted, undefined), false)
    this.#world.persist(name, this.#log.released(instance.waiting), false)
  }

  /**
   * Decodes a message from its JSON.
   *
   * @returns the message, or the reason why the process does not accept it.
   */
  read(from: string, json: unknown): Tagged | string {
    const { peers, receive } = this.#process
    if (peers?.includes(from) === false) return `${this.#name} does not accept messages from ${from}`
    try {
      const read = this.#message.read(json)
      if (read._tag === "Some" && Object.hasOwn(receive, read.value._tag)) return read.value
    } catch {
      // A check or a transformation in the user's Schema has thrown.
    }
    return `${show(json)} is not a message that ${this.#name} understands`
  }

  /** Handles a message, and starts its instance if necessary. */
  receive(name: string, message: DeferredMessage): void {
    this.#fireOverdue(name)
    if (this.isForgetful && !this.#known.has(name)) {
      return void this.#transiently(name, (instance) => this.#deliver(name, instance, message))
    }
    if (!this.#known.has(name)) this.begin(name)
    const instance = this.#known.get(name)!
    const isHeldUp = this.#isOrdered && instance.waiting.some(({ from }) => from === message.from)
    if (isHeldUp || !this.#deliver(name, instance, message)) this.#defer(name, instance, message)
  }

  #defer(name: string, instance: Instance, message: DeferredMessage): void {
    const stored = { ...message, index: (instance.waiting.at(-1)?.index ?? -1) + 1 }
    this.#world.persist(name, this.#log.deferred(stored), false)
    instance.waiting.push(stored)
    // The other entries may still have an earlier format.
    this.#persist(name, instance, false)
  }

  /** Whether an alarm has been neither cancelled nor replaced. */
  isSet(name: string, timer: string, alarm: Alarm): boolean {
    return this.#known.get(name)?.timers.get(timer) === alarm
  }

  /** A timer fires, unless it was cancelled or set again meanwhile. */
  fire(name: string, timer: string, alarm: Alarm): void {
    const instance = this.#known.get(name)
    if (instance?.timers.get(timer) !== alarm) return
    instance.timers.delete(timer)
    this.#backoff.fired(instance, timer)
    this.#handle(name, instance, { _tag: "Timer", timer })
  }

  /** After a pause, an event may be queued ahead of an expired lease's timer, and must not find the lease held. */
  #fireOverdue(name: string): void {
    const overdue = [...this.#known.get(name)?.timers ?? []].filter(([, { isOverdue }]) => isOverdue?.())
    for (const [timer, alarm] of overdue) this.fire(name, timer, alarm)
  }

  /**
   * Validates the arguments of an input.
   *
   * @throws InvalidDefinition if there is no such input, or the arguments are outside its domain.
   */
  argumentsOf(input: string, args: unknown): Arguments {
    const known = this.#arguments.get(input)
    const chosen = known?.read(args)
    if (chosen !== undefined) return chosen
    const hint = known === undefined
      ? `expected one of: ${[...this.#arguments.keys()].join(", ") || "none"}`
      : `valid arguments are, for example, ${show(known.listed[0])}`
    throw invalid(`${this.#name} has no input ${input} with ${show(args)}; ${hint}`)
  }

  /**
   * Applies an input from the application. Returns whether the process took a step.
   *
   * @param beforeStep - runs after any overdue timers, whose replies answer earlier inputs.
   */
  choose(name: string, input: string, args: Arguments, beforeStep?: () => void): boolean {
    this.#fireOverdue(name)
    beforeStep?.()
    const apply = (instance: Instance): boolean => {
      instance.requested.delete(input)
      const isTaken = this.#handle(name, instance, { _tag: "Input", input, args }) === "Next"
      // `forget` may have waited for this answer.
      if (!isTaken && this.isForgetful) this.#requestDueInputs(name, instance)
      return isTaken
    }
    if (this.isForgetful) return this.#transiently(name, apply)
    const instance = this.#known.get(name)
    return instance !== undefined && apply(instance)
  }

  /** @returns false if the message is deferred. A message whose handler throws counts as consumed. */
  #deliver(name: string, instance: Instance, { from, id, message }: DeferredMessage, waited = false): boolean {
    const receives = { receives: [id], ...waited && this.#clock !== undefined && { waited } }
    try {
      return this.#handle(name, instance, { _tag: "Message", message }, from, receives) !== "Deferred"
    } catch (cause) {
      // A peer's message must never stop the node, even a deferred one that a timer or a restart releases.
      this.#world.dropped(from, cause)
      return true
    }
  }

  #isDeferred(instance: Instance, { from, message }: DeferredMessage): boolean {
    try {
      return this.#reaction(instance, { _tag: "Message", message }, from)._tag === "Deferred"
    } catch {
      // The handler throws again on delivery, which drops the message.
      return false
    }
  }

  /** Whether the process may read its clock. */
  get #isTimed(): boolean {
    return this.#clock?.horizon !== undefined
  }

  /** @param now - the clock reading, which is constant throughout a step. */
  #reaction({ state, timers }: Instance, event: Event, from: string, now = this.#world.now()): Reaction<LocalState> {
    const read = () => this.#isTimed ? now : rejectClockRead(this.#name, event, this.#clock !== undefined)
    const context: MessageContext = {
      from,
      get now() {
        return read()
      },
      isDue: (timer) => this.#clock !== undefined && (timers.get(timer)?.at ?? Infinity) <= now,
    }
    return this.#guard(state, event, () => react(this.#name, this.#process, state, event, context))
  }

  #handle(
    name: string,
    instance: Instance,
    event: Event,
    from = this.#name,
    received: Pick<RecordedEvent, "receives" | "waited"> = {},
  ): Reaction<LocalState>["_tag"] {
    const before = instance.state
    const now = this.#world.now()
    const reaction = this.#reaction(instance, event, from, now)
    if (reaction._tag === "Deferred") return reaction._tag
    if (reaction._tag === "Ignored" && event._tag === "Message") this.#backoff.ignored(instance, event.message._tag)
    const step = reaction._tag === "Next" ? realStep(this.#processes, this.#name, before, reaction) : undefined
    if (event._tag === "Input" && step !== undefined) this.#validateSizes(name, event, step)
    // Encoding may throw, so it comes first: a step that cannot be written must not be taken or send anything.
    const isReceiptForced = event._tag === "Message" && this.#process.forcedReceipts?.includes(event.message._tag)
    if (step !== undefined && (step.isWritten || isReceiptForced)) {
      this.#persist(name, instance, isReceiptForced || step.isForced, step.state)
    }
    const sends = step === undefined ? [] : this.#applyStep(name, instance, step, now)
    // In the model, a restart or a timer is a step even if it is ignored. So is a message on a FIFO channel, since it
    // unblocks the next one.
    const isPassed = event._tag === "Message" && this.#isOrdered
    if (step !== undefined || event._tag === "Timer" || event._tag === "Restart" || isPassed) {
      this.#record(name, instance, event, { sends, ...received, ...this.#clock !== undefined && { ticks: now } }, from)
    }
    if (step === undefined) return reaction._tag
    if (instance.state !== before && !this.#isBlank(instance)) this.#world.changed(name, instance.state)
    // The step that has released the deferred messages handles them, and then requests any due inputs.
    if (this.#isDelivering) return reaction._tag
    if (instance.state !== before) this.#deliverDeferred(name, instance)
    this.#requestDueInputs(name, instance)
    return reaction._tag
  }

  /** Rejects an input whose message is too large: the receiver would hang up on every retry. */
  #validateSizes(name: string, { args, input }: Extract<Event, { readonly _tag: "Input" }>, { sent }: RealStep): void {
    const postponed = this.#process.postponedMessage?.(input, args)
    // Its receiver is not known yet, so the sender's own codec measures it.
    const toSelf = postponed && { _tag: "Envelope" as const, from: this.#name, to: this.#name, message: postponed }
    // The tag is not enough: a client's question for the view is a `Request` without the operation.
    const isSent = sent.some(({ message }) =>
      message._tag === postponed?._tag && Object.values(args).every((one) => Object.values(message).includes(one))
    )
    for (const envelope of toSelf === undefined || isSent ? sent : [...sent, toSelf]) {
      const reason = this.#world.tooLarge(name, envelope)
      if (reason !== undefined) throw new MessageTooLarge(reason)
    }
  }

  /** Records an event and the resulting state in the trace. */
  #record(
    name: string,
    instance: Instance,
    event: Event | { readonly _tag: "Begin" },
    { sends = [], ...also }: Pick<RecordedEvent, "sends" | "receives" | "ticks" | "waited">,
    from = this.#name,
  ): void {
    const { state } = instance
    this.#world.record(name, () => {
      const known = event._tag === "Message" ? { ...event, message: this.#message.toJson(event.message) } : event
      return {
        ...loggedAction(this.#definition.network, this.#name, known, from),
        // Only the model knows whether a missing instance is unopened or forgotten, so its state is omitted.
        ...!(this.isForgetful && state["life"] === "unopened") &&
          { state: { state: { [this.#name]: this.#log.state(state) } } },
        ...sends.length > 0 && { sends },
        ...also,
      }
    })
  }

  /** Moves an instance to its next state and schedules its commands. Returns the identifiers of the sent messages. */
  #applyStep(
    name: string,
    instance: Instance,
    { replies, sent, state, timers }: RealStep,
    now: number,
  ): ReadonlyArray<string> {
    this.#willChange(name)
    instance.state = state
    for (const [timer, after] of timers) {
      if (after === null) {
        this.#backoff.cancelled(instance, timer)
        if (instance.timers.delete(timer)) this.#world.cancel(name, timer)
        continue
      }
      const factor = this.#backoff.factor(instance, timer)
      const alarm = { at: now + after, factor, isOverdue: this.#world.deadline(timer, after) }
      instance.timers.set(timer, alarm)
      this.#world.set(name, timer, alarm, after)
    }
    for (const reply of replies) this.#world.reply(name, reply)
    return sent.map((envelope) => this.#world.send(name, envelope))
  }

  #persist(name: string, instance: Instance, isForced: boolean, state = instance.state): void {
    this.#world.persist(name, this.#log.changes(instance.persisted, state), isForced)
    instance.persisted = state
  }

  /**
   * Delivers deferred messages, oldest deliverable first. It loops instead of recursing, since peers control their
   * number.
   */
  #deliverDeferred(name: string, instance: Instance): void {
    const findNext = (): number => {
      const blocked = new Set<string>()
      return instance.waiting.findIndex((message) => {
        if (blocked.has(message.from)) return false
        if (this.#isOrdered) blocked.add(message.from)
        return !this.#isDeferred(instance, message)
      })
    }
    this.#isDelivering = true
    try {
      for (let index = findNext(); index >= 0; index = findNext()) {
        const [message] = instance.waiting.splice(index, 1)
        this.#world.persist(name, this.#log.released([message]), false)
        this.#deliver(name, instance, message, true)
      }
    } finally {
      this.#isDelivering = false
    }
  }

  #requestDueInputs(name: string, instance: Instance): void {
    for (const input of this.#dueInputs) {
      // The application cleans up in `forget`, so nothing else that it does for the instance may still be running.
      if (instance.requested.has(input) || (this.isForgetful && input === "forget" && instance.requested.size > 0)) {
        continue
      }
      if (!this.#takes(instance, input)) continue
      instance.requested.add(input)
      this.#world.requestInput(name, input)
    }
  }

  #takes(instance: Instance, input: string): boolean {
    return this.#arguments.get(input)!.listed.some((args) =>
      this.#reaction(instance, { _tag: "Input", input, args }, this.#name)._tag === "Next"
    )
  }

  /** Whether an input is due in the logged state of an instance, which is the state that the application sees. */
  isDue(name: string, input: string): boolean {
    const [instance, state] = [this.#known.get(name), this.stateOf(name) as LocalState | undefined]
    return instance !== undefined && state !== undefined && this.#takes({ ...instance, state }, input)
  }

  /** Gives up the request for an input. It is requested again when it is due. */
  withdraw(name: string, input: string): void {
    const instance = this.#known.get(name)
    if (instance?.requested.delete(input)) this.#requestDueInputs(name, instance)
  }
}
