import { mkdirSync, symlinkSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"
import { type Scenario, simulate } from "../../../../model-check/simulation/index.ts"
import { project } from "../project.ts"

const EFFECT = fileURLToPath(new URL("../../../../node_modules/effect", import.meta.url))

it("preempts the fibers of a started program, and names their lines", async () => {
  const url = project({
    "main.js": `import * as Ref from "effect/Ref"
      import * as Effect from "effect/Effect"
      import { createServer } from "node:http"
      const count = Ref.makeUnsafe(0)
      const next = Effect.fn("next")(function*() {
        const before = yield* Ref.get(count)
        yield* Ref.set(count, before + 1)
        return String(before)
      })
      createServer(async (_, response) => response.end(await Effect.runPromise(next()))).listen(3000)`,
  })
  mkdirSync(new URL("node_modules", url))
  symlinkSync(EFFECT, new URL("node_modules/effect", url), "junction")
  const scenario: Scenario = async (world) => {
    const numbers = new Set<string>()
    world.fetch(await world.start(url))
    for (const name of "ab") world.process(name, async () => numbers.add(await (await fetch("http://app.test")).text()))
    return () => numbers.size === 2
  }
  const { replay, report } = await simulate(scenario, { maxSeconds: 600 })
  expect(report).toMatch(/\(next\) is PREEMPTED after .*main\.js:6\n/)
  expect(await simulate(scenario, { replay: replay! })).toMatchObject({ verdict: "violated", replay })
})
