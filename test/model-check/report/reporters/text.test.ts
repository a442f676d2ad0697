import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import type { Outcome } from "../../../../model-check/report/outcome/judgement.ts"
import { errorText, outcomeText } from "../../../../model-check/report/reporters/outcome-text.ts"
import { progressLine } from "../../../../model-check/report/reporters/progress.ts"
import { summaryText } from "../../../../model-check/report/reporters/summary.ts"
import { plain } from "../../../../model-check/report/text/paint.ts"
import { Consensus } from "../../../../spec/tla/index.ts"
import { twoPhaseCommit } from "../../../../src/commit/index.ts"
import { unordered, variables } from "../../../../src/index.ts"

const { action, always, deadlockFree, model, reachable, refines } = variables({ on: Schema.Boolean })

/** Fixes the time, memory and call count, which would vary in golden strings. */
const steady = (report: Report): Report => ({ ...report, seconds: 0.25, peakMemoryBytes: 2 ** 20, userCalls: 7 })

const outcome = (about: Partial<Outcome> & Pick<Outcome, "model">): Outcome => ({
  suite: "lamp.ts",
  configuration: "lamp",
  constants: {},
  expected: { verdict: "holds" },
  report: steady(Effect.runSync(check(about.model))),
  ...about,
})

const lamp = model({
  name: "lamp",
  initial: { on: false },
  actions: { switch: action((s) => ({ on: !s.on })), never: action(() => false) },
  properties: { boolean: always((s) => typeof s.on === "boolean"), lit: reachable((s) => s.on) },
})

describe("a report as text", () => {
  it("has a line per property, the counts and the warnings", () => {
    expect(outcomeText(outcome({ model: lamp, constants: { lamps: 1 } }), plain)).toBe(`lamp.ts/lamp with lamps=1
  holds      boolean (always)
  holds      lit (reachable, 1 step)
  2 distinct states, 3 generated, depth 2, 0.25 s, 1 MiB, 7 calls to model functions
  probability that a fingerprint collision hid a state: at most 5.4e-20
  warning: never enabled: never
`)
  })

  it("omits the new states of each action if the search does not count them, like a decoupled one", () => {
    const report = Effect.runSync(check(lamp))
    const uncounted = { ...report, coverage: [{ name: "switch", enabled: 2, fresh: 0 }] }
    expect(outcomeText(outcome({ model: lamp, report: uncounted }), plain, true))
      .toContain("  action  enabled\n  switch        2\n")
  })

  it("shows in detail how a state is reached, and how often each action was enabled", () => {
    expect(outcomeText(outcome({ model: lamp }), plain, true)).toBe(`lamp.ts/lamp
  holds      boolean (always)
  holds      lit (reachable, 1 step)
    0 initial state
        on = false
    1 switch
        on: false → true
  2 distinct states, 3 generated, depth 2, 0.25 s, 1 MiB, 7 calls to model functions
  probability that a fingerprint collision hid a state: at most 5.4e-20
  warning: never enabled: never

  action  enabled  new states
  switch        2           1
  never         0           0
`)
  })

  it("shows the trace of a violation, and explains its last state", () => {
    const stuck = {
      ...lamp,
      actions: { light: action((s) => !s.on && { on: true }) },
      properties: { free: deadlockFree() },
    }
    const found = outcome({ model: stuck, expected: { verdict: "violated", property: "free", steps: 1 } })
    expect(outcomeText(found, plain)).toBe(`lamp.ts/lamp
  violated   free (deadlockFree, 1 step)
    0 initial state
        on = false
    1 light
        on: false → true
    no action is enabled in the last state
  2 distinct states, 2 generated, depth 2, 0.25 s, 1 MiB, 7 calls to model functions
  as expected
`)
  })

  it("explains why the last state is not a valid final state", () => {
    const stuck = { ...lamp, actions: {}, properties: { free: deadlockFree((s) => s.on) } }
    expect(outcomeText(outcome({ model: stuck }), plain)).toContain(
      "\n    no action is enabled in the last state, and it is not a valid final state, since on = false\n",
    )
  })

  it("reports the step that violates a refinement, and the unexpected verdict", () => {
    const dark = { ...lamp, actions: {}, properties: {} }
    const text = outcomeText(
      outcome({ model: { ...lamp, properties: { dark: refines(dark, { on: (s) => s.on }) } } }),
      plain,
    )
    expect(text).toContain(
      "    under the refinement mapping, the last step is not a step of the abstract model: on: false → true\n",
    )
    expect(text).toContain("  NOT AS EXPECTED: verdict violated (dark), expected holds\n")
  })

  it("does not call an interrupted check unexpected", () => {
    const report = Effect.runSync(check(lamp, { signal: AbortSignal.abort() }))
    const text = outcomeText(outcome({ model: lamp, report }), plain)
    expect(text).toContain("stopped: the check was interrupted")
    expect(text).not.toContain("NOT AS EXPECTED")
  })

  it("names the limit, and omits vacuity warnings for an incomplete search", () => {
    const report = steady(Effect.runSync(check(lamp, { maxDepth: 1 })))
    const text = outcomeText(outcome({ model: lamp, report }), plain)
    expect(text).toContain("  incomplete boolean (always)\n")
    expect(text).toContain("  stopped: the depth limit was reached\n")
    expect(text).not.toContain("warning")
    expect(errorText(outcome({ model: lamp, report }))).toBe(
      "lamp.ts/lamp: incomplete: the depth limit was reached; the results are partial",
    )
  })

  it("says why properties are undecided, and what to try", () => {
    const { always, reachable } = variables(lamp.variables)
    const text = (more: object, options = {}) => {
      const model = { ...lamp, ...more }
      return outcomeText(outcome({ model, report: Effect.runSync(check(model, options)) }), plain)
    }
    const [fine, dark] = [always(() => true), always((s) => !s.on)]
    expect(text({ properties: { fine, other: fine } }, { maxStates: 1 })).toContain(
      "\n  fine, other are undecided because the search needs more states; raise --max-states, or try a smaller size",
    )
    expect(text({ properties: { fine, dark } })).toContain(
      "\n  fine is undecided because the search stopped at a violation",
    )
    expect(text({ properties: { never: reachable(() => false) }, constraint: (s: any) => !s.on }))
      .toContain("\n  never is undecided because a witness may lie beyond the constraint; relax the constraint\n")
  })

  it("does not advise a higher limit if a variable grows", () => {
    const { action, always, model } = variables({ n: Schema.Int })
    const actions = { count: action((s) => ({ n: s.n + 1 })) }
    const counter = model({ name: "counter", initial: { n: 0 }, actions, properties: { fine: always(() => true) } })
    const report = Effect.runSync(check(counter, { maxStates: 200 }))
    expect(outcomeText({ ...outcome({ model: lamp }), model: counter, report }, plain))
      .toContain("fine is undecided because the state space is large or infinite; bound what grows")
  })

  it("does not say that a message is never received, if a trace may show that it is ignored", () => {
    const model = twoPhaseCommit({ participants: 1, maxDecisionRequests: 1, network: unordered() }).model()
    const { name, needs } = model.milestones!.find(({ name }) => name === "p1 receives Abort")!
    const vacuous = [{ kind: "milestone", name, needs: needs!, reason: "" }] as const
    const report: Report = { ...steady(Effect.runSync(check(lamp))), vacuous }
    expect(outcomeText(outcome({ model: { ...lamp, system: model.system! }, report }), plain))
      .toContain("warning: never happens, or is always ignored: p1 receives Abort\n")
  })

  it("warns of vacuous properties, and groups the unreached milestones of the user's own code", () => {
    const about = ["p1 receives Abort", "p2 receives Abort", "Abort is sent", "Commit is sent", "a dawn", "no dawn"]
    const report: Report = {
      ...steady(Effect.runSync(check(lamp))),
      stuttering: 2,
      vacuous: [
        { kind: "property", name: "lit", reason: "its premise was never true" },
        ...about.map((name) => ({ kind: "milestone", name, reason: "" } as const)),
        { kind: "action", name: "deliverAndCrash", reason: "", mayBe: true },
        { kind: "milestone", name: "s1 receives InstallSnapshot", reason: "", mayBe: true },
      ],
    }
    const { system } = twoPhaseCommit({ participants: 2, maxDecisionRequests: 1, network: unordered() }).model()
    const text = outcomeText(outcome({ model: { ...lamp, system: system! }, report }), plain)
    expect(text).toContain(`
  2 states in which every enabled action only stutters
  warning: lit is vacuous: its premise was never true
  warning: never happens: p1, p2 receives Abort; Abort, Commit is sent; a dawn; no dawn
`)
    const lenient = { ...lamp, properties: { on: deadlockFree(() => false, { stutters: "allowed" }) } }
    expect(outcomeText(outcome({ model: lenient, report: { ...report, stuttering: 1 } }), plain)).toContain(
      "  warning: 1 state in which every enabled action only stutters; on allows them\n",
    )
  })

  it("applies colours without changing the text", () => {
    const found = outcome({ model: lamp })
    const painted = outcomeText(found, (style, text) => `<${style}>${text}</${style}>`)
    expect(painted).toContain("<bold>lamp.ts/lamp</bold>")
    expect(painted).toContain("<yellow>warning: never enabled: never</yellow>")
    expect(painted.replaceAll(/<\/?\w+>/g, "")).toBe(outcomeText(found, plain))
  })
})

describe("tables", () => {
  it("summarise the outcomes by suite", () => {
    const good = outcome({
      model: Consensus({ values: 3 }),
      suite: "consensus",
      configuration: "3-values",
      constants: { values: 3 },
    })
    const bad = outcome({ model: lamp, expected: { verdict: "violated", property: "lit" } })
    expect(summaryText([good, bad])).toBe(
      `configuration  verdict  distinct  generated  seconds  depth  constants
consensus
  3-values     holds           4          4     0.25      2  values=3
lamp.ts
  lamp         holds ✗         2          3     0.25      2

2 configurations: 1 as expected, 1 not`,
    )
  })

  it("fit the given width", () => {
    const about = {
      suite: "a-suite-with-a-name-of-some-length",
      constants: { servers: 3, ballots: 2, decrements: false },
    }
    const one = outcome({ model: lamp, configuration: "sabotage-ballot-given-up-by-another-1", ...about })
    for (const width of [60, 80, 120]) {
      const lines = summaryText([one, one], width).split("\n")
      expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(width)
      expect(lines[2]).toMatch(/^ {2}sabotage-ballot-given-up-by-another-1 +holds/)
    }
  })

  it("have a line for each suite where there are many configurations", () => {
    const of = (suite: string, about: Partial<Outcome> = {}) => outcome({ model: lamp, suite, ...about })
    const [one, other] = [of("one"), of("other")]
    const many = [...Array<Outcome>(40).fill(one), ...Array<Outcome>(11).fill(other)]
    expect(summaryText(many)).toMatch(/^suite .*\none .* 80 +10.0\nother .* 22 +2.8\ntotal .* 102 +12.8\n/)
    const wrong = of("other", { expected: { verdict: "holds", distinct: 3 } })
    expect(summaryText([...many, wrong])).toMatch(/^suite +✗ [^]*\nother +1 [^]*: 51 as expected, 1 not$/)
    expect(summaryText(Array<Outcome>(60).fill(one)).split("\n")).toHaveLength(64)
  })

  it("show progress on one line", () => {
    const progress = {
      distinct: 1_234_567,
      generated: 25e6,
      depth: 12,
      queue: 999,
      userCalls: 1,
      memoryBytes: 2 ** 26,
      seconds: 2,
    }
    expect(progressLine("two-phase/9-rms", progress)).toBe(
      "1.235M distinct · 12.5M generated/s · two-phase/9-rms · depth 12 · queue 999 · 64 MiB",
    )
    const run = { chosen: 610, position: 312, notAsExpected: 0, seconds: 683.9 }
    expect(progressLine("a-suite/a-configuration", progress, run, 60)).toBe(
      "312 of 610 · 11:23 · 1.235M distinct · 12.5M generated/s",
    )
    expect(progressLine("a-suite/a-configuration", progress, { ...run, notAsExpected: 2 }, 90)).toBe(
      "312 of 610, 2 ✗ · 11:23 · 1.235M distinct · 12.5M generated/s · a-suite/a-configuration",
    )
    expect(progressLine("one", { ...progress, walks: 7 }, { ...run, chosen: 1 }, 40)).toBe(
      "11:23 · 7 walks · 12.5M steps/s · one",
    )
  })
})
