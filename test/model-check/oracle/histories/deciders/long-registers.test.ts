import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { LONG_HISTORY, registerWitnesses } from "../../../../../model-check/oracle/histories/deciders/long-registers.ts"
import { completedAt, inInvocationOrder } from "../../../../../model-check/oracle/histories/recorded-operation.ts"
import {
  compareAndSetRegister,
  independentObjects,
  judge,
  keyValueStore,
  operationsOf,
  type RecordedOperation,
} from "../../../../../model-check/oracle/index.ts"
import { encode, register, type SequentialObject } from "../../../../../src/index.ts"
import { below, concurrentEvents } from "../../../../bench/generated-histories.ts"
import { reaching } from "../../../../support/reaching.ts"
import { models, replay } from "../../../../support/replay.ts"
import { slow, slowRows } from "../../../../support/slow.ts"

type Spec = SequentialObject<any, any, any>
type History = ReadonlyArray<RecordedOperation<any, any>>

/** Values that differ, although some look alike. The first is the initial value. */
const VALUES = [null, 0, "z", 2 ** 31, [0], -1]

interface Subject {
  readonly name: string
  readonly object: Spec
  readonly read: (key: string) => { readonly _tag: string }
  readonly write: (key: string, value: unknown) => { readonly _tag: string }
}

const ofRegister = { read: () => ({ _tag: "Read" }), write: (_: string, value: unknown) => ({ _tag: "Write", value }) }
const subjects: ReadonlyArray<Subject> = [
  { name: "a register", object: register(null), ...ofRegister },
  { name: "a compare-and-set register", object: compareAndSetRegister(null), ...ofRegister },
  {
    name: "a key-value store",
    object: keyValueStore({ k1: 0 }),
    read: (key) => ({ _tag: "Get", key }),
    write: (key, value) => value === null ? { _tag: "Delete", key } : { _tag: "Put", key, value },
  },
  {
    name: "independent registers",
    object: independentObjects(register(null)) as Spec,
    read: (object) => ({ _tag: "Read", object }),
    write: (object, value) => ({ _tag: "Write", object, value }),
  },
]

/** Whether `one` must come before `other`: by real time, or at equal times by the order of their process. */
const precedes = (history: History, one: History[number], other: History[number]): boolean =>
  completedAt(one) < other.invoked ||
  (one.process === other.process && one.outcome._tag === "Ok" && history.indexOf(one) < history.indexOf(other))

const after = (object: Spec, state: unknown, { operation, outcome }: History[number]): ReadonlyArray<unknown> => {
  const [next, result] = object.apply(state, operation)
  return outcome._tag !== "Ok" || encode(result) === encode(outcome.result) ? [next] : []
}

/** Tries every order. */
const bruteForce = (object: Spec, left: History, state: unknown = object.initial): boolean =>
  left.every(({ outcome }) => outcome._tag !== "Ok") ||
  left.some((next) =>
    !left.some((other) => precedes(left, other, next)) &&
    after(object, state, next).some((state) => bruteForce(object, left.filter((other) => other !== next), state))
  )

/** Whether an order has each completed operation once, respects real time, and explains the results. */
const isWitness = (object: Spec, history: History, order: History): boolean => {
  const included = new Set(order)
  let [states, latest]: [ReadonlyArray<unknown>, number] = [[object.initial], -Infinity]
  for (const recorded of order) {
    latest = Math.max(latest, recorded.invoked)
    states = completedAt(recorded) < latest ? [] : states.flatMap((state) => after(object, state, recorded))
  }
  return states.length === 1 && included.size === order.length &&
    history.every((one) => one.outcome._tag !== "Ok" || included.has(one))
}

/** Histories with arbitrary results. With `tick` above 1, the clock is so coarse that times are equal. */
const wildHistory = ({ read, write }: Subject, tick: number): fc.Arbitrary<History> =>
  fc.tuple(
    fc.array(fc.nat(VALUES.length - 1), { minLength: 2, maxLength: 3 }),
    fc.array(
      fc.record({ process: fc.nat(4), isWrite: fc.boolean(), value: fc.nat(2), key: fc.nat(9), fate: fc.nat(9) }),
      { minLength: 8, maxLength: 22, size: "max" },
    ),
  ).map(([palette, steps]) => {
    const history: Array<History[number]> = []
    const pending = new Map<number, (at: number) => void>()
    for (const [step, { fate, isWrite, key, process, value: choice }] of steps.entries()) {
      const now = Math.floor(step / tick)
      const complete = pending.get(process)
      complete?.(now)
      if (pending.delete(process)) continue
      const value = VALUES[palette[choice % palette.length]]
      const name = `k${Number(key === 9)}`
      const operation = isWrite || step < 2 ? write(name, value) : read(name)
      const result = { _tag: `${operation._tag}Ok`, ...!isWrite && step >= 2 && { value: structuredClone(value) } }
      const invoked = { process: `p${process}`, operation, invoked: now }
      const index = history.push({ ...invoked, outcome: { _tag: "Unknown" } }) - 1
      pending.set(process, (at) => fate === 9 || (history[index] = { ...invoked, outcome: { _tag: "Ok", result, at } }))
    }
    return history
  })

describe.each(subjects)("for $name", (subject) => {
  const { object, read, write } = subject

  it.each([1, 3])(
    "a witness is found only if brute force finds one, and always if no times are equal (tick %i)",
    async (tick) => {
      const found = { consistent: 0, inconsistent: 0 }
      await fc.assert(
        fc.property(wildHistory(subject, tick), (history) => {
          const witnesses = registerWitnesses(object, history)
          const parts = Map.groupBy(history, ({ operation }) => object.part?.(operation))
          expect([...witnesses.keys()]).toEqual([...parts.keys()])
          for (const [part, own] of parts) {
            const order = witnesses.get(part)?.order
            found[order === undefined ? "inconsistent" : "consistent"]++
            if (tick > 1 && order === undefined) continue
            expect(order !== undefined).toBe(bruteForce(object, own))
            if (order === undefined) continue
            expect(isWitness(object, own, order)).toBe(true)
            expect(order.some((one, at) => order.slice(at).some((later) => precedes(own, later, one)))).toBe(false)
          }
        }),
        reaching(150, { consistent: 15, inconsistent: 15 }, () => found),
      )
    },
  )

  slow("long histories get the verdicts of the general search", async () => {
    const verdicts = new Set<string>()
    const shape = fc.record({
      processes: fc.integer({ min: 2, max: 6 }),
      values: fc.constantFrom(2, 5, Infinity),
      faults: fc.array(fc.nat(LONG_HISTORY - 1), { maxLength: 3 }),
    })
    const examples = [
      [{ processes: 4, values: 5, faults: [] }],
      [{
        processes: 4,
        values: Infinity,
        faults: [90, 700],
      }],
    ]
    await fc.assert(
      fc.property(shape, ({ faults, processes, values }) => {
        const operationOf = (index: number) =>
          below(2) === 0
            ? read(`k${below(4)}`)
            : write(`k${below(4)}`, 1 + (values === Infinity ? index : below(values)))
        const history = [...operationsOf(concurrentEvents(object, LONG_HISTORY, processes, operationOf))]
        for (const fault of faults) {
          const index = history.findIndex(({ operation }, at) => at >= fault && object.isQuery!(operation))
          if (index < 0) continue
          const result = { _tag: `${read("")._tag}Ok`, value: 2 }
          history[index] = { ...history[index], outcome: { _tag: "Ok", result, at: completedAt(history[index]) } }
        }
        // A copy of an object has no description of its registers, and no windows are cut from its histories.
        const [fast, general] = [judge(object, history), judge({ ...object }, history)]
        verdicts.add(fast.verdict)
        expect([fast.verdict, fast.answered]).toEqual([general.verdict, general.answered])
        if (fast.verdict !== "consistent") return
        const parts = [...Map.groupBy(history, ({ operation }) => object.part?.(operation)).values()]
        expect(parts.map((own, part) => isWitness(object, own, fast.witnesses[part]))).not.toContain(false)
      }),
      { numRuns: examples.length + models(1), examples: examples as never, ...replay },
    )
    expect(verdicts.size).toBe(2)
  })
})

const readsAndWrites = (count: number, processes: number, values: number): History =>
  operationsOf(concurrentEvents(
    register(0),
    count,
    processes,
    (index) =>
      below(2) === 0 ? { _tag: "Read" } : { _tag: "Write", value: values === Infinity ? index : below(values) },
  ))

it.each([[10, 5], [100, 5], ...slowRows([[30, 20]]), [100, Infinity]])(
  "linearizes %i processes with %d values within the budget, whatever the memory limit of the general search",
  (processes, values) => {
    const history = readsAndWrites(3 * LONG_HISTORY, processes, values)
    expect(registerWitnesses(register(0), history).get(undefined)?.order).toBeDefined()
    expect(judge(register(0), history, { bytes: 1 }).verdict).toBe("consistent")
  },
)

it("linearizes a process that invokes each operation at the time of its previous response", () => {
  const last = new Map<string, number>()
  const history = readsAndWrites(500, 5, 3).map((recorded) => {
    const invoked = last.get(recorded.process) ?? 0
    last.set(recorded.process, completedAt(recorded))
    return { ...recorded, invoked }
  })
  expect(registerWitnesses(register(0), inInvocationOrder(history)).get(undefined)?.order).toBeDefined()
})

it("gives up when time runs out", () => {
  expect(registerWitnesses(register(0), readsAndWrites(50, 2, 2), () => false).get(undefined)?.order).toBeUndefined()
})

it.each<[string, unknown, unknown]>([
  ["another operation", { _tag: "CompareAndSet", expected: 0, value: 1 }, { _tag: "CompareAndSetOk", written: true }],
  ["the result of another operation", { _tag: "Write", value: 1 }, { _tag: "ReadOk" }],
  ["a read with the result of a write", { _tag: "Read" }, { _tag: "WriteOk", value: 0 }],
  ["a result with another field", { _tag: "Read" }, { _tag: "ReadOk", value: 0, at: 1 }],
  ["a result with a misspelled field", { _tag: "Read" }, { _tag: "ReadOk", values: 0 }],
  ["a result with a symbol key", { _tag: "Read" }, { _tag: "ReadOk", value: 0, [Symbol()]: 1 }],
  ["a missing result", { _tag: "Write", value: 1 }, undefined],
  ["an unencodable value", { _tag: "Write", value: () => 1 }, { _tag: "WriteOk" }],
  ["an operation with another field", { _tag: "Read", done: () => 1 }, { _tag: "ReadOk", value: 0 }],
])("leaves %s to the general search", (_, operation, result) => {
  const history: History = [{ process: "a", operation, invoked: 0, outcome: { _tag: "Ok", result, at: 1 } }]
  expect(registerWitnesses(compareAndSetRegister(0), history).size).toBe(0)
})
