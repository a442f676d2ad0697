import { Effect, Schema } from "effect"
import { expect, it } from "vitest"
import { suite } from "../../../../model-check/suite-definition/suite.ts"
import { suite as shippedSuite } from "../../../../model-check/suites/shipped-suite.ts"
import { checkSuite } from "../../../../model-check/testing/testing.ts"
import { composedProcess, composedSystem, fifo, machine, named, register, subsystem } from "../../../../src/index.ts"
import { primaryBackup } from "../../../../src/replication/index.ts"

/** The error, if any, for a suite in which a user's process is the client of a shipped store. */
const errorOf = (define: typeof suite, hasIdleHandler: boolean): string | undefined => {
  const { definition } = primaryBackup({
    object: register(0),
    servers: ["s1", "s2"],
    clients: [{ operations: [{ _tag: "Read" }], requests: 1 }],
    network: fifo(),
    detector: "perfect",
  })
  const store = subsystem("store", definition, { c1: "orders" })
  const { next, process } = machine({ messages: Schema.TaggedStruct("Cancel", {}) })
  const own = process({ initial: {}, receive: hasIdleHandler ? { Cancel: (state) => next(state) } : {} })
  const processes = [named("orders", composedProcess({ own, client: store.roles.c1 }))]
  const { model } = composedSystem({ name: "shop", subsystems: [store], processes, network: fifo() })
  const configurations = [{
    name: "small",
    constants: {},
    model: () => model(),
    expected: { verdict: "holds" },
  }] as const
  const checked = checkSuite(define({ name: "shop", description: "", source: "", constants: {}, configurations }))
  return Effect.runSync(Effect.match(checked, { onSuccess: () => undefined, onFailure: ({ message }) => message }))
}

it("a user's suite need not exercise an embedded shipped protocol", () => {
  expect(errorOf(suite, false)).toBeUndefined()
})

it("a user's suite must exercise the user's own roles", () => {
  expect(errorOf(suite, true)?.match(/.+(?= is not exercised)/g)).toEqual(["shop: Cancel is sent"])
})

it("a shipped suite must exercise everything", () => {
  expect(errorOf(shippedSuite, false)).toContain("HasState is sent is not exercised")
})
