/**
 * Former names of exports. They keep working, and the API reference omits them.
 *
 * @module
 */
export {
  /** @deprecated Use `CompletedCounts`. */
  type CompletedCounts as Answered,
} from "../src/history/history.ts"
export {
  /** @deprecated Use `ModelCall`. */
  type ModelCall as Asked,
  /** @deprecated Use `UnsoundView`. */
  UnsoundView as StatesToldApart,
} from "../src/model/errors.ts"
export {
  /** @deprecated Use `GraphObserver`. */
  type GraphObserver as Follower,
} from "../src/model/properties/property.ts"
export {
  /** @deprecated Use `CounterAbstraction`. */
  type CounterAbstraction as Numbers,
} from "../src/model/reduction/counter-scope.ts"
export {
  /** @deprecated Use `DomainLimit`. */
  type DomainLimit as Largest,
} from "../src/model/variables/domain.ts"
export {
  /** @deprecated Use `RoleBindings`. */
  type RoleBindings as Players,
} from "../src/system/composition/subsystem.ts"
export {
  /** @deprecated Use `FairnessWitness`. */
  type FairnessWitness as KeptFairness,
} from "./engine/report.ts"
