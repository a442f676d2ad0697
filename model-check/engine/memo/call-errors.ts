/**
 * Converts what goes wrong in a call of a user's function into a typed error that names the function.
 *
 * @module
 */
import {
  FunctionThrew,
  ImpureFunction,
  InputMutated,
  InvalidDefinition,
  LostUpdate,
  MissingVariable,
  type ModelCall,
  NeverEqual,
  NotSymmetric,
  OrderDependent,
  SpreadSequence,
  UndeclaredRead,
  UnencodableValue,
  UnknownVariable,
  UnsoundView,
  ValueOutsideDomain,
} from "../../../src/model/errors.ts"
import { Unowned, ViewMismatch } from "../../../src/model/reduction/counter-scope.ts"
import type { Trace } from "../../../src/model/trace.ts"
import { isMutationError, userLocationOf } from "../../../src/model/user-code.ts"
import { LimitReached } from "../memory.ts"
import { OutsideDomain } from "../state/layout.ts"
import type { MemoizedCall } from "./memoized-call.ts"
import { ComparedWhole, InvalidLookup } from "./recorder.ts"
import { Undeclared } from "./views.ts"

/** Errors that already carry their full context, and are rethrown unchanged. */
const PASS_THROUGH_ERRORS = [
  UnknownVariable,
  MissingVariable,
  LostUpdate,
  SpreadSequence,
  OrderDependent,
  NotSymmetric,
  ImpureFunction,
]

/** Binding a parameter to a newly discovered set element failed. The function being evaluated is not at fault. */
export class BindingFailed extends Error {
  readonly reason: unknown
  constructor(reason: unknown) {
    super()
    this.reason = reason
  }
}

/**
 * The error to report for an exception from a user's function.
 *
 * @param trace - builds the trace to the call's state. It is called only if needed, because it replays a whole path.
 */
export const modelErrorOf = (callee: ModelCall, cause: unknown, trace: () => Trace): unknown => {
  // A memory limit is no fault of the function, and must reach the search unchanged.
  if (cause instanceof LimitReached || PASS_THROUGH_ERRORS.some((error) => cause instanceof error)) return cause
  if (cause instanceof BindingFailed) return cause.reason
  if (cause instanceof Unowned) return new InvalidDefinition({ reason: cause.message })
  if (cause instanceof ViewMismatch) return new UnsoundView({ asked: callee, reason: cause.message, trace: trace() })
  const at = userLocationOf(cause)
  const context = { asked: callee, ...at !== undefined && { at }, trace: trace() }
  // An invalid value was either looked up in a set or bag, or written. The message says which.
  const isSought = cause instanceof InvalidLookup
  const invalid = isSought ? cause.reason : cause
  if (invalid instanceof OutsideDomain) {
    const { slot, value } = invalid
    return new ValueOutsideDomain({ ...context, variable: slot.name, value, isSought, expected: slot.expected(value) })
  }
  if (invalid instanceof UnencodableValue) {
    const { reason, value, variable } = invalid
    const details = { ...reason !== undefined && { reason }, ...variable !== undefined && { variable } }
    return new UnencodableValue({ ...context, ...details, value, isSought })
  }
  if (cause instanceof Undeclared) {
    return new UndeclaredRead({ ...context, variable: cause.variable, known: cause.known })
  }
  if (cause instanceof ComparedWhole) {
    const { kind, variable } = cause
    const members = kind === "set" ? `new Set(s.${variable})` : `[...s.${variable}]`
    const reason = `as a whole, but a ${kind} in the state never equals another value; compare its members: ${members}`
    return new NeverEqual({ ...context, variable, reason })
  }
  if (isMutationError(cause)) return new InputMutated({ ...context, reason: cause.message })
  return new FunctionThrew({ ...context, cause })
}

/**
 * Creates the error for an impure function, given the results of two runs of one call. Pass equal results if the runs
 * differed only in their reads.
 */
export const impurityError = (
  { callee, show }: MemoizedCall,
  first: number,
  second: number,
  trace: Trace,
): ImpureFunction =>
  new ImpureFunction({
    asked: callee,
    first: show(first),
    second: first === second ? "the same after different reads" : show(second),
    trace,
  })
