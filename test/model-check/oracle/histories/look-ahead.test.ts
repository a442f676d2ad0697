/** The search rejects some results before their operations are invoked. The explanation must not stop there. */
import { expect, it } from "vitest"
import { appendLog, judge, type RecordedOperation, sharedCounter } from "../../../../model-check/oracle/index.ts"

type Recorded = RecordedOperation<any, any>

const completed = (process: string, invoked: number, operation: unknown, result: unknown, lasts = 1): Recorded => ({
  process,
  operation,
  invoked,
  outcome: { _tag: "Ok", result, at: invoked + lasts },
})
const append = (process: string, invoked: number, value: number, offset = value, lasts = 1): Recorded =>
  completed(process, invoked, { _tag: "Append", value }, { _tag: "AppendOk", offset }, lasts)
const readOk = (...values: ReadonlyArray<number>) => ({ _tag: "ReadOk", values })

it("expects the offset that is left after all concurrent appends", () => {
  const wrong = append("c", 10, 4, 0, 5)
  const others = [append("a", 0, 0), append("a", 2, 1), append("b", 9, 2, 2, 7), append("a", 11, 3)]
  expect(judge(appendLog(), [...others, wrong])).toMatchObject({
    longest: others,
    stuck: [{ recorded: wrong, expected: { _tag: "AppendOk", offset: 4 } }],
  })
})

it("expects a read to return all entries that were appended before it", () => {
  const wrong = completed("b", 10, { _tag: "Read", from: 0 }, readOk(0))
  expect(judge(appendLog(), [append("a", 0, 0), append("a", 2, 1), append("a", 4, 2), wrong]))
    .toMatchObject({ stuck: [{ recorded: wrong, expected: readOk(0, 1, 2) }] })
})

it("counts a timed-out append only if a result requires it", () => {
  const timedOut = (value: number): Recorded => ({
    process: `lost${value}`,
    operation: { _tag: "Append", value },
    invoked: 0,
    outcome: { _tag: "Unknown" },
  })
  const wrong = append("b", 10, 3, 0)
  expect(judge(appendLog(), [timedOut(8), timedOut(9), append("a", 0, 0), append("a", 2, 2), wrong]))
    .toMatchObject({ stuck: [{ recorded: wrong, expected: { _tag: "AppendOk", offset: 3 } }] })
})

it("expects the current value of a counter in a long history", () => {
  const add = { _tag: "AddAndGet", amount: 1 }
  const adds = Array.from(
    { length: 300 },
    (_, at) => completed("a", 2 * at, add, { _tag: "AddAndGetOk", value: at + 1 }),
  )
  const wrong = completed("b", 600, { _tag: "Read" }, { _tag: "ReadOk", value: 7 })
  expect(judge(sharedCounter(), [...adds, wrong]))
    .toMatchObject({ stuck: [{ recorded: wrong, expected: { _tag: "ReadOk", value: 300 } }] })
})
