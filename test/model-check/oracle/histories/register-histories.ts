/**
 * Seeded histories of the built-in registers and the key-value store, with timeouts, coarse clocks and wrong results.
 *
 * @module
 */
import {
  compareAndSetRegister,
  independentObjects,
  keyValueStore,
  type RecordedOperation,
} from "../../../../model-check/oracle/index.ts"
import { register, type SequentialObject } from "../../../../src/index.ts"

export type Spec = SequentialObject<any, any, any>
export type History = ReadonlyArray<RecordedOperation<any, any>>

/** A specification, and the operations that a client chooses from, given a key, a value to write, and one that it saw. */
export interface Subject {
  readonly object: Spec
  readonly operations: (key: string, value: unknown, expected: unknown) => ReadonlyArray<object>
}

const ofRegister: Subject["operations"] = (_key, value) => [{ _tag: "Read" }, { _tag: "Write", value }]
const withSwaps: Subject["operations"] = (key, value, expected) => [
  ...ofRegister(key, value, expected),
  { _tag: "CompareAndSet", expected, value },
]
const ofStore: Subject["operations"] = (key, value) => [
  { _tag: "Get", key },
  { _tag: "Get", key },
  { _tag: "Put", key, value },
  { _tag: "Put", key, value },
  { _tag: "Delete", key },
]
const withAppends: Subject["operations"] = (key, value, expected) => [
  ...ofStore(key, value, expected),
  ...Array.from({ length: 3 }, () => ({ _tag: "Append", key, value: String(value ?? "") })),
]
const independent = ({ object, operations }: Subject): Subject => ({
  object: independentObjects(object) as Spec,
  operations: (key, ...values) => operations("k", ...values).map((operation) => ({ ...operation, object: key })),
})

const swapped: Subject = { object: compareAndSetRegister(null), operations: withSwaps }

export const subjects = {
  "a register": { object: register(0) as Spec, operations: ofRegister },
  "a compare-and-set register": swapped,
  "independent compare-and-set registers": independent(swapped),
  "a store": { object: keyValueStore({ k1: 0 }) as Spec, operations: ofStore },
  "a store with appends": { object: keyValueStore({ k1: "1" }) as Spec, operations: withAppends },
  "independent stores with appends": independent({ object: keyValueStore({}, ""), operations: withAppends }),
} satisfies { readonly [name: string]: Subject }

/** Values that differ, although some look alike. They include the initial ones. */
const VALUES = [null, 0, "1", 1, [0], "", "11", -1]

/** The parameters of a history. */
export interface Shape {
  readonly seed: number
  readonly count: number
  readonly clients: number
  readonly keys?: number
  /** The number of different values; if it is 0, each written value is new. */
  readonly values?: number
  /** The share of operations that time out. Such a one may take effect before that, much later, or never. */
  readonly timeouts?: number
  /** The number of steps for which the clock stands still. */
  readonly tick?: number
  /** The indices of the operations that run on an earlier state of their key. A blind write passes that on to the next. */
  readonly stale?: ReadonlyArray<number>
  /** The most versions by which that state is behind. */
  readonly lag?: number
}

/** The history of concurrent clients, in invocation order. It is linearizable unless some operations are `stale`. */
export const historyOf = ({ object, operations }: Subject, shape: Shape): History => {
  const { clients, count, keys = 1, lag = 3, stale = [], tick = 1, timeouts = 0, values = 0 } = shape
  let { seed } = shape
  const below = (limit: number): number => {
    seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0
    return Math.floor(seed / 2 ** 32 * limit)
  }
  const history: Array<History[number]> = []
  const versions = new Map<string | undefined, Array<unknown>>()
  let faults = 0
  const perform = (index: number): any => {
    const { operation } = history[index]
    const states = versions.get(object.part?.(operation)) ?? [object.initial]
    versions.set(object.part?.(operation), states)
    if (stale.includes(index)) faults++
    const isStale = faults > 0 && object.overwrites?.(operation) !== true
    if (isStale) faults--
    const before = states[Math.max(0, states.length - 1 - (isStale ? 1 + below(lag) : 0))]
    const [after, result] = object.apply(before, operation)
    if (after !== before) states.push(after)
    return result
  }
  const all = Array.from({ length: clients }, () => ({ index: -1, result: undefined as any, saw: null as unknown }))
  const delayed: Array<number> = []
  for (let step = 0; history.length < count || all.some(({ index }) => index >= 0); step++) {
    const [own, now] = [below(clients), Math.floor(step / tick)]
    const client = all[own]
    const { index, result, saw } = client
    if (delayed.length > 0 && below(20) === 0) perform(delayed.pop()!)
    if (index < 0) {
      if (history.length === count) continue
      const choices = operations(`k${below(keys)}`, values === 0 ? history.length : VALUES[below(values)], saw)
      const operation = choices[below(choices.length)]
      client.index = history.push({ process: `p${own}`, operation, invoked: now, outcome: { _tag: "Unknown" } }) - 1
    } else if (below(2_000) < 1_000 * timeouts) {
      if (result === undefined && below(2) === 0) delayed.push(index)
      Object.assign(client, { index: -1, result: undefined })
    } else if (result === undefined) client.result = perform(index)
    else {
      history[index] = { ...history[index], outcome: { _tag: "Ok", result, at: now } }
      const { value } = "value" in result ? result : history[index].operation
      Object.assign(client, { index: -1, result: undefined, saw: result.written === false ? saw : value })
    }
  }
  return history
}
