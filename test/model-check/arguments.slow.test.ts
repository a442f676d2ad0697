import { Cause, Console, Effect, Exit } from "effect"
import { CliError, CliOutput, Command } from "effect/cli"
import * as fc from "fast-check"
import { mkdtempSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterEach, describe, expect, it, onTestFinished } from "vitest"
import { cliServices } from "../../model-check/cli/cli-services.ts"
import { presenter, touchstoneFor } from "../../model-check/cli/cli.ts"
import { models } from "../support/replay.ts"
import { scratchFolder } from "../support/scratch-folder.ts"
import { run as runInProcess } from "./cli/in-process.ts"
import { type Run, touchstone as runProcess } from "./touchstone.ts"

afterEach(() => {
  // The command sets the exit code of the test process itself.
  process.exitCode = undefined
})

/**
 * Runs the command in this process, and returns its output and status. Check results are missing, since the supervisor
 * prints them.
 */
const run = async (args: ReadonlyArray<string>) => {
  const printed: Array<string> = []
  const print = (...values: ReadonlyArray<unknown>) => {
    printed.push(values.join(" "))
  }
  process.exitCode = undefined
  const exit = await Effect.runPromiseExit(
    Effect.flatMap(touchstoneFor(args), (touchstone) => Command.runWith(touchstone, { version: "0" })(args)).pipe(
      Effect.provide([cliServices, CliOutput.layerPresenter(presenter)]),
      Effect.provideService(Console.Console, { ...console, error: print, log: print }),
    ),
  )
  return { exit, text: printed.join("\n"), status: process.exitCode as number | undefined }
}

const fromRoot = (path: string): string => join(import.meta.dirname, "../..", path)

const stack = /\n\s+at .*:\d+:\d+/
const junk = fc.oneof(
  // The command runs the files in a folder, so no word may be an absolute path.
  fc.string({ maxLength: 6 }).filter((text) => !/^(?:[/\\]|\w:)/.test(text)),
  fc.constantFrom(
    "",
    " ",
    "./",
    ".",
    "..",
    "-",
    "--",
    "=",
    "0",
    "-1",
    "1e9",
    "NaN",
    "1.5",
    "𝟙",
    "\u0000",
    "__proto__",
    "constructor",
  ),
)
const target = fc.oneof(
  fc.constantFrom(
    "consensus",
    "consensus/3-values",
    "peterson",
    "transaction-commit/1-rms",
    "two-phase/sabotage-misread-abort",
  ),
  fc.constantFrom(
    fromRoot("test/model-check/fixtures/small.ts"),
    fromRoot("test/model-check/fixtures/throws.ts"),
    "C:\\models\\m.ts",
    fromRoot("test/spec"),
  ),
  junk.map((text) => `consensus/${text}`),
  // Without any target, the command would check all suites.
  junk.filter((text) => text !== "--"),
)
const setting = fc.oneof(
  fc.tuple(
    fc.constantFrom("values", "rms", "acceptors", "rmMayFail"),
    fc.oneof(fc.integer({ min: -2, max: 4 }).map(String), junk),
  ).map(
    ([name, value]) => `${name}=${value}`,
  ),
  fc.tuple(junk, junk).map(([name, value]) => `${name}=${value}`),
  junk,
)
const flag = fc.oneof(
  fc.tuple(fc.constant("--set"), setting),
  fc.tuple(fc.constant("--search"), fc.oneof(fc.constantFrom("bfs", "dfs", "dfid", "walk"), junk)),
  fc.tuple(
    fc.constantFrom("--max-depth", "--max-states", "--seed", "--walks", "--depth", "--replay"),
    fc.oneof(fc.integer({ min: -1, max: 50 }).map(String), junk),
  ),
  fc.tuple(fc.constant("--memory"), fc.oneof(fc.constantFrom("1M", "2G", "64G", "-1M"), junk)),
  fc.constantFrom(["--exact"], ["--json"], ["--help"], ["--nonsense"], ["--exact=maybe"], ["--seed="]),
  junk.map((text) => [`--${text}`]),
)
const words = fc.tuple(
  fc.oneof(
    { weight: 9, arbitrary: fc.constant("check") },
    { weight: 1, arbitrary: fc.oneof(fc.constant("list"), junk) },
  ),
  fc.array(target, { minLength: 1, maxLength: 3 }),
  fc.array(flag, { maxLength: 3 }),
).map(([command, targets, flags]) => [command, ...targets, ...flags.flat()])

describe("arbitrary command-line arguments", () => {
  it("are executed or rejected, without a stack trace", async () => {
    // In the repository, `.` and `..` would run all suites and benchmarks, and the files of neighbouring projects.
    // A word of six characters can go up two folders.
    const [before, root] = [process.cwd(), scratchFolder({ "a/b/notes.txt": "" })]
    process.chdir(join(root, "a", "b"))
    onTestFinished(() => process.chdir(before))
    await fc.assert(
      fc.property(words, async (args) => {
        // Limit the search, since only argument handling is under test.
        const { exit, status, text } = await run([...args, "--max-states", "200"].filter((word) => word !== "--"))
        expect(text).not.toMatch(stack)
        if (Exit.isSuccess(exit)) return [undefined, 0, 1, 2].includes(status)
        // A failure must be a typed error with a message; a defect would be our bug.
        const error = Cause.squash(exit.cause) as Error
        expect(exit.cause.reasons.map(({ _tag }) => _tag)).toEqual(["Fail"])
        expect(CliError.isCliError(error) || error.message.length > 0).toBe(true)
        expect(error.message).not.toMatch(stack)
        return true
      }),
      { numRuns: models(100) },
    )
  })

  it.each([
    [["check", "consensus", "--set", "values=100000"], /the domain of range\(1, 100000\) cannot be enumerated/],
    [
      ["check", "tla/paxos/2-ballots", "--set", "acceptors=40"],
      /the domain of subsets of 21 of 40 members cannot be enumerated/,
    ],
    [["check", "consensus", "--set", "__proto__=1"], /unknown constant __proto__; expected one of: values/],
    [["check", "consensus", "--set", "values=1", "--set", "values=x"], /values=x: an integer from 1 is expected/],
    [["check", ".\\models\\two.ts"], /\.\\models\\two\.ts: no such file/],
  ])("%j is rejected", async (args, message) => {
    const { status, stderr } = await runInProcess(...args)
    expect(stderr).toMatch(message)
    expect(status).toBe(2)
  })
})

it("the supervisor reports errors that appear only during the check", async () => {
  const { status, stderr } = await runProcess("check", "two-phase/3-rms", "--set", "rms=2000")
  expect(stderr).toMatch(/the domain of property consistent cannot be enumerated/)
  expect(status).toBe(2)
})

describe("a model file may", () => {
  const model = (folder: string, name: string, text: string) => {
    const path = join(folder, name)
    writeFileSync(path, text)
    return path
  }
  const folder = mkdtempSync(join(tmpdir(), "touchstone-"))
  const models = JSON.stringify(fileURLToPath(new URL("fixtures/models.ts", import.meta.url)))
  const files: ReadonlyArray<
    readonly [what: string, name: string, text: string, configurations: ReadonlyArray<string>]
  > = [
    ["await at its top", "await.mts", `export const { counter } = await import(${models})`, ["counter"]],
    ["be JavaScript", "plain.mjs", `export { counter as tally } from ${models}`, ["tally"]],
    ["be CommonJS", "common.cjs", `exports.counter = require(${models}).counter`, ["counter"]],
    [
      "export one model under several names",
      "twice.mts",
      `export { counter, counter as tally, counter as default } from ${models}`,
      ["counter"],
    ],
    ["export a list", "list.mts", `import { counter, small } from ${models}\nexport default [small, counter]`, [
      "default[0]",
      "default[1]",
    ]],
  ]

  let all: Promise<Run> | undefined

  it.each(files)("%s", async (_, name, __, configurations) => {
    const { stdout } = await (all ??= runProcess(
      ...["check", "--json", "--", ...files.map(([, name, text]) => model(folder, name, text))],
    ))
    const found = stdout.split("\n").filter((line) => line.startsWith("{")).map((line) =>
      JSON.parse(line) as { readonly configuration: string; readonly suite: string }
    )
    expect(found.filter(({ suite }) => suite === join(folder, name)).map(({ configuration }) => configuration))
      .toEqual(configurations)
  })
})
