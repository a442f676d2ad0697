/**
 * # Proof of the pessimistic lock's server
 *
 * The guarantees of the lock that do not depend on time, for any number of clients. They are inductive without lemmas.
 *
 * Mutual exclusion holds only if a client's term ends before the server's lease, and has a proof of its own.
 *
 * @module
 */
import { pessimisticLockProcesses } from "../../src/lock/pessimistic-lock/constructors.ts"
import { type Proof, proof } from "../../src/system/proof/proof.ts"
import { withReleases } from "./mutual-exclusion.ts"
import { withExtensions } from "./pessimistic-lock.ts"

/**
 * The proof that late releases and extensions do no harm to a pessimistic lock, for any number of clients.
 *
 * @category Proofs
 */
export const pessimisticLockProof: Proof = proof({ name: "lock/pessimistic-lock", module: import.meta.url }, (any) => {
  const clients = any.names("c", "clients")
  const lease = { lease: any.integer("lease", 1), term: any.integer("term", 1) }
  const budgets = { requests: any.budget("requests"), extensions: any.budget("extensions") }
  const { always } = any.system({
    processes: pessimisticLockProcesses(clients, lease, {
      ...budgets,
      resendsExtend: any.fixed("resendsExtend", true),
    }),
    ghosts: {
      foreignRelease: { ...withReleases.ghost, of: ["server"] as const },
      revived: { ...withExtensions.ghost, of: ["server"] as const },
    },
  })
  return {
    onlyTheOwnerReleases: always(
      "No message of another client frees the lock.",
      (s) => !s.ghost("server", "foreignRelease"),
    ),
    extensionsKeepTheOwner: always(
      "An extension neither revives the lock nor takes it from another client.",
      (s) => !s.ghost("server", "revived"),
    ),
  }
})
