import { Schema } from "effect"
import { expect, it } from "vitest"
import { bag, list, machine, named, record, set, struct, system, unordered } from "../../../src/index.ts"

const { input, next, process } = machine({ durable: { on: Schema.Boolean }, messages: Schema.Never })
const lamp = (network: any, reaction: any) => () =>
  system({
    name: "lamp",
    processes: [named("lamp", process({ initial: { on: false }, inputs: { press: input(() => reaction) } }))],
    network,
  })

it("rejects a network constructor that was not called", () => {
  expect(lamp(unordered, next({ on: true }))).toThrow(
    "the network of the system lamp is a function that was not called",
  )
})

it("prints a state that a handler returns without next", () => {
  expect(lamp(unordered(), { on: true })).toThrow(/it returns \{.*on.*true.*; return next/)
})

it("rejects a list of values as a field, and names the Schema that describes one", () => {
  expect(() => machine({ durable: { on: [false, true] as any }, messages: Schema.Never })).toThrow(
    /^the field on of a process is \[false, ?true\], but must be a Schema, such as Schema\.Literals/,
  )
})

it.each([
  ["record", record(["a", "b"], Schema.Int), "Schema.Record(Schema.Literals(keys), …)"],
  ["struct", struct({ n: Schema.Int }), "Schema.Struct({ … })"],
  ["set", set(Schema.Int), "Schema.ReadonlySet(…)"],
  ["bag", bag(Schema.Int), "a sorted Schema.Array(…)"],
  ["list", list(Schema.Int, 2), "Schema.Array(…)"],
])("rejects a model's %s as a field, and names the Schema that replaces it", (kind, view: any, schema) => {
  expect(() => machine({ durable: { view }, messages: Schema.Never }))
    .toThrow(`the field view of a process is a ${kind}(…), but must be a Schema; use ${schema}`)
})
