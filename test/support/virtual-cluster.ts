/**
 * A discrete-event simulation of a system's processes, for tests of message sizes and rates, which no model sees. It
 * uses neither the checker nor the runtime. One tick of a process's clock is one unit of virtual time.
 *
 * @module
 */
import { type Processes, react, recovered } from "../../src/index.ts"
import type { AnyProcess, Event, Next } from "../../src/system/process/process.ts"

/** A message on a link, with the size of its JSON. */
export interface Packet {
  readonly from: string
  readonly to: string
  readonly message: any
  readonly bytes: number
}

interface Environment {
  /** The delay of a message; `Infinity` loses it. Called once for each message. Default: 1. */
  readonly latency?: (packet: Packet) => number
  /**
   * The bytes that a link transmits per unit of time. Messages queue for their link, and `latency` starts when the last
   * byte has left; a lost message occupies the link too. Each direction is a link of its own. Default: unlimited.
   */
  readonly bandwidth?: (from: string, to: string) => number
  /** The duration of a timer. Default: the ticks that the process gives. */
  readonly timeout?: (name: string, timer: string, ticks: number) => number
  /** A larger message throws. Default: 1 MiB, as in the runtime. */
  readonly messageBytes?: number
}

interface Node {
  readonly process: AnyProcess
  readonly timers: Map<string, { readonly at: number }>
  readonly deferred: Array<() => void>
  state: any
  isUp: boolean
}

/** Runs processes in virtual time. */
export class VirtualCluster {
  now = 0
  /** The replies of all processes so far. */
  readonly replies: Array<{ readonly from: string; readonly value: any }> = []
  readonly #environment: Required<Environment>
  readonly #nodes = new Map<string, Node>()
  /** Per link, the time at which its queue is empty. */
  readonly #idleAt = new Map<string, number>()
  /** Sorted by time, and by insertion among equal times, so a link with constant latency is FIFO. */
  readonly #agenda: Array<{ readonly at: number; readonly task: () => void }> = []

  constructor(system: { readonly definition: { readonly processes: Processes } }, environment: Environment = {}) {
    this.#environment = {
      latency: () => 1,
      bandwidth: () => Infinity,
      timeout: (_, __, ticks) => ticks,
      messageBytes: 2 ** 20,
      ...environment,
    }
    for (const { name, process } of system.definition.processes) this.#start(name, process)
  }

  state(name: string): any {
    return this.#nodes.get(name)!.state
  }

  /** The time that a link needs to transmit the messages in its queue. */
  backlog(from: string, to: string): number {
    return Math.max((this.#idleAt.get(`${from} ${to}`) ?? 0) - this.now, 0)
  }

  /** Supplies an input, and returns whether the process takes a step. */
  input(name: string, input: string, args: { readonly [name: string]: unknown } = {}): boolean {
    return this.#handle(name, { _tag: "Input", input, args })
  }

  crash(name: string): void {
    const { process, state } = this.#nodes.get(name)!
    this.#nodes.set(name, { process, state: recovered(process, state), isUp: false, timers: new Map(), deferred: [] })
  }

  /** Crashes a process if it is up, and restarts it on its own durable state, or on that of an earlier `backup`. */
  restart(name: string, backup: object = this.state(name)): void {
    this.#nodes.get(name)!.state = backup
    this.crash(name)
    this.#nodes.get(name)!.isUp = true
    this.#handle(name, { _tag: "Restart" })
  }

  /** Starts a process afresh, with an empty disk. */
  replace(name: string): void {
    this.#start(name, this.#nodes.get(name)!.process)
  }

  after(delay: number, task: () => void): void {
    const at = this.now + delay
    const later = this.#agenda.findIndex((other) => other.at > at)
    this.#agenda.splice(later < 0 ? this.#agenda.length : later, 0, { at, task })
  }

  every(period: number, task: () => void): void {
    this.after(period, () => {
      task()
      this.every(period, task)
    })
  }

  /** Runs for a duration, or until a condition holds. Returns whether it holds. */
  run(duration: number, until: () => boolean = () => false): boolean {
    const end = this.now + duration
    while (!until()) {
      const [first] = this.#agenda
      this.now = Math.min(first?.at ?? end, end)
      if (first === undefined || first.at > end) return false
      this.#agenda.shift()
      first.task()
    }
    return true
  }

  #start(name: string, process: AnyProcess): void {
    this.#nodes.set(name, { process, state: process.start.state, isUp: true, timers: new Map(), deferred: [] })
    this.#apply(name, process.start)
  }

  #handle(name: string, event: Event, from?: string): boolean {
    const { deferred, isUp, process, state, timers } = this.#nodes.get(name)!
    if (!isUp) return false
    const isDue = (timer: string) => (timers.get(timer)?.at ?? Infinity) <= this.now
    const context = { now: Math.floor(this.now), isDue, ...from !== undefined && { from } }
    const reaction = react(name, process, state, event, context)
    if (reaction._tag === "Deferred") deferred.push(() => this.#handle(name, event, from))
    if (reaction._tag !== "Next") return false
    this.#apply(name, reaction)
    for (const retry of deferred.splice(0)) retry()
    return true
  }

  #apply(name: string, { commands, state }: Next<unknown>): void {
    const node = this.#nodes.get(name)!
    node.state = state
    for (const command of commands) {
      if (command._tag === "Send") this.#send(name, command.to, command.message)
      else if (command._tag === "SetTimer") this.#setTimer(name, command.timer, command.after)
      else if (command._tag === "CancelTimer") node.timers.delete(command.timer)
      else this.replies.push({ from: name, value: command.value })
    }
  }

  #send(from: string, to: string, message: Packet["message"]): void {
    const { bandwidth, latency, messageBytes } = this.#environment
    const bytes = Buffer.byteLength(JSON.stringify(message))
    if (bytes > messageBytes) throw new Error(`${message._tag} from ${from} has ${bytes} bytes, above ${messageBytes}`)
    const transmission = this.backlog(from, to) + bytes / bandwidth(from, to)
    this.#idleAt.set(`${from} ${to}`, this.now + transmission)
    const delay = transmission + latency({ from, to, message, bytes })
    if (delay < Infinity) this.after(delay, () => this.#handle(to, { _tag: "Message", message }, from))
  }

  #setTimer(name: string, timer: string, ticks: number): void {
    const delay = this.#environment.timeout(name, timer, ticks)
    const deadline = { at: this.now + delay }
    this.#nodes.get(name)!.timers.set(timer, deadline)
    this.after(delay, () => {
      const { timers } = this.#nodes.get(name)!
      if (timers.get(timer) !== deadline) return
      timers.delete(timer)
      this.#handle(name, { _tag: "Timer", timer })
    })
  }
}
