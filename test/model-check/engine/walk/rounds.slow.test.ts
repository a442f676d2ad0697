import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import { rolesOf } from "../../../../model-check/engine/walk/sides.ts"
import { WalkSearch } from "../../../../model-check/engine/walk/walk-search.ts"
import { behaviours } from "../../../../model-check/testing/fast-check/index.ts"
import { TwoPhase } from "../../../../spec/tla/index.ts"
import { type AnyModel, ignore, machine, named, system, unordered, variant } from "../../../../src/index.ts"
import { naiveReplay } from "../../../support/naive-twin.ts"
import { runDetails } from "../../../support/run-details.ts"
import { forgetfulPaxos } from "./forgetful-paxos.ts"

const fuzzed = (model: AnyModel, options: CheckOptions): Report =>
  Effect.runSync(check(model, { search: "walk", ...options }))

const { input, next, process } = machine({ volatile: { n: Schema.Int }, messages: Schema.TaggedStruct("Ping", {}) })
const counter = process({ initial: { n: 0 }, receive: {}, inputs: { up: input(({ n }) => next({ n: (n + 1) % 3 })) } })
const counting = system({ name: "counting", processes: [named("p", counter)], network: unordered() })
const correct = counting.model({
  small: counting.always((s) => s.state.p.n < 3),
  moves: counting.reachable((s) => s.state.p.n === 2),
})

describe("the scheduler rounds", () => {
  const inRounds = { scheduler: "rounds", walks: 300 } as const

  it.each(["promised", "vote"] as const)(
    "finds acceptors that forget the field %s, and its numbers replay",
    (field) => {
      const model = forgetfulPaxos(field)
      const [found] = fuzzed(model, inRounds).properties
      expect(found.verdict).toBe("violated")
      expect(naiveReplay(model, found.trace!, "agreement")).toBeUndefined()
      expect(fuzzed(model, { replay: found.replay! }).properties).toEqual([found])
    },
  )

  it("passes the correct acceptors", () => {
    expect(fuzzed(forgetfulPaxos(), inRounds).stopped).toBe("max-walks")
  })

  it("divides the acceptors even if the proposers outnumber them", () => {
    expect(fuzzed(forgetfulPaxos("vote", 8), inRounds).verdict).toBe("violated")
  })

  it("takes roles from handlers, whatever the names are", () => {
    const server = () => process({ initial: { n: 0 }, receive: { Ping: () => ignore } })
    const processes = [named("n1", server()), named("eu.paris", server()), named("n2", counter)]
    const roles = rolesOf(system({ name: "mixed", processes, network: unordered() }).model())
    expect(roles.map((role) => role.processes)).toEqual([["n1", "eu.paris"], ["n2"]])
  })

  it("ends every walk with a fair suffix, although the rounds could go on", () => {
    const stabilize = { parameters: {}, run: () => ({ state: { p: { n: -1 } } }) }
    const ending = counting.model({ ends: counting.reachable((s) => s.state.p.n < 0) })
    const model = variant(ending, "stabilizing", () => ({ actions: { stabilize } }))
    expect(fuzzed(model, { ...inRounds, walks: 20 }).properties[0].reachedBy).toBe(20)
  })

  it("generates behaviours that fast-check shrinks and replays", async () => {
    const model = forgetfulPaxos("vote")
    const isCorrect = (scheduler: "swarm" | "rounds") =>
      fc.property(behaviours(model, { scheduler }), ({ violation }) => violation === undefined)
    const { counterexample, counterexamplePath, numRuns, numShrinks } = await runDetails(isCorrect("rounds"), {
      seed: 1,
    })
    const [found] = counterexample!
    expect(numShrinks).toBeGreaterThan(0)
    expect(naiveReplay(model, found, "agreement")).toBeUndefined()
    const again = await runDetails(isCorrect("rounds"), { seed: 1, path: counterexamplePath!, endOnFailure: true })
    expect(again.counterexample![0].replay).toEqual(found.replay)
    expect((await runDetails(isCorrect("swarm"), { seed: 1, numRuns })).failed).toBe(false)
  })

  it("is rejected where it cannot work", () => {
    expect(() => behaviours(TwoPhase({ rms: 1 }), { scheduler: "rounds" })).toThrow(/"rounds" cannot .* not a system/)
    expect(() => behaviours(correct, { scheduler: "rounds", guided: true })).toThrow("cannot be guided")
    expect(() => behaviours(correct, { scheduler: "round" as never })).toThrow("rounds")
    expect(() => fuzzed(correct, { ...inRounds, auditAll: true })).toThrow("skips the audits")
  })
})

describe("the extra walks of the default scheduler", () => {
  it("find a bug that the requested walks miss", () => {
    const { extraWalks, verdict, walks } = fuzzed(forgetfulPaxos("vote"), { walks: 60 })
    expect([verdict, walks]).toEqual(["violated", 60])
    expect(extraWalks).toBeGreaterThan(0)
  })

  it("leave the counts and witnesses of the requested walks as they are, and repeat for a seed", () => {
    const { depth, extraWalks, generated, properties } = fuzzed(correct, { walks: 50 })
    expect(extraWalks).toBeGreaterThan(0)
    expect(fuzzed(correct, { walks: 50, scheduler: "swarm" })).toMatchObject({ depth, generated, properties })
    expect(fuzzed(correct, { walks: 50 }).extraWalks).toBe(extraWalks)
  })

  it.each<[string, AnyModel, CheckOptions]>([
    ["a named scheduler", correct, { scheduler: "swarm" }],
    ["a replay", correct, { replay: [0, 0] }],
    ["a violation", counting.model({ still: counting.always((s) => s.state.p.n === 0) }), { keepGoing: true }],
    ["walks of a plain model", TwoPhase({ rms: 1 }), {}],
  ])("do not follow %s", (_, model, options) => {
    expect(fuzzed(model, { walks: 5, ...options }).extraWalks).toBeUndefined()
  })

  it("do not reject a variant that they cannot schedule", () => {
    const model = { ...correct, actions: { deliver: correct.actions["p.up"] } }
    expect(fuzzed(model, { walks: 20 })).toMatchObject({ stopped: "max-walks", extraWalks: expect.any(Number) })
  })

  /** Fuzzes on a clock that advances by a second at each call of the model, so walks speed up as the caches fill. */
  const timed = (model: AnyModel, options: CheckOptions): Report & { readonly elapsed: number } => {
    let elapsed = 0
    const clock = vi.spyOn(performance, "now").mockImplementation(() => 1000 * elapsed)
    onTestFinished(() => clock.mockRestore())
    return { ...fuzzed(model, { ...options, onCall: () => void elapsed++ }), elapsed }
  }

  it("take no time from requested walks that start slowly, and finish just within their limit", () => {
    const { elapsed } = timed(correct, { walks: 50, scheduler: "swarm" })
    expect(timed(correct, { walks: 50, maxSeconds: elapsed + 1 })).toMatchObject({ stopped: "max-walks", walks: 50 })
  })

  it("follow a time limit for a tenth of its length, and the run stays incomplete", () => {
    const options = { walks: 1e9, depth: 10, maxSeconds: 1_000 }
    const { walks } = timed(forgetfulPaxos(), { ...options, omitsRounds: true })
    const report = timed(forgetfulPaxos(), options)
    expect(report).toMatchObject({ stopped: "max-seconds", walks })
    expect(report.extraWalks).toBeGreaterThan(0)
    expect(report.elapsed).toBeLessThan(1.2 * options.maxSeconds)
  })
})

it.each([
  ["an invariant", counting.always((s) => s.state.p.n === 0)],
  ["a liveness property", counting.eventually((s) => s.state.p.n > 2)],
])("reports a violation of %s even if the time ends while it is being shortened", (_, property) => {
  const model = counting.model({ property })
  const { walks } = fuzzed(model, {})
  const search = new WalkSearch(model)
  while (search.progress().walks !== walks) search.run(0)
  search.stop("max-seconds")
  search.run(0)
  const [found] = search.report().properties
  expect(found.verdict).toBe("violated")
  expect(fuzzed(model, { replay: found.replay! }).verdict).toBe("violated")
})
