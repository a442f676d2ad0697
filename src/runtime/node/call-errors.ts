/**
 * The errors of an application's calls. Each says whether its operation may take effect all the same, since a retry under
 * a new name would then execute it twice.
 *
 * @module
 */
import { Cause, Effect } from "effect"
import { InvalidDefinition } from "../../model/errors.ts"
import { invalid } from "../../model/validation/definition.ts"
import { showThrown } from "../../model/values/show.ts"
import type { NodeParts } from "./node-parts.ts"

/** Runs code that traverses a caller's value. Schemas and codecs recurse, so the value can exhaust the stack. */
export const traversing = <A>(value: string, traverse: () => A): Effect.Effect<A, InvalidDefinition> =>
  Effect.try({
    try: traverse,
    catch: (thrown) => {
      if (thrown instanceof InvalidDefinition) return thrown
      // A Schema's guard wraps whatever is thrown inside it.
      const cause = thrown instanceof Error && Cause.isCause(thrown.cause) ? Cause.squash(thrown.cause) : thrown
      const isOverflow = cause instanceof RangeError && cause.message.includes("call stack")
      return invalid(isOverflow ? `${value} is cyclic or nested too deeply; send a flatter value` : showThrown(cause))
    },
  })

/** The error of a call whose operation has started. */
export const inDoubt = ({ reason }: { readonly reason: string }): InvalidDefinition =>
  new InvalidDefinition({ reason, mayTakeEffect: true })

/**
 * Completes the errors of a call that are not {@link inDoubt}. They have rejected the operation, unless its instance has
 * ended: then nothing records what became of it, or of an earlier attempt.
 */
export const statingEffect =
  (node: NodeParts | undefined, instance: string) => <A, E>(call: Effect.Effect<A, E | InvalidDefinition>) =>
    Effect.mapError(call, (error) =>
      error instanceof InvalidDefinition && error.mayTakeEffect === undefined
        ? new InvalidDefinition({ reason: error.reason, mayTakeEffect: node?.ended.has(instance) ?? false })
        : error)
