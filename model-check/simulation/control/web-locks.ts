/**
 * `navigator.locks`. Node grants these locks in order and without waiting, so the real ones serve. They belong to the
 * thread, however, and would outlive a process that crashes, or an execution that ends, while it holds one.
 *
 * @module
 */
import { AsyncLocalStorage } from "node:async_hooks"
import { locks } from "node:worker_threads"
import type { Interception } from "./interception.ts"

/** Runs the holder of a lock as the process that has requested it, and releases the lock when that process is gone. */
export const interceptWebLocks = (interception: Interception): void =>
  interception.substitute(Object.getPrototypeOf(locks), "request", (actor, args, original) => {
    if (actor.kind !== "process" || typeof args.at(-1) !== "function") return original(...args)
    const holder = AsyncLocalStorage.bind(args.at(-1))
    const departure = Promise.withResolvers<void>()
    let isGone = false
    const depart = (): void => {
      isGone = true
      departure.resolve()
    }
    actor.onCrash(depart)
    actor.environment.teardown(depart)
    return original(...args.slice(0, -1), (lock: unknown) => isGone || Promise.race([holder(lock), departure.promise]))
      .finally(() => isGone && new Promise(() => {}))
  })
