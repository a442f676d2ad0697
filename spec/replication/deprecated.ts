/**
 * Former names of exports. They keep working, and the API reference omits them.
 *
 * @module
 */
export {
  /** @deprecated Use `mayChangePrimary`. */
  mayChangePrimary as leadMoves,
  /** @deprecated Use `monitorsOwnView`. */
  monitorsOwnView as watchesItsOwn,
  /** @deprecated Use `noSpuriousFailover`. */
  noSpuriousFailover as leadsUndisturbed,
  /** @deprecated Use `restoresRedundancy`. */
  restoresRedundancy as regainsCopies,
} from "./failover.ts"
export {
  /** @deprecated Use `mayReadInOneRound`. */
  mayReadInOneRound as asksOnce,
  /** @deprecated Use `raftMakesProgress`. */
  raftMakesProgress as achievesWhileLed,
} from "./raft-cluster.ts"
export {
  /** @deprecated Use `taskEventuallyDone`. */
  taskEventuallyDone as doneInTheEnd,
} from "./redundant-workers.ts"
export {
  /** @deprecated Use `noPendingOperations`. */
  noPendingOperations as nobodyWaits,
} from "./replicated-service.ts"
