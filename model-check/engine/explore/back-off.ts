/**
 * Skips calls of the WebAssembly kernel after several of them have made no progress. The kernel cannot call the model's
 * functions, so it returns whenever a state needs one. At times nearly every state does, and each futile attempt costs
 * as much as a few steps in JavaScript.
 *
 * @module
 */
import { BACK_OFF_AFTER, MAX_BACK_OFF } from "../thresholds.ts"

/** Decides whether to call the kernel, based on whether earlier calls made progress. */
export class BackOff {
  #futile = 0
  #skipped = 0

  /** Whether to skip this attempt. */
  skips(): boolean {
    if (this.#skipped === 0) return false
    this.#skipped--
    return true
  }

  /** Records the result of an attempt. */
  attempted(hasAdvanced: boolean): void {
    this.#futile = hasAdvanced ? 0 : this.#futile + 1
    this.#skipped = Math.min(MAX_BACK_OFF, Math.floor(this.#futile / BACK_OFF_AFTER))
  }
}
