/**
 * Former names of exports. They keep working, and the API reference omits them.
 *
 * @module
 */
export {
  /** @deprecated Use `minAllowance`. */
  minAllowance as leastAllowance,
} from "./deadline.ts"
export {
  /** @deprecated Use `minKeyLifetime`. */
  minKeyLifetime as leastKeyLife,
} from "./idempotency-key/constructors.ts"
export {
  /** @deprecated Use `maxCalls`. */
  maxCalls as mostCalls,
} from "./retry-budget/constructors.ts"
