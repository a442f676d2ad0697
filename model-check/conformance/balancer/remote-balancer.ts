/**
 * A balancer in another process. It is found by its execution, since a test may wrap its methods.
 *
 * @module
 */
import type { Execution } from "../../simulation/execution/execution.ts"

/** A balancer for which each call is a round trip, with its own time limit. */
export interface RemoteBalancer {
  /** Announces that this many picks follow, with no other call between them, so that one round trip can fetch them. */
  readonly expectPicks: (count: number) => void
}

/** The remote balancer of each execution that has one. */
export const remoteBalancers = new WeakMap<Execution, RemoteBalancer>()
