import { Effect, Schema } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { fault, variables, view } from "../../../../src/index.ts"

it.each(["bfs", "symbolic", "walk"] as const)("disables an action that returns null (%s)", (search) => {
  const Request = Schema.Struct({ id: Schema.Literal(1) })
  const { action, always, model } = variables({ request: Schema.NullOr(Request), served: [0, 1] })
  const { properties: [{ trace }] } = Effect.runSync(check(
    model({
      name: "null guard",
      initial: { request: null, served: 0 },
      actions: {
        serve: action(({ request }) => request && { served: request.id }),
        forge: fault(action(({ request }) => !request && { request: { id: 1 } })),
      },
      properties: { unserved: always((s) => s.served === 0) },
    }),
    { search },
  ))
  expect(trace?.steps.map(({ action }) => action)).toEqual([null, "forge", "serve"])
})

it.each([false, null] as const)("disables an action that returns %s under a view", (disabled) => {
  const { action, model } = variables({ sent: Schema.Int, served: Schema.Int })
  const counting = model({
    name: "null under a view",
    initial: { sent: 1, served: 1 },
    actions: {
      send: action((s) => s.sent === s.served ? { sent: s.sent + 1 } : disabled),
      serve: action((s) => s.sent > s.served ? { served: s.sent } : disabled),
    },
    properties: {},
  })
  expect(Effect.runSync(check(view(counting, { difference: ["sent", "served"] }))).distinct).toBe(3)
})
