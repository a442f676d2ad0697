/**
 * Former names of exports. They keep working, and the API reference omits them.
 *
 * @module
 */
export {
  /** @deprecated Use `minTimeout`. */
  minTimeout as leastTimeout,
} from "./heartbeat.ts"
export {
  /** @deprecated Use `RaftClientOptions`. */
  type RaftClientOptions as RaftSeeking,
} from "./raft-cluster/client.ts"
