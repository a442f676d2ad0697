/**
 * `navigator.locks`. Node grants these locks in order and without waiting, so the real ones serve. They belong to the
 * thread, however, and would outlive a process that crashes, or an execution that ends, while it holds one. They would
 * also be shared by the programs of `world.start`, so each of those gets names of its own.
 *
 * @module
 */
import { AsyncLocalStorage } from "node:async_hooks"
import { type Lock, locks } from "node:worker_threads"
import { owningProgram } from "../remote/program.ts"
import { isUnderTest } from "./background-work.ts"
import type { Interception } from "./interception.ts"

/** Runs the holder of a lock as the actor that has requested it, and releases the lock when that actor is gone. */
export const interceptWebLocks = (interception: Interception): void =>
  interception.substitute(Object.getPrototypeOf(locks), "request", (actor, args, original) => {
    if (!isUnderTest(actor) || typeof args.at(-1) !== "function") return original(...args)
    const [name, ...options] = args.slice(0, -1)
    const holder = AsyncLocalStorage.bind(args.at(-1))
    const departure = Promise.withResolvers<void>()
    let isGone = false
    const depart = (): void => {
      isGone = true
      departure.resolve()
    }
    actor.onCrash(depart)
    actor.environment.teardown(depart)
    const hold = (lock: Lock | null): unknown =>
      isGone || Promise.race([holder(lock && { name, mode: lock.mode }), departure.promise])
    const instance = owningProgram()?.name
    return original(instance === undefined ? name : `${name} of ${instance}`, ...options, hold)
      .finally(() => isGone && new Promise(() => {}))
  })
