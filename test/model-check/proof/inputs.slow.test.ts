import { expect, it } from "vitest"
import { exploreInstance } from "../../../model-check/proof/checking/small-instances.ts"
import { defaultsOperation } from "../../../model-check/suites/falsy-values.ts"
import { proofs } from "../../../model-check/suites/proofs.ts"
import { type Change, type HandlerOverride, next, withBug } from "../../../model-check/suites/sabotage.ts"
import type { ProofDefinition } from "../../../src/system/proof/language.ts"

const PAYLOAD = "commit/two-phase-commit/payload"
const PAXOS = "consensus/single-decree-paxos/inputs"

/** The handler of an input ignores its arguments, and takes these. */
const taking = (args: object): HandlerOverride => (original, state) => original(state, args)

// dprint-ignore
const bugs: ReadonlyArray<readonly [proof: string, claim: string, bug: string, target: string, change: Change]> = [
  ["commit/two-phase-commit", "voteIsGiven", "a no is sent as a yes", "p", { inputs: { vote: taking({ yes: true }) } }],
  ["commit/three-phase-commit", "voteIsGiven", "a no is sent as a yes", "p", { inputs: { vote: taking({ yes: true }) } }],
  ["commit/presumed-abort", "validity", "a no is sent as a yes", "p", { inputs: { vote: taking({ vote: "yes" }) } }],
  ...[PAYLOAD, "commit/two-phase-commit/acknowledgements"].flatMap((name): typeof bugs => [
    [name, "voteIsGiven", "a no is sent as a yes", "p", { inputs: { vote: taking({ yes: true }) } }],
    [name, "payloadIsGiven", "a sample is sent", "coordinator", { inputs: { transact: taking({ payload: "v1" }) } }],
    [name, "firstPayloadStays", "a falsy payload is replaced", "coordinator", {
      inputs: { transact: (original, state) => state.work?.payload ? original() : original({ ...state, work: null }) },
    }],
    [name, "onlyAppliedErases", "a restart erases a committed payload", "p", {
      restart: (original, state) => state.decision === "committed" ? next({ ...state, work: null }) : original(),
    }],
  ]),
  [PAXOS, "valueIsGiven", "a sample is proposed", "p", { inputs: { propose: taking({ value: "v1" }) } }],
  [PAXOS, "firstValueStays", "a falsy value is replaced", "p", {
    inputs: { propose: (original, state) => state.own ? original() : original({ ...state, own: null }) },
  }],
  [PAXOS, "adoptsVote", "a vote for a falsy value is ignored", "p", {
    receive: { Promise: (original, state, message) => original(state, { ...message, vote: message.vote?.value ? message.vote : null }) },
  }],
  ...["consensus/multi-paxos", "replication/raft-cluster", "replication/failover"].map((suite) =>
    [`${suite}/requests`, "operationIsGiven", "a falsy operation is replaced", "client", defaultsOperation] as const
  ),
]

it.each(bugs)("the small check of %s violates %s if %s", async (name, claim, _, target, change) => {
  const shipped = proofs.find((proof) => proof.name === name)!
  const define: ProofDefinition = (any) =>
    shipped.define({
      ...any,
      system: (system) => any.system({ ...system, processes: withBug(system.processes, { target, change }) }),
    })
  // A proposer meets an earlier vote for another value only if there are two.
  const values = claim === "adoptsVote" ? { p: 2, a: 1, v: 1 } : 1
  expect(await exploreInstance({ ...shipped, define }, values, { maxStates: 20_000 }, claim))
    .toMatchObject({ violated: claim })
})
