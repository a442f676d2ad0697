/**
 * Skips the steps of a batch that are known to be allowed, and drops the successors that were listed recently.
 *
 * @module
 */
import { AbstractStep, ALLOWED, DEPTH, HEADER, INVISIBLE_STEP, Search, StepTable, Trees } from "./abi"
import { ByOutcome, Words } from "./arrays"
import { gathered, recordOf, results, walk } from "./look-ups"

/**
 * Skips the steps that are known to satisfy the step predicates, and returns the index of the first other step.
 * `tables` caches the known results, in one table per outcome and group of predicates. A table's index is made of bits
 * of the source state.
 */
export function firstUnknownStep(
  search: Search,
  table: StepTable,
  tables: ByOutcome<Words>,
  from: i32,
  count: i32,
): i32 {
  const groups = table.groups
  const cellIndices = table.cellIndices
  let record = -1
  for (let index = from; index < count; index++) {
    const outcome = search.outcomes[index]
    if (!tables.has(outcome)) {
      results.wanted = outcome
      return index
    }
    if (search.parents[index] != record) {
      // Compute the table indices once per source state. The successors of one state are adjacent in the batch.
      record = search.parents[index]
      const vector = recordOf(search, record).from(HEADER)
      for (let group = 0; group < groups.length; group++) cellIndices[group] = gathered(groups[group], vector)
    }
    for (let group = 0; group < groups.length; group++) {
      if (load<u8>(tables.get(outcome)[group] + cellIndices[group]) == 0) return index
    }
  }
  return count
}

/** Skips the steps that the abstract model is known to allow, and returns the index of the first other step. */
export function firstUnknownRefined(
  search: Search,
  trees: Trees,
  steps: ByOutcome<AbstractStep>,
  from: i32,
  count: i32,
): i32 {
  /** The address of the cache entry that was used last. Most steps from one state share an entry. */
  let cell = 0
  /** The address of the cache table that contains `cell`. */
  let cells = 0
  /** The source state for which `cell` was computed, as an index into the frontier page. */
  let record = -1
  for (let index = from; index < count; index++) {
    const outcome = search.outcomes[index]
    if (!steps.has(outcome)) {
      results.wanted = outcome
      return index
    }
    const step = steps.get(outcome)
    if (changetype<usize>(step) == usize(INVISIBLE_STEP)) continue
    const vector = recordOf(search, search.parents[index]).from(HEADER)
    // Skip a step that is cached as allowed. Up to 16 abstract steps share one cache table. Each step owns one bit of
    // every entry, and a set bit means "allowed".
    if (step.bit != 0) {
      if (step.cells != cells || search.parents[index] != record) {
        cells = step.cells
        record = search.parents[index]
        cell = cells + 2 * gathered(step.runs, vector)
      }
      if ((load<u16>(cell) & step.bit) != 0) continue
    }
    if (walk(trees, step.root, search.layout, vector) != ALLOWED) return index
    if (step.bit != 0) store<u16>(cell, load<u16>(cell) | step.bit)
  }
  return count
}

/**
 * Drops the successors whose fingerprints were seen recently, as `step/recent.ts` does. Returns how many are left.
 *
 * @param isSalted - true if the search checks liveness. Two equal successors then count as duplicates only if their
 * parents have the same liveness labels and depth.
 */
export function dropRecent(search: Search, halves: Words, buckets: i32, count: i32, isSalted: bool): i32 {
  const instances = search.instances
  const outcomes = search.outcomes
  const parents = search.parents
  const lo = search.lo
  const hi = search.hi
  let remaining = 0
  for (let index = 0; index < count; index++) {
    const nextLo = lo[index]
    const nextHi = hi[index]
    const bucket = halves.from((nextLo & (buckets - 1)) << 1)
    let saltedLo = nextLo
    let saltedHi = nextHi
    if (isSalted) {
      saltedLo ^= search.classes[parents[index]]
      saltedHi ^= recordOf(search, parents[index])[DEPTH]
    }
    const differs = (bucket[0] ^ saltedLo) | (bucket[1] ^ saltedHi)
    bucket[0] = saltedLo
    bucket[1] = saltedHi
    // Copy every successor, but advance `remaining` only if it is new. This avoids a branch that the CPU could not
    // predict.
    lo[remaining] = nextLo
    hi[remaining] = nextHi
    instances[remaining] = instances[index]
    outcomes[remaining] = outcomes[index]
    parents[remaining] = parents[index]
    remaining += i32(differs != 0)
  }
  return remaining
}
