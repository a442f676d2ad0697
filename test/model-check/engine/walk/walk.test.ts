import { Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import type { Walk } from "../../../../model-check/engine/walk/walk.ts"
import { walks } from "../../../../model-check/engine/walk/walks.ts"
import { paxosRegister } from "../../../../spec/stateright/index.ts"
import { TwoPhase } from "../../../../spec/tla/index.ts"
import {
  type AnyModel,
  encode,
  NoInitialState,
  range,
  remove,
  set,
  ValueOutsideDomain,
  variables,
  variant,
} from "../../../../src/index.ts"
import { naiveTwin } from "../../../support/naive-twin.ts"
import { randomModel, soundDescription } from "../../../support/random-model.ts"
import { randomSystem, systemDescription } from "../../../support/random-system.ts"
import { reaching } from "../../../support/reaching.ts"
import { models, replay } from "../../../support/replay.ts"
import { runDetails } from "../../../support/run-details.ts"
import { slow } from "../../../support/slow.ts"
import { along } from "./along.ts"

const numbers = fc.array(fc.nat(), { maxLength: 30, size: "max" })

/** Expects the naive twin to agree with the verdicts of a walk. */
const expectAgreement = (model: AnyModel, walk: Walk): void => {
  const { distinct, properties } = naiveTwin(along(model, walk.trace))
  expect(distinct).toBe(walk.length + 1)
  const decided = Object.entries(properties).filter(([, { steps }]) => steps !== undefined)
  const violated = decided.filter(([, { verdict }]) => verdict === "violated")
  if (walk.violation === undefined || walk.violation.kind === "deadlockFree") expect(violated).toEqual([])
  else {
    // A violation ends the walk: there is none before the last step.
    expect(violated.map(([, { steps }]) => steps)).toEqual(violated.map(() => walk.length))
    expect(violated.map(([name]) => name)).toContain(walk.violation.property)
  }
  const reached = decided.filter(([, { verdict }]) => verdict === "holds").map(([name]) => name)
  // A violating step ends the walk before its last state is checked.
  const seen = walk.violation === undefined ? reached : [...walk.reached].filter((name) => reached.includes(name))
  expect([...walk.reached].toSorted()).toEqual(seen.toSorted())
}

describe("a walk", () => {
  it("handles hundreds of enabled instances", () => {
    const all = range(1, 300)
    const { action, each, model } = variables({ held: set(all) })
    const take = action({ n: each("held") }, (_, { n }) => ({ held: remove(n) }))
    const walk = walks(model({ name: "held", initial: { held: all }, actions: { take } }))([0, 1, 2])
    expect(walk.trace.steps.map(({ state }) => (state["held"] as ReadonlyArray<number>).length)).toEqual([
      300,
      299,
      298,
    ])
  })

  it("is a behaviour of the model, with the same verdicts as the naive twin", async () => {
    let violations = 0
    await fc.assert(
      fc.property(soundDescription, fc.array(numbers, { minLength: 3, maxLength: 3 }), (description, choices) => {
        const model = randomModel(description)
        const walk = walks(model)
        for (const walked of choices.map((segment) => walk(segment))) {
          expectAgreement(model, walked)
          if (walked.violation !== undefined) violations++
        }
      }),
      reaching(100, { violations: 50 }, () => ({ violations })),
    )
  })

  it("is a behaviour of a system", async () => {
    let steps = 0
    await fc.assert(
      fc.property(systemDescription, numbers, (description, choices) => {
        const model = randomSystem(description)
        const walked = walks(model)(choices)
        expectAgreement(model, walked)
        steps += walked.length
      }),
      reaching(100, { steps: 30 }, () => ({ steps })),
    )
  })

  it("depends only on the model and the numbers, not on earlier walks", async () => {
    await fc.assert(
      fc.property(soundDescription, fc.array(numbers), fc.array(numbers), (description, others, choices) => {
        const model = randomModel(description)
        const walk = walks(model)
        others.forEach((segment) => walk(segment))
        const [walked, alone] = [walk(...choices), walks(model)(...choices)]
        expect(walked.trace).toEqual(alone.trace)
        expect([walked.violation, walked.reached]).toEqual([alone.violation, alone.reached])
      }),
      { numRuns: models(70), ...replay },
    )
  })

  it.each([
    { what: "much", most: 1_000 },
    { what: "little", most: 7 },
  ])("checks new steps against a step property that reads $what", ({ most }) => {
    const { action, model, step } = variables({ one: range(0, most), other: range(0, most), n: [0, 1] })
    const starts = range(0, 7).map((one) => ({ one, other: 0, n: 0 }) as const)
    const walk = walks(model({
      name: "begins",
      initial: starts,
      actions: { go: action((s) => s.n === 0 && { n: 1 }) },
      properties: { few: step((before) => before.one + before.other < 4) },
    }))
    const walked = range(1, 50).map((number) => walk([number, 0]))
    const started = walked.map(({ trace }) => Number(trace.steps[0]?.state["one"]))
    expect(new Set(started).size).toBe(8)
    expect(walked.map(({ violation }) => violation !== undefined)).toEqual(started.map((one) => one >= 4))
  })

  slow("takes one step per number after the first, and keeps its trace after later walks", () => {
    const walk = walks(paxosRegister({ clients: 3 }))
    const first = walk([1, 2, 3, 4])
    for (let seed = 0; seed < 50; seed++) walk(Array.from({ length: 60 }, (_, index) => seed * index))
    expect(first.length).toBe(3)
    expect(encode(first.trace)).toBe(encode(walks(paxosRegister({ clients: 3 }))([1, 2, 3, 4]).trace))
    expect(walk([]).trace.steps).toHaveLength(1)
  })

  it("may have several segments, each with its own swarm seed", () => {
    const walk = walks(TwoPhase({ rms: 4 }))
    const first = walk([7, 1, 2, 3])
    expect(walk([7, 1, 2, 3], [7, 4, 5]).trace).toEqual(walk([7, 1, 2, 3, 4, 5]).trace)
    const others = Array.from({ length: 20 }, (_, swarmSeed) => walk([7, 1, 2, 3], [swarmSeed, 4, 5]))
    expect(others.map(({ length, trace }) => [length, trace.steps.slice(0, 4)])).toEqual(
      others.map(() => [5, first.trace.steps]),
    )
    expect(new Set(others.map(({ trace }) => encode(trace))).size).toBeGreaterThan(1)
    expect(encode(walk().trace)).toBe(encode(walk([0]).trace))
  })

  slow("is unchanged by a segment without steps", async () => {
    const isUnchanged = fc.property(
      systemDescription.map(randomSystem),
      numbers,
      fc.nat(),
      numbers,
      (model, one, seed, other) => {
        const walk = walks(model)
        expect(encode(walk(one, [seed], other).trace)).toBe(encode(walk(one, other).trace))
      },
    )
    await fc.assert(isUnchanged, { numRuns: models(30), ...replay })
  })

  it("keeps its other steps when an independent step is removed", async () => {
    // Resource managers prepare independently, so the first number does not affect the meaning of the others.
    const prepare = variant(TwoPhase({ rms: 4 }), "preparing", () => ({
      actions: Object.fromEntries(
        ["rmChooseToAbort", "tmCommit", "tmAbort", "tmRcvPrepared"].map((
          name,
        ) => [name, { parameters: {}, run: () => false }]),
      ),
      properties: {},
    }))
    const walk = walks(prepare)
    const names = (choices: ReadonlyArray<number>) =>
      walk(choices).trace.steps.slice(1).map(({ parameters }) => parameters["rm"])
    await fc.assert(
      fc.property(fc.nat(), fc.nat(), fc.nat(), (one, two, three) => {
        const [first, second] = names([0, one, two])
        const [alone] = names([0, two])
        // The exception: both numbers prefer the same step, which the removed one had already taken.
        expect(alone === second || alone === first).toBe(true)
        expect(names([0, one, two, three]).slice(0, 2)).toEqual([first, second])
      }),
      replay,
    )
  })

  const { action, always, deadlockFree, model } = variables({ n: Schema.Literals([0, 1, 2]) })
  const counting = model({
    name: "counting",
    initial: [{ n: 0 }, { n: 1 }],
    actions: { count: action((s) => s.n < 2 && { n: s.n === 0 ? 1 : 2 }) },
    properties: { ends: deadlockFree((s) => s.n < 2), small: always((s) => s.n <= 2) },
  })

  it("starts in an initial state that the first number chooses", () => {
    const walk = walks(counting)
    const starts = new Set(Array.from({ length: 50 }, (_, number) => walk([number]).trace.steps[0]?.state["n"]))
    expect(starts).toEqual(new Set([0, 1]))
  })

  it("ends when no step is enabled, and reports the deadlock", () => {
    const { length, trace, violation } = walks(counting)([0, 1, 2, 3, 4, 5])
    expect(violation).toEqual({ property: "ends", kind: "deadlockFree", parameters: {} })
    expect(trace.steps.at(-1)?.state).toEqual({ n: 2 })
    expect(length).toBe(trace.steps.length - 1)
  })

  it("reports a deadlock if all steps stutter, unless stuttering is allowed", () => {
    const idling = (stutters: "stuck" | "allowed") =>
      variant(counting, "idling", ({ action, deadlockFree }) => ({
        actions: { idle: action((s) => ({ n: s.n })) },
        properties: { ends: deadlockFree((s) => s.n < 2, { stutters }) },
      }))
    expect(walks(idling("stuck"))([0, 1, 2, 3, 4, 5])).toMatchObject({ violation: { property: "ends" } })
    expect(walks(idling("allowed"))([0, 1, 2, 3, 4, 5])).toMatchObject({ violation: undefined })
  })

  it("reports a violation in the initial state", () => {
    const large = variant(counting, "large", ({ always }) => ({ properties: { never: always(() => false) } }))
    expect(walks(large)([0, 1, 2])).toMatchObject({ length: 0, violation: { property: "never", kind: "always" } })
  })

  it("requires an initial state", () => {
    expect(() => walks(variant(counting, "nowhere", () => ({ initial: [] })))).toThrow(NoInitialState)
  })

  slow("keeps working after its full caches are discarded", () => {
    const { action, model } = variables({ n: Schema.Int })
    const endless = model({ name: "endless", initial: { n: 0 }, actions: { next: action((s) => ({ n: s.n + 1 })) } })
    const walk = walks(endless)
    const long = Array.from({ length: 50_000 }, (_, index) => index)
    expect([walk(long), walk(long), walk(long)].map(({ length }) => length)).toEqual([49_999, 49_999, 49_999])
  })

  it("reports a model error with its trace", async () => {
    const { action, model } = variables({ n: Schema.Literals([0, 1]) })
    const outside = model({
      name: "outside",
      initial: { n: 0 },
      actions: { next: action((s) => ({ n: (s.n + 1) as 0 | 1 })) },
    })
    const property = fc.property(fc.constant([0, 1, 2]), (choices) => void walks(outside)(choices))
    const { errorInstance: error } = await runDetails(property)
    expect(error).toBeInstanceOf(ValueOutsideDomain)
    expect((error as ValueOutsideDomain).trace.steps.map(({ state }) => state)).toEqual([{ n: 0 }, { n: 1 }])
  })
})
