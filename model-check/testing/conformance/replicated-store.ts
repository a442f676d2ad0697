/**
 * The kit for replicated key-value stores: each key must be a linearizable register (Herlihy and Wing, 1990).
 *
 * The kit knows neither the leader nor the timeouts. It treats the node that completed the last write as the leader,
 * and the time until the first write as the length of an election.
 *
 * @module
 */
import type * as FastCheck from "fast-check"
import { makeReliable } from "../simulation/cluster/cluster.ts"
import type { FaultProfile, NodeContext, SimulatedNode } from "../simulation/index.ts"
import { type KitScenario, loadFastCheck } from "./kit.ts"
import {
  clusterSize,
  connected,
  excludedFaults,
  type NodeKitOptions,
  type NodeSettings,
  nodeSettingsOf,
  recover,
  REPLICA_FAULTS,
  runNodeKit,
  sleep,
  split,
  tolerated,
  turnsIn,
  within,
} from "./nodes.ts"
import { described } from "./outcome.ts"
import { Clients, type Key, MAX_FAILOVER, type Method, MIN_ELECTION, type Replica } from "./replica-clients.ts"
import { runFailovers, type RunningStore } from "./replica-failover.ts"
import { type Phase, type Session, type Workload, workloadsOf } from "./replica-workloads.ts"
import { asserted, type KitResult } from "./result.ts"
import { afterSteps } from "./step-limit.ts"
import { limitsOf, type Tolerance, toleranceOf } from "./tolerance.ts"
import { checkMethods, checkShape } from "./validation.ts"

/**
 * A replicated store, for {@link checkReplicatedStore}.
 *
 * @typeParam Node - the type of a node, which gives `peers` its methods.
 *
 * @category Nodes
 */
export interface ReplicatedStoreSubject<Node = any> {
  /**
   * Starts or restarts a node, with `read(key)` and `write(key, value)`. A read returns nothing for a key that was never
   * written. A node that cannot serve a call, such as a follower, throws; any result of a write means success.
   */
  readonly node: (context: NodeContext<Node>) => Node & Replica
  /** The default is 3. */
  readonly nodes?: number
  /** For a design that is not based on majorities, such as primary-backup. By default, any minority may stay down. */
  readonly tolerates?: Tolerance<NoInfer<Node>>
}

type Case = "contention" | "failover"

const STEPS = 400_000

/** The steps per node after which turns end. */
const TURN_STEPS = 150

const HORIZONS = [
  "A delay or downtime is at most three times as long as the first write took, and a partition awaits a failover for " +
  "at most 5 s.",
  "The faults last for a few changes of the leader, so a bug in a node's second term as leader can need a higher effort.",
]

const PRE_VOTE =
  "A pre-vote makes two candidates of one term so rare that a vote which is not stored can pass; if your design has " +
  "one, also check it with the pre-vote off."

const PROFILES: ReadonlyArray<FaultProfile> = [
  { late: [0, 0.1] },
  { late: [0.1, 0.3, 0.5], lost: [0, 0.05, 0.2] },
  { partialBroadcast: [0.5, 1], late: [0.1, 0.3] },
  { crash: [0.01, 0.05, 0.15], late: [0, 0.2], lost: [0, 0.1], singleVictim: 0.5 },
  { crashInBroadcast: [0.05, 0.2], partialBroadcast: [0.2, 0.8], late: 0.1 },
]

/** Too brief for a failure detector, so a backup that they have corrupted stays in place until it takes over. */
const MILD_FAULTS: FaultProfile = { late: [0.2, 0.5], lost: [0, 0, 0.05], maxDelay: MIN_ELECTION }

const scenarioOf = (
  subject: ReplicatedStoreSubject,
  size: number,
  tolerance: Required<Tolerance> | undefined,
  settings: NodeSettings,
  workloads: FastCheck.Arbitrary<Workload>,
): KitScenario<Case> =>
(world, reach) => {
  const { phases, recovery } = world.choose("workload", workloads)
  const nodes = world.cluster<Replica>(
    "n",
    size,
    (context) => checkMethods("node of checkReplicatedStore", subject.node(context), ["read", "write"]),
  )
  for (const id of tolerance?.reliable ?? []) makeReliable(nodes[id])
  const clients = new Clients(world)
  const nodeOf = (node: number | "leader"): SimulatedNode<Replica> => node === "leader" ? clients.leader! : nodes[node]
  let election = 0
  /** When the faults of the network ended. */
  let faultyTime = 0
  /** The keys that were written once, and successfully. */
  const ownKeys: Array<Key> = []

  const requireProgress = async (live: typeof nodes, method: Method, key: Key): Promise<void> => {
    // Late messages may arrive for three more elections, and an exponential backoff may have outgrown the faults.
    const grace = 3 * election + (settings.isLegacy ? 0 : 2 * faultyTime)
    if (await clients.retry(live, method, key, settings.timeout + grace)) return
    const reason = clients.lastFailure
      ? `the last call that ended ${described(clients.lastFailure)}`
      : "no call has ended"
    world.fail("progress", `${connected(live, settings.timeout)}, but none completes a ${method}: ${reason}`)
    // The execution ends with this step, before the kit can make another call.
    await sleep(1)
  }

  const runSession = async ({ calls, start }: Session, duration: number): Promise<void> => {
    await sleep(start * duration / 8)
    for (const { key, method, node } of calls) await within(2 * election, clients.call(nodeOf(node), method, key))
  }

  /** Leaves a write at a minority. Once a read has returned its value, all later ones must. */
  const tearWrite = async (writer: SimulatedNode<Replica>, minority: typeof nodes): Promise<void> => {
    void clients.call(writer, "write", "x")
    await sleep(world.choose("tear", [1, 3, 5, 7]))
    world.partition(minority)
    await sleep(MIN_ELECTION)
    world.heal()
    for (const node of [writer, ...nodes]) await within(MIN_ELECTION, clients.call(node, "read", "x"))
  }

  const runPhase = async ({ fault, length, node, sessions }: Phase): Promise<void> => {
    const target = nodeOf(node)
    const [minority, majority] = split(nodes, nodes.indexOf(target))
    if (fault === "partition" || fault === "failover") world.partition(minority)
    else if (fault === "link") world.partition([target], majority.slice(0, 1))
    else world.heal()
    if (fault === "tornWrite") await tearWrite(target, minority)
    if (fault === "restart") {
      target.crash()
      target.restart()
    }
    const duration = length * election / 4
    for (const session of sessions) void runSession(session, duration)
    // A deposed leader that still serves calls reads the old value now, or loses the write.
    if (fault === "failover" && await clients.retry(majority, "write", "x", MAX_FAILOVER)) {
      void clients.call(target, "read", "x").then(() => clients.call(target, "write", "x"))
    }
    await sleep(duration)
  }

  /** One call at a time, often at the same node. Few writes leave time for reads to expose what a torn one has done. */
  const callSequentially = async (isOver: () => boolean): Promise<void> => {
    for (let node = clients.leader!; !isOver();) {
      const isDone = await within(election, clients.call(node, world.choose("method", ["read", "write"]), "x"))
      if (isDone) { for (const reader of nodes) await within(MIN_ELECTION, clients.call(reader, "read", "x")) }
      else await sleep(election / 8)
      node = world.choose("node", [...nodes.map(() => node), ...nodes])
    }
  }

  /** Calls a node that has just broadcast, as a leader does, or else any. After a write, reads at all other nodes. */
  const callBroadcasters = async (broadcasts: (id: number) => number, isOver: () => boolean): Promise<void> => {
    const gaps = world.choose<ReadonlyArray<number>>("gaps", [[1, 2, 3, 6], [1, 3, 7, 12]])
    const due = nodes.map(({ name }) => world.choose(name, gaps))
    // A later write of the same key would hide that a replica has lost one, or holds another in its place.
    const hasOwnKeys = world.choose("own keys", [false, true])
    let writes = 0
    const nextDue = (): number => due.findIndex((count, id) => broadcasts(id) >= count)
    while (!isOver()) {
      let isWaiting = true
      await within(2 * election, world.until(() => !isWaiting || nextDue() >= 0))
      isWaiting = false
      const id = nextDue() >= 0 ? nextDue() : world.choose("node", [...nodes.keys()])
      const method = world.choose<Method>(
        "method",
        hasOwnKeys ? ["read", "write", "write", "write"] : ["read", "write"],
      )
      due[id] = broadcasts(id) + world.choose(nodes[id].name, gaps)
      const key: Key = hasOwnKeys && method === "write" ? `k${++writes}` : ownKeys.at(-1) ?? "x"
      void clients.call(nodes[id], method, key).then((isDone) => {
        if (!isDone || method === "read") return
        if (hasOwnKeys) ownKeys.push(key)
        for (const other of nodes.toSpliced(id, 1)) void clients.call(other, "read", key)
      })
    }
  }

  const runFaults = async (): Promise<void> => {
    // Turns are made for quorums. They seldom change the primary of another design.
    const broadcasts = turnsIn(world, nodes, settings, tolerance ? [false, false, false, true] : [false, true, true])
    if (broadcasts !== undefined) {
      let isOver = false
      void afterSteps(world, TURN_STEPS * size).then(() => isOver = true)
      const isSequential = world.choose("sequential", [false, false, false, true])
      return isSequential ? callSequentially(() => isOver) : callBroadcasters(broadcasts, () => isOver)
    }
    const maxDelay = [MIN_ELECTION, election, 3 * election]
    world.setFaults(tolerated({ ...world.choose("profile", PROFILES), maxDelay, stallingPartition: 0.5 }, settings))
    for (const phase of phases) await runPhase(phase)
  }

  /** The reads come first, since a write would hide that an earlier one was lost. */
  const requireService = async (live: typeof nodes): Promise<void> => {
    await requireProgress(live, "read", "x")
    for (const key of ["y" as const, ...ownKeys]) await requireProgress(live, "read", key)
    await requireProgress(live, "write", "x")
    await requireProgress(live.toReversed(), "read", "x")
  }

  const startSessions = (phase: number): void =>
    phases.at(phase)?.sessions.forEach((session) => void runSession(session, MIN_ELECTION))

  const failOver = (tolerance: Required<Tolerance>, callLive: RunningStore["callLive"]): Promise<boolean> =>
    runFailovers({ world, nodes, clients, startSessions, callLive }, tolerance, settings.without)

  /** Beyond its tolerance, a design may have lost its only current copy. So progress needs all nodes, at best. */
  const runBeyond = async (tolerance: Required<Tolerance>): Promise<void> => {
    const { beyond, of } = tolerance
    if (world.choose("mild faults", [false, false, true])) {
      world.setFaults(tolerated(MILD_FAULTS, settings))
      await failOver({ ...tolerance, rejoins: false }, (live) => clients.probe(live))
    } else await runFaults()
    faultyTime = world.now
    const first = of[recovery.first % of.length] ?? 0
    const lost = recovery.losesMinority ? [nodes[first]] : []
    recover(world, nodes, { ...recovery, losesMinority: false })
    for (const node of lost) node.crash()
    if (lost.length > 0 || beyond === "blocks") await clients.probe(nodes)
    for (const node of lost) node.restart()
    if (beyond === "recovers") await requireService(nodes)
  }

  world.process("kit", async () => {
    await requireProgress(nodes, "write", "x")
    election = Math.max(MIN_ELECTION, world.now)
    if (tolerance === undefined) {
      await runFaults()
      faultyTime = world.now
      const live = recover(world, nodes, recovery)
      if (!live.includes(clients.leader!)) reach("failover")
      await requireService(live)
      // Only a new leader shows whether a follower's copy has diverged.
      if (ownKeys.length > 0 && live.length === size && !settings.without.includes("crash")) {
        const leader = clients.leader!
        leader.crash()
        await requireService(live.filter((node) => node !== leader))
      }
    } else if (tolerance.beyond === "unsafe" || world.choose("tolerated", [true, false, false])) {
      // A store that tolerates duplicates must do so during a failover too.
      world.setFaults(tolerated({ maxDelay: MIN_ELECTION }, settings))
      if (await failOver(tolerance, requireService)) reach("failover")
    } else await runBeyond(tolerance)
    clients.checkAll()
    if (clients.hadContention) reach("contention")
    world.stop()
  }, { reliable: true })
}

/**
 * Checks a replicated key-value store for `linearizability` and `progress`, while nodes crash and restart, the network
 * is partitioned, and messages are late or lost.
 *
 * @throws {@link touchstone/simulation!SimulationError | SimulationError} if the subject or the options are invalid.
 *
 * @example
 * ```ts
 * import { checkReplicatedStore } from "touchstone/conformance"
 *
 * const { property } = await checkReplicatedStore({ node: ({ disk }) => ({ read: disk.get, write: disk.set }) })
 * property // => "linearizability"
 * ```
 *
 * @category Nodes
 */
export const checkReplicatedStore = async <Node = any>(
  subject: ReplicatedStoreSubject<Node>,
  options?: NodeKitOptions,
): Promise<KitResult> => {
  const name = "checkReplicatedStore"
  checkShape(`the subject of ${name}`, subject, { node: "function", nodes: "integer?", tolerates: "object?" })
  const size = clusterSize(name, subject.nodes, subject.tolerates ? 2 : 3)
  const tolerance = subject.tolerates && toleranceOf(name, subject.tolerates, size)
  const settings = nodeSettingsOf(name, options)
  const isUnsafe = tolerance?.beyond === "unsafe"
  const failoverFaults = tolerance?.failures === 0 ? [] : ["crash", "partition"] as const
  const kit = {
    name,
    properties: {
      linearizability: "Each read and write takes effect at one instant between its call and its return.",
      progress: tolerance
        ? "Writes and reads complete at the start, and after the failures that the design tolerates."
        : "Before the faults and after them, a connected majority completes writes and reads.",
    },
    faults: isUnsafe ? failoverFaults : REPLICA_FAULTS,
    cases: {
      contention: "two successful calls overlap",
      ...!settings.without.includes("crash") && tolerance?.failures !== 0 &&
        { failover: tolerance ? "a node fail for good" : "the node that wrote last stay down" },
    },
    limits: [
      ...isUnsafe ? [] : [...HORIZONS, ...excludedFaults(settings)],
      ...tolerance ? limitsOf(tolerance) : [PRE_VOTE],
    ],
    reference: tolerance ? "replication/primary-backup" : "replication/raft-cluster",
  }
  return runNodeKit<Case>(kit, settings, {
    scenario: scenarioOf(subject, size, tolerance, settings, workloadsOf(await loadFastCheck(name), size, settings)),
    steps: STEPS,
    workloads: `concurrent reads and writes at ${size} nodes`,
  })
}

/**
 * {@link checkReplicatedStore} as a test: throws the report unless the verdict is `passed`.
 *
 * @example
 * ```ts
 * import { assertReplicatedStore } from "touchstone/conformance"
 *
 * // Node 0 has the only copy, which is correct as long as it cannot crash.
 * const { verdict } = await assertReplicatedStore({
 *   node: ({ disk, peers }) => ({ get: disk.get, set: disk.set, read: peers[0].get, write: peers[0].set }),
 * }, { without: ["crash"], effort: 0.02 })
 * verdict // => "passed"
 * ```
 *
 * @category Nodes
 */
export const assertReplicatedStore = <Node = any>(
  subject: ReplicatedStoreSubject<Node>,
  options?: NodeKitOptions,
): Promise<KitResult> => asserted(checkReplicatedStore(subject, options))
