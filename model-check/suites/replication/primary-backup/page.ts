/**
 * What the page of primary-backup replication says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { isSent, SERVICE_STATE, serviceLanes, serviceLook, serviceWords, valueOf } from "../../service-telling.ts"

/** What a request is about. */
const named = ({ operation }: any): string => operation._tag === "Write" ? operation.value : "the read"

/** The page of primary-backup replication. */
export const primaryBackupPage: ProtocolPage = {
  group: "replication",
  purpose: "A service goes on when its server fails, and forgets nothing that it has acknowledged.",
  idea:
    "One server is the primary, and does the work. It copies each request to its backups, and answers when all have it. If it fails, a backup takes over.",
  surprise: "Reads must wait for the backup too: a primary that answers alone may have been replaced.",
  promises:
    "Clients see one server that does one thing after the other. What was acknowledged is not lost while one server with the state is up.",
  assumes:
    "A view service says which server is the primary, and never fails: in practice, consensus keeps it going. It may take a slow server for dead.",
  doesNotPromise:
    "Anything when all servers with the state have failed: it is in memory. And no client has an answer until the view service notices a dead backup.",
  costs: "With n servers: 2n messages for each request, also for reads. The client waits for 4, one after the other.",
  good: {
    configuration: "restarts",
    title: "When nothing fails, with one backup",
    reaches: ({ history }) => history.c1?.completed.length === 1,
  },
  lanes: serviceLanes,
  look: serviceLook(({ state }, server) => state[server].sessions !== null && state[server].view.members[0] === server),
  looks: { waits: "waits for an answer", done: "believes that it is the primary" },
  state: SERVICE_STATE,
  words: {
    ...serviceWords("primary"),
    Request: (happening) => {
      const { after, message: { operation }, process } = happening
      const value = valueOf(after, process)
      return `${process} ${operation._tag === "Write" ? "writes" : "reads"} ${value}, and ${
        isSent(happening, "Copy") ? "sends a copy" : "answers"
      }.`
    },
    Copy: ({ message, process }) => `${process} has ${named(message.request)} too.`,
    Copied: (happening) =>
      isSent(happening, "Response")
        ? `${happening.process} knows that ${happening.from} has it, and answers.`
        : `${happening.process} knows that ${happening.from} has it.`,
    State: ({ process }) => `${process} is given the state.`,
  },
  claims: {
    linearizable: "clients see one server",
    mayAnswerAll: "all can be answered",
    onePrimary: "each view has one primary",
    keepsAcknowledged: "what was acknowledged is kept",
    mayTakeOver: "each server that may lead next has all that was answered",
    nobodyWaits: "no client waits in vain",
    regainsCopies: "every server that is up has the state again in the end",
    answers: "everybody is answered in the end",
  },
  configurations: {
    stops: { fails: "The primary or its backup stops for ever" },
    "stops-unordered": { fails: "The same, and messages come in any order" },
    "stops-repeated": { fails: "The same, and messages come again and again" },
    "only-slow": { fails: "A server is slow, and taken for dead" },
    "only-slow-twice": { fails: "This happens twice" },
    "only-slow-unordered": { fails: "A server is taken for dead, and messages come in any order" },
    restarts: { fails: "A server restarts, and has lost its state" },
    "restarts-read": { fails: "A server restarts, and a client reads" },
    "two-backups-slow": { fails: "Two backups, and a server is taken for dead" },
    "two-backups-stop": { fails: "Two backups, and a server stops for ever" },
    "two-of-three-stop": { fails: "Two of three servers stop for ever" },
    "two-of-three-stop-unordered": { fails: "The same, and messages come in any order" },
    "idle-and-slow": { fails: "Two of three servers are taken for dead, and no client asks" },
    "idle-and-slow-unordered": {
      fails: "Two servers are taken for dead, no client asks, and messages come in any order",
    },
    "sabotage-answers-early-stopped": {
      fails: "The primary answers before its backup knows, and stops",
      story: {
        id: "write-lost",
        title: "The primary dies, and a write is lost",
        why: "It has answered before its backup knew. So the backup takes over without the write.",
        end: "c1 was told that v1 is written. Now c2 reads v0.",
        rule: "Answer only when the backup has the write. Asynchronous replication does not, to be faster.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "sabotage-reads-alone-slow": {
      fails: "The primary reads alone, and is taken for dead",
      story: {
        id: "split-brain",
        title: "The old primary lives on: split brain",
        why: "It was only slow, and does not know that it was replaced. It answers with what is old.",
        end: "Two believe that they are the primary. c2 reads v0, although v1 is written.",
        rule: "Ask the backup also before a read is answered. It refuses a primary that was replaced.",
        troubles: ["There are two leaders: split brain", "A read shows old data"],
      },
    },
    "sabotage-promoted-without-state": {
      fails: "A server that was not given the state takes over",
      story: {
        id: "empty-server",
        title: "An empty server takes over: all is gone",
        why: "It has come back, and was not yet given the data. Then the primary is taken for dead.",
        end: "s2 is the primary, and begins anew with v0.",
        rule: "Only a server that has the state may take over. It is better to wait than to begin anew.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "sabotage-one-backup-is-enough": {
      fails: "The primary answers when one of two backups has the write",
      story: {
        id: "wrong-backup",
        title: "The wrong backup takes over",
        why: "The primary has answered when one of two backups had the write. The other one takes over.",
        end: "s2 is the primary, and has never heard of v1.",
        rule: "Wait for all backups. Or choose a new primary that has everything, as [Raft](replication/raft) does.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "sabotage-answers-early-slow": { fails: "The primary answers before its backup knows, and is taken for dead" },
    "sabotage-reads-alone-stopped": { fails: "The primary reads alone, and stops" },
    "sabotage-gap-taken": { fails: "A backup takes a request without those before it" },
    "sabotage-not-fenced": { fails: "A server goes on to help the old primary" },
    "sabotage-asks-once": { fails: "A client does not ask the new primary again" },
  },
  next: {
    "replication/failover": "the same in products, and how five of them got it wrong",
    "replication/chain-replication": "the same, with less to send for each server",
    "replication/heartbeat": "how to find out which server is dead",
  },
}
