/**
 * The immediates of a handler whose framework saved `setImmediate` when it was loaded, as Express 4 does. They would
 * otherwise mark the handler as a real server.
 *
 * @module
 */
import type { Actor } from "../actor.ts"
import { VirtualTimer } from "./timers.ts"

/** Replaces a new real `Immediate` of a handler by a virtual one, and returns whether it does. */
export const adoptImmediate = (actor: Actor, immediate: object): boolean => {
  if (actor.service === undefined || actor.isReal || actor.environment.isLegacy) return false
  const callback: Function = Reflect.get(immediate, "_onImmediate")
  const release = actor.environment.holdStep()
  let isHeld = true
  Object.defineProperty(immediate, "_onImmediate", {
    get: () => (...args: Array<unknown>) => new VirtualTimer(actor, () => callback.apply(immediate, args), undefined),
    // Node resets the callback when the immediate has run or is cleared.
    set: () => {
      if (isHeld) release()
      isHeld = false
    },
  })
  return true
}
