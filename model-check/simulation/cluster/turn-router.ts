/**
 * Carries the packets of a swarm search while its nodes take turns.
 *
 * @module
 */
import { shortened } from "../../report/text/string.ts"
import type { Actor, PendingEvent } from "../base/actor.ts"
import type { Controller } from "../remote/controller.ts"
import type { TracedStep } from "../reporting/trace.ts"
import type { RandomStream, Sample } from "../scheduling/sample.ts"
import type { Host } from "./host.ts"
import { messageType } from "./message-type.ts"
import type { Packet } from "./transport.ts"
import { type Message, type Tear, Turns } from "./turns.ts"

interface Routed extends Message {
  readonly packet: Packet
}

/** The part of the sampled transport that carries out the decisions of the turns. */
interface Carrier {
  crashAfterStep(host: Host, downtime: number): void
  deliverNow(packet: Packet): void
  latency(random: RandomStream): number
  postAfter(delay: number, packet: Packet, run: () => void, fate: PendingEvent["fate"]): void
  later(actor: Actor, delay: number, run: () => void): void
}

const WIDTH = 70

/** Collects the packets of each step, since a broadcast is known only when the step has ended, and then routes them. */
export class TurnRouter {
  readonly turns: Turns<Routed>
  readonly #controller: Controller
  readonly #sample: Sample
  readonly #transport: Carrier
  readonly #names: ReadonlyArray<string>
  readonly #random: RandomStream
  #outbox: Array<Routed> = []
  /** The message that the current step delivers. */
  #cause: Routed | undefined
  /** The calls of withheld requests, which fail together in one step. */
  readonly #timedOut: Array<Packet> = []
  /** The calls of withheld replies stay open, so that a reply can arrive in a later round. */
  readonly #openCalls = new Set<Packet>()
  /** The line of the last turn that started without a tear. */
  #lastLine: TracedStep | undefined

  constructor(controller: Controller, sample: Sample, transport: Carrier, hosts: ReadonlyArray<Host>) {
    this.#controller = controller
    this.#sample = sample
    this.#transport = transport
    this.#names = hosts.map(({ name }) => name)
    this.#random = sample.stream("turn latency")
    this.turns = new Turns<Routed>(hosts.length, sample, {
      deliver: (message) => this.#deliver(message),
      withhold: ({ packet }) => this.#withhold(packet),
      restart: (node) => sample.rates.crash > 0 && transport.crashAfterStep(hosts[node], 0),
      writes: (node) => hosts[node].writes,
      started: (quorum, tear) => this.#started(quorum, tear),
    })
  }

  /** Takes a packet, unless it is of a process's call. */
  takes(packet: Packet): boolean {
    const { callee, caller, data, kind, method } = packet
    const ends = [this.#names.indexOf(caller.name), this.#names.indexOf(callee.name)]
    if (ends[0] < 0) return false
    const [from, to] = kind === "request" ? ends : ends.toReversed()
    if (kind === "request") this.#outbox.push({ from, to, type: this.#typeOf(packet), packet })
    else if (data !== undefined) this.#outbox.push({ from, to, type: `${method} reply`, packet })
    // Most empty replies are to one-way messages. As steps of their own, they would take half of the budget.
    else this.#transport.deliverNow(packet)
    return true
  }

  stepped(): void {
    const cause = this.#cause
    const outbox = this.#outbox
    this.#cause = undefined
    if (cause !== undefined) this.turns.received(cause)
    if (outbox.length === 0) return
    this.#outbox = []
    for (const [from, messages] of Map.groupBy(outbox, (message) => message.from)) {
      this.turns.sent(messages, cause?.to === from ? cause : undefined)
    }
  }

  /** Loses the withheld messages. */
  end(): void {
    this.stepped()
    for (const { fail } of this.#openCalls) this.#transport.later(this.#controller.scenario, 1, fail)
  }

  #typeOf({ data, method }: Packet): string {
    const args = data as Array<unknown>
    // An optional argument may be all that tells two phases apart, as in `ask(ballot, value?)`.
    const length = this.turns.isOneShot ? args.findLastIndex((argument) => argument !== undefined) + 1 : args.length
    return messageType(method, args.slice(0, length))
  }

  #deliver(message: Routed): void {
    const { due, packet } = message
    const arrive = (): void => (this.#cause = message).packet.deliver()
    const latency = this.#transport.latency(this.#random)
    this.#openCalls.delete(packet)
    if (due !== undefined) this.#controller.injected("late", packet.caller.name)
    this.#transport.postAfter(latency, packet, arrive, due === undefined ? undefined : "late")
    if (packet.kind === "request" && this.#sample.strikes(this.#random, this.#sample.rates.duplicate)) {
      this.#controller.injected("duplicate", packet.caller.name)
      this.#transport.postAfter(latency + this.#transport.latency(this.#random), packet, arrive, "duplicate")
    }
  }

  #withhold(packet: Packet): void {
    this.#controller.injected("lost", packet.caller.name)
    if (packet.kind === "reply") this.#openCalls.add(packet)
    else if (this.#timedOut.push(packet) === 1) {
      this.#transport.later(this.#controller.scenario, 1, () => this.#timedOut.splice(0).forEach(({ fail }) => fail()))
    }
  }

  #started(quorum: ReadonlyArray<number>, tear: Tear<Routed> | undefined): void {
    const { trace } = this.#controller
    const isBare = quorum.length < this.#names.length
    if (isBare) this.#controller.injected("partition", this.#listed(quorum))
    if (trace === undefined) return
    // A turn in which nothing has happened needs no line.
    if (this.#lastLine !== undefined && trace.steps.at(-1) === this.#lastLine) trace.steps.pop()
    const text = isBare ? `the quorum is ${this.#listed(quorum)}` : "all nodes are connected"
    if (tear !== undefined) trace.note(undefined, `FAULT ${this.#described(tear)}; then ${text}`, "partition")
    else this.#lastLine = isBare ? trace.note(undefined, `FAULT ${text}`, "partition") : trace.note(undefined, text)
  }

  #described({ message: { from, isMuted, packet }, prefix, reached }: Tear<Routed>): string {
    if (prefix !== undefined) {
      return `only the first ${prefix} of ${this.#names[from]}'s messages reach ${this.#listed(reached)}`
    }
    const receivers = reached.length === 0 ? "no node" : `only ${this.#listed(reached)}`
    return `${this.#names[from]}'s broadcast of ${
      shortened(packet.texts.payload ?? "replies", WIDTH)
    } reaches ${receivers}` +
      (isMuted ? ", and the responses are withheld" : "")
  }

  #listed(nodes: ReadonlyArray<number>): string {
    return this.#names.filter((_, node) => nodes.includes(node)).join(", ")
  }
}
