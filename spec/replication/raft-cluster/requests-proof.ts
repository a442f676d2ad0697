/**
 * # Proof of the requests of Raft
 *
 * @module
 */
import { raftClient } from "../../../src/replication/raft-cluster/client.ts"
import { named } from "../../../src/system/blueprint.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { requestsAreAsked } from "../../requests-proof.ts"

/**
 * The proof that a client of Raft requests only the operation that it was given.
 *
 * @category Proofs
 */
export const raftClusterRequestsProof: Proof = proof(
  { name: "replication/raft-cluster/requests", module: import.meta.url },
  requestsAreAsked(
    "default, with or without session expiry",
    (servers, operations) => [
      named("client", raftClient({ servers, operations, requests: "unbounded" })),
      named("expiring", raftClient({ servers, operations, requests: "unbounded", maxSessions: 1 })),
    ],
  ),
)
