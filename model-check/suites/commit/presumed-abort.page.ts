/**
 * The text of the specification page for presumed abort.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { isSent } from "../step-effects.ts"
import {
  aroundCoordinator,
  called,
  coordinatedWords,
  COORDINATOR,
  subject,
  transactionStyle,
} from "../transaction-style.ts"

const decided = (s: any, process: string): string => {
  if (process !== COORDINATOR) return s.decision[process]
  const { commitRecord, phase } = s.state.coordinator
  return commitRecord !== null ? "committed" : phase === "forgotten" ? "aborted" : "none"
}

const RECORDS = { prepareRecord: "prepare", commitRecord: "commit", abortRecord: "abort", endRecord: "end" }

/** Narrates the receipt of a vote, and the commit if one follows. */
const narrateVote = (text: string) => ({ after, before }: { readonly after: any; readonly before: any }): string =>
  decided(after, COORDINATOR) === "committed" && decided(before, COORDINATOR) !== "committed"
    ? `${text} It commits.`
    : text

/** The page of presumed abort. */
export const presumedAbortPage: ProtocolPage = {
  group: "commit",
  keywords: ["read-only optimisation", "R*"],
  purpose:
    "Presumed abort is the optimisation of two-phase commit that saves forced log writes and acknowledgements, and lets processes forget finished transactions.",
  idea:
    "It adds one rule to two-phase commit: if a participant asks about a transaction that is not in the log, the coordinator answers that it aborted.",
  surprise: "A coordinator with no record of a transaction can safely answer that it aborted.",
  promises:
    "No process commits while another aborts, and a decision is irrevocable. Every process eventually forgets the transaction.",
  assumes:
    "Forced log records survive a crash. Messages may be lost, delayed or duplicated, and any process may crash.",
  doesNotPromise: "As in two-phase commit, a participant that voted yes blocks while the coordinator is down.",
  costs:
    "A commit takes 4 messages per updating participant and 2 per read-only participant. An abort forces only the votes to disk.",
  good: {
    configuration: "nothing-fails-2",
    title: "A run without failures: every process forgets the transaction",
    reaches: (s) =>
      s.decision.p1 === "committed" && s.decision.p2 === "committed" && s.state.coordinator.phase === "forgotten",
  },
  lanes: aroundCoordinator,
  look: (s, process) => transactionStyle(decided(s, process), s.vote[process] === "yes"),
  looks: { waits: "uncertain, holds its locks", done: "committed", undone: "aborted" },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    records: (s, process) =>
      Object.entries(RECORDS).flatMap(([record, name]) => s.state[process][record] ? [name] : []).join(", ") || "none",
    decision: decided,
  },
  labels: { DecisionRequest: "Decision?", ReadOnly: "Read-only" },
  words: {
    ...coordinatedWords,
    vote: ({ args: { vote }, process }) =>
      vote === "yes"
        ? `${process} votes yes, and is now uncertain.`
        : vote === "no"
        ? `${process} votes no, and aborts.`
        : `${process} is read-only, and is done.`,
    open: ({ process }) => `${subject(process)} opens the transaction.`,
    forget: ({ process }) => `${subject(process)} erases its records.`,
    Yes: (event) => narrateVote(`The coordinator receives a yes from ${event.from}.`)(event),
    ReadOnly: (event) => narrateVote(`The coordinator learns that ${event.from} is read-only.`)(event),
    No: ({ from }) => `The coordinator receives a no from ${from}, and aborts.`,
    Commit: (step) => {
      const { before, process } = step
      return decided(before, process) === "committed"
        ? `${process} acknowledges the commit again.`
        : `${process} commits${isSent(step, "Ack") ? " and acknowledges" : ""}.`
    },
    Abort: ({ process }) => `${process} aborts.`,
    Ack: ({ after, from }) =>
      after.state.coordinator.phase === "forgotten"
        ? "The coordinator forgets the transaction."
        : `The coordinator receives the ack from ${from}.`,
    DecisionRequest: (step) => {
      const { phase } = step.after.state.coordinator
      const responds = phase === "forgotten" ? "has no record" : "responds"
      if (isSent(step, "Commit")) return `The coordinator ${responds}: committed.`
      if (isSent(step, "Abort")) return `The coordinator ${responds}: aborted.`
      return phase === "voting" ? "Nothing is decided yet." : undefined
    },
    timeout: (step) => {
      const { after, before, process } = step
      if (process === COORDINATOR) {
        return decided(before, process) === "committed"
          ? `The coordinator ${isSent(step, "Commit") ? "resends the commit" : "times out"}.`
          : "The coordinator times out on a vote, and aborts."
      }
      if (decided(after, process) === "aborted") return `${process} times out and aborts.`
      return after.state[process].patience === 0 && before.state[process].patience === 0
        ? `${process} has no retries left.`
        : `${process} times out${isSent(step, "DecisionRequest") ? " and requests the decision" : ""}.`
    },
    loseUnforced: ({ args }) => `The unforced records of ${called(args["write"].process)} are lost.`,
    crash: ({ process }) => `${subject(process)} crashes.`,
    restart: (step) => {
      const { after, process } = step
      return process !== COORDINATOR
        ? `${process} restarts and reads its log.`
        : decided(after, process) === "committed"
        ? `The coordinator restarts and ${isSent(step, "Commit") ? "resends the" : "finds its"} commit.`
        : "The coordinator restarts and finds no record."
    },
  },
  claims: {
    agreement: "all participants reach the same decision",
    validity: "commit only if all vote yes",
    stability: "a decision is irrevocable",
    truthful: "the client never receives a wrong decision",
    votedWhenAsked: "vote only when asked",
    abortsForCause: "abort only after a no vote or a failure",
    nonBlocking: "every live participant decides, unless it is read-only",
    terminates: "every participant eventually decides",
    allForget: "every process forgets the transaction",
    forgets: "every process eventually forgets the transaction",
    nobodyCanAsk: "a commit is remembered while a participant can query it",
    commitsAreForgotten: "a commit is forgotten",
    nobodyGivesUp: "a commit is retransmitted until acknowledged",
    erasesOnlyDecided: "a participant erases only what it has decided",
    allErase: "every process eventually erases its records",
    onlyUpdatesCommit: "a read-only participant skips the second phase",
    nobodyElseVotes: "only the intended participants vote",
  },
  formulas: {
    agreement: "∀ p, q : ¬(decision[p] = committed ∧ decision[q] = aborted ∧ vote[q] ≠ readOnly)",
    validity: "∀ p, q : decision[p] = committed ⇒ vote[q] ∈ {yes, readOnly}",
    truthful:
      "¬({committed, aborted} ⊆ replies) ∧ ∀ p : (decision[p] = committed ⇒ aborted ∉ replies) ∧ (decision[p] = aborted ∧ vote[p] ≠ readOnly ⇒ committed ∉ replies)",
    nonBlocking: "¬ENABLED Next ⇒ ∀ p : decision[p] ≠ none ∨ status[p] ≠ up ∨ vote[p] = readOnly",
    terminates: "∀ p : ◇ (decision[p] ≠ none ∨ status[p] = stopped ∨ vote[p] = readOnly)",
  },
  configurations: {
    "sabotage-one-ack-missing": {
      story: {
        id: "forgets-too-early",
        title: "The coordinator forgets a commit too early",
        why:
          "With no record, the coordinator answers “aborted”. It must therefore remember a commit until every participant has acknowledged it.",
        end: "p1 will request the decision and receive “aborted”, but p2 has committed.",
        rule: "Forget a commit only after all participants have acknowledged it.",
        troubles: ["Partially committed transaction"],
      },
    },
    "sabotage-unforced-commit": {
      story: {
        id: "not-forced",
        title: "An unforced commit record breaks atomicity",
        why: "The coordinator announces the commit before the record is on disk, and then crashes.",
        end: "p1 has committed, and p2 has aborted.",
        rule: "Force the commit record to disk before announcing it.",
        troubles: ["Partially committed transaction"],
      },
    },
    "blocked-2": {
      story: {
        id: "coordinator-dies",
        title: "The coordinator crashes, and a participant blocks",
        why: "p2 voted yes, so it may not decide alone, and its requests get no response.",
        end: "p2 waits forever, holding its locks.",
        helps: "Restart the coordinator, or use [Paxos Commit](commit/paxos-commit), which makes progress without it.",
        troubles: ["Deadlock or blocking"],
      },
    },
  },
  next: {
    "commit/two-phase-commit": "the basic protocol, which never forgets",
    "commit/paxos-commit": "makes progress when the coordinator crashes",
  },
}
