import { Schema } from "effect"
import { expect, it } from "vitest"
import { configurationRows } from "../../../model-check/suites/configuration-rows.ts"
import {
  type AnyModel,
  type Faults,
  ignore,
  machine,
  named,
  names,
  system,
  unordered,
  variant,
} from "../../../src/index.ts"
import { naiveTwin } from "../../support/naive-twin.ts"

const { input, next, process } = machine({
  durable: { count: Schema.Int },
  messages: Schema.TaggedStruct("Ping", {}),
  timers: ["reset"],
})
const counting = (most: number) =>
  process({
    initial: { count: 0 },
    inputs: { add: input(({ count }) => count < most ? next({ count: count + 1 }) : ignore) },
    timers: { reset: () => next({ count: 0 }) },
    observed: ["count"],
  })

interface Scenario {
  readonly faults?: Faults
  readonly timers?: (model: AnyModel) => AnyModel
}
const counters = (
  { counters, most }: { readonly counters: number; readonly most: number },
  { faults = {} }: Scenario,
) =>
  system({
    name: "counters",
    processes: names("p", counters).map((name) => named(name, counting(most))),
    network: unordered(),
    faults,
  })
const { again, broken, modelWith, violating } = configurationRows(
  counters,
  [(system, { most }) => ({ small: system.always(({ count }) => (count["p1"] ?? 0) <= most) })],
  { faults: { crashRecovery: 1 } },
)
const found = (model: AnyModel) => naiveTwin(model, {})

it("builds a model from a system, a scenario and properties", () => {
  const model = modelWith(
    ({ counters }) => ({ faults: { crashStop: counters }, timers: (made) => variant(made, "timed", () => ({})) }),
    { goesOn: (system) => system.always(({ status }) => status["p1"] === "up") },
    (system, { most }, { faults }) => ({
      [`at most ${most} of ${Object.keys(faults ?? {})}`]: system.always(({ count }) => (count["p1"] ?? 0) <= most),
    }),
  )({ counters: 1, most: 2 })
  expect(model.name).toBe("timed")
  expect(found(model).properties).toEqual({
    goesOn: { verdict: "violated", steps: 1 },
    "at most 2 of crashStop": { verdict: "holds" },
  })
})

const small = { violates: "small", steps: 1 }
const jumps = {
  ...small,
  constants: { counters: 1, most: 2 },
  target: "p",
  bug: { inputs: { add: () => next({ count: 7 }) } },
}

it("builds the row of a seeded bug, with the property that it violates", () => {
  const row = broken("sabotage-forgets", "The counter jumps", jumps)
  expect(row).toMatchObject({ name: "sabotage-forgets", constants: { counters: 1, most: 2 } })
  expect(row.expected).toEqual({ verdict: "violated", property: "small", steps: 1 })
  const model = row.model(row.constants)
  expect(Object.keys(model.actions)).toContain("crash")
  expect(found(model).properties).toEqual({ small: { verdict: "violated", steps: 1 } })
})

it("builds the row of a system that violates a property without a seeded bug", () => {
  const negative = { constants: { counters: 1, most: -1 }, scenario: { faults: { crashStop: 1 } }, steps: 0 }
  const row = violating("crashes", "The bound is negative", { ...negative, violates: "small" })
  expect(row.expected).toEqual({ verdict: "violated", property: "small", steps: 0 })
  expect(found(row.model(row.constants)).properties).toEqual({ small: { verdict: "violated", steps: 0 } })
  expect(() => violating("misspelt", "", { ...negative, violates: "smal" }).model(row.constants))
    .toThrow("there is no property smal")
})

it("repeats an earlier row's seeded bug with other constants", () => {
  broken("sabotage-jumps", "The counter jumps", jumps)
  const repeated = { ...small, repeats: "sabotage-jumps" }
  const row = again("sabotage-jumps-6", "It jumps over a higher bound", { ...repeated, constants: { most: 6 } })
  expect(row).toMatchObject({ name: "sabotage-jumps-6", constants: { counters: 1, most: 6 } })
  expect(found(row.model(row.constants)).properties).toEqual({ small: { verdict: "violated", steps: 1 } })
  expect(() => again("other", "", { ...repeated, violates: "smal" }).model(row.constants)).toThrow(
    "there is no property smal",
  )
  expect(() => again("other", "", { ...small, repeats: "sabotage-jump" })).toThrow(
    "no earlier row sabotage-jump violates",
  )
})
