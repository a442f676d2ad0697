import * as fc from "fast-check"
import { expect, it } from "vitest"
import { judge, judgeTransactions, leased, mutex } from "../../../../model-check/oracle/index.ts"
import { models, replay } from "../../../support/replay.ts"

const lock = (changes: object): any => ({
  process: "a",
  operation: { _tag: "Lock", owner: "a" },
  steps: [],
  invoked: 0,
  outcome: { _tag: "Ok", result: { _tag: "LockOk" }, at: 1 },
  ...changes,
})

it("rejects every time that is not a number, and names its field", async () => {
  const times = fc.oneof(
    fc.string(),
    fc.nat().map(String),
    fc.bigInt(),
    fc.date(),
    fc.constantFrom(undefined, null, NaN),
  )
  await fc.assert(
    fc.property(times, (time) => {
      expect(() => judge(mutex(), [lock({ invoked: time })])).toThrow("of a is not a number: invoked is")
      expect(() => judge(mutex(), [lock({ outcome: { _tag: "Ok", at: time } })])).toThrow("outcome.at is")
      expect(() => judgeTransactions("serializable", [lock({ invoked: time })])).toThrow("invoked is")
      expect(() => judge(leased(mutex(), { milliseconds: 1 }), [lock({ milliseconds: { invoked: time, at: 1 } })]))
        .toThrow("milliseconds.invoked is")
    }),
    { ...replay, numRuns: models(200) },
  )
})

it("rejects an unknown outcome tag, but accepts a failure without a time", () => {
  expect(() => judge(mutex(), [lock({ outcome: { _tag: "ok", at: 1 } })])).toThrow("one of: Ok, Failed, Unknown")
  expect(judge(mutex(), [lock({ outcome: { _tag: "Failed" } })]).verdict).toBe("consistent")
})
