/**
 * Routes the uncaught errors and unhandled rejections of actors to their execution, and away from the test runner.
 *
 * @module
 */
import type { Interception, Substitute } from "./interception.ts"

const guarded: Substitute = (actor, [callback, ...args], original) =>
  original(typeof callback === "function" ? () => actor.dispatch(() => callback(...args)) : callback)

export const interceptUncaughtErrors = (interception: Interception): void => {
  interception.substitute(process, "nextTick", guarded)
  interception.substitute(globalThis, "queueMicrotask", guarded)
  // Node emits the event in the asynchronous context of the rejected promise.
  interception.substitute(process, "emit", (actor, args, original) => {
    if (args[0] !== "unhandledRejection") return original(...args)
    actor.environment.threw(actor, args[1], "has an unhandled rejection")
    return true
  })
}
