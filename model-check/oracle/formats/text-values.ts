/**
 * Splits a stream of text into top-level values, or into the members of one top-level list. So a file need not fit into
 * memory, and values need not be on separate lines.
 *
 * @module
 */
import { partitionPoint } from "../../../src/model/values/lookup.ts"
import { UnreadableHistory } from "./unreadable-history.ts"

/** The source text of a value, and its 1-based position. */
export interface WrittenValue {
  readonly text: string
  readonly line: number
  readonly column: number
}

/** The maximum length of a value. A longer one almost certainly has an unclosed bracket. */
const MAX_LENGTH = 2 ** 24

/** The maximum nesting depth, which keeps recursive traversals from overflowing the stack. */
const MAX_DEPTH = 500

/** Converts offsets in a value's text to positions in the file. */
export const positionsIn = ({ column, line, text }: WrittenValue) => {
  /** The offsets of line starts, computed lazily. A file that is a single value may have 100,000 lines. */
  let starts: ReadonlyArray<number> | undefined
  return (offset: number): { readonly line: number; readonly column: number } => {
    starts ??= [1 - column, ...Array.from(text.matchAll(/\n/g), ({ index }) => index + 1)]
    const before = partitionPoint(starts.length - 1, (at) => starts![at + 1] <= offset)
    return { line: line + before, column: offset - starts[before] + 1 }
  }
}

const tooLong = (place: { readonly line: number; readonly column: number }, maxLength: number): UnreadableHistory =>
  new UnreadableHistory({
    ...place,
    reason: `the value that starts here has more than ${
      maxLength.toLocaleString("en-US")
    } characters; is a bracket or a quote not closed?`,
  })

const codeOf = (character: string): number => character.charCodeAt(0)
const QUOTE = codeOf("\"")
const BACKSLASH = codeOf("\\")
const NEWLINE = codeOf("\n")

/** Character classes outside strings, for {@link endOnLine}. Other characters have class 0. */
const OPENS = 1
const CLOSES = 2
const QUOTES = 3
const IS_SPECIAL = 4
const CHARACTER_CLASSES = new Uint8Array(128)
for (
  const [characters, meaning] of [["{[(", OPENS], ["}])", CLOSES], ["\"", QUOTES], ["\n\\/;", IS_SPECIAL]] as const
) {
  for (const character of characters) CHARACTER_CLASSES[codeOf(character)] = meaning
}

/**
 * The fast path for the usual value: the end of the one that starts with a bracket at `from`, if it ends on the same line
 * and has no comment. Otherwise -1.
 */
const endOnLine = (text: string, from: number): number => {
  for (let at = from, depth = 0; at < text.length; at++) {
    const code = text.charCodeAt(at)
    const meaning = code < CHARACTER_CLASSES.length ? CHARACTER_CLASSES[code] : 0
    if (meaning === 0) continue
    if (meaning === QUOTES) {
      for (let isEscaped = false; ++at < text.length;) {
        const quoted = text.charCodeAt(at)
        if (quoted === NEWLINE) return -1
        if (quoted === QUOTE && !isEscaped) break
        isEscaped = quoted === BACKSLASH && !isEscaped
      }
    } else if (meaning === CLOSES) {
      if (--depth === 0) return at + 1
    } else if (meaning === IS_SPECIAL || ++depth > MAX_DEPTH) return -1
  }
  return -1
}

/**
 * Splits JSON or EDN into values, skipping the commas and comments between them. It tracks only brackets, quotes and
 * comments, and leaves validation to the parser.
 */
export class TextValues {
  readonly #isEdn: boolean
  readonly #maxLength: number
  /** The list whose members are read, if the text is one. */
  #list: { readonly line: number; readonly column: number; readonly end: string } | undefined
  /** The text read so far of the current value, and its start position. */
  #partial: WrittenValue | undefined
  /** The number of open brackets in the current value. */
  #depth = 0
  /**
   * Whether the last token is an EDN tag such as `#inst`, which applies to the next value, and whether it has ended.
   */
  #isTag = false
  #hasTokenEnded = false
  #isQuoted = false
  #isComment = false
  /** Whether the previous character was an escaping backslash. */
  #isEscaped = false
  #line = 1
  /** The offset in the chunk at which the current line starts. It is negative if that was in an earlier chunk. */
  #lineStart = 0
  /** The chunk that is being read, and the values that it has completed. */
  #chunk = ""
  #found: Array<WrittenValue> = []
  /** The offset in the chunk at which the current value starts or continues. */
  #from = 0
  /** A deferred syntax error. The values before it are returned first, because they may contain an earlier error. */
  #error: UnreadableHistory | undefined

  /** The last line that was read. */
  get line(): number {
    return this.#lineStart === 0 ? Math.max(1, this.#line - 1) : this.#line
  }

  /** @param maxLength - the maximum number of characters in a value. */
  constructor(notation: "json" | "edn", maxLength = MAX_LENGTH) {
    this.#isEdn = notation === "edn"
    this.#maxLength = maxLength
  }

  /**
   * Reads the next chunk, which may be split anywhere.
   *
   * @returns the values that it completes.
   * @throws {@link UnreadableHistory}
   */
  read(chunk: string): ReadonlyArray<WrittenValue> {
    const found = this.#found = []
    if (this.#error === undefined) this.#scan(chunk)
    if (this.#error !== undefined && found.length === 0) throw this.#error
    return found
  }

  /**
   * Ends the input.
   *
   * @returns the unterminated last token or value, if any.
   * @throws {@link UnreadableHistory} if the top-level list is not closed.
   */
  end(): ReadonlyArray<WrittenValue> {
    if (this.#error !== undefined) throw this.#error
    if (this.#partial !== undefined) return [{ ...this.#partial, text: this.#partial.text.trimEnd() }]
    if (this.#list === undefined) return []
    const { column, end, line } = this.#list
    throw new UnreadableHistory({
      line,
      column,
      reason: `the list that starts here is not closed; is the file truncated, or only missing its final ${end}?`,
    })
  }

  #scan(chunk: string): void {
    this.#chunk = chunk
    this.#from = 0
    for (let at = 0; at < chunk.length && this.#error === undefined; at++) {
      const character = chunk[at]
      if (this.#isComment) this.#isComment = character !== "\n" && character !== "\r"
      else if (this.#isEscaped) this.#isEscaped = false
      else if (this.#isQuoted) this.#readQuoted(character, at)
      else if (character === "{" || character === "[" || character === "(") at = this.#open(character, at)
      else this.#readUnquoted(character, at)
      if (character === "\n") {
        this.#line++
        this.#lineStart = at + 1
      }
    }
    this.#lineStart -= chunk.length
    if (this.#partial !== undefined) {
      const { column, line } = this.#partial
      const text = this.#partial.text + chunk.slice(this.#from)
      if (text.length > this.#maxLength) this.#error ??= tooLong({ line, column }, this.#maxLength)
      this.#partial = { text, line, column }
    }
  }

  #readQuoted(character: string, at: number): void {
    if (character === "\\") this.#isEscaped = true
    else if (character === "\"") {
      this.#isQuoted = false
      if (this.#depth === 0) this.#finish(at + 1)
    } else if (character === "\n" && !this.#isEdn) {
      // This line is truncated, but the next one may be intact.
      this.#isQuoted = false
      this.#finish(at)
    }
  }

  #readUnquoted(character: string, at: number): void {
    switch (character) {
      case "\n":
      case "\r":
      case "\t":
      case " ":
      case ",":
      case "\uFEFF":
      // The record separator of JSON text sequences (RFC 7464).
      case "\x1E":
        return this.#finishToken(at)
      case "\"":
        this.#isQuoted = true
        return this.#begin(at)
      case "]":
      case ")":
      case "}":
        return this.#close(character, at)
      case this.#isEdn ? ";" : "/":
        this.#isComment = true
        return this.#finishToken(at)
      default:
        return this.#readToken(character, at)
    }
  }

  #readToken(character: string, at: number): void {
    if (character === "#" && !this.#isEdn && this.#partial === undefined) {
      this.#isComment = true
      return
    }
    if (this.#depth === 0 && (this.#partial === undefined || this.#hasTokenEnded)) {
      this.#isTag = this.#isEdn && character === "#"
      this.#hasTokenEnded = false
    }
    this.#begin(at)
    this.#isEscaped = character === "\\"
  }

  /** Reads an opening bracket, or the whole value that it starts. Returns the offset of the last character read. */
  #open(bracket: string, at: number): number {
    if (this.#partial === undefined && this.#list === undefined && bracket !== "{") {
      this.#list = { line: this.#line, column: this.#column(at), end: bracket === "[" ? "]" : ")" }
      return at
    }
    const end = this.#partial === undefined ? endOnLine(this.#chunk, at) : -1
    if (end >= 0) {
      this.#found.push({ text: this.#chunk.slice(at, end), line: this.#line, column: this.#column(at) })
      return end - 1
    }
    this.#begin(at)
    if (++this.#depth > MAX_DEPTH) this.#fail(at, `this value is nested more than ${MAX_DEPTH} levels deep`)
    return at
  }

  #close(bracket: string, at: number): void {
    if (this.#depth > 0) {
      if (--this.#depth === 0) this.#finish(at + 1)
      return
    }
    this.#finish(at)
    if (this.#list?.end !== bracket) this.#fail(at, `unmatched ${bracket}`)
    this.#list = undefined
  }

  #column(at: number): number {
    return at - this.#lineStart + 1
  }

  /** Starts a value, unless one is in progress. */
  #begin(at: number): void {
    if (this.#partial !== undefined) return
    this.#partial = { text: "", line: this.#line, column: this.#column(at) }
    this.#from = at
  }

  /** Completes the current value, if there is one. */
  #finish(end: number): void {
    if (this.#partial === undefined) return
    this.#found.push({ ...this.#partial, text: this.#partial.text + this.#chunk.slice(this.#from, end) })
    this.#partial = undefined
    this.#depth = 0
    this.#isTag = false
  }

  /** Ends a token. At the top level this also ends the value, unless the token is a tag. */
  #finishToken(end: number): void {
    this.#hasTokenEnded = true
    if (this.#depth === 0 && !this.#isTag) this.#finish(end)
  }

  #fail(at: number, reason: string): void {
    this.#error = new UnreadableHistory({ line: this.#line, column: this.#column(at), reason })
  }
}

/** Splits a stream of text into lines. */
export class TextLines {
  #rest = ""
  #line = 1

  /** The last line that was read. */
  get line(): number {
    return this.#rest === "" ? Math.max(1, this.#line - 1) : this.#line
  }

  /** Reads the next chunk, and returns the lines that it completes. */
  read(chunk: string): ReadonlyArray<WrittenValue> {
    const [first = "", ...others] = chunk.split("\n")
    const lines = [this.#rest + first, ...others]
    this.#rest = lines.pop() as string
    const found = lines.map((text) => ({ text, line: this.#line++, column: 1 }))
    if (this.#rest.length > MAX_LENGTH) throw tooLong({ line: this.#line, column: 1 }, MAX_LENGTH)
    return found
  }

  /** Ends the input, and returns the unterminated last line, if any. */
  end(): ReadonlyArray<WrittenValue> {
    return this.#rest === "" ? [] : [{ text: this.#rest, line: this.#line, column: 1 }]
  }
}
