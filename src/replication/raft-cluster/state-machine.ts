/**
 * Applies requests to the replicated object.
 *
 * The state of a key-value store is an immutable record, so a write copies all its keys. Once the store is large,
 * writes therefore go to a small table, `recentWrites`, which the next snapshot merges into the record. Until then,
 * `sessions.object` merges the two on demand, and the server itself never reads it.
 *
 * @module
 */
import type { Schema } from "effect"
import { tryQuery } from "../../history/failed-operation.ts"
import { keyingOf } from "../../history/keyed.ts"
import { withDerivedField } from "../../system/process/valid-change.ts"
import { applyOnce, type ClientRequest, type Sessions } from "../sessions.ts"
import { hash } from "./hash.ts"
import type { Settings } from "./options.ts"
import { withWrites } from "./recent-writes.ts"
import type { State } from "./state.ts"

const BUCKETS = 64

type Store = { readonly [key: string]: Schema.Json }

const bucketOf = (key: string): string => String(hash(key) % BUCKETS)

/** For sessions whose object is merged on demand, the same with the store before the recent writes. */
const unmerged = new WeakMap<Sessions, Sessions>()

const baseOf = (sessions: Sessions): Sessions => unmerged.get(sessions) ?? sessions

/** The part of a store that an operation on this key can see. */
const partOf = ({ recentWrites, sessions }: State, key: string): Store => {
  const [recent = {}, store] = [recentWrites?.[bucketOf(key)], baseOf(sessions).object as Store]
  const values = Object.hasOwn(recent, key) ? recent[key] : Object.hasOwn(store, key) ? [store[key]!] : []
  return Object.fromEntries(values.map((value) => [key, value]))
}

/** Applies a committed request, unless its client's session shows that it is a duplicate. */
export const applyRequest = ({ object, snapshotEntries }: Settings, state: State, request: ClientRequest): State => {
  const { recentWrites } = state
  const sessions = baseOf(state.sessions)
  const key = keyingOf(object)?.(request.operation)
  // Without automatic snapshots, the table would grow as large as the store.
  const isLarge = () => snapshotEntries < Infinity && Object.keys(sessions.object as Store).length >= snapshotEntries
  if (key === undefined || (recentWrites === undefined && !isLarge())) {
    return { ...state, sessions: applyOnce(object, state.sessions, request) }
  }
  const before = partOf(state, key)
  const applied = applyOnce(object, { ...sessions, object: before }, request)
  const after = applied.object as Store
  const bucket = bucketOf(key)
  const written = after !== before && { [bucket]: { ...recentWrites?.[bucket], [key]: Object.values(after) } }
  const layers = { sessions: { ...applied, object: sessions.object }, recentWrites: { ...recentWrites, ...written } }
  const merged = withDerivedField(layers.sessions, "object", () => raftObject(layers))
  unmerged.set(merged, layers.sessions)
  return { ...state, ...layers, sessions: merged }
}

/** The result of a read-only operation. */
export const query = ({ isRead, object }: Settings, state: State, operation: Schema.Json): Schema.Json => {
  const key = state.recentWrites && keyingOf(object)?.(operation)
  return tryQuery(object, key === undefined ? state.sessions.object : partOf(state, key), operation, "isRead", isRead)
}

/**
 * The replicated object at a Raft server, after all entries that the server has applied.
 *
 * @remarks It equals `state.sessions.object`, except in states that version 0.4.0 stored, where that field may lack the
 * writes since the last snapshot.
 *
 * @category Raft
 * @example
 * ```ts
 * import { register } from "touchstone"
 * import { raftObject, raftServer } from "touchstone/replication"
 *
 * const server = raftServer({ self: "s1", servers: ["s1"], clients: [], object: register(7) })
 * raftObject(server.start.state) // => 7
 * ```
 */
export const raftObject = ({ recentWrites, sessions }: Pick<State, "recentWrites" | "sessions">): Schema.Json => {
  if (recentWrites === undefined || unmerged.has(sessions)) return sessions.object
  return withWrites(sessions.object as Store, recentWrites)
}
