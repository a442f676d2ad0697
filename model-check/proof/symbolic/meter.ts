/**
 * Dry runs of rewritten code on concrete values. From an unreachable state even correct code may not end, and real code
 * cannot be interrupted. A dry run counts operations, so whether it is cut off does not depend on the machine.
 *
 * @module
 */
import { isDeepStrictEqual } from "node:util"
import type { ProofFocus } from "../../../src/system/proof/language.ts"

/** The number of operations after which a dry run is cut off, by default. */
const MAX_OPERATIONS = 50_000

const CUT_OFF = new Error("a dry run was cut off")

type Assumptions = NonNullable<ProofFocus["assuming"]>

/** The outcome of a dry run. */
interface DryRun {
  operations: number
  /** Whether it took too long, or left the scope of the proof by falsifying an assumption. */
  isCutOff: boolean
}

let current: DryRun & { readonly assuming: Assumptions; readonly limit: number } | undefined

/** Counts operations of the current dry run, if there is one. */
export const spend = (operations: number): void => {
  if (current === undefined) return
  current.operations = Math.min(current.operations + operations, current.limit)
  current.isCutOff ||= current.operations === current.limit
  if (current.isCutOff) throw CUT_OFF
}

/** Calls a function on concrete values. */
export const meteredCall = (callee: Function, self: unknown, args: ReadonlyArray<unknown>): unknown => {
  const result: unknown = Reflect.apply(callee, self, args)
  if (current === undefined) return result
  // The results of a callback that native code calls cannot be observed.
  current.isCutOff ||= current.assuming.some(({ call, returns }) =>
    args.includes(call) || (call === callee && !isDeepStrictEqual(result, returns))
  )
  spend(Array.isArray(result) ? 1 + result.length : 1)
  return result
}

/** Runs rewritten code, to find out whether the real code ends. */
export const dryRun = (body: () => unknown, assuming: Assumptions = [], limit = MAX_OPERATIONS): DryRun => {
  const run = { operations: 0, isCutOff: false, assuming, limit }
  current = run
  try {
    body()
  } catch (error) {
    // A stack overflow ends a recursion that is too deep. The real code reports any other error.
    run.isCutOff ||= error instanceof RangeError && error.message.includes("call stack size")
  } finally {
    current = undefined
  }
  return run
}
