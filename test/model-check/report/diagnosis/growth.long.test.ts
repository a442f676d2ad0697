import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import { outcomeText } from "../../../../model-check/report/reporters/outcome-text.ts"
import { plain } from "../../../../model-check/report/text/paint.ts"
import {
  type AnyModel,
  bag,
  connections,
  fifo,
  machine,
  named,
  type Network,
  range,
  record,
  set,
  type State,
  system,
  unordered,
  variables,
} from "../../../../src/index.ts"

/** The growth lines of a model's report. */
const growth = (model: AnyModel, options: CheckOptions = { maxStates: 1_000 }): ReadonlyArray<string> => {
  const report = Effect.runSync(check(model, options))
  const about = { suite: "", configuration: model.name, constants: {}, expected: { verdict: "holds" } as const }
  return outcomeText({ ...about, model, report }, plain).split("\n").flatMap((line) =>
    line.includes("with depth") ? [line.trim()] : []
  )
}

const declared = {
  count: record(["a", "b"], Schema.Int),
  debt: Schema.BigInt,
  log: Schema.Array(Schema.Struct({ _tag: Schema.Literals(["Put", "Get"]), at: Schema.Int })),
  seen: set(Schema.Int),
  jobs: bag(["x", "y"]),
  local: Schema.Struct({ round: Schema.Int, name: Schema.String }),
  phase: [0, 1, 2, 3],
  turn: Schema.Int,
  known: set(range(1, 20)),
}
const { action, model } = variables(declared)
const initial = {
  count: () => 0,
  debt: 0n,
  log: [],
  seen: [],
  jobs: [],
  local: { round: 1, name: "" },
  phase: 0,
  turn: 0,
  known: [],
} as const
type Run = (s: State<typeof declared>) => any
const endless = (step: Run, name = "endless") =>
  model({ name, initial, actions: { step: action(step), turn: action((s) => ({ turn: 1 - s.turn })) } })

describe("the growth report after a limit", () => {
  it.each<[string, Run, string]>([
    ["a number", (s) => ({ count: { b: s.count.b + 1 } }), "count.b increases with depth"],
    ["a number below 0", (s) => ({ debt: s.debt - 3n }), "debt decreases with depth"],
    [
      "a list",
      (s) => ({ log: [...s.log, { _tag: s.log.length % 4 === 0 ? "Put" : "Get", at: 0 }] }),
      "log gains elements with depth, mostly Get",
    ],
    ["a set", (s) => ({ seen: { add: [s.seen.size] } }), "seen gains elements with depth"],
    ["a bag", () => ({ jobs: { add: ["y"] } }), "jobs gains elements with depth, mostly y"],
    [
      "a part of a value",
      (s) => ({ local: { ...s.local, round: s.local.round + 1 } }),
      "local.round increases with depth",
    ],
    ["a text", (s) => ({ local: { ...s.local, name: `${s.local.name}.` } }), "local.name gets longer with depth"],
  ])("names %s", (_, step, expected) => {
    expect(growth(endless(step))).toEqual([expected])
    expect(growth(endless(step), { search: "dfs", maxStates: 1_000 })).toEqual([expected])
    expect(growth(endless(step), { search: "dfid", maxDepth: 30 })).toEqual([expected])
  })

  const Ask = Schema.TaggedStruct("Ask", {})
  const asking = machine({ messages: Ask, timers: ["again"] })
  const busy = machine({ messages: Ask })
  const polling = (network: Network<any, any>) =>
    system({
      name: "polling",
      processes: [
        named(
          "client",
          asking.process({
            initial: {},
            start: (s) => asking.next(s, asking.setTimer("again")),
            timers: { again: (s) => asking.next(s, asking.send("server", Ask.make({})), asking.setTimer("again")) },
          }),
        ),
        named("server", busy.process({ initial: {}, receive: { Ask: (s) => busy.next(s) } })),
      ],
      network,
    }).model({})

  it.each([
    ["unordered", unordered(), "network gains elements with depth, mostly client → server: Ask"],
    ["fifo", fifo(), "channels.client → server gains elements with depth, mostly Ask"],
    ["connections", connections(), "channels.client → server gains elements with depth, mostly Ask"],
  ])("names a network that fills up: %s", (_, network, expected) => {
    expect(growth(polling(network as Network<any, any>))).toEqual([expected])
  })

  it("is empty for bounded variables and for a complete search", () => {
    expect(growth(endless((s) => ({ known: { add: [1 + s.known.size] } })), { maxDepth: 15 })).toEqual([])
    expect(growth(endless((s) => s.phase < 3 && { phase: (s.phase + 1) as 1 }), {})).toEqual([])
    expect(growth(endless((s) => ({ count: { a: (s.count.a + 1) % 7, b: (s.count.b + 1) % 11 } })), { maxStates: 100 }))
      .toEqual([])
  })

  it("includes the sizes", () => {
    const { growing } = Effect.runSync(check(endless(() => ({ jobs: { add: ["y"] } })), { maxDepth: 64 }))
    expect(growing).toEqual([{
      variable: "jobs",
      how: "more",
      from: expect.any(Number),
      to: expect.any(Number),
      mostly: "y",
      copies: expect.any(Number),
    }])
    expect(growing?.[0]?.to).toBeGreaterThan(growing?.[0]?.from ?? Infinity)
  })
})
