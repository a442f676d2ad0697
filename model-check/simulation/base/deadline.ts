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

  extend(milliseconds: number): void {
    this.#end += milliseconds
  }

  /** The wait for a database, or for another simulation, is no part of the search. */
  async excluding(wait: () => Promise<void>): Promise<void> {
    const remaining = this.#end - realTime()
    await wait()
    this.#end = realTime() + remaining
  }
}
