import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { freePorts } from "../../../src/runtime/free-ports.ts"
import { touchstone } from "../../touchstone.ts"
import { run } from "../in-process.ts"

const SYSTEM = "commit/two-phase-commit/impatient-3"

it("suggests --reduce-all and fuzzing when the search of a system hits a limit", async () => {
  const { stderr } = await touchstone("check", SYSTEM, "--set", "participants=4", "--max-states", "10")
  expect(stderr).toContain("\n  add --reduce-all to use every sound reduction")
  expect(stderr).toContain(`run: touchstone check ${SYSTEM} --set participants=4 --search walk\n`)
})

it("suggests --reduce-all if only a liveness property is undecided", async () => {
  const { stderr } = await touchstone("check", "replication/failover/deaf-primary", "--max-states", "10")
  expect(stderr).toContain("\n  add --reduce-all to use every sound reduction")
})

it("names a configuration of the user's own suite by its file", async () => {
  const { stderr } = await touchstone("check", "test/model-check/fixtures/suites.ts", "--max-states", "1")
  expect(stderr).not.toContain("--reduce")
  const [, command] = /run: touchstone (.*)/.exec(stderr)!
  const fuzzed = await touchstone(...command.split(" "), "--walks", "1", "--json")
  expect(fuzzed.stdout.trim().split("\n").map((line) => JSON.parse(line).configuration)).toEqual([expect.any(String)])
})

it("prints the safety verdicts of --reduce-all before the other properties have theirs", async () => {
  const paxos = ["single-decree-paxos/lossy", "--set", "crashes=1", "--set", "negativeAnswers=true"]
  const { stderr } = await touchstone("check", ...paxos, "--reduce-all", "--max-states", "40000")
  expect(stderr).toMatch(/: agreement holds, .*; still checking votes/)
  expect(stderr).not.toContain("add --reduce-all")
})

const newFolder = (): string => {
  const folder = mkdtempSync(join(tmpdir(), "touchstone-hints-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

it("warns first that a checkpoint drops a reduction, and again when the search resumes", async () => {
  const folder = newFolder()
  const command = ["check", SYSTEM, "--checkpoint", folder, "--max-states", "10"]
  const warning = /^touchstone: .*: dead messages are not removed: a checkpoint/
  expect((await touchstone(...command, "--reduce-all")).stderr).toMatch(warning)
  expect((await touchstone("resume", folder, "--max-states", "10")).stderr).toMatch(warning)
  // This is the same search, so the checkpoint still fits.
  expect((await touchstone(...command, "--symmetry")).stderr).toMatch(/^\S+ incomplete: the state limit/)
})

it("warns once of a feature that several configurations lack", async () => {
  const { stderr } = await touchstone("check", "tla/consensus", "--reduce", "--workers", "1")
  expect(stderr.match(/dead messages are not removed/g)).toHaveLength(1)
})

/** Runs a command, and returns the flags that it advises although it has none of that name. */
const rejectedAdvice = async (command: string, ...args: ReadonlyArray<string>): Promise<ReadonlyArray<string>> => {
  const { stderr, stdout } = await touchstone(command, ...args)
  expect(stdout).toContain("distinct states")
  const advised = (stdout + stderr).replaceAll(/touchstone check .*/g, "").match(/--[a-z-]+/g) ?? []
  const { stdout: help } = await run(command, "--help")
  return advised.filter((flag) => !help.includes(`  ${flag} `))
}

it.each([
  [[SYSTEM, "--max-states", "10"]],
  [["test/model-check/fixtures/switches.ts", "--max-states", "20000"]],
  [["commit/two-phase-commit/nothing-fails-2"]],
])("advises only its own flags on a cluster that checks %j", async (args) => {
  const self = `127.0.0.1:${(await freePorts(1))[0]}`
  expect(await rejectedAdvice("cluster", ...args, "--runners", self, "--as", self)).toEqual([])
})
