import { Effect, Schema } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { fault, variables } from "../../../../src/index.ts"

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
