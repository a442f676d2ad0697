import { becomes } from "../../../model-check/suites/progress.ts"
import { decisionReplied } from "../../../spec/consensus/agreement.ts"
import { singleDecreeLemmas } from "../../../spec/consensus/ballot-lemmas.ts"
import { singleDecree, withVotes } from "../../../spec/consensus/single-decree-paxos.ts"
import { stabilizing } from "../../../spec/stabilization.ts"
import { majority, singleDecreePaxos } from "../../../src/consensus/index.ts"
import { type Budget, names } from "../../../src/index.ts"
import { type Environment, faultMatrix, WITNESS } from "../declaration.ts"

const [proposers, acceptors, values] = [names("p", 2), names("a", 3), names("v", 2)]

const definitionOf = ({ faults, network }: Environment, rounds: Budget = 2) => ({
  proposals: values.map((value) => ({ value, rounds })),
  quorums: majority(acceptors),
  network,
  faults,
})

export const matrices = [faultMatrix({
  title: "Two proposers and three acceptors",
  roles: { proposer: proposers, acceptor: acceptors },
  networks: ["unordered", "fifo", "connections"],
  system: (environment) => withVotes(singleDecreePaxos(definitionOf(environment)), definitionOf(environment)),
  safety: (system, environment) => ({
    ...singleDecree(system, definitionOf(environment)),
    ...singleDecreeLemmas(system, { acceptors, proposers, values }),
    decisionReplied: decisionReplied(system, proposers),
  }),
  progress: (_, environment) =>
    stabilizing(singleDecreePaxos(definitionOf(environment, "unbounded")).model(), {
      goal: (s) => proposers.every((p) => s.decided[p] !== null || s.status[p] === "stopped"),
      within: 60,
    }),
  completes: becomes(({ decided }) => typeof decided === "string"),
  assumptions: [
    {
      text: "A quorum of the acceptors is eventually up.",
      brokenBy: ["crashStop of acceptor + crashStop of acceptor"],
      forfeits: ["recoversInTime"],
    },
    {
      text: "Some proposer survives.",
      brokenBy: ["crashStop of proposer + crashStop of proposer"],
      forfeits: [WITNESS],
    },
  ],
  limits: {
    safety: { maxStates: 0, walks: 25 },
    progress: { maxStates: 0, walks: 15, depth: 250, scheduler: "profiles" },
  },
})]
