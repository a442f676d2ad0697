/**
 * Every seeded bug of primary-backup, by what the store kit makes of it. The names lack their prefix `sabotage-`.
 *
 * @module
 */
import type { Workload } from "../../../model-check/suites/replication/workload.ts"

/** The size and the options of the store that a bug needs. */
export type Setup = readonly [nodes?: number, workload?: Workload]
/** The fourth node is the view service. */
export const threeServers: Setup = [4]
/** The state is transferred in several messages. */
export const inChunks: Setup = [3, { chunkLength: 100 }]
/** A new client's session evicts the previous one. */
export const oneSession: Setup = [3, { maxSessions: 1 }]

/** The bugs that the kit finds, each with the property that it violates. */
export const found: Record<string, readonly [property: string, setup?: Setup]> = {
  "answers-early-stopped": ["linearizability"],
  "answers-early-slow": ["linearizability"],
  "reads-alone-stopped": ["linearizability"],
  "reads-alone-slow": ["linearizability"],
  "gap-taken": ["linearizability"],
  "not-fenced": ["linearizability"],
  "promoted-without-state": ["linearizability"],
  "one-backup-is-enough": ["linearizability", threeServers],
  "no-deduplication": ["linearizability"],
  "numbers-reused": ["linearizability"],
  "expired-executed-again": ["linearizability", oneSession],
  "everybody-leads": ["progress"],
  "asks-once": ["progress"],
  "join-dropped": ["progress"],
  "complete-lost": ["progress"],
  "chunks-volatile": ["progress", inChunks],
}

/** No client of this store can observe these. */
export const unobservable = [
  // Each client shares a node with a server, whose restart leads to the announcement of a new view.
  "view-forgotten",
  // No read or write throws.
  "exception-uncaught",
  // A call is rejected needlessly, as any call may be, and the next one succeeds.
  "live-sessions-ignored",
  // They need a restart of the view service, which this store declares reliable.
  "state-queried-once",
  "view-announced-once",
]

/**
 * The stale confirmations cover only requests that the backup did confirm, so no result is wrong, and with two servers
 * nothing else changes. With three, the view service may take an empty server for a copy, and block the service.
 * That takes overlapping failures, after which the tolerance does not require progress.
 */
export const missed = ["confirmations-kept"]
