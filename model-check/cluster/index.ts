/**
 * A search on several machines: each runs the same check, and holds a part of the states.
 *
 * @module touchstone/cluster
 */
export { ClusterFailed, type Runners } from "../engine/cluster/runners.ts"
export { type ClusterOptions, joinCluster } from "./join.ts"
