/**
 * Builds the frontier entries of the new states in a batch of successors. It stops before a state that may be a
 * counterexample or a witness of a property.
 *
 * @module
 */
import { DEPTH, FRESH, HEADER, HI, LO, NUMBER, Outcome, PredicateGroup, Search } from "./abi"
import { ByOutcome, List, NONE, Words } from "./arrays"
import { gathered, recordOf, results, walk, writesOf } from "./look-ups"

/**
 * Whether a state is known to be neither a counterexample nor a witness for the predicates in `groups`. Returns false
 * if a decision tree does not know its result.
 */
function hold(search: Search, groups: List<PredicateGroup>, vector: Words): bool {
  for (let index = 0; index < groups.length; index++) {
    const group = groups[index]
    const cell = group.cells == NONE ? NONE : group.cells + gathered(group.runs, vector)
    // Skip the group if its cache has a 1 for these field values: they have already passed all its predicates.
    if (cell != NONE && load<u8>(cell) == 1) continue
    for (let at = 0; at < group.predicates.length; at += 2) {
      const result = walk(search.trees, group.predicates[at], search.layout, vector)
      if (result < 0 || result == group.predicates[at + 1]) return false
    }
    if (cell != NONE) store<u8>(cell, 1)
  }
  return true
}

/** Evaluates decision trees on a state, and writes their results to `labels`. Returns false if a result is unknown. */
function label(search: Search, roots: List<i32>, vector: Words, labels: Words): bool {
  for (let at = 0; at < roots.length; at++) {
    const result = walk(search.trees, roots[at], search.layout, vector)
    if (result < 0) return false
    labels[at] = result
  }
  return true
}

/** Applies a step's writes to a vector, in place. Returns false if a written value does not fit its field. */
function apply(search: Search, outcome: Outcome, vector: Words): bool {
  const layout = search.layout
  for (let at = 0; at < outcome.length; at += 2) {
    const field = writesOf(outcome)[at]
    const word = vector.from(layout.word[field])
    const shift = layout.shift[field]
    const mask = layout.mask[field]
    const written = writesOf(outcome)[at + 1]
    // A negative value adds copies of a bag element. For example, -2 adds two copies.
    const number = written < 0 ? ((word[0] >>> shift) & mask) - written : written
    if ((number & ~mask) != 0) return false
    word[0] = (word[0] & ~(mask << shift)) | (number << shift)
  }
  return true
}

/**
 * Builds the frontier entries of the new successors in the batch, starting at index `from`.
 *
 * @param built - the output buffer, for up to `capacity` entries.
 * @param steps - receives two words for each new state: its parent's ID, and the action instance that leads to it.
 * @param roots - the trees of the predicates that liveness evaluates on every state.
 * @param labels - receives the results of those predicates for each new state.
 * @param first - the ID of the first new state.
 * @returns the index of the first unprocessed successor.
 */
export function build(
  search: Search,
  outcomes: ByOutcome<Outcome>,
  affected: ByOutcome<List<PredicateGroup>>,
  built: Words,
  capacity: i32,
  steps: Words,
  roots: List<i32>,
  labels: Words,
  first: i32,
  from: i32,
  count: i32,
): i32 {
  const found = search.found
  const stride = search.stride
  for (let index = from; index < count; index++) {
    // The state was visited before.
    if (found[index] >= 0) continue
    // Return to JavaScript if the visited set is full, or if the output buffer is full.
    if (found[index] != FRESH || results.count == capacity) return index
    const outcome = search.outcomes[index]
    if (!outcomes.has(outcome) || !affected.has(outcome)) {
      results.wanted = outcome
      return index
    }
    const parent = recordOf(search, search.parents[index])
    const record = built.from(results.count * stride)
    record[LO] = search.lo[index]
    record[HI] = search.hi[index]
    record[NUMBER] = first + results.count
    record[DEPTH] = parent[DEPTH] + 1
    for (let word = HEADER; word < stride; word++) record[word] = parent[word]
    const vector = record.from(HEADER)
    if (!apply(search, outcomes.get(outcome), vector) || !hold(search, affected.get(outcome), vector)) return index
    if (!label(search, roots, vector, labels.from(results.count * roots.length))) return index
    steps[2 * results.count] = parent[NUMBER]
    steps[2 * results.count + 1] = search.instances[index]
    results.count++
  }
  return count
}
