import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import { outcomeText } from "../../../../model-check/report/reporters/outcome-text.ts"
import { plain } from "../../../../model-check/report/text/paint.ts"
import { type AnyModel, fair, range, variables, view } from "../../../../src/index.ts"

/** The lines between the heading of the violated property and the counts, without their common indentation. */
const linesOf = (model: AnyModel, options: CheckOptions = {}): ReadonlyArray<string> => {
  const about = { suite: "", configuration: model.name, constants: {}, expected: { verdict: "holds" } } as const
  const lines = outcomeText({ ...about, model, report: Effect.runSync(check(model, options)) }, plain).split("\n")
  const below = lines.slice(lines.findIndex((line) => line.startsWith("  violated")) + 1)
  return below.slice(0, below.findIndex((line) => !line.startsWith("    "))).map((line) => line.slice(4))
}

/** The explanation below the trace. */
const explanationOf = (model: AnyModel, options?: CheckOptions): ReadonlyArray<string> => {
  const lines = linesOf(model, options)
  return lines.slice(lines.findLastIndex((line) => line.includes(" goal ")))
}

const language = variables({ at: range(0, 39), wanted: range(0, 99) })
const { action, eventually, eventuallyAlways, infinitelyOften, leadsTo, leadsToAlways, model, refines } = language

/** A pointer that advances to `last`. From there it returns to `first`, if that is another position. */
const pointer = (first: number, last: number, property: AnyModel["properties"][string]): AnyModel =>
  model({
    name: "pointer",
    initial: { at: 0, wanted: 99 },
    actions: { advance: fair(action((s) => ({ at: s.at < last ? s.at + 1 : first })), "weak") },
    properties: { finds: property },
  })

const isFound = (s: { readonly at: number; readonly wanted: number }): boolean => s.at === s.wanted

describe("a lasso that stutters", () => {
  const PREMISE = "the premise of finds holds after step 1, but its goal"

  it.each([
    ["eventually", eventually(isFound), "the goal of finds"],
    ["infinitelyOften", infinitelyOften(isFound), "the goal of finds"],
    ["eventuallyAlways", eventuallyAlways(isFound), "the goal of finds"],
    ["leadsTo", leadsTo((s) => s.at === 1, isFound), PREMISE],
    ["leadsToAlways", leadsToAlways((s) => s.at === 1, isFound), PREMISE],
  ])("gives the values that the goal of %s reads", (_, property, subject) => {
    expect(explanationOf(pointer(3, 3, property))).toEqual([`${subject} stays false, since at = 3, wanted = 99`])
  })

  it("evaluates the goal with the arguments that violate it, and omits what it does not read", () => {
    expect(explanationOf(pointer(3, 3, eventually({ n: [2, 7] }, (s, { n }) => s.at === n))))
      .toEqual(["the goal of finds(n: 7) stays false, since at = 3"])
  })

  it.each([
    ["leadsTo", leadsTo, "after step 2"],
    ["leadsToAlways", leadsToAlways, "in the initial state"],
  ])("names the first premise of %s that is never answered", (_, leads, place) => {
    expect(explanationOf(pointer(3, 3, leads((s) => s.at % 2 === 0, (s) => s.at === 1))))
      .toEqual([`the premise of finds holds ${place}, but its goal stays false, since at = 3`])
  })

  it("gives no values for a goal that reads none", () => {
    expect(explanationOf(pointer(1, 1, eventually(() => false)))).toEqual(["the goal of finds stays false"])
  })
})

describe("a cycle", () => {
  it("gives the goal's values once if it does not change them", () => {
    expect(explanationOf(pointer(0, 20, eventually((s) => s.wanted === 0))))
      .toEqual(["the goal of finds stays false, since wanted = 99"])
  })

  it("separates the values that it changes from the others", () => {
    expect(explanationOf(pointer(1, 2, eventually(isFound)))).toEqual([
      "the goal of finds stays false; it reads these values in the cycle:",
      "  throughout: wanted = 99",
      "  after step 2: at = 2",
      "  after step 3: at = 1",
    ])
  })

  it("says where a goal that must last is true and false", () => {
    expect(explanationOf(pointer(0, 1, eventuallyAlways((s) => s.at === 0)))).toEqual([
      "the goal of finds is false infinitely often; it reads these values in the cycle:",
      "  after step 1 it is false: at = 1",
      "  after step 2 it is true: at = 0",
    ])
  })

  it("that is long shows the changes before its steps, and only the steps that make one", () => {
    const { action, eventually, model } = variables({ at: range(0, 19), owner: ["a", "b", "c"] })
    const lines = linesOf(model({
      name: "ring",
      initial: { at: 0, owner: "a" },
      actions: {
        pass: fair(action((s) => ({ at: (s.at + 1) % 20, owner: s.at >= 4 && s.at < 9 ? "b" : "a" })), "weak"),
      },
      properties: { served: eventually((s) => s.owner === "c") },
    }))
    expect([...lines.slice(0, 4), lines.at(-1)]).toEqual([
      "the goal of served stays false; it reads these values in the cycle:",
      "  after step 5: owner = b",
      "  after step 10: owner = a",
      " 0 initial state",
      "the goal of served stays false; after step 20, owner = a",
    ])
  })

  it("with many changes counts the later ones", () => {
    expect(linesOf(pointer(0, 39, eventually(isFound))).slice(13, 16))
      .toEqual(["  after step 12: at = 12", "  and 28 more changes", " 0 initial state"])
  })

  it("under a view has the numbers of the trace that is shown", () => {
    const { action, eventually, model } = variables({ ahead: Schema.Int, behind: Schema.Int })
    const chase = model({
      name: "chase",
      initial: { ahead: 1, behind: 0 },
      actions: { run: fair(action((s) => ({ ahead: s.ahead + 1, behind: s.behind + 1 })), "weak") },
      properties: { catchesUp: eventually((s) => s.behind === s.ahead) },
    })
    expect(explanationOf(view(chase, { difference: ["ahead", "behind"] })).at(-1))
      .toBe("  after step 1: behind = 1, ahead = 2")
  })
})

it("a lasso of a random walk is explained like that of a search", () => {
  expect(explanationOf(pointer(3, 3, eventually(isFound)), { search: "walk" })[0])
    .toBe("the goal of finds stays false, since at = 3, wanted = 99")
})

it("a refinement's lasso is explained by the goal of the abstract model", () => {
  const { action, eventually, model } = variables({ isDone: Schema.Boolean })
  const abstract = model({
    name: "task",
    initial: { isDone: false },
    actions: { finish: fair(action(() => ({ isDone: true })), "weak") },
    properties: { ends: eventually((s) => s.isDone) },
  })
  expect(explanationOf(pointer(3, 3, refines(abstract, { isDone: isFound }, { liveness: true }))))
    .toEqual(["under the refinement mapping, the goal of ends stays false, since isDone = false"])
})
