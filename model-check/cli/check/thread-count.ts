/**
 * The default numbers of search threads and of workers.
 *
 * @module
 */
import { Option } from "effect"
import { availableParallelism } from "node:os"
import { availableMemory } from "../../check/process-memory.ts"
import type { Expected } from "../../suite-definition/expected.ts"
import type { CheckFlags } from "./check-flags.ts"
import type { RunSettings } from "./publication.ts"

/** Each thread builds its own cache of model calls, so more threads seldom help. */
const MAX_DEFAULT_THREADS = 8

/** The free bytes required per thread, which keeps thread overhead small relative to the memory for states. */
const BYTES_PER_THREAD = 2 ** 30

/** A search with fewer states finishes before additional threads could help. */
const MIN_PARALLEL_STATES = 2_000_000

const MACHINE = { cores: availableParallelism, memory: availableMemory }

/** The value of `--threads`, or else the number of threads that is likely to help. */
export const threadsFor = (
  { maxStates, memory, threads }: Pick<CheckFlags, "maxStates" | "memory" | "threads">,
  expected: Expected,
  machine = MACHINE,
): number => {
  if (Option.isSome(threads)) return threads.value
  // A single thread explores the most states under a memory limit, and is deterministic under a state limit. A parallel
  // search would have to find its counterexample again on one thread.
  const isSequential = Option.isSome(maxStates) || Option.isSome(memory) || expected.verdict === "violated" ||
    (expected.distinct ?? Infinity) < MIN_PARALLEL_STATES
  return isSequential
    ? 1
    : Math.max(1, Math.min(MAX_DEFAULT_THREADS, machine.cores(), Math.floor(machine.memory() / BYTES_PER_THREAD)))
}

/** The value of `--workers`, or else the number of workers for which there are cores and memory. */
export const workersFor = (
  { memory, threads, workers }: Pick<CheckFlags, "memory" | "threads" | "workers">,
  machine = MACHINE,
): RunSettings["workers"] => {
  if (Option.isSome(workers)) return { max: workers.value, isGiven: true }
  const cores = machine.cores() / Option.getOrElse(threads, () => 1)
  const room = Option.getOrElse(memory, machine.memory) / BYTES_PER_THREAD
  return { max: Math.max(1, Math.floor(Math.min(MAX_DEFAULT_THREADS, cores, room))), isGiven: false }
}
