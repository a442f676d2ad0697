/**
 * The unsynced writes of a node, its syncs, and what a crash does to them.
 *
 * The model allows only what both a single log and separate files allow, so that it blames no correct storage: a crash
 * loses a suffix of the writes, syncs end in order, and a durable write also syncs the earlier ones.
 *
 * A node that neither writes without a sync nor syncs draws no random number here, so its replay tokens stay valid.
 *
 * @module
 */
import { counted } from "../../report/text/count.ts"
import type { Actor } from "../../simulation/base/actor.ts"
import { shown } from "../../simulation/base/payload.ts"
import { placeIn } from "../../simulation/base/source-place.ts"
import type { Host } from "../../simulation/cluster/host.ts"
import type { Execution } from "../../simulation/execution/execution.ts"
import type { Rates } from "../../simulation/scheduling/fault-profile.ts"
import { RandomStream, type Sample } from "../../simulation/scheduling/sample.ts"

/** The share of crashes that are power failures. The others end only the process, and the page cache survives them. */
const POWER_FAILURES = 0.75

/** In milliseconds, as for a message. The minimum is 1. */
const MAX_LATENCY = 5

/** The number of keys that a report shows for one crash. */
const MAX_SHOWN = 3

const LOST_SUFFIX = "A crash loses only the latest unsynced writes, and tears none. No write or sync fails."

/** A key and its value. */
export type Entry = readonly [key: string, value: unknown]

interface Write {
  /** Its number among the writes of its node. */
  readonly serial: number
  /** The number of messages that its node had sent before it. */
  readonly sends: number
  /** Whether a crash can lose it only together with the preceding write. */
  readonly isJoined: boolean
  readonly entries: ReadonlyArray<Entry>
  /** The values that it has replaced. A key that was new has none. */
  readonly replaced: ReadonlyMap<string, unknown>
  readonly stack: string | undefined
}

/** The probability of a crash in a sync for which the node has not waited. It is high, as such a sync may be rare. */
const aimedRate = ({ crash, crashInBroadcast }: Rates): number => Math.min(0.75, 3 * Math.max(crash, crashInBroadcast))

const lossText = (lost: ReadonlyArray<Write>): string => {
  const latest = new Map(lost.flatMap(({ entries }) => entries))
  const values = Array.from(latest, ([key, value]) => `${key} = ${shown(value)}`)
  const listed = [...values.slice(0, MAX_SHOWN), ...values.length > MAX_SHOWN ? ["…"] : []].join(", ")
  const overwrites = latest.size < lost.length ? ", and earlier values" : ""
  return `loses ${counted(lost.length, "unsynced write")}: ${listed}${overwrites}`
}

/** The host's disk has each write immediately, so that reads see it. This undoes the writes that a crash loses. */
export class PageCache {
  /**
   * Whether a sync ends within its step, unless the node has sent a message without waiting for it. Turns need that:
   * they recognise a response by its step, and restart its sender after that step.
   */
  isFast = false
  /** Whether the node has ever made a write that needs a sync. */
  isUsed = false
  /** Before a power cut, returns the milliseconds that a new sync takes longer. */
  slowness: (() => number) | undefined
  readonly #host: Host
  readonly #execution: Execution
  readonly #sample: Sample
  #unsynced: Array<Write> = []
  /** The number of the last write before the latest call of `sync`. */
  #requested = 0
  /** The running syncs of the current incarnation, oldest first, and the time at which the last one ends. */
  #syncs: Array<() => void> = []
  #busyUntil = 0
  #lastFastStep = -1
  #isLosingPower = false

  constructor(host: Host, execution: Execution) {
    this.#host = host
    this.#execution = execution
    this.#sample = execution.sample!
  }

  /** Is called at each start of the node. `onLoss` is called if the crash of this incarnation loses a write. */
  started(onLoss: () => void): void {
    this.#syncs = []
    this.#busyUntil = 0
    this.#host.actor.onCrash(() => this.#crashed(onLoss))
  }

  /** Whether a crash could lose a write now. */
  get isDirty(): boolean {
    return this.#unsynced.length > 0
  }

  /** Crashes the node, which loses all its unsynced writes. */
  losePower(): void {
    this.#isLosingPower = true
    this.#host.crash()
    this.#isLosingPower = false
  }

  /** Is called after a durable write. */
  flush(): void {
    this.#unsynced.length = 0
  }

  /** Records an unsynced write. `store` puts its entries on the host's disk, unless the node crashes first. */
  write(entries: ReadonlyArray<Entry>, store: () => void): void {
    const host = this.#host
    const { lastEffect, sends, stored, writeModel, writes } = host
    const replaced = new Map(entries.flatMap(([key]) => stored.has(key) ? [[key, stored.get(key)]] : []))
    const isJoined = writeModel.atomicWrites && lastEffect === "write" && writes > this.#requested
    store()
    if (host.writes === writes) return
    this.isUsed = true
    this.#unsynced.push({ serial: host.writes, sends, isJoined, entries, replaced, stack: this.#execution.stack() })
  }

  /** Makes the writes so far durable after some time, and then calls `done`, unless that incarnation crashes first. */
  sync(actor: Actor, done: () => void): void {
    if (actor.hasEnded) return
    const execution = this.#execution
    const { writes } = this.#host
    const stack = execution.stack()
    this.#requested = writes
    this.#syncs.push(() => {
      this.#unsynced = this.#unsynced.filter(({ serial }) => serial > writes)
      done()
    })
    // With more than one fast sync in a step, a loop of syncs would never end that step.
    if (!this.isFast || this.#lastFastStep === execution.step) return this.#scheduleEnd(actor, stack)
    this.#lastFastStep = execution.step
    execution.atEndOfStep(actor, () => {
      if (actor.hasEnded) return
      if (this.#isExposed) this.#scheduleEnd(actor, stack)
      else this.#syncs.shift()!()
    })
  }

  /** Whether the node has sent a message since a write that is still unsynced, so that a peer may rely on it. */
  get #isExposed(): boolean {
    return this.isDirty && this.#unsynced[0].sends < this.#host.sends
  }

  /** Schedules the end of a sync, or a crash just before it, when the node has done all that did not wait for it. */
  #scheduleEnd(actor: Actor, stack: string | undefined): void {
    const [host, execution, sample] = [this.#host, this.#execution, this.#sample]
    // A stream for each sync lets shrinking remove a fault without changing the later syncs.
    const random = new RandomStream(sample.stream(`sync ${host.name}`).next() | 0)
    const { late, maxDelay } = sample.rates
    const latency = 1 + random.below(MAX_LATENCY) + (this.slowness?.() ?? 0)
    const stall = 1 + random.below(maxDelay)
    const downtime = random.pick([0, 0, 0, 1 + random.below(maxDelay)])
    const isLate = sample.strikes(random, late)
    const isTarget = !host.isReliable && sample.strikes(random, aimedRate(sample.rates))
    if (isLate) execution.injected("late", host.name)
    const time = this.#busyUntil = Math.max(this.#busyUntil, execution.now + latency + (isLate ? stall : 0))
    // The faults may have ended meanwhile.
    const crashes = (): boolean => isTarget && this.#isExposed && aimedRate(sample.rates) > 0
    execution.schedule({
      kind: "task",
      actor,
      serial: actor.nextSerial(),
      held: { since: time, until: time },
      stack,
      fate: isLate ? "late" : undefined,
      describe: () => `${host.name}: a sync ${crashes() ? "is still running" : "ends"}`,
      run: () => {
        if (!crashes()) return this.#syncs.shift()!()
        host.crash()
        host.scheduleRestart({ since: time + downtime, until: time + downtime })
      },
    })
  }

  #crashed(onLoss: () => void): void {
    const unsynced = this.#unsynced
    if (unsynced.length === 0) return
    const { name, stored } = this.#host
    this.#execution.assume(LOST_SUFFIX)
    const random = this.#sample.stream(`power ${name}`)
    let first = this.#isLosingPower ? 0 : random.pick([0, random.below(unsynced.length)])
    while (first > 0 && unsynced[first].isJoined) first--
    if (!this.#isLosingPower && !this.#sample.strikes(random, POWER_FAILURES)) {
      return this.#annotateCrash(() => `keeps ${counted(unsynced.length, "write")}, still unsynced`, unsynced[0])
    }
    const lost = unsynced.slice(first)
    for (const { entries, replaced } of lost.toReversed()) {
      for (const [key] of entries) {
        if (replaced.has(key)) stored.set(key, replaced.get(key))
        else stored.delete(key)
      }
    }
    this.#unsynced = []
    this.#annotateCrash(() => lossText(lost), lost[0])
    onLoss()
  }

  /** Extends the line of the crash, which a summary keeps longest, and gives it the place of a write. */
  #annotateCrash(text: () => string, { stack }: Write): void {
    const steps = this.#execution.trace?.steps ?? []
    const index = steps.findLastIndex(({ choice }) => choice.action === "crash")
    if (index >= 0) steps[index] = { ...steps[index], text: `${steps[index].text} (${text()})`, place: placeIn(stack) }
  }
}
