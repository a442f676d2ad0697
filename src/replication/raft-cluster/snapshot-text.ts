/**
 * The serialized form of a snapshot, which is measured and sent in chunks.
 *
 * @module
 */
import { isPlain } from "../../model/values/plain.ts"
import type { RaftSnapshot } from "./message.ts"

/** Snapshots are immutable, so each is serialized once, not once per chunk. */
const texts = new WeakMap<RaftSnapshot, string>()

const sorted = (_: string, value: unknown): unknown =>
  isPlain(value) ? Object.fromEntries(Object.keys(value).toSorted().map((key) => [key, value[key]])) : value

/** JSON with sorted keys. Equal snapshots must give equal chunks, or a handler would not be a function of the state. */
export const snapshotText = (snapshot: RaftSnapshot): string => {
  const text = texts.get(snapshot) ?? JSON.stringify(snapshot, sorted)
  texts.set(snapshot, text)
  return text
}
