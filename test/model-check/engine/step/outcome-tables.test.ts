import { Schema } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { OutcomeTables } from "../../../../model-check/engine/step/outcome-tables.ts"
import { compile } from "../../../../model-check/engine/step/transitions.ts"
import { range, set, variables } from "../../../../src/index.ts"
import { randomModel, soundDescription } from "../../../support/random-model.ts"
import { randomSystem, systemDescription } from "../../../support/random-system.ts"
import { walkVectors } from "../../../support/random-walk.ts"
import { reaching } from "../../../support/reaching.ts"
import { slowRows } from "../../../support/slow.ts"
import { lower } from "../../../support/thresholds.ts"

// Fields widen with nearly every new value, and move. Many read too much for a table.
const narrow = (bits: number): void => lower({ WORD_BITS: 8, INTERNED_BITS: 1, COUNT_BITS: 1, OUTCOME_BITS: bits })

it.each([
  { what: "models", described: soundDescription.map((of) => () => randomModel(of)) },
  ...slowRows([{ what: "systems", described: systemDescription.map((of) => () => randomSystem(of)) }]),
])("learns outcomes of random $what, and returns only correct ones", async ({ described }) => {
  let known = 0
  const numbers = fc.array(fc.nat(), { minLength: 20, maxLength: 60, size: "max" })
  await fc.assert(
    fc.property(
      described,
      numbers,
      fc.integer({ min: 1, max: 20 }),
      fc.constantFrom(0, 2, 6, 31),
      (make, choices, period, bits) => {
        narrow(bits)
        const model = make()
        const transitions = compile(model)
        const { instances, layout } = transitions
        const tables = new OutcomeTables(transitions)
        walkVectors(model, transitions, choices, (words, state) => {
          const behindGates = [...instances.keys()].filter((number) => instances[number].elementFields.length > 0)
          if (state % period === 0) tables.build(behindGates)
          else tables.revalidate()
          tables.enter(words, 0)
          for (const instance of behindGates) {
            const copies = layout.get(words, 0, instances[instance].elementFields[0])
            if (copies === 0) continue
            const cached = tables.outcome(instance, copies)
            const outcome = transitions.outcome(instance, words, 0)
            expect([-1, outcome]).toContain(cached)
            if (cached >= 0) known++
            else tables.learn(instance, copies, outcome)
          }
        })
      },
    ),
    reaching(200, { known: 100 }, () => ({ known })),
  )
})

it("invalidates a disabled outcome when an element that the instance searched for is discovered", () => {
  narrow(31)
  const { action, each, model } = variables({ n: range(0, 9), held: set(Schema.Int), sent: set(Schema.Int) })
  const looking = model({
    name: "looking",
    initial: { n: 0, held: [1, 2, 3], sent: [] },
    actions: {
      count: action((s) => s.n < 9 && { n: s.n + 1, ...(s.n === 5 && { sent: { add: [7] } }) }),
      take: action({ m: each("held") }, (s, { m }) => s.sent.some(7) && { held: { remove: [m] } }),
    },
  })
  const transitions = compile(looking)
  const tables = new OutcomeTables(transitions)
  const cached: Array<ReadonlyArray<number>> = []
  walkVectors(looking, transitions, Array<number>(9).fill(0), (words, state) => {
    // Instance 0 is `count`.
    const takes = [1, 2, 3]
    if (state === 1) tables.build(takes)
    else tables.revalidate()
    tables.enter(words, 0)
    cached.push(takes.map((instance) => {
      const known = tables.outcome(instance, 1)
      if (known < 0) tables.learn(instance, 1, transitions.outcome(instance, words, 0))
      return known
    }))
  })
  expect(cached.slice(2, 5)).toEqual([[0, 0, 0], [0, 0, 0], [0, 0, 0]])
  expect(cached.slice(6).flat()).not.toContain(0)
})
