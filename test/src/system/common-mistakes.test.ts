import { Schema } from "effect"
import { expect, it } from "vitest"
import { machine, named, system, unordered } from "../../../src/index.ts"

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
