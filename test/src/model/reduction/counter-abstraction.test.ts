import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { replay as replayed } from "../../../../model-check/testing/replay.ts"
import { majority, singleDecreePaxos } from "../../../../src/consensus/index.ts"
import {
  type AnyModel,
  type CounterAbstraction,
  fair,
  machine,
  named,
  names,
  range,
  record,
  system,
  unordered,
  variables,
  variant,
  view,
} from "../../../../src/index.ts"
import { shortestLasso, type SmallGraph } from "../../../model-check/engine/liveness/by-definition.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow } from "../../../support/slow.ts"

const errorOf = (model: AnyModel): string => Effect.runSync(Effect.flip(check(model))).message

/** Two counters of which only the difference matters, from −2 to 2, and a phase. */
const GAPS = range(-2, 2)
const PHASES = range(0, 1)
const stepOf = fc.record({
  phases: fc.subarray([...PHASES]),
  gaps: fc.subarray([...GAPS]),
  phase: fc.constantFrom(...PHASES),
  one: fc.constantFrom("one", "other", "higher"),
  other: fc.constantFrom("one", "other", "higher"),
  fairness: fc.constantFrom("none", "weak", "strong"),
})
type Step = typeof stepOf extends fc.Arbitrary<infer A> ? A : never

const next = ({ gaps, one, other, phase, phases }: Step, s: { readonly [name: string]: number }) => {
  const [a, b] = [s["one"], s["other"]]
  const values = { one: a, other: b, higher: Math.max(a, b) + 1 }
  const after = { one: values[one], other: values[other], phase }
  const isEnabled = phases.includes(s["phase"]) && gaps.includes(a - b)
  return isEnabled && GAPS.includes(after.one - after.other) && after
}

const counters = (steps: ReadonlyArray<Step>, holds: ReadonlyArray<number>, limit = Infinity) => {
  const { action, eventually, infinitelyOften, model } = variables({
    one: Schema.Int,
    other: Schema.Int,
    phase: PHASES,
  })
  const is = (s: { readonly one: number; readonly other: number }) => holds.includes(s.one - s.other)
  return model({
    name: "counters",
    initial: { one: 0, other: 0, phase: 0 },
    actions: Object.fromEntries(steps.map((step, index) => {
      const taken = action((s) => s.one < limit && next(step, s))
      return [`a${index}`, step.fairness === "none" ? taken : fair(taken, step.fairness)]
    })),
    properties: { eventually: eventually(is), infinitelyOften: infinitelyOften(is) },
  })
}

/** The reference quotient graph, which identifies a state by its phase and the difference of its counters. */
const quotient = (
  steps: ReadonlyArray<Step>,
): Omit<SmallGraph, "after" | "holds" | "kind"> & { readonly gaps: ReadonlyArray<number> } => {
  const states = [{ one: 0, other: 0, phase: 0 }]
  const keyOf = (s: { readonly [name: string]: number }) => `${s["one"] - s["other"]} ${s["phase"]}`
  const numbers = new Map([[keyOf(states[0] as {}), 0]])
  const all = steps.map((): Array<readonly [number, number]> => [])
  for (const [from, state] of states.entries()) {
    steps.forEach((step, index) => {
      const to = next(step, state)
      if (to === false) return
      if (!numbers.has(keyOf(to))) numbers.set(keyOf(to), states.push(to) - 1)
      all[index]?.push([from, numbers.get(keyOf(to)) as number])
    })
  }
  return {
    states: states.length,
    initial: [0],
    actions: steps.map(({ fairness }, index) => ({
      name: `a${index}`,
      fairness: fairness as "none",
      steps: all[index] as ReadonlyArray<readonly [number, number]>,
    })),
    gaps: states.map(({ one, other }) => one - other),
  }
}

describe("a view", () => {
  it("merges shifted states, and gives the liveness verdicts of the quotient graph", async () => {
    const seen = { holds: 0, violated: 0 }
    await fc.assert(
      fc.property(
        fc.array(stepOf, { minLength: 1, maxLength: 3 }),
        fc.subarray([...GAPS]),
        (steps, holds) => {
          const { gaps, ...graph } = quotient(steps)
          fc.pre(graph.states <= 6)
          const model = view(counters(steps, holds), { difference: ["one", "other"] })
          const search = new ExplicitSearch(model)
          while (!search.run(Infinity));
          const { distinct, properties } = search.report()
          expect(distinct).toBe(graph.states)
          for (const { name: kind, trace, verdict } of properties) {
            const small = {
              ...graph,
              kind: kind as "eventually",
              after: [],
              holds: [...gaps.keys()].filter((at) => holds.includes(gaps[at])),
            }
            const length = shortestLasso(small)
            const alone = variant(model, "one", () => ({ properties: { [kind]: model.properties[kind] } }))
            const again = trace && replayed(alone, trace).violation?.property
            const expected = length === undefined ? ["holds", undefined] : ["violated", kind]
            expect([kind, verdict, again]).toEqual([kind, ...expected])
            seen[verdict as keyof typeof seen]++
          }
        },
      ),
      reaching(200, { holds: 100, violated: 100 }, () => seen),
    )
  })

  it("is rejected if an action or a property distinguishes equivalent states", () => {
    const step: Step = { phases: [0], gaps: [0], phase: 0, one: "higher", other: "higher", fairness: "weak" }
    const by = { difference: ["one", "other"] }
    expect(errorOf(view(counters([step], [0], 500), by))).toMatch(
      /^action a0 distinguishes states that the view treats as equivalent: after renumbering it returns a different result/,
    )
    const { always } = variables({ one: Schema.Int })
    const low = variant(counters([step], [0]), "low", () => ({ properties: { low: always((s) => s.one < 1_000) } }))
    expect(errorOf(view(low, by))).toContain("property low distinguishes states")
    expect(errorOf(view(counters([step], [0]), { nothing: ["one", "other"] }))).toContain("distinguishes states")
  })

  slow("abstracts counters to their order if each new number exceeds all others", () => {
    const clients = names("c", 2)
    const { action, infinitelyOften, model } = variables({ version: Schema.Int, read: record(clients, Schema.Int) })
    const store = (write: "above" | "next") =>
      model({
        name: "store",
        initial: { version: 1, read: () => 0 },
        actions: {
          read: fair(action({ c: clients }, (s, { c }) => ({ read: { [c]: s.version } })), "weak"),
          write: fair(
            action(
              { c: clients },
              (s, { c }) => s.read[c] === s.version && { version: write === "above" ? s.version + 1 : s.read.c1 + 1 },
            ),
            "weak",
          ),
        },
        properties: {
          fresh: infinitelyOften((s) => s.read.c1 === s.version),
        },
      })
    const { distinct, verdict } = Effect.runSync(check(view(store("above"), { order: ["version", "read"] })))
    // 1 state with no reads; 4 with one client's read, stale or current; 6 with both, by the order of their versions.
    expect([verdict, distinct]).toEqual(["holds", 1 + 4 + 6])
    expect(errorOf(view(store("next"), { order: ["version", "read"] }))).toContain("action write")
  })

  slow("finds the duelling-proposers livelock of Paxos", () => {
    const { eventually, model } = singleDecreePaxos({
      proposals: [{ value: "v1", rounds: "unbounded" }, { value: "v2", rounds: "unbounded" }],
      quorums: majority(["a1"]),
      network: unordered(),
    })
    const decides = model(
      { decides: eventually((s) => s.decided.p1 !== null || s.decided.p2 !== null) },
      (s) => Math.max(s.highest.p1, s.highest.p2) < 4 && s.network.size <= 2,
    )
    const ballots: CounterAbstraction = {
      difference: ["ballot", "highest", "promised"],
      multiplesOf: 2,
      nothing: ["begun"],
    }
    const { properties: [open] } = Effect.runSync(check(decides))
    expect(open?.verdict).toBe("incomplete")
    const { properties: [duelling], assumptions } = Effect.runSync(check(view(decides, ballots)))
    expect(duelling?.verdict).toBe("violated")
    expect(duelling?.trace?.steps.slice((duelling.trace.loop ?? 0) + 1).map(({ action }) => action)).toContain(
      "timeout",
    )
    expect(assumptions?.map(({ kind }) => kind)).toContain("view")
  })

  slow("preserves the fairness obligation of a message that is renumbered in flight", () => {
    const { eventually, model } = singleDecreePaxos({
      proposals: [{ value: "v1", rounds: "unbounded" }, { value: "v2", rounds: "unbounded" }],
      quorums: majority(["a1"]),
      network: unordered(),
    })
    const endless = model({ decides: eventually((s) => s.decided.p1 !== null || s.decided.p2 !== null) })
    // Only a preempted proposer retries, so a message is always in flight when the lowest ballot disappears.
    const { timeout } = endless.actions
    const duelling = variant(endless, "outbid", ({ action, each }) => ({
      actions: {
        timeout: fair(
          action(
            { timer: each("timers") },
            (s, { timer }) => s.state[timer.process as "p1"].phase._tag === "Idle" && timeout.run(s, { timer }) as {},
          ),
          "weak",
        ),
      },
    }))
    const ballots: CounterAbstraction = {
      difference: ["ballot", "highest", "promised"],
      multiplesOf: 2,
      nothing: ["begun"],
    }
    const { distinct, properties: [decides] } = Effect.runSync(check(view(duelling, ballots)))
    expect([distinct, decides?.verdict]).toEqual([65, "violated"])
  })

  slow("does not starve a message while similar ones with higher numbers are delivered", () => {
    const Message = Schema.TaggedUnion({ Letter: { version: Schema.Int }, Thanks: {} })
    const writing = machine({ volatile: { version: Schema.Int }, messages: Message })
    const write = (version: number) => writing.send("reader", { _tag: "Letter", version })
    const writer = writing.process({
      initial: { version: 2 },
      start: (state) => writing.next(state, write(1), write(2)),
      receive: { Thanks: ({ version }) => writing.next({ version: version + 1 }, write(version + 1)) },
    })
    const { next, process, send } = machine({ messages: Message })
    const reader = process({
      initial: {},
      receive: { Letter: (state, _, { from }) => next(state, send(from, { _tag: "Thanks" })) },
    })
    const { infinitelyOften, model } = system({
      name: "letters",
      processes: [named("writer", writer), named("reader", reader)],
      network: unordered(),
    })
    const isOld = ({ message }: { readonly message: typeof Message.Type }, version: number) =>
      message._tag === "Letter" && message.version < version
    const letters = model({
      current: infinitelyOften(({ network, state }) =>
        ![...network].some((letter) => isOld(letter, state.writer.version))
      ),
    })
    expect(Effect.runSync(check(view(letters, { order: ["version"] }))).verdict).toBe("holds")
  })

  it("rejects empty, duplicate and invalid options, and refinement properties", () => {
    const model = counters([], [])
    expect(() => view(model, {})).toThrow("names no counters")
    expect(() => view(model, { order: ["one"], nothing: ["one"] })).toThrow("lists one twice")
    expect(() => view(model, { difference: ["one"], multiplesOf: 0 })).toThrow("expected an integer of at least 1")
    expect(() => view(model, { odrer: ["one"] } as {})).toThrow("unknown key odrer in a view")
    const { refines } = variables({ one: Schema.Int })
    const abstract = variables({ n: Schema.Int }).model({ name: "abstract", initial: { n: 0 }, actions: {} })
    const refining = variant(
      model,
      "refining",
      () => ({ properties: { same: refines(abstract, { n: (s) => s.one }) } }),
    )
    expect(() => view(refining, { order: ["one"] })).toThrow("same cannot be checked under a view")
  })
})
