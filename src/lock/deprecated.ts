/**
 * Former names of exports. They keep working, and the API reference omits them.
 *
 * @module
 */
export {
  /** @deprecated Use `minDuration`. */
  minDuration as leastDuration,
} from "./leader-election.ts"
export {
  /** @deprecated Use `minLease`. */
  minLease as leastLease,
} from "./lease.ts"
export {
  /** @deprecated Use `minLeaseGranted`. */
  minLeaseGranted as leastLeaseGranted,
} from "./semaphore/lease.ts"
