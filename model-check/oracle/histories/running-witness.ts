/**
 * Online linearizability checking for many clients, on one built-in register, key or counter.
 *
 * It keeps a single witness of the events so far. Most responses fit into that witness as it is. For any other, the deciders
 * order a segment at its end again, and then longer ones. So no event is ever left unchecked, and only the whole history
 * refutes.
 *
 * To bound its memory, it forgets the witness up to an *anchor*: an operation whose result shows the state. From then on, a
 * violation must show in the results after that anchor, on whichever side of it the overlapping updates took effect, or else
 * there is no verdict.
 *
 * @module
 */
import { isBuiltIn } from "../../../src/history/built-in.ts"
import { operationSchemasOf, withOperationSchemas } from "../../../src/history/operation-schemas.ts"
import { type Registers, registersOf, withRegisters } from "../../../src/history/registers.ts"
import type { SequentialObject } from "../../../src/history/sequential-object.ts"
import { nextStates } from "../../../src/history/transitions.ts"
import { criterionOf, type JudgedObject } from "./consistency.ts"
import { countAfter, isCounter, withMonotonicity } from "./deciders/counters.ts"
import { decide } from "./deciders/plan.ts"
import type { HistoryVerdict } from "./history-verdict.ts"
import {
  answerOf,
  completedAt,
  type HistoryEvent,
  inInvocationOrder,
  isCompleted,
  type OperationOutcome,
  type Operations,
  type RecordedOperation,
} from "./recorded-operation.ts"

/** The length of the witness at which its first half may be forgotten. */
const KEPT = 4_096
/** The first segment starts this many operations before the earliest place of the new one. Each further one is longer. */
const [MARGIN, GROWTH] = [8, 4]
/** A search of a segment may ask this often for each operation whether it has time. A longer one may be easier to order. */
const PATIENCE = 32
/** The memory limit of a search. */
const BYTES = 2 ** 30

type Specification = SequentialObject<any, any, any>

/** Whether a {@link RunningWitness} suits an object: its results show its state, so a wrong guess shows soon. */
export const hasAnchors = (object: JudgedObject): object is Specification =>
  isBuiltIn(object) && (registersOf(object) !== undefined || isCounter(object))

/** The same built-in object with another initial state. */
const startingIn = (object: Specification, initial: unknown): Specification => {
  const copy = withOperationSchemas(operationSchemasOf(object)!, { ...object, initial })
  const registers = registersOf(object)
  if (registers === undefined) return copy
  const valueOf = (operation: object): unknown => object.apply(initial, { ...operation, _tag: registers.read })[1].value
  return withRegisters({ ...registers, initial: valueOf }, copy)
}

/** The same operation at the same times, as another update whose result says nothing. */
const retagged = (one: RecordedOperation<any, any>, _tag: string, fields?: object): RecordedOperation<any, any> => ({
  ...one,
  operation: { ...one.operation, ...fields, _tag },
  outcome: one.outcome._tag === "Ok" ? { ...one.outcome, result: { _tag: `${_tag}Ok` } } : one.outcome,
})

/** An operation on a register, in a form that leaves the same value but does not depend on the previous one. */
const blindly = ({ compareAndSet, read, write }: Registers, one: RecordedOperation<any, any>): Operations => {
  const { value, written } = Object(answerOf(one)?.result)
  if (one.operation._tag === read) return [retagged(one, write, { value })]
  if (one.operation._tag !== compareAndSet || !isCompleted(one)) return [one]
  return written ? [retagged(one, write)] : []
}

/** What an operation adds to a counter. */
const amountOf = (operation: any): number => operation._tag === "Read" ? 0 : operation.amount

/** A number's absolute value, or `Infinity` if a sum with it may be rounded. */
const magnitudeOf = (number: unknown): number => Number.isInteger(number) ? Math.abs(number as number) : Infinity

/** An operation, whose outcome is `Unknown` until it returns. */
interface Call extends RecordedOperation<any, any> {
  outcome: OperationOutcome<any>
  /** If it is in the witness, or in its forgotten part: the state in which it takes effect. */
  before?: { readonly state: unknown } | undefined
}

/** An event of the operation with this ID. */
export interface CallEvent {
  readonly _tag: HistoryEvent["_tag"]
  readonly id: number
  readonly operation: unknown
  readonly result: unknown
}

/** A linearization of one partition, which is repaired as events arrive. */
export class RunningWitness {
  readonly #object: Specification
  readonly #maxLength: number
  /** By ID: the operations that have no outcome yet. */
  readonly #running = new Map<number, Call>()
  /** The updates that may still take effect and are not in the witness: those that are running, and those that timed out. */
  readonly #unused = { running: new Set<Call>(), lost: new Set<Call>() }
  #order: Array<Call> = []
  /** The state at the end of the order. */
  #state: unknown
  /** The last operation that was forgotten, and the earlier ones that may really have followed it. */
  #forgotten: { readonly anchor: Call; readonly unsettled: ReadonlyArray<Call> } | undefined
  #forgetAt = KEPT
  /** Of a counter: a bound on every sum of its initial value and its amounts. */
  #magnitude: number
  #time = 0

  /** @param maxLength - beyond this length, the witness is cut even where that may cost a later verdict. */
  constructor(object: Specification, initial: unknown, maxLength: number) {
    this.#object = object
    this.#state = initial
    this.#maxLength = maxLength
    this.#magnitude = magnitudeOf(initial)
  }

  /** @returns whether the history is still linearizable; `undefined` if that cannot be decided. */
  take({ _tag, id, operation, result }: CallEvent): boolean | undefined {
    const at = this.#time++
    if (_tag === "Invoked") {
      // The times order the operations of a process too, since no two are equal.
      const call: Call = { process: `${id}`, operation, invoked: at, outcome: { _tag: "Unknown" }, before: undefined }
      this.#running.set(id, call)
      this.#magnitude += magnitudeOf(amountOf(operation))
      if (!this.#isQuery(call)) this.#unused.running.add(call)
      return true
    }
    const call = this.#running.get(id)!
    this.#running.delete(id)
    const isUnused = this.#unused.running.delete(call)
    if (_tag === "Unknown") {
      if (isUnused) this.#unused.lost.add(call)
      return true
    }
    call.outcome = _tag === "Ok" ? { _tag, result, at } : { _tag, at }
    const fits = call.before === undefined
      ? _tag === "Failed" || this.#insertQuery(call) || this.#append(call)
      : _tag === "Ok" && this.#matches(call, call.before.state)
    const isConsistent = fits || this.#repair(call)
    if (isConsistent === true && this.#order.length >= this.#forgetAt) this.#forget()
    return isConsistent
  }

  #isQuery({ operation }: Call): boolean {
    return this.#object.isQuery?.(operation) === true
  }

  #matches(call: Call, state: unknown): boolean {
    return nextStates(this.#object, state, call.operation, answerOf(call)).length > 0
  }

  /** The state before the operation at this index of the order, or at its end. */
  #stateAt(index: number): unknown {
    return index < this.#order.length ? this.#order[index].before!.state : this.#state
  }

  /** The first index at which real time allows an operation. */
  #earliestPlace({ invoked }: Call): number {
    return this.#order.findLastIndex((other) => completedAt(other) < invoked) + 1
  }

  #push(call: Call): void {
    call.before = { state: this.#state }
    this.#state = this.#object.apply(this.#state, call.operation)[0]
    this.#order.push(call)
    this.#unused.running.delete(call)
    this.#unused.lost.delete(call)
  }

  /** Puts a query at the first place at which it matches, which leaves the later ones the most freedom. */
  #insertQuery(query: Call): boolean {
    if (!this.#isQuery(query)) return false
    const first = this.#earliestPlace(query)
    for (let index = first; index <= this.#order.length; index++) {
      const state = this.#stateAt(index)
      if ((index > first && state === this.#stateAt(index - 1)) || !this.#matches(query, state)) continue
      query.before = { state }
      this.#order.splice(index, 0, query)
      return true
    }
    return false
  }

  /** Puts an operation at the end: directly, after one running update, or after the oldest few. */
  #append(call: Call): boolean {
    const after = (state: unknown, { operation }: Call): unknown => this.#object.apply(state, operation)[0]
    const updatesBefore = (): ReadonlyArray<Call> | undefined => {
      if (this.#matches(call, this.#state)) return []
      const running = [...this.#unused.running]
      const one = running.find((update) => this.#matches(call, after(this.#state, update)))
      if (one !== undefined) return [one]
      let state = this.#state
      const last = running.findIndex((update) => this.#matches(call, state = after(state, update)))
      return last < 0 ? undefined : running.slice(0, last + 1)
    }
    const updates = updatesBefore()
    if (updates !== undefined) { for (const one of [...updates, call]) this.#push(one) }
    return updates !== undefined
  }

  /** Orders ever longer segments again, until one explains the outcome of an operation. */
  #repair(call: Call): boolean | undefined {
    const order = this.#order
    const place = call.before === undefined ? this.#earliestPlace(call) : order.lastIndexOf(call)
    if (place < 0) return this.#refuteAfterAnchor(call)
    for (let length = order.length - place + MARGIN;; length *= GROWTH) {
      const start = Math.max(0, order.length - length)
      const segment = this.#segmentFrom(start, call)
      const found = this.#verdictOn(segment, this.#stateAt(start), start === 0 ? Infinity : PATIENCE * segment.length)
      if (found.verdict === "consistent") return this.#replaceFrom(start, found.witnesses[0])
      if (start > 0) continue
      if (this.#forgotten !== undefined) return this.#refuteAfterAnchor(call)
      return found.verdict === "unknown" ? undefined : false
    }
  }

  /** The operations from an index of the order on, with one that has just ended and the updates that may join them. */
  #segmentFrom(start: number, call: Call): Operations {
    const { lost, running } = this.#unused
    // Most updates that time out take effect soon or never.
    const since = start === 0 ? -Infinity : this.#order[start].invoked
    return [
      ...this.#order.slice(start).filter((one) => one !== call),
      ...isCompleted(call) ? [call] : [],
      ...running,
      ...lost.values().filter(({ invoked }) => invoked >= since),
    ]
  }

  /** False if the results from the anchor on conflict, whatever the order of the forgotten operations was. */
  #refuteAfterAnchor(call: Call): false | undefined {
    const { anchor, unsettled } = this.#forgotten!
    const others = [...unsettled.filter((one) => one !== call), ...this.#segmentFrom(0, call)]
      .filter(({ outcome }) => outcome._tag !== "Failed")
    const later = others.filter(({ invoked }) => invoked > completedAt(anchor))
    const overlapping = others.filter((one) => one.invoked < completedAt(anchor) && !this.#isQuery(one))
    const refutes = (earlier: Operations, state: unknown): false | undefined =>
      this.#verdictOn([...earlier, ...later], state, Infinity).verdict === "inconsistent" ? false : undefined
    // The overlapping updates keep their times where possible. Otherwise each could explain a wrong result much later.
    const registers = registersOf(this.#object)
    if (registers !== undefined) {
      return refutes([anchor, ...overlapping].flatMap((one) => blindly(registers, one)), this.#object.initial)
    }
    const count = this.#stateAt(0) as number
    if (!Number.isSafeInteger(this.#magnitude)) {
      return refutes(overlapping.map((one) => ({ ...one, outcome: { _tag: "Unknown" } })), count)
    }
    // Exact additions commute, so only the sum of the forgotten ones matters.
    const start = [anchor, ...unsettled].reduce((sum, { operation }) => sum - amountOf(operation), count)
    return refutes([anchor, ...overlapping.map((one) => retagged(one, "Add"))], start)
  }

  /** @param patience - how often the deciders may ask whether they have time. */
  #verdictOn(unordered: Operations, state: unknown, patience: number): HistoryVerdict<any, any> {
    const operations = inInvocationOrder(unordered)
    const object = withMonotonicity(startingIn(this.#object, state), operations)
    const atLimit = (reached: "time" | "memory") => ({ verdict: "unknown", reached }) as const
    const check = { object, operations, bytes: BYTES, hasTime: () => patience-- > 0, atLimit, isExplained: false }
    return decide(check, criterionOf(object, operations, "linearizable", 0), operations)
  }

  #replaceFrom(start: number, witness: Operations = []): true {
    const running = new Set(this.#running.values())
    this.#state = this.#stateAt(start)
    for (const call of this.#order.splice(start)) {
      call.before = undefined
      if (call.outcome._tag === "Unknown") this.#unused[running.has(call) ? "running" : "lost"].add(call)
    }
    for (const call of witness) this.#push(call)
    return true
  }

  /** Forgets the witness up to an anchor in its first half, if it has one. */
  #forget(): void {
    const order = this.#order
    const mustCut = order.length > this.#maxLength
    // An operation without a result, or one that overlaps the anchor, may turn out to belong on the other side of it.
    const firstOpen = mustCut ? -1 : order.findIndex((one) => !isCompleted(one))
    const end = Math.min(order.length >> 1, firstOpen < 0 ? Infinity : firstOpen)
    const until = mustCut ? Infinity : this.#running.values().next().value?.invoked ?? Infinity
    const last = (showsState: (one: Call) => boolean): number =>
      order.findLastIndex((one, at) => at < end && completedAt(one) < until && showsState(one))
    // A write is the better anchor. A read stands in for one, but then a value may seem to be written twice.
    const write = last(({ operation }) => this.#object.overwrites?.(operation) === true)
    const index = write >= 0 ? write : last((one) => this.#isQuery(one) || countAfter(one) !== undefined)
    if (index >= 0) {
      const anchor = order[index]
      const earlier = [
        ...this.#forgotten?.unsettled ?? [],
        ...this.#forgotten ? [this.#forgotten.anchor] : [],
        ...order.slice(0, index),
      ]
      this.#forgotten = { anchor, unsettled: earlier.filter((one) => completedAt(one) >= anchor.invoked) }
      this.#order = order.slice(index + 1)
    }
    this.#forgetAt = this.#order.length + Math.max(KEPT, this.#order.length) / 2
  }
}
