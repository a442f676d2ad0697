/**
 * The faults of a cluster's nodes. Each starts immediately, and appears in the timeline.
 *
 * @module
 */
import { type ClusterNode, namesOf } from "./cluster-options.ts"
import type { RunningCluster } from "./cluster.ts"
import { pauseTree } from "./process-tree.ts"

/** Ends a fault. */
export type EndFault = () => void

/** Such as `n0 is` or `n0, n1 are`. */
const subject = (nodes: ReadonlyArray<ClusterNode>): string => `${namesOf(nodes)} ${nodes.length === 1 ? "is" : "are"}`

/** Partitions some nodes from the others, by holding back their traffic or by resetting their connections. */
export const partitionNodes = (
  cluster: RunningCluster,
  side: ReadonlyArray<ClusterNode>,
  _tag: "Silent" | "Cut",
): EndFault => {
  const heal = cluster.network.partition(side, { _tag })
  cluster.annotate(`${subject(side)} isolated${_tag === "Cut" ? ", with connections reset" : ""}`)
  return () => {
    cluster.annotate("the partition heals")
    heal()
  }
}

/** Stops the processes of a node with SIGSTOP. */
export const pauseNode = (cluster: RunningCluster, node: ClusterNode): EndFault => {
  const resume = pauseTree(node.pid)
  cluster.annotate(`${node.name} is paused`)
  return () => {
    cluster.annotate(`${node.name} resumes`)
    resume()
  }
}

/** Kills nodes with SIGKILL. Resolves once they can be restarted. */
export const killNodes = async (cluster: RunningCluster, nodes: ReadonlyArray<ClusterNode>): Promise<void> => {
  const killed = cluster.kill(nodes)
  cluster.annotate(`${subject(nodes)} killed`)
  await killed
}

/** Restarts nodes that were killed. */
export const restartNodes = (cluster: RunningCluster, nodes: ReadonlyArray<ClusterNode>): void => {
  cluster.annotate(`${subject(nodes)} restarted`)
  for (const node of nodes) cluster.start(node)
}
