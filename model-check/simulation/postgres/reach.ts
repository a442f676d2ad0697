/**
 * Finds the stored uses of the clock that a query may run, and the columns that it may read. It matches names without
 * their schemas, so it may find too many.
 *
 * @module
 */
import { getOrInsert } from "../../../src/model/values/lookup.ts"
import { type Definition, describe } from "./catalog.ts"
import { type ClockUse, clockUsesOf, embeddedIn } from "./clock-uses.ts"
import { hasKeyword, isName, isTableFromQuery, listAt, outlineOf, statementsOf, syntaxAt, type Tokens } from "./sql.ts"
import { restored, withoutRedirected } from "./stored-sql.ts"

/** A column of a table, or of any table. */
export interface Column {
  readonly name: string
  readonly table?: string
}

/** A use of the clock in a definition. */
export interface StoredUse {
  readonly definition: Definition
  /** Such as `now() in the view due`. */
  readonly name: string
  /** Whether it returns the time. `pg_sleep` and a timeout do not. */
  readonly isReading: boolean
  /** Whether it is `clock_timestamp()`. */
  readonly advances: boolean
  readonly isRedirected: boolean
  /** Present if the time only goes into a column, so that it matters only if something reads that. */
  readonly column: Column | undefined
}

/** What a query does, also through definitions. */
export interface Reach {
  readonly uses: ReadonlyArray<StoredUse>
  /** Whether it may read a column. Without one, the answer is `true`. */
  readonly reads: (column: Column | undefined) => boolean
}

const WRITES = /^(?:insert|update|delete|merge|truncate|copy)$/
const WHOLE_ROW = /^(?:(?:row_)?to_jsonb?|jsonb?_agg|array_agg)$/

/** Whether the table at a position gets a row without a value for the column. */
const omits = (tokens: Tokens, index: number, column: string): boolean => {
  const keyword = syntaxAt(tokens, index - (syntaxAt(tokens, index - 1) === "." ? 3 : 1))
  if (hasKeyword(tokens, /^default$/)) return true
  if (keyword !== "into" && keyword !== "copy") return false
  const open = index + (syntaxAt(tokens, index + 1) === "as" ? 3 : 1)
  return syntaxAt(tokens, open) !== "(" || !listAt(tokens, open).some(({ value }) => value === column)
}

/** Whether the name of a definition's owner, at a position, makes the server run it. */
const runs = (tokens: Tokens, index: number, { kind, name }: Definition): boolean => {
  if (kind === "default") return omits(tokens, index, name)
  if (kind === "function") return syntaxAt(tokens, index + 1) === "("
  return kind === "view" || kind === "policy" || hasKeyword(tokens, WRITES)
}

/** The start of dynamic SQL, whose table comes from `format` or a concatenation. */
const INSERTS_ANYWHERE = /^insert into (?:\S+ \. )?(?:%|$)/

/** The SQL that a statement runs. A definition runs none of the SQL that it names. */
const executedBy = (tokens: Tokens): ReadonlyArray<Tokens> => {
  const outline = outlineOf(tokens)
  if (outline.startsWith("do ")) return embeddedIn(tokens).flatMap(executedBy)
  return /^(?:begin )?(?:create|alter|drop) /.test(outline) && !isTableFromQuery(outline) ? [] : [tokens]
}

const bodyOf = (source: string): ReadonlyArray<Tokens> =>
  statementsOf(source).flatMap((inner) => [inner, ...embeddedIn(inner).flatMap(executedBy)])

/** The position of the column in a trigger's `new.updated_at := …`, or -1. */
const assignmentIn = (tokens: Tokens): number =>
  tokens.findIndex((_, index) =>
    /^(?:begin|then|else)? new \. [:=]$/.test([-3, -2, -1, 1].map((at) => syntaxAt(tokens, index + at)).join(" "))
  )

const columnOf = ({ kind, name, owner }: Definition, tokens: Tokens, use: ClockUse): Column | undefined => {
  if (kind === "default") return { name, table: owner }
  if (use.name === "moddatetime()") return { name: tokens.at(-2)!.value, table: owner }
  const target = kind === "function" ? tokens[assignmentIn(tokens)] : undefined
  return target && use.reading && target.end < use.reading.start ? { name: target.value } : undefined
}

const parse = (definition: Definition): { body: ReadonlyArray<Tokens>; uses: ReadonlyArray<StoredUse> } => {
  const source = definition.source ?? ""
  const body = bodyOf(restored(source))
  const real = new Set(bodyOf(withoutRedirected(source)).flatMap(clockUsesOf).map(({ name }) => name))
  const uses = body.flatMap((tokens) =>
    clockUsesOf(tokens).map((use) => ({
      definition,
      name: `${use.name} in ${describe(definition)}`,
      isReading: use.reading !== undefined || use.name === "moddatetime()",
      advances: use.reading?.instant === "evaluation",
      isRedirected: !real.has(use.name),
      column: columnOf(definition, tokens, use),
    }))
  )
  return { body, uses }
}

const readsOf = (statements: ReadonlyArray<Tokens>): Reach["reads"] => {
  const names = new Set(statements.flatMap((tokens) => {
    const target = assignmentIn(tokens)
    return tokens.filter((token, index) => isName(token) && index !== target).map(({ value }) => value)
  }))
  const readsRows = statements.some((tokens) =>
    syntaxAt(tokens, 0) === "table" || hasKeyword(tokens, WHOLE_ROW) ||
    tokens.some((_, index) => syntaxAt(tokens, index) === "*" && syntaxAt(tokens, index - 1) !== "(")
  )
  return (column) =>
    column === undefined || names.has(column.name) ||
    (readsRows && (column.table === undefined || names.has(column.table)))
}

/** Returns the function that follows the statements of a query through these definitions. */
export const reachIn = (definitions: ReadonlyArray<Definition>): (statements: ReadonlyArray<Tokens>) => Reach => {
  const byOwner = Map.groupBy(definitions, ({ owner }) => owner)
  const parsed = new Map<Definition, ReturnType<typeof parse>>()
  const parsedOf = (definition: Definition) => getOrInsert(parsed, definition, () => parse(definition))
  const runBy = (tokens: Tokens): ReadonlyArray<Definition> => [
    ...tokens.flatMap((token, index) =>
      isName(token) ? byOwner.get(token.value)?.filter((definition) => runs(tokens, index, definition)) ?? [] : []
    ),
    ...INSERTS_ANYWHERE.test(outlineOf(tokens))
      ? definitions.filter(({ kind }) => kind === "default")
      : [],
  ]
  return (statements) => {
    const queue = statements.flatMap(executedBy)
    // The settings of the connection have no owner.
    const reached = new Set(byOwner.get(""))
    for (const tokens of queue) {
      for (const definition of runBy(tokens)) {
        if (!reached.has(definition)) queue.push(...parsedOf(definition).body)
        reached.add(definition)
      }
    }
    return { uses: [...reached].flatMap((definition) => parsedOf(definition).uses), reads: readsOf(queue) }
  }
}
