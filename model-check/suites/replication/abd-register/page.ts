/**
 * What the page of the ABD register says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { answerOf, saysWhatIsAsked } from "../../service-telling.ts"

const isClient = (process: string): boolean => /^c\d/.test(process)

/** The page of the ABD register. */
export const abdRegisterPage: ProtocolPage = {
  group: "replication",
  purpose: "Several servers keep one value, and need no leader. Each of them may fail.",
  idea:
    "Each value has a number. To write, a client stores its value at a majority. To read, it asks a majority, takes the latest value, and stores that too.",
  surprise: "To read, a client must write: otherwise a later reader may see an older value.",
  promises:
    "Clients see a single value, as if one server kept it that never fails. Clients need not know which server is dead, so they cannot be wrong about it.",
  assumes: "Servers remember their value in a crash. Nobody lies. Any two majorities have a server in common.",
  doesNotPromise:
    "An answer while a majority is down. Nor anything that depends on the value before, such as a lock or a counter: that takes consensus.",
  costs:
    "With n servers: 4n messages in 2 rounds, to read and to write. A client that writes alone needs only 1 round.",
  good: {
    configuration: "one-writer",
    title: "When nothing fails: a majority is enough",
    reaches: ({ history }) => history.c1?.completed.length === 1,
  },
  lanes: (all) => {
    const [first = "", ...clients] = all.filter(isClient)
    return [first, ...all.filter((process) => !isClient(process)), ...clients]
  },
  look: (s, process) =>
    isClient(process)
      ? s.phase[process]._tag === "Idle" ? "free" : "waits"
      : s.version[process].number > 0
      ? "done"
      : "free",
  looks: { waits: "waits for a majority", done: "has a new value" },
  state: {
    value: (s, process) => isClient(process) ? "–" : s.version[process].value,
    number: (s, process) => isClient(process) ? "–" : String(s.version[process].number),
    answer: (s, process) => isClient(process) ? answerOf(s, process) : "–",
  },
  words: {
    start: "All servers have v0.",
    ask: saysWhatIsAsked,
    Query: ({ after, process }) => `${process} says that it has ${after.version[process].value}.`,
    Queried: ({ after, before, from, message, process }) => {
      const [phase, { asked }] = [after.phase[process], before.phase[process]]
      if (phase._tag === "Querying") return `${process} hears that ${from} has ${message.version.value}.`
      if (phase._tag === "Idle") return `${process} has read ${answerOf(after, process)}.`
      return asked._tag === "Write"
        ? `${process} knows the last number, and writes.`
        : `${process} takes ${phase.answer.value}, and stores it.`
    },
    Store: ({ after, before, process }) => {
      const { number, value } = after.version[process]
      return number === before.version[process].number && value === before.version[process].value
        ? `${process} keeps ${value}.`
        : `${process} has ${value} now.`
    },
    Stored: ({ after, from, process }) => {
      if (after.phase[process]._tag !== "Idle") return `${process} knows that ${from} has it.`
      const answer = answerOf(after, process)
      return answer === "written" ? `${process} has written its value.` : `${process} has read ${answer}.`
    },
  },
  claims: {
    linearizable: "clients see one value",
    forward: "servers only go forward",
    oneValue: "each number has one value",
    answered: "everybody is answered in the end",
  },
  configurations: {
    "one-writer": { fails: "Nothing, and messages are slow" },
    duplicated: { fails: "Messages come again and again" },
    "reads-again": { fails: "A client reads twice" },
    "writes-again": { fails: "A client writes twice" },
    "two-readers": { fails: "Two clients read" },
    "two-readers-3": { fails: "Two clients read, with three servers" },
    "two-writers": { fails: "Two clients write" },
    "minority-stops": { fails: "One of three servers stops for ever" },
    "replica-crashes": { fails: "A server crashes, and comes back" },
    "writer-crashes": { fails: "A client crashes while it writes" },
    "reader-crashes": { fails: "A client crashes while it reads" },
    "reads-from-one": { fails: "A read asks one server, and a write needs all of them" },
    "writes-to-one": { fails: "A write needs one server, and a read all of them" },
    "sabotage-no-write-back": {
      fails: "A client reads, and does not store what it has read",
      story: {
        id: "new-then-old",
        title: "A client reads new data, then old data",
        why: "Only one server has the new value yet. The second time, the client asks the two others.",
        end: "c2 has read v1, and after that v0.",
        rule: "Before you return a value, store it at a majority. Then every later reader finds it.",
        troubles: ["A read shows old data"],
      },
    },
    "sabotage-one-answer": {
      fails: "One answer is enough",
      story: {
        id: "one-answer",
        title: "One answer is enough, and it is old",
        why: "The writer has asked one server, and the reader another one.",
        end: "v1 is written, and c2 reads v0.",
        rule: "Wait for a majority to write, and to read. Or for so many that both have a server in common.",
        troubles: ["A read shows old data", "Acknowledged writes are lost"],
      },
    },
    "sabotage-version-not-asked": {
      fails: "Two write, and do not ask for the last number",
      story: {
        id: "later-write-lost",
        title: "Two write, and the later write is lost",
        why: "Both give their value the number 1. Then their names decide, and not which write came later.",
        end: "c1 has written v1 after v2. But c3 reads v2.",
        rule: "Ask a majority for the last number before you write. Clocks that differ do the same harm.",
        troubles: ["Acknowledged writes are lost", "Updates are lost"],
      },
    },
    "majority-stops": {
      fails: "Two of three servers stop for ever",
      story: {
        id: "majority-stops",
        title: "Two of three are down, and writers wait",
        why: "One server is not enough: it cannot know what the others have.",
        end: "c1 waits for ever. But no client has a wrong answer.",
        helps: "Start one of them again: its value is on its disk.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "sabotage-version-forgotten": { fails: "A server forgets its value in a crash" },
    "sabotage-late-answer-counts": { fails: "Answers to an earlier question count" },
    "sabotage-older-version-taken": { fails: "A server takes an older value than it has" },
    "sabotage-older-version-taken-3": { fails: "The same, with three servers" },
    "sabotage-number-forgotten": { fails: "A writer forgets its last number in a crash" },
    "sabotage-operation-forgotten": { fails: "A client forgets in a crash how much it has asked" },
  },
  next: {
    "consensus/multi-paxos": "for all that a single value cannot do",
    "replication/primary-backup": "half as many messages, but a view service must notice which server is dead",
  },
}
