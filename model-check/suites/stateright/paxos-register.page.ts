/**
 * The text of the specification page for Paxos behind a register.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { REGISTER_WORDS, registerLanes, registerState, registerStyle } from "../register-narration.ts"

/** The page for Paxos behind a register. */
export const paxosRegisterPage: ProtocolPage = {
  group: "specifications",
  purpose:
    "Stateright's example of a write-once register: three servers use consensus to decide which client's write takes effect.",
  idea:
    "A server that receives a write starts a *ballot*, a numbered attempt to get it chosen, and requests promises from the others. If one has accepted a value, it must propose that value. A majority decides.",
  surprise: "Three servers behave like a single variable.",
  promises: "The register is linearizable. Only one write ever takes effect.",
  assumes: "Messages can be delayed and reordered, but none is lost. No server fails.",
  doesNotPromise: "A write that arrives too late never gets a response.",
  good: {
    configuration: "1-client",
    title: "Two of three servers decide a client's write",
    reaches: ({ history }) => history.c1?.completed.length === 1,
  },
  lanes: registerLanes,
  look: registerStyle(({ decided }) => decided),
  looks: { waits: "waits for a response", done: "knows the decision" },
  state: registerState(({ accepted }) => accepted?.proposal.value ?? "none"),
  words: {
    ...REGISTER_WORDS,
    Put: ({ message, process }) => `${process} receives a write of ${message.value}, and requests promises.`,
    Get: ({ after, process }) => `${process} returns ${after.state[process].accepted?.proposal.value}.`,
    Prepare: ({ from, process }) => `${process} sends ${from} its promise.`,
    Prepared: ({ after, process }) =>
      after.state[process].accepts.length > 0
        ? `${process} has two promises, and proposes ${after.state[process].accepted.proposal.value}.`
        : `${process} has a promise.`,
    Accept: ({ message, process }) => `${process} accepts ${message.proposal.value}.`,
    Accepted: ({ after, process }) =>
      after.state[process].decided
        ? `${process} receives another vote, and responds.`
        : `${process} receives another vote.`,
    Decided: ({ message, process }) => `${process} learns that ${message.proposal.value} is decided.`,
  },
  claims: { linearizable: "the history is linearizable" },
  configurations: {
    "sabotage-accepted-ignored": {
      story: {
        id: "two-decisions",
        title: "An ignored vote lets two values be decided",
        why: "s1 learns from s3 that C2 is accepted, but proposes C1 anyway.",
        end: "c1 reads C2, and c2 reads C1.",
        rule: "Propose the latest accepted value that the majority reports.",
      },
    },
    "sabotage-promise-broken": {
      story: {
        id: "promise-broken",
        title: "A broken promise lets two values be decided",
        why: "s3 has promised s1 to reject lower ballots, but accepts the proposal of s2 anyway.",
        end: "c1 reads C2, and c2 reads C1.",
        rule: "After a promise, reject all lower ballots.",
      },
    },
  },
  next: {
    "consensus/single-decree-paxos": "a version with crashes and lost messages",
    "stateright/linearizable-register": "a register that needs no consensus",
  },
}
