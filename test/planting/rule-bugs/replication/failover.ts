/**
 * Bugs against the rules that failover states.
 *
 * @module
 */
import type { RuleBug } from "../../rule-bug.ts"
import { CHUNKS_OF_TWO_TRANSFERS, NO_VIEW_AFTER_LOST_DISK } from "../../shared-bugs.ts"
import { edit } from "../../source-edits.ts"

/** One bug for each property, and those that need a rare situation. */
export const bugs: ReadonlyArray<RuleBug> = [
  {
    name: "the manager hands over to a server that has no state yet",
    violates: "managerDuties",
    foundBy: "idle-moved-and-slow",
    edits: [
      edit(
        "replication/failover/reconfiguration",
        `server === primary || !complete.includes(server)`,
        `server === primary`,
      ),
    ],
  },
  {
    name: "a server forgets a query that arrived before its state",
    violates: "replicaDuties",
    foundBy: "primary-restarts-during-join",
    edits: [edit("replication/primary-backup/server", `queried === undefined ? [] :`, `true ? [] :`)],
  },
  {
    name: "a server that has fallen silent never sends heartbeats again",
    violates: "heartbeatDuties",
    foundBy: "deaf-primary-of-two",
    edits: [
      edit("replication/failover/heartbeats", `return next(state, setTimer("beat", period))`, `return next(state)`),
    ],
  },
  {
    name: "a client repeats its request for a view that it knows",
    violates: "clientDuties",
    foundBy: "transfers-all-faults-3",
    edits: [
      edit(
        "replication/client",
        `view.number <= state.view.number ? ignore`,
        `view.number < state.view.number ? ignore`,
      ),
    ],
  },
  {
    name: "a client that has lost its disk does not ask for the view",
    violates: "nobodyWaits",
    foundBy: "client-loses-disk",
    edits: [NO_VIEW_AFTER_LOST_DISK],
  },
  {
    name: "a replica joins the chunks of two state transfers",
    violates: "nobodyWaits",
    foundBy: "two-transfers",
    edits: [CHUNKS_OF_TWO_TRANSFERS],
  },
  {
    name: "a client takes the response to a later request for its own",
    violates: "clientDuties",
    foundBy: "moved-twice",
    edits: [edit("replication/client-session", "asked.sequence !== sequence", "asked.sequence > sequence")],
  },
]
