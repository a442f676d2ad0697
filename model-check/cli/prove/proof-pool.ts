/**
 * Runs proofs on several threads, each with a solver of its own.
 *
 * A run takes at least as long as its longest proof, so the long ones start first. The first thread alone follows the
 * given order, so that the results, which are printed in that order, do not all wait for the long proofs.
 *
 * @module
 */
import { Effect, Result, type Scope } from "effect"
import { availableParallelism } from "node:os"
import { availableMemory } from "../../check/process-memory.ts"

/** More threads would wait for the longest proof. */
const MAX_DEFAULT_WORKERS = 8

/** The fixed size of a solver's WebAssembly memory. A hard proof may touch all of it. */
const BYTES_PER_SOLVER = 2 ** 31

/** The number of threads for which there are cores and memory. */
export const defaultWorkers = (cores = availableParallelism(), memory = availableMemory()): number =>
  Math.max(1, Math.min(MAX_DEFAULT_WORKERS, cores, Math.floor(memory / BYTES_PER_SOLVER)))

/** The proofs of a run, and the threads that prove them. */
interface ProofPool<P, A, E> {
  readonly proofs: ReadonlyArray<P>
  /** The proofs that are known to take long. */
  readonly longest: ReadonlyArray<P>
  readonly workers: number
  /** Starts a thread, and returns the function that proves on it. */
  readonly start: Effect.Effect<(proof: P) => Effect.Effect<A, E>, E, Scope.Scope>
  /** Called as each proof ends, in any order. */
  readonly onEnded: (proof: P, ending: Result.Result<A, E>) => void
}

/** Proves each proof once. A failure concerns only its own proof, and interruption ends all threads. */
export const proveInPool = <P, A, E>(
  { longest, onEnded, proofs, start, workers }: ProofPool<P, A, E>,
): Effect.Effect<void> => {
  const waiting = new Set(proofs)
  const take = (order: ReadonlyArray<P>): P | undefined => order.find((proof) => waiting.delete(proof))
  /** Proves on one thread until no proof is left, or one fails, after which the solver may be unusable. */
  const runThread = Effect.fnUntraced(function*(first: P, order: ReadonlyArray<P>) {
    const started = yield* Effect.result(start)
    for (let proof: P | undefined = first; proof !== undefined; proof = take(order)) {
      const ending = Result.isSuccess(started)
        ? yield* Effect.result(started.success(proof))
        : Result.fail(started.failure)
      onEnded(proof, ending)
      if (Result.isFailure(ending)) return
    }
  }, Effect.scoped)
  const work = Effect.fnUntraced(function*(order: ReadonlyArray<P>) {
    for (let proof = take(order); proof !== undefined; proof = take(order)) yield* runThread(proof, order)
  })
  const orders = Array.from({ length: workers }, (_, worker) => worker === 0 ? proofs : [...longest, ...proofs])
  return Effect.forEach(orders, work, { concurrency: "unbounded", discard: true })
}
