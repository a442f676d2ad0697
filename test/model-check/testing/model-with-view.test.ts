import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { commandsOf, type ObservingActions } from "../../../model-check/testing/commands.ts"
import { conforms } from "../../../model-check/testing/conformance.ts"
import { commands } from "../../../model-check/testing/fast-check/commands.ts"
import { objectOf } from "../../../model-check/testing/model-object.ts"
import { variables, view } from "../../../src/index.ts"
import { runDetails } from "../../support/run-details.ts"

const { action, model } = variables({ sent: Schema.Int, acknowledged: Schema.Int })
const initial = { sent: 0, acknowledged: 0 }
const stopAndWait = view(
  model({
    name: "stop and wait",
    initial,
    actions: {
      send: action((s) => s.sent === s.acknowledged && { sent: s.sent + 1 }),
      acknowledge: action((s) => s.sent > s.acknowledged && { acknowledged: s.sent }),
    },
  }),
  { difference: ["sent", "acknowledged"] },
)

describe.each([
  { name: "accepts a correct implementation", modulus: Infinity, fails: false },
  { name: "rejects a counter that wraps around", modulus: 2, fails: true },
])("a model with a view $name", ({ fails, modulus }) => {
  const actions = {
    send: (real: typeof initial) => ({ sent: real.sent = (real.sent + 1) % modulus }),
    acknowledge: (real: typeof initial) => ({ acknowledged: real.acknowledged = real.sent }),
  }
  const acting: ObservingActions<typeof stopAndWait.variables, Record<keyof typeof actions, {}>, typeof initial> =
    actions

  it("in commands", async () => {
    const property = fc.property(
      commands(stopAndWait, acting),
      (sequence) => fc.asyncModelRun(() => ({ model: {}, real: { ...initial } }), sequence),
    )
    // A sequence may be too short to wrap around, and the first failure ends the runs.
    expect((await runDetails(property, { numRuns: fails ? 200 : 3 })).failed).toBe(fails)
  })

  it("in commandsOf", async () => {
    const { begin, command } = commandsOf(stopAndWait, acting)
    const run = fc.asyncModelRun(() => ({ model: begin(), real: { ...initial } }), [0, 1, 2, 3].map(command))
    expect(await run.then(() => false, () => true)).toBe(fails)
  })

  it("in conforms", async () => {
    const run = conforms(stopAndWait, { system: () => ({ ...initial }), actions, observe: (real) => real, walks: 1 })
    expect(await Effect.runPromise(Effect.isFailure(run))).toBe(fails)
  })

  it("in objectOf", () => {
    const object = objectOf(stopAndWait)
    const real = { ...initial }
    let states: ReadonlyArray<number> = [object.initial]
    for (const _tag of ["send", "acknowledge", "send"] as const) {
      const result = actions[_tag](real)
      states = states.flatMap((state) => object.step(state, { _tag }, { result }))
    }
    expect(states.length === 0).toBe(fails)
  })
})
