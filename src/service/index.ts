/**
 * Microservice patterns that stay correct when requests are duplicated, delayed or lost: idempotency keys, the
 * transactional outbox, sagas, circuit breakers, retry budgets and deadlines.
 *
 * @module touchstone/service
 */
export * from "./call.ts"
export * from "./choreographed-saga.ts"
export * from "./circuit-breaker.ts"
export * from "./deadline.ts"
export * from "./deprecated.ts"
export * from "./idempotency-key.ts"
export * from "./retry-budget.ts"
export * from "./saga-isolation.ts"
export * from "./saga-shop.ts"
export * from "./saga.ts"
export * from "./shop.ts"
export * from "./transactional-outbox.ts"
