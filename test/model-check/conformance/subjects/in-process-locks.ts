/**
 * Locks that live within one process.
 *
 * @module
 */
import { setImmediate as nextTurn } from "node:timers/promises"
import { checkLock } from "../../../../model-check/conformance/index.ts"
import { family } from "./family.ts"

const microtasks = async (count: number): Promise<void> => {
  for (let passed = 0; passed < count; passed++) await undefined
}

const QUEUE_BUGS = {
  "frees its permit before it wakes a waiter": "mutualExclusion",
  "does so long after its release has returned": "mutualExclusion",
  "does so in a later turn of the event loop": "mutualExclusion",
  "awaits between finding a permit and taking it": "mutualExclusion",
  "awaits between finding no permit and joining the queue": "progress",
  "awaits between finding no waiter and freeing its permit": "progress",
  "hands its permit to a waiter that has given up": "progress",
  "wakes only a waiter that has given up": "progress",
  "keeps a permit that arrives just before the abort": "progress",
  "removes another waiter at a late abort": "progress",
  "frees a permit when a waiter gives up": "mutualExclusion",
} as const

/** A semaphore that hands each permit over to the first waiter. */
export class Permits {
  readonly #bug: keyof typeof QUEUE_BUGS | undefined
  readonly #queue: Array<() => void> = []
  #free: number

  constructor(bug?: keyof typeof QUEUE_BUGS, permits = 1) {
    this.#bug = bug
    this.#free = permits
  }

  async take(signal?: AbortSignal): Promise<void> {
    const bug = this.#bug
    if (this.#free > 0) {
      if (bug === "awaits between finding a permit and taking it") await undefined
      return void this.#free--
    }
    if (bug === "awaits between finding no permit and joining the queue") await undefined
    const { promise, reject, resolve } = Promise.withResolvers<void>()
    this.#queue.push(resolve)
    signal?.addEventListener("abort", () => {
      const position = this.#queue.indexOf(resolve)
      if (position < 0 && bug !== "removes another waiter at a late abort") return
      if (!bug?.endsWith("a waiter that has given up")) this.#queue.splice(position, 1)
      if (bug === "frees a permit when a waiter gives up") void this.give()
      reject(signal.reason)
    })
    await promise
    if (bug === "keeps a permit that arrives just before the abort") signal?.throwIfAborted()
    if (bug === "wakes only a waiter that has given up") return this.take(signal)
    if (bug === "does so in a later turn of the event loop") await undefined
    if (this.#freesFirst) this.#free--
  }

  async give(): Promise<void> {
    const bug = this.#bug
    if (bug === "does so long after its release has returned") return void microtasks(40).then(() => this.#wake())
    if (bug === "does so in a later turn of the event loop") await nextTurn()
    return this.#wake()
  }

  async run(section: () => Promise<void>, signal?: AbortSignal): Promise<void> {
    await this.take(signal)
    await section().finally(() => this.give())
  }

  /** Leaves the release to its caller. */
  async enter(section: () => Promise<void>): Promise<void> {
    await this.take()
    await section()
  }

  get #freesFirst(): boolean {
    return this.#bug === "frees its permit before it wakes a waiter" || Boolean(this.#bug?.startsWith("does so"))
  }

  #wake(): Promise<void> | void {
    const next = this.#queue.shift()
    if (!next && this.#bug === "awaits between finding no waiter and freeing its permit") {
      return microtasks(1).then(() => void this.#free++)
    }
    if (!next || this.#freesFirst || this.#bug === "wakes only a waiter that has given up") this.#free++
    next?.()
  }
}

export const inProcessLocks = [
  family("a mutex within one process", QUEUE_BUGS, (bug, options) =>
    checkLock({
      inProcess: true,
      sharedClient: true,
      store: () => new Permits(bug),
      client: (mutex) => ({ acquire: (signal) => mutex.take(signal), release: () => mutex.give() }),
    }, options)),
  family("a semaphore within one process, with a timeout", {
    "frees its permit before it wakes a waiter": "mutualExclusion",
    "hands its permit to a waiter that has given up": "progress",
    "wakes only a waiter that has given up": "progress",
  }, (bug, options) =>
    checkLock({
      inProcess: true,
      sharedClient: true,
      permits: 3,
      store: () => new Permits(bug, 3),
      client: (semaphore) => ({ withLock: (section) => semaphore.run(section, AbortSignal.timeout(30_000)) }),
    }, options)),
  family(
    "a chain of promises",
    { "runs the section of a caller that has given up": "cancellation" },
    (bug, options) =>
      checkLock({
        inProcess: true,
        sharedClient: true,
        store: () => ({ last: Promise.resolve() }),
        client: (chain) => ({
          withLock: (section, signal) =>
            new Promise((resolve, reject) => {
              signal.addEventListener("abort", () => reject(signal.reason))
              chain.last = chain.last.then(() => signal.aborted && !bug ? undefined : section()).then(resolve, reject)
            }),
        }),
      }, options),
  ),
]
