/**
 * Recognises model errors, and wraps any other exception in one.
 *
 * @module
 */
import { Data } from "effect"
import * as callErrors from "./call-errors.ts"
import * as definitionErrors from "./definition-errors.ts"
import { describeCall, type FailedCall, type Located } from "./model-call.ts"
import * as processErrors from "./process-errors.ts"
import { show } from "./values/show.ts"

/**
 * An action, a property or a refinement mapping threw an exception.
 *
 * @category Errors
 */
export class FunctionThrew extends Data.TaggedError("FunctionThrew")<
  FailedCall & Located & {
    readonly cause: unknown
  }
> {
  override get message(): string {
    const reason = this.cause instanceof Error ? this.cause.message : show(this.cause)
    // A model error comes from the library, so do not say that the user's function threw it.
    return isModelError(this.cause)
      ? `${describeCall(this.asked)}: ${reason}`
      : `${describeCall(this.asked)} threw: ${reason}`
  }
}

const modelErrors = { ...callErrors, ...definitionErrors, ...processErrors, FunctionThrew }

/**
 * Any error in a model, raised when the model is defined or while it is explored.
 *
 * @category Errors
 */
export type ModelError = InstanceType<(typeof modelErrors)[keyof typeof modelErrors]>

/** `Data.TaggedError` sets the name on the prototype to the tag, which may differ from the name of the class. */
const tags: ReadonlySet<unknown> = new Set(Object.values(modelErrors).map(({ prototype }) => prototype.name))

/**
 * Tests whether a thrown value is a {@link ModelError}, including one from another copy of the library.
 *
 * @example
 * ```ts
 * import { InvalidDefinition, isModelError } from "touchstone"
 *
 * isModelError(new InvalidDefinition({ reason: "a name is used twice" })) // => true
 * isModelError(new Error("a name is used twice")) // => false
 * ```
 *
 * @category Errors
 */
export const isModelError = (thrown: unknown): thrown is ModelError =>
  thrown instanceof Error && "_tag" in thrown && tags.has(thrown._tag)
