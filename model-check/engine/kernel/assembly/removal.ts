/**
 * Removes dead messages from a batch, as `explore/dead-message-reduction.ts` does with the tables of
 * `reduce/dead-messages/message-removal.ts`.
 *
 * @module
 */
import {
  ALL_LIVE,
  CHANGE,
  FAULTY,
  FOOTPRINT_END,
  FOOTPRINT_FAULT,
  FOOTPRINT_HEADER,
  FOOTPRINT_PROCESS,
  HEADER,
  HI,
  Layout,
  LO,
  LOCALS_ROOT,
  MESSAGE_WRITE,
  MESSAGE_WRITE_FIELD,
  MESSAGE_WRITE_FROM,
  MESSAGE_WRITE_NUMBER,
  MESSAGE_WRITE_TO,
  Removal,
  Search,
  STUTTER,
} from "./abi"
import { Words } from "./arrays"
import { childOf, recordOf, results, valueOf } from "./look-ups"

/** For the current successor: the number of fields from which dead messages have been removed so far. */
let removed: i32 = 0
/** XOR this into the low half of the successor's fingerprint to account for the removed messages. */
let removedLo: i32 = 0
/** XOR this into the high half of the successor's fingerprint to account for the removed messages. */
let removedHi: i32 = 0

/** Looks up the ID of each process's local state in a vector. Returns false if one is not in the table. */
function loadLocals(removal: Removal, layout: Layout, vector: Words): bool {
  const processes = removal.processes
  for (let process = 0; process < processes.length; process++) {
    const fields = processes[process]
    let node = LOCALS_ROOT
    for (let at = 0; at < fields.length; at++) {
      const field = fields[at]
      node = childOf(removal.ids, node, layout.keyBase[field] + valueOf(layout, vector, field))
      if (node == 0) return false
    }
    removal.locals[process] = node - 1
  }
  return true
}

/**
 * Records the removal of the dead messages in one field, which holds messages from process `from` to process `to`.
 * Returns false if the tables do not know which of them are dead.
 */
function clean(removal: Removal, layout: Layout, field: i32, number: i32, from: i32, to: i32): bool {
  const keys = layout.keyBase[field]
  const entry = childOf(removal.received, removal.locals[to] + 1, keys + number)
  if (entry == ALL_LIVE) return true
  if (entry == 0) return false
  const cleaned = childOf(removal.cleaned, entry, removal.locals[from]) - 1
  if (cleaned == number) return true
  if (cleaned < 0 || removed == removal.maxRemovals) return false
  removal.removals[removed++] = keys + cleaned
  removedLo ^= layout.keyLo[keys + number] ^ layout.keyLo[keys + cleaned]
  removedHi ^= layout.keyHi[keys + number] ^ layout.keyHi[keys + cleaned]
  return true
}

/**
 * Removes dead messages from the message fields whose sender or receiver is `process`. It skips the message fields that
 * the step writes, which `cleanWritten` handles. Returns false on a table miss.
 */
function cleanOwn(removal: Removal, layout: Layout, vector: Words, stride: i32, footprint: i32, process: i32): bool {
  const pool = removal.footprints.pool
  const messageFields = removal.messageFields
  const own = messageFields.masks.from(process * stride)
  const end = pool[footprint + FOOTPRINT_END]
  for (let word = 0; word < stride; word++) {
    let bits = vector[word] & own[word]
    while (bits != 0) {
      const field = messageFields.fields[(word << 5) + 31 - clz(bits)]
      bits &= ~(layout.mask[field] << layout.shift[field])
      let isWritten = 0
      for (let written = footprint + FOOTPRINT_HEADER; written < end; written += MESSAGE_WRITE) {
        isWritten |= i32(pool[written + MESSAGE_WRITE_FIELD] == field)
      }
      if (isWritten != 0) continue
      const number = valueOf(layout, vector, field)
      const ends = messageFields.ends.from(2 * field)
      if (!clean(removal, layout, field, number, ends[0], ends[1])) return false
    }
  }
  return true
}

/** Removes dead messages from the message fields that the step writes. Returns false on a table miss. */
function cleanWritten(removal: Removal, layout: Layout, vector: Words, footprint: i32): bool {
  const pool = removal.footprints.pool
  for (let at = footprint + FOOTPRINT_HEADER, end = pool[footprint + FOOTPRINT_END]; at < end; at += MESSAGE_WRITE) {
    const field = pool[at + MESSAGE_WRITE_FIELD]
    const written = pool[at + MESSAGE_WRITE_NUMBER]
    if (written == 0) continue
    const number = written < 0 ? valueOf(layout, vector, field) - written : written
    if (!clean(removal, layout, field, number, pool[at + MESSAGE_WRITE_FROM], pool[at + MESSAGE_WRITE_TO])) return false
  }
  return true
}

/**
 * Removes dead messages from the successors in the batch. It stops at a table miss, and before the last step of a state
 * that may be terminal. The successors that remain are moved down, starting at index `results.count`.
 *
 * @param recent - the cache of recent fingerprints, which has `buckets` buckets.
 * @param sample - keeps only one in this many successors; 1 keeps them all. Sampling is a cheap way to discover more
 * local steps of the processes. JavaScript also keeps every successor that adds a table entry, but the kernel never
 * adds one.
 * @param assumed - a bit mask of step kinds to assume for every state.
 * @param from - the batch index at which to start. It must be the first successor of its state.
 * @returns the index of the first unprocessed successor.
 */
export function removeDead(
  search: Search,
  removal: Removal,
  recent: Words,
  buckets: i32,
  sample: i32,
  assumed: i32,
  from: i32,
  count: i32,
): i32 {
  const layout = search.layout
  const footprints = removal.footprints
  const locals = removal.locals
  const parents = search.parents
  const stride = search.stride - HEADER
  let record = -1
  for (let index = from; index < count; index++) {
    const parent = recordOf(search, parents[index])
    const vector = parent.from(HEADER)
    if (parents[index] != record) {
      record = parents[index]
      results.kinds = assumed
      if (!loadLocals(removal, layout, vector)) return index
    }

    let outcome = search.outcomes[index]
    const footprint = outcome < footprints.count ? footprints.offsets[outcome] : 0
    if (footprint == 0) return index
    // Look up the process's next local state before dropping a duplicate. Even a duplicate may take a new local step,
    // which JavaScript must then record.
    const process = footprints.pool[footprint + FOOTPRINT_PROCESS]
    const before = process < 0 ? 0 : locals[process]
    const next = process < 0 ? 0 : childOf(removal.edges, outcome, before) - 1
    if (next < 0) return index

    const lo = search.lo[index]
    const hi = search.hi[index]
    const bucket = recent.from((lo & (buckets - 1)) << 1)
    const isDuplicate = bucket[0] == lo && bucket[1] == hi
    let kinds = results.kinds
    // Skip a duplicate only once its parent is known to have a step that changes the state. Until then, the duplicate
    // is needed to decide whether the parent is a deadlock.
    if (isDuplicate && (kinds & CHANGE) != 0) continue

    removed = removedLo = removedHi = 0
    if (next == before) {
      if (!cleanWritten(removal, layout, vector, footprint)) return index
    } else if (!isDuplicate) {
      locals[process] = next
      if (!cleanOwn(removal, layout, vector, stride, footprint, process)) return index
      if (!cleanWritten(removal, layout, vector, footprint)) return index
      locals[process] = before
    }

    const nextLo = lo ^ removedLo
    const nextHi = hi ^ removedHi
    // A step that only sends dead messages changes nothing once they are removed.
    const isStutter = removed > 0 && nextLo == parent[LO] && nextHi == parent[HI]
    kinds |= (isStutter ? STUTTER : CHANGE) << (FAULTY * footprints.pool[footprint + FOOTPRINT_FAULT])
    // No step of this state changes anything, so it may be terminal. JavaScript decides that.
    if ((kinds & CHANGE) == 0 && (index + 1 == count || parents[index + 1] != record)) return index
    const nextBucket = recent.from((nextLo & (buckets - 1)) << 1)
    const isRecent = nextBucket != bucket && nextBucket[0] == nextLo && nextBucket[1] == nextHi
    const remains = !isDuplicate && !isStutter && !isRecent && (sample == 1 || nextHi % sample == 0)
    for (let at = 0, end = remains ? removed : 0; at < end; at++) {
      outcome = childOf(removal.extended, outcome, removal.removals[at])
      if (outcome == 0) return index
    }

    // Change shared data only from here on, so that JavaScript can redo the step after any `return` above.
    results.kinds = kinds
    if (isDuplicate) continue
    bucket[0] = lo
    bucket[1] = hi
    if (isStutter) continue
    nextBucket[0] = nextLo
    nextBucket[1] = nextHi
    if (!remains) continue
    const to = results.count++
    search.instances[to] = search.instances[index]
    search.outcomes[to] = outcome
    search.lo[to] = nextLo
    search.hi[to] = nextHi
    parents[to] = record
  }
  return count
}
