/**
 * The workload and the faults of {@link checkRealStore}. Each fault lasts until the other nodes have acknowledged a
 * write, rather than for a fixed time, so it has the same effect on a slow machine.
 *
 * @module
 */
import { setTimeout as sleep } from "node:timers/promises"
import { Random } from "../engine/walk/random.ts"
import { type ClusterNode, namesOf } from "./cluster-options.ts"
import { RealClusterFailed, type Repetition, type RunningCluster } from "./cluster.ts"
import { type EndFault, killNodes, partitionNodes, pauseNode, restartNodes } from "./node-faults.ts"
import type { StoreHistory } from "./store-history.ts"
import { within } from "./waiting.ts"

/**
 * A kind of fault. A `crash` kills one node, and an `outage` kills all of them.
 *
 * @category Clusters
 */
export type StoreFaultKind = "partition" | "pause" | "crash" | "outage"

/**
 * A fault that {@link checkRealStore} injected, and from which the store recovered.
 *
 * @category Clusters
 */
export interface StoreFault {
  readonly kind: StoreFaultKind
  /** The nodes that it hit. */
  readonly nodes: ReadonlyArray<string>
  /** The leader before the fault, and that of the other nodes during it. Absent without `isLeader`. */
  readonly leader?: { readonly before: string; readonly after: string }
  /** The node that was restarted after an outage although the others had not taken over. Absent if they had. */
  readonly awaited?: string
}

/** A fault, aimed at the leader or, without `isLeader`, at each node in turn. */
export interface Attack {
  readonly kind: StoreFaultKind
  /** The nodes that are unavailable until the others have acknowledged a write. */
  readonly victims: (target: ClusterNode, others: ReadonlyArray<ClusterNode>) => ReadonlyArray<ClusterNode>
  /** Whether the victims get only reads. A write that hangs would hold back the later reads of an ordered session. */
  readonly isReadOnly?: boolean
  readonly begin: (cluster: RunningCluster, victims: ReadonlyArray<ClusterNode>) => EndFault | Promise<EndFault>
}

/** The latency of a link while the cluster recovers from an outage, in milliseconds. */
const RECOVERY_LATENCY = 30

/**
 * Restarts all nodes but the leader, which may have the only copy of an acknowledged write. Slow links lengthen the
 * time in which a new leader has not yet applied its log.
 */
const outage: Attack["begin"] = async (cluster, victims) => {
  await killNodes(cluster, cluster.nodes)
  const others = cluster.nodes.filter((node) => !victims.includes(node))
  const speedUp = cluster.network.slowDown(RECOVERY_LATENCY)
  restartNodes(cluster, others)
  return () => {
    speedUp()
    restartNodes(cluster, victims)
  }
}

const alone: Attack["victims"] = (target) => [target]

/** The faults of one round. */
export const ATTACKS: ReadonlyArray<Attack> = [
  { kind: "partition", victims: alone, begin: (cluster, victims) => partitionNodes(cluster, victims, "Silent") },
  {
    kind: "partition",
    victims: (_, [follower]) => [follower],
    isReadOnly: true,
    begin: (cluster, victims) => partitionNodes(cluster, victims, "Silent"),
  },
  {
    kind: "partition",
    // The largest minority: of five nodes, the leader keeps one follower.
    victims: (target, others) => [target, ...others.slice(0, Math.max(0, Math.floor(others.length / 2) - 1))],
    begin: (cluster, victims) => partitionNodes(cluster, victims, "Cut"),
  },
  { kind: "pause", victims: alone, begin: (cluster, [victim]) => pauseNode(cluster, victim) },
  {
    kind: "crash",
    victims: alone,
    begin: (cluster, victims) => killNodes(cluster, victims).then(() => () => restartNodes(cluster, victims)),
  },
  { kind: "outage", victims: alone, begin: outage },
]

/** Resolves when a call has succeeded or failed, or after a time. Its outcome is in the history. */
const tried = (milliseconds: number, call: Promise<void>): Promise<void> => within(milliseconds, call.catch(() => {}))

/** The latency of a link in milliseconds, and the number of writes, with which stale reads are provoked. */
const [LAG, LAGGING_WRITES] = [100, 20]

/** The milliseconds for each step of a takeover, in a store that need not have failover. */
const OPTIONAL_TAKEOVER = 10_000

const isTimeout = (error: unknown): error is RealClusterFailed =>
  error instanceof RealClusterFailed && error.reason === "timeout"

const NO_FAILOVER =
  "If the store has no failover, check only outages: { without: [\"partition\", \"pause\", \"crash\"] }."

/** Runs one client per node, and injects faults. */
export class StoreNemesis {
  readonly #cluster: RunningCluster
  readonly #history: StoreHistory
  readonly #random: Random
  readonly #isReady: ((node: ClusterNode) => Promise<boolean>) | undefined
  /** The number of faults that have started. Each has keys of its own, so that no later write hides a loss. */
  #count = 0
  #readOnly: ReadonlyArray<ClusterNode> = []
  #isStopped = false

  constructor(
    cluster: RunningCluster,
    history: StoreHistory,
    seed: number,
    isReady?: (node: ClusterNode) => Promise<boolean>,
  ) {
    this.#isReady = isReady
    this.#cluster = cluster
    this.#history = history
    this.#random = new Random(seed)
  }

  get #key(): string {
    return `k${this.#count}`
  }

  /** Waits until the store serves a write and a read, and starts the clients. */
  async start(): Promise<void> {
    const { nodes } = this.#cluster
    await this.#served(nodes, "write", this.#key)
    // This shows early whether `read` copes with a missing key, and whether the store has data from an earlier run.
    await this.#served(nodes, "read", "k1")
    for (const node of nodes) void this.#client(node, new Random(this.#random.seed()))
  }

  /** Stops the clients. */
  stop(): void {
    this.#isStopped = true
  }

  /**
   * Injects a fault, waits for the other nodes to take over, and ends it.
   *
   * @param needsFailover - if false, the fault also ends when the other nodes have not taken over within seconds.
   * @param chosen - the node to aim at; the leader by default.
   */
  async inject(
    { begin, isReadOnly = false, kind, victims: choose }: Attack,
    needsFailover: boolean,
    chosen?: ClusterNode,
  ): Promise<StoreFault> {
    const [cluster, history] = [this.#cluster, this.#history]
    const { nodes } = cluster
    this.#count++
    const key = this.#key
    for (const node of this.#isReady === undefined ? [] : nodes) {
      await cluster.until(`\`isReady\` was not true for ${node.name}`, () => this.#isReady!(node))
    }
    await this.#served(nodes, "write", key)
    await cluster.rejectEscapes()
    const target = chosen ?? await cluster.leader()
    const others = nodes.filter((node) => node !== target)
    const first = this.#random.below(others.length)
    const victims = choose(target, [...others.slice(first), ...others.slice(0, first)])
    const survivors = nodes.filter((node) => !victims.includes(node))
    this.#readOnly = isReadOnly ? victims : []
    await sleep(200 + this.#random.below(100))
    // With asynchronous replication, the last write before a crash is the one that is lost.
    await this.#served(nodes.filter((node) => !this.#readOnly.includes(node)), "write", `${key}before`)

    const end = await begin(cluster, victims)
    const limit = needsFailover ? undefined : OPTIONAL_TAKEOVER
    let successor: ClusterNode | undefined
    let awaited: string | undefined
    try {
      if (!isReadOnly) void tried(0, history.write(victims[0], `${key}alone`))
      // Frequent reads catch a new leader that responds before it has applied its log.
      const interval = kind === "outage" ? RECOVERY_LATENCY : undefined
      await this.#served(survivors, "read", `${key}before`, { interval, limit })
      // Until there is a new leader, a client may be directed to the old one.
      successor = chosen === undefined ? await cluster.leader(survivors, { limit }) : undefined
      await this.#served(survivors, "write", key, { limit })
      // A paused node finds these reads waiting when it resumes, before it can learn of its successor.
      await Promise.all(victims.flatMap((node) => [1, 2, 3].map(() => tried(300, history.read(node, key)))))
    } catch (error) {
      if (!isTimeout(error)) throw error
      if (needsFailover) {
        const message = `the store was unavailable without ${namesOf(victims)} (${kind}): ${error.message}`
        throw new RealClusterFailed({ reason: "timeout", message: `${message}\n${NO_FAILOVER}` })
      }
      awaited = target.name
    } finally {
      end()
      this.#readOnly = []
    }
    if (awaited !== undefined) {
      await this.#served(nodes, "write", key)
      successor = chosen === undefined ? await cluster.leader() : undefined
    }
    const names = (kind === "outage" ? nodes : victims).map(({ name }) => name)
    const leader = successor && { before: target.name, after: successor.name }
    return { kind, nodes: names, ...leader && { leader }, ...awaited && { awaited } }
  }

  /** Reads each write immediately at every node, while slow links keep an asynchronous replica behind. */
  async exposeLag(): Promise<void> {
    const { network, nodes } = this.#cluster
    const speedUp = network.slowDown(LAG)
    try {
      for (let writes = 0; writes < LAGGING_WRITES; writes++) {
        await this.#served(nodes, "write", this.#key, { limit: OPTIONAL_TAKEOVER })
        await Promise.all(nodes.map((node) => tried(LAG, this.#history.read(node, this.#key))))
        await sleep(LAG)
      }
    } catch (error) {
      // A store with short timeouts need not be available over such links.
      if (!isTimeout(error)) throw error
    } finally {
      speedUp()
    }
  }

  /** Waits until the cluster is whole again, and reads every key. */
  async recover(): Promise<void> {
    const cluster = this.#cluster
    await cluster.listening()
    await sleep(500)
    // A deposed leader keeps the writes that it will lose until it steps down.
    if (cluster.leadership !== undefined) await cluster.leader()
    for (const key of this.#history.keys) await this.#served(cluster.nodes, "read", key)
    await cluster.rejectEscapes()
  }

  async #client(node: ClusterNode, random: Random): Promise<void> {
    while (!this.#isStopped) {
      const isWrite = random.chance(0.2) && !this.#readOnly.includes(node)
      await tried(1_000, this.#history[isWrite ? "write" : "read"](node, this.#key))
      await sleep(100)
    }
  }

  /** Calls all these nodes, repeatedly, until one call succeeds. */
  async #served(
    nodes: ReadonlyArray<ClusterNode>,
    method: "read" | "write",
    key: string,
    repetition?: Repetition,
  ): Promise<void> {
    const isMissing = method === "read" && !this.#history.keys.has(key)
    const call = isMissing ? "`read` of a missing key" : `\`${method}\``
    await this.#cluster.until(
      `no ${call} succeeded at ${namesOf(nodes)}`,
      () => Promise.any(nodes.map((node) => this.#history[method](node, key))).then(() => true),
      repetition,
    )
  }
}
