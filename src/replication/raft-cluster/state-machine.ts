/**
 * Applies requests to the replicated object.
 *
 * The state of a key-value store is an immutable record, so a write copies all its keys. Once the store is large,
 * writes therefore go to a small table, `recentWrites`, which the next snapshot merges into the record.
 *
 * @module
 */
import type { Schema } from "effect"
import { keyingOf } from "../../history/keyed.ts"
import { applyOnce, type ClientRequest } from "../sessions.ts"
import { hash } from "./hash.ts"
import type { Settings } from "./options.ts"
import type { State } from "./state.ts"

const BUCKETS = 64

type Store = { readonly [key: string]: Schema.Json }

const bucketOf = (key: string): string => String(hash(key) % BUCKETS)

/** The part of a store that an operation on this key can see. */
const partOf = ({ recentWrites, sessions }: State, key: string): Store => {
  const [recent = {}, store] = [recentWrites?.[bucketOf(key)], sessions.object as Store]
  const values = Object.hasOwn(recent, key) ? recent[key]! : Object.hasOwn(store, key) ? [store[key]!] : []
  return Object.fromEntries(values.map((value) => [key, value]))
}

/** Applies a committed request, unless its client's session shows that it is a duplicate. */
export const applyRequest = ({ object, snapshotEntries }: Settings, state: State, request: ClientRequest): State => {
  const { recentWrites, sessions } = state
  const key = keyingOf(object)?.(request.operation)
  // Without automatic snapshots, the table would grow as large as the store.
  const isLarge = () => snapshotEntries < Infinity && Object.keys(sessions.object as Store).length >= snapshotEntries
  if (key === undefined || (recentWrites === undefined && !isLarge())) {
    return { ...state, sessions: applyOnce(object, sessions, request) }
  }
  const before = partOf(state, key)
  const applied = applyOnce(object, { ...sessions, object: before }, request)
  const after = applied.object as Store
  const bucket = bucketOf(key)
  const written = after !== before && { [bucket]: { ...recentWrites?.[bucket], [key]: Object.values(after) } }
  return { ...state, sessions: { ...applied, object: sessions.object }, recentWrites: { ...recentWrites, ...written } }
}

/** The result of a read-only operation. */
export const query = ({ object }: Settings, state: State, operation: Schema.Json): Schema.Json => {
  const key = state.recentWrites && keyingOf(object)?.(operation)
  return object.apply(key === undefined ? state.sessions.object : partOf(state, key), operation)[1]
}

/**
 * The replicated object at a Raft server, after all entries that the server has applied.
 *
 * Prefer it to `state.sessions.object`. For a `keyValueStore` with `limits.snapshotEntries` keys or more, that field
 * lacks the writes since the last snapshot, and this function copies the store to add them.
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
  if (recentWrites === undefined) return sessions.object
  const store = new Map(Object.entries(sessions.object as Store))
  for (const [key, values] of Object.values(recentWrites).flatMap((bucket) => Object.entries(bucket))) {
    if (values.length === 0) store.delete(key)
    else store.set(key, values[0]!)
  }
  return Object.fromEntries(store)
}
