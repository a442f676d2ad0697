/**
 * The end of `maxSeconds`, which all attempts of a search share.
 *
 * @module
 */
import { realTime } from "./event-loop.ts"

/** A limit of real time. */
export class Deadline {
  #end: number
  /** Present while its clock is stopped. */
  #stoppedAt: number | undefined
  #spare: Deadline | undefined
  readonly #seconds: number
  readonly #signal: AbortSignal | undefined

  /** @param signal - ends the time early. */
  constructor(seconds: number, signal?: AbortSignal) {
    this.#end = realTime() + seconds * 1_000
    this.#seconds = seconds
    this.#signal = signal
  }

  get isAborted(): boolean {
    return this.#signal?.aborted === true
  }

  get hasPassed(): boolean {
    return this.isAborted || this.remaining <= 0
  }

  /** In milliseconds. */
  get remaining(): number {
    return this.#end - (this.#stoppedAt ?? realTime())
  }

  /** As much time again, for all searches with long delays together. Its clock runs only in {@link runningDuring}. */
  get spare(): Deadline {
    if (this.#spare === undefined) {
      this.#spare = new Deadline(this.#seconds, this.#signal)
      this.#spare.#stoppedAt = realTime()
    }
    return this.#spare
  }

  runningDuring<A>(work: () => Promise<A>): Promise<A> {
    this.#end = realTime() + this.remaining
    this.#stoppedAt = undefined
    return work().finally(() => this.#stoppedAt = realTime())
  }

  /** The deadline after half of the remaining time. */
  halfway(): Deadline {
    return new Deadline(this.remaining / 2_000, this.#signal)
  }

  extend(milliseconds: number): void {
    this.#end += milliseconds
  }

  /** Extends it, if less than this time remains. */
  leave(seconds: number): void {
    this.#end = Math.max(this.#end, realTime() + seconds * 1_000)
  }

  /** Returns a function that gives back the time that has passed since this call. */
  lend(): () => void {
    const { remaining } = this
    return () => void (this.#end = realTime() + remaining)
  }

  /** Waits for something that is no part of the search, such as a database. */
  excluding<A>(wait: () => Promise<A>): Promise<A> {
    const giveBack = this.lend()
    return wait().finally(giveBack)
  }
}
