/**
 * The specification page of the ABD register.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { isClient } from "../client-name.ts"
import { lastResultOf, narrateInvocation } from "../service-narration.ts"

/** The summary and failure scenarios of the ABD register. */
export const abdRegisterPage: ProtocolPage = {
  group: "replication",
  keywords: ["ABD", "quorum register", "atomic register", "leaderless replication", "read repair"],
  usedIn: "The quorum reads with blocking read repair of Dynamo-style stores such as Cassandra resemble it.",
  purpose: "ABD implements a linearizable read/write register on majority quorums, without a leader or consensus.",
  idea:
    "Each value has a version. A write stores its value at a majority. A read queries a majority, picks the latest version, and writes it back before returning it.",
  surprise: "A read must also write; otherwise a later read can return an older value.",
  promises: "The register is linearizable. There is no failure detector, so no suspicion can be wrong.",
  assumes: "Replicas keep their value across crashes, and no process is Byzantine. Any two quorums intersect.",
  doesNotPromise:
    "An operation can block if a majority is down, or crashes during it: clients do not retransmit. Read-modify-write operations, such as locks and counters, need consensus and are not supported.",
  costs:
    "With n replicas, a read or a write takes 4n messages in 2 round trips. A single writer needs only 1 round trip.",
  good: {
    configuration: "one-writer",
    title: "Without failures, a majority completes a write",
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
  looks: { waits: "waiting for a quorum", done: "has a new value" },
  state: {
    value: (s, process) => isClient(process) ? "–" : s.version[process].value,
    version: (s, process) => isClient(process) ? "–" : String(s.version[process].number),
    answer: (s, process) => isClient(process) ? lastResultOf(s, process) : "–",
  },
  words: {
    start: "All replicas hold v0.",
    ask: narrateInvocation,
    Query: ({ after, process }) => `${process} reports ${after.version[process].value}.`,
    Queried: ({ after, before, from, message, process }) => {
      const [phase, { asked }] = [after.phase[process], before.phase[process]]
      if (phase._tag === "Querying") return `${process} learns that ${from} has ${message.version.value}.`
      if (phase._tag === "Idle") return `${process} has read ${lastResultOf(after, process)}.`
      return asked._tag === "Write"
        ? `${process} picks a version number and starts to write.`
        : `${process} picks ${phase.answer.value} and writes it back.`
    },
    Store: ({ after, before, process }) => {
      const { number, value } = after.version[process]
      return number === before.version[process].number && value === before.version[process].value
        ? `${process} keeps ${value}.`
        : `${process} stores ${value}.`
    },
    Stored: ({ after, from, process }) => {
      if (after.phase[process]._tag !== "Idle") return `${process} receives the acknowledgement of ${from}.`
      const answer = lastResultOf(after, process)
      return answer === "written" ? `${process} completes its write.` : `${process} has read ${answer}.`
    },
  },
  claims: {
    linearizable: "the history is linearizable",
    forward: "a replica's version never decreases",
    oneValue: "each version has one value",
    answered: "every operation eventually completes",
  },
  configurations: {
    "sabotage-no-write-back": {
      story: {
        id: "new-then-old",
        title: "Without write-back, a new value precedes an old one",
        why: "Only one replica has the new value so far. The second read reaches the other two.",
        end: "c2 has read v1, and then v0.",
        rule: "Store a value at a majority before returning it, so that every later read finds it.",
        troubles: ["Stale reads"],
      },
    },
    "sabotage-one-answer": {
      story: {
        id: "one-answer",
        title: "Disjoint quorums give a stale read",
        why: "The write reached one replica, and the read queried another.",
        end: "The write of v1 has completed, but c2 reads v0.",
        rule: "Use majorities, or any read and write quorums that intersect.",
        troubles: ["Stale reads", "Acknowledged writes are lost"],
      },
    },
    "sabotage-version-not-asked": {
      story: {
        id: "later-write-lost",
        title: "The later of two writes is lost",
        why: "Both writers use version number 1. The tie is broken by their names, not by the order of the writes.",
        end: "c1 wrote v1 after the write of v2 had completed, but c3 reads v2.",
        rule:
          "Query a majority for the latest version before writing. Timestamps from skewed clocks cause the same anomaly.",
        troubles: ["Acknowledged writes are lost", "Lost updates"],
      },
    },
    "majority-stops": {
      story: {
        id: "majority-stops",
        title: "Without a majority, writes block",
        why: "One replica is not a quorum: it cannot know what the others have stored.",
        end: "c1 waits forever, but no client has received a wrong result.",
        helps: "Restart one of the replicas. Its value is on disk.",
        troubles: ["Deadlock or blocking"],
      },
    },
  },
  next: {
    "consensus/multi-paxos": "for operations that a register cannot provide",
    "replication/primary-backup": "half as many messages, but it needs a view service and a failure detector",
  },
}
