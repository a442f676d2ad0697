import { Effect, Option, Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import { RenewingWalker } from "../../../../model-check/engine/walk/renewing-walker.ts"
import { SystemFuzzer } from "../../../../model-check/engine/walk/system-fuzzer.ts"
import { TwoPhase } from "../../../../spec/tla/index.ts"
import { type AnyModel, machine, named, system, unordered, variant } from "../../../../src/index.ts"
import type { AnyState } from "../../../../src/model/actions/action.ts"
import { orderIndependent } from "../../../../src/model/reduction/order-independent.ts"
import { randomSystem, systemDescription } from "../../../support/random-system.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow } from "../../../support/slow.ts"

const fuzz = (model: AnyModel, options: CheckOptions = {}) =>
  check(model, { search: "walk", scheduler: "profiles", walks: 20, depth: 60, ...options })

slow("a direct walk of a random system has the states and verdicts of the compiled model", async () => {
  const seen = { steps: 0, violations: 0, passes: 0 }
  const names = fc.subarray(["agree", "keeps", "lossless", "ends"], { minLength: 1 })
  await fc.assert(
    fc.property(systemDescription, names, (description, chosen) => {
      const whole = randomSystem(description)
      // Only the compiled model evaluates `rings`, so every walk is replayed, which compares the final states.
      const properties = Object.fromEntries(
        ["rings", "quiet", ...chosen].map((name) => [name, whole.properties[name]]),
      )
      const model = { ...whole, properties }
      const fuzzer = new SystemFuzzer(model, new RenewingWalker(model))
      for (let seed = 0; seed < 5; seed++) {
        const { isDirect, length, reached, violation } = fuzzer.walk(seed, 120, () => true)
        const { direct } = fuzzer
        expect(isDirect).toBeUndefined()
        seen.steps += length
        seen[violation === undefined ? "passes" : "violations"]++
        // A fault may leave a terminal state before the scheduler has tried all other steps.
        const { action, name } = direct.path[length] ?? {}
        if (violation?.property === "ends" && (action?.fault !== undefined || name === "timeout")) continue
        // A bound of the model may excuse a terminal state.
        const isExcused = violation === undefined && direct.violated === "ends"
        expect([direct.path.length, direct.violated === undefined || isExcused]).toEqual([
          length,
          violation === undefined,
        ])
        expect(violation !== undefined || direct.reached.has("quiet") === reached.has("quiet")).toBe(true)
      }
    }),
    reaching(200, { steps: 1_000, violations: 40, passes: 40 }, () => seen),
  )
})

slow("a direct walk skips a step that replaces an Option with an equal one", () => {
  const { input, next, process } = machine({
    volatile: { n: Schema.Option(Schema.Int) },
    messages: Schema.TaggedStruct("None", {}),
  })
  const set = (n: number) => input(() => next({ n: Option.some(n) }))
  const { always, model } = system({
    name: "optional",
    processes: [named("p", process({ initial: { n: Option.none() }, receive: {}, inputs: { a: set(0), b: set(1) } }))],
    network: unordered(),
  })
  expect(Effect.runSync(fuzz(model({ fine: always(() => true) }))).generated).toBe(20 * 60)
})

describe("the scheduler profiles", () => {
  const { input, next, process } = machine({ volatile: { n: Schema.Int }, messages: Schema.TaggedStruct("None", {}) })
  const counting = (up: (state: { readonly n: number }) => { readonly n: number } = ({ n }) => ({ n: n + 1 })) =>
    system({
      name: "counting",
      processes: ["p", "q"].map((name) =>
        named(name, process({ initial: { n: 0 }, receive: {}, inputs: { up: input((state) => next(up(state))) } }))
      ),
      network: unordered(),
      faults: { crashRecovery: 2 },
    })
  const { always, model, reachable } = counting()

  it("shrinks a counterexample, and gives numbers that replay it with any scheduler", () => {
    const bounded = model({ small: always((s) => s.state["p"].n < 4) })
    const [found] = Effect.runSync(fuzz(bounded)).properties
    expect(found?.trace?.steps.map(({ action }) => action)).toEqual([null, "p.up", "p.up", "p.up", "p.up"])
    for (const scheduler of ["swarm", "profiles"] as const) {
      expect(Effect.runSync(fuzz(bounded, { scheduler, replay: found.replay! })).properties).toEqual([found])
    }
  })

  slow("counts the walks that reach a witness, and repeats them for a seed", () => {
    const witnessed = model({
      starts: reachable((s) => s.state["p"].n === 0),
      crashes: reachable((s) => s.status["p"] === "down"),
    })
    const [first, second] = [0, 1].map(() => Effect.runSync(fuzz(witnessed, { depth: 120 })).properties)
    expect(first?.map(({ reachedBy }) => reachedBy)).toEqual([20, expect.toSatisfy((n: number) => n > 0 && n < 20)])
    expect(second).toEqual(first)
  })

  it.each(["profiles", "swarm"] as const)(
    "omits unseen witnesses of a shipped model, and makes the same walks, under %s",
    (scheduler) => {
      const own = model({ grows: reachable((s) => s.state["p"].n === 2), small: always((s) => s.state["p"].n < 99) })
      const [shown, unseen] = [true, false]
        .map((showsWitnesses) => Effect.runSync(fuzz(orderIndependent(own), { scheduler, showsWitnesses })))
      const { name, kind, reachedBy, verdict } = shown.properties[0]
      expect(unseen.properties).toEqual([{ name, kind, reachedBy, verdict }, shown.properties[1]])
      expect(unseen.generated).toBe(shown.generated)
      expect(Effect.runSync(fuzz(own, { scheduler, showsWitnesses: false })).properties).toEqual(shown.properties)
    },
  )

  const acting = (run: (s: AnyState) => unknown) =>
    variant(model(), "mistaken", () => ({ actions: { mistake: { parameters: {}, run } } }))

  it.each<[string, AnyModel]>([
    ["a handler that mutates its state", counting((state) => Object.assign(state, { n: 1 })).model()],
    ["an undeclared read", acting((s) => s.state.r)],
    ["an undeclared write", acting(() => ({ status: { r: "up" } }))],
    ["a value outside its domain", acting(() => ({ status: { p: "gone" } }))],
  ])("reports %s as the scheduler swarm does", (_, mistaken) => {
    const errorOf = (options: CheckOptions) => Effect.runSync(Effect.flip(fuzz(mistaken, options)))._tag
    expect(errorOf({})).toBe(errorOf({ scheduler: "swarm" }))
  })

  it("rejects a model that is not a system, or has a constraint", () => {
    const messageOf = (given: AnyModel) => Effect.runSync(Effect.flip(fuzz(given))).message
    expect(messageOf(TwoPhase({ rms: 1 }))).toContain(`which is not a system; use "swarm"`)
    expect(messageOf(variant(model(), "small", () => ({ constraint: () => true })))).toContain("has a constraint")
  })
})
