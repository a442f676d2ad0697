/**
 * Runs a system step by step, as a user's program would, with a table of states and a list of in-flight messages. The
 * test chooses each event, and can then inspect the costs.
 *
 * @module
 */
import { type Envelope, type Fields, type Processes, react, recovered } from "../../src/index.ts"
import { hasChanged } from "../../src/runtime/instances/real-step.ts"
import { type AnyProcess, type Command, type Event } from "../../src/system/process/process.ts"

/** The message and logging costs of one process. */
interface Costs {
  readonly sent: number
  /** The number of log records written. */
  readonly records: number
  /** The number of forced (fsynced) log writes. */
  readonly forced: number
}

/** The message delays and forced writes on the critical path to an event. */
interface Delays {
  readonly rounds: number
  readonly forced: number
}

const NO_COSTS: Costs = { sent: 0, records: 0, forced: 0 }
const NO_DELAYS: Delays = { rounds: 0, forced: 0 }

/** A run of a system in which the test triggers every event. */
export class HandDriven {
  readonly states = new Map<string, any>()
  readonly replies: Array<{ readonly from: string; readonly value: unknown }> = []
  /** Timers that are set, as `owner: timer`. */
  readonly timers = new Set<string>()
  /** The duration in ticks with which each timer was last set. */
  readonly after = new Map<string, number>()
  inTransit: Array<Envelope> = []
  /**
   * The critical path to the last reply. `untilReply` is for the first reply, and counts the forced writes of all
   * processes.
   */
  beforeReply: Delays = NO_DELAYS
  untilReply: Delays | undefined
  /** The length of the longest causal chain of messages. */
  rounds = 0
  readonly #processes: ReadonlyMap<string, AnyProcess>
  readonly #costs = new Map<string, Costs>()
  /** The critical path to each process's next step, and to each message. */
  readonly #before = new Map<string, Delays>()
  readonly #beforeSent = new WeakMap<Envelope, Delays>()

  constructor({ processes }: { readonly processes: Processes }) {
    this.#processes = new Map(processes.map(({ name, process }) => [name, process]))
    for (const { name, process } of processes) {
      this.states.set(name, process.start.state)
      this.#perform(name, process.start.commands)
    }
  }

  /** The values of all replies. */
  get answers(): ReadonlyArray<unknown> {
    return this.replies.map(({ value }) => value)
  }

  /** The number of messages sent, including lost ones. */
  get sent(): number {
    return this.#sum("sent")
  }

  /** The costs of a process so far. */
  costs(name: string): Costs {
    return this.#costs.get(name) ?? NO_COSTS
  }

  /** The number of forced writes of these processes; of all by default. */
  forced(names: Iterable<string> = this.states.keys()): number {
    return this.#sum("forced", names)
  }

  /** The number of forced writes on the critical path to a process's next step. */
  forcedBefore(name: string): number {
    return this.#delays(name).forced
  }

  /** Resets the costs, and drops all in-flight messages. */
  resetCosts(): void {
    this.inTransit = []
    this.rounds = 0
    this.#costs.clear()
    this.#before.clear()
  }

  /** Applies an event to a process. Returns whether the process took a step. */
  dispatch(name: string, event: Event, from = name): boolean {
    const process = this.#processes.get(name) as AnyProcess
    const before = this.states.get(name)
    const reaction = react(name, process, before, event, { now: 0, from })
    if (reaction._tag !== "Next") return false
    const writes = (fields: Fields) => Number(hasChanged(fields, before, reaction.state))
    const forced = writes(process.durable)
    this.#spend(name, { records: writes({ ...process.durable, ...process.unforced }), forced })
    const { forced: earlier, rounds } = this.#delays(name)
    this.#before.set(name, { rounds, forced: earlier + forced })
    this.states.set(name, reaction.state)
    this.#perform(name, reaction.commands)
    return true
  }

  vote(name: string, yes: boolean): boolean {
    return this.dispatch(name, { _tag: "Input", input: "vote", args: { yes } })
  }

  /** Fires a timer, if it is set. Returns whether its process took a step. */
  timeout(name: string, timer: string): boolean {
    return this.timers.delete(`${name}: ${timer}`) && this.dispatch(name, { _tag: "Timer", timer })
  }

  /** Discards the volatile state and the timers of a process. */
  crash(name: string): void {
    this.states.set(name, recovered(this.#processes.get(name) as AnyProcess, this.states.get(name)))
    for (const timer of this.timers) if (timer.startsWith(`${name}: `)) this.timers.delete(timer)
  }

  restart(name: string): boolean {
    return this.dispatch(name, { _tag: "Restart" })
  }

  /** Delivers one round: every in-flight message that is not lost. Messages sent in response stay in flight. */
  deliver(isLost: (envelope: Envelope) => boolean = () => false): void {
    for (const envelope of this.inTransit.splice(0)) {
      if (isLost(envelope)) continue
      const { from, message, to } = envelope
      const [reached, sent] = [this.#delays(to), this.#beforeSent.get(envelope) ?? NO_DELAYS]
      this.#before.set(to, {
        rounds: Math.max(reached.rounds, sent.rounds),
        forced: Math.max(reached.forced, sent.forced),
      })
      this.dispatch(to, { _tag: "Message", message }, from)
    }
  }

  /** Delivers until no message is in flight or the condition holds. Returns the number of message delays. */
  settle(isDone: () => boolean = () => false): number {
    let delays = 0
    for (; this.inTransit.length > 0 && !isDone(); delays++) this.deliver()
    return delays
  }

  /**
   * Delivers until no message is in flight. Drops those to or from the processes in `lost`, or those that match it as a
   * predicate.
   */
  deliverAll(lost: ReadonlyArray<string> | ((envelope: Envelope) => boolean) = []): void {
    const isLost = typeof lost === "function"
      ? lost
      : ({ from, to }: Envelope) => lost.includes(from) || lost.includes(to)
    while (this.inTransit.length > 0) this.deliver(isLost)
  }

  loseAll(): void {
    this.inTransit = []
  }

  decisions(...names: ReadonlyArray<string>): ReadonlyArray<string> {
    return names.map((name) => this.states.get(name).decision)
  }

  #sum(of: keyof Costs, names: Iterable<string> = this.states.keys()): number {
    return [...names].reduce((total, name) => total + this.costs(name)[of], 0)
  }

  #delays(name: string): Delays {
    return this.#before.get(name) ?? NO_DELAYS
  }

  #spend(name: string, costs: Partial<Costs>): void {
    const spent = this.costs(name)
    const sum = (of: keyof Costs) => spent[of] + (costs[of] ?? 0)
    this.#costs.set(name, { sent: sum("sent"), records: sum("records"), forced: sum("forced") })
  }

  #perform(name: string, commands: ReadonlyArray<Command>): void {
    const before = this.#delays(name)
    for (const command of commands) {
      switch (command._tag) {
        case "Send": {
          const envelope: Envelope = { _tag: "Envelope", from: name, to: command.to, message: command.message }
          this.inTransit.push(envelope)
          this.#beforeSent.set(envelope, { ...before, rounds: before.rounds + 1 })
          this.#spend(name, { sent: 1 })
          this.rounds = Math.max(this.rounds, before.rounds + 1)
          break
        }
        case "SetTimer":
          this.timers.add(`${name}: ${command.timer}`)
          this.after.set(`${name}: ${command.timer}`, command.after)
          break
        case "CancelTimer":
          this.timers.delete(`${name}: ${command.timer}`)
          break
        case "SendReply":
          this.replies.push({ from: name, value: command.value })
          this.beforeReply = before
          this.untilReply ??= { rounds: before.rounds, forced: this.forced() }
      }
    }
  }
}
