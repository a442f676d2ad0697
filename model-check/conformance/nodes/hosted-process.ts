/**
 * Runs a Touchstone process, such as a reference implementation, as ordinary async code in a simulated node.
 *
 * @module
 */
import { invalid, withKnownKeys } from "../../../src/model/validation/definition.ts"
import { show } from "../../../src/model/values/show.ts"
import {
  type AnyProcess,
  type Event,
  type MessageOf,
  type Next,
  type Reaction,
  recovered,
  type ReplyOf,
  type StateOf,
  surviving,
  type Tagged,
} from "../../../src/system/process/process.ts"
import { checkMessage, checkTimer } from "../../../src/system/process/reaction-validation.ts"
import { react } from "../../../src/system/process/reaction.ts"
import type { Disk } from "../../simulation/index.ts"

type Arguments = { readonly [parameter: string]: unknown }
type Responses<M> = M | ReadonlyArray<M> | void

/**
 * The environment of a hosted process.
 *
 * @category Reference processes
 */
export interface HostOptions<M> {
  /** Its name in error messages, and its key on the disk. The processes of one node need different names. */
  readonly name: string
  /** The node's disk, for durable state. Without one, the process starts afresh after a crash. */
  readonly disk?: Disk
  /**
   * Delivers a message, and returns the receiver's responses, if any. A call that fails through a simulated fault is a
   * lost message; any other error is uncaught.
   */
  readonly send?: (to: string, message: M) => Responses<M> | PromiseLike<Responses<M>>
  /** The milliseconds of a tick, by default 100. A timer without a duration lasts one to two ticks, at random. */
  readonly tick?: number
  /** Inputs with their arguments, such as a vote, which the process takes whenever it accepts them. */
  readonly inputs?: { readonly [input: string]: Arguments }
}

/**
 * A running process.
 *
 * @category Reference processes
 */
export interface HostedProcess<S, M, R> {
  /** Its current state. */
  readonly state: () => S
  /** Handles a message, and returns the responses to its sender. All other messages go to `send`. */
  readonly receive: (from: string, message: M) => ReadonlyArray<M>
  /** Applies an input, and returns whether the process accepted it. */
  readonly input: (input: string, args?: Arguments) => boolean
  /** Takes the oldest reply of the process to its client, waiting for one if necessary. */
  readonly reply: () => Promise<R>
  /** Waits for a state that satisfies a condition. */
  readonly until: (condition: (state: S) => boolean) => Promise<S>
}

/** The prefix keeps the key apart from those of the node's own code. */
const keyOf = (name: string): string => `process:${name}`

/** More inputs than this without another event in between are an endless loop. */
const MAX_INPUTS = 100

class Host {
  state: any
  readonly #process: AnyProcess
  readonly #options: HostOptions<Tagged>
  readonly #tick: number
  readonly #timers = new Map<string, { readonly due: number; readonly handle: NodeJS.Timeout }>()
  readonly #deferred: Array<{ readonly from: string; readonly message: Tagged }> = []
  readonly #replies: Array<unknown> = []
  /** Each waiter runs after every step, until it returns `true`. */
  readonly #waiters = new Set<() => boolean>()

  constructor(process: AnyProcess, options: HostOptions<Tagged>) {
    const { disk, name, tick = 100 } = options
    this.#process = process
    this.#options = options
    this.#tick = tick
    const stored = disk?.get(keyOf(name)) as object | undefined
    if (stored === undefined) {
      this.state = process.start.state
      this.#persist()
      this.#perform(process.start)
    } else {
      this.state = recovered(process, stored)
      this.#step({ _tag: "Restart" })
    }
    this.#settle()
  }

  /** @param responses - collects the messages to the sender. Without it they are sent. */
  receive(from: string, message: Tagged, responses?: Array<Tagged>): void {
    checkMessage(from, this.#options.name, this.#process, message)
    const reaction = this.#step({ _tag: "Message", message }, from, responses)
    if (reaction === "Deferred") this.#deferred.push({ from, message })
    if (reaction === "Next") this.#settle()
  }

  input(input: string, args: Arguments): boolean {
    const isAccepted = this.#step({ _tag: "Input", input, args }) === "Next"
    if (isAccepted) this.#settle()
    return isAccepted
  }

  reply(): Promise<unknown> {
    return this.when(() => this.#replies.length > 0, () => this.#replies.shift())
  }

  when<A>(condition: () => boolean, result: () => A): Promise<A> {
    return new Promise((resolve) => {
      const waiter = (): boolean => condition() && (resolve(result()), true)
      if (!waiter()) this.#waiters.add(waiter)
    })
  }

  #step(event: Event, from = this.#options.name, responses?: Array<Tagged>): Reaction<unknown>["_tag"] {
    const now = performance.now()
    const reaction = react(this.#options.name, this.#process, this.state, event, {
      from,
      now: Math.floor(now / this.#tick),
      isDue: (timer) => (this.#timers.get(timer)?.due ?? Infinity) <= now,
    })
    if (reaction._tag === "Next") this.#perform(reaction, from, responses)
    return reaction._tag
  }

  /** Retries deferred messages and standing inputs until none is accepted. */
  #settle(): void {
    const { inputs = {}, name } = this.#options
    for (let taken = 0;;) {
      const index = this.#deferred.findIndex(({ from, message }) =>
        this.#step({ _tag: "Message", message }, from) !== "Deferred"
      )
      if (index >= 0) {
        this.#deferred.splice(index, 1)
        continue
      }
      const input = Object.keys(inputs).find((input) =>
        this.#step({ _tag: "Input", input, args: inputs[input] }) === "Next"
      )
      if (input === undefined) return
      if (++taken > MAX_INPUTS) {
        throw invalid(`${name} always accepts ${input}; remove it from inputs, and call input()`)
      }
    }
  }

  #perform({ commands, state }: Next<any>, from?: string, responses?: Array<Tagged>): void {
    const before = this.state
    this.state = state
    // Unforced fields reach the disk only with a forced write, which is the worst case that their declaration allows.
    if (Object.keys(this.#process.durable).some((field) => before[field] !== state[field])) this.#persist()
    for (const command of commands) {
      if (command._tag === "SendReply") this.#replies.push(command.value)
      else if (command._tag === "SetTimer") this.#setTimer(command.timer, command.after)
      else if (command._tag === "CancelTimer") this.#cancelTimer(command.timer)
      else if (responses !== undefined && command.to === from) responses.push(command.message)
      else void this.#send(command.to, command.message)
    }
    for (const waiter of this.#waiters) if (waiter()) this.#waiters.delete(waiter)
  }

  #persist(): void {
    this.#options.disk?.set(keyOf(this.#options.name), surviving(this.#process, this.state))
  }

  async #send(to: string, message: Tagged): Promise<void> {
    const { name, send } = this.#options
    if (send === undefined) throw invalid(`${name} sends ${show(message)} to ${to}; give hostProcess the option send`)
    // The step ends first, since `send` may call a process of the same node, which may call back.
    const responses = await Promise.resolve().then(() => send(to, message)).catch((error: unknown) => {
      if (Object(error).code !== "ECONNRESET") throw error
    })
    for (const response of [responses ?? []].flat()) this.receive(to, response)
  }

  #setTimer(timer: string, ticks: number): void {
    this.#cancelTimer(timer)
    // Equal timeouts would let competing processes preempt each other forever.
    const delay = Math.ceil(this.#tick * (ticks === 0 ? 1 + Math.random() : ticks))
    const handle = setTimeout(() => {
      this.#timers.delete(timer)
      if (this.#step({ _tag: "Timer", timer }) === "Next") this.#settle()
    }, delay)
    this.#timers.set(timer, { due: performance.now() + delay, handle })
  }

  #cancelTimer(timer: string): void {
    checkTimer(this.#options.name, this.#process, timer)
    clearTimeout(this.#timers.get(timer)?.handle)
    this.#timers.delete(timer)
  }
}

/**
 * Starts a process in a simulated node, store or client; or restarts it, if its state is on the disk. Use it to test
 * your implementation of one role among the other roles of a reference protocol. Messages are validated against the
 * receiver's Schema.
 *
 * @throws InvalidDefinition if the process or an option is invalid.
 *
 * @example
 * ```ts
 * import { hostProcess } from "touchstone/conformance"
 * import { paxosAcceptor } from "touchstone/consensus"
 *
 * const acceptor = hostProcess(paxosAcceptor(), { name: "acceptor" })
 * acceptor.receive("p1", { _tag: "Prepare", ballot: 3 }) // => [{ _tag: "Promise", ballot: 3, vote: null }]
 * ```
 *
 * @category Reference processes
 */
export const hostProcess = <P extends AnyProcess>(
  process: P,
  options: HostOptions<MessageOf<P>>,
): HostedProcess<StateOf<P>, MessageOf<P>, ReplyOf<P>> => {
  if (Object(process).start?._tag !== "Next") {
    throw invalid(`hostProcess needs a process, such as paxosAcceptor(), but got ${show(process)}`)
  }
  const keys = ["name", "disk", "send", "tick", "inputs"] as const
  const { inputs = {}, name, tick } = withKnownKeys("the options of hostProcess", options, keys)
  if (typeof name !== "string") throw invalid("hostProcess needs the option name")
  if (tick !== undefined && !(tick > 0 && Number.isFinite(tick))) {
    throw invalid(`the tick of ${name} is ${show(tick)}; give a positive number of milliseconds`)
  }
  withKnownKeys(`the inputs of ${name}`, inputs, Object.keys(process.inputs))
  const host = new Host(process, options as HostOptions<any>)
  return {
    state: () => host.state,
    receive: (from, message) => {
      const responses: Array<MessageOf<P>> = []
      host.receive(from, message, responses)
      return responses
    },
    input: (input, args = {}) => host.input(input, args),
    reply: () => host.reply() as Promise<ReplyOf<P>>,
    until: (condition) => host.when(() => condition(host.state), () => host.state),
  }
}
