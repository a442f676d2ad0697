/**
 * The serialized form of a snapshot, which is sent in chunks, and measured against the log.
 *
 * @module
 */
import { keyingOf } from "../../history/keyed.ts"
import { stringifyExact } from "../../model/values/exact-json.ts"
import type { RaftLogEntry, RaftSnapshot } from "./message.ts"
import type { Settings } from "./options.ts"

/** Snapshots are immutable, so each is serialized once, not once per chunk. */
const texts = new WeakMap<RaftSnapshot, string>()

/** A shallow copy with sorted keys. */
const sorted = (record: object): object =>
  Object.fromEntries(Object.entries(record).toSorted(([one], [other]) => one < other ? -1 : 1))

/**
 * The object and the results keep the order of their keys: `apply` may depend on it, and replicas would diverge.
 * Keys whose order no operation can observe are sorted, so that states that are equal in a model give equal chunks.
 */
const canonical = (snapshot: RaftSnapshot, isKeyValueStore: boolean): object => {
  const { answers, expiry, object } = snapshot.sessions
  const sessions = sorted({
    ...snapshot.sessions,
    answers: sorted(Object.fromEntries(Object.entries(answers).map(([client, answer]) => [client, sorted(answer)]))),
    expiry: expiry && sorted(expiry),
    object: isKeyValueStore ? sorted(object as object) : object,
  })
  return sorted({ ...snapshot, sessions })
}

/** The JSON text of a snapshot. */
export const snapshotText = ({ object }: Settings, snapshot: RaftSnapshot): string => {
  const text = texts.get(snapshot) ?? stringifyExact(canonical(snapshot, keyingOf(object) !== undefined))
  texts.set(snapshot, text)
  return text
}

/** Entries are immutable too, so each is measured once. */
const lengths = new WeakMap<RaftLogEntry, number>()

/** The length of the JSON text of some entries. */
export const textLength = (entries: ReadonlyArray<RaftLogEntry>): number =>
  entries.reduce((total, entry) => {
    if (!lengths.has(entry)) lengths.set(entry, JSON.stringify(entry).length)
    return total + lengths.get(entry)!
  }, 0)
