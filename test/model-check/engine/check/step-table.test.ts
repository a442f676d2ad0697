import * as fc from "fast-check"
import { beforeEach, expect, it } from "vitest"
import { DISABLED } from "../../../../model-check/engine/abi.ts"
import { Predicates } from "../../../../model-check/engine/check/predicates.ts"
import { StepTable } from "../../../../model-check/engine/check/step-table.ts"
import { compile } from "../../../../model-check/engine/step/transitions.ts"
import { randomModel, soundDescription } from "../../../support/random-model.ts"
import { reserveCopies, walkVectors } from "../../../support/random-walk.ts"
import { reaching } from "../../../support/reaching.ts"
import { lower } from "../../../support/thresholds.ts"

// Fields widen and move with nearly every new value, and many predicates read too much for a table.
beforeEach(() => lower({ WORD_BITS: 8, INTERNED_BITS: 1, COUNT_BITS: 1, STEP_BITS: 6 }))

it("caches steps, and only those that satisfy all predicates", async () => {
  let known = 0
  await fc.assert(
    fc.property(soundDescription, fc.array(fc.nat(), { minLength: 10, maxLength: 30 }), (description, choices) => {
      const model = randomModel(description)
      const transitions = compile(model)
      const { instances, layout, calls } = transitions
      const { steps } = new Predicates(transitions, model)
      const table = new StepTable(transitions)
      walkVectors(model, transitions, choices, (words, state) => {
        for (const instance of instances.keys()) {
          const outcome = transitions.outcome(instance, words, 0)
          reserveCopies(transitions, outcome, words)
          // A newly interned value has no place in the vector yet.
          if (outcome === DISABLED || !layout.isSettled) continue
          const isKnown = table.knows(steps, outcome, words, 0, state)
          const after = words.slice()
          transitions.apply(outcome, after, 0)
          const holds = steps.every(({ decidingResult, call }) =>
            calls.evaluateStep(call, words, 0, after, 0) !== decidingResult
          )
          expect(isKnown && !holds).toBe(false)
          if (isKnown) known++
          else if (holds) table.learn(steps, outcome, words, 0, state)
        }
      })
    }),
    reaching(500, { known: 2_000 }, () => ({ known })),
  )
})
