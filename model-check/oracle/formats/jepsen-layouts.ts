/**
 * The fast path for Jepsen's operations in EDN. Nearly all maps of a history have the same keys in the same order, so a
 * regular expression for each such layout replaces the parser. It accepts only the valid operations of clients, and
 * only simple values.
 *
 * @module
 */
import { SIMPLE_VALUE, simpleValueOf } from "./edn.ts"
import { jepsenMap, type JepsenOperation, KNOWN_FIELDS, rejectionIn } from "./jepsen.ts"
import type { WrittenValue } from "./text-values.ts"

/** The fields that a layout must have, and their patterns. */
const REQUIRED = new Map([
  ["process", String.raw`(0|[1-9]\d{0,14})`],
  ["type", ":(invoke|ok|fail|info)"],
  ["f", String.raw`:([\w-]+)`],
])

/** Finds the likely keys of a map. A wrong guess gives a layout that does not match. */
const KEYS = /(?<=^\{:|, :)[a-z][\w-]*/g

/** Compiling a layout takes longer than parsing, so only this many maps are tried as examples. */
const MAX_EXAMPLES = 20

/** The size of a regular expression is limited, so a longer map is no example. */
const MAX_LENGTH = 1_000

/** Parses a map that has one layout, or returns undefined. */
type Layout = (written: WrittenValue) => JepsenOperation | undefined

/** The layout of an example, if it suits the fast path. */
export const layoutOf = ({ text }: WrittenValue): Layout | undefined => {
  if (text.length > MAX_LENGTH) return undefined
  const names: ReadonlyArray<string> = text.match(KEYS) ?? []
  if (!REQUIRED.keys().every((name) => names.includes(name))) return undefined
  const pattern = new RegExp(
    `^\\{${names.map((name) => `:${name} ${REQUIRED.get(name) ?? SIMPLE_VALUE}`).join(", ")}\\}$`,
  )
  if (!pattern.test(text)) return undefined
  const groupOf = (name: string): number => names.lastIndexOf(name) + 1
  const [process, type, f, value] = ["process", "type", "f", "value"].map(groupOf)
  const others = names.filter((name) => !KNOWN_FIELDS.includes(name)).map((name) => ({ name, group: groupOf(name) }))
  return (written) => {
    const found = pattern.exec(written.text)
    if (found === null) return undefined
    let extra: { [name: string]: unknown } | undefined
    for (const { group, name } of others) (extra ??= {})[name] = simpleValueOf(found[group])
    return {
      // V8 caches the text of a number, so the operations of a process share one string.
      process: String(Number(found[process])),
      type: found[type],
      f: found[f],
      key: extra?.["key"] ?? undefined,
      value: value === 0 ? null : simpleValueOf(found[value]),
      isNamed: false,
      extra,
      reject: rejectionIn(written),
    }
  }
}

/** Creates a parser for the maps of one file. Its results are those of {@link jepsenMap}. */
export const jepsenMaps = (): typeof jepsenMap => {
  const layouts: Array<Layout> = []
  let examples = 0
  return (written, mayBeAnonymous) => {
    for (const layout of layouts) {
      const operation = layout(written)
      if (operation !== undefined) return operation
    }
    const layout = examples++ < MAX_EXAMPLES ? layoutOf(written) : undefined
    if (layout !== undefined) layouts.push(layout)
    return jepsenMap(written, mayBeAnonymous)
  }
}
