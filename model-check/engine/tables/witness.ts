/**
 * The *witness* of a split search: repeats some of its calls on whole tables, in the caches of the ordinary search.
 *
 * The split search audits its own calls for purity and insertion order. But `===` reads no field of a row, and a row
 * that a function copies is never seen whole. So the identity audit needs the calls that the ordinary search would have
 * made, and gets the same sample of them:
 *
 * - While the audit still takes every call of a function (see `CallAuditor.auditsEveryCall`), the function is evaluated
 *   in every state. The ordinary decision trees decide whether that needs a call.
 * - After that, it is evaluated in one state in 61.
 * - It is also evaluated where the split search sees it take a new branch.
 *
 * Each of these calls must have the result that the split search has used. For an action, that is the same successor.
 *
 * @module
 */
import type { ModelCall } from "../../../src/model/errors.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { CHANGE, DEPTH, DISABLED, HEADER, NUMBER, STUTTER, TRUE } from "../abi.ts"
import type { Exploration } from "../explore/exploration.ts"
import { INTERVAL } from "../memo/call-auditor.ts"
import type { Reader } from "../memo/decision-tree.ts"
import type { MemoizedCall } from "../memo/memoized-call.ts"
import { SHUFFLE_EVERY } from "../memo/order-audit.ts"
import type { Layout } from "../state/layout.ts"
import { after, type Written } from "../step/outcomes.ts"
import { faulty } from "../step/step-kind.ts"
import { joined, type Part, partsOf } from "./parts.ts"
import type { SplitModel } from "./split-model.ts"

/** A state of the split model, as one value ID or count per field. Fields that were added later are missing. */
type Numbers = Int32Array

/** A miss of the split search stands for many calls of the ordinary one, so it gets this many random orders. */
const SHUFFLES_PER_MISS = 2
/** The estimated size of an entry of a table's cache, without its key, in bytes. */
const ENTRY_BYTES = 60

const nameOf = ({ kind, name }: ModelCall): string => `${kind} ${name}`
const keyOf = ({ callee }: MemoizedCall): string => nameOf(callee) + encode(callee.parameters)

/** The calls that a search still makes in the states that it finds. */
const callsOf = ({ checks: { predicates: { constraint, ends, states } }, transitions }: Exploration) => [
  ...[...states, ...ends, ...transitions.instances].map(({ call }) => call),
  ...constraint ? [constraint] : [],
]

const packed = (layout: Layout, read: (field: number) => number): Int32Array => {
  const words = new Int32Array(layout.stride)
  for (let field = 0; field < layout.fieldCount; field++) layout.set(words, 0, field, read(field))
  return words
}

const numbersOf = ({ fieldCount }: Layout, read: (field: number) => number): Numbers => {
  const numbers = new Int32Array(fieldCount)
  for (let field = 0; field < fieldCount; field++) numbers[field] = read(field)
  return numbers
}

const applied = (writes: Written, before: (field: number) => number): ReadonlyMap<number, number> => {
  const values = new Map<number, number>()
  for (let at = 0; at < writes.length; at += 2) values.set(writes[at], after(before(writes[at]), writes[at + 1]))
  return values
}

/** Audits one split search. */
export class Witness {
  /** The error that a call in the ordinary search has thrown, if one has. Any other error is not the model's. */
  failure: unknown
  readonly #model: SplitModel
  readonly #ordinary: Exploration
  readonly #split: Exploration
  /** The depth below which the ordinary search has expanded every state itself. */
  readonly #expandedDepth: number
  /** For each field of the ordinary layout: the field of the split layout, or for a table the fields of its parts. */
  readonly #sources: Array<ReadonlyArray<number> | undefined> = []
  /** The inverse of `#sources`. */
  readonly #targets: Array<number> = []
  /** For each field of the ordinary layout: its value IDs, by those of its sources. */
  readonly #ids: Array<Map<number | string, number>> = []
  readonly #roots: ReadonlyMap<number, Part>
  /** The calls of the ordinary search, by key and by the corresponding call of the split search. */
  readonly #byKey = new Map<string, MemoizedCall>()
  readonly #indexed = new Set<MemoizedCall>()
  readonly #twins = new Map<MemoizedCall, MemoizedCall | undefined>()
  /** The calls in which the split search has seen a new branch since the last page. */
  readonly #novel: Array<{ call: MemoizedCall; state: Numbers; subject: readonly [number, number] }> = []

  constructor(model: SplitModel, ordinary: Exploration, split: Exploration) {
    this.#model = model
    this.#ordinary = ordinary
    this.#split = split
    this.#expandedDepth = ordinary.counts.depth - 1
    this.#roots = new Map(model.tables.roots.map((root) => [root.slot, root]))
    const { auditor, layout, recorder } = split.calls
    ordinary.transitions.layout.valueField.forEach((field, slot) => {
      const root = this.#roots.get(slot)
      if (field >= 0) this.#pair(field, (root ? partsOf(root) : [{ slot }]).map(({ slot }) => layout.valueField[slot]))
    })
    auditor.order.shuffles = SHUFFLES_PER_MISS
    auditor.onNewBranch = (call) => {
      const state = numbersOf(layout, (field) => recorder.loaded(0, field))
      this.#novel.push({ call, state, subject: split.calls.subject })
    }
  }

  /**
   * Audits the page that the split search has just expanded, and yields after each state that needed a call.
   *
   * @param maxDepth - the depth at which that search expands no state.
   * @throws {@link failure}; LimitReached; any other error if the split search cannot be trusted.
   */
  *auditPage(maxDepth = Infinity): Generator<void, void> {
    const { calls: { layout }, expandedPage } = this.#split
    if (expandedPage === undefined) return
    this.#pairElements()
    for (const { call, state, subject } of this.#novel.splice(0)) {
      if (this.#repeat(call, this.#reader(state), state, subject, true)) yield
    }
    const { auditor } = this.#ordinary.calls
    // Even a function that never sees a table may write a constant, which another then compares with a row.
    const all = callsOf(this.#split).filter((call) => this.#twin(call) !== undefined)
    const usesTable = ({ callee }: MemoizedCall): boolean => this.#model.users.has(nameOf(callee))
    const isYoung = (call: MemoizedCall): boolean => auditor.auditsEveryCall(this.#twin(call)!.stats, usesTable(call))
    let young = all.filter(isYoung)
    const { count, words } = expandedPage
    for (let record = 0; record < count; record++) {
      const at = record * (HEADER + layout.stride)
      const [number, depth] = [words[at + NUMBER], words[at + DEPTH]]
      const isSampled = number % INTERVAL === 0
      const due = isSampled ? all : depth < this.#expandedDepth ? [] : young
      if (due.length === 0 || depth >= maxDepth) continue
      const state = numbersOf(layout, (field) => layout.get(words, at + HEADER, field))
      const reader = this.#reader(state)
      let hasCalled = false
      for (const call of due) if (this.#repeat(call, reader, state, [number, -1], isSampled)) hasCalled = true
      if (!hasCalled) continue
      young = young.filter(isYoung)
      yield
    }
    if (!layout.orders.isOn || layout.orders.isReview) return
    for (const call of all) if (usesTable(call) && !isYoung(call)) call.stats.skipped.identity += count
  }

  /**
   * Makes a call of the split search in the ordinary search, unless that knows its result. Returns whether it did.
   *
   * @param isSampled - whether the call stands for those in the other states, and so needs every audit.
   */
  #repeat(call: MemoizedCall, reader: Reader, state: Numbers, subject: readonly [number, number], isSampled: boolean) {
    const { calls } = this.#ordinary
    const { auditor, layout, userCalls } = calls
    const twin = this.#twin(call)
    if (twin === undefined) return false
    const { paths } = this.#split
    calls.tracer = () => this.#model.joinTrace(paths.to(...subject))
    try {
      if ((!twin.direct && calls.trees.retrace(twin.tree, reader) >= 0) || !this.#isMade(call, state)) return false
      for (let field = 0; field < layout.fieldCount; field++) reader.read(field)
      layout.settle()
      auditor.isForced = isSampled
      // The ordinary search would have tried about this many random orders in the states that this one stands for.
      auditor.order.shuffles = isSampled ? Math.ceil(INTERVAL / SHUFFLE_EVERY) : undefined
      calls.forgetLastResult(twin)
      const result = this.#evaluate(twin, packed(layout, reader.read))
      if (!this.#agrees(call, state, reader, result)) throw new Error("the split model has another result")
      return true
    } finally {
      calls.forgetLastResult(twin)
      calls.tracer = auditor.order.shuffles = undefined
      auditor.isForced = false
      // Like trials, these calls are not counted, since a review of insertion orders makes fewer of them.
      calls.userCalls = userCalls
    }
  }

  #evaluate(twin: MemoizedCall, words: Int32Array): number {
    try {
      return this.#ordinary.calls.evaluate(twin, words, 0)
    } catch (error) {
      throw this.failure = error
    }
  }

  /** Whether a search makes this call in a state that it has found. Elsewhere, the function may throw. */
  #isMade(call: MemoizedCall, state: Numbers): boolean {
    const { checks: { predicates: { constraint, ends } }, transitions: { faults, instances, outcomes } } = this.#split
    const end = ends.find((one) => one.call === call)
    if (end === undefined && call.callee.kind !== "action") return true
    if (constraint !== undefined && this.#resultOf(constraint, state) !== TRUE) return false
    return end === undefined || instances.every((instance) => {
      const outcome = this.#resultOf(instance.call, state)
      if (outcome === DISABLED) return true
      const written = applied(outcomes[outcome], (field) => state[field] ?? 0)
      const kind = written.entries().some(([field, number]) => number !== (state[field] ?? 0)) ? CHANGE : STUTTER
      return ((faults[outcome] ? faulty(kind) : kind) & end.progressKinds) === 0
    })
  }

  /** The result of a call in the split search. */
  #resultOf(call: MemoizedCall, state: Numbers): number {
    const { calls } = this.#split
    const read = (field: number): number => state[field] ?? 0
    const known = call.direct ? -1 : calls.trees.retrace(call.tree, { read, endQuery: () => {} })
    return known >= 0 ? known : calls.recall(call, packed(calls.layout, read), 0)
  }

  /** Whether a call has the result in the split search that it has just had in the ordinary search. */
  #agrees(call: MemoizedCall, state: Numbers, before: Reader, expected: number): boolean {
    const result = this.#resultOf(call, state)
    if (call.callee.kind !== "action" || result === DISABLED || expected === DISABLED) return result === expected
    const [ordinary, split] = [this.#ordinary.transitions, this.#split.transitions]
    if (ordinary.faults[expected] !== split.faults[result]) return false
    this.#pairElements()
    const parts = applied(split.outcomes[result], (field) => state[field] ?? 0)
    const successor = this.#reader(numbersOf(split.layout, (field) => parts.get(field) ?? state[field] ?? 0))
    const wholes = applied(ordinary.outcomes[expected], before.read)
    return [...wholes.keys(), ...parts.keys().map((field) => this.#targets[field])]
      .every((field) => successor.read(field) === (wholes.get(field) ?? before.read(field)))
  }

  /** Reads a state of the split model in the ordinary layout. A table is joined only if it is read. */
  #reader(state: Numbers): Reader {
    const known: Array<number | undefined> = []
    return { read: (field) => known[field] ??= this.#convert(field, state), endQuery: () => {} }
  }

  #convert(field: number, state: Numbers): number {
    const [{ layout }, { layout: split }] = [this.#ordinary.calls, this.#split.calls]
    const sources = this.#sources[field]
    if (sources === undefined) return 0
    if (!layout.isValue(field)) {
      const count = state[sources[0]] ?? 0
      return layout.slots[layout.slotOf[field]].kind === "bag" ? layout.count(field, count) : count
    }
    const key = sources.length === 1 ? state[sources[0]] : sources.map((source) => state[source]).join()
    const ids = this.#ids[field] ??= new Map()
    return ids.getOrInsertComputed(key, () => {
      layout.memory.entry(ids, ENTRY_BYTES + String(key).length)
      const valueOf = ({ slot }: Pick<Part, "slot">) =>
        split.value(split.valueField[slot], state[split.valueField[slot]])
      const slot = layout.slotOf[field]
      const root = this.#roots.get(slot)
      return layout.number(field, root === undefined ? valueOf({ slot }) : joined(root, valueOf))
    })
  }

  #pair(field: number, sources: ReadonlyArray<number>): void {
    this.#sources[field] = sources
    for (const source of sources) this.#targets[source] = field
  }

  /** Gives the ordinary search the elements of sets and bags that the split search has discovered. */
  #pairElements(): void {
    const [{ layout }, { layout: split }] = [this.#ordinary.calls, this.#split.calls]
    for (let field = this.#targets.length; field < split.fieldCount; field++) {
      this.#pair(layout.element(split.slotOf[field], split.elementOf(field)), [field])
    }
  }

  /** The same call in the ordinary search. There is none if that search has decided the call's property. */
  #twin(call: MemoizedCall): MemoizedCall | undefined {
    return this.#twins.getOrInsertComputed(call, () => {
      const key = keyOf(call)
      for (const other of this.#byKey.has(key) ? [] : callsOf(this.#ordinary)) {
        if (!this.#indexed.has(other)) this.#byKey.set(keyOf(other), other)
        this.#indexed.add(other)
      }
      return this.#byKey.get(key)
    })
  }
}
