import { describe, expect, it } from "vitest"
import {
  assertConsistent,
  explain,
  growOnlySet,
  HistoryReader,
  judge,
  type RecordedOperation,
  sharedCounter,
} from "../../../../model-check/oracle/index.ts"

type Recorded = RecordedOperation<any, any>

const add: Recorded = {
  process: "a",
  operation: { _tag: "Add", amount: 1 },
  invoked: 0,
  outcome: { _tag: "Ok", result: { _tag: "AddOk" }, at: 1 },
}

const read = (process: string, invoked: number, value: number | "fails", isFinal = false): Recorded => ({
  process,
  operation: { _tag: "Read" },
  invoked,
  outcome: value === "fails"
    ? { _tag: "Failed", at: invoked + 1 }
    : { _tag: "Ok", result: { _tag: "ReadOk", value }, at: invoked + 1 },
  isFinal,
})

const judged = (reads: ReadonlyArray<Recorded>, time = 0) =>
  judge(sharedCounter(), [add, ...reads], { consistency: "convergent", staleness: { time } })

describe("convergence", () => {
  const [stale, fresh] = [read("b", 2, 0), read("b", 20, 1)]

  it.each<[string, string, ReadonlyArray<Recorded>, number?]>([
    ["consistent", "only the final reads agree", [stale, read("c", 20, 1, true)]],
    ["inconsistent", "an earlier final read differs", [read("b", 2, 0, true), read("b", 20, 1, true)]],
    ["unknown", "the only final read has failed", [fresh, read("c", 20, "fails", true)]],
    ["consistent", "a read is stale within the time to settle", [stale, read("c", 20, 1)], 5],
    ["inconsistent", "a read is stale after the time to settle", [read("b", 8, 0), fresh], 5],
    ["unknown", "no read follows the time to settle", [fresh], 50],
    ["unknown", "a stale read may have come too early", [stale, fresh]],
    ["unknown", "a stale read precedes one that has failed", [stale, read("b", 20, "fails"), read("c", 20, 1)]],
    ["inconsistent", "the last read of a process is stale", [stale, read("c", 20, 1)]],
    ["consistent", "a read precedes an update that has timed out", [
      read("b", 2, 0),
      { ...add, invoked: 5, outcome: { _tag: "Unknown" } },
      read("c", 20, 2),
    ]],
  ])("is %s if %s", (expected, _, reads, time) => {
    expect(judged(reads, time).verdict).toBe(expected)
  })

  it.each([
    ["consistent", []],
    ["consistent", [2]],
    ["inconsistent", [1, 1]],
    ["inconsistent", [1, 3]],
  ])("is %s if a set's replica returns %j before it has settled", (expected, values) => {
    const returning = (recorded: Recorded, values: ReadonlyArray<number>): Recorded => ({
      ...recorded,
      outcome: { _tag: "Ok", result: { _tag: "ReadOk", values }, at: recorded.invoked + 1 },
    })
    const history = [
      { ...add, operation: { _tag: "Add", value: 1 } },
      { ...add, process: "c", operation: { _tag: "Add", value: 2 }, outcome: { _tag: "Unknown" } } as const,
      returning(stale, values),
      returning({ ...fresh, isFinal: true }, [1, 2]),
    ]
    expect(judge<any, any>(growOnlySet(), history, { consistency: "convergent" }).verdict).toBe(expected)
  })

  it("asks which reads are final", () => {
    expect(explain(judged([stale, fresh]))).toContain("Mark those reads")
  })

  const line = { process: 0, operation: { _tag: "Read" }, final: true }
  it.each(
    [
      ["jepsen", "{:process 0, :type :invoke, :f :read, :value nil, :final? true}"],
      ["json-lines", JSON.stringify({ ...line, _tag: "Invoked" })],
      ["json-lines", JSON.stringify({ ...line, invoked: 0, outcome: { _tag: "Unknown" } })],
    ] as const,
  )("takes the mark of a final read from a file: %s %s", (format, text) => {
    const reader = new HistoryReader("counter", { format })
    reader.read(text)
    expect([reader.end()[0].isFinal, reader.ignored.fields]).toEqual([true, []])
  })
})

it("rejects a time of staleness for a model that ignores real time", () => {
  expect(() => judge(sharedCounter(), [add], { consistency: "sequential", staleness: { time: 1 } }))
    .toThrow("does not apply to sequential")
})

it("does not assert that updates alone are consistent", () => {
  expect(() => assertConsistent(sharedCounter(), [add, read("b", 2, "fails")])).toThrow("no read completed")
  expect(assertConsistent(sharedCounter(), [add], { allowEmpty: true })).toMatchObject({ vacuous: "unread" })
})

it("suggests transactions at a limit only for a user's own object", () => {
  const advice = (object: ReturnType<typeof sharedCounter>) =>
    explain(judge(object, [add, read("b", 2, 1)], { bytes: 1 })).includes("ReadRange")
  expect([advice({ ...sharedCounter() }), advice(sharedCounter())]).toEqual([true, false])
})
