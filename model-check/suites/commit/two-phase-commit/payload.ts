/**
 * The configurations of two-phase commit with a payload, which `transact` runs. The client chooses one of two payloads.
 *
 * @module
 */
import { Schema } from "effect"
import { atomicCommitment, terminates } from "../../../../spec/commit/atomic-commitment.ts"
import { payloadIntegrity, transactionReturns } from "../../../../spec/commit/two-phase-commit/payload.ts"
import { twoPhaseCommitWithPayload } from "../../../../src/commit/index.ts"
import { andThen, type Budget, type Faults, names, type Network, sampled, unordered } from "../../../../src/index.ts"
import { configurationRows, type Timing } from "../../configuration-rows.ts"
import { type DescribedRow, holds } from "../../rows.ts"
import { next, without } from "../../sabotage.ts"
import { type Constants, one, two } from "../transaction.ts"

/** The network, faults and bounds of a configuration. */
export interface Scenario extends Timing {
  readonly network: Network
  readonly faults: Faults
  readonly maxDecisionRequests: Budget
}

const systemOf = ({ participants }: Constants, { faults, maxDecisionRequests, network }: Scenario) =>
  twoPhaseCommitWithPayload({
    payloads: sampled(Schema.String, names("v", 2)),
    participants,
    maxDecisionRequests,
    network,
    faults,
  })

/** A message that is never delivered is lost. */
export const allRecover: Scenario = {
  network: unordered({ duplication: "unbounded" }),
  faults: { crashRecovery: "unbounded" },
  maxDecisionRequests: 1,
}

/** Participants retry until they learn the decision. */
export const retrying: Scenario = {
  network: unordered({ loss: "unbounded", duplication: "unbounded" }),
  faults: { crashRecovery: 1 },
  maxDecisionRequests: "unbounded",
}

const liveness = { terminates, transactionReturns }

const { broken, modelWith } = configurationRows(systemOf, [payloadIntegrity, liveness], allRecover)

/** The rows of `twoPhaseCommitWithPayload`. */
// dprint-ignore
export const payloadRows: ReadonlyArray<DescribedRow<Constants>> = [
  holds("payload-all-recover-2", "With a payload: unbounded crashes; lost, delayed and duplicated messages", {
    constants: two, model: modelWith(allRecover, atomicCommitment, payloadIntegrity),
  }),
  holds("payload-ends-1", "With a payload: one crash, and unbounded message loss", {
    constants: one, model: modelWith(retrying, atomicCommitment, payloadIntegrity, liveness),
  }),
  broken("sabotage-payload-replaced", "The coordinator accepts a second payload for one transaction", {
    constants: two, violates: "samePayload", steps: 3,
    target: "coordinator", bug: { inputs: { transact: (original, state) => original({ ...state, work: null }) } },
  }),
  broken("sabotage-payload-unlogged", "The coordinator does not persist the payload", {
    constants: one, violates: "firstPayloadStays", steps: 2, target: "coordinator", bug: { forgets: ["work"] },
  }),
  broken("sabotage-payload-forgotten", "A participant persists its vote, but not the payload", {
    constants: one, violates: "votesOnPayload", steps: 3, target: "p", bug: { forgets: ["work"] },
  }),
  broken("sabotage-payload-erased-early", "A participant erases the payload before it has applied the commit", {
    constants: one, violates: "payloadOutlastsDecision", steps: 5, target: "p",
    bug: { receive: { Commit: (original) => andThen(original(), (state) => next({ ...state, work: null })) } },
  }),
  broken("sabotage-payload-untimed", "The coordinator starts a transaction without a timeout", {
    constants: one, scenario: retrying, violates: "transactionReturns", steps: 3, target: "coordinator",
    bug: { inputs: { transact: (original) => without(original(), ({ _tag }) => _tag === "SetTimer") } },
  }),
]
