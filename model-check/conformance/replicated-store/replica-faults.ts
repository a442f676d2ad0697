/**
 * The calls of a replicated store during arbitrary faults: those of a workload's phases, of turns, or of a power cut.
 *
 * @module
 */
import type { KitTurns } from "../../simulation/cluster/cluster.ts"
import type { FaultProfile, SimulatedNode } from "../../simulation/index.ts"
import { afterSteps } from "../kit/step-limit.ts"
import { type NodeSettings, sleep, split, tolerated, turnsIn, waitUntil, within } from "../nodes/nodes.ts"
import {
  type Key,
  MAX_FAILOVER,
  type Method,
  MIN_ELECTION,
  type Nodes,
  type Replica,
  type RunningStore,
} from "./replica-clients.ts"
import type { Phase, Session } from "./replica-workloads.ts"

/** The steps per node after which turns end. */
const TURN_STEPS = 150

const PROFILES: ReadonlyArray<FaultProfile> = [
  { late: [0, 0.1] },
  { late: [0.1, 0.3, 0.5], lost: [0, 0.05, 0.2] },
  { partialBroadcast: [0.5, 1], late: [0.1, 0.3] },
  { crash: [0.01, 0.05, 0.15], late: [0, 0.2], lost: [0, 0.1], singleVictim: 0.5 },
  { crashInBroadcast: [0.05, 0.2], partialBroadcast: [0.2, 0.8], late: 0.1 },
]

const nodeOf = ({ clients, nodes }: RunningStore, node: number | "leader"): SimulatedNode<Replica> =>
  node === "leader" ? clients.leader : nodes[node]

/** Runs a session of a phase that lasts for `duration` milliseconds. */
export const runSession = async (store: RunningStore, { calls, start }: Session, duration: number): Promise<void> => {
  const { clients } = store
  await sleep(start * duration / 8)
  for (const { key, method, node } of calls) {
    await within(2 * clients.election, clients.call(nodeOf(store, node), method, key))
  }
}

/** Leaves a write at a minority. Once a read has returned its value, all later ones must. */
const tearWrite = async ({ clients, nodes, world }: RunningStore, minority: Nodes): Promise<void> => {
  const [writer] = minority
  void clients.call(writer, "write", "x")
  await sleep(world.choose("tear", [1, 3, 5, 7]))
  world.partition(minority)
  await sleep(MIN_ELECTION)
  world.heal()
  for (const node of [writer, ...nodes]) await within(MIN_ELECTION, clients.call(node, "read", "x"))
}

const runPhase = async (store: RunningStore, { fault, length, node, sessions }: Phase): Promise<void> => {
  const { clients, nodes, world } = store
  const target = nodeOf(store, node)
  const [minority, majority] = split(nodes, nodes.indexOf(target))
  if (fault === "partition" || fault === "failover") world.partition(minority)
  else if (fault === "link") world.partition([target], majority.slice(0, 1))
  else world.heal()
  if (fault === "tornWrite") await tearWrite(store, minority)
  if (fault === "restart") {
    target.crash()
    target.restart()
  }
  const duration = length * clients.election / 4
  for (const session of sessions) void runSession(store, session, duration)
  // A deposed leader that still serves calls reads the old value now, or loses the write.
  if (fault === "failover" && await clients.retry(majority, "write", "x", MAX_FAILOVER)) {
    void clients.call(target, "read", "x").then(() => clients.call(target, "write", "x"))
  }
  await sleep(duration)
}

/** The state of the turns. `check` is a last read, for which their faults must stay in place. */
interface TurnPhase {
  isOver: boolean
  check?: Promise<unknown>
}

/** One call at a time, often at the same node. Few writes leave time for reads to expose what a torn one has done. */
const callSequentially = async ({ clients, nodes, world }: RunningStore, phase: TurnPhase): Promise<unknown> => {
  const { election } = clients
  for (let node = clients.leader; !phase.isOver;) {
    const isDone = await within(election, clients.call(node, world.choose("method", ["read", "write"]), "x"))
    if (isDone) { for (const reader of nodes) await within(MIN_ELECTION, clients.call(reader, "read", "x")) }
    else await sleep(election / 8)
    node = world.choose("node", [...nodes.map(() => node), ...nodes])
  }
  return phase.check
}

/** Calls a node that has just broadcast, as a leader does, or else any. After a write, reads at all other nodes. */
const callBroadcasters = async (
  { clients, nodes, world }: RunningStore,
  broadcasts: (id: number) => number,
  phase: TurnPhase,
): Promise<unknown> => {
  const { election, ownKeys } = clients
  const gaps = world.choose<ReadonlyArray<number>>("gaps", [[1, 2, 3, 6], [1, 3, 7, 12]])
  const due = nodes.map(({ name }) => world.choose(name, gaps))
  // A later write of the same key would hide that a replica has lost one, or holds another in its place.
  const hasOwnKeys = world.choose("own keys", [false, true])
  const methods: ReadonlyArray<Method> = hasOwnKeys ? ["read", "write", "write", "write"] : ["read", "write"]
  let writes = 0
  const nextDue = (): number => due.findIndex((count, id) => broadcasts(id) >= count)
  while (!phase.isOver) {
    await waitUntil(world, 2 * election, () => nextDue() >= 0)
    const id = nextDue() >= 0 ? nextDue() : world.choose("node", [...nodes.keys()])
    const method = world.choose("method", methods)
    due[id] = broadcasts(id) + world.choose(nodes[id].name, gaps)
    const key: Key = hasOwnKeys && method === "write" ? `k${++writes}` : ownKeys.at(-1) ?? "x"
    void clients.call(nodes[id], method, key).then((isDone) => {
      if (!isDone || method === "read") return
      if (hasOwnKeys) ownKeys.push(key)
      for (const other of nodes.toSpliced(id, 1)) void clients.call(other, "read", key)
    })
  }
  return phase.check
}

/**
 * A write that has outlasted an election may be an entry of an earlier term, which a rival can still overwrite although a
 * majority has it (figure 8 of the Raft paper), if a truncation has separated it from the leader's own entries. The next
 * heartbeat would hide that, so the node that has completed it is isolated immediately, and the others must read it.
 */
const isolateSlowWriter = ({ clients, nodes, world }: RunningStore, turns: KitTurns, phase: TurnPhase): void => {
  clients.onSlowWrite = (writer, key) => {
    if (phase.isOver || !turns.wasTruncated(nodes.indexOf(writer))) return
    phase.isOver = true
    turns.end()
    world.setFaults({})
    world.partition([writer])
    phase.check = clients.retry(nodes.filter((node) => node !== writer), "read", key, MAX_FAILOVER)
  }
}

/** Cuts the power as soon as a client has the result of a write, or of a read that may have seen that write. */
const runPowerCut = async ({ clients, nodes, power, world }: RunningStore): Promise<void> => {
  power.slowDisks()
  // The write may meet a sync that is already running.
  if (world.choose("busy disk", [false, true])) {
    void clients.call(clients.leader, "write", "y")
    await sleep(MIN_ELECTION / 2)
  }
  const written = clients.call(clients.leader, "write", "x")
  const read = async (): Promise<boolean> => {
    await sleep(MIN_ELECTION)
    return await clients.call(world.choose("reader", nodes), "read", "x") || written
  }
  await within(MAX_FAILOVER, world.choose("cut after a read", [false, false, true]) ? read() : written)
  power.cut()
}

/** Starts the faults and calls the nodes, but leaves the recovery to the caller. `turnOdds` are as for `turnsIn`. */
export const runFaults = async (
  store: RunningStore,
  phases: ReadonlyArray<Phase>,
  settings: NodeSettings,
  turnOdds: ReadonlyArray<boolean>,
): Promise<unknown> => {
  const { clients: { election }, nodes, power, world } = store
  if (power.takesOver()) {
    world.setFaults(tolerated({ maxDelay: MIN_ELECTION }, settings))
    return runPowerCut(store)
  }
  const turns = turnsIn(world, settings, turnOdds)
  if (turns !== undefined) {
    const phase: TurnPhase = { isOver: false }
    void afterSteps(world, TURN_STEPS * nodes.length).then(() => phase.isOver = true)
    isolateSlowWriter(store, turns, phase)
    const isSequential = world.choose("sequential", [false, false, false, true])
    return isSequential ? callSequentially(store, phase) : callBroadcasters(store, turns.broadcasts, phase)
  }
  const maxDelay = [MIN_ELECTION, election, 3 * election]
  world.setFaults(tolerated({ ...world.choose("profile", PROFILES), maxDelay, stallingPartition: 0.5 }, settings))
  for (const phase of phases) await runPhase(store, phase)
  return undefined
}
