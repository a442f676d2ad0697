/**
 * Independent copies of one object, as in the histories of `jepsen.independent`.
 *
 * @module
 */
import { Schema } from "effect"
import { InvalidDefinition } from "../../model/errors.ts"
import { encode } from "../../model/values/encoding.ts"
import { isSameInOrder } from "../../model/values/insertion-order.ts"
import { show } from "../../model/values/show.ts"
import { aliasingOf } from "../aliasing.ts"
import { isBuiltIn, markBuiltIn } from "../built-in.ts"
import { asCollection, collectionOf } from "../collections.ts"
import { compactFormOf, hasCompactForm, withCompactForm } from "../compact-form.ts"
import { dependsOnOrder, type GuardedObject } from "../guarded-object.ts"
import { QueryChangesState } from "../object-errors.ts"
import { type OperationSchemas, operationSchemasOf, withOperationSchemas } from "../operation-schemas.ts"
import { callPurely, type Method, type Outcome } from "../pure-call.ts"
import { registersOf, withRegisters } from "../registers.ts"
import type { NondeterministicObject, SequentialObject } from "../sequential-object.ts"

/**
 * An operation with the name of the {@link independentObjects | independent object} that it targets.
 *
 * @category Combining specifications
 */
export type OnObject<Operation> = Operation & { readonly object: string }

/**
 * The states of the {@link independentObjects} that have been changed, by name.
 *
 * @category Combining specifications
 */
export type ObjectStates<S> = { readonly [object: string]: S }

/** Without a name, all operations would share one copy. A user's object has no Schemas that would reject them. */
const nameIn = (operation: OnObject<unknown>): string => {
  const { object } = operation
  if (object !== undefined && typeof object !== "object") return object
  const reason = `an operation of independentObjects needs a name in its field object, but is ${show(operation)}`
  throw new InvalidDefinition({ reason })
}

const withObjectField = (schemas: OperationSchemas): OperationSchemas => ({
  ...schemas,
  operations: Object.fromEntries(
    Object.entries(schemas.operations)
      .map(([tag, { fields }]) => [tag, Schema.Struct({ ...fields, object: Schema.Unknown })]),
  ),
})

/**
 * Lifts a specification to any number of independent copies, like `jepsen.independent`. Each operation names its copy
 * in the field `object`, and each copy's history is checked separately.
 *
 * @param one - the specification of one copy.
 *
 * @example
 * ```ts
 * import { operationsOf, independentObjects, judge } from "touchstone/oracle"
 * import { register } from "touchstone"
 *
 * const operations = operationsOf([
 *   { process: "a", _tag: "Invoked", operation: { _tag: "Write", value: 1, object: "x" } },
 *   { process: "a", _tag: "Ok", result: { _tag: "WriteOk" } },
 *   { process: "b", _tag: "Invoked", operation: { _tag: "Read", object: "y" } },
 *   { process: "b", _tag: "Ok", result: { _tag: "ReadOk", value: 0 } },
 * ])
 * judge(independentObjects(register(0)), operations).verdict // => "consistent"
 * ```
 *
 * @category Combining specifications
 */
export const independentObjects = <S, Operation, Result>(
  one: SequentialObject<S, Operation, Result> | NondeterministicObject<S, Operation, Result>,
):
  | SequentialObject<ObjectStates<S>, OnObject<Operation>, Result>
  | NondeterministicObject<ObjectStates<S>, OnObject<Operation>, Result> =>
{
  const isTrusted = isBuiltIn(one)
  /** A query that has reordered the initial state. It may add no entry, so that order is lost and must not matter. */
  let reordering: Operation | undefined
  const isInitial = (state: S, operation: Operation): boolean => {
    if (encode(state) !== encode(one.initial)) return false
    if (isTrusted) return true
    const isInOrder = isSameInOrder(state, one.initial)
    if (one.isQuery?.(operation) !== true) return isInOrder && aliasingOf(state) === aliasingOf(one.initial)
    if (!isInOrder) reordering = operation
    return true
  }
  const stateOf = (states: ObjectStates<S>, operation: OnObject<Operation>): S =>
    Object.hasOwn(states, nameIn(operation)) ? states[operation.object] : one.initial
  const call = <A extends Outcome>(
    method: Method,
    of: (state: S, operation: Operation) => A,
    state: S,
    operation: Operation,
  ): A => {
    // The initial state is shared by all objects and is no part of `states`, so a search cannot protect it.
    const needsGuard = !isTrusted && (state === one.initial || reordering !== undefined)
    const outcome = needsGuard ? callPurely(method, of, state, operation) : of(state, operation)
    if (reordering === undefined || !dependsOnOrder(method, of, state, operation, outcome)) return outcome
    throw new QueryChangesState({ operation: reordering })
  }
  /**
   * Adds no entry for an object in its initial state, so that queries leave the combined state unchanged. A blind write of
   * that state removes the entry, since its effect must not depend on whether there was one.
   */
  const withState = (states: ObjectStates<S>, operation: OnObject<Operation>, state: S): ObjectStates<S> => {
    const hasEntry = Object.hasOwn(states, operation.object)
    const mayOmit = !hasEntry || ("apply" in one && one.overwrites?.(operation) === true)
    if (!mayOmit || !isInitial(state, operation)) return { ...states, [operation.object]: state }
    if (!hasEntry) return states
    const { [operation.object]: _, ...others } = states
    return others
  }
  const { isQuery, isRejection, part } = one as typeof one & Pick<GuardedObject, "isRejection">
  const same = {
    initial: {},
    part: (operation: OnObject<Operation>) =>
      part === undefined ? nameIn(operation) : JSON.stringify([nameIn(operation), part(operation)]),
    ...(isQuery !== undefined && { isQuery }),
    ...(isRejection !== undefined && { isRejection }),
  }
  const schemas = operationSchemasOf(one)
  /** Lifts the compact form, the kind of collection and the schemas too. */
  const described = <O extends object>(object: O): O => {
    const collection = collectionOf(one)
    if (collection !== undefined) asCollection(collection, object)
    if (hasCompactForm(one)) withCompactForm(() => independentObjects(compactFormOf(one)), object)
    return schemas === undefined
      ? object
      : withOperationSchemas(withObjectField(schemas), markBuiltIn(object, isTrusted))
  }
  if ("step" in one) {
    const { locked, timed } = one
    return described<NondeterministicObject<ObjectStates<S>, OnObject<Operation>, Result>>({
      ...same,
      ...(locked !== undefined && { locked }),
      ...(timed !== undefined && { timed }),
      step: (states, operation, answer, during) =>
        call("step", (...inputs) => one.step(...inputs, answer, during), stateOf(states, operation), operation)
          .map((state) => withState(states, operation, state)),
    })
  }
  const { isTooLate, overwrites, queued } = one
  const lifted = described<SequentialObject<ObjectStates<S>, OnObject<Operation>, Result>>({
    ...same,
    ...(queued !== undefined && { queued }),
    ...(overwrites !== undefined && { overwrites }),
    ...(isTooLate !== undefined && {
      isTooLate: (states: ObjectStates<S>, operation: OnObject<Operation>, result: Result) =>
        isTooLate(stateOf(states, operation), operation, result),
    }),
    apply: (states, operation) => {
      const [state, result] = call("apply", (...inputs) => one.apply(...inputs), stateOf(states, operation), operation)
      return [withState(states, operation, state), result]
    },
  })
  const registers = registersOf(one)
  return registers === undefined ? lifted : withRegisters({ ...registers, keys: [...registers.keys, "object"] }, lifted)
}
