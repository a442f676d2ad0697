import { execFileSync } from "node:child_process"
import { expect, it } from "vitest"

const urlOf = (path: string): string => JSON.stringify(new URL(`../../../${path}`, import.meta.url))

// The other test files have loaded the checker into this process. Vitest's `expect` needs a worker, so the
// program calls the matcher directly.
const PROGRAM = `
  import assert from "node:assert"
  import { registerHooks } from "node:module"

  let isLoaded = false
  const VITEST = "data:text/javascript,export const expect = { extend(all) { globalThis.matchers = all } }"
  registerHooks({
    resolve: (specifier, context, next) => next(specifier === "vitest" ? VITEST : specifier, context),
    load: (url, context, next) => (isLoaded ||= url.endsWith("/check/check.ts"), next(url, context)),
  })
  await import(${urlOf("model-check/testing/vitest.ts")})
  const { simulate } = await import(${urlOf("model-check/simulation/index.ts")})
  const { variables } = await import(${urlOf("src/index.ts")})
  const before = isLoaded

  const { action, always, model } = variables({ on: [false, true] })
  const lamp = model({
    name: "lamp",
    initial: { on: false },
    actions: { toggle: action((s) => ({ on: !s.on })) },
    properties: { off: always((s) => !s.on) },
  })
  const { verdict } = await simulate((world) => {
    world.process("a", async () => assert((await matchers.toViolate(lamp, "off", { steps: 1 })).pass))
  })
  console.log(JSON.stringify({ before, after: isLoaded, verdict }))
`

it("the matchers load the checker on first use, even inside a simulated process", () => {
  const options = { cwd: import.meta.dirname, encoding: "utf8" } as const
  const output = execFileSync(process.execPath, ["--input-type=module", "--eval", PROGRAM], options)
  expect(JSON.parse(output)).toEqual({ before: false, after: true, verdict: "holds" })
})
