/**
 * Reads the SQL that a database stores: defaults, functions, triggers, views, constraints, policies and rules.
 *
 * @module
 */
import { type RealPool, rowsOf } from "./driver.ts"

/** SQL that the server runs when a statement names a table, view, type or function. A `relation` is the bare name. */
export interface Definition {
  readonly kind: "default" | "trigger" | "constraint" | "function" | "view" | "rule" | "policy" | "setting" | "relation"
  readonly schema: string
  /** The name that a statement mentions. */
  readonly owner: string
  /** The column of a default; otherwise the definition's own name. */
  readonly name: string
  readonly source: string | null
}

/** Marks the source of a function that sets the search path for the time of its call. */
export const OWN_PATH = "/* with its own path */"

/**
 * A write also reaches other tables: through a view, a partition or a cascading foreign key. Each such path is listed
 * as a definition whose source writes to that table. Printing a definition locks its table, which a session of another
 * pool may still hold. Without a search path, every printed name has its schema.
 */
const DEFINITIONS = `
  set local lock_timeout = '2s'; set local search_path = pg_catalog;
  with tables as (
    select pg_class.oid, nspname, relname, relkind from pg_class join pg_namespace on pg_namespace.oid = relnamespace
      where pg_class.oid >= 16384 and nspname not in ('pg_catalog', 'information_schema')
  ), paths(origin, target) as (
    select inhparent, inhrelid from pg_inherits
    union select confrelid, conrelid from pg_constraint
      where contype = 'f' and (confupdtype not in ('a', 'r') or confdeltype not in ('a', 'r'))
    union select ev_class, refobjid from pg_rewrite join pg_depend on objid = pg_rewrite.oid
      where classid = 'pg_rewrite'::regclass and refclassid = 'pg_class'::regclass and refobjid <> ev_class
  )
  select 'default' as kind, nspname as schema, relname as owner, attname as name,
    coalesce(pg_get_expr(adbin, adrelid), typdefault) as source
    from tables join pg_attribute on attrelid = tables.oid join pg_type on pg_type.oid = atttypid
    left join pg_attrdef on adrelid = attrelid and adnum = attnum
    where relkind in ('r', 'p', 'v', 'f') and (adbin is not null or typdefault is not null)
  union all select 'trigger', nspname, relname, tgname, substring(pg_get_triggerdef(pg_trigger.oid) from ' FOR EACH .*')
    from tables join pg_trigger on tgrelid = tables.oid where not tgisinternal
  union all select 'constraint', nspname, relname, conname, pg_get_constraintdef(pg_constraint.oid)
    from tables join pg_constraint on conrelid = tables.oid where contype = 'c'
  union all select 'constraint', nspname, relname, conname, pg_get_constraintdef(pg_constraint.oid)
    from tables join pg_attribute on attrelid = tables.oid join pg_constraint on contypid = atttypid
  union all select case when rulename = '_RETURN' then 'view' else 'rule' end, nspname, relname, rulename,
    substring(pg_get_ruledef(pg_rewrite.oid) from ' (?:WHERE|DO) .*')
    from tables join pg_rewrite on ev_class = tables.oid
  union all select kind, tables.nspname, tables.relname, '', format(source, others.nspname, others.relname)
    from tables join paths on origin = tables.oid join tables others on target = others.oid
    join (values ('rule', 'update %I.%I'), ('default', 'insert into %I.%I')) as writes(kind, source)
      on kind = 'rule' or tables.relkind = 'v'
  union all select 'policy', nspname, relname, polname,
    concat_ws(' ', pg_get_expr(polqual, polrelid), pg_get_expr(polwithcheck, polrelid))
    from tables join pg_policy on polrelid = tables.oid
  union all select 'function', nspname, proname, proname, concat_ws(' ', pg_get_expr(proargdefaults, 0),
      case when proconfig::text ~ 'search_path=|role=' then '${OWN_PATH}' end,
      case when prosrc = '' then pg_get_functiondef(pg_proc.oid) else prosrc end)
    from pg_proc join pg_language on pg_language.oid = prolang join pg_namespace on pg_namespace.oid = pronamespace
    where pg_proc.oid >= 16384 and lanname not in ('c', 'internal')
  union all select 'constraint', nspname, relname, '', substring(pg_get_indexdef(indexrelid) from ' USING .*')
    from tables join pg_index on indrelid = tables.oid where indisunique or indisexclusion
  union all select 'relation', nspname, relname, '', null from tables where relkind in ('r', 'p', 'v', 'f', 'm')
  union all select 'setting', '', '', name, name from pg_settings
    where name in ('idle_in_transaction_session_timeout', 'idle_session_timeout', 'transaction_timeout')
      and setting <> '0'
  order by 1, 3, 4, 2`

/** The `xmin` of a table also changes when it is truncated, so its name counts instead. */
const VERSION = `select concat_ws(' ', count(*), sum(xmin::text::bigint), (
  select sum(hashtext(concat(relnamespace::regnamespace, relname))) from pg_class
    where oid >= 16384 and relkind in ('r', 'p', 'v', 'f', 'm') and relpersistence <> 't'
)) as version from (${
  ["pg_attrdef", "pg_proc", "pg_rewrite", "pg_trigger", "pg_constraint", "pg_policy"]
    .map((catalog) => `select xmin from ${catalog} where oid >= 16384`).join(" union all ")
}) as definitions`

/** Such as `the default of jobs.created`. */
export const describe = ({ kind, name, owner }: Definition): string => {
  if (kind === "default") return `the default of ${owner}.${name}`
  if (kind === "setting") return "the settings of the connection"
  return kind === "function" || kind === "view" ? `the ${kind} ${owner}` : `the ${kind} ${name} on ${owner}`
}

/** Reads the catalog. */
export const definitionsOf = (pool: RealPool): Promise<ReadonlyArray<Definition>> => rowsOf(pool, DEFINITIONS)

/** A text that differs after any change of a definition. */
export const versionOf = async (pool: RealPool): Promise<string> =>
  (await rowsOf<{ readonly version: string }>(pool, VERSION))[0].version
