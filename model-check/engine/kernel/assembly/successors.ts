/**
 * The kernel's version of `step/successors.ts`, for states whose steps are all cached in tables. It lists the same
 * successors in the same order.
 *
 * @module
 */
import {
  CHANGE,
  CHANGING,
  Cluster,
  DEPTH,
  DISABLED,
  EMPTY,
  ENABLED,
  Ends,
  FAIR_STEP,
  FAULTY,
  FIRST,
  HEADER,
  HI,
  JOINT_BRANCHES,
  JOINT_DIRECT,
  JOINT_HEADER,
  JOINT_STEPS,
  KINDS,
  LISTED,
  LISTED_HI,
  LISTED_INSTANCE,
  LISTED_LO,
  LISTED_OUTCOME,
  LO,
  NOTHING,
  Outcome,
  RELISTED,
  RELISTED_INSTANCE,
  RELISTED_OUTCOME,
  RELISTED_RECORD,
  Search,
  STUTTER,
  TransitionTable,
  TRUE,
  UNEXPANDED,
  VISITS,
} from "./abi"
import { ByOutcome, List, NONE, Words } from "./arrays"
import { childOf, gathered, recordOf, results, valueOf, walk, writesOf } from "./look-ups"

/** Returned instead of a count on a cache miss. */
const UNKNOWN = -1

/** Limits the moves of the insertion sort, which is quadratic. A state that needs more is left to JavaScript. */
const MAX_MOVES = 1 << 14

/**
 * Collects the steps of the *ungated* action instances, which take no element of a set or bag as an argument. Writes
 * them to `table.steps` in instance order. Returns the number of words written, or `UNKNOWN`.
 */
function noteUngated(search: Search, table: TransitionTable, root: i32, vector: Words): i32 {
  // Give up if the merged decision tree of these instances is stale or missing. Only JavaScript can build it.
  if (root == 0) return UNKNOWN
  const joint = table.joint
  const steps = table.steps
  let count = 0
  let length = 0
  let moves = 0
  joint.waiting[length++] = root
  while (length > 0) {
    const node = joint.pool.from(joint.waiting[--length])
    // Some instances here have no decision tree, so JavaScript must call their actions.
    if (node[JOINT_DIRECT] > 0) return UNKNOWN
    let at = JOINT_HEADER
    for (let left = node[JOINT_STEPS]; left > 0; left--, at += 2, count += 2) {
      // Insertion sort by instance, so that steps are listed in the same order as in JavaScript.
      let to = count
      for (; to > 0 && steps[to - 2] > node[at]; to -= 2) {
        steps[to] = steps[to - 2]
        steps[to + 1] = steps[to - 1]
      }
      steps[to] = node[at]
      steps[to + 1] = node[at + 1]
      moves += (count - to) >> 1
      if (moves > MAX_MOVES) return UNKNOWN
    }
    for (let left = node[JOINT_BRANCHES]; left > 0; left--, at++) {
      const child = childOf(joint.children, node[at], valueOf(search.layout, vector, joint.fields[node[at]]))
      if (child == 0) return UNKNOWN
      if (child != NOTHING) joint.waiting[length++] = child
    }
  }
  return count
}

/**
 * Looks up the outcome of an action instance that takes a set or bag element as an argument. The state has `copies`
 * copies of that element. Returns `UNKNOWN` if JavaScript must handle the state.
 */
function gatedOutcome(search: Search, table: TransitionTable, instance: i32, copies: i32, vector: Words): i32 {
  const tables = table.outcomes
  // Cached outcomes apply only if the state has exactly one copy of the element. Otherwise set `row` to 0, which
  // bypasses the cache.
  const row = copies == 1 ? tables.entered[tables.tableOf[instance]] : 0
  const cell = row == 0 ? 0 : tables.cells[row + tables.columnOf[instance]]
  if (cell > 0) return cell - 1
  const outcome = walk(search.trees, table.roots[instance], search.layout, vector)
  // Only JavaScript fills the cache. So if this outcome is cacheable, leave the state to JavaScript.
  return row != 0 && (outcome == DISABLED || tables.isWhole[instance] != 0) ? UNKNOWN : outcome
}

/**
 * Appends the steps of the *gated* action instances, which take an element of a set or bag as an argument. Only
 * instances whose element is present are evaluated. Returns the new number of words in `table.steps`, or `UNKNOWN`.
 */
function noteGated(search: Search, table: TransitionTable, count: i32, vector: Words): i32 {
  const gates = table.gates
  const tables = table.outcomes
  const entered = tables.entered
  const last = tables.tables.length
  for (let number = 1; number <= last; number++) {
    entered[number] = childOf(tables.rows, number, gathered(tables.tables[number - 1], vector))
    if (entered[number] == 0) return UNKNOWN
  }
  for (let word = 0; word < gates.masks.length; word++) {
    const present = vector[word] & gates.masks[word]
    if (present == 0) continue
    let open = tables.alwaysOpen[word]
    // Select the set elements in this vector word that may enable an instance. Each table of outcomes caches them as a
    // bit mask. A word has no mask if it was added after the tables were built.
    if (word < tables.stride) {
      for (let number = 1; number <= last; number++) open |= tables.cells[entered[number] + word]
    }
    for (let bits = present & open; bits != 0;) {
      const field = gates.fields[(word << 5) + 31 - clz(bits)]
      const shift = search.layout.shift[field]
      const copies = (present >>> shift) & search.layout.mask[field]
      bits &= ~(copies << shift)
      const behind = gates.behind[field]
      for (let index = 0; index < behind.length; index++) {
        const outcome = gatedOutcome(search, table, behind[index], copies, vector)
        if (outcome == DISABLED) continue
        if (outcome < 0) return UNKNOWN
        table.steps[count++] = behind[index]
        table.steps[count++] = outcome
      }
    }
  }
  return count
}

/** The batch index at which the next successor of the current state is written. */
let next = 0
/** The number of enabled action instances in the current state so far. */
let enabled = 0
/** A bit mask of the kinds of steps (such as `CHANGE` or `STUTTER`) found so far for the current state. */
let kinds = 0
/** Per instance: `FAIR_STEP` if its action is fair, else 0. Absent without liveness properties. */
let fairSteps = changetype<Words>(NONE)
/** The output buffer for stuttering steps; null if they are not needed. */
let stutters = changetype<Words>(NONE)
/** The number of words that have been written to `stutters`. */
let noted = 0

function noteStutter(number: i32, instance: i32, outcome: i32): void {
  stutters[noted + RELISTED_RECORD] = number
  stutters[noted + RELISTED_INSTANCE] = instance
  stutters[noted + RELISTED_OUTCOME] = outcome
  noted += RELISTED
}

/**
 * Lists a state's successors from the tables of the *clusters*. A cluster is a group of actions that touch so few bits
 * that one table holds all their successors. Returns false on a table miss.
 */
function listClusters(search: Search, clusters: List<Cluster>, number: i32): bool {
  const record = recordOf(search, number)
  const parentLo = record[LO]
  const parentHi = record[HI]
  const instances = search.instances
  const outcomes = search.outcomes
  const parents = search.parents
  const lo = search.lo
  const hi = search.hi
  let to = results.count
  let sum = 0
  let all = 0
  for (let index = 0; index < clusters.length; index++) {
    const cluster = clusters[index]
    const at = cluster.list = cluster.cells[gathered(cluster.runs, record.from(HEADER))]
    if (at == EMPTY) continue
    if (at == 0) return false
    const list = cluster.lists.from(at)
    sum += list[ENABLED]
    all |= list[KINDS]
    for (let entry = list.from(FIRST), end = to + list[CHANGING]; to < end; to++, entry = entry.from(LISTED)) {
      instances[to] = entry[LISTED_INSTANCE]
      outcomes[to] = entry[LISTED_OUTCOME]
      lo[to] = parentLo ^ entry[LISTED_LO]
      hi[to] = parentHi ^ entry[LISTED_HI]
      parents[to] = number
    }
  }
  next = to
  enabled = sum
  kinds = all
  return true
}

/**
 * Adds the successor of each step to the batch. `steps` holds pairs of an action instance and its outcome. Returns
 * false if an outcome is not in the heap yet, or if a bag element reaches a count that the search has not seen for it.
 */
function listNoted(search: Search, steps: Words, count: i32, outcomes: ByOutcome<Outcome>, number: i32): bool {
  const record = recordOf(search, number)
  const layout = search.layout
  const keyLo = layout.keyLo
  const keyHi = layout.keyHi
  for (let step = 0; step < count; step += 2) {
    if (!outcomes.has(steps[step + 1])) {
      results.wanted = steps[step + 1]
      return false
    }
    const outcome = outcomes.get(steps[step + 1])
    let lo = record[LO]
    let hi = record[HI]
    let changed = 0
    for (let at = 0; at < outcome.length; at += 2) {
      const field = writesOf(outcome)[at]
      const keys = layout.keyBase[field]
      const before = valueOf(layout, record.from(HEADER), field)
      let after = writesOf(outcome)[at + 1]
      if (after < 0) {
        after = before - after
        // Leave the state to JavaScript if the element's new count does not fit its field, or has no hash key yet.
        if ((after & ~layout.mask[field]) != 0 || (keyLo[keys + after] | keyHi[keys + after]) == 0) return false
      }
      changed |= before ^ after
      lo ^= keyLo[keys + before] ^ keyLo[keys + after]
      hi ^= keyHi[keys + before] ^ keyHi[keys + after]
    }
    kinds |= (changed == 0 ? STUTTER : CHANGE) << (FAULTY * outcome.isFault)
    if (changed == 0) {
      if (changetype<usize>(stutters) != NONE) noteStutter(number, steps[step], steps[step + 1])
      continue
    }
    if (changetype<usize>(fairSteps) != NONE && outcome.isFault == 0) kinds |= fairSteps[steps[step]] & FAIR_STEP
    search.instances[next] = steps[step]
    search.outcomes[next] = steps[step + 1]
    search.lo[next] = lo
    search.hi[next] = hi
    search.parents[next++] = number
  }
  enabled += count >> 1
  return true
}

/**
 * Whether the current state is known to pass every predicate on terminal states, such as the deadlock check. `ends` has
 * two words per predicate: a mask of step kinds, and the root of a decision tree. The state passes if it has a step of
 * those kinds, or if the tree returns true.
 */
function mayEnd(search: Search, ends: List<i32>, vector: Words): bool {
  for (let at = 0; at < ends.length; at += 2) {
    if ((kinds & ends[at]) == 0 && walk(search.trees, ends[at + 1], search.layout, vector) != TRUE) return false
  }
  return true
}

/** Lists a state's successors, or returns false if JavaScript must do it. Counters change only on success. */
function listRecord(
  search: Search,
  table: TransitionTable,
  root: i32,
  ends: Ends,
  outcomes: ByOutcome<Outcome>,
  number: i32,
): bool {
  const vector = recordOf(search, number).from(HEADER)
  if (ends.constraint.length > 0) {
    const within = walk(search.trees, ends.constraint[0], search.layout, vector)
    if (within == 0) results.outside++
    search.kinds[number] = UNEXPANDED
    // Stop unless the state is within the constraint. A state outside it (0) is done, as it has no successors to list.
    // If the constraint's result is not cached (-1), JavaScript must handle the state.
    if (within != TRUE) return within == 0
  }
  if (!listClusters(search, table.clusters, number)) return false
  let count = changetype<usize>(table.joint) == NONE ? 0 : noteUngated(search, table, root, vector)
  if (count != UNKNOWN && changetype<usize>(table.gates) != NONE) count = noteGated(search, table, count, vector)
  if (count == UNKNOWN || (count > 0 && !listNoted(search, table.steps, count, outcomes, number))) return false
  if ((kinds & CHANGE) == 0 && !mayEnd(search, ends.ends, vector)) return false

  // Nothing can fail from here on, so the counts can be committed.
  for (let index = 0; index < table.clusters.length; index++) {
    const cluster = table.clusters[index]
    cluster.lists[cluster.list + VISITS] += 1
  }
  for (let step = 0; step < count; step += 2) table.enabled[table.steps[step]] += 1
  search.kinds[number] = kinds
  results.count = next
  results.generated += enabled
  if (enabled > 0 && (kinds & (CHANGE | (CHANGE << FAULTY))) == 0) results.stuttering++
  return true
}

/**
 * Lists the successors of frontier states until the batch is full, a state is too deep, or a cache misses.
 *
 * @param root - the root of the merged decision tree for `noteUngated`; 0 if that tree is stale or missing.
 * @returns the page index of the first unprocessed state.
 */
export function list(
  search: Search,
  table: TransitionTable,
  root: i32,
  ends: Ends,
  outcomes: ByOutcome<Outcome>,
  fair: Words,
  from: i32,
  to: i32,
  enough: i32,
  tooDeep: i32,
): i32 {
  fairSteps = fair
  stutters = changetype<Words>(NONE)
  let number = from
  while (
    number < to && results.count < enough && recordOf(search, number)[DEPTH] < tooDeep &&
    listRecord(search, table, root, ends, outcomes, number)
  ) number++
  return number
}

/**
 * Lists the steps of an expanded state again, without adding to the search's statistics. Returns false if JavaScript
 * must do it.
 */
function relistRecord(
  search: Search,
  table: TransitionTable,
  root: i32,
  outcomes: ByOutcome<Outcome>,
  number: i32,
): bool {
  const vector = recordOf(search, number).from(HEADER)
  if (!listClusters(search, table.clusters, number)) return false
  noted = results.stutters
  for (let index = 0; changetype<usize>(stutters) != NONE && index < table.clusters.length; index++) {
    const cluster = table.clusters[index]
    if (cluster.list == EMPTY) continue
    // A cluster's successor list ends with its stuttering steps, as pairs of instance and outcome.
    const list = cluster.lists.from(cluster.list)
    const pairs = list.from(FIRST + LISTED * list[CHANGING])
    for (let at = 0; at < 2 * (list[ENABLED] - list[CHANGING]); at += 2) noteStutter(number, pairs[at], pairs[at + 1])
  }
  let steps = changetype<usize>(table.joint) == NONE ? 0 : noteUngated(search, table, root, vector)
  if (steps != UNKNOWN && changetype<usize>(table.gates) != NONE) steps = noteGated(search, table, steps, vector)
  if (steps == UNKNOWN || (steps > 0 && !listNoted(search, table.steps, steps, outcomes, number))) return false
  results.count = next
  results.stutters = noted
  return true
}

/**
 * Lists the steps of expanded states again for `liveness/expander.ts`, until the batch is full or a cache misses.
 *
 * @param idle - the output buffer for stuttering steps; absent if they are not needed.
 * @returns the page index of the first unprocessed state.
 */
export function relist(
  search: Search,
  table: TransitionTable,
  root: i32,
  outcomes: ByOutcome<Outcome>,
  idle: Words,
  from: i32,
  to: i32,
  enough: i32,
): i32 {
  fairSteps = changetype<Words>(NONE)
  stutters = idle
  let number = from
  while (
    number < to && results.count < enough && results.stutters < RELISTED * enough &&
    relistRecord(search, table, root, outcomes, number)
  ) number++
  return number
}
