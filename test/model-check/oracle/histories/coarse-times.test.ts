import { expect, it, vi } from "vitest"
import { assertConsistent, explain, judge, judgeTransactions } from "../../../../model-check/oracle/index.ts"
import { register } from "../../../../src/index.ts"

const SECOND = 1_800_000_000

/** Writes that take no time, by their processes and times. */
const writes = (processes: string, ...times: ReadonlyArray<number>) =>
  times.map((at, value) =>
    ({
      process: processes[value],
      operation: { _tag: "Write", value },
      steps: [{ _tag: "Write", key: "x", value }],
      invoked: at,
      outcome: { _tag: "Ok", result: { _tag: "WriteOk" }, at },
    }) as const
  )

const tied = writes("ab", SECOND, SECOND)

it.each([1, 1e3, 1e6])("counts the operations that whole seconds leave unordered, at %d units per second", (unit) => {
  const verdict = judge(register(0), writes("abc", SECOND * unit, SECOND * unit, (SECOND + 1) * unit))
  expect(verdict).toMatchObject({ verdict: "consistent", coarseTimes: { operations: 2 } })
  expect(explain(verdict)).toMatch(/too coarse.* 2 operations .*milliseconds/)
})

it.each([
  ["ties within one process", writes("aab", SECOND, SECOND, SECOND + 1)],
  ["a clock with fractions", writes("abc", SECOND, SECOND, SECOND + 0.5)],
  ["logical times", writes("ab", 7, 7)],
  ["times that are all 0", writes("ab", 0, 0)],
])("does not call %s coarse", (_, history) => {
  expect(judge(register(0), history)).not.toHaveProperty("coarseTimes")
})

it("names coarse times only in a check of real-time order", () => {
  expect(explain(judgeTransactions("strict-serializable", tied))).toContain("too coarse")
  expect(judgeTransactions("serializable", tied)).not.toHaveProperty("coarseTimes")
  expect(judge(register(0), tied, { consistency: "sequential" })).not.toHaveProperty("coarseTimes")
})

it("an assertion passes with a warning", () => {
  using warning = vi.spyOn(console, "warn").mockImplementation(() => {})
  assertConsistent(register(0), tied)
  expect(String(warning.mock.lastCall)).toContain("too coarse")
})
