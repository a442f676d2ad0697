/**
 * The default number of search threads.
 *
 * @module
 */
import { Option } from "effect"
import { availableParallelism } from "node:os"
import { availableMemory } from "../../check/process-memory.ts"
import type { Expected } from "../../suite-definition/expected.ts"
import type { CheckFlags } from "./check-flags.ts"

/** Each thread learns the model by itself, so more than these seldom pay. */
const MOST = 8

/** The free bytes that there must be for each thread: all of them together take a small part of what states could have. */
const ROOM = 2 ** 30

/** A configuration with fewer states is over before others could help. */
const FEW = 2_000_000

/** The value of `--threads`, or else the number of threads that is likely to help. */
export const threadsFor = (
  { maxStates, memory, threads }: Pick<CheckFlags, "maxStates" | "memory" | "threads">,
  expected: Expected,
  machine = { cores: availableParallelism, memory: availableMemory },
): number => {
  if (Option.isSome(threads)) return threads.value
  // One thread gets furthest within some memory, and finds the same states each time. A counterexample it would have to find again.
  const isAlone = Option.isSome(maxStates) || Option.isSome(memory) || expected.verdict === "violated" ||
    (expected.distinct ?? Infinity) < FEW
  return isAlone ? 1 : Math.max(1, Math.min(MOST, machine.cores(), Math.floor(machine.memory() / ROOM)))
}
