/**
 * The configurations of two-phase commit with a payload, which `transact` runs. The client chooses one of two payloads.
 *
 * @module
 */
import { Schema } from "effect"
import { atomicCommitment, terminates } from "../../../../spec/commit/atomic-commitment.ts"
import { payloadRules } from "../../../../spec/commit/input-rules.ts"
import { payloadIntegrity, transactionReturns } from "../../../../spec/commit/two-phase-commit/payload.ts"
import { ruleInvariants, ruleViolations } from "../../../../spec/step-rules.ts"
import { twoPhaseCommitWithPayload } from "../../../../src/commit/index.ts"
import {
  andThen,
  type Budget,
  type Faults,
  names,
  type Network,
  sampled,
  system,
  unordered,
} from "../../../../src/index.ts"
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

/** A system with falsy payloads, whose steps are compared with their inputs. */
const watchedSystemOf = ({ participants }: Constants, { faults, maxDecisionRequests, network }: Scenario) => {
  const payloads = sampled(Schema.Json, [1, 0, null])
  const { definition } = twoPhaseCommitWithPayload({ payloads, participants, maxDecisionRequests, network, faults })
  const conduct = ruleViolations(definition.processes.map(({ name }) => name), payloadRules)
  return system({ ...definition, ghosts: { conduct } })
}

const given = (made: ReturnType<typeof watchedSystemOf>) => ruleInvariants(made, payloadRules)

const watched = configurationRows(watchedSystemOf, [payloadIntegrity, given], allRecover)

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
  holds("payload-falsy-1", "With the payloads 1, 0 and null: unbounded crashes; lost, delayed and duplicated messages", {
    constants: one, model: watched.modelWith(allRecover, atomicCommitment, payloadIntegrity, given),
  }),
  watched.broken("sabotage-falsy-payload-replaced", "The coordinator takes a payload of 0 for none, and accepts a second", {
    constants: one, violates: "firstPayloadStays", steps: 2, target: "coordinator",
    bug: { inputs: { transact: (original, state) => state.work?.payload ? original() : original({ ...state, work: null }) } },
  }),
  watched.broken("sabotage-payload-sampled", "The coordinator logs and sends a sample instead of the given payload", {
    constants: one, violates: "payloadIsGiven", steps: 1,
    target: "coordinator", bug: { inputs: { transact: (original, state) => original(state, { payload: 1 }) } },
  }),
  watched.broken("sabotage-payload-erased-on-restart", "A restart erases a committed payload that was not applied", {
    constants: one, violates: "onlyAppliedErases", steps: 6, target: "p",
    bug: { restart: (original, state) => state.decision === "committed" ? next({ ...state, work: null }) : original() },
  }),
]
