/**
 * What the page of presumed abort says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { called, COORDINATOR, transactionLook } from "../../transaction-look.ts"

const decided = (s: any, process: string): string => {
  if (process !== COORDINATOR) return s.decision[process]
  const { commitRecord, phase } = s.state.coordinator
  return commitRecord !== null ? "committed" : phase === "forgotten" ? "aborted" : "none"
}

const RECORDS = { prepareRecord: "prepare", commitRecord: "commit", abortRecord: "abort", endRecord: "end" }

/** The coordinator has a vote, and perhaps all. */
const counted = (told: string) => ({ after, before }: { readonly after: any; readonly before: any }): string =>
  decided(after, COORDINATOR) === decided(before, COORDINATOR) ? told : "No vote is missing. The coordinator commits."

/** The page of presumed abort. */
export const presumedAbortPage: ProtocolPage = {
  group: "commit",
  purpose: "Several databases commit one transaction or none does. No process remembers it for longer than necessary.",
  idea:
    "It is two-phase commit with one rule more. If a participant asks about a transaction without a record, the coordinator answers that it was aborted.",
  surprise: "A coordinator that finds no record of a transaction may say that it was aborted.",
  promises:
    "No process commits while another aborts, and a decision is never taken back. In the end, every process has forgotten the transaction.",
  assumes:
    "What is forced to the disk survives a crash. Messages may be lost, late or repeated, and everybody may crash.",
  doesNotPromise:
    "That any participant decides while the coordinator is down. A participant that has voted yes must wait, as in two-phase commit.",
  costs:
    "A commit takes 4 messages for each participant that writes, and 2 for one that only reads. An abort forces nothing to the disk but the votes.",
  good: {
    configuration: "nothing-fails-2",
    title: "When nothing fails: in the end, all is forgotten",
    reaches: (s) =>
      s.decision.p1 === "committed" && s.decision.p2 === "committed" && s.state.coordinator.phase === "forgotten",
  },
  lanes: ([coordinator = "", first = "", ...others]) => [first, coordinator, ...others],
  look: (s, process) => transactionLook(decided(s, process), s.vote[process] === "yes"),
  looks: { waits: "must wait, holds its locks", done: "committed", undone: "aborted" },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    records: (s, process) =>
      Object.entries(RECORDS).flatMap(([record, name]) => s.state[process][record] ? [name] : []).join(", ") || "none",
    decision: decided,
  },
  labels: { DecisionRequest: "Decision?", ReadOnly: "Only read" },
  words: {
    start: "The coordinator asks all to vote.",
    vote: ({ args: { vote }, process }) =>
      vote === "yes"
        ? `${process} votes yes. Now it must wait.`
        : vote === "no"
        ? `${process} votes no, and aborts.`
        : `${process} has only read, and is done.`,
    open: ({ process }) => `${process === COORDINATOR ? "The coordinator" : process} opens the transaction.`,
    forget: ({ process }) => `${process === COORDINATOR ? "The coordinator" : process} erases its records.`,
    Prepare: ({ process }) => `${process} is asked.`,
    Yes: (happening) => counted(`The coordinator has the yes of ${happening.from}.`)(happening),
    ReadOnly: (happening) => counted(`The coordinator hears that ${happening.from} is done.`)(happening),
    No: ({ from }) => `The coordinator has the no of ${from}, and aborts.`,
    Commit: ({ before, process }) =>
      decided(before, process) === "committed"
        ? `${process} has committed, and says so again.`
        : `${process} commits, and says so.`,
    Abort: ({ process }) => `${process} aborts.`,
    Ack: ({ after, from }) =>
      after.state.coordinator.phase === "forgotten"
        ? "The coordinator forgets the transaction."
        : `The coordinator hears that ${from} has it.`,
    DecisionRequest: ({ after }) =>
      ({ voting: "Nothing is decided yet.", committing: "The coordinator says: committed." } as any)[
        after.state.coordinator.phase
      ] ??
        "The coordinator has no record: aborted.",
    timeout: ({ after, before, process }) => {
      if (process === COORDINATOR) {
        return decided(before, process) === "committed"
          ? "The coordinator tells it once more."
          : "The coordinator misses a vote, and aborts."
      }
      if (decided(after, process) === "aborted") return `${process} has waited long, and aborts.`
      return after.state[process].patience === 0 && before.state[process].patience === 0
        ? `${process} asks no more.`
        : `${process} has waited long, and asks.`
    },
    lose: ({ message, process }) => `“${message._tag}” to ${called(process)} is lost.`,
    loseUnforced: ({ args }) => `What ${called(args["write"].process)} had not forced is lost.`,
    stop: ({ process }) => `${process === COORDINATOR ? "The coordinator" : process} stops for ever.`,
    crash: ({ process }) => `${process === COORDINATOR ? "The coordinator" : process} crashes.`,
    restart: ({ after, process }) =>
      process !== COORDINATOR
        ? `${process} is back, and reads its records.`
        : decided(after, process) === "committed"
        ? "It is back, and tells the commit once more."
        : "It is back, and finds no record.",
  },
  claims: {
    agreement: "all decide alike",
    validity: "commit only if all vote yes",
    stability: "a decision is never taken back",
    truthful: "the client never hears a wrong decision",
    votedWhenAsked: "vote only when asked",
    abortsForCause: "abort only for a reason",
    nonBlocking: "everybody decides",
    terminates: "everybody decides in the end",
    allForget: "everybody forgets",
    forgets: "everybody forgets in the end",
    nobodyCanAsk: "a commit is remembered while a participant may ask",
    commitsAreForgotten: "a commit is forgotten",
    nobodyGivesUp: "the commit is repeated until all have it",
    erasesOnlyDecided: "a participant erases only what it has decided",
    allErase: "every process eventually erases its records",
    onlyUpdatesCommit: "a participant that only reads is done after its vote",
  },
  configurations: {
    "nothing-fails-2": { fails: "Nothing" },
    "nothing-fails-3": { fails: "Nothing" },
    "impatient-2": { fails: "Timers fire too early" },
    "impatient-3": { fails: "Timers fire too early" },
    "all-recover-2": { fails: "Any number of crashes; messages late or repeated" },
    "no-crash-2": { fails: "Messages are late or repeated" },
    "no-crash-3": { fails: "Messages are late or repeated" },
    "two-crashes-2": { fails: "Two crashes; messages late or repeated" },
    "crash-3": { fails: "One crash; messages late or repeated" },
    "nobody-asks-2": { fails: "One crash, and no participant asks" },
    "loses-2": { fails: "A message is lost" },
    "asks-2": { fails: "Two messages are lost, and participants that wait ask" },
    "announces-2": { fails: "Two messages are lost, and the coordinator repeats the commit" },
    "ends-2": { fails: "The coordinator crashes, and comes back" },
    "ends-lossy-1": { fails: "The same, and messages are lost again and again" },
    "fifo-2": { fails: "One crash, one message lost; messages stay in order" },
    "participant-stops-2": { fails: "A participant stops for ever" },
    "coordinator-stops-2": { fails: "The coordinator stops for ever" },
    "erases-2": { fails: "One crash; messages arrive after the records are erased" },
    "erases-lossy-1": { fails: "The same with two crashes, and any number of lost messages" },
    "sabotage-one-ack-missing": {
      story: {
        id: "forgets-too-early",
        title: "The coordinator forgets a commit too early",
        why: "Without a record it says: aborted. So it must remember a commit until everybody has it.",
        end: "p1 will ask, and hear that it was aborted. But p2 has committed.",
        rule: "Forget a commit only when all have said that they have it.",
        troubles: ["Half of a transaction has happened"],
      },
    },
    "sabotage-unforced-commit": {
      story: {
        id: "not-forced",
        title: "A record is lost, and the data disagree",
        why: "The coordinator tells the commit before the record is safe on its disk. Then it crashes.",
        end: "p1 has committed, and p2 has aborted.",
        rule: "Force the commit record to the disk. Only then tell anybody.",
        troubles: ["Half of a transaction has happened"],
      },
    },
    "blocked-2": {
      fails: "The coordinator stops for ever",
      story: {
        id: "coordinator-dies",
        title: "The coordinator dies, and a participant waits",
        why: "p2 has voted yes, so it may not decide alone. Its questions get no answer.",
        end: "p2 waits for ever, and holds its locks.",
        helps: "Start the coordinator again. Or use [Paxos Commit](commit/paxos-commit), which goes on without it.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "blocked-forever-2": { fails: "The coordinator stops, and they ask again and again" },
    "never-heard-1": { fails: "The coordinator is always down when a question comes" },
    "too-few-announcements-2": { fails: "The commit is sent once more, and lost again" },
  },
  next: {
    "commit/two-phase-commit": "the same without forgetting",
    "commit/paxos-commit": "goes on when the coordinator dies",
  },
}
