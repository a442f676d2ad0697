import { becomes } from "../../../model-check/suites/progress.ts"
import { votesCast } from "../../../model-check/suites/tutorials/paxos.ts"
import { agreement, decides } from "../../../spec/consensus/agreement.ts"
import { tutorialConsensus, unanimous } from "../../../src/consensus/index.ts"
import { names, system } from "../../../src/index.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"

const [proposers, voters, values] = [names("p", 2), names("a", 2), names("v", 2)]
const quorums = unanimous(voters)

export const matrices = [faultMatrix({
  title: "Two proposers of different values for safety, and of one value for progress",
  roles: { proposer: proposers, voter: voters },
  networks: ["unordered", "fifo", "connections"],
  system: ({ faults, network }) =>
    system({
      ...tutorialConsensus({ values, quorums, network, faults }).definition,
      ghosts: { votes: votesCast(voters) },
    }),
  safety: (rivals) => agreement(rivals, { deciders: proposers, values, ballots: [0], quorums: quorums.phase2 }),
  // Different values can split the vote without any fault.
  progress: (_, { faults, network }) => {
    const agreeing = tutorialConsensus({ values: ["v1", "v1"], quorums, network, faults })
    return agreeing.model({ decides: decides(agreeing, proposers) })
  },
  completes: becomes(({ decided }) => typeof decided === "string"),
  assumptions: [
    { text: "No voter crashes.", brokenBy: ["crashStop of voter", "crashRecovery of voter"], forfeits: ["decides"] },
    { text: "No message is lost.", brokenBy: ["loss", "disconnects"], forfeits: ["decides"] },
    {
      text: "Some proposer survives.",
      brokenBy: ["crashStop of proposer + crashStop of proposer"],
      forfeits: [WITNESS],
    },
  ],
})]
