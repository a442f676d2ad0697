/**
 * The text of the specification page for the ABD register among servers.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { REGISTER_WORDS, registerLanes, registerState, registerStyle } from "../register-narration.ts"

/** The page for the ABD register among servers. */
export const linearizableRegisterPage: ProtocolPage = {
  group: "specifications",
  purpose:
    "Stateright's example of the ABD algorithm: servers implement a linearizable register with quorums, and without a leader.",
  idea:
    "A client contacts any server. That server queries a majority, picks the latest value, and stores it on a majority before it responds.",
  surprise: "Even a read must write its value back to a majority.",
  promises: "The register is linearizable.",
  assumes: "No message is lost, and no server fails. Any two majorities intersect.",
  doesNotPromise: "It cannot support read-modify-write operations such as a lock, which need consensus.",
  costs: "Each read and each write takes two rounds of messages to all other servers.",
  good: {
    configuration: "2-servers",
    title: "A client writes, with two servers",
    reaches: ({ history }) => history.c1?.completed.length === 1,
  },
  lanes: registerLanes,
  look: registerStyle(({ known }) => known.sequencer.clock > 0),
  looks: { waits: "waits for a response", done: "has a new value" },
  state: registerState(({ known }) => known.value),
  labels: { AckQuery: "Known", AckRecord: "Recorded" },
  words: {
    ...REGISTER_WORDS,
    Put: ({ message, process }) => `${process} receives a write of ${message.value}, and queries its peers.`,
    Get: ({ process }) => `${process} receives a read, and queries its peers.`,
    Query: ({ after, process }) => `${process} reports ${after.state[process].known.value}.`,
    AckQuery: ({ after, from, process }) => {
      const { known, phase } = after.state[process]
      if (phase._tag !== "Phase2") return `${process} receives the value of ${from}.`
      return `${process} receives the value of ${from}, and sends ${phase.read ?? known.value} to all.`
    },
    Record: ({ after, process }) => `${process} has ${after.state[process].known.value}.`,
    AckRecord: ({ after, from, process }) =>
      after.state[process].phase._tag === "Idle"
        ? `${process} receives the acknowledgement of ${from}, and responds.`
        : `${process} receives the acknowledgement of ${from}.`,
  },
  claims: { linearizable: "the history is linearizable" },
  configurations: {
    "sabotage-answers-ignored": {
      story: {
        id: "does-not-listen",
        title: "A server ignores its peers, and returns stale data",
        why: "s2 receives the new value from s3, but returns its own stale one.",
        end: "c1 has written C1, and then reads the initial value.",
        rule: "Return the latest value that the majority reports.",
      },
    },
  },
  next: {
    "replication/abd-register": "a version that tolerates crashes, in which clients contact all servers",
    "stateright/paxos-register": "a register implemented with consensus",
  },
}
