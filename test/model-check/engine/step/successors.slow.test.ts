import * as fc from "fast-check"
import { expect, it } from "vitest"
import { DISABLED, FAIR_STEP, HEADER } from "../../../../model-check/engine/abi.ts"
import { PagedFrontier } from "../../../../model-check/engine/state/frontier.ts"
import { Successors } from "../../../../model-check/engine/step/successors.ts"
import { compile } from "../../../../model-check/engine/step/transitions.ts"
import { randomModel, soundDescription } from "../../../support/random-model.ts"
import { randomSystem, systemDescription } from "../../../support/random-system.ts"
import { reaching } from "../../../support/reaching.ts"
import { lower } from "../../../support/thresholds.ts"

const narrow = (bits: number, bytes: number, states: number): void =>
  lower({
    WORD_BITS: 8,
    INTERNED_BITS: 1,
    COUNT_BITS: 1,
    MAX_MISS_RATE: 1 / 2,
    FEW_BYTES: bytes,
    CLUSTER_BITS: bits,
    OUTCOME_BITS: bits,
    STABLE_MIN: states,
    STABLE_MAX: states,
  })

it.each([
  { what: "models", described: soundDescription.map((of) => () => randomModel(of)) },
  { what: "systems", described: systemDescription.map((of) => () => randomSystem(of)) },
])("lists all steps from a state of random $what, with the fingerprints of their targets", async ({ described }) => {
  const numbers = fc.array(fc.nat(), { minLength: 20, maxLength: 120, size: "max" })
  let listed = 0
  await fc.assert(
    fc.property(
      described,
      numbers,
      fc.constantFrom(1, 4),
      fc.nat(30),
      fc.constantFrom(3, 12),
      fc.constantFrom(2 ** 10, 2 ** 20),
      (make, choices, states, last, bits, bytes) => {
        narrow(bits, bytes, states)
        const model = make()
        const transitions = compile(model)
        const { instances, layout } = transitions
        const frontier = new PagedFrontier(layout, "dfs", 1)
        const successors = new Successors(transitions, frontier, { stutters: true })
        const fingerprint = new Int32Array(2)
        const goTo = (words: Int32Array) => {
          layout.fingerprint(words, 0, fingerprint)
          frontier.push().words.set([...fingerprint, 0, 1, ...words])
          frontier.take()
        }
        goTo(transitions.initial(model, 0))
        for (const [step, choice] of choices.entries()) {
          // Stop rebuilding the tables, so that they must detect their own staleness.
          if (step === last) narrow(bits, bytes, 1_000_000)
          successors.count = 0
          const enabled = successors.list(0, 1)
          layout.settle()
          const { count, hi, lo, outcomes, stutters } = successors
          const steps = Array.from({ length: count }, (_, index) => [successors.instances[index], outcomes[index]])
          const { words } = frontier.current
          const known = [...instances.keys()].flatMap((instance) => {
            const outcome = transitions.outcome(instance, words, HEADER)
            return outcome === DISABLED ? [] : [[instance, outcome]]
          })
          const idle = new Map(
            Array.from({ length: stutters.length / 2 }, (_, at) => [stutters[2 * at], stutters[2 * at + 1]]),
          )
          const changing = known.filter(([instance, outcome]) => idle.get(instance) !== outcome)
          expect([enabled, idle.size]).toEqual([known.length, known.length - count])
          const kinds = known.flatMap(([instance, outcome]) => {
            const isFault = transitions.faults[outcome]
            const isFairStep = !idle.has(instance) && !isFault && instances[instance]?.isFair === true
            return [2 ** (Number(!idle.has(instance)) + 2 * Number(isFault)), isFairStep ? FAIR_STEP : 0]
          })
          expect(successors.kinds).toBe([...new Set(kinds)].reduce((sum, kind) => sum + kind, 0))
          expect(steps.toSorted(([one], [other]) => one - other)).toEqual(changing)
          const reached = steps.map((_, index) => successors.vector(index).slice())
          reached.forEach((vector, index) => {
            layout.fingerprint(vector, 0, fingerprint)
            expect([lo[index], hi[index]]).toEqual([...fingerprint])
            expect(vector).not.toEqual(words.subarray(HEADER, HEADER + layout.stride))
          })
          listed += count
          if (count > 0) goTo(reached[choice % count])
        }
      },
    ),
    reaching(200, { listed: 1_000 }, () => ({ listed })),
  )
})
