/**
 * An assertion that is never started fails its test, or its script.
 *
 * @module
 */
import { spawnSync } from "node:child_process"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"
import { type Files, project } from "../project.ts"
import { FORGETFUL, UNSTARTED_TESTS } from "./unstarted-tests.ts"

const inRepository = (path: string): URL => new URL(`../../../../${path}`, import.meta.url)

const ASSERTION = `
import { Effect } from "${import.meta.resolve("effect")}"
import { lazyAssertion } from "${inRepository("model-check/simulation/base/lazy-assertion.ts")}"
const assertion = () => lazyAssertion("holds")(Effect.void)
`

const run = (files: Files, ...args: Array<string>) =>
  spawnSync(process.execPath, args, { cwd: new URL(".", project(files)), encoding: "utf8", timeout: 120_000 })

it("fails its own test under Vitest", () => {
  const more = `
test("skips itself", ({ skip }) => { assertion(); skip() })
describe.concurrent("concurrently", () => {
  const ended = Promise.withResolvers()
  test("forgets it beside another", () => { assertion(); setTimeout(ended.resolve, 20) })
  test("outlasts it", () => ended.promise)
})`
  const test = { globals: true, experimental: { viteModuleRunner: false, nodeLoader: false } }
  const { stdout } = run(
    {
      "a.test.js": ASSERTION + UNSTARTED_TESTS + more,
      "vitest.config.js": `export default ${JSON.stringify({ test })}`,
    },
    fileURLToPath(inRepository("node_modules/vitest/vitest.mjs")),
    "run",
    "--reporter=tap-flat",
  )
  expect(stdout.match(/(?<=^not ok .* > )[^>]+?(?= #)/gm)).toEqual([...FORGETFUL, "forgets it beside another"])
  expect(stdout).toContain("was never started")
})

const IN_NODE =
  `import { before as beforeAll, beforeEach, describe, test } from "node:test"${ASSERTION}${UNSTARTED_TESTS}`

it("fails its own test under node:test", () => {
  const { stdout } = run({ "a.test.js": IN_NODE }, "--test-reporter=tap", "a.test.js")
  expect(stdout.match(/(?<=not ok \d+ - ).+/g)).toEqual([...FORGETFUL, "a suite"])
  expect(stdout).toMatch(/holds\(…\) at .*a\.test\.js:4:\d+ was never started/)
})

it.each(["awaits", "no test"])("does not fail a file of node:test in which only %j is selected", (name) => {
  expect(run({ "a.test.js": IN_NODE }, `--test-name-pattern=^${name}$`, "a.test.js").status).toBe(0)
})

it.each([
  ["assertion()", 1],
  ["assertion(); process.exit(0)", 1],
  ["assertion(); process.on('exit', () => process.exitCode = 0)", 1],
  ["assertion(); process.exitCode = 3", 3],
  ["const later = assertion(); setTimeout(() => Effect.runSync(later), 1)", 0],
])("the script %s exits with %d", (script, status) => {
  expect(run({ "a.js": ASSERTION + script }, "a.js").status).toBe(status)
})

it("covers every assertion that is an Effect", () => {
  const { stderr } = run({
    "a.js": `
import { holdsInSimulation } from "${inRepository("model-check/simulation/index.ts")}"
import { checkSuite, conforms, fuzz, holds, violates } from "${inRepository("model-check/testing/testing.ts")}"
import { variables } from "${inRepository("src/index.ts")}"
const { action, always, model } = variables({ n: [0] })
const idle = model({ name: "idle", initial: { n: 0 }, actions: { stay: action(() => ({ n: 0 })) }, properties: { ok: always(() => true) } })
holds(idle), violates(idle, "ok"), fuzz(idle), checkSuite({}), conforms(idle, {}), holdsInSimulation(() => {})`,
  }, "a.js")
  expect(stderr.match(/^\w+(?=\(…\) at .*a\.js:7:\d+ was never started)/gm))
    .toEqual(["holds", "violates", "fuzz", "checkSuite", "conforms", "holdsInSimulation"])
})
