import { completes } from "../../../model-check/suites/replication/service-features.ts"
import { clientHistoryRecording } from "../../../spec/consensus/replicated-log.ts"
import { abdAnswers, abdProperties } from "../../../spec/replication/index.ts"
import { majority } from "../../../src/consensus/index.ts"
import { abdRegister } from "../../../src/replication/index.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"

const replicas = ["r1", "r2", "r3"]
const definition = {
  quorums: majority(replicas),
  initial: "v0",
  clients: ["v1", "v2"].map((value) => ({
    operations: [{ _tag: "Write", value }, { _tag: "Read" }] as const,
    requests: 1,
  })),
}

/** Each can keep one replica's response from a client. */
const OMISSIONS = ["crashStop of replica", "crashRecovery of replica", "loss"]

export const matrices = [faultMatrix({
  title: "Three replicas, and two clients that read and write",
  roles: { replica: replicas, client: ["c1", "c2"] },
  networks: ["unordered", "fifo"],
  system: ({ faults, network }) => abdRegister({ ...definition, network, faults, recording: clientHistoryRecording }),
  safety: (system) => abdProperties(system, definition),
  progress: (system) => ({ answered: abdAnswers(system, definition) }),
  completes,
  assumptions: [
    {
      text: "A quorum stays up throughout each phase, and its messages arrive.",
      brokenBy: OMISSIONS.flatMap((one) => OMISSIONS.map((other) => `${one} + ${other}`)),
      forfeits: ["answered"],
    },
    {
      text: "Some client keeps running.",
      brokenBy: ["crashStop of client + crashStop of client"],
      forfeits: [WITNESS],
    },
  ],
  limits: { safety: { maxStates: 0, walks: 150, scheduler: "uniform" } },
})]
