import { createServer } from "node:http"
import { setImmediate as nextTurn } from "node:timers/promises"
import { expect, it } from "vitest"
import { simulate } from "../../../../model-check/simulation/index.ts"
import { collectGarbage } from "../../../support/garbage.ts"

it.each([
  ["a function", () => async () => new Response("ok")],
  ["a server of Node", () => createServer((_, response) => response.end("ok"))],
])("releases the executions whose handler is %s", async (_, handler) => {
  const states: Array<WeakRef<object>> = []
  await simulate((world) => {
    const state = { responses: 0 }
    states.push(new WeakRef(state))
    world.invariant("atMostTwo", () => state.responses <= 2)
    world.fetch(handler())
    for (const name of ["a", "b"]) {
      world.process(name, async () => {
        await (await fetch("http://app.test/", { signal: AbortSignal.timeout(100) })).text()
        state.responses++
      })
    }
  }, { search: "random", seed: 1, maxExecutions: 40, faults: { late: 0 } })
  // A request is collected first, then a finalizer releases its signal, and only then can the rest be collected.
  for (let round = 0; round < 4; round++) {
    await nextTurn()
    collectGarbage()
  }
  expect(states).toHaveLength(40)
  expect(states.filter((state) => state.deref() !== undefined).length).toBeLessThan(10)
})
