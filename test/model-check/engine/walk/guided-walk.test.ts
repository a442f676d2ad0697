import { Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { guidedWalks, numbersOf } from "../../../../model-check/engine/walk/guided-walk.ts"
import type { Walk } from "../../../../model-check/engine/walk/walk.ts"
import { walks } from "../../../../model-check/engine/walk/walks.ts"
import { encode, names, NoInitialState, range, record, variables, variant } from "../../../../src/index.ts"
import { randomModel, soundDescription } from "../../../support/random-model.ts"
import { randomSystem, systemDescription } from "../../../support/random-system.ts"
import { reaching } from "../../../support/reaching.ts"
import { models, replay } from "../../../support/replay.ts"
import { runDetails } from "../../../support/run-details.ts"
import { long, slow, slowRows } from "../../../support/slow.ts"

const numbers = fc.array(fc.nat(), { maxLength: 30, size: "max" })
const many = fc.array(numbers, { minLength: 5, maxLength: 20, size: "max" })

describe("a guided walk", () => {
  it.each([["a model", soundDescription.map(randomModel)], ["a system", systemDescription.map(randomSystem)]])(
    "of %s is reproduced by its segments",
    async (_, described) => {
      let resumed = 0
      await fc.assert(
        fc.property(described, many, (model, choices) => {
          const [walk, again] = [guidedWalks(model), walks(model)]
          for (const segment of choices) {
            const walked = walk(segment)
            const same = again(...walked.segments)
            expect([walked.length, walked.violation, walked.reached]).toEqual([
              same.length,
              same.violation,
              same.reached,
            ])
            expect(encode(walked.trace)).toBe(encode(same.trace))
            const isResumed = walked.segments.length > 1
            expect(isResumed ? [] : walked.segments).toEqual(isResumed ? [] : [segment.length === 0 ? [0] : segment])
            if (isResumed) resumed++
          }
        }),
        reaching(100, { resumed: 10 }, () => ({ resumed })),
      )
    },
  )

  slow("with slow instances is reproduced by its segments, whose seeds encode the slowness", async () => {
    let slow = 0
    const isReproduced = fc.property(systemDescription.map(randomSystem), many, (model, choices) => {
      const [walk, again] = [guidedWalks(model, { slows: true }), walks(model)]
      for (const segment of choices) {
        const { segments, trace } = walk(segment)
        expect(encode(trace)).toBe(encode(again(...segments).trace))
        if (segments.some(([seed = 0]) => seed >= 2 ** 32)) slow++
      }
    })
    await fc.assert(isReproduced, reaching(30, { slow: 10 }, () => ({ slow })))
  })

  it.each(
    slowRows([["a model", soundDescription.map(randomModel)], ["a system", systemDescription.map(randomSystem)]]),
  )(
    "in bursts of %s is reproduced by its segments, even if they are read after later walks",
    async (_, described) => {
      const seen = ({ length, reached, trace, violation }: Walk) => [length, reached, encode(trace), violation]
      const isReproduced = fc.property(described, many, (model, choices) => {
        const [walk, again] = [guidedWalks(model, { bursts: true }), walks(model)]
        for (const [index, walked] of choices.map(walk).entries()) {
          expect(walked.length).toBeLessThanOrEqual(Math.max(0, choices[index].length - 1))
          expect(seen(again(...walked.segments))).toEqual(seen(walked))
        }
      })
      await fc.assert(isReproduced, { numRuns: models(50), ...replay })
    },
  )

  it("in bursts finds a bug that needs a long chain of steps while other processes wait", () => {
    const waiting = names("w", 6)
    const { action, always, model } = variables({ baton: Schema.Int, done: record(waiting, Schema.Boolean) })
    const relay = model({
      name: "a relay",
      initial: { baton: 0, done: () => false },
      actions: {
        pass: action({ from: range(0, 39) }, ({ baton }, { from }) => baton === from && { baton: from + 1 }),
        finish: action({ who: waiting }, ({ done }, { who }) => !done[who] && { done: { [who]: true } }),
      },
      properties: { overtaken: always(({ baton, done }) => baton < 40 || waiting.some((who) => done[who])) },
    })
    const walk = guidedWalks(relay, { bursts: true })
    const walked = range(1, 20).map((number) => walk(numbersOf(1, number, 50)))
    expect(walked.find(({ violation }) => violation !== undefined)?.length).toBe(40)
  })

  const digits = 6
  const { action, always, model } = variables({ digits: Schema.Array(Schema.Int), wrong: Schema.Boolean })
  /** A combination lock: one digit of eight is right at each turn, and a wrong one is final. */
  const lock = model({
    name: "a combination lock",
    initial: { digits: [], wrong: false },
    actions: {
      turn: action(
        { digit: [0, 1, 2, 3, 4, 5, 6, 7] },
        (s, { digit }) => !s.wrong && (digit === 3 ? { digits: [...s.digits, digit] } : { wrong: true }),
      ),
    },
    properties: { shut: always((s) => s.digits.length < digits) },
  })
  const opensWithin = async (runs: number, walk: (numbers: ReadonlyArray<number>) => { readonly violation: unknown }) =>
    (await runDetails(
      fc.property(
        fc.array(fc.nat(), { minLength: 9, maxLength: 9 }),
        (segment) => walk(segment).violation === undefined,
      ),
      { seed: 1, numRuns: runs },
    )).failed

  slow("finds a bug that needs many unlikely steps in a row", async () => {
    expect(await opensWithin(1_000, walks(lock))).toBe(false)
    expect(await opensWithin(1_000, guidedWalks(lock))).toBe(true)
    expect(await opensWithin(5_000, guidedWalks(lock, { bursts: true }))).toBe(true)
  })

  long("keeps working when its corpus is full", () => {
    const { action, model } = variables({ n: Schema.Int })
    const endless = model({
      name: "endless",
      initial: { n: 0 },
      actions: { next: action({ by: [1, 2, 3] }, (s, { by }) => ({ n: (4 * s.n + by) % 1_000_003 })) },
    })
    const walk = guidedWalks(endless)
    const long = (swarmSeed: number) => [swarmSeed, ...Array.from({ length: 9_999 }, (_, index) => swarmSeed ^ index)]
    for (let swarmSeed = 0; swarmSeed < 7; swarmSeed++) expect(walk(long(swarmSeed)).length).toBe(9_999)
  })

  it("requires an initial state", () => {
    expect(() => guidedWalks(variant(lock, "nowhere", () => ({ initial: [] })))).toThrow(NoInitialState)
  })
})
