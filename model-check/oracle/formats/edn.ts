/**
 * Parses EDN (*extensible data notation*), the format of Jepsen's histories, into plain data with EDN's equality: lists
 * equal vectors, sets and maps are unordered, `1` equals `1N`, and the keyword `:a` differs from the string `"a"`.
 *
 * @module
 */
import { Schema } from "effect"
import { positionsIn, type WrittenValue } from "./text-values.ts"
import { UnreadableHistory } from "./unreadable-history.ts"

/** A bare token: a keyword `:a`, a symbol `a`, a character `\a` or a ratio `1/2`. */
export class EdnWord extends Schema.Class<EdnWord>("EdnWord")({ word: Schema.String }) {
  override toString(): string {
    return this.word
  }

  toJSON(): string {
    return this.word
  }
}

/** An EDN value. A tagged value is an object; a Clojure record, such as `#jepsen.history.Op{…}`, is its map. */
export type EdnValue =
  | null
  | boolean
  | number
  | bigint
  | string
  | EdnWord
  | ReadonlyArray<EdnValue>
  | ReadonlySet<EdnValue>
  | ReadonlyMap<EdnValue, EdnValue>
  | { readonly tag: string; readonly value: EdnValue }

/** Matches a bare token. Clojure prints objects that have no EDN form as `#<…>`. */
const WORD = /#<[^>]*>|\\(?:[^\s,;"()[\]{}]+|[^])|#_|[^\s,;"()[\]{}]+/y

const SHORT_INTEGER = /^(?:0|[1-9]\d{0,14})$/
const INTEGER = /^[-+]?(?:0|[1-9]\d*)N?$/
const DECIMAL = /^[-+]?(?:0|[1-9]\d*)(?:\.\d*)?(?:[eE][-+]?\d+)?M?$/
const ESCAPE = /\\(?:u([\da-fA-F]{4})|([^]))/g
const ESCAPED: { readonly [letter: string]: string } = {
  t: "\t",
  r: "\r",
  n: "\n",
  b: "\b",
  f: "\f",
  "\\": "\\",
  "\"": "\"",
}
const LITERALS: { readonly [word: string]: EdnValue } = {
  true: true,
  false: false,
  "##Inf": Infinity,
  "##-Inf": -Infinity,
  "##NaN": NaN,
}

const words = new Map<string, EdnWord>()

/** The token with this spelling. The first 10,000 are interned. */
export const ednWord = (word: string): EdnWord => {
  let known = words.get(word)
  if (known === undefined) {
    known = new EdnWord({ word })
    if (words.size < 10_000) words.set(word, known)
  }
  return known
}

/** An entry of the parser's stack: an unclosed collection, or a tag that awaits its value. */
interface Open {
  readonly sign: string
  readonly at: number
  readonly parts: Array<EdnValue>
}

const ENDS: { readonly [sign: string]: string } = { "(": ")", "[": "]", "{": "}", "#{": "}" }

/** Throws an error for an offset in the text. */
type Fail = (at: number, reason: string) => never

/** The value of a bare token. */
export const atomOf = (token: string): EdnValue => {
  // Most tokens of a history are of the first three kinds, which need none of the later tests.
  if (token[0] === ":") return ednWord(token)
  if (token === "nil") return null
  if (SHORT_INTEGER.test(token)) return Number(token)
  if (Object.hasOwn(LITERALS, token)) return LITERALS[token]
  if (!INTEGER.test(token)) return DECIMAL.test(token) ? Number.parseFloat(token) : ednWord(token)
  const exact = BigInt(token.replace(/^\+|N$/g, ""))
  return Number.isSafeInteger(Number(exact)) ? Number(exact) : exact
}

/** A group that matches the usual values, which need no parser: a string without escapes, a bare token, or two. */
export const SIMPLE_VALUE = String.raw`("[^"\\]*"|[\w:.-]+|\[[\w:.-]+ [\w:.-]+\])`

/** The value of a text that matches {@link SIMPLE_VALUE}. */
export const simpleValueOf = (text: string): EdnValue => {
  if (text[0] === "\"") return text.slice(1, -1)
  if (text[0] !== "[") return atomOf(text)
  const space = text.indexOf(" ")
  return [atomOf(text.slice(1, space)), atomOf(text.slice(space + 1, -1))]
}

/** The offset after the string literal that starts at `at`. */
const endOfString = (text: string, at: number, fail: Fail): number => {
  let end = at + 1
  for (; text[end] !== "\""; end += text[end] === "\\" ? 2 : 1) {
    if (end >= text.length) fail(at, "this quotation mark is not closed")
  }
  return end + 1
}

/** The value of the string literal that starts at `at`, given the text between its quotes. */
const unescaped = (content: string, at: number, fail: Fail): string =>
  !content.includes("\\") ? content : content.replace(ESCAPE, (escape, code?: string, letter = "") =>
    code === undefined
      ? ESCAPED[letter] ?? fail(at, `unknown escape sequence ${escape} in an EDN string`)
      : String.fromCharCode(Number.parseInt(code, 16)))

/** Adds a value to the innermost open collection or tag, or else to the values of the top level. */
const add = (value: EdnValue, open: Array<Open>, found: Array<EdnValue>): void => {
  const within = open.at(-1)
  if (within === undefined || !within.sign.startsWith("#") || within.sign === "#{") {
    return void (within?.parts ?? found).push(value)
  }
  open.pop()
  // A tag that contains a dot names a Clojure record, which is read as a plain map. `#_` discards its value.
  if (within.sign.includes(".") && value instanceof Map) add(value, open, found)
  else if (within.sign !== "#_") add({ tag: within.sign.slice(1), value }, open, found)
}

/** The value of a collection that has been closed. */
const collectionOf = ({ at, parts, sign }: Open, fail: Fail): EdnValue => {
  if (sign !== "{") return sign === "#{" ? new Set(parts) : parts
  if (parts.length % 2 === 1) fail(at, "this map has a key without a value")
  const map = new Map<EdnValue, EdnValue>()
  for (let key = 0; key < parts.length; key += 2) map.set(parts[key], parts[key + 1])
  return map
}

/** Whether a token opens a collection or is a tag. `##Inf` and `#<…>` are values. */
const isOpening = (token: string): boolean =>
  token[0] === "#" ? token[1] !== "#" && token[1] !== "<" : token === "(" || token === "[" || token === "{"

/** The offset after the token that starts at `at`. Whitespace and brackets are tokens too. */
const endOfToken = (text: string, at: number, fail: Fail): number => {
  const first = text[at]
  if (first === "\"") return endOfString(text, at, fail)
  if (first === ";") return text.indexOf("\n", at) + 1 || text.length
  if (first === "#" && text[at + 1] === "{") return at + 2
  if (first === " " || first === ",") return at + 1
  WORD.lastIndex = at
  return WORD.test(text) ? WORD.lastIndex : at + 1
}

/**
 * Parses the values in a text.
 *
 * @param limit - the number of values after which the rest is ignored.
 * @throws {@link UnreadableHistory}
 */
export const parseEdn = (written: WrittenValue, limit = Infinity): ReadonlyArray<EdnValue> => {
  const { text } = written
  const fail: Fail = (at, reason) => {
    throw new UnreadableHistory({ ...positionsIn(written)(at), reason })
  }
  const found: Array<EdnValue> = []
  const open: Array<Open> = []
  for (let at = 0, end = 0; at < text.length && found.length < limit; at = end) {
    end = endOfToken(text, at, fail)
    const first = text[at]
    if (first === " " || first === "," || first === ";") continue
    const token = text.slice(at, end)
    if (first === "\"") add(unescaped(token.slice(1, -1), at, fail), open, found)
    else if (first === ")" || first === "]" || first === "}") {
      const within = open.pop()
      if (within === undefined || ENDS[within.sign] !== first) fail(at, `unmatched ${first}`)
      add(collectionOf(within, fail), open, found)
    } else if (isOpening(token)) open.push({ sign: token, at, parts: [] })
    else if (first.trim() !== "") add(atomOf(token), open, found)
  }
  const left = open.at(-1)
  if (left !== undefined && found.length < limit) fail(left.at, `this ${left.sign} is not closed`)
  return found
}
