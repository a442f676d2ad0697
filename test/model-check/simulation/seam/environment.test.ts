/**
 * Each program of `world.start` has an environment of its own.
 *
 * @module
 */
import { afterEach, expect, it, vi } from "vitest"
import { simulate, type SimulationOptions } from "../../../../model-check/simulation/index.ts"
import { slow } from "../../../support/slow.ts"
import { type Files, project } from "../project.ts"

afterEach(() => void vi.unstubAllEnvs())

/** Starts the instances `a` and `b` side by side, and returns their responses in all executions. */
const responses = async (prelude: string, body: string, files: Files = {}, options?: SimulationOptions) => {
  const url = project({
    "main.js": `import { createServer } from "node:http"
${prelude}
createServer(async (_, response) => response.end(String(${body}))).listen(1)`,
    ...files,
  })
  const seen = new Set<string>()
  await simulate(async (world) => {
    world.fetch(() => new Response(), { reliable: true })
    await Promise.all(["a", "b"].map(async (name) => {
      vi.stubEnv("INSTANCE", name)
      world.fetch(await world.start(url), { name, origin: `http://${name}.test` })
    }))
    const ask = async (name: string) => seen.add(`${name}: ${await (await fetch(`http://${name}.test`)).text()}`)
    world.process("client", async () => {
      for (const name of "ab") await ask(name).catch(() => ask(name))
    }, { reliable: true })
  }, options)
  return [...seen].toSorted()
}

it.each([
  ["process.env", "", "process.env.INSTANCE"],
  ["globalThis", "", "globalThis.process.env.INSTANCE"],
  ["node:process", `import { env } from "node:process"`, "env.INSTANCE"],
  ["import.meta", "", "import.meta.env.INSTANCE"],
  ["a package", `import read from "settings"`, "read()"],
  ["the real process", "", `process.getBuiltinModule("process").env.INSTANCE`],
  ["a clone", "", "structuredClone(process.env).INSTANCE"],
  ["a replaced object", "process.env = { OTHER: process.env.INSTANCE }", "process.env.OTHER"],
])("a handler reads the variables of its own start through %s", async (_, prelude, body) => {
  const files = { "node_modules/settings/index.js": `module.exports = () => require("process").env.INSTANCE` }
  expect(await responses(prelude, body, files)).toEqual(["a: a", "b: b"])
})

it("keeps what a program assigns or loads from the others, and from the test", async () => {
  const prelude = `process.loadEnvFile(import.meta.dirname + "/" + process.env.INSTANCE + ".env")
process.env.STARTS = Number(process.env.STARTS ?? 0) + 1`
  const body = "JSON.stringify([process.env.INSTANCE, process.env.LOADED, process.env.STARTS])"
  expect(await responses(prelude, body, { "a.env": "LOADED=x\nINSTANCE=z", "b.env": "LOADED=y" }))
    .toEqual([`a: ["a","x","1"]`, `b: ["b","y","1"]`])
  expect([process.env["LOADED"], process.env["STARTS"]]).toEqual([undefined, undefined])
})

slow("restarts a program with the variables of its first start", async () => {
  const prelude = `process.env.INSTANCE += "!"`
  const body = `(await fetch("http://bank.test"), process.env.INSTANCE)`
  expect(await responses(prelude, body, {}, { faults: { crash: 1 } })).toEqual(["a: a!", "b: b!"])
})

slow("gives a program's variables and arguments to Node's own modules", async () => {
  const prelude = `import { execFileSync } from "node:child_process"
import { parseArgs } from "node:util"
process.env.OWN = process.env.INSTANCE
process.argv.push("!")
const child = String(execFileSync(process.execPath, ["-p", "process.env.OWN"])).trim()
const { positionals } = parseArgs({ strict: false })`
  expect(await responses(prelude, "child + positionals")).toEqual(["a: a!", "b: b!"])
})
