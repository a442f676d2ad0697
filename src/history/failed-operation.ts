/**
 * Operations that throw. A replica cannot skip a committed operation or stop at it, so the exception becomes its
 * result.
 *
 * @module
 */
import { Schema } from "effect"
import { deepCopy } from "../model/values/copy.ts"
import { isDeeperThan, MAX_MESSAGE_DEPTH } from "../model/values/nesting.ts"
import { showThrown } from "../model/values/show.ts"
import type { SequentialObject } from "./sequential-object.ts"

/** The result of an operation that has thrown, and has had no effect. */
type OperationFailed = { readonly _tag: "OperationFailed"; readonly error: string }

/** The user's test of whether an operation is read-only. */
type ReadTest<Operation> = (operation: Operation) => boolean

/** A `Response` encloses the result. */
const MAX_RESULT_DEPTH = MAX_MESSAGE_DEPTH - 1

const isJson: (value: unknown) => boolean = Schema.is(Schema.Json)

const failed = (error: string): OperationFailed => ({ _tag: "OperationFailed", error })

const validate = (part: string, value: unknown, maxDepth: number): void => {
  if (!isJson(value)) {
    throw new TypeError(
      `the ${part} is not JSON; apply must return no undefined, NaN, Infinity, bigint or class instance`,
    )
  }
  if (maxDepth < Infinity && isDeeperThan(maxDepth, value)) {
    throw new RangeError(`the ${part} is nested more than ${maxDepth} levels deep; apply must return a flatter one`)
  }
}

/**
 * Applies an operation. If it throws, or returns a value that replicas cannot store or send, the state is unchanged and
 * the result is `OperationFailed`.
 *
 * @param maxStateDepth - the nesting limit of the state, if the service serializes it.
 */
export const tryApply = <S, Operation, Result>(
  object: SequentialObject<S, Operation, Result>,
  state: S,
  operation: Operation,
  maxStateDepth: number = Infinity,
): readonly [state: S, result: Result | OperationFailed] => {
  try {
    // The operation stays in the log. If `apply` mutated it there, a lagging replica would receive another one.
    const [after, result] = object.apply(state, deepCopy(operation))
    if (after !== state) validate("new state", after, maxStateDepth)
    validate("result", result, MAX_RESULT_DEPTH)
    return [after, result]
  } catch (error) {
    return [state, failed(showThrown(error))]
  }
}

/** Structural equality of JSON values. It skips shared parts, so a shallow copy of a large state is cheap to compare. */
const isSameJson = (first: unknown, second: unknown): boolean => {
  const pairs: Array<readonly [any, any]> = [[first, second]]
  for (const [one, other] of pairs) {
    if (one === other) continue
    if (typeof one !== "object" || typeof other !== "object" || one === null || other === null) return false
    const keys = Object.keys(one)
    if (Array.isArray(one) !== Array.isArray(other) || keys.length !== Object.keys(other).length) return false
    for (const key of keys) {
      if (!Object.hasOwn(other, key)) return false
      if (one[key] !== other[key]) pairs.push([one[key], other[key]])
    }
  }
  return true
}

/** Whether an operation is served by {@link tryQuery}: the test accepts it, or throws, which that function reports. */
export const isServedAsRead = <Operation>(test: ReadTest<Operation> | undefined, operation: Operation): boolean => {
  try {
    return test?.(operation) === true
  } catch {
    return true
  }
}

/**
 * The result of an operation that is not replicated. It fails if it changes the state, since that change would be lost.
 *
 * @param name - the option that `test` comes from, for error messages.
 */
export const tryQuery = <S, Operation, Result>(
  object: SequentialObject<S, Operation, Result>,
  state: S,
  operation: Operation,
  name: string,
  test: ReadTest<Operation> | undefined,
): Result | OperationFailed => {
  try {
    test?.(operation)
  } catch (error) {
    return failed(`${name} threw ${showThrown(error)}; it must return true or false for every operation`)
  }
  const [after, result] = tryApply(object, state, operation)
  return isSameJson(state, after)
    ? result
    : failed(`${name} accepts an operation that changes the state; it must return false for every write`)
}
