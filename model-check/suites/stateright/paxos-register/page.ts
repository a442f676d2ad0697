/**
 * What the page of Paxos behind a register says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { REGISTER_WORDS, registerLanes, registerLook, registerState } from "../../register-telling.ts"

/** The page of Paxos behind a register. */
export const paxosRegisterPage: ProtocolPage = {
  group: "specifications",
  purpose: "Three servers keep one value, and agree on which client may write it.",
  idea:
    "A server that is to write asks the others for a promise. If one of them has accepted a value, it must propose that value. Two of three decide.",
  surprise: "Three servers answer like a single variable.",
  promises: "Clients cannot tell the three servers from a single one. Only one write is ever done.",
  assumes: "Messages may come late and in any order, but none is lost. No server fails.",
  doesNotPromise: "That everybody is answered: a write that comes too late has no answer.",
  good: {
    configuration: "1-client",
    title: "A client writes: two of three are enough",
    reaches: ({ history }) => history.c1?.completed.length === 1,
  },
  lanes: registerLanes,
  look: registerLook(({ decided }) => decided),
  looks: { waits: "waits for an answer", done: "knows what is decided" },
  state: registerState(({ accepted }) => accepted?.proposal.value ?? "none"),
  words: {
    ...REGISTER_WORDS,
    Put: ({ message, process }) => `${process} is to write ${message.value}. It asks for promises.`,
    Get: ({ after, process }) => `${process} answers with ${after.state[process].accepted?.proposal.value}.`,
    Prepare: ({ from, process }) => `${process} gives ${from} its promise.`,
    Prepared: ({ after, process }) =>
      after.state[process].accepts.length > 0
        ? `${process} has two promises, and proposes ${after.state[process].accepted.proposal.value}.`
        : `${process} has a promise.`,
    Accept: ({ message, process }) => `${process} accepts ${message.proposal.value}.`,
    Accepted: ({ after, process }) =>
      after.state[process].decided ? `Two have accepted it, so ${process} answers.` : `${process} hears of one more.`,
    Decided: ({ message, process }) => `${process} hears that ${message.proposal.value} is decided.`,
  },
  claims: { linearizable: "clients see one server" },
  configurations: {
    "1-client": { fails: "One client" },
    "2-clients": { fails: "Two clients" },
    "3-clients": { fails: "Three clients" },
    "sabotage-accepted-ignored": {
      fails: "A server proposes its own value, whatever others have accepted",
      story: {
        id: "two-decisions",
        title: "A vote is ignored, and two are decided",
        why: "s1 hears from s3 that C2 is accepted, and proposes C1 all the same.",
        end: "c1 reads C2, and c2 reads C1.",
        rule: "Propose the latest value that anybody has accepted.",
      },
    },
    "sabotage-promise-broken": {
      fails: "A server accepts what it has promised to refuse",
      story: {
        id: "promise-broken",
        title: "One breaks its promise, and two are decided",
        why: "s3 has promised s1 to refuse older proposals. It accepts the one of s2 all the same.",
        end: "c1 reads C2, and c2 reads C1.",
        rule: "After a promise, refuse everything older.",
      },
    },
  },
  next: {
    "consensus/single-decree-paxos": "the same with crashes and lost messages",
    "stateright/linearizable-register": "a register that takes no consensus",
  },
}
