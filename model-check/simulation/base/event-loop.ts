/**
 * The real event loop, as the driver of an execution uses it.
 *
 * Node drains all ticks and microtasks, and reports unhandled rejections, between any two immediates. So one immediate
 * separates two steps. They are scheduled in batches, because an iteration of the loop costs more than a typical step.
 *
 * @module
 */
import timers from "node:timers"

// Captured now: a test may install fake timers later.
const { clearTimeout, setImmediate, setTimeout } = timers
// Unlike a saved `process.hrtime`, this is real for actors too.
const { uptime } = process

const BATCH = 64

/** Real milliseconds since an arbitrary instant. */
export const realTime = (): number => uptime() * 1_000

/** The milliseconds for which this thread has used a processor. */
export const cpuTime = (): number => {
  const { system, user } = process.threadCpuUsage()
  return (user + system) / 1_000
}

/** Runs tasks in turns of the real event loop, so that microtasks settle between them. */
export class EventLoop {
  #scheduled = 0
  #task: (() => void) | undefined
  #wake: (() => void) | undefined

  /** Calls `step` once in each turn, until it returns a result. */
  repeat<A>(step: () => A | undefined): Promise<A> {
    return new Promise((resolve, reject) => {
      this.#task = () => {
        try {
          const result = step()
          if (result === undefined) return
          resolve(result)
        } catch (error) {
          reject(error)
        }
        this.#task = undefined
      }
      this.#refill()
    })
  }

  /**
   * Waits in real time, or until {@link wake} is called.
   *
   * @returns the milliseconds waited, but no more than were asked for: time at a breakpoint is not a stall.
   */
  sleep(milliseconds: number): Promise<number> {
    const start = realTime()
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.wake(), milliseconds)
      this.#wake = () => {
        clearTimeout(timer)
        resolve(Math.min(milliseconds, realTime() - start))
      }
    })
  }

  wake(): void {
    const wake = this.#wake
    this.#wake = undefined
    wake?.()
  }

  #refill(): void {
    if (this.#scheduled > 0 || this.#task === undefined) return
    for (; this.#scheduled < BATCH; this.#scheduled++) setImmediate(this.#turn)
  }

  readonly #turn = (): void => {
    this.#scheduled--
    this.#task?.()
    this.#refill()
  }
}
