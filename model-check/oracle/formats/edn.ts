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
  nil: null,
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

/**
 * Parses the values in a text.
 *
 * @param limit - the number of values after which the rest is ignored.
 * @throws {@link UnreadableHistory}
 */
export const parseEdn = (written: WrittenValue, limit = Infinity): ReadonlyArray<EdnValue> => {
  const { text } = written
  const fail = (at: number, reason: string): never => {
    throw new UnreadableHistory({ ...positionsIn(written)(at), reason })
  }
  const found: Array<EdnValue> = []
  let next = 0
  const open: Array<Open> = []
  /** Adds a parsed value to the enclosing collection, tag or top level. */
  const add = (value: EdnValue): void => {
    const within = open.at(-1)
    if (within === undefined) found.push(value)
    else if (!within.sign.startsWith("#") || within.sign === "#{") within.parts.push(value)
    else {
      open.pop()
      // A tag that contains a dot names a Clojure record, which is read as a plain map.
      if (within.sign.includes(".") && value instanceof Map) add(value)
      else if (within.sign !== "#_") add({ tag: within.sign.slice(1), value })
    }
  }
  const close = (end: string, at: number): EdnValue => {
    const within = open.pop()
    if (within === undefined || ENDS[within.sign] !== end) {
      return fail(at, `unmatched ${end}`)
    }
    const { parts, sign } = within
    if (sign === "#{") return new Set(parts)
    if (sign !== "{") return parts
    if (parts.length % 2 === 1) fail(within.at, "this map has a key without a value")
    const map = new Map<EdnValue, EdnValue>()
    for (let key = 0; key < parts.length; key += 2) map.set(parts[key], parts[key + 1])
    return map
  }
  /** Parses the string literal that starts at `at`. */
  const quoted = (at: number): string => {
    let end = at + 1
    while (text[end] !== "\"") {
      if (end >= text.length) fail(at, "this quotation mark is not closed")
      end += text[end] === "\\" ? 2 : 1
    }
    next = end + 1
    const content = text.slice(at + 1, end)
    return !content.includes("\\") ?
      content :
      content.replace(ESCAPE, (escape, code?: string, letter = "") =>
        code === undefined
          ? ESCAPED[letter] ?? fail(at, `unknown escape sequence ${escape} in an EDN string`)
          : String.fromCharCode(Number.parseInt(code, 16)))
  }
  const valueOf = (token: string): EdnValue => {
    if (Object.hasOwn(LITERALS, token)) return LITERALS[token]
    if (INTEGER.test(token)) {
      const exact = BigInt(token.replace(/^\+|N$/g, ""))
      return Number.isSafeInteger(Number(exact)) ? Number(exact) : exact
    }
    if (DECIMAL.test(token)) return Number.parseFloat(token)
    return ednWord(token)
  }
  for (let at = next; at < text.length && found.length < limit; at = next) {
    const first = text[at]
    next = at + 1
    switch (first) {
      case " ":
      case ",":
      case "\n":
      case "\r":
      case "\t":
        break
      case ";":
        next = text.indexOf("\n", at)
        if (next < 0) next = text.length
        break
      case "\"":
        add(quoted(at))
        break
      case "(":
      case "[":
      case "{":
        open.push({ sign: first, at, parts: [] })
        break
      case ")":
      case "]":
      case "}":
        add(close(first, at))
        break
      default: {
        WORD.lastIndex = at
        if (!WORD.test(text)) break
        next = WORD.lastIndex
        const word = text.slice(at, next)
        if (word === "#" && text[next] === "{") {
          open.push({ sign: "#{", at, parts: [] })
          next++
        } else if (first === "#" && word[1] !== "#" && word[1] !== "<") open.push({ sign: word, at, parts: [] })
        else add(valueOf(word))
      }
    }
  }
  const left = open.at(-1)
  if (left !== undefined && found.length < limit) fail(left.at, `this ${left.sign} is not closed`)
  return found
}
