/**
 * Back-off from the WebAssembly kernel. The kernel returns whenever a state needs a call of a model function, so it
 * makes no progress while nearly every state needs one. Each futile attempt costs as much as a few steps in JavaScript,
 * so attempts are skipped after repeated failures.
 *
 * @module
 */
import { BACK_OFF_AFTER, MAX_BACK_OFF } from "../thresholds.ts"

/** Decides whether to attempt a kernel call, from the success of earlier attempts. */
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
