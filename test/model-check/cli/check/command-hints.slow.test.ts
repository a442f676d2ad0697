import { expect, it } from "vitest"
import { touchstone } from "../../touchstone.ts"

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
