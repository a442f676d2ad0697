/**
 * Matches the rows of two versions of a table: an array, a `Map` or a record.
 *
 * @module
 */
import { encode } from "../../../src/model/values/encoding.ts"
import { isPlain } from "../../../src/model/values/plain.ts"
import { showValue } from "../text/value.ts"

/** A row in both versions of a table. An added row has no `before`, and a removed row has no `after`. */
export interface Row {
  /** The text that follows the table's name: `[3]` or `.key`. */
  readonly place: string
  readonly before?: unknown
  readonly after?: unknown
}

type Entries = Iterable<readonly [unknown, unknown]>

const byKey = (before: Entries, after: Entries, placeOf: (key: unknown) => string): ReadonlyArray<Row> => {
  const rows = new Map<string, Row>()
  for (const [key, row] of before) rows.set(encode(key), { place: placeOf(key), before: row })
  for (const [key, row] of after) rows.set(encode(key), { ...rows.get(encode(key)), place: placeOf(key), after: row })
  return [...rows.values()]
}

const inBrackets = (key: unknown): string => `[${showValue(key)}]`

/** The indices to delete from `whole` so that `part` remains, if that is possible. */
const surplus = (whole: ReadonlyArray<string>, part: ReadonlyArray<string>): ReadonlyArray<number> | undefined => {
  const indices: Array<number> = []
  for (const [index, row] of whole.entries()) if (row !== part[index - indices.length]) indices.push(index)
  return whole.length - indices.length === part.length ? indices : undefined
}

const byIndex = (before: ReadonlyArray<unknown>, after: ReadonlyArray<unknown>): ReadonlyArray<Row> | undefined => {
  const [then, now] = [before, after].map((rows) => Array.from(rows, (row) => encode(row)))
  if (now.length < then.length) {
    return surplus(then, now)?.map((index) => ({ place: inBrackets(index), before: before[index] }))
  }
  const added = surplus(now, then)
  if (added !== undefined) return added.map((index) => ({ place: inBrackets(index), after: after[index] }))
  const replaced = new Set(then.filter((row, index) => row !== now[index]))
  const hasMoved = now.some((row, index) => row !== then[index] && replaced.has(row))
  // Unless the last row is still in its place, the new rows may have been inserted above it.
  const mayHaveMoved = now.length > then.length && then.at(-1) !== now[then.length - 1]
  return hasMoved || mayHaveMoved ? undefined : byKey(before.entries(), after.entries(), inBrackets)
}

/**
 * The rows of two versions of a table, including all that differ. A removed row of an array has its old index.
 *
 * @returns `undefined` if the values are not tables of one kind, or if an index may no longer mean the same row.
 */
export const matchedRows = (before: unknown, after: unknown): ReadonlyArray<Row> | undefined => {
  if (Array.isArray(before) && Array.isArray(after)) return byIndex(before, after)
  if (before instanceof Map && after instanceof Map) return byKey(before, after, inBrackets)
  return isPlain(before) && isPlain(after) && before["_tag"] === after["_tag"]
    ? byKey(Object.entries(before), Object.entries(after), (key) => `.${String(key)}`)
    : undefined
}
