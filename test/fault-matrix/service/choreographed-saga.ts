import { contending } from "../../../model-check/suites/service/choreographed-saga/contending.ts"
import { sagaEnded } from "../../../model-check/suites/service/order.ts"
import { sagaEnds, sagaProperties, withJournal } from "../../../spec/service/index.ts"
import { choreographedSaga } from "../../../src/service/index.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"

export const matrices = [faultMatrix({
  title: "Two sagas that compete for a semantic lock",
  roles: { service: ["payment", "stock"] },
  networks: ["unordered", "fifo"],
  hasThrown: ({ steps }) => steps.payment["order1: charge"] === "undone",
  system: ({ faults, network, throws }) => choreographedSaga({ ...withJournal(contending(throws)), network, faults }),
  safety: (system, { throws }) => sagaProperties(system, contending(throws).sagas),
  progress: (system, { throws }) => ({ ends: sagaEnds(system, contending(throws).sagas) }),
  completes: sagaEnded,
  assumptions: [
    {
      text: "Crashed services restart.",
      brokenBy: ["crashStop"],
      forfeits: ["ends", WITNESS],
    },
    {
      text: "Every event is delivered at least once.",
      brokenBy: ["loss"],
      forfeits: ["ends", WITNESS],
    },
  ],
})]
