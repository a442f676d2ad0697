/**
 * What the page of the reads of Raft says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { raftClusterPage } from "../raft-cluster/page.ts"

/** The page of the reads of Raft. */
export const raftReadsPage: ProtocolPage = {
  ...raftClusterPage,
  purpose: "Read from a replicated service without writing to its log, and never see an old value.",
  idea:
    "A leader asks a majority whether it still leads, and then answers. Or a majority promises to elect no other server for a while.",
  surprise: "A leader that is sure to lead may have been replaced: its clock is slow.",
  promises:
    "A client reads all that was written before it asked, if the leader asks a majority. This holds however wrong clocks are.",
  assumes: "With a lease, clocks run apart no further than is known, and a server keeps its promise after a crash.",
  doesNotPromise: "That a lease is safe on a machine whose clock is far too slow.",
  costs: "A read takes 2n messages and writes nothing to disk. With a lease, it takes 2 messages.",
  good: { configuration: "lease", title: "A majority promises, and the leader answers", reaches: "mayAnswerAll" },
  words: {
    ...raftClusterPage.words,
    ask: ({ args, process }) =>
      args["operation"]._tag === "Read" ? `${process} wants to read.` : `${process} wants to write.`,
    Request: ({ after, before, from, process }) => {
      if (after.state[process].log.length > before.state[process].log.length) {
        return `${process} takes the write of ${from} into its log.`
      }
      return after.state[process].role.asked > (before.state[process].role.asked ?? 0)
        ? `${process} asks whether it still leads.`
        : `${process} answers ${from} at once.`
    },
    Confirm: ({ after, from, message, process }) =>
      message.term < after.state[process].currentTerm
        ? `${process} knows a newer leader than ${from}.`
        : `${process} knows no other leader than ${from}.`,
    Confirmed: ({ after, before, from, process }) =>
      after.state[process].role.lease === "held" && before.state[process].role.lease !== "held"
        ? `${process} has a majority, answers, and has a lease.`
        : `${process} is confirmed by ${from}.`,
    Response: ({ message, process }) =>
      message.result._tag === "ReadOk" ? `${process} reads ${message.result.value}.` : `${process} has written.`,
    timeout: ({ after, before, process, timer }) => {
      if (timer === "lease") return `The lease of ${process} is over.`
      return after.state[process].currentTerm > before.state[process].currentTerm
        ? `${process} hears no leader, and wants to lead term ${after.state[process].currentTerm}.`
        : `${process} hears no leader, and may vote for another.`
    },
    tick: "Time passes, and some clocks are faster.",
  },
  claims: {
    linearizable: "a client reads the last write",
    leaseIsExclusive: "while a server has a lease, no other leads",
  },
  configurations: {
    "asks-each-time": { fails: "Nothing, and clients ask side by side" },
    "asks-once-in-a-while": { fails: "Nothing, and the leader has a lease" },
    alone: { fails: "There is one server" },
    "two-readers": { fails: "Nothing, and two clients read at once" },
    "takes-over": { fails: "One of two servers takes over, messages in any order" },
    "leads-again": { fails: "A leader is replaced while a read waits, and leads again" },
    replaced: { fails: "A leader is replaced, does not know, and is asked to read" },
    "short-lease": { fails: "Nothing, and a lease lasts one tick" },
    loyal: { fails: "A server wants to lead while the other one has a lease" },
    asks: { fails: "Another server takes over" },
    lease: { fails: "Clocks run apart, as far as is known" },
    "lease-read": { fails: "Another server takes over when the lease is over" },
    "clocks-apart": { fails: "Clocks run apart further" },
    "clocks-apart-read": {
      fails: "The same, and a client reads",
      story: {
        id: "slow-clock",
        title: "A slow clock, and an old value",
        why: "For the others the promise is over, and they elect another leader. The old one believes in its lease.",
        end: "It answers with what was true before the last write.",
        rule: "Let the lease end before the promises, on the slowest clock too.",
        troubles: ["A read shows old data"],
      },
    },
    "sabotage-reads-alone": {
      story: {
        id: "reads-alone",
        title: "A leader asks nobody, and answers wrongly",
        why: "It may not know yet what is committed. Or another server leads by now, and it does not know.",
        end: "A client reads what was replaced before it asked.",
        rule: "Before you answer, ask a majority whether you still lead.",
        troubles: ["A read shows old data"],
      },
    },
  },
  next: { "replication/raft-cluster": "how leaders are elected, and what they write" },
}
