import { expect, it } from "vitest"
import { chronology } from "../../../../model-check/oracle/histories/annotation.ts"
import { judge, type RecordedOperation, timeLine } from "../../../../model-check/oracle/index.ts"
import { register } from "../../../../src/index.ts"

const operations: ReadonlyArray<RecordedOperation<any, any>> = [
  {
    process: "a",
    operation: { _tag: "Write", value: 1 },
    invoked: 100,
    outcome: { _tag: "Ok", result: { _tag: "WriteOk" }, at: 110 },
  },
  {
    process: "b",
    operation: { _tag: "Read" },
    invoked: 2_000,
    outcome: { _tag: "Ok", result: { _tag: "ReadOk", value: 0 }, at: 2_010 },
  },
]
const verdict = judge(register(0), operations)
const annotations = [
  ...[1, 2, 3, 4, 5].map((at) => ({ at, text: `early ${at}` })),
  { at: 500, text: "<n0> is isolated" },
  { at: 3_000, text: "too late to matter" },
]

it("lists the conflicting calls with the events between them, and the last few before them", () => {
  expect(verdict.verdict === "inconsistent" && chronology(verdict, annotations)).toEqual([
    "The faults and the conflicting calls:",
    ...[2, 3, 4, 5].map((at) => `       ${at} ms  early ${at}`),
    "     100 ms  a: Write 1 → ok, at 110 ms",
    "     500 ms  <n0> is isolated",
    "   2,000 ms  b: Read → 0, at 2,010 ms",
  ])
})

it("draws an event between the operations that surround it", () => {
  const svg = timeLine(operations, verdict, annotations)
  const [write, event, read] = ["Write 1", "&lt;n0&gt; is isolated", "Read"]
    .map((label) => Number(new RegExp(`<text x="([\\d.]+)" y="\\d+">${label}`).exec(svg)![1]))
  expect(write).toBeLessThan(event)
  expect(event).toBeLessThan(read)
})
