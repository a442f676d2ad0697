/**
 * The end of `maxSeconds`, which all attempts of a search share.
 *
 * @module
 */
import { realTime } from "./event-loop.ts"

/** A limit of real time. */
export class Deadline {
  #end: number
  readonly #signal: AbortSignal | undefined

  /** @param signal - ends the time early. */
  constructor(seconds: number, signal?: AbortSignal) {
    this.#end = realTime() + seconds * 1_000
    this.#signal = signal
  }

  get isAborted(): boolean {
    return this.#signal?.aborted === true
  }

  get hasPassed(): boolean {
    return this.isAborted || realTime() >= this.#end
  }

  /** In milliseconds. */
  get remaining(): number {
    return this.#end - realTime()
  }

  /** A deadline at the same time, which does not move with this one. */
  copy(): Deadline {
    return new Deadline(this.remaining / 1_000, this.#signal)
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

  /** Waits for something that is no part of the search, such as a database or another search. */
  excluding<A>(wait: () => Promise<A>): Promise<A> {
    const giveBack = this.lend()
    return wait().finally(giveBack)
  }
}
