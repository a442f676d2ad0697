import * as fc from "fast-check"
import { expect, it } from "vitest"
import { criterionOf } from "../../../../../model-check/oracle/histories/consistency.ts"
import { withMonotonicity } from "../../../../../model-check/oracle/histories/deciders/counters.ts"
import { LONG_HISTORY } from "../../../../../model-check/oracle/histories/deciders/long-registers.ts"
import {
  counterWindow,
  MIN_WINDOWED,
  relaxedWindow,
  type Window,
  windowOf,
} from "../../../../../model-check/oracle/histories/deciders/window.ts"
import { answerOf, completedAt, isCompleted } from "../../../../../model-check/oracle/histories/recorded-operation.ts"
import {
  compareAndSetRegister,
  type Consistency,
  explain,
  independentObjects,
  judge,
  type JudgedObject,
  keyValueStore,
  operationsOf,
  queue,
  type RecordedOperation,
  sharedCounter,
  timeLine,
} from "../../../../../model-check/oracle/index.ts"
import { Transitions } from "../../../../../src/history/transitions.ts"
import { encode, type SequentialObject } from "../../../../../src/index.ts"
import { below, concurrentEvents } from "../../../../bench/generated-histories.ts"
import { reaching } from "../../../../support/reaching.ts"
import { slow, slowRows } from "../../../../support/slow.ts"

const object = compareAndSetRegister(0)

const isRefuted = ({ answers, object: own = object, operations }: Window): boolean => {
  const criterion = criterionOf(own, operations, "linearizable", 0)
  const search = criterion.search(new Transitions(own), criterion.threadsOf(operations, new Set(answers), undefined))
  search.run()
  return search.ending === "none"
}

/** Histories with a few wrong reads and lost responses, on a clock that may be too coarse to order all events. */
const historiesOf = (
  object: SequentialObject<any, any, any>,
  operationOf: (kind: number, value: number, fate: number) => unknown,
) =>
  fc.tuple(
    fc.constantFrom(1, 4),
    fc.array(
      fc.record({ process: fc.nat(3), kind: fc.nat(4), value: fc.nat(2), fate: fc.integer({ min: 1, max: 40 }) }),
      {
        minLength: 40,
        maxLength: 90,
        size: "max",
      },
    ),
  ).map(([tick, steps]) => {
    const history: Array<RecordedOperation<any, any>> = []
    const open = new Map<number, { readonly index: number; result?: object }>()
    let state = object.initial
    for (const [step, { fate, kind, process, value }] of steps.entries()) {
      const [own, at] = [open.get(process), Math.floor(step / tick)]
      if (own === undefined) {
        const operation = kind < 2 ? { _tag: "Read" } : operationOf(kind, value, fate)
        const index = history.push({ process: `p${process}`, operation, invoked: at, outcome: { _tag: "Unknown" } }) - 1
        open.set(process, { index })
      } else if (own.result === undefined) {
        const [next, result] = object.apply(state, history[own.index].operation)
        state = next
        own.result = result._tag === "ReadOk" && fate % 4 === 0 ? { _tag: "ReadOk", value } : result
      } else {
        if (fate % 13 > 0) {
          history[own.index] = { ...history[own.index], outcome: { _tag: "Ok", result: own.result, at } }
        }
        open.delete(process)
      }
    }
    return history
  })

it("refutes a window only if the whole history is inconsistent", async () => {
  const histories = historiesOf(
    object,
    (kind, value, fate) => kind < 4 ? { _tag: "Write", value } : { _tag: "CompareAndSet", expected: fate % 3, value },
  )
  const seen = { cutAndConsistent: 0, cutAndRefuted: 0, relaxedAndRefuted: 0 }
  await fc.assert(
    fc.property(histories, fc.nat(3), (history, radius) => {
      const isWrong = isRefuted({ operations: history, answers: history.filter(isCompleted) })
      for (const place of history.keys()) {
        const { answers, operations } = windowOf(
          history,
          [place - radius, place + radius],
          (one) => isCompleted(one) && object.overwrites!(one.operation as never),
        )
        const isWindowWrong = isRefuted({ operations, answers })
        const relaxed = relaxedWindow(object, { operations, answers })
        const isRelaxedWrong = relaxed !== undefined && isRefuted(relaxed)
        expect(isRelaxedWrong && !isWindowWrong).toBe(false)
        if (isRelaxedWrong) seen.relaxedAndRefuted++
        expect(isWindowWrong && !isWrong).toBe(false)
        if (operations[0] === history[0]) continue
        if (isWindowWrong) seen.cutAndRefuted++
        if (!isWrong) seen.cutAndConsistent++
      }
    }),
    reaching(300, { cutAndConsistent: 300, cutAndRefuted: 30, relaxedAndRefuted: 10 }, () => seen),
  )
})

it("refutes a counter's history, by a window or with pruning, only if it is inconsistent", async () => {
  const counter = sharedCounter()
  const histories = fc.constantFrom(0, -1).chain((least) =>
    historiesOf(counter, (kind, value) => ({ _tag: kind < 4 ? "Add" : "AddAndGet", amount: least + value }))
  )
  const seen = { consistent: 0, refuted: 0, pruned: 0, relaxed: 0 }
  await fc.assert(
    fc.property(histories, fc.nat(3), (history, radius) => {
      const whole = { operations: history, answers: history.filter(isCompleted) }
      const isWrong = isRefuted({ ...whole, object: counter })
      const pruning = withMonotonicity(counter, history)
      expect(isRefuted({ ...whole, object: pruning })).toBe(isWrong)
      if (pruning !== counter && !isWrong) seen.pruned++
      for (const place of history.keys()) {
        const window = counterWindow(pruning, history, [place - radius, place + radius])
        const isWindowWrong = isRefuted(window)
        expect(isWindowWrong && !isWrong).toBe(false)
        const relaxed = relaxedWindow(pruning, window)
        const isRelaxedWrong = relaxed !== undefined && isRefuted(relaxed)
        expect(isRelaxedWrong && !isWindowWrong).toBe(false)
        if (isRelaxedWrong) seen.relaxed++
        if (window.premise !== undefined && isWindowWrong === isWrong) seen[isWrong ? "refuted" : "consistent"]++
      }
    }),
    reaching(200, { consistent: 200, refuted: 20, pruned: 10, relaxed: 5 }, () => seen),
  )
})

const [COUNT, AFTER] = [12_000, 10_800]
const write = (value: number) => ({ _tag: "Write", value })
const read = { _tag: "Read" }

/** The violation, and the operations that were run alone, of which the last is stale. */
const violated = (
  object: SequentialObject<any, any, any>,
  processes: number,
  operationOf: (index: number) => unknown,
  operations: ReadonlyArray<unknown>,
  consistency: Consistency = "linearizable",
) => {
  const interlude = { after: AFTER, operations, isStale: true }
  const history = operationsOf(concurrentEvents(object, COUNT, processes, operationOf, interlude))
  // A search that had to try every order of the earlier operations would exceed this memory.
  const verdict = judge(object as JudgedObject, history, { bytes: 8_000_000, consistency })
  if (verdict.verdict !== "inconsistent") throw new Error(`it is ${verdict.verdict}`)
  const alone = history.slice(AFTER, AFTER + operations.length)
  expect(explain(verdict, (one) => one === alone.at(-1) ? " (stale)" : "")).toContain("(stale)")
  expect(timeLine(history, verdict).length).toBeLessThan(200_000)
  return { verdict, alone }
}

it.each(slowRows<readonly [string, number, (index: number) => unknown]>([
  ["repeated values", 10, () => below(2) === 0 ? read : write(below(5))],
  ["distinct values", 100, (index: number) => below(2) === 0 ? read : write(10 + index)],
  [
    "compare-and-set",
    8,
    () => [read, write(below(5)), { _tag: "CompareAndSet", expected: below(5), value: 0 }][below(3)],
  ],
]))("a stale result of a register has a small core: %s", (_, processes, operationOf) => {
  const { alone, verdict } = violated(object, processes, operationOf, [write(1), write(2), read])
  expect(verdict.isCoreMinimal).toBe(true)
  expect(verdict.core.length).toBeLessThan(8)
  expect(verdict.core.slice(-3)).toEqual(alone)
})

slow("a stale result of a register ends the longest order, which is valid", () => {
  const operationOf = () => below(2) === 0 ? read : write(below(5))
  const { alone, verdict: { longest, stuck } } = violated(object, 10, operationOf, [write(1), write(2), read])
  expect(stuck).toEqual([{ recorded: alone[2], expected: { _tag: "ReadOk", value: 2 } }])
  expect([longest.length, new Set(longest).size]).toEqual([AFTER + 2, AFTER + 2])
  let [state, lastInvoked] = [object.initial, -Infinity]
  const invalid = longest.filter((one) => {
    const [next, result] = object.apply(state, one.operation as never)
    state = next
    lastInvoked = Math.max(lastInvoked, one.invoked)
    return completedAt(one) < lastInvoked || encode(result) !== encode(answerOf(one)?.result)
  })
  expect(invalid).toEqual([])
})

slow("a long history has the longest order and the stuck operations of the general search", async () => {
  const seen = { stuck: 0 }
  const shape = fc.record({ processes: fc.integer({ min: 2, max: 5 }), fault: fc.nat(LONG_HISTORY - 50) })
  await fc.assert(
    fc.property(fc.noShrink(shape), fc.constantFrom(4, Infinity), ({ fault, processes }, values) => {
      const operationOf = (at: number) => below(2) === 0 ? read : write(values === Infinity ? 10 + at : below(values))
      const interlude = { after: fault, operations: [write(1), write(2), read], isStale: true }
      const history = operationsOf(concurrentEvents(object, LONG_HISTORY, processes, operationOf, interlude))
      // A copy of an object has neither the fast path nor windows.
      const [fast, general] = [object, { ...object }].map((one) => judge(one as JudgedObject, history))
      if (fast.verdict !== "inconsistent" || general.verdict !== "inconsistent") throw new Error("it is not rejected")
      if (general.stuck.length === 0) return
      expect([fast.longest.length, fast.stuck]).toEqual([general.longest.length, general.stuck])
      seen.stuck++
    }),
    reaching(10, { stuck: 3 }, () => seen),
  )
})

slow("a value that was appended long ago is not called impossible", () => {
  const store = keyValueStore()
  const key = "x"
  const operations = [
    { _tag: "Put", key, value: "a" },
    { _tag: "Append", key, value: "b" },
    ...Array.from({ length: MIN_WINDOWED }, () => ({ _tag: "Put", key, value: "c" })),
    { _tag: "Get", key },
  ]
  const history = operations.map((operation, at): RecordedOperation<any, any> => {
    const result = operation._tag === "Get" ? { _tag: "GetOk", value: "ab" } : { _tag: `${operation._tag}Ok` }
    return { process: "p", operation, invoked: 2 * at, outcome: { _tag: "Ok", result, at: 2 * at + 1 } }
  })
  expect(explain(judge(store, history))).not.toContain("impossible")
})

slow("a stale result of a register has its write in the core, however long ago that was", () => {
  const history = [
    ...operationsOf<any, any>(concurrentEvents(object, COUNT, 5, (at) => at % 2 === 0 ? read : write(at))),
  ]
  const stale = { ...history[AFTER], outcome: { ...history[AFTER].outcome, result: { _tag: "ReadOk", value: 101 } } }
  expect(judge(object, history.with(AFTER, stale))).toMatchObject({
    core: [history[101], { operation: { _tag: "Write" } }, stale],
  })
})

slow("a stale result of a queue has a small core", () => {
  const [put, take] = [(value: number) => ({ _tag: "Enqueue", value }), { _tag: "Dequeue" }]
  const { verdict } = violated(queue(), 10, (index) => below(5) < 2 ? put(index) : take, [put(-1), take, take])
  expect(verdict.core).toHaveLength(2)
})

slow("a stale result of a counter has a small core", () => {
  const add = { _tag: "Add", amount: 1 }
  const { alone, verdict } = violated(sharedCounter(), 3, () => below(2) === 0 ? read : add, [add, read])
  expect(verdict.core.length).toBeLessThan(8)
  expect(verdict.core.slice(-2)).toEqual(alone)
})

slow("a stale result of a counter is shown by the longest order, if its core is too long to shrink", () => {
  const add = { _tag: "Add", amount: 1 }
  // A copy of an object has no windows.
  const { verdict } = violated({ ...sharedCounter() }, 3, () => below(2) === 0 ? read : add, [add, read])
  expect(verdict.isCoreMinimal).toBe(false)
  expect(explain(verdict)).not.toContain("among these")
})

const [dequeue, enqueue] = [{ _tag: "Dequeue" }, (value: number) => ({ _tag: "Enqueue", value })]
const addition = (amount: number) => ({ _tag: "Add", amount })

it.each(slowRows<readonly [string, SequentialObject<any, any, any>, (index: number) => unknown, Array<unknown>]>([
  ["a queue", queue(), (index) => below(5) < 2 ? enqueue(index) : dequeue, [enqueue(-1), dequeue, dequeue]],
  ["a counter", sharedCounter(), () => below(2) === 0 ? read : addition(1 + below(2)), [read, addition(1), read]],
  [
    "a register",
    object,
    (value) => [read, write(value), { _tag: "CompareAndSet", expected: value - 1 - below(5), value }][below(3)],
    [write(-1), write(-2), read],
  ],
]))(
  "a long history of %s gets its verdict although some operations have timed out",
  (_, object, operationOf, operations) => {
    const verdictOf = (isStale: boolean) => {
      const history = operationsOf(
        concurrentEvents(object, COUNT, 8, operationOf, { after: AFTER, operations, isStale }),
      )
        .map((one, at): RecordedOperation => at % 400 === 50 ? { ...one, outcome: { _tag: "Unknown" } } : one)
      // These requests never arrived.
      const lost = history.filter((one) => !isCompleted(one)).map((one, at) => ({
        ...one,
        process: `lost${at}`,
        operation: operationOf(COUNT + at),
      }))
      return judge(object, [...history, ...lost], { bytes: 2 ** 27 })
    }
    expect(verdictOf(false).verdict).toBe("consistent")
    expect(explain(verdictOf(true))).toMatch(new RegExp(`^No order[^]*index ${AFTER + 2}`))
  },
)

it("names the stale result of one of several independent counters", () => {
  const counters = independentObjects(sharedCounter()) as SequentialObject<any, any, any>
  const operations = [addition(1), read].map((operation) => ({ ...operation, object: "a" }))
  const interlude = { after: MIN_WINDOWED, operations, isStale: true }
  const history = operationsOf<any, any>(
    concurrentEvents(counters, MIN_WINDOWED, 1, (at) => operations[at % 2], interlude),
  )
  expect(judge(counters, history)).toMatchObject({ core: [expect.anything(), expect.anything(), history.at(-1)] })
})

slow("a stale result is named under causal consistency", () => {
  const { verdict } = violated(
    object,
    3,
    (at) => below(2) === 0 ? read : write(10 + at),
    [write(1), write(2), read],
    "causal",
  )
  expect(verdict.isCoreMinimal).toBe(true)
})
