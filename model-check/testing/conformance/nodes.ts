/**
 * The shared parts of the node kits: the search, the faults, and the failover at the end of an execution.
 *
 * @module
 */
import type * as FastCheck from "fast-check"
import type { FaultProfile, SimulatedNode, SimulationOptions, World } from "../simulation/index.ts"
import { invalid } from "../simulation/simulation-error.ts"
import type { KitFault, KitSettings } from "./options.ts"

/** The faults of the kits for replicas. */
export const REPLICA_FAULTS: ReadonlyArray<KitFault> = ["lost", "late", "crash", "partition"]

/** @throws {@link SimulationError} if the cluster is too small for a minority to fail. */
export const clusterSize = (kit: string, nodes = 3): number => {
  if (nodes < 3) {
    throw invalid(`nodes in the subject of ${kit} is ${nodes}; it must be at least 3, so that one may fail`)
  }
  return nodes
}

/** Waits in virtual time. */
export const sleep = (milliseconds: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, milliseconds))

/** The result of a promise, or undefined on timeout. */
export const within = <A>(milliseconds: number, promise: Promise<A>): Promise<A | undefined> =>
  new Promise((resolve, reject) => {
    const timer = setTimeout(() => resolve(undefined), milliseconds)
    promise.then(resolve, reject).finally(() => clearTimeout(timer))
  })

/** A profile without the faults that the implementation need not tolerate. No kit pauses nodes. */
export const tolerated = (profile: FaultProfile, { without }: KitSettings): FaultProfile => ({
  ...profile,
  ...Object.fromEntries([...without, "pause"].map((fault) => [fault, 0])),
  ...without.includes("lost") && { partialBroadcast: 0 },
  ...without.includes("late") && { lateBroadcast: 0, stallingPartition: 0 },
  ...without.includes("crash") && { crashInBroadcast: 0 },
})

/** A swarm search with this step budget at the default effort. Executions have no faults until the kit sets some. */
export const swarm = (steps: number, { effort, seed }: KitSettings): SimulationOptions => ({
  search: "swarm",
  seed,
  profiles: [{}],
  maxTotalSteps: Math.ceil(steps * effort),
})

/** Rotates the nodes to start at `first`, and splits them into the largest minority and the rest. */
export const split = <Node>(
  nodes: ReadonlyArray<Node>,
  first: number,
): [minority: Array<Node>, majority: Array<Node>] => {
  const majority = [...nodes.slice(first), ...nodes.slice(0, first)]
  return [majority.splice(0, (nodes.length - 1) >> 1), majority]
}

/** How the faults of an execution end. */
export interface Recovery {
  /** A power failure, which only the disks survive. */
  readonly restartsAll: boolean
  /** Whether the minority that starts at `first` crashes and stays down. */
  readonly losesMinority: boolean
  readonly first: number
}

/** Generates recoveries. */
export const recoveries = (
  fc: typeof FastCheck,
  size: number,
  { without }: KitSettings,
): FastCheck.Arbitrary<Recovery> => {
  const mayCrash = !without.includes("crash")
  return fc.record({
    restartsAll: fc.constantFrom(false, false, false, false, mayCrash),
    losesMinority: fc.constantFrom(false, mayCrash),
    first: fc.nat(size - 1),
  })
}

/** Ends the faults, and returns the nodes that stay up. */
export const recover = <Node extends SimulatedNode<unknown>>(
  world: World,
  nodes: ReadonlyArray<Node>,
  { first, losesMinority, restartsAll }: Recovery,
): Array<Node> => {
  const [minority, majority] = split(nodes, first)
  const live = losesMinority ? majority : [...minority, ...majority]
  for (const node of nodes) if (restartsAll || !live.includes(node)) node.crash()
  for (const node of live) node.restart()
  world.endFaults()
  return live
}

/** Names the nodes that should have made progress. */
export const connected = (live: ReadonlyArray<SimulatedNode<unknown>>, timeout: number): string =>
  `${live.map(({ name }) => name).toSorted().join(", ")} have been up and connected for ${timeout} ms`
