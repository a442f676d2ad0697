/**
 * The fast path for long histories of reads and writes on the built-in registers and key-value store.
 *
 * It only ever confirms linearizability. If it finds no order, or meets anything but a plain read or write, the general
 * search takes over, and starts with a window around the place where this one failed.
 *
 * @module
 */
import { type Fields, hasFields, type Registers, registersOf, ValueCodes } from "../../../../src/history/registers.ts"
import { UnencodableValue } from "../../../../src/model/errors.ts"
import { encode } from "../../../../src/model/values/encoding.ts"
import { completedAt, type RecordedOperation } from "../recorded-operation.ts"
import { linearizeRegister, NEVER, type RegisterHistory } from "./register-search.ts"

/** Shorter histories are left to the general search, which is fast enough for them. */
export const LONG_HISTORY = 2_000

/**
 * Replaces the codes of a register's values with consecutive numbers, in place. The values that are read but never written
 * share one number.
 *
 * @returns the number of values.
 */
const renumber = (
  { isWrite, value: codes }: Pick<RegisterHistory, "isWrite" | "value">,
  { initial, writes }: Register,
): number => {
  const codeOf = new Int32Array(writes + 1)
  /** By open addressing: the number of a code, plus 1. */
  const table = new Int32Array(2 ** Math.ceil(Math.log2(1.5 * codeOf.length)))
  const shift = Math.clz32(table.length) + 1
  let count = 0
  const numberOf = (code: number, isWritten: boolean): number => {
    let slot = Math.imul(code, 0x9e3779b1) >>> shift
    while (table[slot] !== 0 && codeOf[table[slot] - 1] !== code) slot = (slot + 1) & (table.length - 1)
    if (table[slot] !== 0) return table[slot] - 1
    if (!isWritten) return count
    codeOf[count] = code
    table[slot] = count + 1
    return count++
  }
  numberOf(initial, true)
  for (let at = 0; at < codes.length; at++) if (isWrite[at] === 1) codes[at] = numberOf(codes[at], true)
  for (let at = 0; at < codes.length; at++) if (isWrite[at] === 0) codes[at] = numberOf(codes[at], false)
  return count + 1
}

/** The partition of an operation, as the object names it. */
type PartOf = ((operation: any) => string) | undefined

/** One register of a history. */
interface Register {
  readonly number: number
  /** The code of its initial value. */
  readonly initial: number
  operations: number
  writes: number
}

/** A history as columns of numbers. Its values are codes. */
interface Columns extends Pick<RegisterHistory, "isWrite" | "value"> {
  readonly register: Int32Array
  readonly registers: ReadonlyMap<string | undefined, Register>
}

/**
 * Reads the operations in one sequential pass; a pass per register would miss the processor's cache at each of them.
 *
 * @returns `undefined` unless all are plain reads and writes with results of the right form.
 * @throws UnencodableValue
 */
const columnsOf = (
  { clear, initial, keys, read, write }: Registers,
  partOf: PartOf,
  operations: ReadonlyArray<RecordedOperation>,
): Columns | undefined => {
  const [readOk, writeOk, clearOk] = [read, write, clear?.tag].map((tag) => `${tag}Ok`)
  const registers = new Map<string | undefined, Register>()
  const codes = new ValueCodes()
  const register = new Int32Array(operations.length)
  const isWrite = new Uint8Array(operations.length)
  const value = new Int32Array(operations.length)
  for (let index = 0; index < operations.length; index++) {
    const { operation, outcome } = operations[index]
    const { _tag: tag } = operation as Fields
    if (tag !== read && tag !== write && tag !== clear?.tag) return undefined
    if (!hasFields(operation, keys.length + (tag === write ? 2 : 1))) return undefined
    for (const key of keys) if (typeof operation[key] !== "string") return undefined
    const part = partOf?.(operation)
    let own = registers.get(part)
    if (own === undefined) {
      registers.set(
        part,
        own = { number: registers.size, initial: codes.of(initial(operation)), operations: 0, writes: 0 },
      )
    }
    // Pages that are never written take no memory.
    if (own.number > 0) register[index] = own.number
    own.operations++
    if (tag !== read) {
      const expected = tag === write ? writeOk : clearOk
      if (outcome._tag === "Ok" && (!hasFields(outcome.result, 1) || outcome.result["_tag"] !== expected)) {
        return undefined
      }
      own.writes++
      isWrite[index] = 1
      value[index] = codes.of(tag === write ? operation["value"] : clear?.value)
    } else if (outcome._tag === "Ok") {
      const { result } = outcome
      if (!hasFields(result, 2) || result["_tag"] !== readOk || !("value" in result)) return undefined
      value[index] = codes.of(result["value"])
    } else value[index] = own.initial
  }
  return { register, registers, isWrite, value }
}

/**
 * Puts the invocations and responses in one order. At equal times invocations come first, so that the operations are
 * concurrent; but a process's response precedes its own next invocation.
 */
const eventsOf = (
  operations: ReadonlyArray<RecordedOperation>,
): Pick<RegisterHistory, "invoked" | "returned" | "responses"> => {
  const invoked = new Int32Array(operations.length)
  const returned = new Int32Array(operations.length).fill(NEVER)
  const responses = new Int32Array(operations.length)
  let events = 0
  let count = 0
  const respond = (index: number): void => {
    if (returned[index] !== NEVER) return
    returned[index] = events++
    responses[count++] = index
  }
  /** The operations that are invoked and will return, as a binary heap with the earliest response on top. */
  const pending: Array<number> = []
  const times: Array<number> = []
  const place = (slot: number, index: number, time: number): void => {
    pending[slot] = index
    times[slot] = time
  }
  const respondFirst = (): void => {
    respond(pending[0])
    const index = pending.pop()!
    const time = times.pop()!
    let slot = 0
    for (let child = 1; child < times.length; child = 2 * slot + 1) {
      if (child + 1 < times.length && times[child + 1] < times[child]) child++
      if (times[child] >= time) break
      place(slot, pending[child], times[child])
      slot = child
    }
    if (slot < times.length) place(slot, index, time)
  }
  const lastOf = new Map<string, number>()
  for (let index = 0; index < operations.length; index++) {
    const recorded = operations[index]
    while (times.length > 0 && times[0] < recorded.invoked) respondFirst()
    const previous = lastOf.get(recorded.process)
    if (previous !== undefined) respond(previous)
    invoked[index] = events++
    if (recorded.outcome._tag !== "Ok") continue
    lastOf.set(recorded.process, index)
    const time = completedAt(recorded)
    let slot = times.length
    place(slot, index, time)
    for (let parent = (slot - 1) >> 1; slot > 0 && times[parent] > time; parent = (slot - 1) >> 1) {
      place(slot, pending[parent], times[parent])
      slot = parent
    }
    place(slot, index, time)
  }
  while (times.length > 0) respondFirst()
  return { invoked, returned, responses: responses.subarray(0, count) }
}

/** Stably sorts some operations by their register, given where each register's first belongs. */
const byRegister = (operations: Int32Array, register: Int32Array, starts: ReadonlyArray<number>): Int32Array => {
  const sorted = new Int32Array(register.length).fill(-1)
  const next = [...starts]
  operations.forEach((operation) => sorted[next[register[operation]]++] = operation)
  return sorted
}

/** The history of each register, and the index of each of its operations in the whole history, unless it is the whole. */
function* historiesOf(
  { isWrite, register, registers, value }: Columns,
  { invoked, responses, returned }: ReturnType<typeof eventsOf>,
): Generator<readonly [history: Omit<RegisterHistory, "values">, members?: Int32Array], undefined> {
  const all = [...registers.values()]
  if (all.length === 1) {
    yield [{ isWrite, value, invoked, returned, responses }]
    return
  }
  const starts = [0]
  for (const { number, operations } of all) starts.push(starts[number] + operations)
  const allMembers = byRegister(register.map((_, index) => index), register, starts)
  const allResponses = byRegister(responses, register, starts)
  const position = new Int32Array(register.length)
  for (const { number } of all) {
    const members = allMembers.subarray(starts[number], starts[number + 1])
    members.forEach((index, at) => position[index] = at)
    const own = allResponses.subarray(starts[number], starts[number + 1])
    const history = {
      isWrite: new Uint8Array(members.map((index) => isWrite[index])),
      value: members.map((index) => value[index]),
      invoked: members.map((index) => invoked[index]),
      returned: members.map((index) => returned[index]),
      responses: own.subarray(0, own.findLastIndex((index) => index >= 0) + 1).map((index) => position[index]),
    }
    yield [history, members]
  }
}

/** A linearization of one register, or else the operations at which the search for one failed. */
export interface RegisterWitness<Recorded> {
  readonly order?: ReadonlyArray<Recorded>
  readonly suspects?: ReadonlyArray<Recorded>
}

/**
 * Linearizes the operations on each register, by partition in the order of first use. A partition has no order, or all are
 * missing, if the general search must decide. At the time limit, the result ends with a partition without an order.
 *
 * @param operations - a valid history in invocation order, without the operations that failed.
 */
export const registerWitnesses = <Recorded extends RecordedOperation>(
  object: { readonly initial: unknown; readonly part?: PartOf },
  operations: ReadonlyArray<Recorded>,
  hasTime = (): boolean => true,
): ReadonlyMap<string | undefined, RegisterWitness<Recorded>> => {
  const witnesses = new Map<string | undefined, RegisterWitness<Recorded>>()
  const described = registersOf(object)
  if (described === undefined) return witnesses
  let columns: Columns | undefined
  try {
    encode(object.initial)
    columns = columnsOf(described, object.part, operations)
  } catch (error) {
    if (!(error instanceof UnencodableValue)) throw error
  }
  if (columns === undefined) return witnesses
  const histories = historiesOf(columns, eventsOf(operations))
  for (const [part, register] of columns.registers) {
    if (!hasTime()) return witnesses.set(part, { suspects: [] })
    const [history, members] = histories.next().value!
    const found = linearizeRegister({ ...history, values: renumber(history, register) }, hasTime)
    const recordedAt = (indices: ArrayLike<number>): ReadonlyArray<Recorded> => {
      const recorded = Array<Recorded>(indices.length)
      for (let at = 0; at < indices.length; at++) recorded[at] = operations[members?.[indices[at]] ?? indices[at]]
      return recorded
    }
    witnesses.set(
      part,
      "order" in found ? { order: recordedAt(found.order) } : { suspects: recordedAt(found.suspects) },
    )
  }
  return witnesses
}
