/**
 * JSON texts that preserve `-0` and objects without a prototype. Both are valid JSON values that `JSON.stringify`
 * changes, and a program can observe the change. The text of any other value is ordinary JSON.
 *
 * @module
 */
import { Chunk } from "effect"
import { isPlain } from "./plain.ts"

/** Whether a value is `-0` or has no prototype, and the same for those of its parts that contain such a value. */
type Marks = readonly [isMarked: boolean, parts: { readonly [key: string]: Marks }]

/** Starts a text with marks, which take its first line. No JSON text starts with it. */
const MARKED = "~"

/** The positions of `-0` and of objects without a prototype in a value, if there are any. */
export const marksOf = (value: unknown): Marks | undefined => {
  if (typeof value !== "object" || value === null) return Object.is(value, -0) ? [true, {}] : undefined
  if (ArrayBuffer.isView(value)) return undefined
  // The fields of a `Chunk` form a cycle.
  if (value instanceof Map || value instanceof Set || Chunk.isChunk(value)) return marksOf([...value])
  const parts: Array<readonly [string, Marks]> = []
  for (const key of Object.keys(value)) {
    const marks = marksOf(Reflect.get(value, key))
    if (marks !== undefined) parts.push([key, marks])
  }
  const isMarked = Object.getPrototypeOf(value) === null
  return isMarked || parts.length > 0 ? [isMarked, Object.fromEntries(parts)] : undefined
}

/** Applies marks to a newly parsed value. They may come from a peer, so only own properties are followed. */
const restore = (value: unknown, marks: Marks): any => {
  const [isMarked, parts] = marks
  if (typeof value !== "object" || value === null) return isMarked && value === 0 ? -0 : value
  if (value instanceof Map) return new Map(restore([...value], marks))
  if (value instanceof Set) return new Set(restore([...value], marks))
  if (Chunk.isChunk(value)) return Chunk.fromIterable(restore([...value], marks))
  for (const [key, inner] of Object.entries(parts)) {
    if (Object.hasOwn(value, key)) Reflect.set(value, key, restore(Reflect.get(value, key), inner))
  }
  return isMarked && isPlain(value) ? Object.assign(Object.create(null), value) : value
}

/** The text of a value, preceded by its marks if it has any. */
export const stringifyExact = (value: unknown, stringify: (value: unknown) => string = JSON.stringify): string => {
  const [text, marks] = [stringify(value), marksOf(value)]
  return marks === undefined ? text : `${MARKED}${JSON.stringify(marks)}\n${text}`
}

/** The inverse of {@link stringifyExact}. */
export const parseExact = <A>(text: string, parse: (text: string) => A = JSON.parse): A => {
  if (!text.startsWith(MARKED)) return parse(text)
  const end = text.indexOf("\n")
  return restore(parse(text.slice(end + 1)), JSON.parse(text.slice(MARKED.length, end)))
}
