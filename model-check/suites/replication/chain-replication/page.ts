/**
 * What the page of chain replication says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { isSent, SERVICE_STATE, serviceLook, serviceWords, valueOf } from "../../service-telling.ts"

/** The page of chain replication. */
export const chainReplicationPage: ProtocolPage = {
  group: "replication",
  purpose: "A service goes on when its servers fail, and no server has to send to all others.",
  idea:
    "The servers stand in a row. The first one takes an update, each passes it on, and the last one answers. What the last one has, all have.",
  surprise: "If the last server is only slow, and not dead, it still answers with old data.",
  promises:
    "Clients see one server that does one thing after the other. What was acknowledged is not lost while one server with the state is up.",
  assumes:
    "A server taken for dead is dead, unless reads go down the chain too. A view service says which servers are in the chain, and never fails.",
  doesNotPromise:
    "Quick updates: each passes through all servers. Nor anything when all servers with the state have failed: it is in memory.",
  costs:
    "With n servers: 2n messages for an update. The client waits for n + 1 of them. A read takes 2, or 4 while an update is on its way.",
  good: {
    configuration: "restarts-3",
    title: "When nothing fails, with three servers",
    reaches: ({ history }) => history.c1?.completed.length === 1,
  },
  lanes: (all) => {
    const servers = all.filter((process) => process.startsWith("s"))
    const [first = "", ...clients] = all.filter((process) => process.startsWith("c"))
    return ["views", first, ...servers, ...clients]
  },
  look: serviceLook((s, server) => valueOf(s, server) !== "v0"),
  looks: { waits: "waits for an answer", done: "has the new value" },
  state: SERVICE_STATE,
  words: {
    ...serviceWords("head"),
    Request: (happening) => {
      const { after, message: { operation }, process } = happening
      if (isSent(happening, "VersionQuery")) return `${process} asks the tail how much that has.`
      if (operation._tag === "Read") return `${process} reads ${valueOf(after, process)}, and answers.`
      return `${process} takes ${operation.value}, and ${isSent(happening, "Update") ? "passes it on" : "answers"}.`
    },
    Update: (happening) => {
      const { message: { update: { operation } }, process } = happening
      const what = operation._tag === "Write" ? operation.value : "the read"
      return `${process} has ${what}, and ${isSent(happening, "Response") ? "answers" : "passes it on"}.`
    },
    Acknowledge: ({ after, before, from, process }) =>
      after.state[process].count > before.state[process].count
        ? `${process} knows that all have it.`
        : `${process} hears that ${from} has nothing new.`,
    History: ({ process }) => `${process} is given the state.`,
    VersionQuery: ({ process }) => `${process} says how much it has.`,
    Version: ({ process }) => `${process} answers with that much.`,
  },
  claims: {
    linearizable: "clients see one server",
    mayAnswerAll: "all can be answered",
    updatePropagation: "a server nearer to the head has more",
    nobodyWaits: "no client waits in vain",
    answers: "everybody is answered in the end",
  },
  configurations: {
    "in-any-order": { fails: "Messages come in any order" },
    "reads-anywhere": { fails: "Clients read from all three servers" },
    stops: { fails: "A server stops for ever" },
    "reads-anywhere-stops": { fails: "Clients read from both servers, and one stops for ever" },
    restarts: { fails: "A server restarts, and has lost its state" },
    joins: { fails: "A server joins the chain" },
    "idle-and-restarts": { fails: "Two restarts, and no client asks for anything" },
    "idle-and-slow": { fails: "Two wrong suspicions, and no client asks for anything" },
    "restarts-3": { fails: "The same, with three servers" },
    "restarts-read": { fails: "A server restarts, and a client reads" },
    "only-slow-writes": { fails: "A server is taken for dead, and no client reads" },
    "only-slow-ordered-reads": { fails: "A server is taken for dead, and reads go down the chain" },
    "only-slow-in-any-order": { fails: "The same, and messages come in any order" },
    "only-slow": {
      fails: "A server is slow, and taken for dead",
      story: {
        id: "only-slow",
        title: "A server taken for dead gives old data",
        why: "It is only slow, and does not know that the others go on without it.",
        end: "c1 was told that v1 is written. Now c2 reads v0.",
        helps:
          "Let reads go down the chain too. Or ask before each read, as in [primary-backup replication](replication/primary-backup).",
        troubles: ["A read shows old data", "There are two leaders: split brain"],
      },
    },
    "sabotage-head-answers": {
      fails: "The head answers, and not the tail",
      story: {
        id: "head-answers",
        title: "A write is acknowledged, but cannot be read",
        why: "The first server has answered, to be quick. The last one does not have the write yet.",
        end: "c1 was told that v1 is written. Now c2 reads v0.",
        rule: "Only the last server may answer: then all have it.",
        troubles: ["A read shows old data"],
      },
    },
    "sabotage-dirty-read": {
      fails: "A server answers with what has not reached the tail",
      story: {
        id: "new-then-old",
        title: "One client reads new data, the next old",
        why: "The first server answers with what is still on its way. The last one does not have it yet.",
        end: "c3 has read v1, and after that c2 reads v0.",
        rule: "While an update is on its way, ask the last server how much it has.",
        troubles: ["A read shows old data"],
      },
    },
    "sabotage-nothing-sent-again": {
      fails: "After a failure in the middle, nothing is sent again",
      story: {
        id: "lost-in-the-middle",
        title: "The middle one dies, and a client waits",
        why: "What it had not passed on is missing. The server behind it takes nothing until that comes.",
        end: "Nothing more can happen, and c1 has no answer.",
        rule:
          "Remember what you have sent until the last server has it. Send it again when a new server comes after you.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "sabotage-gap-taken": { fails: "A server takes an update without the one before it" },
    "sabotage-serves-without-history": { fails: "A new tail answers before it has the state" },
    "sabotage-history-without-sent": { fails: "A new tail is given only a part of the state" },
    "sabotage-not-fenced": { fails: "A server takes an update of an earlier view" },
    "sabotage-asks-once": { fails: "A client does not ask the new head again" },
  },
  next: {
    "replication/primary-backup": "shorter ways, and a slow server does no harm",
    "replication/heartbeat": "how to find out which server is dead",
  },
}
