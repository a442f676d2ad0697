/**
 * The specification page of Raft's reads.
 *
 * @module
 */
import { Struct } from "effect"
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { isChanged, isSent, onlyIf } from "../step-effects.ts"
import { isAppended, raftClusterPage, tallyWithSender } from "./raft-cluster.page.ts"

const shared = Struct.omit(raftClusterPage, ["departures", "explorer", "proved"])

/** The page of the reads of Raft. */
export const raftReadsPage: ProtocolPage = {
  ...shared,
  keywords: ["ReadIndex", "leader lease", "lease read", "stale read"],
  usedIn: "etcd serves linearizable reads with ReadIndex; TiKV uses leader leases.",
  purpose: "ReadIndex and leader leases let a Raft leader serve linearizable reads without appending them to its log.",
  idea:
    "A leader is elected for one *term*, a numbered period, and may not know that a later one has started. With ReadIndex, a majority confirms the leader before it answers a read. With a lease, the majority also refuses to elect another leader for a fixed time.",
  surprise: "A leader with a slow clock can trust its lease after it has been replaced.",
  promises:
    "Reads are linearizable: each reflects every write that completed before it started. With ReadIndex, this holds however wrong the clocks are.",
  assumes:
    "The assumptions of Raft apply. A lease must also end before the election timeout on every clock, which needs a bound on their drift. A restarted server votes only after a whole election timeout.",
  doesNotPromise: "Lease reads can be stale if the leader's clock is slower than the bound allows.",
  costs: "With n servers, a ReadIndex read takes 2n messages and no disk write. A lease read takes 2 messages.",
  whyItWorks: [
    `A read is correct if the leader has applied every write that completed before the read started. A leader knows the
    writes of earlier terms to be committed once it has committed an entry of its own ([[readsAreCurrent]]), so it
    [must wait for that](bug:sabotage-reads-early).`,
    `Writes of a later term need a later leader, which a majority must have
    elected. If a majority confirms the leader's term after the read has arrived, there was no such leader when the read
    started ([[linearizable]]). A leader that [skips this round](bug:sabotage-reads-alone) can return a stale value.`,
    `With a lease, a follower that confirms also refuses to vote for a whole election timeout ([[promisesWhatItConfirms]],
    [[keepsItsPromise]]), [even across a restart](bug:sabotage-lease-forgotten). The leader starts its shorter timer
    [before it asks](bug:sabotage-confirmed-late), so no later leader exists while that timer runs ([[leaseIsExclusive]]),
    unless [the clocks drift too far](bug:clocks-apart-read).`,
  ],
  arrows: {
    ...shared.arrows,
    Confirm: ({ asked, term }) => `term: ${term}, asked: ${asked}`,
    Confirmed: ({ asked, term }) => `term: ${term}, asked: ${asked}`,
  },
  good: { configuration: "lease", title: "A majority grants a lease, and the leader answers", reaches: "mayAnswerAll" },
  words: {
    ...raftClusterPage.words,
    ask: ({ args, process }) =>
      args["operation"]._tag === "Read" ? `${process} starts a read.` : `${process} starts a write.`,
    Request: (step) => {
      const { from, process } = step
      if (isAppended(step)) return `${process} appends the write of ${from} to its log.`
      if (isSent(step, "Confirm")) return `${process} asks its followers to confirm its leadership.`
      return isSent(step, "Response") ? `${process} answers ${from} immediately.` : undefined
    },
    Confirm: (step) => {
      const { after, from, message, process } = step
      return message.term < after.state[process].currentTerm
        ? `${process} ignores the outdated term of ${from}.`
        : isSent(step, "Confirmed")
        ? `${process} confirms that ${from} is the leader.`
        : undefined
    },
    Confirmed: (step) => {
      const { after, before, from, process } = step
      const { confirmed = [], lease } = before.state[process].role
      const confirmations = `${process} has ${tallyWithSender(step, confirmed)} confirmations`
      const answers = isSent(step, "Response")
      if (after.state[process].role.lease === "held" && lease !== "held") {
        return `${confirmations}${answers ? ", answers" : ""}, and holds a lease.`
      }
      return answers ? `${confirmations}, and answers.` : `${process} receives the confirmation of ${from}.`
    },
    Response: onlyIf(
      isChanged,
      ({ message, process }) =>
        message.result._tag === "ReadOk"
          ? `${process} reads ${message.result.value}.`
          : `The write of ${process} completes.`,
    ),
    tick: "Time passes.",
  },
  claims: {
    linearizable: "a read reflects every write that completed before it started",
    leaseIsExclusive: "while a server holds a lease, no later term has a leader",
    achievesWhileLed: "a leader is elected, and answers every request",
    oldestReadAnswered: "later reads do not starve an earlier one",
    keepsItsPromise: "a follower that has granted a lease grants no vote",
    promisesWhatItConfirms: "with leases, a follower that confirms its leader withholds votes for a whole timeout",
  },
  configurations: {
    "clocks-apart-read": {
      story: {
        id: "slow-clock",
        title: "A slow clock causes a stale read",
        why:
          "The followers' timers have expired, and they elect a new leader. On the old leader's clock, its lease is still valid.",
        end: "The old leader returns the value from before the latest write.",
        rule: "The lease must end before the election timeout, even on the slowest clock.",
        troubles: ["Stale reads"],
      },
    },
    "sabotage-reads-alone": {
      story: {
        id: "reads-alone",
        title: "An unconfirmed leader serves a stale read",
        why: "The leader may not know yet which entries are committed, or may have been deposed without knowing it.",
        end: "A client reads a value that was overwritten before its read started.",
        rule: "Have a majority confirm the leader before it answers a read.",
        troubles: ["Stale reads"],
      },
    },
  },
  next: { "replication/raft-cluster": "leader election and log replication" },
}
