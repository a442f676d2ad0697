/**
 * The seeded bugs and limitations of the distributed protocols, scaled to five nodes: the fuzzer's benchmark.
 *
 * @module
 */
import { suites } from "../../model-check/suites/index.ts"
import type { AnyModel } from "../../src/index.ts"

type Constants = { readonly [constant: string]: unknown }

/** A configuration that is expected to violate a property. */
export interface SeededBug {
  readonly name: string
  readonly property: string
  readonly model: () => AnyModel
}

/** Load balancers are not distributed, and published specifications and tutorials are not our protocols. */
export const PROTOCOLS = /^(commit|consensus|lock|replication|service)\//

/** The constants that count nodes. The first that a suite has counts. */
const NODES = [
  "acceptors",
  "servers",
  "replicas",
  "nodes",
  "participants",
  "workers",
  "candidates",
  "clients",
  "callers",
]

/** The lists that have one entry per node, and the entry of a node that is added. */
const PER_NODE: Constants = { terms: 0, updates: 1 }

/**
 * Per suite or configuration: the faults and requests without which its bug cannot occur among five nodes, mostly
 * because a majority is now three. They change the model only; the fuzzer has the same settings for every bug.
 */
export const BUDGETS: { readonly [suiteOrConfiguration: string]: { readonly [constant: string]: number } } = {
  "consensus/single-decree-paxos/sabotage-given-up": { losses: 3 },
  "consensus/single-decree-paxos/sabotage-promised-once": { losses: 3 },
  "consensus/multi-paxos/sabotage-prepared-once": { losses: 3 },
  "consensus/multi-paxos/sabotage-proposed-once": { losses: 3 },
  "replication/abd-register/majority-stops": { stops: 3 },
  "replication/abd-register/sabotage-late-answer-counts": { writes: 4 },
  // The entries of a second client bring a snapshot to a follower.
  "replication/raft-cluster/sabotage-snapshot-without-answers": { clients: 2 },
  "replication/viewstamped-replication/majority-stops": { stops: 3 },
  "replication/primary-backup": { failures: 4 },
  "replication/primary-backup/sabotage-reads-alone-slow": { failures: 2, reads: 2 },
  "replication/primary-backup/sabotage-not-fenced": { failures: 1 },
  // All five must be suspected, and one of them must have rejoined.
  "replication/primary-backup/sabotage-promoted-without-state": { failures: 8 },
  "replication/chain-replication/only-slow": { failures: 4 },
  "replication/failover": { failures: 4 },
  "replication/failover/not-fenced": { failures: 1 },
}

/** The configurations that do not exist with five nodes, and why. */
const NOT_AT_FIVE: { readonly [configuration: string]: string } = {
  "commit/paxos-commit/sabotage-voting-unjoined": "its refinement is stated for fewer participants only",
  "consensus/single-decree-paxos/sabotage-ballots-shared": "its quorums are those of four acceptors",
  "replication/primary-backup/slow-and-restarts": "its two faults leave three copies",
  "replication/failover/slow-and-restarts": "its two faults leave three copies",
  "replication/chain-replication/slow-and-restarts": "its two faults leave three copies",
  "replication/failover/sabotage-deaf-replica-promoted": "a third server takes over from the promoted one",
  "replication/failover/sabotage-deaf-joiner-stays": "its server s2 joins only if the first view has one member",
  "replication/failover/sabotage-any-heartbeat-counted": "its server s3 joins only if the first view has two members",
}

/** The constant that gives the number of nodes, if a suite has one. */
const sizeOf = (constants: Constants): string | undefined =>
  Object.keys(PER_NODE).find((name) => Array.isArray(constants[name])) ??
    NODES.find((name) => typeof constants[name] === "number")

/** The number of nodes that some constants give, if they give one. */
export const nodesOf = (constants: Constants): number | undefined => {
  const given = constants[sizeOf(constants) ?? ""]
  return Array.isArray(given) ? given.length : given as number | undefined
}

/** The same constants with five nodes; nothing if they do not include a number of nodes. */
const withFiveNodes = (constants: Constants): Constants | undefined => {
  const size = sizeOf(constants)
  if (size === undefined) return undefined
  const given = constants[size]
  const five = Array.isArray(given) ? Array.from({ length: 5 }, (_, node) => given[node] ?? PER_NODE[size]) : 5
  return { ...constants, [size]: five }
}

/** Every violated configuration of a protocol that has a number of nodes, with five of them. */
export const bugsAtFiveNodes = (): ReadonlyArray<SeededBug> =>
  suites.filter(({ name }) => PROTOCOLS.test(name)).flatMap(({ configurations, name: suite }) =>
    configurations.flatMap(({ constants, expected, model, name: configuration }) => {
      const name = `${suite}/${configuration}`
      const five = withFiveNodes(constants)
      if (expected.verdict === "holds" || five === undefined || name in NOT_AT_FIVE) return []
      const scaled = { ...five, ...BUDGETS[suite], ...BUDGETS[name] } as typeof constants
      return [{ name, property: expected.property, model: () => model(scaled) }]
    })
  )
