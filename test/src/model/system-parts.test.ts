import { Effect, Schema, Struct } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import {
  type AnyModel,
  InvalidDefinition,
  longTimeouts,
  machine,
  named,
  system,
  unordered,
  variant,
} from "../../../src/index.ts"

const { next, process, send, setTimer } = machine({
  volatile: { hasFired: Schema.Boolean },
  messages: Schema.TaggedStruct("Ping", {}),
  timers: ["retry"],
})

/** Resets its timer with every message that it sends to itself, so the timer need never fire. */
const restless = (self: string) => {
  const ping = (state: { readonly hasFired: boolean }) => next(state, send(self, { _tag: "Ping" }), setTimer("retry"))
  const timers = { retry: () => next({ hasFired: true }) }
  return named(self, process({ initial: { hasFired: false }, start: ping, receive: { Ping: ping }, timers }))
}

const alone = system({ name: "alone", processes: [restless("p")], network: unordered() })
const fires = alone.model({ fires: alone.eventually((s) => s.state["p"].hasFired) })

describe("a copy of release 0.8.0, which does not see the field `system`", () => {
  const checked = (model: AnyModel, symmetry = false) => Effect.runSync(check(model, { symmetry }))
  const withoutParts = (model: AnyModel): AnyModel => Struct.omit(model, ["system"])

  it.each([fires, variant(fires, "variant", () => ({}))])("assumes only the fairness of the system $name", (model) => {
    expect(checked(withoutParts(model)).verdict).toBe("violated")
    expect(checked(Struct.omit(model, ["fairnessRules"])).verdict).toBe("holds")
  })

  it("permutes the sides of a partition", () => {
    const names = ["p", "q", "r"]
    const idle = process({
      initial: { hasFired: false },
      start: (state) => next(state, setTimer("retry")),
      timers: { retry: () => next({ hasFired: true }) },
    })
    const model = system({
      name: "three",
      processes: names.map((name) => named(name, idle)),
      symmetric: [names],
      network: unordered({ partitions: 1 }),
    }).model()
    expect(checked(withoutParts(model), true).distinct).toBe(checked(model, true).distinct)
  })
})

it("reads the parts of a system from a copy of release 0.8.0, where they are fields of the model", () => {
  const { system, ...fields } = fires
  expect(longTimeouts({ ...fields, ...system }).assumptions).toEqual(longTimeouts(fires).assumptions)
  expect(() => longTimeouts(fields)).toThrow(InvalidDefinition)
})
