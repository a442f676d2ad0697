/**
 * The site's starters accept their reference as a port, and reject the seeded bugs of its suite.
 *
 * A bug is seeded in the starter's own processes. It counts as missed if it needs a role or an option that the starter
 * lacks.
 *
 * @module
 */
import { expect, it, vi } from "vitest"
import type { Suite } from "../../model-check/suite-definition/suite.ts"
import { suites } from "../../model-check/suites/index.ts"
import { sabotage, withBug } from "../../model-check/suites/sabotage.ts"
import { loadBalancing } from "../../spec/balance/load-balancing.ts"
import { roundRobin, uniformRandom } from "../../src/balance/index.ts"
import { multiPaxos, type QuorumSystem, singleDecreePaxos, unanimous } from "../../src/consensus/index.ts"
import { PLANS } from "../fuzz/references.ts"
import { all } from "../support/replay.ts"
import { balancerPort, loadStarter, type Port, type Starter, systemPort } from "./starters.ts"

vi.hoisted(() => vi.resetModules())
// A row exposes only its model, so its bug is recorded as it builds that.
vi.mock("../../model-check/suites/sabotage.ts", { spy: true })
vi.mock(import("../../spec/balance/load-balancing.ts"), async (importOriginal) => {
  const original = await importOriginal()
  return { ...original, loadBalancing: vi.fn<typeof loadBalancing>(original.loadBalancing) as typeof loadBalancing }
})

/** How many of a starter's 100 runs the slow tier makes, and how many bugs those must find at least. */
const TARGETS: Record<string, readonly [runs: number, bugs: number]> = {
  "balance/round-robin": [10, 6],
  "balance/uniform-random": [10, 4],
  "commit/two-phase-commit": [25, 11],
  "consensus/multi-paxos": [5, 9],
  "consensus/single-decree-paxos": [12, 18],
  "lock/optimistic-lock": [10, 4],
  "lock/pessimistic-lock": [10, 8],
  "replication/failover": [3, 1],
  "replication/raft-cluster": [5, 1],
  "replication/redundant-workers": [10, 2],
  "service/circuit-breaker": [15, 3],
  "service/deadline": [15, 1],
  "service/idempotency-key": [15, 7],
  "service/retry-budget": [15, 2],
  "service/saga": [15, 8],
  "service/transactional-outbox": [15, 6],
}

const PAXOS: Record<string, (options: any) => Pick<Starter, "definition">> = {
  "consensus/multi-paxos": multiPaxos,
  "consensus/single-decree-paxos": singleDecreePaxos,
}

const smaller = (quorums: QuorumSystem["phase1"]) => quorums.map((quorum) => quorum.slice(1))

/** The bugs that the suites of Paxos seed through an option. */
const PAXOS_OPTIONS: Record<string, (quorums: QuorumSystem) => object> = {
  "sabotage-promise-missing": (quorums) => ({ quorums: { ...quorums, phase1: smaller(quorums.phase1) } }),
  "sabotage-vote-missing": (quorums) => ({ quorums: { ...quorums, phase2: smaller(quorums.phase2) } }),
  "sabotage-all-awaited": ({ members }) => ({ quorums: unanimous(members) }),
  "sabotage-silent-refusal": () => ({ sendsNacks: false }),
}

const portWith = (protocol: string, row: Suite["configurations"][number], { definition }: Starter): Port => {
  vi.clearAllMocks()
  row.model(row.constants)
  if (definition === undefined) return balancerPort(vi.mocked(loadBalancing).mock.lastCall![0].balancer)
  if (protocol in PAXOS && row.name in PAXOS_OPTIONS) {
    const options = definition.options as { readonly quorums: QuorumSystem }
    return systemPort(PAXOS[protocol]({ ...options, ...PAXOS_OPTIONS[row.name](options.quorums) }).definition!)
  }
  const bug = vi.mocked(sabotage).mock.lastCall?.[1] ?? vi.mocked(withBug).mock.lastCall?.[1]
  return systemPort({ ...definition, processes: withBug(definition.processes, bug) })
}

it.each(suites.filter(({ name }) => name in PLANS))("the starter of $name finds seeded bugs", {
  timeout: 600_000,
}, async ({ configurations, name }) => {
  const [runs, least] = TARGETS[name]
  const starter = await loadStarter(name, 1, all ? 100 : runs)
  const { definition, rejects } = starter
  const balancer = name.endsWith("round-robin") ? roundRobin : uniformRandom
  expect(await rejects(definition === undefined ? balancerPort(balancer) : systemPort(definition))).toBe(false)
  for (const output of definition === undefined ? [] : ["sends", "replies", "timers"]) {
    expect(await rejects(systemPort(definition!, { [output]: null })), `a port without ${output}`).toBe(true)
  }
  const bugs = configurations.filter((row) => row.name.startsWith("sabotage"))
  const missed: Array<string> = []
  for (const row of bugs) {
    // A bug in a variant of the protocol throws, since it uses a field or a handler that the starter's processes lack.
    const isFound = await Promise.resolve().then(() => rejects(portWith(name, row, starter))).catch(() => false)
    if (!isFound) missed.push(row.name)
  }
  expect(bugs.length - missed.length, `missed: ${missed.join(", ")}`).toBeGreaterThanOrEqual(least)
})
