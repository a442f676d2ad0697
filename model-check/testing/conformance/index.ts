/**
 * Conformance kits: test your own lock, commit protocol, consensus, replicated store, idempotent handler or load balancer.
 * A kit supplies the workloads, faults and schedules, and checks the specification of the problem.
 *
 * @module touchstone/conformance
 */
export { assertBalancer, type BalancerSubject, checkBalancer } from "./balancer.ts"
export { assertIdempotency, checkIdempotency, type IdempotencySubject } from "./idempotency.ts"
export { assertLock, checkLock, type LockSubject, type LockUnderTest } from "./lock.ts"
export { assertOptimisticLock, checkOptimisticLock, type OptimisticLockSubject } from "./optimistic-lock.ts"
export type { KitFault, KitOptions } from "./options.ts"
export type { Async } from "./outcome.ts"
export type { KitResult } from "./result.ts"
