/**
 * The network of a swarm search: messages have random latencies, and faults happen at the rates of a profile.
 *
 * Each message has a random stream of its own, so suppressing one fault leaves the decisions for later messages as they
 * were.
 *
 * @module
 */
import type { Actor, PendingEvent } from "../actor.ts"
import type { Controller } from "../controller.ts"
import { NO_FAULTS } from "../fault-profile.ts"
import { RandomStream, type Sample } from "../sample.ts"
import type { Host } from "./host.ts"
import { type Packet, Transport } from "./transport.ts"

/** In milliseconds. The minimum latency is 1. */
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
  readonly #minorities = new Map<string, ReadonlyArray<string>>()
  readonly #links = new Map<number, RandomStream>()
  /** The packets that wait for the end of the partition, if it stalls them. */
  #stalled: Array<Packet> | undefined
  /** The nodes that may crash. */
  #victims: ReadonlyArray<Host> | undefined

  constructor(controller: Controller, hosts: ReadonlyMap<string, Host>, sample: Sample) {
    super(controller, hosts)
    this.#sample = sample
  }

  override partition(side: ReadonlyArray<string>, other?: ReadonlyArray<string>): void {
    super.partition(side, other)
    const sample = this.#sample
    if (this.sides === undefined || !sample.strikes(sample.stream("stall"), sample.rates.stallingPartition)) return
    this.#stalled = []
    this.controller.trace?.note(undefined, "messages wait for the partition to heal")
  }

  override heal(): void {
    super.heal()
    for (const packet of this.#stalled ?? []) this.send(packet)
    this.#stalled = undefined
  }

  send(packet: Packet): void {
    if (this.#stalled !== undefined && this.isPartitioned(packet)) return void this.#stalled.push(packet)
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
    const { crashInBroadcast, lateBroadcast, partialBroadcast } = this.#sample.rates
    if (crashInBroadcast + lateBroadcast + partialBroadcast === 0) return undefined
    if (this.#broadcasts.get(name)?.time !== this.controller.now) this.#broadcasts.set(name, this.#startBroadcast(name))
    return this.#broadcasts.get(name)
  }

  #startBroadcast(name: string): Broadcast {
    const sample = this.#sample
    const { crashInBroadcast, late, lateBroadcast, lost, maxDelay, partialBroadcast } = sample.rates
    const time = this.controller.now
    const random = new RandomStream(sample.stream(`broadcast ${name}`).next() | 0)
    const delay = 1 + random.below(maxDelay)
    // A minority that misses several rounds in a row, or receives only the first, keeps stale state for later quorums.
    const minority = random.pick([this.#minorities.get(name), undefined]) ?? this.#minority(random, [])
    this.#minorities.set(name, minority)
    if (this.#crashes(this.hosts.get(name), random, crashInBroadcast)) {
      // A crash delays or loses messages only if the profile already allows that fault.
      if (late + lateBroadcast > 0 && random.below(2) === 0) return { time, delay, missed: [] }
      const majority = [...this.hosts.keys()].filter((other) => !minority.includes(other))
      return { time, delay: 0, missed: lost + partialBroadcast > 0 ? majority : [] }
    }
    return {
      time,
      delay: sample.strikes(random, lateBroadcast) ? delay : 0,
      missed: sample.strikes(random, partialBroadcast) ? minority : [],
    }
  }

  /** Crashes a node with some probability, and returns whether it does. */
  #crashes(host: Host | undefined, random: RandomStream, rate: number): boolean {
    if (host?.actor.status !== "running" || rate === 0) return false
    const sample = this.#sample
    if (this.#victims === undefined) {
      const hosts = [...this.hosts.values()]
      const victim = sample.stream("victim")
      this.#victims = victim.next() < sample.rates.singleVictim * 2 ** 32 ? [victim.pick(hosts)] : hosts
    }
    if (!this.#victims.includes(host)) return false
    const downtime = random.pick([0, 0, 0, 1 + random.below(sample.rates.maxDelay)])
    if (!sample.strikes(random, rate)) return false
    // A step of its own lets the node's microtasks run first.
    this.#schedule(host.actor, 0, () => {
      if (sample.rates === NO_FAULTS) return
      host.crash()
      host.scheduleRestart(this.#after(downtime))
    })
    return true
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
    if (this.#crashes(host, random, rates.crash)) return
    if (sample.strikes(random, rates.pause) && !actor.isPaused) {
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
