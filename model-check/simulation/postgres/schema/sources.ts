/**
 * Subqueries of the catalog that several kinds of part read. Each needs an alias.
 *
 * @module
 */
import { NOT_THE_USERS } from "../snapshot-names.ts"

/** The rows of a catalog, without those of the server and of extensions. */
const own = (catalog: string): string => `
  select tableoid, * from ${catalog} as entry where oid >= 16384
    and not exists (select from pg_depend where (classid, objid, deptype) = (entry.tableoid, entry.oid, 'e'))`

/** Rows of `pg_namespace`. Unlike the schemas of the server, `public` is the user's. */
export const SCHEMAS = "(select tableoid, * from pg_namespace where nspname !~ '^(pg_|information_schema$)')"

/** Rows of `pg_class`, with `relation`, which prints as the name. */
export const RELATIONS = "own_relations"

/** Starts the query of all parts. Most kinds read the {@link RELATIONS}, so the server lists them once. */
export const WITH_RELATIONS = `with ${RELATIONS} as (select *, oid::regclass as relation from (${
  own("pg_class")
}) as own
  where relpersistence <> 't' and relnamespace::regnamespace::text !~ ${NOT_THE_USERS})`

/** Rows of `pg_proc`. */
export const ROUTINES = `(${own("pg_proc")})`

/** Rows of `pg_type` for domains, enums and composite types. */
export const TYPES = `(${own("pg_type")}
  and (typtype in ('d', 'e') or typrelid in (select oid from ${RELATIONS} as relations where relkind = 'c')))`

/** Rows of `pg_attribute`, with the `class`, `relation`, `relkind` and `relowner` of their table. */
export const COLUMNS = `(select relations.tableoid as class, relation, relkind, relowner, pg_attribute.*
  from ${RELATIONS} as relations join pg_attribute on attrelid = relations.oid
  where attnum > 0 and not attisdropped and relkind <> 'S')`

/** The {@link RELATIONS} that are sequences, with their `settings`, and the row of `pg_depend` for their column. */
export const SEQUENCES = `(
  select relations.*, seqtypid, deptype, refobjid, refobjsubid,
    format('increment %s minvalue %s maxvalue %s start %s cache %s %s cycle', seqincrement, seqmin, seqmax, seqstart,
      seqcache, case when not seqcycle then 'no' end) as settings
  from ${RELATIONS} as relations join pg_sequence on seqrelid = oid
    left join pg_depend on (classid, objid) = (relations.tableoid, oid) and refobjsubid > 0)`

/** The columns of the table or type with that id, as in `create table`. */
export const layoutOf = (id: string): string => `(
  select string_agg(concat_ws(' ', quote_ident(attname), format_type(atttypid, atttypmod),
    'collate ' || nullif(attcollation, pg_type.typcollation)::regcollation,
    'generated always as (' || pg_get_expr(adbin, adrelid) ||
      case attgenerated when 's' then ') stored' when 'v' then ') virtual' end), ', ' order by attnum)
  from pg_attribute join pg_type on pg_type.oid = atttypid
    left join pg_attrdef on (adrelid, adnum) = (attrelid, attnum)
  where attrelid = ${id} and attnum > 0 and not attisdropped)`

/** From PostgreSQL 17 for domains, and from 18 for tables, `not null` is a constraint with a name. */
export const isPlainNotNull = (condition: string): string =>
  `not exists (select from pg_constraint where contype = 'n' and ${condition})`

/** The usual order of creation. A part that needs a later one is tried again. */
export const RANK = {
  schema: 1,
  type: 2,
  sequence: 3,
  routine: 4,
  table: 5,
  view: 6,
  notNull: 7,
  constraint: 8,
  index: 9,
  other: 10,
} as const
