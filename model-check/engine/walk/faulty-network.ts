/**
 * The network of a direct walk under a fault mix: it delivers, reorders, delays and loses messages.
 *
 * A partition may block a message, and a broadcast may miss a recipient. The message is then usually lost, if the
 * model's fault budget allows that. Otherwise it is delayed.
 *
 * @module
 */
import type { Candidates, DirectStep, DirectWalker } from "./direct-walker.ts"
import type { FaultMix } from "./fault-mix.ts"
import type { Random } from "./random.ts"

/**
 * To pick a random step, the scheduler scans an action's steps cyclically from a random offset. Offsets stay below this
 * bound, so that V8 stores them as small integers.
 */
export const OFFSETS = 2 ** 30

interface Link {
  readonly from: string
  readonly to: string
}

/** The sender and the receiver of the message that a step delivers or loses. */
export const linkOf = ({ parameters }: DirectStep): Link => (parameters["envelope"] ?? parameters["channel"]) as Link

const NO_PARTITION = (): boolean => false

/** Schedules the messages of one walk. */
export class FaultyNetwork {
  readonly #walker: DirectWalker
  readonly #processes: ReadonlyArray<string>
  readonly #random: Random
  readonly #mix: FaultMix
  readonly #deliveries: Candidates
  /** The steps that lose a message. They list the messages in the same order as `#deliveries`. */
  readonly #losses: Candidates
  /** Maps each delayed delivery to the time at which it is tried again. Time is counted in steps of the walk. */
  readonly #delayedUntil = new Map<DirectStep, number>()
  #isPartitioned: (link: Link) => boolean = NO_PARTITION
  /** The length of the walk at which the current phase ends. Each phase chooses its own network partition, or none. */
  #phaseEnd = 0
  /** The sender of the message that was examined last. */
  #sender: string | undefined
  /** Whether the current broadcast of `#sender` has already missed a recipient. */
  #hasMissed = false

  constructor(walker: DirectWalker, processes: ReadonlyArray<string>, random: Random, mix: FaultMix) {
    this.#walker = walker
    this.#processes = processes
    this.#random = random
    this.#mix = mix
    this.#deliveries = walker.candidatesOf("deliver")
    this.#losses = walker.candidatesOf("lose")
  }

  /** Delivers or loses one message. Returns false if that is impossible, for example because all are delayed. */
  step(): boolean {
    const random = this.#random
    const { partition, reordering, span } = this.#mix
    const now = this.#walker.path.length
    if (now >= this.#phaseEnd) {
      this.#phaseEnd = now + 1 + random.below(span)
      this.#isPartitioned = random.chance(partition) ? this.#partition() : NO_PARTITION
    }
    const start = random.chance(reordering) ? random.below(OFFSETS) : 0
    for (let offset = 0, count = this.#deliveries.count(); offset < count; offset++) {
      if (this.#attempt((start + offset) % count, now)) return true
    }
    return false
  }

  /** Delivers, loses or delays the message at this index, and returns whether the walk has taken a step. */
  #attempt(index: number, now: number): boolean {
    const step = this.#deliveries.at(index)
    if (step === undefined || (step.isCurrent && step.update === undefined)) return false
    const until = this.#delayedUntil.get(step)
    if (until !== undefined && until > now) return false
    const random = this.#random
    const { delay, span } = this.#mix
    const link = linkOf(step)
    if (this.#isMissed(link, until === undefined) || this.#isPartitioned(link)) {
      const loss = index < this.#losses.count() && random.chance(0.8) ? this.#losses.at(index) : undefined
      if (loss !== undefined && this.#walker.attempt(loss, true)) return true
      this.#delayedUntil.set(step, this.#phaseEnd + random.below(span))
    } else if (until === undefined && random.chance(delay)) this.#delayedUntil.set(step, now + random.below(span))
    else if (this.#walker.attempt(step, false)) {
      this.#delayedUntil.delete(step)
      return true
    }
    return false
  }

  /** Decides whether a broadcast misses this recipient. Consecutive messages of one sender count as a broadcast. */
  #isMissed({ from }: Link, isFirstAttempt: boolean): boolean {
    if (from !== this.#sender) this.#hasMissed = false
    this.#sender = from
    if (this.#hasMissed || !isFirstAttempt) return false
    return this.#hasMissed = this.#random.chance(this.#mix.miss)
  }

  /** Partitions off one or two processes. One of them is often the latest sender, which is likely to be a leader. */
  #partition(): (link: Link) => boolean {
    const random = this.#random
    const one = this.#sender !== undefined && random.chance(0.7) ? this.#sender : random.oneOf(this.#processes)
    const side = new Set([one, random.chance(0.5) ? one : random.oneOf(this.#processes)])
    const blocked = random.oneOf(["in", "out", "both", "both"])
    return ({ from, to }) => side.has(from) ? blocked !== "in" && !side.has(to) : blocked !== "out" && side.has(to)
  }
}
