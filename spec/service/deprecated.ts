/**
 * Former names of exports. They keep working, and the API reference omits them.
 *
 * @module
 */
export {
  /** @deprecated Use `boundedOutages`. */
  boundedOutages as failsNowAndThen,
} from "./call.ts"
export {
  /** @deprecated Use `eventuallyCloses`. */
  eventuallyCloses as closesInTheEnd,
  /** @deprecated Use `opensOnlyDuringOutage`. */
  opensOnlyDuringOutage as opensForAReason,
  /** @deprecated Use `withCallGhosts`. */
  withCallGhosts as rememberingCalls,
} from "./circuit-breaker.ts"
export {
  /** @deprecated Use `noOrphanedCalls`. */
  noOrphanedCalls as nobodyWorksInVain,
} from "./deadline.ts"
export {
  /** @deprecated Use `clientsEventuallyGetResults`. */
  clientsEventuallyGetResults as answeredInTheEnd,
} from "./idempotency-key.ts"
export {
  /** @deprecated Use `tightLoadBound`. */
  tightLoadBound as loadIsKnown,
} from "./retry-budget.ts"
export {
  /** @deprecated Use `ServiceData`. */
  type ServiceData as Kept,
} from "./saga.ts"
export {
  /** @deprecated Use `rejectionReleasesStock`. */
  rejectionReleasesStock as refusedIsGivenBack,
} from "./shop.ts"
export {
  /** @deprecated Use `outboxLiveness`. */
  outboxLiveness as eventsInTheEnd,
} from "./transactional-outbox.ts"
