/**
 * The specification page of chain replication.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { nameOf, SERVICE_STATE, serviceNarration, serviceStyle, valueOf } from "../service-narration.ts"
import { isSent, onlyIf } from "../step-effects.ts"

/** The summary and failure scenarios of chain replication. */
export const chainReplicationPage: ProtocolPage = {
  group: "replication",
  keywords: ["CRAQ", "head", "tail", "apportioned queries"],
  usedIn: "CORFU replicates log entries along chains, and DeepSeek's 3FS file system uses CRAQ.",
  purpose:
    "Chain replication keeps a storage service linearizable across server failures, while each server forwards updates to only one other.",
  idea:
    "Updates enter at the head and travel down the chain; the tail acknowledges them. With CRAQ, any server serves reads, and asks the tail which version is committed if it has updates in flight.",
  surprise: "A tail that is wrongly suspected keeps serving reads, and they are stale.",
  promises:
    "The service is linearizable, and retried updates execute once. No acknowledged write is lost while one server that has the state stays up.",
  assumes:
    "The failure detector is perfect, unless reads also travel down the chain. The view service that configures the chain restarts after a crash.",
  doesNotPromise:
    "Update latency grows with the length of the chain. The state is in memory, so it is lost if every server that has it fails. A wrongly suspected server counts as failed until it has rejoined.",
  costs:
    "With n servers, an update takes 2n messages and n + 1 message delays. A read takes 2 messages, or 4 while an update is in flight.",
  good: {
    configuration: "restarts-3",
    title: "A write through three servers, without failures",
    reaches: ({ history }) => history.c1?.completed.length === 1,
  },
  lanes: (all) => {
    const servers = all.filter((process) => process.startsWith("s"))
    const [first = "", ...clients] = all.filter((process) => process.startsWith("c"))
    return ["views", first, ...servers, ...clients]
  },
  look: serviceStyle((s, server) => valueOf(s, server) !== "v0"),
  looks: { waits: "waiting for a response", done: "has the new value" },
  state: SERVICE_STATE,
  words: {
    ...serviceNarration("head"),
    Request: onlyIf((step) => isSent(step, "VersionQuery", "Update", "Response"), (event) => {
      const { after, message: { operation }, process } = event
      if (isSent(event, "VersionQuery")) return `${process} asks the tail for the committed version.`
      if (operation._tag === "Read") return `${process} reads ${valueOf(after, process)} and responds.`
      return `${process} receives ${nameOf(operation)} and ${isSent(event, "Update") ? "forwards it" : "responds"}.`
    }),
    Update: onlyIf((step) => isSent(step, "Update", "Response"), (event) => {
      const { message: { update: { operation } }, process } = event
      return `${process} receives ${nameOf(operation)} and ${isSent(event, "Response") ? "responds" : "forwards it"}.`
    }),
    Acknowledge: ({ after, before, from, process }) =>
      after.state[process].count > before.state[process].count
        ? `${process} learns that the tail has the update.`
        : `${process} receives an old acknowledgement from ${from}.`,
    History: ({ process }) => `${process} receives the state.`,
    VersionQuery: ({ process }) => `${process} reports the committed version.`,
    Version: ({ process }) => `${process} responds with that version.`,
  },
  claims: {
    keepsAcknowledged: "no acknowledged update is lost",
    linearizable: "the history is linearizable",
    mayAnswerAll: "all requests can complete",
    updatePropagation: "each server has every update of its successors",
    nobodyWaits: "no client is waiting in a terminal state",
    answers: "every request eventually completes",
  },
  configurations: {
    "only-slow": {
      story: {
        id: "only-slow",
        title: "A wrongly suspected server serves a stale read",
        why: "The server is only slow, and does not know that it has been removed from the chain.",
        end: "The write of v1 was acknowledged to c1, but c2 then reads v0.",
        helps:
          "Send reads down the chain too, or confirm each read as [primary-backup replication](replication/primary-backup) does.",
        troubles: ["Stale reads", "Split brain: two leaders"],
      },
    },
    "sabotage-head-answers": {
      story: {
        id: "head-answers",
        title: "An acknowledged write is not visible at the tail",
        why: "The head acknowledged the write to save latency. The write has not reached the tail yet.",
        end: "The write of v1 was acknowledged to c1, but c2 then reads v0.",
        rule: "Only the tail acknowledges an update, because then every server has it.",
        troubles: ["Stale reads"],
      },
    },
    "sabotage-dirty-read": {
      story: {
        id: "new-then-old",
        title: "A dirty read is followed by an older value",
        why: "The head returns an update that is still in flight. A later read at the tail does not see it.",
        end: "c3 has read v1, and c2 then reads v0.",
        rule: "While an update is in flight, ask the tail which version is committed.",
        troubles: ["Stale reads"],
      },
    },
    "sabotage-nothing-sent-again": {
      story: {
        id: "lost-in-the-middle",
        title: "A middle server fails and a client waits forever",
        why: "The updates that it had not forwarded are lost, and its successor accepts nothing after the gap.",
        end: "No step is possible, and c1 has no response.",
        rule: "Keep each forwarded update until the tail acknowledges it, and resend it to a new successor.",
        troubles: ["Deadlock or blocking"],
      },
    },
  },
  next: {
    "replication/primary-backup": "lower latency, and safe under wrong suspicions",
    "replication/heartbeat": "how failures are detected",
  },
}
