/**
 * The network of a swarm search: messages have random latencies, and faults happen at the rates of a profile.
 *
 * A message draws the same random numbers whether or not a fault hits it, so suppressing one fault leaves the decisions
 * for later messages as they were.
 *
 * @module
 */
import type { Actor, PendingEvent } from "../actor.ts"
import type { Controller } from "../controller.ts"
import { NO_FAULTS } from "../fault-profile.ts"
import { RandomStream, type Sample } from "../sample.ts"
import type { Host } from "./host.ts"
import { type Packet, Transport } from "./transport.ts"

/** In milliseconds. The least latency is 1. */
const MAX_LATENCY = 5

/** The faults that all requests of a node at one instant share. */
interface Broadcast {
  readonly time: number
  readonly missed: ReadonlyArray<string>
  readonly delay: number
}

/** Samples the fate of each packet. */
export class SampledTransport extends Transport {
  readonly #sample: Sample
  readonly #broadcasts = new Map<string, Broadcast>()
  readonly #links = new Map<number, RandomStream>()

  constructor(controller: Controller, hosts: ReadonlyMap<string, Host>, sample: Sample) {
    super(controller, hosts)
    this.#sample = sample
  }

  send(packet: Packet): void {
    const { controller } = this
    const sample = this.#sample
    const { callee, caller } = packet
    const isRequest = packet.kind === "request"
    const random = this.#streamOf(packet)
    const latency = 1 + random.below(MAX_LATENCY)
    if (this.isPartitioned(packet)) return this.post(packet, packet.fail, "partitioned", this.#after(latency))

    const rates = caller.isReliable ? NO_FAULTS : sample.rates
    const broadcast = isRequest && !caller.isReliable ? this.#broadcastOf(caller) : undefined
    const ownDelay = 1 + random.below(rates.maxDelay)
    const isLate = sample.strikes(random, rates.late)
    const isLost = sample.strikes(random, rates.lost) || broadcast?.missed.includes(callee.name)
    if (isLost) {
      controller.injected("lost", caller.name)
      const stillArrives = isLate && isRequest
      this.post(packet, packet.fail, stillArrives ? "timed out" : "lost", this.#after(latency))
      if (!stillArrives) return
    }
    const delay = isLate ? ownDelay : broadcast?.delay ?? 0
    if (delay > 0) controller.injected("late", caller.name)
    const arrive = (): void => {
      packet.deliver()
      this.#disturb(isRequest ? callee : this.hosts.get(caller.name), random)
    }
    this.post(packet, arrive, delay > 0 ? "late" : undefined, this.#after(latency + delay))
    if (isRequest && sample.strikes(random, rates.duplicate)) {
      controller.injected("duplicate", caller.name)
      this.post(packet, packet.deliver, "duplicate", this.#after(latency + delay + ownDelay))
    }
  }

  #streamOf({ callee, caller, kind }: Packet): RandomStream {
    const key = (caller.order * this.hosts.size + callee.actor.order) * 2 + Number(kind === "reply")
    let link = this.#links.get(key)
    if (link === undefined) this.#links.set(key, link = this.#sample.stream(`${kind} ${caller.name} ${callee.name}`))
    return new RandomStream(link.next() | 0)
  }

  #broadcastOf({ name }: Actor): Broadcast | undefined {
    const sample = this.#sample
    const { lateBroadcast, maxDelay, partialBroadcast } = sample.rates
    if (lateBroadcast === 0 && partialBroadcast === 0) return undefined
    const time = this.controller.now
    if (this.#broadcasts.get(name)?.time !== time) {
      const random = new RandomStream(sample.stream(`broadcast ${name}`).next() | 0)
      const delay = (1 + random.below(maxDelay)) * Number(sample.strikes(random, lateBroadcast))
      const missed = sample.strikes(random, partialBroadcast) ? this.#minority(random, []) : []
      this.#broadcasts.set(name, { time, delay, missed })
    }
    return this.#broadcasts.get(name)
  }

  /** Adds random nodes until the rest are a bare majority. */
  #minority(random: RandomStream, members: Array<string>): Array<string> {
    const rest = [...this.hosts.keys()].filter((name) => !members.includes(name))
    while (members.length < (this.hosts.size - 1) >> 1) members.push(...rest.splice(random.below(rest.length), 1))
    return members
  }

  /** A fault of a node does most harm just after the node has acted on a message. */
  #disturb(host: Host | undefined, random: RandomStream): void {
    if (host?.instance === undefined) return
    const { controller } = this
    const sample = this.#sample
    const { rates } = sample
    const { actor } = host
    const duration = 1 + random.below(rates.maxDelay)
    const downtime = random.below(4) === 0 ? duration : 0
    if (sample.strikes(random, rates.crash)) {
      // A step of its own lets the handler's microtasks run first.
      this.#schedule(actor, 0, () => {
        if (sample.rates.crash === 0) return
        host.crash()
        host.scheduleRestart(this.#after(downtime))
      })
    } else if (sample.strikes(random, rates.pause) && !actor.isPaused) {
      controller.injected("pause", actor.name)
      controller.trace?.add(controller.now, { action: "pause", actor })
      controller.pause(actor, this.#after(duration))
    } else if (sample.strikes(random, rates.partition)) {
      this.partition(this.#minority(random, [host.name]))
      const { sides } = this
      this.#schedule(controller.scenario, duration, () => this.sides === sides && this.heal())
    }
  }

  #schedule(actor: Actor, delay: number, run: () => void): void {
    const held = this.#after(delay)
    this.controller.schedule({ kind: "task", actor, serial: -1, held, isBackground: true, run, describe: () => "" })
  }

  #after(delay: number): NonNullable<PendingEvent["held"]> {
    const time = this.controller.now + delay
    return { since: time, until: time }
  }
}
