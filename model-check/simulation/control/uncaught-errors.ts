/**
 * Routes the uncaught errors and unhandled rejections of actors to their execution, and away from the test runner.
 *
 * @module
 */
import { currentActor } from "../base/actor.ts"
import { type Interception, realProcess, type Substitute } from "./interception.ts"

const guarded: Substitute = (actor, [callback, ...args], original) =>
  original(typeof callback === "function" ? () => actor.dispatch(() => callback(...args)) : callback)

/** Routes an actor's uncaught errors and unhandled rejections to its execution. */
export const interceptUncaughtErrors = (interception: Interception): void => {
  interception.substitute(process, "nextTick", guarded)
  interception.substitute(globalThis, "queueMicrotask", guarded)
  // Node emits these events in the asynchronous context of the rejected promise, or of the tick that threw.
  interception.guard(realProcess, "emit", (actor, args, original) => {
    const [event, error] = args
    if (event !== "unhandledRejection" && event !== "uncaughtException") return original(...args)
    // Refused I/O may fail a remote or the setup after its execution has ended.
    if (actor !== currentActor() && !actor.environment.hasEscaped) return original(...args)
    actor.environment.threw(actor, error, event === "unhandledRejection" ? "has an unhandled rejection" : "throws")
    return true
  })
}
