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
  /** @deprecated Use `validateLease`. */
  validateLease as longEnough,
} from "./lease.ts"
export {
  /** @deprecated Use `minLeaseGranted`. */
  minLeaseGranted as leastLeaseGranted,
  /** @deprecated Use `validateGrantedLease`. */
  validateGrantedLease as longEnoughGranted,
} from "./semaphore/lease.ts"
