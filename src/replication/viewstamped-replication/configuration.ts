/**
 * The configuration of Viewstamped Replication: the replicas, and the primary of each view.
 *
 * @module
 */
import { InvalidReplicaSet, replicaSet } from "../replica-set.ts"
import type { ReplicaView } from "../view-service.ts"

/**
 * Checks that there are 2f + 1 distinct replicas, with f ≥ 1.
 *
 * @throws {@link InvalidReplicaSet} when there are fewer than 3, their number is even, or one is listed twice.
 */
export const validateReplicas = (replicas: ReadonlyArray<string>): void => {
  const { length } = replicas
  if (length < 3) {
    throw new InvalidReplicaSet({
      reason:
        `a replica set of ${length} has no majority after one failure; give an odd number of replicas, at least 3`,
    })
  }
  replicaSet(replicas, replicas)
  if (length % 2 === 0) {
    throw new InvalidReplicaSet({
      reason: `${length} replicas tolerate no more failures than ${length - 1}; give an odd number`,
    })
  }
}

/**
 * A view as clients see it, with the primary first. The replicas become the primary in round-robin order.
 *
 * @param number - the view number, from 1.
 *
 * @example
 * ```ts
 * import { viewstampedView } from "touchstone/replication"
 *
 * viewstampedView(["r1", "r2", "r3"], 2).members // => ["r2", "r3", "r1"]
 * viewstampedView(["r1", "r2", "r3"], 4).members // => ["r1", "r2", "r3"]
 * ```
 *
 * @category Viewstamped Replication
 */
export const viewstampedView = (replicas: ReadonlyArray<string>, number: number): ReplicaView => {
  const primary = (number - 1) % replicas.length
  return { number, members: [...replicas.slice(primary), ...replicas.slice(0, primary)], complete: replicas }
}
