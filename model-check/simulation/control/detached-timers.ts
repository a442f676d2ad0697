/**
 * The timers that a client sets for an actor, but in the async context in which the client was imported, as node-redis
 * does for the timeouts of its commands. They are real. If an execution ends while a command is queued, its timeout
 * would later wake the process, which would seem to have escaped.
 *
 * @module
 */
import { AsyncResource } from "node:async_hooks"
import { type Actor, currentActor, owningActor } from "../base/actor.ts"
import type { Interception } from "./interception.ts"

/** Silences such a timer once its execution is over, unless it keeps the event loop alive. */
export const interceptDetachedTimers = (interception: Interception): void => {
  /** The actor on whose behalf code is running outside the simulation. */
  let caller: Actor | undefined
  interception.wrap(AsyncResource.prototype, "runInAsyncScope", (original, resource, args) => {
    const actor = currentActor()
    // The client of a real remote outlives the execution, and so must its timers.
    if (!actor?.environment.hasServer || actor.isReal) return Reflect.apply(original, resource, args)
    const [code, self, ...values] = args
    const outer = caller
    try {
      return original.call(resource, () => {
        caller = owningActor() === undefined ? actor : undefined
        return Reflect.apply(code, self, values)
      })
    } finally {
      caller = outer
    }
  })
  interception.wrap(globalThis, "setTimeout", (original, self, args) => {
    if (caller === undefined || owningActor() !== undefined) return Reflect.apply(original, self, args)
    const [{ environment }, [callback, delay, ...values]] = [caller, args]
    const timer: NodeJS.Timeout = original(() => {
      if (timer.hasRef() || !environment.isOver) callback.apply(timer, values)
    }, delay)
    return timer
  })
}
