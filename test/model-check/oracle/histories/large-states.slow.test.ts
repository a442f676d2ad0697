/** Histories whose states grow with their length. */
import { expect, it, vi } from "vitest"
import {
  appendLog,
  combinedObjects,
  explain,
  independentObjects,
  judge,
  type JudgedObject,
  mutex,
  OnlineJudge,
  type RecordedOperation,
  setOfValues,
} from "../../../../model-check/oracle/index.ts"
import { markBuiltIn } from "../../../../src/history/built-in.ts"
import { Transitions } from "../../../../src/history/transitions.ts"
import { ValueInterner } from "../../../../src/history/value-interner.ts"

/** Two processes append concurrently. The append at `wrong` returns an earlier offset. */
const appends = (length: number, wrong = -1, fields = {}): ReadonlyArray<RecordedOperation<any, any>> =>
  Array.from({ length }, (_, offset) => ({
    process: `p${offset % 2}`,
    operation: { _tag: "Append", value: offset, ...fields },
    invoked: 2 * offset,
    outcome: { _tag: "Ok", result: { _tag: "AppendOk", offset: offset === wrong ? 7 : offset }, at: 2 * offset + 3 },
  }))

/** A user's log, which counts the entries that it copies. */
const ownLog = () => {
  const log = {
    copied: 0,
    initial: [],
    apply: (state: ReadonlyArray<unknown>, { value }: { readonly value: unknown }) => {
      log.copied += state.length
      return [[...state, value], { _tag: "AppendOk", offset: state.length }] as const
    },
  }
  return log
}

it.each<[string, JudgedObject, object]>([
  ["alone", appendLog(), {}],
  ["among independent objects", independentObjects(appendLog()), { object: "topic" }],
  ["in a combination", combinedObjects({ log: appendLog(), lock: mutex() }), {}],
])("checks a long history of the log in little memory: %s", (_, object, fields) => {
  const limits = { bytes: 2 ** 23 }
  expect(judge(object, appends(3_000, -1, fields), limits).verdict).toBe("consistent")
  const wrong = appends(3_000, 2_900, fields)
  expect(judge(object, wrong, limits)).toMatchObject({
    verdict: "inconsistent",
    stuck: expect.arrayContaining([expect.objectContaining({ recorded: wrong[2_900] })]),
  })
})

it("checks a log online without encoding its earlier entries", () => {
  const online = new OnlineJudge(appendLog())
  const append = (offset: number) => {
    online.record({ process: "p", _tag: "Invoked", operation: { _tag: "Append", value: { offset } } })
    return online.record({ process: "p", _tag: "Ok", result: { _tag: "AppendOk", offset } }).verdict
  }
  for (let offset = 0; offset < 500; offset++) append(offset)
  using keys = vi.spyOn(Object, "keys")
  expect(append(500)).toBe("consistent")
  expect(keys.mock.calls.length).toBeLessThan(100)
  expect(append(7)).toBe("inconsistent")
})

it("limits the explanation of a violation by the size of the states", () => {
  const { apply } = ownLog()
  const earlier = Array.from({ length: 3_000 }, (_, entry) => -1 - entry)
  let calls = 0
  // The mark only saves the time of the guard's repeated calls.
  const log = markBuiltIn<JudgedObject>({
    initial: earlier,
    apply: (state, operation) => {
      expect(++calls).toBeLessThan(10_000)
      return [apply(state, operation)[0], { _tag: "AppendOk", offset: state.length - earlier.length }]
    },
  })
  expect(explain(judge(log, appends(200, 190)))).toContain("but expected")
})

it("stops at the time limit, however long a step takes", () => {
  const log = ownLog()
  using _clock = vi.spyOn(performance, "now").mockImplementation(() => log.copied)
  expect(judge(log, appends(3_000), { milliseconds: 70_000 })).toMatchObject({ verdict: "unknown", reached: "time" })
  expect(log.copied).toBeLessThan(80_000)
})

it.each(["linearizable", "sequential"] as const)("counts the states towards the memory limit: %s", (consistency) => {
  // The states have half a million entries together, of eight bytes each.
  const verdict = judge(ownLog(), appends(1_000), { bytes: 3_500_000, consistency })
  expect(verdict).toMatchObject({ verdict: "unknown", reached: "memory" })
})

it("identifies long arrays by their contents, and stores their common runs once", () => {
  const interner = new ValueInterner()
  const windows = () => Array.from({ length: 200 }, (_, from) => Array.from({ length: 2_000 }, (_, at) => from + at))
  expect(windows().map((window) => interner.of(window))).toEqual([...Array(200).keys()])
  expect(windows().map((window) => interner.of(window))).toEqual([...Array(200).keys()])
  expect(interner.of(windows()[0].with(1_000, 0))).toBe(200)
  expect(interner.bytes).toBeLessThan(10 * 200 * 2_000)
})

it("does not keep the tables of all partitions at once", () => {
  using kindOf = vi.spyOn(Transitions.prototype, "kindOf")
  const adds = Array.from({ length: 100 }, (_, value): RecordedOperation<any, any> => ({
    process: "p",
    operation: { _tag: "Add", value },
    invoked: 2 * value,
    outcome: { _tag: "Ok", result: { _tag: "AddOk", added: value > 0 }, at: 2 * value + 1 },
  }))
  expect(judge(setOfValues(), adds).verdict).toBe("inconsistent")
  expect(new Set(kindOf.mock.contexts).size).toBe(1)
})
