import { describe, expect, it } from "vitest"
import { touchstone } from "../../touchstone.ts"

const FILE = "test/model-check/fixtures/sized.ts"
const atSize = (suite: string, size: number, ...flags: Array<string>) =>
  touchstone("check", `${FILE}/${suite}`, "--size", String(size), ...flags)

describe.concurrent("touchstone check --size", () => {
  it("checks the holding configurations of a suite that names its size constant, unless they ignore it", async () => {
    const { status, stderr, stdout } = await atSize("named", 5)
    expect(stderr).toContain("whose model does not use guests: couple")
    expect(stdout.trim().split("\n")).toEqual([
      "named with 5 guests",
      "property      evidence             check  faults",
      "enoughChairs  holds with 5 guests  roomy",
      "allSit        holds with 5 guests  roomy",
      "",
      "roomy: chairs=6; witnessed: somebodySits",
      "  assumes (fairness): weak fairness of sit",
    ])
    expect(status).toBe(0)
  })

  it("prints the counterexample of a bug that needs the size, and ends with the table", async () => {
    const { status, stdout } = await atSize("named", 7)
    expect(stdout).toMatch(/seated: 6 → 7[^]*\nenoughChairs +violated with 7 guests/)
    expect(status).toBe(1)
  })

  it("passes if only liveness was searched at a smaller size, and fuzzes that at the requested one", async () => {
    const { status, stdout } = await atSize("limited", 4)
    expect(stdout).toMatch(/allSit +holds with 3 guests +progress\n +no violation in 200 walks with 4 +progress\n/)
    expect(stdout).toContain("safety: six chairs; witnessed: somebodySits")
    expect(status).toBe(0)
  })

  it("exits with 2 if an invariant was not exhausted at the size, also with --json", async () => {
    for (const flags of [[], ["--json"]]) {
      const { status, stderr } = await atSize("limited", 5, ...flags)
      expect(stderr).toContain("limited: incomplete: no exhaustive search has checked enoughChairs with 5 guests")
      expect(status).toBe(2)
    }
  })

  it("finds a bug beyond the largest search by fuzzing", async () => {
    const { status, stdout } = await atSize("limited", 7)
    expect(stdout).toMatch(/enoughChairs +holds with 4 guests +safety\n +violated with 7 guests +safety\n/)
    expect(status).toBe(1)
  })

  it("does not say that a property holds if its search has reached a limit", async () => {
    const { status, stdout } = await atSize("named", 5, "--max-states", "2")
    expect(stdout).toMatch(/\nenoughChairs +incomplete with 5 guests/)
    expect(status).toBe(2)
  })

  it("does not credit the size to a large search that never reads it", async () => {
    const { status, stdout } = await touchstone("check", "test/model-check/fixtures/ignored-size.ts", "--size", "5")
    expect(stdout).toMatch(/\nnatural +holds without using step/)
    expect(status).toBe(2)
  })

  it("states the constants instead of the written bounds if --set changes one", async () => {
    const { stdout } = await atSize("limited", 3, "--set", "chairs=3")
    expect(stdout).toContain("safety: chairs=3;")
  })

  it("names the suites of a file that have no size", async () => {
    const { status, stderr, stdout } = await touchstone("check", FILE, "--size", "3")
    expect(stderr).toContain("skipped for lack of a size: unsized")
    expect(stdout).toMatch(/limited with 3 guests[^]*named with 3 guests/)
    expect(status).toBe(0)
  })

  it("selects the reference as raft, and names its faults, assumptions and proof", async () => {
    const { status, stdout } = await touchstone("check", "raft", "--size", "2")
    expect(stdout).toContain("replication/raft-cluster with 2 servers")
    expect(stdout).toMatch(/\nelectionSafety +holds with 2 servers +safety +a crash\n +no violation in 25 walks with 2/)
    expect(stdout).toContain("assumes (guard): election timers fire only when")
    expect(stdout).toContain("assumes (bound): reliable fifo network")
    expect(stdout).toContain("membership changes) covers electionSafety: touchstone prove replication/raft-cluster")
    expect(status).toBe(0)
  })

  it("is suggested by --set on the size constant", async () => {
    const { stderr } = await touchstone("check", `${FILE}/named`, "--set", "guests=4")
    expect(stderr).toContain(`run: touchstone check ${FILE}/named --size 4\n`)
  })

  it.each([
    ["guests: an integer from 2 is expected", [`${FILE}/named`, "--size", "1"]],
    ["or a suite that names its size constant", [`${FILE}/unsized`, "--size", "3"]],
    ["applies to a whole suite", [`${FILE}/named/roomy`, "--size", "3"]],
    ["applies to a whole suite, so name round-robin", ["round-robin/sick", "--size", "3"]],
    ["single-decree-paxos: its checks need a size of at least 3", ["paxos", "--size", "2"]],
    ["remove --set guests", [`${FILE}/named`, "--size", "3", "--set", "guests=4"]],
    ["use it without --core", ["--core", "--size", "3"]],
  ])("rejects a mistake: %s", async (message, words) => {
    const { status, stderr } = await touchstone("check", ...words)
    expect(stderr).toContain(message)
    expect(status).toBe(2)
  })
})
