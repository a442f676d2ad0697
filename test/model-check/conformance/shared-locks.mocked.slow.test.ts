/**
 * The reference semaphore, reader–writer lock and leader election pass the lock kit, and their seeded bugs fail it. The
 * bugs that are left out need a restart, a duplicated message, or a check of fairness.
 *
 * @module
 */
import { describe, expect, it, vi } from "vitest"
import { next } from "../../../model-check/suites/sabotage.ts"
import { all } from "../../support/replay.ts"
import type { Reference } from "./references.ts"
import { bugOf, seeded, unchanged } from "./seeded-references.ts"
import { leaderElection, readerWriterLock, semaphore } from "./shared-lock-references.ts"

vi.mock("../../../model-check/suites/sabotage.ts", { spy: true })

describe.each<[string, Reference, Record<string, string>]>([
  ["lock/semaphore", semaphore, {
    "given-to-all": "mutualExclusion",
    endless: "mutualExclusion",
    "endless-lease": "progress",
    "asks-once": "progress",
  }],
  ["lock/reader-writer-lock", (seed, options) => readerWriterLock(seed, options), {}],
  ["lock/leader-election", (seed, options) => leaderElection(seed, options), {
    "never-steps-down": "mutualExclusion",
    overwrites: "mutualExclusion",
    impatient: "mutualExclusion",
  }],
])("%s", (suite, reference, bugs) => {
  it("passes the lock kit", async () => {
    expect((await reference(unchanged, { effort: all ? 1 : 0.05 })).report).toMatch(/^checkLock passed/)
  })

  it.each(Object.entries(bugs))("with the bug %s violates %s", async (bug, property) => {
    expect((await reference(bugOf(suite, bug))).property).toBe(property)
  })
})

it("a shared lock violates mutualExclusion if a grant is late, as it documents", async () => {
  expect((await readerWriterLock(unchanged, { without: ["pause"] })).property).toBe("mutualExclusion")
})

// The suite's servers have the lease of its model, so its admission rules are repeated here.
it.each<[string, string, Parameters<typeof readerWriterLock>[2]]>([
  ["a writer beside readers", "mutualExclusion", (held) => !held.includes("write")],
  ["a reader beside a writer", "mutualExclusion", (held, mode) => mode === "read" || held.length === 0],
  ["writers together", "mutualExclusion", (held, mode) => !held.includes(mode === "read" ? "write" : "read")],
  ["nobody", "progress", () => false],
  ["one reader at a time", "progress", (held) => held.length === 0],
])("a reader–writer lock that admits %s violates %s", async (_, property, admits) => {
  expect((await readerWriterLock(unchanged, {}, admits)).property).toBe(property)
})

describe("leader election", () => {
  it("violates progress if a lease never expires", async () => {
    const seed = seeded("c", { timers: { over: (_, state) => next(state) } })
    expect((await leaderElection(seed)).property).toBe("progress")
  })

  it("violates mutualExclusion if it accepts a late confirmation", async () => {
    expect((await leaderElection(unchanged, {}, { ignoresLateConfirmation: false })).property).toBe("mutualExclusion")
  })

  it("violates mutualExclusion under a pause, as it documents", async () => {
    expect((await leaderElection(unchanged, { without: [] })).property).toBe("mutualExclusion")
  })
})
