/**
 * Tells what a call of a generated action, such as `tick`, has passed to the user's handlers.
 *
 * @module
 */
import type { HandlerWatcher } from "../../../src/model/reduction/generated.ts"
import { isImmutable } from "../../../src/model/values/immutable-cache.ts"
import { isObject } from "../../../src/model/values/plain.ts"

/** The handler calls of one model's generated actions. */
export class ConsultedHandlers implements HandlerWatcher {
  /** Whether the current call has consulted a handler. */
  any = false
  /** Whether it has passed a handler anything but the very objects that an earlier call passed to it. */
  isNew = false
  /** By state and event: the pairs of a process and a sender. */
  readonly #seen = new WeakMap<object, WeakMap<object, Set<string>>>()

  consult(process: string, from: string | undefined, state: unknown, event: object): void {
    this.any = true
    if (!isObject(state) || !isImmutable(state) || !isImmutable(event)) return void (this.isNew = true)
    const events = this.#seen.getOrInsertComputed(state, () => new WeakMap<object, Set<string>>())
    const pairs = events.getOrInsertComputed(event, () => new Set<string>())
    if (pairs.size < pairs.add(JSON.stringify([process, from])).size) this.isNew = true
  }

  readTime(): void {
    this.isNew = true
  }
}
