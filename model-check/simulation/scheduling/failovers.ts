/**
 * The servers that the fault `failover` can hit. `redis/primary.ts` implements it.
 *
 * @module
 */
import type { Actor } from "../base/actor.ts"

/** A server with an asynchronous replica. */
export interface Replicated {
  readonly remote: Actor
  /** How many of its latest writes the replica may lack. */
  readonly unconfirmed: number
  /** Promotes a replica that lacks this many writes. */
  failOver(lost: number): void
}

/** The replication of one execution. */
export class Failovers {
  /** In the order of their declaration, on which replay tokens depend. */
  readonly servers: Array<Replicated> = []
  /** Whether the next `WAIT` times out. One may before each failover, and a kit's workload can force that. */
  lag: "possible" | "certain" | "over" = "possible"
}
