/**
 * Notices assertions that fail in explored code. One that the code catches, as a retry loop or a web framework does,
 * is no violation, and would otherwise leave no trace.
 *
 * @module
 */
import { AssertionError } from "node:assert"
import { currentActor } from "../base/actor.ts"
import { atPlace, captureStack } from "../base/source-place.ts"
import type { Interception } from "./interception.ts"

const failed = (): void => {
  const actor = currentActor()
  if (!actor?.environment.isScheduling) return
  actor.environment.warn({
    kind: "caughtAssertion",
    target: actor.name,
    message: `an assertion of ${actor.name} fails${atPlace(captureStack())}, but the code catches the error` +
      (actor.environment.kit ? "" : "; use world.fail or the final check"),
  })
}

/**
 * Warns of each place at which an actor's assertion fails. A violation's result leaves these warnings out. The
 * libraries have no hook, so this intercepts something that the constructors of their errors do.
 */
export const interceptAssertions = (interception: Interception): void => {
  interception.redefine(AssertionError.prototype, "generatedMessage", {
    set(this: object, value: unknown): void {
      Object.defineProperty(this, "generatedMessage", { value, configurable: true, enumerable: true, writable: true })
      failed()
    },
  })
  // This is for chai, and so for Vitest. It must add no frame to a stack, since some libraries count frames.
  const { captureStackTrace } = Error
  const capture = (target: object, above?: Function): void => {
    captureStackTrace(target, above ?? capture)
    if (Object(target.constructor).name === "AssertionError" && !(target instanceof AssertionError)) failed()
  }
  interception.replace(Error, "captureStackTrace", capture)
}
