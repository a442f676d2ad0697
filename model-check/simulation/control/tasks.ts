/**
 * Tasks: callbacks for a later turn of the event loop, with no guaranteed order among them.
 *
 * @module
 */
import { AsyncResource } from "node:async_hooks"
import type { Actor, PendingEvent } from "../base/actor.ts"

/** Binds a callback to the current stores of every `AsyncLocalStorage`, as Node does when it accepts one. */
export const inCurrentContext = (callback: () => void): () => void => {
  const resource = new AsyncResource("SimulatedCallback", { requireManualDestroy: true })
  return () => resource.runInAsyncScope(callback)
}

/** Makes a callback a step of its own if the actor is explored, and otherwise a part of the current step. */
export const scheduleTask = (
  actor: Actor,
  description: string,
  callback: () => void,
  details: Pick<PendingEvent, "fiber" | "lane" | "preemptedAt" | "stack" | "thread">,
): void => {
  const { environment } = actor
  const run = inCurrentContext(callback)
  if (!environment.explores(actor)) return environment.defer(actor, run)
  const describe = (name = actor.name): string => `${name}: ${description}`
  environment.schedule({ kind: "task", actor, serial: actor.nextSerial(), run, describe, ...details })
}
