/**
 * The proofs of the standard suite. Each has the name of its suite; a claim that the suite also checks has the name of
 * that property.
 *
 * @module
 */
import { presumedAbortProof } from "../../spec/commit/presumed-abort-proof.ts"
import { threePhaseCommitProof } from "../../spec/commit/three-phase-commit-proof.ts"
import { twoPhaseCommitProof } from "../../spec/commit/two-phase-commit-proof.ts"
import { singleDecreePaxosProof } from "../../spec/consensus/single-decree-paxos-proof.ts"
import { fencedLeaseProof } from "../../spec/lock/fenced-lease-proof.ts"
import { optimisticLockProof } from "../../spec/lock/optimistic-lock-proof.ts"
import { pessimisticLockProof } from "../../spec/lock/pessimistic-lock-proof.ts"
import { ricartAgrawalaProof } from "../../spec/lock/ricart-agrawala-proof.ts"
import { raftClusterProof } from "../../spec/replication/raft-cluster-proof.ts"
import type { Proof } from "../../src/system/proof/proof.ts"

/** All proofs. */
export const proofs: ReadonlyArray<Proof> = [
  twoPhaseCommitProof,
  presumedAbortProof,
  threePhaseCommitProof,
  singleDecreePaxosProof,
  fencedLeaseProof,
  optimisticLockProof,
  pessimisticLockProof,
  ricartAgrawalaProof,
  raftClusterProof,
]
