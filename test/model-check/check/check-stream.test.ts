import { Effect, Schema, Stream } from "effect"
import { expect, it } from "vitest"
import { checkStream } from "../../../model-check/check/check-stream.ts"
import { CheckFailed } from "../../../model-check/report/outcome/check-failed.ts"
import { range, variables } from "../../../src/index.ts"
import { slow } from "../../support/slow.ts"

const { action, always, model } = variables({ n: Schema.Int })
const counter = (last: number) =>
  model({
    name: "counter",
    initial: { n: 0 },
    actions: { add: action({ by: range(1, 2) }, (s, { by }) => s.n < last && { n: s.n + by }) },
    properties: { natural: always((s) => s.n >= 0) },
  })
const endless = counter(Infinity)

slow("emits progress updates, and then the report", async () => {
  const seen = await Effect.runPromise(Stream.runCollect(checkStream(counter(300), { slice: 0 })))
  const [first] = seen
  expect(first).not.toHaveProperty("verdict")
  expect(seen.filter((progress) => "verdict" in progress)).toEqual([seen.at(-1)])
  expect(seen.at(-1)).toMatchObject({ verdict: "holds", distinct: 302 })
  const distinct = seen.map((progress) => progress.distinct)
  expect(distinct).toEqual(distinct.toSorted((one, other) => one - other))
})

it("cancels the check when the consumer closes the stream", async () => {
  const seen = await Effect.runPromise(checkStream(endless, { slice: 1 }).pipe(Stream.take(3), Stream.runCollect))
  expect(seen).toHaveLength(3)
})

it("fails with the error of the check", async () => {
  const wrong = checkStream(endless, { slice: -1 })
  const failed = await Effect.runPromise(Effect.flip(Stream.runDrain(wrong)))
  expect(failed).toBeInstanceOf(CheckFailed)
  expect(failed.message).toContain("slice must be a non-negative number of milliseconds, but is -1")
})
