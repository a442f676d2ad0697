/**
 * Finds a few results of a built-in register or store that are neither sequentially nor causally consistent.
 *
 * If only one operation can have written a value, each read of it identifies that write. Any set of such reads and of
 * writes, together with the writes that were seen, is then a history of its own, which is consistent if the whole is.
 * Most violations involve operations that are close in time, so short stretches of the history are tried first.
 *
 * @module
 */
import { type Registers, registersOf, ValueCodes } from "../../../../src/history/registers.ts"
import { shrinkList } from "../../../../src/model/values/shrink.ts"
import type { Criterion } from "../consistency.ts"
import { answerOf, isCompleted, type Operations, type RecordedOperation } from "../recorded-operation.ts"
import { checkCausalRegisters } from "./causal-registers.ts"
import type { HistoryCheck } from "./inquiry.ts"
import { INITIAL_WRITE } from "./reads-from.ts"
import { hasOrderCycle } from "./sequential-registers.ts"

/** The results in one stretch, and how many of them it shares with the next. */
const STRETCH = 1_024
const OVERLAP = 256

/** An operation, with the values that it may have compared or written. */
interface Access {
  readonly recorded: RecordedOperation<any, any>
  readonly index: number
  readonly register: string | undefined
  readonly isSwap: boolean
  /** Whether it writes if it succeeds. */
  readonly isWrite: boolean
  /** Whether it completed, and was no failed compare-and-set. */
  readonly hasSucceeded: boolean
  /** The operations that may have written the value that it read or expects; `null` is the initial state. */
  readonly sources: ReadonlyArray<Access | null> | undefined
}

/** The accesses to the registers that nothing appends to. */
const accessesOf = (
  { append, clear, compareAndSet, initial, read }: Registers,
  { object }: Criterion,
  operations: Operations,
): ReadonlyArray<Access> => {
  const codes = new ValueCodes()
  const registerOf = ({ operation }: RecordedOperation): string | undefined => object.part?.(operation)
  const texts = new Set(operations.filter(({ operation }) => operation._tag === append).map(registerOf))
  const writers = new Map<string | undefined, Map<number, Array<Access | null>>>()
  return operations.filter((recorded) => !texts.has(registerOf(recorded))).map((recorded, index) => {
    const { operation } = recorded
    const register = registerOf(recorded)
    const byValue = writers.getOrInsertComputed(register, () => new Map([[codes.of(initial(operation)), [null]]]))
    const writersOf = (value: unknown) => byValue.getOrInsertComputed(codes.of(value), () => [])
    const result = Object(answerOf(recorded)?.result)
    const [isSwap, isWrite] = [operation._tag === compareAndSet, operation._tag !== read]
    const hasSucceeded = isSwap ? result.written === true : isWrite ? isCompleted(recorded) : "value" in result
    const sources = isSwap
      ? writersOf(operation.expected)
      : !isWrite && hasSucceeded
      ? writersOf(result.value)
      : undefined
    const access = { recorded, index, register, isSwap, isWrite, hasSucceeded, sources }
    // A failed swap counts too, since a core must conflict whatever the other results were.
    if (isWrite) writersOf(operation._tag === clear?.tag ? clear!.value : operation.value).push(access)
    return access
  })
}

/** Adds the writes that some accesses may have seen, and if `isTransitive` also theirs. Keeps invocation order. */
const withSources = (accesses: ReadonlyArray<Access>, isTransitive: boolean): ReadonlyArray<Access> => {
  const all = new Set(accesses)
  const lists = new Set<Access["sources"]>()
  for (const { sources } of isTransitive ? all : accesses) {
    if (lists.has(sources)) continue
    lists.add(sources)
    for (const source of sources ?? []) if (source !== null) all.add(source)
  }
  return [...all].toSorted((one, other) => one.index - other.index)
}

/** Whether the results of these accesses certainly conflict. Each has at most one source. */
const isRefuted = (
  { bytes, hasTime }: HistoryCheck,
  { isCausal, object, threadsOf }: Criterion,
  results: ReadonlyArray<Access>,
): boolean => {
  if (results.some(({ sources }) => sources?.length === 0)) return true
  const all = withSources(results, false)
  const known = new Set(results)
  const places = new Map<Access | null, number>(all.map((access, place) => [access, place])).set(null, INITIAL_WRITE)
  const accesses = all.map((access) => {
    const { isWrite, recorded: { process }, register, sources } = access
    return { process, register, isWrite, source: sources && known.has(access) ? places.get(sources[0]) : undefined }
  })
  // A causal violation is a sequential one too, and that check is the faster.
  if (!hasOrderCycle(accesses, bytes, hasTime)) return false
  if (!isCausal) return true
  const answers = new Set(results.map(({ recorded }) => recorded))
  const { threads } = threadsOf(all.map(({ recorded }) => recorded), answers, undefined)
  return "apply" in object && "wrong" in (checkCausalRegisters(object, threads, hasTime) ?? {})
}

/** Results that conflict, and all operations that can affect whether some of them do. */
export interface Conflict {
  readonly results: Operations
  readonly operations: Operations
}

/**
 * Looks for a conflict in a history. Finding none proves nothing.
 *
 * @param operations - in invocation order.
 * @param scope - `whole` takes far longer if there are many processes. It skips a history that is a single stretch.
 */
export const registerConflict = (
  check: HistoryCheck,
  criterion: Criterion,
  operations: Operations,
  scope: "stretches" | "whole",
): Conflict | undefined => {
  const registers = registersOf(criterion.object)
  if (registers === undefined) return undefined
  const results = accessesOf(registers, criterion, operations).filter(({ hasSucceeded, isSwap, sources = [] }) =>
    // A swap may succeed at one replica and fail at another.
    hasSucceeded && sources.length <= 1 && !(criterion.isCausal && (isSwap || sources[0]?.isSwap))
  )
  if (results.every(({ sources }) => sources === undefined)) return undefined
  const stretches: Array<ReadonlyArray<Access>> = []
  for (let start = 0; start === 0 || start + OVERLAP < results.length; start += STRETCH - OVERLAP) {
    stretches.push(results.slice(start, start + STRETCH))
  }
  const conflicts = (some: ReadonlyArray<Access>): boolean => check.hasTime() && isRefuted(check, criterion, some)
  let smallest = (scope === "stretches" ? stretches : stretches.length > 1 ? [results] : []).find(conflicts)
  if (smallest === undefined) return undefined
  const trials = shrinkList(smallest, (some) => conflicts(some) ? smallest = some : undefined)
  while (trials.next().done !== true && check.hasTime());
  const recordedIn = (accesses: ReadonlyArray<Access>): Operations => accesses.map(({ recorded }) => recorded)
  return { results: recordedIn(smallest), operations: recordedIn(withSources(smallest, true)) }
}
