import { Effect } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { replay as replayed } from "../../../../model-check/testing/replay.ts"
import { fair, type Fairness, range, variables } from "../../../../src/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { shortestLasso, type SmallAction } from "./by-definition.ts"

const STATES = range(0, 3)
const PHASES = range(0, 2)
const pairs = (of: ReadonlyArray<number>) =>
  fc.uniqueArray(fc.tuple(fc.constantFrom(...of), fc.constantFrom(...of)), { maxLength: 5, selector: String })

/** A model whose actions are lists of steps, each with optional fairness. */
const modelOf = (name: string, states: ReadonlyArray<number>, actions: ReadonlyArray<SmallAction>, properties = {}) => {
  const { action, model } = variables({ at: states })
  return model({
    name,
    initial: { at: 0 },
    actions: Object.fromEntries(actions.map(({ fairness, name, steps }) => {
      const step = action(
        { to: states },
        (s, { to }) => steps.some(([from, at]) => from === s.at && at === to) && { at: to },
      )
      return [name, fairness === "none" ? step : fair(step, fairness, [])]
    })),
    properties,
  })
}

describe("a refinement with liveness", () => {
  it("is violated by a fair behaviour that is unfair to an abstract action, in agreement with brute force", async () => {
    const seen = { holds: 0, violated: 0 }
    await fc.assert(
      fc.property(
        fc.array(fc.record({ fairness: fc.constantFrom("none", "weak", "strong"), steps: pairs(STATES) }), {
          minLength: 1,
          maxLength: 3,
        }),
        fc.record({ fairness: fc.constantFrom("weak", "strong"), steps: pairs(PHASES) }),
        fc.array(fc.constantFrom(...PHASES), { minLength: 3, maxLength: 3 }),
        (given, fairAction, others) => {
          const phases = [0, ...others]
          const actions = given.map((action, index): SmallAction => ({ ...action, name: `a${index}` }))
          const any: SmallAction = {
            name: "any",
            fairness: "none",
            steps: PHASES.flatMap((from) => PHASES.map((to) => [from, to] as const)),
          }
          const abstract = modelOf("abstract", PHASES, [{ ...fairAction, name: "owed" }, any])
          const { refines } = variables({ at: STATES })
          const seenAs = { at: (s: { readonly at: number }) => phases[s.at] }
          const refining = modelOf("refining", STATES, actions, {
            refines: refines(abstract, seenAs, { liveness: true }),
          })
          const { properties: [refined] } = Effect.runSync(check(refining))
          const changing = fairAction.steps.filter(([from, to]) => from !== to)
          const length = shortestLasso({
            states: STATES.length,
            initial: [0],
            actions,
            kind: "eventually",
            holds: [],
            after: [],
            promise: {
              strength: fairAction.fairness,
              isEnabled: (state) => changing.some(([from]) => from === phases[state]),
              isTaken: (from, to) => changing.some(([one, other]) => one === phases[from] && other === phases[to]),
            },
          })
          const trace = refined?.trace
          // Replaying the lasso must violate the same property.
          const again = trace && replayed(refining, trace).violation?.property
          const found = trace && trace.steps.length - (trace.loop === trace.steps.length - 1 ? 0 : 1)
          const expected = length === undefined ? ["holds", undefined] : ["violated", "refines"]
          expect([refined?.verdict, again, found]).toEqual([...expected, length])
          seen[refined?.verdict as "holds"]++
        },
      ),
      reaching(300, { holds: 20, violated: 20 }, () => seen),
    )
  })

  it("is violated if an abstract liveness property fails, and names that property", () => {
    const light = variables({ on: [true, false] })
    const lamp = light.model({
      name: "lamp",
      initial: { on: false },
      actions: { press: light.action((s) => ({ on: !s.on })) },
      properties: { shines: light.infinitelyOften((s) => s.on) },
    })
    const { action, model, refines } = variables({ presses: [0, 1, 2, 3] })
    const button = (strength: Fairness | undefined, liveness: boolean) => {
      const press = action((s) => ({ presses: [1, 2, 3, 0][s.presses] as 0 }))
      return Effect.runSync(check(model({
        name: "button",
        initial: { presses: 0 },
        actions: { press: strength === undefined ? press : fair(press, strength) },
        properties: { lamp: refines(lamp, { on: (s) => s.presses % 2 === 1 }, { liveness }) },
      }))).properties[0]
    }
    expect(button("weak", true)?.verdict).toBe("holds")
    expect(button(undefined, false)?.verdict).toBe("holds")
    expect(button(undefined, true)).toMatchObject({
      verdict: "violated",
      parameters: { promise: "shines" },
      trace: { loop: 0 },
    })
  })

  it("is not violated by a finite walk or replay, whose last state only looks like the end of a behaviour", () => {
    const light = variables({ on: [true, false] })
    const lamp = light.model({
      name: "lamp",
      initial: { on: false },
      actions: { press: fair(light.action((s) => ({ on: !s.on })), "weak") },
      properties: { shines: light.infinitelyOften((s) => s.on) },
    })
    const same = { ...lamp, properties: { lamp: light.refines(lamp, { on: (s) => s.on }, { liveness: true }) } }
    expect(Effect.runSync(check(same)).verdict).toBe("holds")
    expect(Effect.runSync(check(same, { search: "walk", walks: 5 })).verdict).toBe("incomplete")
    expect(replayed(same, "press/press").violation).toBeUndefined()
  })

  it("rejects a misspelt option", () => {
    const { model, refines } = variables({ at: STATES })
    const abstract = model({ name: "abstract", initial: { at: 0 }, actions: {} })
    expect(() => refines(abstract, { at: (s) => s.at }, { livenes: true } as {})).toThrow("unknown key livenes in")
  })
})
