/**
 * Chooses the calls that are audited for purity, insertion order and object identity, and counts those that are left out.
 *
 * An audit repeats a call, so auditing all calls would multiply the cost of a search. The *sample* of a function is its
 * first calls, its first calls that use an object, and a few of the rest. These sizes decide what is detected, so they
 * are not in `thresholds.ts`.
 *
 * @module
 */
import { callbackCalls } from "../../../src/model/caught-error.ts"
import { isObject } from "../../../src/model/values/plain.ts"
import { assertInvariant } from "../assert-invariant.ts"
import { type Constants, givenArguments } from "../state/constants.ts"
import type { InsertionOrders } from "../state/insertion-orders.ts"
import type { DecisionTrees } from "./decision-tree.ts"
import { IdentityAudit } from "./identity-audit.ts"
import type { MemoizedCall } from "./memoized-call.ts"
import { OrderAudit } from "./order-audit.ts"
import { type Caller, RecordedCall } from "./recorded-call.ts"

/** The sample has this many of a function's first calls, and as many of its first calls that use an object. */
const FIRST_CALLS = 2_000
/**
 * The sample has this many further calls that use an object, for all functions together. A small model is then audited
 * completely, even if one function makes most of its calls.
 */
const SPARE_CALLS = 2 ** 13
/** The sample has one in this many of the later calls. It is prime, so as not to hit the same action instance each time. */
const INTERVAL = 61
/**
 * A function's first `FIRST_READS` reads of each slot suggest that it takes a new branch. Such a call gets the trials of
 * the identity audit even if it is not in the sample.
 */
const FIRST_READS = 8

/** The parts of a call cache that the audits use. */
interface AuditedCaller extends Caller {
  readonly trees: DecisionTrees
  readonly isAbstract: boolean
}

/** Audits the calls of one model. Its state describes the call between {@link begin} and {@link end}. */
export class CallAuditor {
  readonly order: OrderAudit
  readonly identity: IdentityAudit
  /** Whether the call is in the sample. */
  isSampled = false
  /**
   * Set if the call is the first to reach some milestone, and so is audited. The first calls of each action are not
   * enough: one action runs all handlers of a system, and its first calls miss most of them.
   */
  isNovel = false
  /** Whether the call has had trials, and all have returned its result. That shows as much as a repetition would. */
  isReproduced = false

  readonly #caller: AuditedCaller
  readonly #orders: InsertionOrders
  /** The decision trees that have learned reads which only a trial has made. */
  readonly #extended = new Set<number>()
  /** The counts of callback calls and of received objects before the call. */
  #callbacks = 0
  #objects = 0
  #spareCalls = SPARE_CALLS
  /** The watch to restore after the call: an abstract model's call can be nested in a concrete one's. */
  #outer: Constants["watching"]

  constructor(caller: AuditedCaller) {
    const { isAbstract, layout, recorder } = this.#caller = caller
    this.#orders = layout.orders
    this.order = new OrderAudit(layout.orders)
    this.identity = new IdentityAudit(layout, recorder, isAbstract)
  }

  /** Whether the audits need the reads of the call, even if it has no decision tree. */
  get needsReads(): boolean {
    return this.isSampled || this.#orders.isWatching
  }

  /** Starts a call. */
  begin({ stats }: MemoizedCall): void {
    this.isNovel = this.isReproduced = false
    if (!this.#orders.isOn) return
    this.#callbacks = callbackCalls()
    this.#objects = this.#caller.recorder.objects
    // A review repeats a search that has already audited its sample.
    if (!this.#orders.isReview && this.#isInSample(stats.computed + 1)) this.#sample()
  }

  /** Ends a call, even one that has thrown. */
  end({ stats }: MemoizedCall): void {
    if (!this.isSampled) return
    const { constants } = this.#orders
    this.identity.compareElementsWithConstants(this.#objects)
    // The trials of earlier calls lacked a constant that this call has revealed.
    if (constants.isLate) stats.skipped.identity++
    this.isSampled = false
    constants.watch(this.#outer)
  }

  #isInSample(call: number): boolean {
    return call <= FIRST_CALLS || call % INTERVAL === 0 || this.#orders.auditsAll
  }

  #sample(): void {
    const { constants } = this.#orders
    this.#outer = constants.watching
    constants.watch("call")
    this.isSampled = true
  }

  /**
   * Adds a call that has just run to the sample, if it is among the first of its function to use an object. Returns
   * whether it has been added. The function must then run again, because its reads and writes were not watched.
   */
  samplesLate(memoized: MemoizedCall, result: number): boolean {
    const { isOn, isReview } = this.#orders
    if (!isOn || isReview || !isAudited(memoized, result) || !this.#usesObjects(memoized, result)) return false
    const isFirst = ++memoized.stats.objectCalls <= FIRST_CALLS
    if (this.isSampled) return false
    const isDue = isFirst || this.isNovel || this.#spareCalls-- > 0
    if (isDue) this.#sample()
    else memoized.stats.skipped.identity++
    return isDue
  }

  /**
   * Whether object identity can matter to the call, because it has received an object that may have an equal copy; or
   * to later calls, because it has written an object, which may be a constant.
   */
  #usesObjects({ callee, decoder, hasObjectArguments }: MemoizedCall, result: number): boolean {
    const { layout, recorder } = this.#caller
    if (recorder.objects > this.#objects) return true
    // An argument is either a copy of the model's own object, or an element of a set.
    if (hasObjectArguments && (recorder.hasEqualElements.length > 0 || givenArguments.has(callee.parameters))) {
      return true
    }
    // The result of a refinement mapping is written to the abstract state, where identities mean nothing.
    if (decoder?.layout !== layout) return false
    const writes = decoder.writes(result)
    for (let at = 0; at < writes.length; at += 2) {
      const [field, number] = [writes[at], writes[at + 1]]
      // The field of an element holds its count, and 0 removes it.
      const isWritten = layout.isValue(field)
        ? recorder.isObject(field, layout.value(field, number))
        : number !== 0 && isObject(layout.elementOf(field))
      if (isWritten) return true
    }
    return false
  }

  /** Counts the call, and returns whether to repeat it as a test of purity. */
  isRepetitionDue({ isDerived, stats }: MemoizedCall): boolean {
    if (this.isNovel) return true
    if (!this.#orders.isOn) return false
    if (this.#isInSample(++stats.computed) || callbackCalls() > this.#callbacks) return true
    if (!this.isSampled && !this.isReproduced && !this.#orders.isReview && isDerived !== true) stats.skipped.purity++
    return false
  }

  /**
   * Tests that the call that was just logged depends on neither insertion order nor object identity. The reads of the
   * trials are added to the log.
   *
   * @returns the call's result, or the result of a trial that was aborted (see `MemoizedCall.isPartial`).
   * @throws OrderDependent
   */
  audit(memoized: MemoizedCall, result: number): number {
    const { direct, steps, tree } = memoized
    // Without a decision tree, a call is logged only on demand.
    if (!this.#orders.isOn || (direct && !this.needsReads)) return result
    const tried = isAudited(memoized, result) ? this.#try(memoized, result) : undefined
    if (direct) return tried?.partial ?? result
    const further = tried?.further ?? []
    if (further.length > 0) this.#extended.add(tree)
    if (this.#extended.has(tree)) {
      // The trials differ from call to call, so they may add different reads. A tree needs a consistent order of reads,
      // so the log starts with the reads that the tree already makes in this state.
      const { recorder, trees } = this.#caller
      recorder.replay([...trees.path(tree, steps), ...recorder.log.filter((_, at) => at % 2 === 0), ...further])
    }
    return tried?.partial ?? result
  }

  /** Makes the trials that are due, if any. */
  #try(memoized: MemoizedCall, result: number): RecordedCall | undefined {
    const { hasNegativeZero, isReview } = this.#orders
    assertInvariant(this.#orders.reordered === undefined, "a trial is not audited itself")
    const needsOrders = this.order.isDue()
    const needsObjects = !isReview && (this.#readsNewSlot(memoized) || this.isNovel || this.isSampled)
    if (!needsOrders && !needsObjects && !hasNegativeZero) return undefined
    const call = new RecordedCall(this.#caller, memoized, result)
    const { skipped } = memoized.stats
    if (needsOrders && !this.order.check(call)) skipped.order++
    call.restoreLog()
    if (needsObjects || hasNegativeZero) this.identity.check(call, needsObjects, skipped)
    call.restoreLog()
    this.isReproduced = call.isReproduced
    return call
  }

  /** Counts the logged reads of each slot, and returns whether one is among the function's `FIRST_READS` of its slot. */
  #readsNewSlot({ stats }: MemoizedCall): boolean {
    const { layout: { slotOf, slots }, recorder: { log } } = this.#caller
    const reads = stats.slotReads ??= new Uint8Array(slots.length)
    let isNew = false
    for (let at = 0; at < log.length; at += 2) {
      // A negative entry ends a search, and reads no field.
      if (log[at] < 0 || reads[slotOf[log[at] >> 1]] === FIRST_READS) continue
      reads[slotOf[log[at] >> 1]]++
      isNew = true
    }
    return isNew
  }
}

/** A derived call repeats the work of another, which is audited itself. An aborted call has no result to compare. */
const isAudited = ({ isDerived, isPartial }: MemoizedCall, result: number): boolean =>
  isDerived !== true && isPartial?.(result) !== true
