/**
 * The reference protocols pass their own kits, and the seeded bugs of their suites fail them. The bugs that are left out
 * break a property that no kit has, or need a fault that the kit does not inject, such as a crash of the store.
 *
 * @module
 */
import { describe, expect, it, vi } from "vitest"
import type { BalancerSubject } from "../../../model-check/conformance/index.ts"
import { keyValueStore } from "../../../model-check/oracle/index.ts"
import { raftSabotage } from "../../../model-check/suites/replication/raft-cluster/sabotage.ts"
import { raftReadsSabotage } from "../../../model-check/suites/replication/raft-reads/sabotage.ts"
import { all } from "../../support/replay.ts"
import { long } from "../../support/slow.ts"
import { found, inChunks, missed, oneSession, type Setup, threeServers, unobservable } from "./primary-backup-bugs.ts"
import * as references from "./references.ts"
import { balancerOf, bugOf, seeded, unchanged } from "./seeded-references.ts"

vi.mock("../../../model-check/suites/sabotage.ts", { spy: true })
vi.mock("../../../spec/balance/load-balancing.ts", { spy: true })

const effort = all ? 1 : 0.03

/** Bugs that take seconds to find. */
const nightly = <const Name>(...names: Array<Name>) => all ? names : []

/** The bugs that violate each property. */
type Bugs = Record<string, Array<string>>
const rowsOf = (bugs: Bugs) =>
  Object.entries(bugs).flatMap(([property, names]) => names.map((name) => [name, property] as const))

describe.each<[string, references.Reference, Bugs]>([
  ["commit/two-phase-commit", references.twoPhaseCommit, {
    agreement: ["unlogged-commit", "second-thoughts", "forgotten-vote", "impatient-abort", "bad-advice"],
    validity: ["one-vote-missing", "presumed-commit", "hasty-answer"],
    nonTriviality: ["misheard-vote"],
    progress: ["asked-once"],
  }],
  ["consensus/single-decree-paxos", references.paxos, {
    agreement: [
      "promise-broken",
      "votes-ignored",
      "lower-vote-taken",
      "votes-volatile",
      ...nightly("promise-volatile", "ballot-repeated"),
    ],
    progress: ["retry-forgotten", "reply-lost", "given-up"],
  }],
  ["lock/fenced-lease", references.fencedLease, { mutualExclusion: ["released-by-anybody"], progress: ["no-lease"] }],
  ["lock/redlock", references.redlock, {
    mutualExclusion: ["deletes-anothers", "sets-anothers"],
    progress: ["no-expiry"],
  }],
  ["lock/optimistic-lock", references.optimisticLock, {
    noLostUpdate: ["stale-retry", "same-version"],
    progress: ["refusing", "nobody-succeeds", "silent-refusal"],
  }],
  ["service/idempotency-key", references.idempotencyKey, { atMostOnce: ["look-then-charge"] }],
])("%s", (suite, reference, bugs) => {
  it("passes its kit", async () => {
    expect((await reference(unchanged, { effort })).report).toMatch(/^\w+ passed/)
  })

  it.each(rowsOf(bugs))("with the bug %s violates %s", async (bug, property) => {
    expect((await reference(bugOf(suite, bug))).property).toBe(property)
  })
})

describe("replication/primary-backup", () => {
  /** Their schedules take seconds to shrink. */
  const heavy = new Set([
    "gap-taken",
    "one-backup-is-enough",
    "numbers-reused",
    "expired-executed-again",
    "chunks-volatile",
  ])

  const check = (bug: string, setup: Setup = []) => {
    return references.primaryBackup(bugOf("replication/primary-backup", bug), {}, ...setup)
  }

  it.each(Object.entries({ twoServers: [] as Setup, threeServers, inChunks, oneSession }))(
    "passes its kit: %s",
    async (_, setup) => {
      expect((await references.primaryBackup(unchanged, { effort }, ...setup)).report).toMatch(/^\w+ passed/)
    },
  )

  it.each(Object.entries(found).filter(([bug]) => all || !heavy.has(bug)))(
    "is violated with the bug %s",
    async (bug, [property, setup]) => expect((await check(bug, setup)).property).toBe(property),
  )

  long("passes with each bug that is listed as unobservable or missed", async () => {
    for (const bug of [...unobservable, ...missed]) {
      const setup = { "live-sessions-ignored": oneSession, "confirmations-kept": threeServers }[bug]
      expect([bug, (await check(bug, setup)).verdict]).toEqual([bug, "passed"])
    }
  })
})

describe("Raft", () => {
  const bugs = { ...raftSabotage(keyValueStore()), ...raftReadsSabotage(keyValueStore()) }

  it("passes its kit", async () => {
    expect((await references.raft(unchanged, { effort })).report).toMatch(/^\w+ passed/)
  })

  it.each(
    [
      "logForgotten",
      "answeredEarly",
      "readsAlone",
      ...nightly("readsEarly", "notConsistent", "termForgotten"),
    ] as const,
  )(
    "with the bug %s violates linearizability",
    async (bug) => {
      expect((await references.raft(seeded("s", bugs[bug]))).property).toBe("linearizability")
    },
  )

  long("with a forgotten vote fails without PreVote, which makes two candidates of one term rare", async () => {
    expect((await references.raft(seeded("s", bugs.voteForgotten), {}, 3, false)).property).toBe("linearizability")
  })

  // If the kit finds it, update the limits in the result and in docs/limits.md.
  long("with a forgotten vote passes with PreVote, and the result names that limit", async () => {
    const { limits, verdict } = await references.raft(seeded("s", bugs.voteForgotten))
    expect([verdict, limits]).toEqual(["passed", expect.arrayContaining([expect.stringContaining("pre-vote")])])
  })

  it("with votes for any log fails without PreVote, whose own comparison of logs hides the bug", async () => {
    expect((await references.raft(seeded("s", bugs.anyLogWins), {}, 3, false)).verdict).toBe("violated")
  })
})

long("Paxos and Raft pass with five nodes", async () => {
  for (const reference of [references.paxos, references.raft]) {
    expect((await reference(unchanged, {}, 5)).report).toMatch(/^\w+ passed/)
  }
})

describe.each<[string, BalancerSubject["policy"], Bugs]>([
  ["round-robin", "roundRobin", {
    fairShare: ["first-healthy", "first-alone"],
    onlyHealthy: ["blind"],
    progress: ["gives-up"],
  }],
  ["smooth-weighted-round-robin", "weightedRoundRobin", {
    fairShare: ["forgiving", "unweighted", "owed-nothing"],
    onlyHealthy: ["blind"],
    progress: ["refusing"],
  }],
  ["haproxy-round-robin", "weightedRoundRobin", {
    fairShare: ["rounded-off", "unweighted", "stands-still"],
    progress: ["refusing", "blind"],
  }],
  ["uniform-random", "random", { fairShare: nightly("remainder"), onlyHealthy: ["blind"], progress: ["refusing"] }],
  ["weighted-random", "weightedRandom", { fairShare: ["unweighted", "next-in-line"] }],
])("balance/%s", (suite, policy, bugs) => {
  it("passes its kit, apart from its documented limitation", async () => {
    // HAProxy is inexact for weights in the ratio 2:3:3 (`short-3-3-2`), which only the full effort draws.
    const inexact = /fairShare is violated.*a: weight 4, b: weight 6, c: weight 6/s
    const expected = all && suite === "haproxy-round-robin" ? inexact : /^\w+ passed/
    expect((await references.balancer(balancerOf(suite), policy, { effort: all ? 1 : 0.3 })).report).toMatch(expected)
  })

  it.each(rowsOf(bugs))("with the bug %s violates %s", async (bug, property) => {
    expect((await references.balancer(balancerOf(suite, bug), policy)).property).toBe(property)
  })
})
