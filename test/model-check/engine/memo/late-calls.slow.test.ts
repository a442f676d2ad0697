import { Effect, Schema } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { type AnyModel, defer, machine, named, range, system, unordered, variables } from "../../../../src/index.ts"
import { keyRotation } from "../../../bench/user-models.ts"

const outcomeOf = (model: AnyModel) =>
  Effect.runSync(
    Effect.match(check(model), { onSuccess: ({ verdict }) => verdict, onFailure: ({ reason }) => reason._tag }),
  )

it("finds a dependence on order after many calls have passed their trials on the same Set", () => {
  const { action, always, model } = variables({
    waiting: Schema.ReadonlySet(Schema.String),
    round: range(0, 20),
    holder: Schema.String,
  })
  expect(outcomeOf(model({
    name: "first come",
    initial: { waiting: new Set<string>(), round: 0, holder: "" },
    actions: {
      join: action({ who: ["a", "b", "c"] }, (s, { who }) => ({ waiting: new Set(s.waiting).add(who) })),
      wait: action((s) => s.round < 20 && { round: s.round + 1 }),
      grant: action(
        { ticket: range(0, 30) },
        ({ round, waiting }, { ticket }) =>
          waiting.size > 1 && { holder: (round + ticket === 50 ? [...waiting] : [...waiting].toSorted())[0] },
      ),
    },
    properties: { neverLast: always((s) => s.holder !== "c") },
  }))).toBe("OrderDependent")
})

it("does not spend the identity audit's sample on ticks", () => {
  const { sampledAudits = {}, verdict } = Effect.runSync(check(keyRotation(60)))
  expect(verdict).toBe("holds")
  expect(JSON.stringify(sampledAudits)).not.toContain("identity")
})

it("audits the handler that decides whether time may pass", () => {
  const { input, next, process, send } = machine({
    durable: { seen: Schema.ReadonlySet(Schema.String) },
    messages: Schema.TaggedUnion({ Ping: {} }),
  })
  const node = process({
    initial: { seen: new Set<string>() },
    start: (state) => next(state, send("node", { _tag: "Ping" })),
    inputs: { see: input({ name: ["a", "b"] }, ({ seen }, { name }) => next({ seen: new Set(seen).add(name) })) },
    receive: { Ping: (state) => [...state.seen][1] === "a" ? next(state) : defer },
  })
  const network = unordered({ delay: { min: 0, max: 1 } })
  const whole: AnyModel = system({ name: "ping", processes: [named("node", node)], network, clock: { horizon: 4 } })
    .model()
  // Without deliveries, only `tick` runs the handler.
  const actions = Object.fromEntries(Object.entries(whole.actions).filter(([name]) => name !== "deliver"))
  expect(outcomeOf({ ...whole, actions })).toBe("OrderDependent")
})
