/**
 * No search outlives its test.
 *
 * @module
 */
import { spawnSync } from "node:child_process"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"
import { project } from "../project.ts"

const inRepository = (path: string): URL => new URL(`../../../../${path}`, import.meta.url)

/** Each test that is meant to pass prints its name. The searches of the others would never end. */
const TESTS = `
import assert from "node:assert"
import { setTimeout as sleep } from "node:timers/promises"
import { checkLock } from "${inRepository("model-check/conformance/index.ts")}"
import { simulate } from "${inRepository("model-check/simulation/index.ts")}"

let setups = 0
const counting = (calls) => (world) => {
  setups++
  const db = world.remote("db", { add: async () => {} })
  for (const name of "ab") world.process(name, async () => { for (let i = 0; i < calls; i++) await db.add() })
}
const endless = () => simulate(counting(30), { maxSeconds: Infinity })
const isQuiet = (name, start) => test(name, async () => {
  const before = setups
  start?.()
  await sleep(50)
  assert.equal(setups, before)
  console.log("PASSED", name)
})

// A kit starts further searches meanwhile.
afterEach(() => sleep(100))

test("simulation", { timeout: 50 }, endless)
isQuiet("after a simulation")

const store = () => (setups++, { holder: undefined, take(id) { return (this.holder ??= id) === id }, free() { this.holder = undefined } })
const client = (store, id) => ({ tryAcquire: () => store.take(id), release: () => store.free() })
test("kit", { timeout: 50 }, () => checkLock({ store, client }, { effort: 1e6, without: ["lost", "crash"] }))
isQuiet("after a kit")

let shared
test("starts a search for a later test", () => void (shared = simulate(counting(2))))
isQuiet("after a search that was not awaited")
test("awaits it", async () => console.log("PASSED", (await shared).verdict))

describe("side by side", { concurrent: true, concurrency: true }, () => {
  const { promise: hasFailed, resolve } = Promise.withResolvers()
  test("healthy", async () => {
    await sleep(1)
    const search = simulate(counting(3))
    resolve()
    console.log("PASSED beside a failure", (await search).verdict)
  })
  test("failing", () => hasFailed.then(assert.fail))
})

describe("both", { concurrent: true, concurrency: true }, () => {
  test("late", { timeout: 50 }, () => sleep(1).then(endless))
  test("quick", () => {})
})
isQuiet("after concurrent tests")

describe("hook", () => {
  beforeAll(endless, 50)
  test("never runs", () => {})
})
isQuiet("after a hook")

const next = Promise.withResolvers()
test("times out before its search", { timeout: 1 }, () => next.promise.then(() => simulate(counting(1))))
isQuiet("after a late start", next.resolve)

test("searches again", async () => console.log("PASSED at last", (await simulate(counting(1))).verdict))
`

/** Only Vitest tells that a hook has timed out. */
const IN_VITEST = `${TESTS}
const afterHook = Promise.withResolvers()
describe("late hook", () => {
  beforeAll(() => afterHook.promise.then(() => simulate(counting(1))), 1)
  test("never runs", () => {})
})
isQuiet("after a late start in a hook", afterHook.resolve)

test("fails softly", async () => {
  expect.soft(1).toBe(2)
  console.log("PASSED after a soft failure", (await simulate(counting(1))).verdict)
})
`

const IN_NODE = `
import { afterEach, before, describe, test } from "node:test"
const beforeAll = (hook, timeout) => before(hook, { timeout })
${TESTS}`

const CONFIGURATION = `export default {
  test: { globals: true, testTimeout: 0, experimental: { viteModuleRunner: false, nodeLoader: false } },
}`

it.each([
  [
    "Vitest",
    [fileURLToPath(inRepository("node_modules/vitest/vitest.mjs")), "run", "--disableConsoleIntercept"],
    IN_VITEST,
    ["after a late start in a hook", "after a soft failure holds"],
  ],
  ["node:test", ["--test-force-exit", "search.test.js"], IN_NODE, []],
])("%s stops the search of a test that has failed, and shows its report", (_, args, tests, further) => {
  const url = project({ "search.test.js": tests, "vitest.config.js": CONFIGURATION })
  const { stderr, stdout } = spawnSync(process.execPath, args, {
    cwd: new URL(".", url),
    encoding: "utf8",
    timeout: 120_000,
  })
  expect(stdout.match(/(?<=PASSED ).+/g)).toEqual([
    "after a simulation",
    "after a kit",
    "after a search that was not awaited",
    "holds",
    "beside a failure holds",
    "after concurrent tests",
    "after a hook",
    "after a late start",
    "at last holds",
    ...further,
  ])
  expect(stdout + stderr).toMatch(/The simulation was stopped.*\n.*but the search was stopped[^]*isolated: true/)
  expect(stdout + stderr).toContain("The kit was stopped")
})
