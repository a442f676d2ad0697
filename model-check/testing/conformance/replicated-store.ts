/**
 * The kit for replicated key-value stores: each key must be a linearizable register (Herlihy and Wing, 1990).
 *
 * The kit knows neither the leader nor the timeouts. It treats the node that completed the last write as the leader,
 * and the time until the first write as the length of an election.
 *
 * @module
 */
import type * as FastCheck from "fast-check"
import type { FaultProfile, NodeContext, SimulatedNode, World } from "../simulation/index.ts"
import { invalid } from "../simulation/simulation-error.ts"
import { type KitScenario, loadFastCheck, runKit } from "./kit.ts"
import {
  clusterSize,
  connected,
  recover,
  recoveries,
  type Recovery,
  REPLICA_FAULTS,
  sleep,
  split,
  swarm,
  tolerated,
  within,
} from "./nodes.ts"
import { type KitOptions, type KitSettings, settingsOf } from "./options.ts"
import { type Async, attempt, described, type Outcome } from "./outcome.ts"
import { RegisterHistory } from "./register-history.ts"
import { asserted, type KitResult } from "./result.ts"
import { checkMethods, checkShape } from "./validation.ts"

interface Replica {
  read(key: string): Async<string | null | undefined>
  write(key: string, value: string): unknown
}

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
}

type Key = "x" | "y"
type Method = keyof Replica
type Case = "contention" | "failover"

/** A client makes its calls sequentially. `start` is in eighths of the phase. */
interface Session {
  readonly start: number
  readonly calls: ReadonlyArray<{ readonly node: number | "leader"; readonly method: Method; readonly key: Key }>
}

interface Phase {
  /**
   * The fault that hits `node`: a partition of its minority, or only of the link to the next node; or a restart. After
   * a `failover` partition, the phase lasts until the majority has completed a write. `tornWrite` partitions the node
   * in the middle of a write.
   */
  readonly fault: "none" | "partition" | "link" | "failover" | "tornWrite" | "restart"
  readonly node: number | "leader"
  readonly sessions: ReadonlyArray<Session>
  /** In quarters of an election. */
  readonly length: number
}

interface Workload {
  readonly phases: ReadonlyArray<Phase>
  readonly recovery: Recovery
}

const STEPS = 400_000

/** In milliseconds: two round trips, and the longest wait for a failover during the faults. */
const MIN_ELECTION = 20
const MAX_FAILOVER = 5_000

const PROFILES: ReadonlyArray<FaultProfile> = [
  { late: [0, 0.1] },
  { late: [0.1, 0.3, 0.5], lost: [0, 0.05, 0.2] },
  { partialBroadcast: [0.5, 1], late: [0.1, 0.3] },
  { crash: [0.01, 0.05, 0.15], late: [0, 0.2], lost: [0, 0.1], singleVictim: 0.5 },
  { crashInBroadcast: [0.05, 0.2], partialBroadcast: [0.2, 0.8], late: 0.1 },
]

const workloadsOf = (fc: typeof FastCheck, size: number, settings: KitSettings): FastCheck.Arbitrary<Workload> => {
  const upTo = <A>(maxLength: number, element: FastCheck.Arbitrary<A>): FastCheck.Arbitrary<Array<A>> =>
    fc.array(element, { maxLength, size: "max" })
  const node = fc.option(fc.nat(size - 1), { nil: "leader" as const, freq: 2 })
  const call = fc.record({
    node,
    method: fc.constantFrom("read", "read", "read", "write", "write"),
    key: fc.constantFrom("x", "x", "x", "x", "y"),
  })
  const fault = fc.constantFrom<Phase["fault"]>(
    "none",
    "none",
    ...settings.without.includes("partition")
      ? []
      : ["partition", "partition", "link", "failover", "tornWrite"] as const,
    ...settings.without.includes("crash") ? [] : ["restart"] as const,
  )
  const sessions = upTo(5, fc.record({ calls: upTo(4, call), start: fc.nat(7) }))
  return fc.record({
    phases: upTo(6, fc.record({ sessions, fault, node, length: fc.constantFrom(1, 4, 8) })),
    recovery: recoveries(fc, size, settings),
  })
}

/** Calls the nodes, and checks their results. */
class Clients {
  /** The node that completed the last write. */
  leader: SimulatedNode<Replica> | undefined
  lastFailure: Outcome<unknown> | undefined
  /** Whether two successful calls have overlapped. */
  hadContention = false
  readonly #world: World
  readonly #histories = { x: new RegisterHistory(), y: new RegisterHistory() }
  #calls = 0
  #successes = 0

  constructor(world: World) {
    this.#world = world
  }

  /** Returns whether the call succeeds. */
  async call(node: SimulatedNode<Replica>, method: Method, key: Key): Promise<boolean> {
    const { local, name } = node
    const history = this.#histories[key]
    const serial = ++this.#calls
    const successes = this.#successes
    const written = method === "write" ? `v${serial}` : null
    const succeed = history.invoke(`${name}#${serial}`, written)
    const outcome = await attempt(() => written === null ? local.read(key) : local.write(key, written))
    if (!outcome.ok) {
      this.lastFailure = outcome
      return false
    }
    const value = written ?? outcome.value ?? null
    if (typeof value !== "string" && value !== null) {
      throw invalid(
        `read of checkReplicatedStore ${described(outcome)}; return the string that was written, or nothing`,
      )
    }
    if (this.#successes++ > successes) this.hadContention = true
    const isSurprising = value !== history.latest
    succeed(value)
    if (written !== null) this.leader = node
    // The final check would find the same violation, but with a longer schedule.
    else if (isSurprising) this.check(key)
    return true
  }

  /** Tries the nodes in turn, with exponentially growing timeouts. Returns whether a call succeeds in time. */
  async retry(
    nodes: ReadonlyArray<SimulatedNode<Replica>>,
    method: Method,
    key: Key,
    timeout: number,
  ): Promise<boolean> {
    const deadline = this.#world.now + timeout
    this.lastFailure = undefined
    for (let round = 1; this.#world.now < deadline; round++) {
      for (const node of nodes) {
        if (await within(250 * 2 ** Math.min(round, 6), this.call(node, method, key))) return true
      }
      await sleep(Math.min(40 * round, 1_000))
    }
    return false
  }

  check(key: Key): void {
    const problem = this.#histories[key].problem()
    if (problem !== undefined) this.#world.fail("linearizability", `key ${key}: ${problem}`)
  }
}

const scenarioOf = (
  subject: ReplicatedStoreSubject,
  size: number,
  settings: KitSettings,
  workloads: FastCheck.Arbitrary<Workload>,
): KitScenario<Case> =>
(world, reach) => {
  const { phases, recovery } = world.choose("workload", workloads)
  const nodes = world.cluster<Replica>(
    "n",
    size,
    (context) => checkMethods("node of checkReplicatedStore", subject.node(context), ["read", "write"]),
  )
  const clients = new Clients(world)
  const nodeOf = (node: number | "leader"): SimulatedNode<Replica> => node === "leader" ? clients.leader! : nodes[node]!
  let election = 0

  const requireProgress = async (live: typeof nodes, method: Method, key: Key): Promise<void> => {
    // Late messages may arrive for three more elections.
    if (await clients.retry(live, method, key, settings.timeout + 3 * election)) return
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

  world.process("kit", async () => {
    await requireProgress(nodes, "write", "x")
    election = Math.max(MIN_ELECTION, world.now)
    const maxDelay = [MIN_ELECTION, election, 3 * election]
    world.setFaults(tolerated({ ...world.choose("profile", PROFILES), maxDelay, stallingPartition: 0.5 }, settings))
    for (const phase of phases) await runPhase(phase)

    const live = recover(world, nodes, recovery)
    if (!live.includes(clients.leader!)) reach("failover")
    // The reads come first, since a write would hide that an earlier one was lost.
    await requireProgress(live, "read", "x")
    await requireProgress(live, "read", "y")
    await requireProgress(live, "write", "x")
    await requireProgress(live.toReversed(), "read", "x")
    clients.check("x")
    clients.check("y")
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
  options?: KitOptions,
): Promise<KitResult> => {
  const name = "checkReplicatedStore"
  checkShape(`the subject of ${name}`, subject, { node: "function", nodes: "integer?" })
  const size = clusterSize(name, subject.nodes)
  const settings = settingsOf(name, options)
  const kit = {
    name,
    properties: {
      linearizability: "Each read and write takes effect at one instant between its call and its return.",
      progress: "Before the faults and after them, a connected majority completes writes and reads.",
    },
    faults: REPLICA_FAULTS,
    cases: {
      contention: "two successful calls overlap",
      ...!settings.without.includes("crash") && { failover: "the node that wrote last stay down" },
    },
    reference: "replication/raft-cluster",
  }
  return runKit<Case>(kit, settings, {
    scenario: scenarioOf(subject, size, settings, workloadsOf(await loadFastCheck(name), size, settings)),
    // The explanation of the oracle takes the rest of a screen.
    options: { ...swarm(STEPS, settings), maxLines: 30 },
    workloads: `concurrent reads and writes of two keys at ${size} nodes`,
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
  options?: KitOptions,
): Promise<KitResult> => asserted(checkReplicatedStore(subject, options))
