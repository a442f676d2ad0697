/**
 * The call cache: runs a user's function, with its arguments bound, once per distinct sequence of reads.
 *
 * The result is looked up in the call's decision tree. On a miss, the function runs and the tree learns the new path. A
 * function that reads too much to benefit from its tree is evaluated *directly* from then on.
 *
 * @module
 */
import { callbackCalls } from "../../../src/model/caught-error.ts"
import { InputMutated, type ModelCall } from "../../../src/model/errors.ts"
import { type HandlerMemo, lendHandlerMemo } from "../../../src/model/reduction/handler-memo.ts"
import type { Trace } from "../../../src/model/trace.ts"
import { LimitReached } from "../memory.ts"
import { Slice } from "../slice.ts"
import type { InsertionOrders } from "../state/insertion-orders.ts"
import type { Layout } from "../state/layout.ts"
import { holdsInstance, isUnchanged } from "../state/snapshot.ts"
import { impurityError, modelErrorOf } from "./call-errors.ts"
import { DecisionTrees, Inconsistent } from "./decision-tree.ts"
import { type Effort, IdentityAudit } from "./identity-audit.ts"
import type { FunctionStats, MemoizedCall, Prover } from "./memoized-call.ts"
import { OrderAudit } from "./order-audit.ts"
import { checkPurity } from "./purity-check.ts"
import { RecordedCall } from "./recorded-call.ts"
import { Recorder } from "./recorder.ts"
import { shouldAbandon } from "./tree-budget.ts"

/** The number of initial calls per function that are repeated immediately, as a purity check. */
const PURITY_CHECKS = 8
/**
 * After the purity checks, a cheaper audit repeats calls and compares only their results. It repeats this many of each
 * function's first calls.
 */
const DENSE_AUDIT = 2_000
/**
 * After a function's first `DENSE_AUDIT` calls, the purity audit repeats one call in this many. The number is prime, so
 * that the sample does not always hit the same action instance.
 */
const AUDIT_INTERVAL = 61
/**
 * The identity audit detects functions that distinguish equal objects by reference. It makes *trials*: it repeats a
 * call with equal objects shared or copied. Each function's first `THOROUGH_AUDIT` calls get every kind of trial. Later
 * calls get at most one trial, unless they seem to take a new branch.
 */
const THOROUGH_AUDIT = 128
/**
 * A function's first `FIRST_READS` reads of each slot (a part of the state that is read as a whole) suggest that it
 * takes a new branch. A call that makes such a read gets every kind of trial of the identity audit.
 */
const FIRST_READS = 8
/**
 * Limits the cost of the identity audit. The purity audit repeats sampled calls anyway, and one *trial* (a repetition
 * with altered arguments) can replace that repetition at no extra cost. If the order audit has already made a trial, an
 * identity trial is an extra call. Among a function's first `DENSE_AUDIT` calls, only one in this many gets that extra
 * call.
 */
const COSTLY_TRIAL_INTERVAL = 8

const isSampled = (call: number): boolean => call <= DENSE_AUDIT || call % AUDIT_INTERVAL === 0

/** The context in which a model's functions are called. */
export interface CallContext {
  /** The time slice that limits the calls. */
  readonly slice?: Slice
  /**
   * Called before each call of a user's function. If the hook returns a function, that function is called when the
   * user's function has finished.
   */
  readonly onCall?: ((callee: ModelCall, caller: CallCache) => void) | undefined
  /** Whether the model is the abstract model of a refinement. */
  readonly isAbstract?: boolean
  /**
   * For an abstract model: the insertion orders of the concrete model. Both models share them, because the refinement
   * mapping copies values from concrete states into abstract states.
   */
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
  readonly identityAudit: IdentityAudit
  /** The time slice that limits the calls. */
  readonly slice: Slice
  /**
   * Verifies results before they are memoised, for example that they respect symmetry. It is optional, and must be set
   * before the first call.
   */
  prover: Prover | undefined
  /**
   * Receives the reads of every call, including calls that have no decision tree. `obsolete-readers.ts` would be
   * unsound if it missed any.
   */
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
   * Set if the current call is the first to reach some milestone (a coverage goal of the model). The cache then repeats
   * the call as a purity check. Checking only the first calls of each action is not enough: one action runs all
   * handlers of a system, and its first calls miss most of them.
   */
  isNovel = false

  readonly #context: CallContext
  /** The statistics of each function, keyed by its kind and name. */
  readonly #stats = new Map<string, FunctionStats>()
  /**
   * The decision trees that have learned extra reads from an audit's trial (a repetition of a call with altered
   * arguments). The original call did not make these reads.
   */
  readonly #extended = new Set<number>()
  /** Whether the current call is in the sample that the audits examine. */
  #isSampled = false
  /** Whether an audit has repeated the current call, and every repetition has returned the original result. */
  #isReproduced = false
  #state = -1
  #instance = 0

  constructor(layout: Layout, context: CallContext = {}) {
    this.layout = layout
    this.slice = context.slice ?? new Slice()
    this.#context = context
    this.recorder = new Recorder(layout)
    this.trees = new DecisionTrees(layout, this.recorder)
    this.orderAudit = new OrderAudit(layout.orders)
    this.identityAudit = new IdentityAudit(layout.orders, layout.memory, this.isAbstract)
  }

  /**
   * Whether the current call is a *trial*: a repetition with altered arguments, made by an audit. Trials must not
   * affect the report.
   */
  get isTrial(): boolean {
    return this.layout.orders.reordered !== undefined
  }

  /** Whether the audits need the reads of the current call, even if the call has no decision tree. */
  get isAuditing(): boolean {
    return this.#isSampled || this.layout.orders.isWatching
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
   * @param instance - the action instance of the step out of that state, or -1 to refer to the state itself. If `state`
   * is -1, this is the index of the initial state.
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
    // An audit's trial gets an empty trace. Its errors are discarded anyway, and building a trace would load other
    // states into the recorder.
    return (this.isTrial ? undefined : this.#context.trace?.(this.#state, this.#instance)) ?? { steps: [] }
  }

  /**
   * Detects a property that has never read the state. For such a property, returns the names of the parts of the state
   * that it received without reading them. Returns undefined for a property that has read something.
   */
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
    const stats = this.#stats.get(name) ??
      { purityChecks: 0, computed: 0, slotReads: undefined, hasRead: false, unread: undefined }
    this.#stats.set(name, stats)
    // Create every call with this one object literal, so that V8 gives them all the same hidden class.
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
   * Evaluates a call on a state. A call without a decision tree caches its result for the current unit of work (see
   * `slice.ts`). Within one unit, such a call must therefore be evaluated on only one state.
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
   * @throws ImpureFunction if the result differs.
   */
  crossCheck(memoized: MemoizedCall, words: Int32Array, base: number): void {
    // A direct call has no decision tree, and so no stored result to compare with. A call on a step would need a second
    // state.
    if (memoized.direct || memoized.steps) return
    const known = this.trees.walk(memoized.tree, words, base)
    // The tree has not learned this state's path, for example because it was emptied.
    if (known < 0) return
    this.recorder.load(0, words, base)
    const result = this.#unmemoized(() => this.#run(memoized))
    if (result !== known) throw impurityError(memoized, known, result, this.trace())
  }

  /** Calls a user's function, and converts any exception into a typed error that names the function. */
  run<A>(callee: ModelCall, call: () => A): A {
    this.running = callee
    // An audit's trial (a repetition with altered arguments) is not counted or reported to `onCall`. The audit handles
    // the trial's errors.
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
    return modelErrorOf(callee, cause, () => this.trace())
  }

  /**
   * Discards the result that a call without a decision tree has cached for the current unit of work (see `slice.ts`).
   * The call can then be evaluated on another state.
   */
  forgetLastResult(memoized: MemoizedCall): void {
    memoized.lastUnit = -1
  }

  /** For a call without a decision tree: the result that it has cached in the current unit of work, or -1. */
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
    const { constants, isOn, isReview } = this.layout.orders
    if (!isOn || isReview || !isSampled(memoized.stats.computed + 1)) return this.#computeChecked(memoized)
    // Save the current watch mode, because a call of an abstract model can be nested in a call of the concrete model.
    const outer = constants.watching
    constants.watch("call")
    this.#isSampled = true
    try {
      return this.#computeChecked(memoized)
    } finally {
      this.#isSampled = false
      constants.watch(outer)
    }
  }

  /** Evaluates a call, and repeats it as a purity check if that is due. */
  #computeChecked(memoized: MemoizedCall): number {
    this.isNovel = this.#isReproduced = false
    const callbacks = callbackCalls()
    const { purityChecks } = memoized.stats
    const result = this.#evaluateAndLearn(memoized)
    // No repeat is needed if the purity check has just run, and an aborted call has no final result to compare.
    if (memoized.stats.purityChecks > purityChecks || memoized.isPartial?.(result) === true) return result
    if (!this.isNovel && !this.#isAuditDue(memoized, callbackCalls() > callbacks)) return result
    // Skip the repetition if the audits' trials have already reproduced the result. Also skip it in a review
    // (`check/order-review.ts`), which reruns a search that has already repeated this call. Count the skipped
    // repetition all the same: a review measures its progress through the original search by the number of calls.
    if (this.#isReproduced || this.layout.orders.isReview) return this.run(memoized.callee, () => result)
    const again = this.#unmemoized(() => this.#run(memoized))
    if (again !== result) throw impurityError(memoized, result, again, this.trace())
    return result
  }

  /**
   * Whether to repeat this call to detect impurity. The calls of shipped configurations (`orders.isOn` is false) are
   * never repeated here, because the test suite audits them.
   */
  #isAuditDue({ stats }: MemoizedCall, hasRunCallback: boolean): boolean {
    return this.layout.orders.isOn &&
      (isSampled(++stats.computed) || hasRunCallback)
  }

  /** Runs the function, has the tree learn the result, and abandons the tree if it has become too costly. */
  #evaluateAndLearn(memoized: MemoizedCall): number {
    if (memoized.direct) {
      const result = this.prover?.evaluate(memoized) ?? this.call(memoized)
      // Calls without a decision tree are in the hot loop, so normally only a sample of them is audited. All of them
      // are audited once the state holds a collection, or once a value has been seen with different insertion orders.
      return this.#cacheResult(memoized, this.isAuditing ? this.#audited(memoized, result) : result)
    }
    const { stats } = memoized
    const checked = stats.purityChecks < PURITY_CHECKS ? this.#checkPurity(memoized) : undefined
    if (checked !== undefined && memoized.isPartial?.(checked) !== true) stats.purityChecks++
    // A prover must evaluate the call even if the purity check has just done so. The prover may read further fields to
    // verify the result, and the tree has to learn those reads too.
    const result = this.#audited(memoized, this.prover?.evaluate(memoized) ?? checked ?? this.#run(memoized))
    if (this.recorder.log.length > 0) stats.hasRead = true
    try {
      this.trees.learn(memoized.tree, result, memoized.steps)
    } catch (cause) {
      if (cause instanceof Inconsistent) throw impurityError(memoized, result, result, this.trace())
      throw cause
    }
    const { fieldCount, memory, slots } = this.layout
    // The log has two entries per read.
    const pathLength = this.recorder.log.length / 2
    // Count the tree paths that read every field. Such a path matches no other state, so memoising it gains nothing.
    if (!memoized.steps && pathLength >= Math.max(fieldCount, slots.length)) memoized.fullPaths++
    if (shouldAbandon(memoized, this.trees, { states: this.states, pathLength, memoryLimit: memory.limit })) {
      memoized.direct = true
      this.trees.forget(memoized.tree)
      // The abandoned tree no longer holds this result. Cache it, because a pause would restart the current unit of
      // work, which would then need the result again.
      this.#cacheResult(memoized, result)
    }
    return result
  }

  /**
   * Checks that the call that was just logged depends on neither insertion order nor object identity. The two audits
   * make *trials*, which repeat the call with altered arguments. The reads of the trials are added to the log.
   *
   * @returns the call's result, or the result of a trial that was aborted (see `MemoizedCall.isPartial`).
   * @throws OrderDependent
   */
  #audited(memoized: MemoizedCall, result: number): number {
    const { layout, recorder } = this
    const { direct, isDerived, isPartial, steps, tree } = memoized
    let partial: number | undefined
    let further: ReadonlyArray<number> = []
    // Skip a derived call: it only repeats the work of another call, which is audited itself. Also skip an aborted
    // call, which has no result to compare.
    const isAudited = isDerived !== true && isPartial?.(result) !== true
    const needsOrders = isAudited && this.orderAudit.isDue()
    const isNew = isAudited && layout.orders.isOn && (this.#readsNewSlot(memoized) || this.isNovel)
    const needsIdentities = isNew || (isAudited && (this.#isSampled || layout.orders.hasNegativeZero))
    if (needsOrders || needsIdentities) {
      let [trials, agreeing] = [0, 0]
      const repeat = (): number => {
        trials++
        const again = this.call(memoized)
        if (again === result) agreeing++
        return again
      }
      if (needsOrders) {
        const call = new RecordedCall(layout, recorder, memoized, result, repeat)
        this.orderAudit.check(call)
        further = call.finish()
        partial = call.partial
      }
      const effort = needsIdentities ? this.#effortFor(memoized, isNew, trials > 0) : "none"
      if (effort !== "none" || layout.orders.hasNegativeZero) {
        const call = new RecordedCall(layout, recorder, memoized, result, repeat)
        this.identityAudit.check(call, effort, (again) => this.#hasSameEffect(memoized, result, again))
        further = [...further, ...call.finish()]
        partial ??= call.partial
      }
      this.#isReproduced = trials > 0 && agreeing === trials
    }
    // A direct call has no tree that would have to learn the reads of the trials.
    if (direct) return partial ?? result
    if (further.length > 0) this.#extended.add(tree)
    if (this.#extended.has(tree)) {
      // The audits' trials differ from call to call, so they may add different reads. A tree needs a consistent order
      // of reads, so the log starts with the reads that the tree already makes in this state.
      recorder.replay([...this.trees.path(tree, steps), ...recorder.log.filter((_, at) => at % 2 === 0), ...further])
    }
    return partial ?? result
  }

  /**
   * Guesses whether the logged call has taken a new branch. It counts the function's reads of each slot (a part of the
   * state that is read as a whole). It returns true if the call has read a slot that the function had read fewer than
   * `FIRST_READS` times.
   */
  #readsNewSlot({ stats }: MemoizedCall): boolean {
    const { slotOf, slots } = this.layout
    const { log } = this.recorder
    const reads = stats.slotReads ??= new Uint8Array(slots.length)
    let isNew = false
    for (let at = 0; at < log.length; at += 2) {
      if (log[at] < 0 || reads[slotOf[log[at] >> 1]] === FIRST_READS) continue
      reads[slotOf[log[at] >> 1]]++
      isNew = true
    }
    return isNew
  }

  /**
   * Decides how many trials (repetitions with equal objects shared or copied) the identity audit makes for the current
   * call.
   *
   * @param isNew - whether the call seems to take a branch, or run a handler, that earlier calls have not.
   * @param isRepeated - whether the order audit has made a trial.
   */
  #effortFor({ stats: { computed } }: MemoizedCall, isNew: boolean, isRepeated: boolean): Effort {
    if (this.layout.orders.isReview) return "none"
    if (isNew || computed < THOROUGH_AUDIT) return "all"
    // After the first `DENSE_AUDIT` calls, the sample is so sparse that every sampled call can get a trial.
    const isDue = this.#isSampled && (!isRepeated || computed > DENSE_AUDIT || computed % COSTLY_TRIAL_INTERVAL === 0)
    return isDue ? "one" : "none"
  }

  /**
   * Whether an audit's repetition of a call, which returned `again`, has the same effect as the original `result`.
   * Writes that leave a field unchanged are ignored. Models often use `!==` only to skip such a write, and that use of
   * object identity is harmless.
   */
  #hasSameEffect({ decoder }: MemoizedCall, result: number, again: unknown): boolean {
    if (again === result) return true
    if (typeof again !== "number" || decoder?.layout !== this.layout) return false
    const { log } = this.recorder
    // The result is memoised for all states that agree on the fields that were read. So a write is known to change
    // nothing only if the call has read the same value from that field.
    const isIdle = (field: number, number: number) =>
      log.some((read, at) => at % 2 === 0 && read === 2 * field && log[at + 1] === number)
    const effectOf = (result: number): string =>
      decoder.writes(result).filter((_, at, writes) => !isIdle(writes[at & ~1], writes[at | 1])).join()
    const effect = effectOf(result)
    if (effectOf(again) !== effect) return false
    return decoder.kind(again) === decoder.kind(result) || (effect === "" && decoder.ignoresStutters === true)
  }

  #checkPurity(memoized: MemoizedCall): number {
    return this.#unmemoized(() => checkPurity(memoized, this.recorder, () => this.#run(memoized), () => this.trace()))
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

  /**
   * Runs the function, and returns its result. If a run both searches a set and discovers a new element, the function
   * runs again. The first search did not examine the new element, so its read log is incomplete.
   */
  #run(memoized: MemoizedCall): number {
    for (;;) {
      const fields = this.layout.fieldCount
      const result = this.call(memoized)
      const { log } = this.recorder
      // A negative entry in the read log marks a search through a set.
      if (fields === this.layout.fieldCount || !log.some((read, at) => at % 2 === 0 && read < 0)) return result
    }
  }

  /** Calls the function once, on the recorder's proxies of the loaded states. */
  call(memoized: MemoizedCall): number {
    // A call without a decision tree logs its reads only if something needs them: `onReads`, an audit, or the check for
    // mutated class instances.
    const isLogged = this.layout.holdsInstances || this.isAuditing || this.onReads !== undefined
    this.recorder.begin(!memoized.direct || isLogged || this.recorder.shown !== undefined)
    if (this.#isSampled) this.layout.orders.constants.beginRun()
    const result = memoized.compute()
    this.onReads?.(memoized.callee, this.recorder.log)
    // Rethrow the errors that the engine raised during the call, since the user's function may have caught them.
    if (this.layout.memory.exceeded) throw new LimitReached()
    if (this.recorder.compared !== undefined) throw this.error(memoized.callee, this.recorder.compared)
    // The values that the function received are frozen, except for class instances. So only those can have been
    // mutated.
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
}
