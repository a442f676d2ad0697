/**
 * Finds the stored uses of the clock that a query may run, and the columns that it may read. It does not parse the
 * query, so it may find too many.
 *
 * @module
 */
import { type Definition, describe, OWN_PATH } from "./catalog.ts"
import { type ClockUse, clockUsesOf, embeddedIn } from "./clock-uses.ts"
import { resolverOf } from "./names.ts"
import { mayChangePath, type SearchPath } from "./search-path.ts"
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
  /** The tables and views that it may use, with their schemas. */
  readonly tables: ReadonlyArray<string>
  /** Whether a function that it calls may change the search path of later queries. */
  readonly changesPath: boolean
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
  return kind === "relation" || kind === "view" || kind === "policy" || hasKeyword(tokens, WRITES)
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

/** Follows the statements of a query, which a session runs with a search path. */
type Follow = (statements: ReadonlyArray<Tokens>, path: SearchPath) => Reach

/** Whether the names in some statements may be in a schema that is not on the caller's path. */
const leavesPath = (statements: ReadonlyArray<Tokens>): boolean =>
  statements.some((tokens) => mayChangePath(tokens) || hasKeyword(tokens, /^execute$/))

/** Returns the function that follows a query through these definitions. */
export const reachIn = (definitions: ReadonlyArray<Definition>): Follow => {
  const resolve = resolverOf(definitions)
  const settings = definitions.filter(({ kind }) => kind === "setting")
  const parsed = new Map<Definition, ReturnType<typeof parse>>()
  const parsedOf = (definition: Definition) => parsed.getOrInsertComputed(definition, () => parse(definition))
  const runBy = (tokens: Tokens, path: SearchPath): ReadonlyArray<Definition> => [
    ...tokens.flatMap((_, index) => resolve(tokens, index, path).filter((one) => runs(tokens, index, one))),
    ...INSERTS_ANYWHERE.test(outlineOf(tokens))
      ? definitions.filter(({ kind }) => kind === "default")
      : [],
  ]
  return (statements, path) => {
    const executed = statements.flatMap(executedBy)
    const queue = executed.map((tokens) => ({ tokens, path: leavesPath(executed) ? undefined : path }))
    // A function inherits the path of its caller, so it may be reached once with each.
    const [onPath, anywhere] = [new Set(settings), new Set<Definition>()]
    let changesPath = false
    for (const caller of queue) {
      const seen = caller.path === undefined ? anywhere : onPath
      for (const definition of runBy(caller.tokens, caller.path)) {
        if (seen.has(definition)) continue
        seen.add(definition)
        const { body } = parsedOf(definition)
        const isFunction = definition.kind === "function"
        const leaves = isFunction && (definition.source!.includes(OWN_PATH) || leavesPath(body))
        changesPath ||= isFunction && body.some(mayChangePath)
        queue.push(...body.map((tokens) => ({ tokens, path: leaves ? undefined : caller.path })))
      }
    }
    const reached = [...onPath.union(anywhere)]
    return {
      uses: reached.flatMap((definition) => parsedOf(definition).uses),
      reads: readsOf(queue.map(({ tokens }) => tokens)),
      tables: reached.filter(({ kind }) => kind === "relation").map(({ owner, schema }) => `${schema}.${owner}`),
      changesPath,
    }
  }
}
