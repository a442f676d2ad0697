/**
 * The timers that a client sets for a process, but in the async context in which the client was imported, as node-redis
 * does for the timeouts of its commands. They are real. If an execution ends while a command is queued, its timeout
 * would later wake the process, which would seem to have escaped.
 *
 * @module
 */
import { AsyncResource } from "node:async_hooks"
import { type Actor, currentActor, owningActor } from "../base/actor.ts"
import type { Interception } from "./interception.ts"

/** The setup and a real remote may use a client that outlives the execution, and needs its timers. */
const usesSimulatedClients = ({ environment, isReal, kind, service }: Actor): boolean =>
  environment.hasServer && !isReal && (kind === "process" || service !== undefined)

/** Silences such a timer, which could also expire in a slow execution, unless it keeps the event loop alive. */
export const interceptDetachedTimers = (interception: Interception): void => {
  let isDetached = false
  interception.wrap(AsyncResource.prototype, "runInAsyncScope", (original, resource, args) => {
    const actor = currentActor()
    const detaches = actor !== undefined && usesSimulatedClients(actor) && !original.call(resource, owningActor)
    const outer = isDetached
    isDetached = detaches
    try {
      return Reflect.apply(original, resource, args)
    } finally {
      isDetached = outer
    }
  })
  interception.wrap(globalThis, "setTimeout", (original, self, args) => {
    const [callback, delay, ...values] = args
    if (!isDetached || typeof callback !== "function") return Reflect.apply(original, self, args)
    const timer: NodeJS.Timeout = original(() => timer.hasRef() && callback.apply(timer, values), delay)
    return timer
  })
}
