/**
 * Former names of exports. They keep working, and the API reference omits them.
 *
 * @module
 */
export {
  /** @deprecated Use `BalancingAlgorithm`. */
  type BalancingAlgorithm as Choosing,
  /** @deprecated Use `BalancingRequest`. */
  type BalancingRequest as ChoosingRequest,
} from "../../src/history/objects/balanced.ts"
export {
  /** @deprecated Use `combinedObjects`. */
  combinedObjects as usedTogether,
  /** @deprecated Use `CombinedObjectState`. */
  type CombinedObjectState as StateOfOne,
} from "../../src/history/objects/combined-objects.ts"
export {
  /** @deprecated Use `OperationHandlers`. */
  type OperationHandlers as Serving,
} from "./histories/recorded-system.ts"
