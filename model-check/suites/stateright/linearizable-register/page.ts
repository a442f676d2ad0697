/**
 * What the page of the ABD register among servers says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { REGISTER_WORDS, registerLanes, registerLook, registerState } from "../../register-telling.ts"

/** The page of the ABD register among servers. */
export const linearizableRegisterPage: ProtocolPage = {
  group: "specifications",
  purpose: "Several servers keep one value, and need no leader.",
  idea:
    "A client asks any server. That server asks the others what they have, takes the latest value, and tells it to them. Only then it answers.",
  surprise: "A server that only reads must tell the others what it has read.",
  promises: "Clients cannot tell the servers from a single one.",
  assumes: "No message is lost, and no server fails. Any two majorities have a server in common.",
  doesNotPromise: "Anything that depends on the value before, such as a lock: that takes consensus.",
  costs: "The server sends to all others twice, for each read and each write.",
  good: {
    configuration: "2-servers",
    title: "A client writes, with two servers",
    reaches: ({ history }) => history.c1?.completed.length === 1,
  },
  lanes: registerLanes,
  look: registerLook(({ known }) => known.sequencer.clock > 0),
  looks: { waits: "waits for an answer", done: "has a new value" },
  state: registerState(({ known }) => known.value),
  labels: { AckQuery: "Known", AckRecord: "Recorded" },
  words: {
    ...REGISTER_WORDS,
    Put: ({ message, process }) => `${process} is to write ${message.value}. It asks first.`,
    Get: ({ process }) => `${process} is to read. It asks first.`,
    Query: ({ after, process }) => `${process} says that it has ${after.state[process].known.value}.`,
    AckQuery: ({ after, from, process }) => {
      const { known, phase } = after.state[process]
      if (phase._tag !== "Phase2") return `${process} hears from ${from}.`
      return `${process} has a majority, and tells all: ${phase.read ?? known.value}.`
    },
    Record: ({ after, process }) => `${process} has ${after.state[process].known.value}.`,
    AckRecord: ({ after, from, process }) =>
      after.state[process].phase._tag === "Idle"
        ? `A majority has it, so ${process} answers.`
        : `${process} hears from ${from}.`,
  },
  claims: { linearizable: "clients see one server" },
  configurations: {
    "2-servers": { fails: "Two servers; messages come in any order" },
    "3-servers-in-order": { fails: "Three servers; messages stay in order" },
    "sabotage-answers-ignored": {
      fails: "A server does not listen to the others",
      story: {
        id: "does-not-listen",
        title: "A server asks, and does not listen",
        why: "s2 hears of the new value from s3, and answers with its own, which is old.",
        end: "c1 has written C1, and then it reads nothing.",
        rule: "Answer with the latest value that you hear of.",
      },
    },
  },
  next: {
    "replication/abd-register": "the same with crashes, where clients ask all servers themselves",
    "stateright/paxos-register": "the same by consensus",
  },
}
