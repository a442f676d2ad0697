/**
 * The writes to a large key-value store since its last snapshot.
 *
 * @module
 */
import { Schema } from "effect"
import { withLogMigration } from "../../model/log-migration.ts"
import { isPlain } from "../../model/values/plain.ts"

const Buckets = Schema.Record(Schema.String, Schema.Record(Schema.String, Schema.Array(Schema.Json)))

/** A copy of a store with the writes applied. */
export const withWrites = <V>(
  store: { readonly [key: string]: V },
  writes: typeof Buckets.Type,
): { readonly [key: string]: V | Schema.Json } => {
  const merged = new Map<string, V | Schema.Json>(Object.entries(store))
  for (const [key, values] of Object.values(writes).flatMap((bucket) => Object.entries(bucket))) {
    if (values.length === 0) merged.delete(key)
    else merged.set(key, values[0])
  }
  return Object.fromEntries(merged)
}

/**
 * The field of a server's state.
 *
 * @remarks Version 0.4.0 logged `sessions.object` without these writes.
 */
export const RecentWrites = withLogMigration(Schema.optionalKey(Buckets), (state) => {
  const { recentWrites, sessions } = state
  if (!isPlain(sessions) || !isPlain(sessions["object"]) || !Schema.is(Buckets)(recentWrites)) return state
  return { ...state, sessions: { ...sessions, object: withWrites(sessions["object"], recentWrites) } }
})
