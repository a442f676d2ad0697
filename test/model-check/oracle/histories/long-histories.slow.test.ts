import { expect, it } from "vitest"
import { judge, queue, type RecordedOperation } from "../../../../model-check/oracle/index.ts"

it("checks a queue history with more operations than a call can have arguments", () => {
  const history = Array.from({ length: 140_000 }, (_, index): RecordedOperation<any, any> => {
    const [operation, result] = index % 2 === 0
      ? [{ _tag: "Enqueue", value: index }, { _tag: "EnqueueOk" }]
      : [{ _tag: "Dequeue" }, { _tag: "DequeueOk", value: index - 1 }]
    return { process: "p", operation, invoked: 2 * index, outcome: { _tag: "Ok", result, at: 2 * index + 1 } }
  })
  expect(judge(queue(), history).verdict).toBe("consistent")
})
