import { becomes } from "../../../model-check/suites/progress.ts"
import { atomicCommitment } from "../../../spec/commit/atomic-commitment.ts"
import { paxosCommitLemmas } from "../../../spec/commit/paxos-commit-lemmas.ts"
import { instancesAgree } from "../../../spec/commit/paxos-commit.ts"
import { stabilizing } from "../../../spec/stabilization.ts"
import { paxosCommit } from "../../../src/commit/index.ts"
import { names } from "../../../src/index.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"

const roles = { leaders: names("l", 2), acceptors: names("a", 3), participants: names("p", 2) }
const size = { participants: 2, F: 1 }

export const matrices = [faultMatrix({
  title: "Two leaders, three acceptors and two participants",
  roles: { leader: roles.leaders, acceptor: roles.acceptors, participant: roles.participants },
  networks: ["unordered", "fifo", "connections"],
  system: ({ faults, network }) => paxosCommit({ ...size, ballots: 4, maxDecisionRequests: 1, network, faults }),
  safety: (system) => ({
    ...atomicCommitment(system),
    ...instancesAgree(system, roles),
    ...paxosCommitLemmas(system, roles),
  }),
  progress: (_, { faults, network }) =>
    stabilizing(
      paxosCommit({ ...size, ballots: Infinity, maxDecisionRequests: "unbounded", network, faults }).model(),
      {
        goal: (s) => roles.participants.every((p) => s.decision[p] !== "none" || s.status[p] === "stopped"),
        inputs: ["vote"],
        within: 80,
      },
    ),
  completes: becomes(({ decision, vote }) => vote === "yes" && decision !== "none"),
  assumptions: [
    {
      text: "At most F acceptors crash permanently.",
      brokenBy: ["crashStop of acceptor + crashStop of acceptor"],
      forfeits: ["recoversInTime"],
    },
    {
      text: "At most F leaders crash permanently.",
      brokenBy: ["crashStop of leader + crashStop of leader"],
      forfeits: ["recoversInTime"],
    },
    {
      text: "Some participant survives.",
      brokenBy: ["crashStop of participant + crashStop of participant"],
      forfeits: [WITNESS],
    },
  ],
  limits: {
    safety: { maxStates: 0, walks: 40 },
    progress: { maxStates: 0, walks: 15, depth: 300, scheduler: "profiles" },
  },
})]
