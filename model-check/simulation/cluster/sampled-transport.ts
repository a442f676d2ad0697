/**
 * The network of a swarm search: messages have random latencies, and faults happen at the rates of a profile.
 *
 * Each message has a random stream of its own, so suppressing one fault leaves the decisions for later messages as they
 * were.
 *
 * @module
 */
import type { Actor, PendingEvent } from "../base/actor.ts"
import type { Delay } from "../base/delay.ts"
import type { Controller } from "../remote/controller.ts"
import { NO_FAULTS } from "../scheduling/fault-profile.ts"
import { RandomStream, type Sample } from "../scheduling/sample.ts"
import type { Host } from "./host.ts"
import type { OrderedLinks } from "./ordered-links.ts"
import { type Packet, Transport } from "./transport.ts"
import { TurnRouter } from "./turn-router.ts"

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
  /** Present if packets do not overtake each other. */
  orderedLinks: OrderedLinks | undefined
  /** For a kit's directed schedule. If this returns true, the kit decides the fate of the packet. */
  withholds: ((packet: Packet) => boolean) | undefined
  readonly #sample: Sample
  readonly #broadcasts = new Map<string, Broadcast>()
  readonly #minorities = new Map<string, ReadonlyArray<string>>()
  readonly #links = new Map<number, RandomStream>()
  /** The packets that wait for the end of the partition, if it stalls them. */
  #stalled: Array<Packet> | undefined
  /** The nodes that may crash. */
  #victims: ReadonlyArray<Host> | undefined
  #router: TurnRouter | undefined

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

  override stepped(): void {
    this.#router?.stepped()
  }

  override recover(): void {
    super.recover()
    this.#router?.end()
    this.#router = undefined
  }

  /** From now until the faults end, turns decide the fate of the messages between nodes, instead of the rates. */
  takeTurns(): TurnRouter {
    return this.#router = new TurnRouter(this.controller, this.#sample, this, [...this.hosts.values()])
  }

  send(packet: Packet): void {
    this.orderedLinks?.sent(packet)
    if (this.withholds?.(packet) || this.#router?.takes(packet)) return
    if (this.#stalled !== undefined && this.isPartitioned(packet)) return void this.#stalled.push(packet)
    const { controller } = this
    const sample = this.#sample
    const { callee, caller } = packet
    const isRequest = packet.kind === "request"
    const random = this.#streamOf(packet)
    const latency = this.latency(random)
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
    this.postAfter(latency + delay, packet, arrive, delay > 0 ? "late" : undefined)
    if (isRequest && sample.strikes(random, rates.duplicate)) {
      controller.injected("duplicate", caller.name)
      this.postAfter(latency + delay + ownDelay, packet, packet.deliver, "duplicate")
    }
  }

  crashesBeforeWrite(host: Host): boolean {
    const { crash, crashInBroadcast } = this.#sample.rates
    const random = this.#sample.stream(`write ${host.name}`)
    const downtime = this.#downtime(host, random, Math.max(crash, crashInBroadcast))
    if (downtime === undefined) return false
    host.crash()
    // A node that sends and writes as it starts could otherwise crash forever at one instant.
    host.scheduleRestart(this.#after(Math.max(1, downtime)))
    return true
  }

  /** Crashes and restarts a node in a step of its own, which lets its microtasks run first. */
  crashAfterStep(host: Host, downtime: number): void {
    this.later(host.actor, 0, () => {
      if (this.#sample.rates === NO_FAULTS) return
      host.crash()
      host.scheduleRestart(this.#after(downtime))
    })
  }

  latency(random: RandomStream): number {
    return 1 + random.below(MAX_LATENCY)
  }

  /** Schedules the arrival of a packet. */
  postAfter(delay: number, packet: Packet, run: () => void, fate: PendingEvent["fate"]): void {
    if (this.orderedLinks === undefined) return this.post(packet, run, fate, this.#after(delay))
    const lane = this.orderedLinks.enter(packet)
    if (lane === undefined) return this.post(packet, packet.fail, "lost", this.#after(delay))
    // A duplicate follows its original immediately. Otherwise it would make its successors late.
    this.post(packet, run, fate, this.#after(fate === "duplicate" ? 0 : delay), undefined, lane)
  }

  /** Delivers a packet within the current step, unless it would overtake others on an ordered link. */
  deliverNow(packet: Packet): void {
    if (this.orderedLinks?.enter(packet)?.length) this.postAfter(0, packet, packet.deliver, undefined)
    else packet.deliver()
  }

  /** Runs an action of the network as a step that reports leave out. */
  later(actor: Actor, delay: number, run: () => void): void {
    const held = this.#after(delay)
    this.controller.schedule({ kind: "task", actor, serial: -1, held, isBackground: true, run, describe: () => "" })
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
    if (host === undefined) return false
    const downtime = this.#downtime(host, random, rate)
    if (downtime !== undefined) this.crashAfterStep(host, downtime)
    return downtime !== undefined
  }

  /** With some probability, the downtime of a crash that hits a node now. */
  #downtime(host: Host, random: RandomStream, rate: number): number | undefined {
    if (host.actor.status !== "running" || host.isReliable || rate === 0) return undefined
    const sample = this.#sample
    if (this.#victims === undefined) {
      const hosts = [...this.hosts.values()]
      const victim = sample.stream("victim")
      this.#victims = victim.next() < sample.rates.singleVictim * 2 ** 32 ? [victim.pick(hosts)] : hosts
    }
    if (!this.#victims.includes(host)) return undefined
    const downtime = random.pick([0, 0, 0, 1 + random.below(sample.rates.maxDelay)])
    return sample.strikes(random, rate) ? downtime : undefined
  }

  /** Adds random nodes until the rest are a bare majority. */
  #minority(random: RandomStream, members: ReadonlyArray<string>): ReadonlyArray<string> {
    return random.fill((this.hosts.size - 1) >> 1, members, [...this.hosts.keys()])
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
      this.later(controller.scenario, duration, () => this.sides === sides && this.heal())
    }
  }

  #after(delay: number): Delay {
    const time = this.controller.now + delay
    return { since: time, until: time }
  }
}
