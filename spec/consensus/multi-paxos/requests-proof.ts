/**
 * # Proof of the requests of Multi-Paxos
 *
 * @module
 */
import { multiPaxosClient } from "../../../src/consensus/multi-paxos/client.ts"
import { named } from "../../../src/system/blueprint.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { requestsAreAsked } from "../../requests-proof.ts"

/**
 * The proof that a client of Multi-Paxos requests only the operation that it was given.
 *
 * @category Proofs
 */
export const multiPaxosRequestsProof: Proof = proof(
  { name: "consensus/multi-paxos/requests", module: import.meta.url },
  requestsAreAsked("default", (servers, operations) => [named("client", multiPaxosClient({ servers, operations }))]),
)
