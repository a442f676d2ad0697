/**
 * `npm run test:long`, the complete run for nights and releases: every configuration of the suites, and the slow, long,
 * browser, package and conformance tests, with a new seed.
 *
 * It records each part in {@link JOURNAL}, and leaves out those that have passed, until all have. `--shard=1/2` and
 * `--shard=2/2` each run one half, with one worker. Other arguments select test files, which run even if they have passed.
 *
 * @module
 */
import { spawnSync } from "node:child_process"
import { randomInt } from "node:crypto"
import { existsSync, renameSync } from "node:fs"
import { relative, sep } from "node:path"
import { parseArgs } from "node:util"
import { createVitest, type Reporter } from "vitest/node"
import { Journal } from "./journal.ts"

const JOURNAL = "complete-run.jsonl"
const SUITES = "model-check --all"

/** About half of the time. The conformance tests stay together, since only one process may install their packages. */
const FIRST_SHARD =
  /^(?:model-check --all$|test\/(?:conformance|fault-matrix|model-check\/proof|package|spec)\/)|\.browser\./

const { positionals: filters, values: { shard } } = parseArgs({
  allowPositionals: true,
  options: { shard: { type: "string" } },
})
if (shard !== undefined && !/^[12]\/2$/.test(shard)) throw new RangeError(`--shard is ${shard}; give 1/2 or 2/2`)

const newSeed = Number(process.env["TOUCHSTONE_SEED"] ?? randomInt(2 ** 31))
// Selected files continue a run, but start none. With a variable such as `TOUCHSTONE_PATH`, they are no part of it.
const isCustom = ["SEED", "PATH", "MODELS", "TIMES"].some((name) => `TOUCHSTONE_${name}` in process.env)
const journal = filters.length === 0 || (existsSync(JOURNAL) && !isCustom) ? new Journal(JOURNAL, newSeed) : undefined
process.env["TOUCHSTONE_SEED"] ??= String(journal?.seed ?? newSeed)
process.env["TOUCHSTONE_MOMENTS"] ??= "20"
process.env["TOUCHSTONE_ALL"] = "true"
console.log(`TOUCHSTONE_SEED=${process.env["TOUCHSTONE_SEED"]}`)

const partOf = ({ moduleId }: { readonly moduleId: string }): string => relative(".", moduleId).replaceAll(sep, "/")

const record = (part: string, passed: boolean, start: number): void => {
  if (!passed) process.exitCode = 1
  journal?.record({ part, passed, seconds: Math.round((Date.now() - start) / 1_000) })
}

const succeeds = (...args: ReadonlyArray<string>): boolean =>
  spawnSync(process.execPath, args, { stdio: "inherit" }).status === 0

const starts = new Map<string, number>()
/** The files that have caused an error outside their tests. */
const leaking = new Set<string>()
const recorder: Reporter = {
  onTestModuleQueued: (file) => void starts.set(file.moduleId, Date.now()),
  onTestModuleEnd: (file) => {
    // An interruption skips tests too, but those were meant to run.
    const isComplete = file.children.allTests().every((test) =>
      test.result().state === "passed" || test.options.mode === "skip"
    )
    const hasPassed = file.state() === "passed" && isComplete && !leaking.has(file.moduleId)
    record(partOf(file), hasPassed, starts.get(file.moduleId) ?? Date.now())
    // The default reporter prints errors only at the end, which is hours away, and which a killed run never reaches.
    for (const task of [file, ...file.children.allSuites(), ...file.children.allTests()]) {
      const errors = task.type === "test" ? task.result().errors : task.errors()
      for (const error of errors ?? []) vitest.logger.printError(error, { project: file.project })
    }
  },
}

// The command `vitest` sets this, but `createVitest` does not. Nodes then record their traces.
process.env["NODE_ENV"] ??= "test"
// The quick tier's random tests run in the slow tier too, and the command checks the suites.
const vitest = await createVitest({
  watch: false,
  project: ["slow*", "browser", "package", "conformance"],
  reporters: ["default", recorder],
  // The file of a worker that dies gets no result, and so runs again too.
  onUnhandledError: (error) => {
    vitest.logger.printError(error)
    const moduleId: string | undefined = Reflect.get(error, "VITEST_TEST_PATH")
    if (moduleId === undefined) return
    leaking.add(moduleId)
    record(partOf({ moduleId }), false, starts.get(moduleId) ?? Date.now())
  },
  ...shard !== undefined && { maxWorkers: 1 },
})
const files = (await vitest.globTestSpecifications()).filter((file) => !/\/suites\.slow\./.test(file.moduleId))
const parts = [SUITES, ...files.map(partOf)]
const named = filters.map((moduleId) => partOf({ moduleId }))
const selected = files.map(partOf).filter((part) => named.some((name) => part.includes(name)))
if (filters.length > 0 && selected.length === 0) throw new RangeError(`no test file matches ${filters.join(" ")}`)
const own = (filters.length === 0 ? journal!.remaining(parts) : selected)
  .filter((part) => shard === undefined || FIRST_SHARD.test(part) === (shard === "1/2"))

if (own.includes(SUITES)) {
  const [start, workers] = [Date.now(), shard === undefined ? [] : ["--workers", "1", "--threads", "1"]]
  record(SUITES, succeeds("build.ts") && succeeds("dist/model-check/main.js", "check", "--all", ...workers), start)
}
if (own.some((part) => part.startsWith("test/conformance/"))) {
  for (const script of ["servers/debian.ts", "install.ts"]) {
    if (!succeeds(`test/conformance/${script}`)) process.exitCode = 1
  }
}
const chosen = files.filter((file) => own.includes(partOf(file)))
if (chosen.length > 0) {
  await vitest.standalone()
  if ((await vitest.runTestSpecifications(chosen)).unhandledErrors.length > 0) process.exitCode = 1
}
await vitest.close()

if (journal !== undefined) {
  const hours = journal.results.values().reduce((sum, { seconds }) => sum + seconds, 0) / 3_600
  const { length } = journal.remaining(parts)
  console.log(`${parts.length - length} of ${parts.length} parts have passed, in ${hours.toFixed(1)} hours.`)
  if (length === 0 && !process.exitCode) renameSync(JOURNAL, `passed-${JOURNAL}`)
}
