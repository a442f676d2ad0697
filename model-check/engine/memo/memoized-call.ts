/**
 * The memoised call: a user's function with its arguments bound. `call-cache.ts` creates and evaluates these.
 *
 * @module
 */
import type { DependentParameters } from "../../../src/model/actions/action.ts"
import type { ModelCall } from "../../../src/model/errors.ts"
import type { Layout } from "../state/layout.ts"
import type { SymmetricNames } from "../state/symmetric-names.ts"

/**
 * Decodes a result into its writes to a state. `kind` distinguishes results that have the same writes, such as a fault
 * and an ordinary step.
 */
export interface ResultDecoder {
  readonly layout: Layout
  readonly kind: (result: number) => number
  readonly writes: (result: number) => ReadonlyArray<number>
  /** Whether no verdict can tell a step that changes nothing from a disabled one. */
  readonly ignoresStutters?: boolean
}

/** Actions or properties, by name. */
export type Parameterised = { readonly [name: string]: { readonly parameters: DependentParameters } }

/** Verifies results before they are memoised. */
export interface Prover {
  readonly names: SymmetricNames
  /** Registers a call before it is first evaluated. */
  add(call: MemoizedCall): void
  /**
   * Checks that the parameter bindings are closed under permutation, since the search may never evaluate some
   * instances. Call it once the parameters are bound.
   *
   * @throws a ModelError.
   */
  assertClosed(kind: "action" | "property", definitions: Parameterised): void
  /**
   * Evaluates a call on the loaded states, and verifies the result. Unless the call is direct, the recorder's log then
   * holds the reads of both the evaluation and the verification.
   *
   * @throws a ModelError, or `PermutedWitness` when searching for an example.
   */
  evaluate(call: MemoizedCall): number
}

/** Statistics of one function, across all its arguments. */
export interface FunctionStats {
  /** The number of calls repeated as a purity check. */
  purityChecks: number
  /** The number of results that were computed, not looked up. */
  computed: number
  /**
   * For each slot, the number of times that the function's calls have read it, up to a small limit. The identity audit
   * examines the calls that make these first reads.
   */
  slotReads: Uint8Array | undefined
  /** Whether any of its calls has read the state. */
  hasRead: boolean
  /** The names of state objects that the function received but did not read, from the first call that had any. */
  unread: string | undefined
}

/** One user's function with its arguments bound. */
export interface MemoizedCall {
  /** The function and its arguments, as errors name them. */
  readonly callee: ModelCall
  /** The number of its decision tree. */
  readonly tree: number
  /** Whether it reads the states before and after a step. */
  readonly steps: boolean
  /** Runs the function on the recorder's views, and encodes its result as a non-negative integer. */
  readonly compute: () => number
  /** Formats a result for error messages. */
  readonly show: (result: number) => string
  /**
   * Set if several calls each compute one part of a result, such as one variable of a refinement mapping. It names the
   * part, and is the suffix of the callee's name.
   */
  readonly part?: string | undefined
  /** The result that makes a state an example, if the property looks for one. */
  readonly example?: number | undefined
  /** Decodes the results, if they stand for writes to a state. */
  readonly decoder?: ResultDecoder | undefined
  /**
   * Whether a result comes from a call that was aborted before the function returned. Such a call does not count as a
   * purity check.
   */
  readonly isPartial?: ((result: number) => boolean) | undefined
  /** Whether this call only repeats the work of another memoised call. That call is audited, so this one is not. */
  readonly isDerived?: boolean | undefined
  /** Shared by all memoised calls of the same function. */
  readonly stats: FunctionStats
  /** Whether its arguments hold an instance of a class. */
  readonly hasInstances: boolean
  /** Set when the tree is abandoned in favour of direct evaluation. The tree then stays empty. */
  direct: boolean
  /** The number of learned paths that read the whole state, and so cannot be reused for another state. */
  fullPaths: number
  /** The unit of work in which the call was last evaluated directly. */
  lastUnit: number
  /** The result of that evaluation. It is reused if the unit is restarted after a pause. */
  lastResult: number
}
