/**
 * The failures that a replicated store says it tolerates. They happen sequentially, in the middle of calls. If there is
 * no other fault, the other nodes must continue to serve.
 *
 * @module
 */
import { shown } from "../../simulation/base/payload.ts"
import { invalid } from "../../simulation/base/simulation-error.ts"
import type { SimulatedNode } from "../../simulation/index.ts"
import type { KitSettings } from "../kit/options.ts"
import { afterSteps } from "../kit/step-limit.ts"
import { sleep, waitUntil, within } from "../nodes/nodes.ts"
import { type Key, MAX_FAILOVER, MIN_ELECTION, type Nodes, type Replica, type RunningStore } from "./replica-clients.ts"
import { runSession } from "./replica-faults.ts"
import type { Phase } from "./replica-workloads.ts"
import type { Tolerance } from "./tolerance.ts"

type Failure = "crash" | "restart" | "isolation"

/** The length of a rejoin is unknown. In steps, it does not depend on the timeouts of the design. */
const RELAPSE_STEPS = Array.from({ length: 48 }, (_, steps) => steps)

/**
 * The keys of concurrent writes that complete just before a failure. If their messages are reordered or duplicated, one
 * write can undo another at a backup, which only a failover exposes.
 */
const BURSTS: ReadonlyArray<ReadonlyArray<Key>> = [[], ["x"], ["k1", "k2", "k3"]]

const isReady = ({ instance, name }: SimulatedNode<Replica>, probe: Tolerance["rejoins"]): boolean => {
  const result: unknown = typeof probe === "function" && instance !== undefined && probe(instance)
  if (typeof result === "boolean") return result
  throw invalid(`rejoins in tolerates returns ${shown(result)} for ${name}; return true or false, synchronously`)
}

/**
 * Fails nodes, and then brings them back. Returns whether any stayed down or isolated until then.
 *
 * @param phases - supply concurrent sessions. Their faults are ignored.
 * @param callLive - calls the nodes that are left after a failure, and requires progress if the design guarantees it.
 */
export const runFailovers = async (
  store: RunningStore,
  phases: ReadonlyArray<Phase>,
  { failures, of, rejoins }: Required<Tolerance>,
  { without }: KitSettings,
  callLive: (live: Nodes) => Promise<void>,
): Promise<boolean> => {
  const { clients, nodes, world } = store
  const kinds: ReadonlyArray<Failure> = [
    ...without.includes("crash") ? [] : ["crash", "crash", "restart"] as const,
    ...without.includes("partition") ? [] : ["isolation"] as const,
  ]
  const failed = new Map<SimulatedNode<Replica>, Failure>()
  let phase = 0
  const startSessions = (index: number): void =>
    phases.at(index)?.sessions.forEach((session) => void runSession(store, session, MIN_ELECTION))

  const failOne = async (): Promise<void> => {
    const candidates = of.map((id) => nodes[id]).filter((node) => !failed.has(node))
    const victim = world.choose("victim", [...candidates, ...candidates.filter((node) => node === clients.leader)])
    const kind = world.choose("failure", kinds)
    const keys = world.choose("burst", BURSTS)
    await within(MAX_FAILOVER, Promise.all(keys.map((key) => clients.call(clients.leader, "write", key))))
    // Further calls can repair what the burst has done to a backup.
    if (keys.length < 2) {
      startSessions(phase++)
      void clients.call(clients.leader, "write", "x").then(() => clients.call(clients.leader, "read", "x"))
    }
    await sleep(world.choose("failure time", [0, 1, 3, 5, 8, 12, MIN_ELECTION]))
    if (kind !== "isolation") victim.crash()
    if (kind === "restart") victim.restart()
    else failed.set(victim, kind)
    if (kind === "isolation") world.partition([...failed.keys()])
    const live = nodes.filter((node) => !failed.has(node))
    for (const key of keys) if (!await clients.retry(live, "read", key, MAX_FAILOVER)) break
    await callLive(live)
    // A deposed primary that still serves calls reads the old value now.
    if (kind === "isolation") await within(MIN_ELECTION, clients.call(victim, "read", "x"))
  }

  const repair = (): void => {
    world.heal()
    for (const node of failed.keys()) node.restart()
    failed.clear()
  }

  /** A node that crashes again while it rejoins is still the only one that has failed. */
  const rejoin = async (): Promise<void> => {
    const [[node, failure] = []] = failed
    repair()
    // The state transfer must not miss these writes.
    startSessions(phase++)
    // A node that was isolated may not know that it is behind.
    if (node === undefined || failure !== "crash") return sleep(MAX_FAILOVER)
    if (world.choose("relapse", [false, true])) {
      await within(MAX_FAILOVER, afterSteps(world, world.choose("relapse step", RELAPSE_STEPS)))
      node.crash()
      node.restart()
    }
    await waitUntil(world, MAX_FAILOVER, () => isReady(node, rejoins))
  }

  startSessions(-1)
  // The first backups need time to join, and to receive the state.
  await sleep(MAX_FAILOVER)
  const count = kinds.length === 0 ? 0 : failures
  for (let rejoined = rejoins && count > 0 ? world.choose("rejoins", [0, 1, 2]) : 0; rejoined > 0; rejoined--) {
    await failOne()
    await rejoin()
  }
  for (let failure = 0; failure < count; failure++) {
    if (failure > 0) await sleep(MAX_FAILOVER)
    await failOne()
  }
  const hasFailedOver = failed.size > 0
  world.endFaults()
  repair()
  await clients.probe(nodes)
  return hasFailedOver
}
