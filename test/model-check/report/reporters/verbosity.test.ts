import { Effect, Schema } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { renderOutcome } from "../../../../model-check/report/outcome/rendered.ts"
import { renderedWarnings } from "../../../../model-check/report/reporters/caveats.ts"
import { outcomeText, textRenderer } from "../../../../model-check/report/reporters/outcome-text.ts"
import { plain } from "../../../../model-check/report/text/paint.ts"
import { machine, named, system, unordered } from "../../../../src/index.ts"

it("shows the text that is the same for most runs only in a verbose report", () => {
  const { next, process, send } = machine({
    durable: { hasArrived: Schema.Boolean },
    messages: Schema.TaggedUnion({ Ping: {} }),
  })
  const node = (peer: string) =>
    process({
      initial: { hasArrived: false },
      start: (state) => next(state, send(peer, { _tag: "Ping" })),
      receive: { Ping: () => next({ hasArrived: true }) },
    })
  const lossy = system({
    name: "ping",
    processes: [named("a", node("b")), named("b", node("a"))],
    network: unordered({ loss: 1 }),
  })
  const model = lossy.model({ arrives: lossy.eventually((s) => s.state.a.hasArrived) })
  const about = { suite: "", configuration: "ping", constants: {}, expected: { verdict: "holds" } } as const
  const outcome = { ...about, model, report: Effect.runSync(check(model)) }
  for (
    const text of ["fingerprint collision", "never enabled in the cycle", "a message is delivered unless it is lost"]
  ) {
    expect(outcomeText(outcome, plain, true)).toContain(text)
    expect(outcomeText(outcome, plain)).not.toContain(text)
  }
  expect(outcomeText(outcome, plain)).toContain("assumes (bound)")
  expect(renderedWarnings(renderOutcome(outcome, textRenderer), plain), "in a summary").toBeUndefined()
})
