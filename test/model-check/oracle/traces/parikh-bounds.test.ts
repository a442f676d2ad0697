import * as fc from "fast-check"
import { afterAll, describe, expect, it } from "vitest"
import { CompiledModel } from "../../../../model-check/engine/step/compiled-model.ts"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import { ParikhBounds } from "../../../../model-check/oracle/traces/parikh-bounds.ts"
import type { TraceEvent } from "../../../../model-check/oracle/traces/trace-event.ts"
import { twoPhaseCommit } from "../../../../src/commit/two-phase-commit/constructors.ts"
import { fifo, unordered } from "../../../../src/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow } from "../../../support/slow.ts"
import { lower } from "../../../support/thresholds.ts"
import { choices, chooser, corrupted, naivelyExplained, naivelyLogged } from "./naive-judge.ts"
import { post, reactions } from "./post.ts"

// Infer symmetry immediately, even in small searches.
lower({ STATES: 1 })

const names = ["a", "b", "c", "d"]

const bare = (events: ReadonlyArray<TraceEvent>): ReadonlyArray<TraceEvent> =>
  events.flatMap(({ action }) => typeof action === "string" ? [{ action }] : [])

describe("Parikh bounds", () => {
  /** The number of states that the bounds have pruned. */
  let pruned = 0
  const { allow } = ParikhBounds.prototype
  ParikhBounds.prototype.allow = function(...args) {
    const isAllowed = allow.apply(this, args)
    if (!isAllowed) pruned++
    return isAllowed
  }
  afterAll(() => void (ParikhBounds.prototype.allow = allow))

  slow("never reject a valid trace that has only action names", async () => {
    await fc.assert(
      fc.property(reactions, fc.nat(4), choices, (table, crowd, choices) => {
        const model = post(names, table, crowd)
        const { one } = chooser(choices)
        const compiled = new CompiledModel(model)
        const events: Array<TraceEvent> = []
        let state = compiled.initial()
        while (events.length < 16) {
          // `look` reads every participant, which defeats the bounds, so allow it only early.
          const steps = compiled.enabled(state).filter(({ action }) => action !== "look" || events.length < 4)
          if (steps.length === 0) break
          const step = one(steps)
          state = step.state
          events.push({ action: step.action })
        }
        expect(new Oracle(model).judge(events).verdict).toBe("consistent")
      }),
      reaching(400, { pruned: 5 }, () => ({ pruned })),
    )
  }, 7_200_000)

  it("change no verdict on corrupted traces", async () => {
    pruned = 0
    let inconsistent = 0
    await fc.assert(
      fc.property(reactions, fc.nat(4), choices, (table, crowd, choices) => {
        const model = post(names, table, crowd)
        const choose = chooser(choices)
        const events = naivelyLogged(model, choose, 4, 0)
        fc.pre(events.length > 0)
        const wrong = bare(corrupted(model, [...events, ...events.slice(choose.choose(events.length))], choose))
        const verdict = new Oracle(model).judge(wrong)
        if (verdict.verdict === "inconsistent") inconsistent++
        expect(verdict.verdict === "inconsistent" ? verdict.explained : wrong.length)
          .toBe(naivelyExplained(model, [wrong], 0))
      }),
      reaching(60, { inconsistent: 1 }, () => ({ inconsistent })),
    )
  }, 7_200_000)

  slow("change no verdict on traces of two-phase commit", async () => {
    const definitions = fc.record({
      participants: fc.constantFrom(2, 3),
      maxDecisionRequests: fc.nat(1),
      network: fc.constantFrom(unordered(), unordered({ loss: 1 }), fifo()),
    })
    pruned = 0
    let inconsistent = 0
    await fc.assert(
      fc.property(definitions, choices, (definition, choices) => {
        const model = twoPhaseCommit(definition).model()
        const choose = chooser(choices)
        const events = naivelyLogged(model, choose, 7, 0)
        const wrong = bare(corrupted(model, [...events, ...events.slice(choose.choose(events.length))], choose))
        const oracle = new Oracle(model)
        const verdict = oracle.judge(wrong)
        const explained = verdict.verdict === "inconsistent" ? verdict.explained : wrong.length
        if (verdict.verdict === "inconsistent") inconsistent++
        expect(explained).toBe(naivelyExplained(model, [wrong], 0))
        oracle.begin()
        const rejectedAt = wrong.findIndex((event) => oracle.record(event).verdict !== "consistent")
        expect(rejectedAt < 0 ? wrong.length : rejectedAt).toBe(explained)
      }),
      reaching(10, { inconsistent: 1, pruned: 1 }, () => ({ inconsistent, pruned })),
    )
  }, 7_200_000)
})
