import { Effect } from "effect"
import { expect, it } from "vitest"
import { judge, recorded, sharedCounter } from "../../../../model-check/oracle/index.ts"

it("runs the Effects that handlers return, and records a failure as an unknown outcome", async () => {
  let count = 0
  const counter = recorded(sharedCounter(), {
    Add: ({ amount }) => Effect.andThen(Effect.sync(() => count += amount), Effect.fail(new Error("connection lost"))),
    Read: () => Effect.promise(async () => ({ _tag: "ReadOk", value: count } as const)),
  })
  await expect(counter.call("a", { _tag: "Add", amount: 2 })).rejects.toThrow("connection lost")
  expect(await counter.call("b", { _tag: "Read" })).toEqual({ _tag: "ReadOk", value: 2 })
  expect(counter.operations.map(({ outcome }) => outcome._tag)).toEqual(["Unknown", "Ok"])
  expect(judge(counter.object, counter.operations).verdict).toBe("consistent")
})
