/**
 * The field paths of a search condition, such as `s2.role.votes`.
 *
 * JavaScript reads a misspelt field as `undefined`, and the search would then report that no state matches. It also
 * tells `2` from `"2"` and a tagged record from its tag, which the tables show alike. So each path is replaced by a call
 * that follows it, records whether it exists, and compares it with a literal as the tables show it.
 *
 * @module
 */
import type { AnyState } from "../../src/model/actions/action.ts"
import { showValue } from "../report/text/value.ts"
import type { ShownProcess } from "./shown-processes.ts"

const NAME = String.raw`[\p{L}_$][\p{L}\p{N}_$]*`
const STRING = String.raw`"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'`
const LITERAL = String.raw`${STRING}|-?\d+(?![\w.])|(?:true|false|null)\b`
const EQUALS = String.raw`\s*[!=]==?\s*`

/** A key in brackets, or a field that is not called as a method. */
const KEY = String.raw`(?:\?\.)?\[(\d+|${STRING})\]|\??\.(${NAME})(?![\p{L}\p{N}_$]|\s*\()`

/** A string, a template, a regular expression, or an operator that is a word. A slash after an operand divides. */
const VERBATIM = String.raw`${STRING}|\x60[^\x60]*\x60|(?<![\p{L}\p{N}_$)\]]\s*)/(?:\\.|[^/\\])+/|(?:new|typeof)\s`

/** A text that is left alone, or a name with its keys. */
const PATH = new RegExp(
  String.raw`${VERBATIM}|(?<![\p{L}\p{N}_$]|[^.]\.)(?<root>${NAME})(?<keys>(?:${KEY})*)`,
  "gu",
)

/** The name by which the rewritten condition calls {@link FieldPaths.read}. */
export const READ = "$read"

/** A second name for the state, since a callback in the condition may shadow `s`. */
export const STATE = "$state"

/** A field that was read, but that no state had. */
interface MissingField {
  /** The path of its record. */
  readonly parent: string
  readonly name: string
  /** The fields that the record had instead. */
  readonly others: ReadonlyArray<string>
}

/** A path that was compared with a text, and has never had that value. */
interface Unmatched {
  readonly name: string
  readonly wanted: string
  /** Some of the values that it had. */
  readonly seen: ReadonlyArray<string>
}

/** The number of values that are remembered for each path. */
const MAX_SEEN = 6

interface FieldPath {
  readonly root: string
  readonly keys: ReadonlyArray<string>
  /** The literal with which the path is compared, if any. */
  readonly compared: { readonly value: unknown } | undefined
  /** The largest number of its keys that existed in one state, or -1 before it is read. */
  existing: number
  /** The fields that were there in place of the next key. */
  others: Set<string>
  /** Its first values, as text, until one matches the literal. */
  seen: Set<string> | "matched"
}

const valueOf = (literal: string): unknown => new Function(`return ${literal}`)()

const isShownAs = (value: unknown, literal: unknown): boolean =>
  value === literal || (typeof value !== "string" && showValue(value) === literal) ||
  (typeof literal === "string" && (value as { readonly _tag?: unknown } | undefined)?._tag === literal)

const fieldsOf = (value: unknown): ReadonlyArray<string> =>
  typeof value === "object" && value !== null ? Object.keys(value) : []

/** The value of a field, in a list that is empty if there is no such field. */
const fieldOf = (parent: any, key: string): ReadonlyArray<unknown> => {
  const value = parent?.[key]
  return value !== undefined || fieldsOf(parent).includes(key) ? [value] : []
}

/** The field paths of one condition. */
export class FieldPaths {
  /** The condition, with calls in place of its paths. Its scope must have {@link READ}, and the state as {@link STATE}. */
  readonly rewritten: string
  readonly #paths: Array<FieldPath> = []
  readonly #processes: ReadonlyMap<string, ShownProcess>

  constructor(text: string, processes: ReadonlyMap<string, ShownProcess>) {
    this.#processes = processes
    this.rewritten = text.replaceAll(PATH, (whole: string, ...rest: ReadonlyArray<any>) => {
      const [start, { keys: written = "", root }] = [rest.at(-3), rest.at(-1)]
      if (root === undefined) return whole
      const keys = Array.from(
        (written as string).matchAll(new RegExp(KEY, "gu")),
        ([, literal, name]) => name ?? String(valueOf(literal)),
      )
      const [before, after] = [text.slice(0, start), text.slice(start + whole.length)]
      const [, literal] = new RegExp(`^${EQUALS}(${LITERAL})`, "u").exec(after) ??
        (/^\s*[.[(]/.test(after) ? null : new RegExp(`(${LITERAL})${EQUALS}$`, "u").exec(before)) ?? []
      if (keys.length === 0 && literal === undefined) return whole
      const compared = literal === undefined || /typeof\s*$/.test(before) ? undefined : { value: valueOf(literal) }
      const index = this.#paths.push({ root, keys, compared, existing: -1, others: new Set(), seen: new Set() }) - 1
      // A method call or a computed key on a missing field reads as `undefined` too.
      const chain = after.startsWith(".") ? "?" : after.startsWith("[") ? "?." : ""
      return `${READ}(${STATE}, ${root}, ${index})${chain}`
    })
  }

  /** Follows a path from the value of its root. A field that is missing in this state reads as `undefined`. */
  read(s: AnyState, root: unknown, index: number): unknown {
    const path = this.#paths[index]
    const process = this.#processes.get(path.root)
    let values: ReadonlyArray<unknown> = [root]
    for (const [depth, key] of path.keys.entries()) {
      // Of a field's other readings, only a list has parts that a table shows.
      const parents = values.filter((value, at) => at === 0 || Array.isArray(value))
      const shown = depth === 0 ? process : undefined
      values = shown?.values(s, key) ?? parents.flatMap((parent) => fieldOf(parent, key))
      if (values.length > 0) continue
      if (depth > path.existing) Object.assign(path, { existing: depth, others: new Set() })
      if (depth === path.existing) {
        for (const field of shown?.fields(s) ?? fieldsOf(parents[0])) path.others.add(field)
      }
      return undefined
    }
    path.existing = path.keys.length
    const { compared } = path
    if (compared === undefined) return values[0]
    if (values.some((value) => isShownAs(value, compared.value))) {
      path.seen = "matched"
      return compared.value
    }
    if (path.seen !== "matched" && path.seen.size < MAX_SEEN) path.seen.add(showValue(values.at(-1)))
    return values[0]
  }

  get unmatched(): ReadonlyArray<Unmatched> {
    return this.#paths.flatMap(({ compared, keys, root, seen }) =>
      typeof compared?.value === "string" && seen !== "matched" && seen.size > 0
        ? [{ name: [root, ...keys].join("."), wanted: showValue(compared.value), seen: [...seen] }]
        : []
    )
  }

  /** Whether some path has led nowhere in every state in which it has been read. */
  get hasGaps(): boolean {
    return this.#paths.some(({ existing, keys }) => existing >= 0 && existing < keys.length)
  }

  /** The first field that was missing in every state in which it has been read. An index may be out of range. */
  get missing(): MissingField | undefined {
    const path = this.#paths.find(({ existing, keys }) => /^\D/.test(keys[existing] ?? ""))
    if (path === undefined) return undefined
    const { existing, keys, others, root } = path
    return { parent: [root, ...keys.slice(0, existing)].join("."), name: keys[existing], others: [...others] }
  }
}
