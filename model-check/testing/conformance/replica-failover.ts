/**
 * The failures that a replicated store says it tolerates. They happen sequentially, in the middle of calls and with no
 * other fault, and the other nodes must continue to serve.
 *
 * @module
 */
import type { SimulatedNode, World } from "../simulation/index.ts"
import { sleep, within } from "./nodes.ts"
import type { KitFault } from "./options.ts"
import { type Clients, MAX_FAILOVER, MIN_ELECTION, type Replica } from "./replica-clients.ts"
import type { Tolerance } from "./tolerance.ts"

type Nodes = Array<SimulatedNode<Replica>>
type Failure = "crash" | "restart" | "isolation"

/** A store in one execution. */
export interface RunningStore {
  readonly world: World
  readonly nodes: Nodes
  readonly clients: Clients
  /** Starts the concurrent sessions of a phase of the workload, if there is such a phase. */
  readonly startSessions: (phase: number) => void
  /** Violates `progress` unless these nodes complete reads and writes. */
  readonly requireService: (live: Nodes) => Promise<void>
}

/** Fails nodes, and then brings them back. Returns whether any stayed down or isolated until then. */
export const runFailovers = async (
  { clients, nodes, requireService, startSessions, world }: RunningStore,
  { failures, of, rejoins }: Required<Tolerance>,
  without: ReadonlyArray<KitFault>,
): Promise<boolean> => {
  const kinds: ReadonlyArray<Failure> = [
    ...without.includes("crash") ? [] : ["crash", "crash", "restart"] as const,
    ...without.includes("partition") ? [] : ["isolation"] as const,
  ]
  const failed = new Map<SimulatedNode<Replica>, Failure>()
  let phase = 0

  const failOne = async (): Promise<void> => {
    // A new backup needs time to join, and to receive the state.
    await sleep(MAX_FAILOVER)
    const candidates = of.map((id) => nodes[id]).filter((node) => !failed.has(node))
    const victim = world.choose("victim", [...candidates, ...candidates.filter((node) => node === clients.leader)])
    const kind = world.choose("failure", kinds)
    startSessions(phase++)
    void clients.call(clients.leader!, "write", "x").then(() => clients.call(clients.leader!, "read", "x"))
    await sleep(world.choose("failure time", [0, 1, 3, 5, 8, 12, MIN_ELECTION]))
    if (kind !== "isolation") victim.crash()
    if (kind === "restart") victim.restart()
    else failed.set(victim, kind)
    if (kind === "isolation") world.partition([...failed.keys()])
    await requireService(nodes.filter((node) => !failed.has(node)))
    // A deposed primary that still serves calls reads the old value now.
    if (kind === "isolation") await within(MIN_ELECTION, clients.call(victim, "read", "x"))
  }

  const repair = (): void => {
    world.heal()
    for (const node of failed.keys()) node.restart()
    failed.clear()
  }

  startSessions(-1)
  const count = kinds.length === 0 ? 0 : failures
  for (let rejoined = rejoins && count > 0 ? world.choose("rejoins", [0, 1, 2]) : 0; rejoined > 0; rejoined--) {
    await failOne()
    repair()
  }
  for (let failure = 0; failure < count; failure++) await failOne()
  const hasFailedOver = failed.size > 0
  world.endFaults()
  repair()
  await clients.probe(nodes)
  return hasFailedOver
}
