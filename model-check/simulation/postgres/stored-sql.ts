/**
 * Redirects the clock readings of stored SQL to settings of the session. A session without those settings evaluates the
 * original expression, which stays in the text. So the change can be undone from the text alone: after a crash, after a
 * rename, and in a copy of a table.
 *
 * @module
 */
import { clockUsesOf, isBuiltIn, type Reading } from "./clock-uses.ts"
import { hasKeyword, isTableFromQuery, outlineOf, statementsOf, syntaxAt, type Token, type Tokens } from "./sql.ts"

/** The replacement of a part of a text. */
export interface Edit {
  readonly start: number
  readonly end: number
  readonly text: string
}

/** Applies edits that do not overlap. */
export const edited = (original: string, edits: ReadonlyArray<Edit>): string =>
  edits.toSorted((one, other) => other.start - one.start)
    .reduce((result, { end, start, text }) => result.slice(0, start) + text + result.slice(end), original)

const settingOf = ({ instant }: Reading): string =>
  `current_setting('touchstone.${instant === "transaction" ? instant : "statement"}_time', true)`

const NEXT_TICK = "set_config('touchstone.ticks', " +
  "(concat(0, current_setting('touchstone.ticks', true))::bigint + 1)::text, false)::float8 * interval '1 microsecond'"

/** Converts the text of a time to the value of a reading. Each `clock_timestamp()` is a microsecond after the last. */
export const valueOf = (time: string, { instant, type }: Reading): string =>
  `${time}::timestamptz${instant === "evaluation" ? ` + ${NEXT_TICK}` : `::${type}`}`

/** For SQL that the server parses, and prints in its own way. */
const inExpression = (text: string, reading: Reading): Edit => ({
  ...reading,
  text: `coalesce(${valueOf(`nullif(${settingOf(reading)}, '')`, reading)}, ${text.slice(reading.start, reading.end)})`,
})
const IN_EXPRESSION =
  /COALESCE\(+?NULLIF\(current_setting\('touchstone\.\w+_time'.*?, ([\w.]+\(\)|(?:CURRENT_|LOCAL)\w+(?:\(\d\))?)\)/g

/** For the body of a function, which the server keeps verbatim. This form keeps the name of a column. */
const inBody = (body: string, reading: Reading): string =>
  `/*touchstone*/cast(case when ${settingOf(reading)} <> '' and ${isBuiltIn(reading)} then ` +
  `${valueOf(settingOf(reading), reading)} else ${body.slice(reading.start, reading.end)} ` +
  `end as ${reading.type})/**/`
const IN_BODY = /\/\*touchstone\*\/cast\(case when .*? else (.*?) end as [\w()]+\/\*\*\//gs

/** The text before it was redirected. */
export const restored = (text: string): string => text.replaceAll(IN_BODY, "$1").replaceAll(IN_EXPRESSION, "$1")

/** {@link restored} for an SQL expression. PostgreSQL takes the shortest match if the first quantifier is lazy. */
export const restoredInSql = (text: string): string =>
  [IN_BODY, IN_EXPRESSION].reduce(
    (inner, { source }) => `regexp_replace(${inner}, $re$${source}$re$, $re$\\1$re$, 'g')`,
    text,
  )

/** The text with only those readings that still use the real clock. */
export const withoutRedirected = (text: string): string =>
  text.replaceAll(IN_BODY, " null ").replaceAll(IN_EXPRESSION, " null ")

const readingsOf = (tokens: Tokens): ReadonlyArray<Reading> =>
  clockUsesOf(tokens).flatMap(({ reading }) => reading ?? [])

/** PL/pgSQL allows a variable with the name of such a keyword. */
const DECLARES_KEYWORD = /^(?:declare )?(?:current_(?:time|date)|localtime)(?:stamp)? /

const editsOfBody = (text: string, { end, start, value: body }: Token): ReadonlyArray<Edit> => {
  const statements = statementsOf(body)
  if (text[start] !== "$" || restored(body) !== body) return []
  if (statements.some((tokens) => DECLARES_KEYWORD.test(outlineOf(tokens)))) return []
  const offset = start + (end - start - body.length) / 2
  // A loop may wait for `clock_timestamp()`, and a definition would store the redirection in a third form.
  const hasLoop = hasKeyword(statements.flat(), /^loop$/)
  return statements.filter((tokens) => !hasKeyword(tokens, /^(?:create|alter)$/)).flatMap(readingsOf)
    .filter(({ instant }) => !hasLoop || instant !== "evaluation")
    .map((reading) => ({ start: offset + reading.start, end: offset + reading.end, text: inBody(body, reading) }))
}

const ROUTINE = /^create (?:or replace )?(?:function|procedure) (?:\S+ )*?language (?:sql|plpgsql) /
const CLAUSE = /^(?:default|check|values|using|where)$/

const bodyOf = (tokens: Tokens): Tokens =>
  tokens.filter(({ kind }, index) => kind === "string" && syntaxAt(tokens, index - 1) === "as")

/** Redirects a definition that the server has printed. */
export const redirected = (text: string): string => {
  const tokens = statementsOf(text).flat()
  const bodies = ROUTINE.test(outlineOf(tokens)) ? bodyOf(tokens) : []
  return edited(text, [
    ...readingsOf(tokens).map((reading) => inExpression(text, reading)),
    ...bodies.flatMap((body) => editsOfBody(text, body)),
  ])
}

/** Redirects the defaults or the body that a statement defines. Its transaction may use them before others see them. */
export const editsOfDefinition = (text: string, tokens: Tokens): ReadonlyArray<Edit> => {
  const outline = outlineOf(tokens)
  if (ROUTINE.test(outline)) return bodyOf(tokens).flatMap((body) => editsOfBody(text, body))
  const isTable = /^(?:create (?:\w+ ){0,2}|alter )table /.test(outline) && !isTableFromQuery(outline)
  if (!isTable || restored(text) !== text) return []
  const clauses = tokens.filter((_, index) => CLAUSE.test(syntaxAt(tokens, index)))
  return readingsOf(tokens)
    .filter(({ start }) => clauses.findLast(({ end }) => end <= start)?.value === "default")
    .map((reading) => inExpression(text, reading))
}
