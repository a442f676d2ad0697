import { Effect, Schema } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { errorText } from "../../../../model-check/report/reporters/outcome-text.ts"
import { ignore, machine, named, system, unordered } from "../../../../src/index.ts"

it("names the bound that leaves a property open in a complete search", () => {
  const { next, process, setTimer } = machine({
    volatile: { n: Schema.Int },
    messages: Schema.Never,
    timers: ["retry"],
  })
  const client = process({
    initial: { n: 0 },
    start: (s) => next(s, setTimer("retry")),
    timers: { retry: ({ n }) => n === 1 ? ignore : next({ n: n + 1 }, setTimer("retry")) },
    exhausted: ({ n }) => n === 1,
  })
  const retries = system({ name: "retries", processes: [named("client", client)], network: unordered() })
  const model = retries.model({ succeeds: retries.eventually((s) => s.state.client.n > 1) })
  const report = Effect.runSync(check(model))
  const about = { suite: "retries", configuration: "one", constants: {}, expected: { verdict: "holds" } as const }
  expect(errorText({ ...about, model, report })).toContain("incomplete: succeeds is undecided: the budget of client")
})
