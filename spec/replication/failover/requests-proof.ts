/**
 * # Proof of the requests of failover
 *
 * @module
 */
import { serviceClient } from "../../../src/replication/client.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { requestsAreAsked } from "../../requests-proof.ts"

/** The prover cannot build the Schema of a view, so this client is built before the unknowns exist. */
const client = serviceClient({
  operations: [null],
  requests: "unbounded",
  maxSessions: 1,
  view: { number: 0, members: [], complete: [] },
  serverFor: (members) => members.toSorted()[0],
})

/**
 * The proof that a client of failover requests only the operation that it was given.
 *
 * @category Proofs
 */
export const failoverRequestsProof: Proof = proof(
  { name: "replication/failover/requests", module: import.meta.url },
  requestsAreAsked(
    "sessions may expire",
    (_, operations) => ({
      ...client,
      inputs: { ask: { ...client.inputs["ask"], parameters: { operation: operations } } },
    }),
  ),
)
