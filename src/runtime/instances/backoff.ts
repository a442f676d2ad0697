/**
 * Exponential backoff for a process's growing timers. Such a timer doubles each time that it fires, until it is cancelled.
 *
 * A timeout means either that the peers are slow, or that they are unreachable. Only the first needs a longer timer, and
 * only the first leads to late responses. So without one, a timer stops at a small multiple, and an outage of any length
 * is followed by a prompt retry.
 *
 * @module
 */
import type { AnyProcess } from "../../system/process/process.ts"

/** The factor that a timer reaches without any late response. */
const MAX_SILENT_FACTOR = 4

interface Growth {
  factor: number
  /** Whether a response has been ignored since the timer last fired. */
  hasLateResponse: boolean
}

/** The growth of each instance's timers. */
export class Backoff {
  readonly #responses: NonNullable<AnyProcess["growingTimers"]>
  readonly #ofInstance = new WeakMap<object, Map<string, Growth>>()

  constructor({ growingTimers = {} }: AnyProcess) {
    this.#responses = growingTimers
  }

  /** The multiple of its configured duration that a timer takes. */
  factor(instance: object, timer: string): number {
    return this.#ofInstance.get(instance)?.get(timer)?.factor ?? 1
  }

  fired(instance: object, timer: string): void {
    if (!Object.hasOwn(this.#responses, timer)) return
    const timers = this.#ofInstance.get(instance) ?? new Map<string, Growth>()
    this.#ofInstance.set(instance, timers)
    const growth = timers.getOrInsertComputed(timer, () => ({ factor: 1, hasLateResponse: false }))
    if (growth.factor < MAX_SILENT_FACTOR || growth.hasLateResponse) growth.factor *= 2
    growth.hasLateResponse = false
  }

  /** Notes a message that the process has ignored. */
  ignored(instance: object, tag: string): void {
    this.#ofInstance.get(instance)?.forEach((growth, timer) => {
      growth.hasLateResponse ||= this.#responses[timer].includes(tag)
    })
  }

  cancelled(instance: object, timer: string): void {
    const timers = this.#ofInstance.get(instance)
    if (timers?.delete(timer) && timers.size === 0) this.#ofInstance.delete(instance)
  }
}
