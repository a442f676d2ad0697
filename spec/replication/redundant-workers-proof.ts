/**
 * # Proof of redundant workers
 *
 * With the key of the task, any number of workers and attempts perform it at most once.
 *
 * @module
 */
import { redundantWorkersProcesses } from "../../src/replication/redundant-workers/constructors.ts"
import { type Proof, proof } from "../../src/system/proof/proof.ts"

/**
 * The proof that redundant workers perform their task at most once.
 *
 * @category Proofs
 */
export const redundantWorkersProof: Proof = proof(
  { name: "replication/redundant-workers", module: import.meta.url },
  (any) => {
    const workers = any.names("w", "workers")
    const { always, lemma } = any.system({
      processes: redundantWorkersProcesses(workers, any.fixed("keyOf", "task"), any.budget("attempts")),
    })
    return {
      once: always("The task is performed at most once.", (s) => s.state("service").performed <= 1),
      doneIsDone: always(
        "A worker is done only if the task was performed.",
        (s) => workers.every((w) => !s.state(w).isDone || s.state("service").performed >= 1),
      ),
      keyIsStored: lemma("The service stores the key when it performs the task, and before it responds.", (s) => {
        const { keys, performed } = s.state("service")
        return keys.includes("task") ? performed === 1 : performed === 0 && s.sent("Performed").length === 0
      }),
    }
  },
)
