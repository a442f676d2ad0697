/**
 * Finds the stored definitions through which statements have used the real clock: defaults, functions, triggers, views,
 * constraints, policies and rules. It matches names without their schemas, so it may name too many.
 *
 * @module
 */
import { outside } from "../actor.ts"
import type { Connection } from "../remote/connection.ts"
import { shown } from "../remote/payload.ts"
import { clockUsesOf, embeddedIn } from "./clock-uses.ts"
import { warnOfRealClock } from "./clock.ts"
import { type RealPool, rowsOf } from "./driver.ts"
import type { Server } from "./server.ts"
import { isName, isTableFromQuery, listAt, outlineOf, statementsOf, syntaxAt, type Tokens } from "./sql.ts"
import { withoutRedirected } from "./stored-sql.ts"

/** SQL that the server runs when a statement names a table, view, type or function. */
export interface Definition {
  readonly kind:
    | "default"
    | "trigger"
    | "constraint"
    | "function"
    | "view"
    | "rule"
    | "policy"
    | "setting"
    | "reference"
  /** The name that a statement mentions. */
  readonly owner: string
  /** The column of a default; otherwise the definition's own name. */
  readonly name: string
  readonly source: string | null
}

/**
 * A write also reaches other tables: through a view, a partition or a cascading foreign key. Each such path is listed as
 * a definition whose source writes to that table. Printing a definition locks its table, which a session of another pool
 * may still hold.
 */
const DEFINITIONS = `
  set local lock_timeout = '2s';
  with tables as (
    select oid, relname, relkind from pg_class where oid >= 16384
      and relnamespace not in ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)
  ), paths(origin, target) as (
    select inhparent, inhrelid from pg_inherits
    union select confrelid, conrelid from pg_constraint
      where contype = 'f' and (confupdtype not in ('a', 'r') or confdeltype not in ('a', 'r'))
    union select ev_class, refobjid from pg_rewrite join pg_depend on objid = pg_rewrite.oid
      where classid = 'pg_rewrite'::regclass and refclassid = 'pg_class'::regclass and refobjid <> ev_class
  )
  select 'default' as kind, relname as owner, attname as name,
    coalesce(pg_get_expr(adbin, adrelid), typdefault) as source
    from tables join pg_attribute on attrelid = tables.oid join pg_type on pg_type.oid = atttypid
    left join pg_attrdef on adrelid = attrelid and adnum = attnum
    where relkind in ('r', 'p', 'v', 'f') and (adbin is not null or typdefault is not null)
  union all select 'trigger', relname, tgname, substring(pg_get_triggerdef(pg_trigger.oid) from ' FOR EACH .*')
    from tables join pg_trigger on tgrelid = tables.oid where not tgisinternal
  union all select 'constraint', relname, conname, pg_get_constraintdef(pg_constraint.oid)
    from tables join pg_constraint on conrelid = tables.oid where contype = 'c'
  union all select 'constraint', relname, conname, pg_get_constraintdef(pg_constraint.oid)
    from tables join pg_attribute on attrelid = tables.oid join pg_constraint on contypid = atttypid
  union all select case when rulename = '_RETURN' then 'view' else 'rule' end, relname, rulename,
    substring(pg_get_ruledef(pg_rewrite.oid) from ' (?:WHERE|DO) .*')
    from tables join pg_rewrite on ev_class = tables.oid
  union all select kind, tables.relname, '', format(source, others.relname)
    from tables join paths on origin = tables.oid join tables others on target = others.oid
    join (values ('rule', 'update %I'), ('default', 'insert into %I')) as writes(kind, source)
      on kind = 'rule' or tables.relkind = 'v'
  union all select 'policy', relname, polname,
    concat_ws(' ', pg_get_expr(polqual, polrelid), pg_get_expr(polwithcheck, polrelid))
    from tables join pg_policy on polrelid = tables.oid
  union all select 'function', proname, proname, concat_ws(' ', pg_get_expr(proargdefaults, 0),
      case when prosrc = '' then pg_get_functiondef(pg_proc.oid) else prosrc end)
    from pg_proc join pg_language on pg_language.oid = prolang
    where pg_proc.oid >= 16384 and lanname not in ('c', 'internal')
  union all select 'reference', tables.relname, others.relname, null
    from pg_constraint, lateral (values (conrelid, confrelid), (confrelid, conrelid)) as ends(near, far)
    join tables on tables.oid = near join tables others on others.oid = far
  union all select 'setting', '', name, name from pg_settings
    where name in ('idle_in_transaction_session_timeout', 'idle_session_timeout', 'transaction_timeout')
      and setting <> '0'
  order by 1, 2, 3`

const WRITES = new Set(["insert", "update", "delete", "merge", "truncate", "copy"])

const WHOLE_ROW = /^(?:(?:row_)?to_jsonb?|jsonb?_agg)$/

const hasKeyword = (tokens: Tokens, isWanted: (keyword: string) => boolean): boolean =>
  tokens.some((_, index) => isWanted(syntaxAt(tokens, index)))

/** Whether the table at a position gets a row without a value for the column. */
const omits = (tokens: Tokens, index: number, column: string): boolean => {
  const keyword = syntaxAt(tokens, index - (syntaxAt(tokens, index - 1) === "." ? 3 : 1))
  if (hasKeyword(tokens, (word) => word === "default")) return true
  if (keyword !== "into" && keyword !== "copy") return false
  const open = index + (syntaxAt(tokens, index + 1) === "as" ? 3 : 1)
  return syntaxAt(tokens, open) !== "(" || !listAt(tokens, open).some(({ value }) => value === column)
}

const runs = (tokens: Tokens, { kind, name, owner }: Definition): boolean =>
  kind === "setting" || tokens.some((token, index) => {
    if (token.value !== owner || !isName(token)) return false
    if (kind === "default") return omits(tokens, index, name)
    if (kind === "function") return syntaxAt(tokens, index + 1) === "("
    return kind === "view" || kind === "policy" || hasKeyword(tokens, (word) => WRITES.has(word))
  })

/** The SQL that a statement runs. A definition runs none of the SQL that it names. */
const executedBy = (tokens: Tokens): ReadonlyArray<Tokens> => {
  const outline = outlineOf(tokens)
  if (outline.startsWith("do ")) return embeddedIn(tokens)
  return /^(?:create|alter|drop) /.test(outline) && !isTableFromQuery(outline) ? [] : [tokens]
}

const describe = ({ kind, name, owner }: Definition): string => {
  if (kind === "default") return `the default of ${owner}.${name}`
  if (kind === "setting") return "the settings of the connection"
  return kind === "function" || kind === "view" ? `the ${kind} ${owner}` : `the ${kind} ${name} on ${owner}`
}

/** Reads the catalog. */
export const definitionsOf = (pool: RealPool): Promise<ReadonlyArray<Definition>> => rowsOf(pool, DEFINITIONS)

const bodyOf = (source: string | null): ReadonlyArray<Tokens> =>
  statementsOf(source ?? "").flatMap((inner) => [inner, ...embeddedIn(inner)])

const namesIn = (statements: ReadonlyArray<Tokens>): ReadonlyArray<string> =>
  statements.flat().filter(isName).map(({ value }) => value)

/** The names of all that these statements may run or lock. */
export const namesReachedBy = (
  statements: ReadonlyArray<Tokens>,
  definitions: ReadonlyArray<Definition>,
): ReadonlySet<string> => {
  const byOwner = Map.groupBy(definitions, ({ owner }) => owner)
  const names = new Set(namesIn(statements.flatMap(executedBy)))
  const locked = new Set<string>()
  for (const owner of names) {
    for (const { kind, name, source } of byOwner.get(owner) ?? []) {
      if (kind === "reference") locked.add(name)
      else for (const inner of namesIn(bodyOf(source))) names.add(inner)
    }
  }
  return names.union(locked)
}

/** The definitions that these statements may run, also through others, and whether anything may read their result. */
const runBy = (statements: ReadonlyArray<Tokens>, definitions: ReadonlyArray<Definition>) => {
  const unused = new Set(definitions.filter(({ kind }) => kind !== "reference"))
  const used: Array<Definition> = []
  const queue = statements.flatMap(executedBy)
  for (const tokens of queue) {
    for (const definition of unused) {
      if (!runs(tokens, definition)) continue
      unused.delete(definition)
      used.push(definition)
      queue.push(...bodyOf(definition.source))
    }
  }
  const reads = (tokens: Tokens, column: string): boolean =>
    tokens.some(({ value }, index) =>
      value === column || WHOLE_ROW.test(value) || (value === "*" && syntaxAt(tokens, index - 1) !== "(")
    )
  return used.map((definition) => ({
    definition,
    isRead: definition.kind !== "default" || queue.some((tokens) => reads(tokens, definition.name)),
  }))
}

/** Whether these statements may act on a time that a definition reads. */
export const readsStoredClock = (statements: ReadonlyArray<Tokens>, definitions: ReadonlyArray<Definition>): boolean =>
  runBy(statements, definitions)
    .some(({ definition, isRead }) => isRead && bodyOf(definition.source).flatMap(clockUsesOf).length > 0)

const ADVICE = "Only the defaults, functions and views that the pool's role owns can be virtual."

/** For each simulation and pool, the queries that have been checked. */
const checked = new WeakMap<object, Map<RealPool, Set<string>>>()

/** Warns of the stored uses of the clock. It reads the catalog only after an execution that has sent a new query. */
export const checkCatalog = async (
  { network, remote }: Connection,
  { isVirtual, pool, queries }: Server,
): Promise<void> => {
  const pools = checked.get(network.simulation) ?? new Map<RealPool, Set<string>>()
  const known = pools.get(pool) ?? new Set<string>()
  checked.set(network.simulation, pools.set(pool, known))
  const texts = [...queries.keys().filter((text) => !known.has(text))]
  if (texts.length === 0) return
  for (const text of texts) known.add(text)
  try {
    for (
      const { definition, isRead } of runBy(
        [...queries.values()].flat(),
        await outside(() => definitionsOf(pool)),
      )
    ) {
      const source = definition.source ?? ""
      for (const { name, reading } of bodyOf(isVirtual ? withoutRedirected(source) : source).flatMap(clockUsesOf)) {
        if (isVirtual && !isRead) continue
        const use = `${name} in ${describe(definition)}`
        warnOfRealClock(network, remote, use, ADVICE)
        if (isVirtual && (reading !== undefined || name === "moddatetime()")) network.clocks.mixedBy ??= use
      }
    }
  } catch (error) {
    network.warn({
      kind: "realClock",
      target: remote.name,
      message: `Defaults, functions, triggers and views use the real clock of ${remote.name}, and its catalog could ` +
        `not be searched for them: ${shown(error)}`,
    })
  }
}
