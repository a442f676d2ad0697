/**
 * Finds the expressions of a statement that depend on PostgreSQL's clock.
 *
 * @module
 */
import { isName, listAt, statementsOf, syntaxAt, type Tokens } from "./sql.ts"

/** An expression that returns the current time. */
export interface Reading {
  /** The instant that it returns: the start of the transaction or of the statement, or that of its evaluation. */
  readonly instant: "transaction" | "statement" | "evaluation"
  readonly type: string
  /** The name of a function that is looked up in `search_path`, where one of the user's may come first. */
  readonly unqualified?: string | undefined
  readonly start: number
  readonly end: number
}

/** A dependency on the clock. It has no `reading` if no value can take its place. */
export interface ClockUse {
  readonly name: string
  readonly reading?: Reading
  /** Whether it is a string such as `'now'`. */
  readonly isLiteral?: boolean
}

const FUNCTIONS = new Map<string, Reading["instant"]>([
  ["now", "transaction"],
  ["transaction_timestamp", "transaction"],
  ["statement_timestamp", "statement"],
  ["clock_timestamp", "evaluation"],
])

/** The keywords of standard SQL, with their types. */
const KEYWORDS = new Map([
  ["current_timestamp", "timestamptz"],
  ["localtimestamp", "timestamp"],
  ["current_time", "timetz"],
  ["localtime", "time"],
  ["current_date", "date"],
])

const OTHER_FUNCTIONS = /^(?:pg_sleep(?:_for|_until)?|timeofday|uuidv7|pg_xact_commit_timestamp)$/
/** These are written in C, so the catalog has no source for them, and they may be in any schema. */
const EXTENSION_FUNCTIONS = /^(?:moddatetime|uuid_generate_v(?:1|1mc|7))$/
const ACTIVITY_COLUMNS = /^(?:(?:backend|xact|query)_start|state_change)$/
const SESSION_TIMEOUTS = /^(?:idle_in_transaction_session|idle_session|transaction)_timeout$/
/** The server ignores punctuation in a time, so even the string `'now()'` is one. */
const SPECIAL_VALUE = /^\s*(?:now(?:\(\))?|(?:today|tomorrow|yesterday)(?:\s+\d+:.*)?)\s*$/i

/** Whether the server reads its clock when it converts this value to a time. */
export const isSpecialValue = (value: unknown): value is string =>
  typeof value === "string" && SPECIAL_VALUE.test(value)

/** An SQL condition: whether a reading calls the server's own function. */
export const isBuiltIn = ({ unqualified }: Reading): string =>
  unqualified === undefined ? "true" : `'${unqualified}()'::regprocedure = 'pg_catalog.${unqualified}()'::regprocedure`

/** A keyword such as `CURRENT_TIMESTAMP`, which may have a precision. */
const keywordAt = (tokens: Tokens, index: number, type: string): ClockUse | undefined => {
  const { end, start, value } = tokens[index]
  // After these, even a reserved word names a column.
  if ([".", "as"].includes(syntaxAt(tokens, index - 1))) return undefined
  const hasPrecision = syntaxAt(tokens, index + 1) === "(" && syntaxAt(tokens, index + 3) === ")"
  const suffix = hasPrecision
    ? { type: `${type}(${tokens[index + 2].value})`, end: tokens[index + 3].end }
    : { type, end }
  return { name: value.toUpperCase(), reading: { instant: "transaction", start, ...suffix } }
}

const callAt = (tokens: Tokens, index: number): ClockUse | undefined => {
  const { start, value } = tokens[index]
  const name = `${value}()`
  if (EXTENSION_FUNCTIONS.test(value)) return { name }
  const schema = syntaxAt(tokens, index - 1) === "." ? tokens[index - 2] : undefined
  if (schema !== undefined && schema.value !== "pg_catalog") return undefined
  const instant = FUNCTIONS.get(value)
  if (instant !== undefined && syntaxAt(tokens, index + 2) === ")") {
    const span = { start: schema?.start ?? start, end: tokens[index + 2].end }
    return { name, reading: { instant, type: "timestamptz", unqualified: schema ? undefined : value, ...span } }
  }
  // With one argument, `age` counts from the current date.
  const isAge = value === "age" && !listAt(tokens, index + 1).some((_, at, list) => syntaxAt(list, at) === ",")
  return isAge || OTHER_FUNCTIONS.test(value) ? { name } : undefined
}

const useAt = (tokens: Tokens, index: number): ClockUse | undefined => {
  const token = tokens[index]
  const { kind, value } = token
  if (kind === "string" && isSpecialValue(value)) return { name: `'${value}'`, isLiteral: true }
  if (SESSION_TIMEOUTS.test(value)) return { name: value }
  if (!isName(token)) return undefined
  const type = KEYWORDS.get(syntaxAt(tokens, index))
  if (type !== undefined) return keywordAt(tokens, index, type)
  if (syntaxAt(tokens, index + 1) === "(") return callAt(tokens, index)
  return ACTIVITY_COLUMNS.test(value) ? { name: value } : undefined
}

/** The uses of the clock in a statement, in order. */
export const clockUsesOf = (tokens: Tokens): ReadonlyArray<ClockUse> =>
  tokens.flatMap((_, index) => useAt(tokens, index) ?? [])

/** The statements in the strings of a statement, which procedural code may execute, and in their strings. */
export const embeddedIn = (tokens: Tokens): ReadonlyArray<Tokens> =>
  tokens.filter(({ kind }) => kind === "string")
    .flatMap(({ value }) => statementsOf(value))
    .flatMap((statement) => [statement, ...embeddedIn(statement)])
