import { describe, expect, it } from "vitest"
import { isFuzzed } from "../../model-check/suite-definition/expected.ts"
import { suites } from "../../model-check/suites/index.ts"
import { type AnyModel, range, variant } from "../../src/index.ts"
import { all, models, replay } from "../support/replay.ts"
import { search } from "./fuzz.ts"

/** Configurations of the suites with constants that make too many states to explore, and the length of the walks. */
const large: ReadonlyArray<readonly [suite: string, configuration: string, constants: object, most: number]> = [
  ["tla/two-phase", "3-rms", { rms: 12 }, 100],
  ["tla/paxos", "3-ballots", { acceptors: 5, values: 2, ballots: 4 }, 150],
  ["stateright/paxos-register", "2-clients", { clients: 4 }, 120],
  ["stateright/paxos-register", "2-clients", { clients: 5 }, 120],
  ["commit/two-phase-commit", "all-recover-2", { participants: 5 }, 150],
  ["commit/two-phase-commit", "recovers-2", { participants: 5 }, 150],
  ["commit/two-phase-commit", "participant-stops-2", { participants: 5 }, 150],
  ["commit/presumed-abort", "all-recover-2", { participants: 5 }, 150],
  ["commit/presumed-abort", "two-crashes-2", { participants: 5 }, 150],
  ["commit/presumed-abort", "fifo-2", { participants: 5 }, 150],
  ["commit/three-phase-commit", "two-stop-2", { participants: 5 }, 150],
  ["commit/three-phase-commit", "recover-2", { participants: 5 }, 150],
  ["commit/paxos-commit", "all-recover-2-F0", { participants: 5, F: 1 }, 200],
  ["commit/paxos-commit", "all-recover-2-F0", { participants: 3, F: 2 }, 200],
  ["commit/paxos-commit", "participant-stops-2-F1", { participants: 5 }, 200],
  ["lock/redlock", "delayed-restart-3", { nodes: 7, clients: 4, term: 2 }, 400],
  ["lock/redlock", "on-disk-3", { nodes: 7, clients: 4 }, 400],
  ["lock/ricart-agrawala", "enter-twice-2", { nodes: 7, entries: 3 }, 500],
  ["lock/queue-lock", "disconnected-and-stops-2", { clients: 7, entries: 3, disconnects: 4, stops: 2 }, 400],
  ["lock/replicated-lock", "fails-over-2", { clients: 7, requests: 3 }, 400],
  ["lock/semaphore", "crashes-2", { permits: 3, clients: 7, requests: 3 }, 400],
  ["lock/fenced-lease", "paused-2", { clients: 7, term: 2, requests: 3 }, 400],
  ["lock/pessimistic-lock", "client-crashes-extending-2", { clients: 7, extensions: 3, requests: 2 }, 400],
  [
    "replication/abd-register",
    "replica-crashes",
    { replicas: 5, writers: 3, writes: 2, readers: 2, reads: 3, crashes: 1, crashing: "all", stops: 1 },
    300,
  ],
  ["replication/primary-backup", "stops", { servers: 5, writers: 2, failures: 4 }, 100],
  ["replication/primary-backup", "only-slow", { servers: 5, writers: 2, failures: 4 }, 150],
  ["replication/chain-replication", "stops", { servers: 5, readers: 2, failures: 4 }, 100],
  ["replication/chain-replication", "only-slow-ordered-reads", { servers: 5, failures: 4 }, 150],
  [
    "replication/viewstamped-replication",
    "restarts",
    { replicas: 5, writers: 2, crashes: 4, suspicions: 3, recovery: "viewOnDisk" },
    200,
  ],
  [
    "replication/viewstamped-replication",
    "restarts",
    { replicas: 5, writers: 2, crashes: 4, suspicions: 3, recovery: "crashVectors" },
    200,
  ],
  ["replication/raft-reads", "asks", { terms: [1, 4, 4, 0, 0], writes: 3, reads: 3 }, 300],
  ["balance/round-robin", "anything", { backends: 20, inFlight: 40 }, 200],
  ["balance/smooth-weighted-round-robin", "sick-2-1-1", { weights: range(1, 20) }, 200],
  ["balance/smooth-weighted-round-robin", "stable-5-1-1", { weights: range(1, 20) }, 500],
  ["balance/uniform-random", "anything", { backends: 20 }, 200],
  ["balance/weighted-random", "anything-2-1-1", { weights: range(1, 20) }, 200],
  ["balance/least-connections", "anything-1-1-1", { weights: range(1, 20), inFlight: 40 }, 200],
  ["balance/power-of-two-choices", "anything-2", { backends: 20, inFlight: 40 }, 30],
  ["balance/consistent-hashing", "bounded-3", { backends: 20, keys: 8, inFlight: 40 }, 60],
  ["balance/maglev", "sick-4", { backends: 20, keys: 120, size: 211, moved: 60 }, 15],
  ["balance/rendezvous", "anything-4", { backends: 20, keys: 150 }, 8],
  ["consensus/single-decree-paxos", "majority", { acceptors: 5, retries: 2, crashes: 4, losses: 4 }, 300],
  ["consensus/single-decree-paxos", "flexible", { acceptors: 6, proposers: 3, retries: 2, crashes: 4, losses: 4 }, 300],
]

/** Five servers that may all lead. */
const raft = { terms: [5, 5, 5, 5, 5], clients: 2, requests: 3 }

/**
 * Configurations fuzzed without their refinement. For Paxos it takes seconds per step at this size, and Raft's does not
 * cover five servers.
 */
const larger: ReadonlyArray<typeof large[number]> = [
  ["consensus/single-decree-paxos", "majority", { acceptors: 7, proposers: 3, retries: 3, crashes: 6, losses: 6 }, 300],
  ["consensus/single-decree-paxos", "grid", { acceptors: 6, proposers: 3, retries: 2, crashes: 4, losses: 4 }, 300],
  ["consensus/multi-paxos", "leader-change", { servers: 5, leaders: 3, clients: 2, requests: 3 }, 300],
  [
    "consensus/multi-paxos",
    "crash",
    { servers: 5, leaders: 3, clients: 3, requests: 2, crashes: 4, crashing: 5 },
    300,
  ],
  ["replication/raft-cluster", "crash", { ...raft, crashes: 4 }, 300],
  ["replication/raft-cluster", "snapshots", { ...raft, crashes: 4 }, 300],
  ["replication/raft-cluster", "members-change", raft, 300],
]

/** Per configuration: the witnesses that these walks are too few or too short to reach with its larger constants. */
const TOO_DEEP: { readonly [configuration: string]: RegExp } = {
  "commit/three-phase-commit/recover-2": /^mayLearn /,
  "lock/fenced-lease/paused-2": /^mayGrantAll$/,
  "consensus/single-decree-paxos/flexible": /^mayDecide v2$/,
  "consensus/multi-paxos/leader-change": /^mayFillGap$/,
}

/** Rows that are slow, or whose suite has fuzzed configurations of its own, run in the long tier only. */
const isRun = ([suite]: typeof large[number]): boolean =>
  all || suite === "commit/two-phase-commit" || suite === "commit/three-phase-commit" ||
  (suite !== "balance/rendezvous" &&
    !suites.find(({ name }) => name === suite)?.configurations.some(({ expected }) => isFuzzed(expected)))

const modelOf = (suite: string, configuration: string, constants: object): AnyModel => {
  const found = suites.find(({ name }) => name === suite)?.configurations.find(({ name }) => name === configuration)
  if (found === undefined) throw new Error(`there is no configuration ${suite}/${configuration}`)
  const model = found.model({ ...found.constants, ...constants })
  const wanted = Object.entries(model.properties).filter(([name]) => !TOO_DEEP[`${suite}/${configuration}`]?.test(name))
  return { ...model, properties: Object.fromEntries(wanted) }
}

/** Fails with a shrunk counterexample if a walk violates a property, and also if no walk reaches a witness. */
const fuzz = async (model: AnyModel, enough: number, depth: number): Promise<void> => {
  const effort = { walks: Math.max(enough, 10_000), enough, depth, seed: replay.seed, shrinks: true }
  const { counterexample, unreached } = await search(model, effort)
  expect(counterexample?.toString()).toBeUndefined()
  expect(unreached).toEqual([])
}

describe("no walk violates a property", () => {
  it.each(large.filter(isRun))("of %s/%s with %j", async (suite, configuration, constants, depth) => {
    const model = modelOf(suite, configuration, constants)
    expect(Object.keys(model.properties)).not.toEqual([])
    await fuzz(model, models(100), depth)
  })

  it.each(larger.filter(isRun))(
    "of %s/%s with %j, excluding refinement",
    async (suite, configuration, constants, depth) => {
      const model = modelOf(suite, configuration, constants)
      const properties = Object.entries(model.properties).filter(([, { kind }]) => kind !== "refines")
      expect(properties.length).toBeGreaterThan(1)
      const unrefined = variant(model, model.name, () => ({ properties: Object.fromEntries(properties) }))
      await fuzz(unrefined, models(100), depth)
    },
  )
})

it("ABD stays safe, but can block, when stops and restarts together affect a majority", async () => {
  const constants = { replicas: 5, writers: 3, writes: 2, readers: 2, reads: 3, crashes: 4, crashing: "all", stops: 2 }
  const model = modelOf("replication/abd-register", "replica-crashes", constants)
  const { answered, ...safety } = model.properties
  await fuzz({ ...model, properties: safety }, models(100), 300)
  const effort = { walks: 10_000, depth: 300, seed: replay.seed, shrinks: true }
  const { counterexample } = await search({ ...model, properties: { answered: answered } }, effort)
  // The crash may lose a reply during the step that sends it, or afterwards.
  expect(String(counterexample)).toMatch(/(?:deliverAndCrash|\bcrash\b[^]*loseUnsent)[^]*violates answered/)
})
