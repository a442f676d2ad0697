import { expect, it } from "vitest"
import { explain, judge, queue, type RecordedOperation } from "../../../../model-check/oracle/index.ts"

it("checks a queue history with more operations than a call can have arguments", () => {
  const history = Array.from({ length: 140_000 }, (_, index): RecordedOperation<any, any> => {
    const [operation, result] = index % 2 === 0
      ? [{ _tag: "Enqueue", value: index }, { _tag: "EnqueueOk" }]
      : [{ _tag: "Dequeue" }, { _tag: "DequeueOk", value: index - 1 }]
    return { process: "p", operation, invoked: 2 * index, outcome: { _tag: "Ok", result, at: 2 * index + 1 } }
  })
  expect(judge(queue(), history).verdict).toBe("consistent")
})

it.each([["reordered", [9_001, 9_000]], ["lost", [9_001]]])("names a %s element of a long queue first", (_, wrong) => {
  const values = Array.from({ length: 10_000 }, (_, value) => value)
  const history = [
    ...values.map((value) => [{ _tag: "Enqueue", value }, { _tag: "EnqueueOk" }]),
    ...values.toSpliced(9_000, 2, ...wrong).map((value) => [{ _tag: "Dequeue" }, { _tag: "DequeueOk", value }]),
  ].map(([operation, result], index): RecordedOperation<any, any> => (
    { process: "p", operation, invoked: 2 * index, outcome: { _tag: "Ok", result, at: 2 * index + 1 } }
  ))
  expect(explain(judge(queue(), history))).toMatch(/Enqueue 9000 [^]*Dequeue → 9001\b/)
})
