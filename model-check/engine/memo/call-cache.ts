/**
 * Memoised calls: a user's function with its arguments bound, evaluated once per distinct sequence of reads.
 *
 * The result is looked up in the call's decision tree. On a miss, the function runs and the tree learns the new path. A
 * function that reads too much to benefit from its tree is evaluated *directly* from then on.
 *
 * @module
 */
import type { DependentParameters } from "../../../src/model/actions/action.ts"
import { callbackCalls } from "../../../src/model/caught-error.ts"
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
import { type HandlerMemo, lendHandlerMemo } from "../../../src/model/reduction/handler-memo.ts"
import type { Trace } from "../../../src/model/trace.ts"
import { isMutationError, userLocationOf } from "../../../src/model/user-code.ts"
import { assertInvariant } from "../assert-invariant.ts"
import { LimitReached } from "../memory.ts"
import { Slice } from "../slice.ts"
import type { InsertionOrders } from "../state/insertion-orders.ts"
import { type Layout, OutsideDomain } from "../state/layout.ts"
import { holdsInstance, isUnchanged } from "../state/snapshot.ts"
import type { SymmetricNames } from "../state/symmetric-names.ts"
import {
  ALL_TREES_BYTES,
  ALL_TREES_SHARE,
  FEW_BYTES,
  FEW_FULL_PATHS,
  LONG_PATH,
  LONG_PATHS,
  MAX_MISS_RATE,
  MAX_TREE_BYTES,
  TREE_ALLOWANCE,
  YOUNG_PATHS,
} from "../thresholds.ts"
import { ArgumentTracker } from "./argument-tracking.ts"
import { DecisionTrees, Inconsistent } from "./decision-tree.ts"
import { OrderAudit } from "./order-audit.ts"
import { ComparedWhole, InvalidLookup, Recorder } from "./recorder.ts"
import { ReorderedCall } from "./reordered-call.ts"
import { Undeclared } from "./views.ts"

/** The number of initial calls per function that are repeated immediately, as a purity check. */
const PURITY_CHECKS = 8
/**
 * After the purity checks, a cheaper audit repeats calls and compares only their results. It repeats the first
 * `DENSE_AUDIT` calls of each function.
 */
const DENSE_AUDIT = 2_000
/**
 * After that, the audit repeats one call in this many. The number is prime, so that the sample does not always hit the
 * same instance.
 */
const AUDIT_INTERVAL = 61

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

/** Decodes a result into its writes to a state. The kind distinguishes results with the same writes. */
export interface ResultDecoder {
  readonly layout: Layout
  readonly kind: (result: number) => number
  readonly writes: (result: number) => ReadonlyArray<number>
}

/** Actions or properties, by name. */
export type Parameterised = { readonly [name: string]: { readonly parameters: DependentParameters } }

/** Verifies results before they are memoised. */
export interface Prover {
  readonly names: SymmetricNames
  /** Registers a call before it is first evaluated. */
  add(memoized: MemoizedCall): void
  /**
   * Checks the instances that may never be evaluated. Call it once the parameters are bound.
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
interface FunctionStats {
  /** The number of calls repeated as a purity check. */
  purityChecks: number
  /** The number of results that were computed, not looked up. */
  computed: number
  hasRead: boolean
  /** The names of state objects that the function received but did not read, from the first call that had any. */
  unread: string | undefined
}

/** One user's function with its arguments bound. */
export interface MemoizedCall {
  readonly callee: ModelCall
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
  /** Whether it only repeats another memoised call, and so needs no order audit. */
  readonly isDerived?: boolean | undefined
  /** Shared by all memoised calls of the same function. */
  readonly stats: FunctionStats
  /** Whether its arguments hold an instance of a class. */
  readonly hasInstances: boolean
  /** Set when the tree is abandoned in favour of direct evaluation. The tree then stays empty. */
  direct: boolean
  /** The number of learned paths that read the whole state, and so cannot be reused for another state. */
  fullPaths: number
  /**
   * The unit of work in which the call was last evaluated directly, and its result there. A unit that is restarted
   * after a pause reuses that result.
   */
  lastUnit: number
  lastResult: number
}

/** The result and the read log of one call. */
interface Run {
  readonly result: number
  readonly log: ReadonlyArray<number>
}

const partsOf = (names: ReadonlyMap<number, string>): string => [...new Set(names.values())].join(" or ")

/** The context in which a model's functions are called. */
export interface CallContext {
  /** The time slice that limits the calls. */
  readonly slice?: Slice
  /** Called before each call of a user's function. If it returns a function, that is called afterwards. */
  readonly onCall?: ((callee: ModelCall, caller: CallCache) => void) | undefined
  /** Whether the model is the abstract model of a refinement. */
  readonly isAbstract?: boolean
  /** For an abstract model: the insertion orders of the model that refines it, since a mapping carries them over. */
  readonly refinedBy?: InsertionOrders
  /** Builds the trace to the current state or step, for errors: see {@link CallCache.about}. */
  readonly trace?: (state: number, instance: number) => Trace
}

/** Calls the functions of a model, and memoises their results. */
export class CallCache {
  readonly layout: Layout
  readonly recorder: Recorder
  readonly trees: DecisionTrees
  readonly orderAudit: OrderAudit
  /** The time slice that limits the calls. */
  readonly slice: Slice
  /** Optionally verifies results. It must be set before the first call. */
  prover: Prover | undefined
  /** Receives the reads of every call, including direct ones. The soundness of `obsolete-readers.ts` depends on that. */
  onReads: ((callee: ModelCall, log: ReadonlyArray<number>) => void) | undefined
  /** The memo of a system's handler results, if there is one. Audits of purity and of insertion order bypass it. */
  handlers: HandlerMemo | undefined
  /** Calls of the user's functions. */
  userCalls = 0
  /** The function that was called last. */
  running: ModelCall | undefined
  /** The number of states evaluated so far; set by the search. */
  states = 0
  /**
   * Set during the first call that reaches a milestone, which makes the cache repeat that call as a purity check. One
   * action runs all handlers of a system, so checking only the action's first calls would miss most handlers.
   */
  isNovel = false

  readonly #context: CallContext
  /** By the kind and name of the function. */
  readonly #stats = new Map<string, FunctionStats>()
  /** The trees that have learned reads which only a trial of the order audit has made. */
  readonly #extended = new Set<number>()
  #state = -1
  #instance = 0

  constructor(layout: Layout, context: CallContext = {}) {
    this.layout = layout
    this.slice = context.slice ?? new Slice()
    this.#context = context
    this.recorder = new Recorder(layout)
    this.trees = new DecisionTrees(layout, this.recorder)
    this.orderAudit = new OrderAudit(layout.orders)
  }

  /** Whether the current call is a trial of the order audit. Trials must not affect the report. */
  get isTrial(): boolean {
    return this.layout.orders.reordered !== undefined
  }

  /** The call context for an abstract model that this model refines. */
  onBehalf(): CallContext {
    return {
      ...this.#context,
      slice: this.slice,
      trace: () => this.trace(),
      isAbstract: true,
      refinedBy: this.layout.orders,
    }
  }

  /** Whether this cache belongs to the abstract model of a refinement. */
  get isAbstract(): boolean {
    return this.#context.isAbstract === true
  }

  /**
   * Sets the state or step that errors in subsequent calls refer to.
   *
   * @param state - the number of the state, or -1 for an initial state.
   * @param instance - the instance that steps from the state, or -1 for the state itself. For an initial state, its
   * index.
   */
  about(state: number, instance: number): void {
    this.#state = state
    this.#instance = instance
  }

  /** The current state or step: see {@link about}. */
  get subject(): readonly [state: number, instance: number] {
    return [this.#state, this.#instance]
  }

  /** The trace to the current state or step. */
  trace(): Trace {
    // The error of a trial is discarded, and building a trace would load other states.
    return (this.isTrial ? undefined : this.#context.trace?.(this.#state, this.#instance)) ?? { steps: [] }
  }

  /** If a property has never read any part of the state: the names of the state objects that it received. */
  blind(property: string): string | undefined {
    const stats = this.#stats.get(`property ${property}`)
    return stats?.hasRead === false ? stats.unread : undefined
  }

  /** Creates a memoised call. Its `compute` must call the user's function through {@link run}. */
  add(
    definition: Omit<
      MemoizedCall,
      "tree" | "stats" | "hasInstances" | "direct" | "fullPaths" | "lastUnit" | "lastResult"
    >,
  ): MemoizedCall {
    const { compute, callee, example, isDerived, isPartial, part, decoder, show, steps } = definition
    const name = `${callee.kind} ${callee.name}`
    const stats = this.#stats.get(name) ?? { purityChecks: 0, computed: 0, hasRead: false, unread: undefined }
    this.#stats.set(name, stats)
    // A single object literal gives all calls the same hidden class.
    const memoized: MemoizedCall = {
      callee,
      tree: this.trees.add(),
      steps,
      compute,
      show,
      part,
      example,
      decoder,
      isPartial,
      isDerived,
      stats,
      hasInstances: holdsInstance(callee.parameters),
      direct: false,
      fullPaths: 0,
      lastUnit: -1,
      lastResult: -1,
    }
    this.prover?.add(memoized)
    return memoized
  }

  /**
   * Evaluates a call on a state. Within a unit of work, a direct call must be evaluated on only one state.
   *
   * @throws `Paused` when the function would have to be called, and the slice is over.
   */
  evaluate(memoized: MemoizedCall, words: Int32Array, base: number): number {
    const known = memoized.direct ? this.#cachedResult(memoized) : this.trees.walk(memoized.tree, words, base)
    if (known >= 0) return known
    this.slice.beforeCall()
    this.recorder.load(0, words, base)
    return this.#compute(memoized)
  }

  /** Like {@link evaluate}, for a call that reads the states before and after a step. */
  evaluateStep(
    memoized: MemoizedCall,
    before: Int32Array,
    beforeBase: number,
    after: Int32Array,
    afterBase: number,
  ): number {
    const known = memoized.direct
      ? this.#cachedResult(memoized)
      : this.trees.walkStep(memoized.tree, before, beforeBase, after, afterBase)
    if (known >= 0) return known
    this.slice.beforeCall()
    this.recorder.load(0, before, beforeBase)
    this.recorder.load(1, after, afterBase)
    return this.#compute(memoized)
  }

  /**
   * Re-evaluates a call on an earlier state, ignoring the time slice. If the function runs, its reads are logged. The
   * run is not counted in `userCalls`, which would otherwise depend on when reports are requested.
   */
  recall(memoized: MemoizedCall, words: Int32Array, base: number): number {
    const known = memoized.direct ? -1 : this.trees.walk(memoized.tree, words, base)
    if (known >= 0) return known
    const { userCalls } = this
    this.recorder.load(0, words, base)
    const result = this.#run(memoized)
    this.userCalls = userCalls
    return result
  }

  /**
   * Runs the function again on a state whose result is memoised.
   *
   * @throws {@link ImpureFunction} if the result differs.
   */
  crossCheck(memoized: MemoizedCall, words: Int32Array, base: number): void {
    // A direct call has no stored result to compare with, and a call on a step would need a second state.
    if (memoized.direct || memoized.steps) return
    const known = this.trees.walk(memoized.tree, words, base)
    // The tree has not learned this state's path, for example because it was emptied.
    if (known < 0) return
    this.recorder.load(0, words, base)
    const result = this.#unmemoized(() => this.#run(memoized))
    if (result !== known) throw this.#impure(memoized, known, result)
  }

  /** Calls a user's function, and converts any exception into a typed error that names the function. */
  run<A>(callee: ModelCall, call: () => A): A {
    this.running = callee
    // A trial is invisible to counters and observers, and its caller handles its errors.
    if (this.isTrial) return call()
    this.userCalls++
    const onReturn: unknown = this.#context.onCall?.(callee, this)
    const outer = lendHandlerMemo(this.handlers)
    try {
      return call()
    } catch (cause) {
      throw this.error(callee, cause)
    } finally {
      lendHandlerMemo(outer)
      if (typeof onReturn === "function") onReturn()
    }
  }

  /** Converts an exception from a user's function into a typed error. */
  error(callee: ModelCall, cause: unknown): unknown {
    // A memory limit is no fault of the function, and must reach the search unchanged.
    if (cause instanceof LimitReached || PASS_THROUGH_ERRORS.some((error) => cause instanceof error)) return cause
    if (cause instanceof BindingFailed) return cause.reason
    if (cause instanceof Unowned) return new InvalidDefinition({ reason: cause.message })
    if (cause instanceof ViewMismatch) {
      return new UnsoundView({ asked: callee, reason: cause.message, trace: this.trace() })
    }
    // The invalid value was either looked up in a set or bag, or written. The message says which.
    const isSought = cause instanceof InvalidLookup
    const reason = isSought ? cause.reason : cause
    const place = userLocationOf(cause)
    const at = place === undefined ? {} : { at: place }
    if (reason instanceof OutsideDomain) {
      const { slot, value } = reason
      const expected = slot.expected(value)
      return new ValueOutsideDomain({
        asked: callee,
        variable: slot.name,
        value,
        isSought,
        expected,
        ...at,
        trace: this.trace(),
      })
    }
    if (reason instanceof UnencodableValue) {
      const { reason: why, value, variable } = reason
      return new UnencodableValue({
        value,
        ...(why !== undefined && { reason: why }),
        ...(variable !== undefined && { variable }),
        asked: callee,
        isSought,
        ...at,
        trace: this.trace(),
      })
    }
    if (cause instanceof Undeclared) {
      const { known, variable } = cause
      return new UndeclaredRead({ asked: callee, variable, known, ...at, trace: this.trace() })
    }
    if (cause instanceof ComparedWhole) {
      const { kind, variable } = cause
      const members = kind === "set" ? `new Set(s.${variable})` : `[...s.${variable}]`
      const reason =
        `as a whole, but a ${kind} in the state never equals another value; compare its members: ${members}`
      return new NeverEqual({ asked: callee, variable, reason, ...at, trace: this.trace() })
    }
    if (isMutationError(cause)) {
      return new InputMutated({ asked: callee, reason: cause.message, ...at, trace: this.trace() })
    }
    return new FunctionThrew({ asked: callee, cause, ...at, trace: this.trace() })
  }

  /** The result of a direct evaluation in the current unit of work, or -1. */
  #cachedResult({ lastResult, lastUnit }: MemoizedCall): number {
    return this.slice.isCurrent(lastUnit) ? lastResult : -1
  }

  #cacheResult(memoized: MemoizedCall, result: number): number {
    memoized.lastUnit = this.slice.unit
    memoized.lastResult = result
    return result
  }

  /** Handles a miss: evaluates the call, and repeats a sample of the calls to detect an impure function. */
  #compute(memoized: MemoizedCall): number {
    this.isNovel = false
    const callbacks = callbackCalls()
    const { purityChecks } = memoized.stats
    const result = this.#evaluate(memoized)
    // No repeat is needed if the purity check has just run, and an aborted call has no final result to compare.
    if (memoized.stats.purityChecks > purityChecks || memoized.isPartial?.(result) === true) return result
    if (!this.isNovel && !this.#isAuditDue(memoized, callbackCalls() > callbacks)) return result
    const again = this.#unmemoized(() => this.#run(memoized))
    if (again !== result) throw this.#impure(memoized, result, again)
    return result
  }

  /**
   * Whether to repeat this call. The shipped configurations, for which `orders.isOn` is false, are exempt because a
   * test audits them instead.
   */
  #isAuditDue({ stats }: MemoizedCall, hasRunCallback: boolean): boolean {
    return this.layout.orders.isOn &&
      (++stats.computed <= DENSE_AUDIT || hasRunCallback || stats.computed % AUDIT_INTERVAL === 0)
  }

  /** Runs the function, has the tree learn the result, and abandons the tree if it has become too costly. */
  #evaluate(memoized: MemoizedCall): number {
    if (memoized.direct) {
      const result = this.prover?.evaluate(memoized) ?? this.call(memoized)
      // Direct calls are in the hot loop, so they skip the order audit unless the state holds a collection or an order
      // varies.
      return this.#cacheResult(memoized, this.layout.orders.isWatching ? this.#audited(memoized, result) : result)
    }
    const { stats } = memoized
    const checked = stats.purityChecks < PURITY_CHECKS ? this.#unmemoized(() => this.#checkPurity(memoized)) : undefined
    if (checked !== undefined && memoized.isPartial?.(checked) !== true) stats.purityChecks++
    // A prover must evaluate the call even after a purity check, because the tree also has to learn the proof's reads.
    const result = this.#audited(memoized, this.prover?.evaluate(memoized) ?? checked ?? this.#run(memoized))
    if (this.recorder.log.length > 0) stats.hasRead = true
    try {
      this.trees.learn(memoized.tree, result, memoized.steps)
    } catch (cause) {
      if (cause instanceof Inconsistent) throw this.#impure(memoized, result, result)
      throw cause
    }
    const { fieldCount, slots } = this.layout
    // The log has two entries per read. A path that reads every field can match no other state.
    if (!memoized.steps && this.recorder.log.length >= 2 * Math.max(fieldCount, slots.length)) memoized.fullPaths++
    if (this.#shouldAbandon(memoized)) {
      memoized.direct = true
      this.trees.forget(memoized.tree)
      // The tree has just lost this result, which a restarted unit of work would need again.
      this.#cacheResult(memoized, result)
    }
    return result
  }

  /**
   * Submits the call that was just logged to the order audit, and adds the reads of its trials to the log.
   *
   * @returns the result, or a partial one if a trial was cut short.
   * @throws OrderDependent
   */
  #audited(memoized: MemoizedCall, result: number): number {
    const { layout, recorder } = this
    const { callee, direct, isDerived, isPartial, steps, tree } = memoized
    let partial: number | undefined
    let further: ReadonlyArray<number> = []
    // A derived call repeats one that is audited itself, and an aborted call has no result to compare.
    if (isDerived !== true && isPartial?.(result) !== true && this.orderAudit.isDue()) {
      const call = new ReorderedCall(layout, recorder, callee, result, () => {
        const again = this.call(memoized)
        if (isPartial?.(again) !== true) return again
        // In this order the function reads an argument on which its group differs. That is no order dependence, but the
        // group must be split, so the partial result replaces the original one.
        partial = again
        return result
      })
      this.orderAudit.check(call)
      further = call.finish()
    }
    // A direct call has no tree that would have to learn the reads of the trials.
    if (direct) return partial ?? result
    if (further.length > 0) this.#extended.add(tree)
    if (this.#extended.has(tree)) {
      // Different calls get different trials, so they may add different reads. To stay consistent with the tree, the
      // log starts with the reads that the tree already makes in this state.
      recorder.replay([...this.trees.path(tree, steps), ...recorder.log.filter((_, at) => at % 2 === 0), ...further])
    }
    return partial ?? result
  }

  /**
   * Calls a function twice. The second call receives one placeholder for all state objects that the first did not read.
   *
   * @throws {@link ImpureFunction} if the results differ, or {@link NeverEqual} if only the placeholder makes them
   * differ.
   */
  #checkPurity(memoized: MemoizedCall): number {
    assertInvariant(this.recorder.given === undefined, "purity checks are not nested")
    const tracker = this.recorder.given = new ArgumentTracker()
    const isLike = (one: Run, other: Run) => one.result === other.result && one.log.join() === other.log.join()
    try {
      const first = this.#logged(memoized)
      if (tracker.unread.size > 0) memoized.stats.unread ??= partsOf(tracker.unread)
      let replaced = tracker.unread
      // The checker accesses a written object more often while its value is new, so the access indices of the first
      // call may differ from those of later calls.
      for (let tries = 0; tries < 2; tries++) {
        replaced = tracker.replaced = tracker.unread
        const second = this.#runReplaced(memoized, tracker)
        if (second !== undefined && isLike(first, second)) return first.result
        // The runs differ. A run without placeholders shows whether the placeholders or impurity are the cause.
        tracker.replaced = new Map()
        const third = second !== undefined && replaced.size === 0 ? second : this.#logged(memoized)
        if (!isLike(first, third)) throw this.#impure(memoized, first.result, third.result)
      }
      const reason = "with ===, which is always false for two objects in the state; " +
        "compare their contents, for example with isDeepStrictEqual from node:util"
      throw new NeverEqual({ asked: memoized.callee, variable: partsOf(replaced), reason, trace: this.trace() })
    } finally {
      this.recorder.given = undefined
    }
  }

  /** Runs an audit with the handler memo disabled, so that every handler is really called. */
  #unmemoized(audit: () => number): number {
    const { handlers } = this
    this.handlers = undefined
    try {
      return audit()
    } finally {
      this.handlers = handlers
    }
  }

  /** Calls the function with placeholders. Returns undefined if they make it throw. */
  #runReplaced(memoized: MemoizedCall, { replaced }: ArgumentTracker): Run | undefined {
    try {
      return this.#logged(memoized)
    } catch (cause) {
      // Without placeholders, the error is the function's own.
      if (replaced.size === 0 || cause instanceof LimitReached) throw cause
      return undefined
    }
  }

  /** Whether a tree costs more than it saves. The recorder's log must still hold the path that it has just learned. */
  #shouldAbandon({ tree, fullPaths }: MemoizedCall): boolean {
    // Most states have added a path that reads the whole state, and such a path is never reused.
    if (fullPaths > FEW_FULL_PATHS && fullPaths > MAX_MISS_RATE * this.states) return true
    const bytes = this.trees.bytesOf(tree)
    if (bytes > MAX_TREE_BYTES) return true
    const paths = this.trees.paths(tree)
    // The tree has served a good share of the states, so it pays for its memory.
    if (paths <= MAX_MISS_RATE * this.states) return false
    // From here on, the tree misses in most states. It survives only while it is small, since its first paths are all
    // misses even if they recur later.
    if (bytes > FEW_BYTES || (paths > LONG_PATHS && this.recorder.log.length > 2 * LONG_PATH)) return true
    if (paths <= YOUNG_PATHS && bytes <= TREE_ALLOWANCE) return false
    const allowed = Math.max(ALL_TREES_BYTES, TREE_ALLOWANCE * this.trees.count)
    const maxBytes = Math.min(allowed, ALL_TREES_SHARE * this.layout.memory.limit)
    // All trees together exceed their budget, and this one takes more than an equal share of it.
    return this.trees.bytes > maxBytes && bytes * this.trees.count > maxBytes
  }

  /**
   * Runs the function, and repeats the run if it both searched a set and discovered a new element. Otherwise the log
   * would lack the read of that element, which the search did not examine.
   */
  #run(memoized: MemoizedCall): number {
    for (;;) {
      const fields = this.layout.fieldCount
      const result = this.call(memoized)
      const { log } = this.recorder
      // A negative read is the mark of a search.
      if (fields === this.layout.fieldCount || !log.some((read, at) => at % 2 === 0 && read < 0)) return result
    }
  }

  /** Like `#run`, but also returns a copy of the log. */
  #logged(memoized: MemoizedCall): Run {
    return { result: this.#run(memoized), log: [...this.recorder.log] }
  }

  /** Calls the function once, on the recorder's views. */
  call(memoized: MemoizedCall): number {
    // The reads of a direct call are needed only for `onReads`, and to check class instances and insertion orders.
    const isLogged = this.layout.holdsInstances || this.layout.orders.isWatching || this.onReads !== undefined
    this.recorder.begin(!memoized.direct || isLogged || this.recorder.shown !== undefined)
    const result = memoized.compute()
    this.onReads?.(memoized.callee, this.recorder.log)
    // The function may have caught these errors and returned normally.
    if (this.layout.memory.exceeded) throw new LimitReached()
    if (this.recorder.compared !== undefined) throw this.error(memoized.callee, this.recorder.compared)
    // Snapshots are frozen, except for class instances, so only those can have been mutated.
    if (this.layout.holdsInstances || memoized.hasInstances) this.#verify(memoized.callee)
    return result
  }

  /** Checks that the function did not mutate the class instances that it received. They cannot be frozen. */
  #verify(callee: ModelCall): void {
    const changed = this.recorder.changed()
    const parameter = Object.keys(callee.parameters).find((name) => !isUnchanged(callee.parameters[name]))
    const name = changed ?? (parameter === undefined ? undefined : `its parameter ${parameter}`)
    if (name === undefined) return
    const reason = `a class instance in ${name} was modified`
    throw new InputMutated({ asked: callee, reason, trace: this.trace() })
  }

  #impure(memoized: MemoizedCall, first: number, second: number): ImpureFunction {
    return new ImpureFunction({
      asked: memoized.callee,
      first: memoized.show(first),
      second: first === second ? "the same after different reads" : memoized.show(second),
      trace: this.trace(),
    })
  }
}
