/**
 * What a client was told must survive the loss of every unsynced write.
 *
 * A node may sync before its first response, but respond to a heartbeat or a repeated request while that sync still
 * runs. Random crashes rarely hit that short time at enough nodes. So disks become slow, and the power fails at the
 * moment when a client gets its result.
 *
 * Each effect is a fault of the sample. Shrinking can thus remove it, and a replay token without it keeps its execution.
 *
 * @module
 */
import type { Host } from "../../simulation/cluster/host.ts"
import { currentExecution } from "../../simulation/execution/execution.ts"
import { pageCacheOf } from "./buffered-disk.ts"

/** The milliseconds that a slow disk adds to a sync. It must outlast a retransmission timer, whose length is unknown. */
const DELAYS = [10, 40, 150, 600, 2_500]

/** The share of the eligible executions that have a cut. */
const SHARE = 0.3

/** The assumption that a kit's result names. */
const SLOW_DISKS = "Before a power cut, a slow disk delays a sync by at most 2.5 s."

interface PowerOptions {
  readonly mayCut: boolean
  readonly maySlowDisks: boolean
  /** Is called whenever the execution departs from one without slow disks and cuts. */
  readonly onFault: () => void
  readonly onCut: () => void
}

/** The slow disks and the power cuts of one execution. Nodes that never leave a write unsynced get neither. */
export class PowerCut {
  /** The milliseconds for which a slow sync may outlast the faults. */
  delay = 0
  readonly #execution = currentExecution()
  readonly #sample = this.#execution.sample!
  readonly #options: PowerOptions

  constructor(options: PowerOptions) {
    this.#options = options
  }

  /** Whether a cut could lose a write now. */
  get isHarmful(): boolean {
    return this.#hosts.some((host) => pageCacheOf(host)!.isDirty)
  }

  /** Draws whether a cut comes on top of the other faults. This suits a kit whose nodes have yet to write. */
  joinsFaults(): boolean {
    return this.#sample.stream("power cut").next() < SHARE * 2 ** 32
  }

  /** Draws whether the rest of the execution is dedicated to a cut. It never is unless a node has needed a sync. */
  takesOver(share = SHARE): boolean {
    return this.#hosts.some((host) => pageCacheOf(host)!.isUsed) && this.#strikes("power cut", share)
  }

  /** Lets each disk become slow at any of its next syncs, so that the first phase of a protocol may still be fast. */
  slowDisks(maxDelay = Infinity): void {
    if (!this.#options.maySlowDisks) return
    const delay = Math.min(maxDelay, this.#sample.stream("slow disks").pick(DELAYS))
    for (const host of this.#hosts) {
      const cache = pageCacheOf(host)!
      cache.slowness = () => {
        if (!cache.isDirty || !this.#strikes(`slow disk ${host.name}`, 0.5)) return 0
        this.#execution.assume(SLOW_DISKS)
        this.#execution.injected("late", host.name)
        this.#execution.trace?.note(host.actor, `FAULT the disk of ${host.name} slows down by ${delay} ms`, "partition")
        cache.slowness = () => delay
        return this.delay = delay
      }
    }
  }

  restoreDisks(): void {
    for (const host of this.#hosts) pageCacheOf(host)!.slowness = undefined
  }

  /** Restarts nodes without their unsynced writes, and with fast disks. Returns whether it has hit any. */
  cut(): boolean {
    this.restoreDisks()
    if (!this.isHarmful) return false
    // A cut of all nodes can hide a bug: the node that has relied on a lost write may forget that too.
    const rate = this.#sample.stream("extent of the cut").pick([1, 0.6])
    const victims = this.#hosts.filter(({ instance, name }) => this.#strikes(`power cut ${name}`, rate) && instance)
    if (victims.length === 0) return false
    this.#options.onCut()
    this.#execution.trace?.note(
      undefined,
      `FAULT power cut at ${victims.map(({ name }) => name).join(", ")}`,
      "partition",
    )
    for (const host of victims) pageCacheOf(host)!.losePower()
    for (const host of victims) {
      host.scheduleRestart()
      host.boot()
    }
    return true
  }

  /** The nodes that may crash. */
  get #hosts(): Array<Host> {
    if (!this.#options.mayCut) return []
    return [...this.#execution.population.cluster.hosts.values()].filter(({ isReliable }) => !isReliable)
  }

  #strikes(stream: string, rate: number): boolean {
    const strikes = this.#sample.strikes(this.#sample.stream(stream), rate)
    if (strikes) this.#options.onFault()
    return strikes
  }
}
