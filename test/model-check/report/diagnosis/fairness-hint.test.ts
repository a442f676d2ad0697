import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { fairnessHint } from "../../../../model-check/report/diagnosis/fairness-hint.ts"
import { outcomeText } from "../../../../model-check/report/reporters/outcome-text.ts"
import { plain } from "../../../../model-check/report/text/paint.ts"
import { type AnyModel, fair, fault, range, variables } from "../../../../src/index.ts"

const { action, eventually, eventuallyAlways, model } = variables({
  job: ["new", "running", "done", "lost"],
  isLit: Schema.Boolean,
})

const move = (from: string, job: "running" | "done" | "lost") => action((s) => s.job === from && { job })
const start = move("new", "running")
const finish = move("running", "done")
const lose = move("new", "lost")
const blink = action((s) => ({ isLit: !s.isLit }))

const job = (actions: AnyModel["actions"], property = eventually((s) => s.job === "done")): AnyModel =>
  model({ name: "job", initial: { job: "new", isLit: false }, actions, properties: { property } })

/** The actions that the hint names. */
const advised = (model: AnyModel): ReadonlyArray<string> => {
  const [result] = Effect.runSync(check(model)).properties
  expect(result.verdict).toBe("violated")
  const hint = fairnessHint(model, result)
  return hint?.kind === "fair" ? hint.actions : []
}

describe("the advice on fairness", () => {
  it.each<readonly [string, AnyModel["actions"], ReadonlyArray<string>]>([
    ["omits an action that leads to a dead end", { lose, start, finish }, ["start"]],
    ["omits an action that is irrelevant to the goal", { blink, start, finish }, ["start"]],
    ["names an action beside a shortcut", { start, finish: fair(finish, "weak"), skip: move("new", "done") }, [
      "start",
      "skip",
    ]],
    ["is absent if the goal is unreachable", { blink, lose, start }, []],
    ["is absent if only a fault leads to the goal", { start, finish: fault(finish) }, []],
  ])("%s", (_, actions, expected) => {
    expect(advised(job(actions))).toEqual(expected)
  })

  it("names the action that lets a goal last", () => {
    const flicker = fair(action((s) => s.job === "new" && { isLit: !s.isLit }), "weak")
    const settle = action((s) => s.job === "new" && { job: "done", isLit: true })
    const burnOut = action((s) => s.job === "new" && { job: "lost", isLit: false })
    expect(advised(job({ flicker, settle, burnOut }, eventuallyAlways((s) => s.isLit)))).toEqual(["settle"])
  })

  it("names an action whose goal is too far away for a short search", () => {
    const { action, eventually, model } = variables({ n: range(0, 2_500) })
    const count = action((s) => s.n < 2_500 && { n: s.n + 1 })
    const properties = { ends: eventually((s) => s.n === 2_500) }
    expect(advised(model({ name: "far", initial: { n: 0 }, actions: { count }, properties }))).toEqual(["count"])
  })

  it("does not blame a lack of fair actions if none could help", () => {
    const model = job({ lose, start })
    const about = { suite: "", configuration: "job", constants: {}, expected: { verdict: "holds" } } as const
    const text = outcomeText({ ...about, model, report: Effect.runSync(check(model)) }, plain)
    expect(text).toContain("then the behaviour stutters forever\n")
    expect(text).not.toContain("fair")
  })
})
