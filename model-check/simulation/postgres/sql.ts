/**
 * A lexer for PostgreSQL's SQL. It tells code from comments and strings, and splits a query into its statements.
 *
 * @module
 */

/** A word, a quoted identifier, a string constant, or a symbol: a number or any other character. */
export interface Token {
  readonly kind: "word" | "identifier" | "string" | "symbol"
  /** Without its quotes. A word is in lower case. */
  readonly value: string
  readonly start: number
  readonly end: number
}

/** The tokens of one statement. */
export type Tokens = ReadonlyArray<Token>

const TOKEN = new RegExp(
  [
    /--[^\n\r]*|(?<comment>\/\*)/,
    /[eE]'(?<escaped>(?:[^'\\]|\\[^]|'')*)'|'(?<plain>[^']*(?:''[^']*)*)'/,
    /(?<tag>\$(?:[A-Za-z_\x80-\uffff][\w\x80-\uffff]*)?\$)(?<body>[^]*?)\k<tag>/,
    /"(?<identifier>[^"]*(?:""[^"]*)*)"/,
    /(?<word>[A-Za-z_\x80-\uffff][\w$\x80-\uffff]*)/,
    /(?<symbol>\d+\.?\d*|\S)/,
  ].map(({ source }) => source).join("|"),
  "g",
)

/** Block comments nest. */
const endOfComment = (text: string, start: number): number => {
  let depth = 0
  for (const { 0: delimiter, index } of text.slice(start).matchAll(/\/\*|\*\//g)) {
    if ((depth += delimiter === "/*" ? 1 : -1) === 0) return start + index + 2
  }
  return text.length
}

function* tokensOf(text: string): Generator<Token> {
  for (let end = 0;;) {
    TOKEN.lastIndex = end
    const match = TOKEN.exec(text)
    if (match === null) return
    const { body, comment, escaped, identifier, plain, symbol, word } = match.groups!
    const start = match.index
    const string = escaped?.replaceAll(/['\\]'/g, "'") ?? plain?.replaceAll("''", "'") ?? body
    end = comment === undefined ? TOKEN.lastIndex : endOfComment(text, start)
    if (string !== undefined) yield { kind: "string", value: string, start, end }
    else if (identifier !== undefined) {
      yield { kind: "identifier", value: identifier.replaceAll("\"\"", "\""), start, end }
    } else if (word !== undefined) yield { kind: "word", value: word.toLowerCase(), start, end }
    else if (symbol !== undefined) yield { kind: "symbol", value: symbol, start, end }
  }
}

/** The keyword or punctuation at a position, or `""` if something else is there. */
export const syntaxAt = (tokens: Tokens, index: number): string => {
  const token: Token | undefined = tokens[index]
  return token?.kind === "word" || token?.kind === "symbol" ? token.value : ""
}

/** Whether a statement contains one of some keywords. */
export const hasKeyword = (tokens: Tokens, keywords: RegExp): boolean =>
  tokens.some((_, index) => keywords.test(syntaxAt(tokens, index)))

/** Whether a token can name a table, a column or a function. */
export const isName = ({ kind }: Token): boolean => kind === "word" || kind === "identifier"

/** The tokens within the parentheses that open at a position, without those in nested parentheses. */
export const listAt = (tokens: Tokens, open: number): Tokens => {
  const list: Array<Token> = []
  for (let index = open + 1, depth = 1; depth > 0 && index < tokens.length; index++) {
    const syntax = syntaxAt(tokens, index)
    if (syntax === "(" || syntax === ")") depth += syntax === "(" ? 1 : -1
    else if (depth === 1) list.push(tokens[index])
  }
  return list
}

/** Splits a query at its semicolons, except within the actions of a rule or the body of a function. */
export const statementsOf = (text: string): ReadonlyArray<Tokens> => {
  const statements: Array<Array<Token>> = [[]]
  let depth = 0
  for (const token of tokensOf(text)) {
    const tokens = statements.at(-1)!
    tokens.push(token)
    const [previous, syntax] = [syntaxAt(tokens, tokens.length - 2), syntaxAt(tokens, tokens.length - 1)]
    // After these, even a reserved word names a column.
    if (token.kind === "word" && (previous === "." || previous === "as")) continue
    if (syntax === "(" || syntax === "case" || (previous === "begin" && syntax === "atomic")) depth++
    else if (depth > 0 && (syntax === ")" || syntax === "end")) depth--
    else if (depth === 0 && syntax === ";") statements.push([])
  }
  return statements.filter((tokens) => tokens.length > 0)
}

/** Whether a statement is `CREATE TABLE … AS`, which evaluates its query once, and does not store it. */
export const isTableFromQuery = (outline: string): boolean => /^create (?:\w+ ){0,2}table (?:\S+ )*?as /.test(outline)

/** The keywords of a statement that are outside parentheses, with a space after each. A `_` is any other token. */
export const outlineOf = (tokens: Tokens): string =>
  syntaxAt(tokens, 0) === "(" ? "( " : listAt(tokens, -1).map((_, at, list) => `${syntaxAt(list, at) || "_"} `).join("")
