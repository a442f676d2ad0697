import * as fc from "fast-check"
import { beforeEach, describe, expect, it } from "vitest"
import { CompiledModel, type CompiledState } from "../../../../model-check/engine/step/compiled-model.ts"
import { TwoPhase } from "../../../../spec/tla/two-phase.ts"
import { naiveReplay, naiveTwin } from "../../../support/naive-twin.ts"
import { randomModel, soundDescription } from "../../../support/random-model.ts"
import { randomSystem, systemDescription } from "../../../support/random-system.ts"
import { models, replay } from "../../../support/replay.ts"
import { slowRows } from "../../../support/slow.ts"
import { lower } from "../../../support/thresholds.ts"

// Every new value relocates vectors, which must not affect retained states.
beforeEach(() => lower({ WORD_BITS: 1, INTERNED_BITS: 1, COUNT_BITS: 1 }))

const MAX_STATES = 150

describe("a compiled model", () => {
  it.each(slowRows([
    { what: "models", described: soundDescription.map((of) => () => randomModel(of)) },
    { what: "systems", described: systemDescription.map((of) => () => randomSystem(of)) },
  ]))("finds the same states and steps as the naive twin in random $what", async ({ described }) => {
    await fc.assert(
      fc.property(described, (modelOf) => {
        const model = modelOf()
        const twin = naiveTwin(model, { maxStates: MAX_STATES })
        fc.pre(twin.distinct <= MAX_STATES)
        const compiled = new CompiledModel(model)
        const states = new Map<string, CompiledState>()
        let generated = 0
        const reach = (state: CompiledState) => {
          generated++
          const name = compiled.fingerprint(state)
          if (!states.has(name)) states.set(name, state)
        }
        model.initial.forEach((_, index) => reach(compiled.initial(index)))
        for (const state of states.values()) {
          for (const step of compiled.enabled(state)) {
            reach(step.state)
            const alone = compiled.step(state, step.action, step.parameters)
            expect(alone && compiled.fingerprint(alone)).toBe(compiled.fingerprint(step.state))
          }
        }
        expect([states.size, generated]).toEqual([twin.distinct, twin.generated])
        // States are still valid after all these relocations.
        const start = compiled.initial()
        const steps = compiled.enabled(start).slice(-1)
        expect(naiveReplay(model, compiled.trace(start, steps), "")).toBe("there is no ")
      }),
      { numRuns: models(20), ...replay },
    )
  }, 7_200_000)

  it("names an unknown action in its error", () => {
    const compiled = new CompiledModel(TwoPhase({ rms: 2 }))
    expect(compiled.layout.stride).toBeGreaterThan(2)
    expect(() => compiled.step(compiled.initial(), "commit")).toThrow(
      "the model TwoPhase has no action commit; expected one of: ",
    )
    expect(compiled.step(compiled.initial(), "rmPrepare", { rm: "rm3" })).toBeUndefined()
  })
})
