/**
 * The specification page of primary-backup replication.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { nameOf, SERVICE_STATE, serviceLanes, serviceNarration, serviceStyle } from "../service-narration.ts"
import { isSent, onlyIf } from "../step-effects.ts"

/** The summary and failure scenarios of primary-backup replication. */
export const primaryBackupPage: ProtocolPage = {
  group: "replication",
  keywords: ["primary-replica", "synchronous replication", "view service", "split brain"],
  usedIn:
    "The pattern behind synchronous replication in PostgreSQL, and behind the in-sync replicas of Kafka and Elasticsearch.",
  purpose:
    "Primary-backup replication keeps a service linearizable across server failures, without losing an acknowledged write.",
  idea:
    "The primary replicates each request synchronously and responds once all backups confirm it. When the view service suspects the primary, it promotes a backup in a new view, whose number fences the old primary.",
  surprise: "Reads must also wait for the backups: a primary that responds alone may already have been replaced.",
  promises:
    "The service is linearizable, and retried requests execute once. No acknowledged write is lost while one server that has the state stays up.",
  assumes:
    "The view service restarts after a crash; in practice it is replicated by consensus. Its failure detector may suspect a slow server.",
  doesNotPromise:
    "The state is in memory, so it is lost if every server that has it fails. A wrongly suspected server counts as failed until it has rejoined. Requests stall until the view service suspects a dead backup.",
  costs: "With n servers, each request takes 2n messages and 4 message delays, reads included.",
  good: {
    configuration: "restarts",
    title: "A write with one backup and no failures",
    reaches: ({ history }) => history.c1?.completed.length === 1,
  },
  lanes: serviceLanes,
  look: serviceStyle(({ state }, server) =>
    state[server].sessions !== null && state[server].view.members[0] === server
  ),
  looks: { waits: "waiting for a response", done: "acts as the primary" },
  state: SERVICE_STATE,
  words: {
    ...serviceNarration("primary"),
    Request: onlyIf((step) => isSent(step, "Copy", "Response"), (event) => {
      const { message: { operation }, process } = event
      return `${process} receives ${nameOf(operation)} and ${isSent(event, "Copy") ? "replicates it" : "responds"}.`
    }),
    Copy: ({ message, process }) => `${process} applies ${nameOf(message.request.operation)}.`,
    Copied: (event) =>
      isSent(event, "Response")
        ? `${event.process} receives the confirmation of ${event.from} and responds.`
        : `${event.process} receives the confirmation of ${event.from}.`,
    State: ({ process }) => `${process} receives the state.`,
  },
  claims: {
    admitsNewClients: "a new client is not rejected as expired",
    linearizable: "the history is linearizable",
    mayAnswerAll: "all requests can complete",
    onePrimary: "each view has at most one primary",
    keepsAcknowledged: "no acknowledged request is lost, and the current primary has them all",
    mayTakeOver: "every server that may be promoted has every acknowledged request",
    nobodyWaits: "no client is waiting in a terminal state",
    regainsCopies: "every running server ends up with the state",
    answers: "every request eventually completes",
  },
  configurations: {
    "sabotage-answers-early-stopped": {
      story: {
        id: "write-lost",
        title: "Asynchronous replication loses an acknowledged write",
        why: "The primary acknowledged the write before its backup had it. The backup takes over without the write.",
        end: "The write of v1 was acknowledged to c1, but c2 then reads v0.",
        rule:
          "Acknowledge a write only after the backups confirm it. Asynchronous replication gives this up for lower latency.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "sabotage-reads-alone-slow": {
      story: {
        id: "split-brain",
        title: "Split brain: the deposed primary serves a stale read",
        why:
          "The old primary was only slow. It does not know that it has been replaced, and responds from its own state.",
        end: "Two servers act as primary. c2 reads v0 after the write of v1 has completed.",
        rule: "Confirm reads with the backups too. They reject a primary from an earlier view.",
        troubles: ["Split brain: two leaders", "Stale reads"],
      },
    },
    "sabotage-promoted-without-state": {
      story: {
        id: "empty-server",
        title: "An empty server is promoted and all data is lost",
        why: "The server has rejoined, but the state transfer is incomplete when the primary is suspected.",
        end: "s2 is the primary and starts again from v0.",
        rule: "Promote only a server that has the state. If there is none, stay unavailable.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "sabotage-one-backup-is-enough": {
      story: {
        id: "wrong-backup",
        title: "The backup that missed the write is promoted",
        why: "The primary acknowledged the write when one of two backups had it. The other backup takes over.",
        end: "s2 is the primary and does not have v1.",
        rule: "Wait for all backups, or elect a primary that is up to date, as [Raft](replication/raft) does.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
  },
  next: {
    "replication/failover": "the same design in products, and five bugs reported against them",
    "replication/chain-replication": "the same guarantees, with less load on the primary",
    "replication/heartbeat": "how failures are detected",
  },
}
