/**
 * # Proof of the requests of failover
 *
 * @module
 */
import { serviceClient } from "../../../src/replication/client.ts"
import { named } from "../../../src/system/blueprint.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { requestsAreAsked } from "../../requests-proof.ts"

const clientWith = (maxSessions?: number) =>
  serviceClient({
    operations: [null],
    requests: "unbounded",
    maxSessions,
    view: { number: 0, members: [], complete: [] },
    serverFor: (members) => members.toSorted()[0],
  })

/** The prover cannot build the Schema of a view, so these clients are built before the unknowns exist. */
const clients = [named("client", clientWith()), named("expiring", clientWith(1))]

/**
 * The proof that a client of failover requests only the operation that it was given.
 *
 * @category Proofs
 */
export const failoverRequestsProof: Proof = proof(
  { name: "replication/failover/requests", module: import.meta.url },
  requestsAreAsked(
    "with or without session expiry; requests go to the member whose name is first",
    (_, operations) =>
      clients.map(({ name, process }) =>
        named(name, {
          ...process,
          inputs: { ask: { ...process.inputs["ask"], parameters: { operation: operations } } },
        })
      ),
  ),
)
