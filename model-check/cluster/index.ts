/**
 * Distributed model checking: several machines run the same check, and each stores a part of the state space.
 *
 * @module touchstone/cluster
 */
import "../../src/model/validation/supported-runtime.ts"

export { ClusterFailed, type Runners } from "../engine/cluster/runners.ts"
export { type ClusterOptions, joinCluster } from "./join.ts"
