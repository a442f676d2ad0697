/**
 * The proofs of the standard suite. Each has the name of its suite; a claim that the suite also checks has the name of
 * that property.
 *
 * @module
 */
import { twoPhaseCommitProof } from "../../spec/commit/two-phase-commit-proof.ts"
import { singleDecreePaxosProof } from "../../spec/consensus/single-decree-paxos-proof.ts"
import { fencedLeaseProof } from "../../spec/lock/fenced-lease-proof.ts"
import { optimisticLockProof } from "../../spec/lock/optimistic-lock-proof.ts"
import type { Proof } from "../../src/system/proof.ts"

/** All proofs, in the order of the suites. */
export const proofs: ReadonlyArray<Proof> = [
  twoPhaseCommitProof,
  singleDecreePaxosProof,
  fencedLeaseProof,
  optimisticLockProof,
]
