/**
 * Describes the schema of a database as rows, each with the statements that create and drop it. A *part* is an object
 * (`kinds.ts`), or one *aspect* of an object (`aspects.ts`). Two schemas are the same if their parts are. The queries
 * need an empty search path, so that every printed name has its schema.
 *
 * @module
 */
import { NOT_THE_USERS } from "../snapshot-names.ts"
import { restoredInSql } from "../stored-sql.ts"
import { type Aspect, ASPECTS } from "./aspects.ts"
import { type Kind, KINDS } from "./kinds.ts"
import { RANK, SCHEMAS, WITH_RELATIONS } from "./sources.ts"

/** The schemas, and everything that depends on another object, of any kind. So no cascade can go unnoticed. */
export const OBJECTS = `
  select classid, objid, 0 from pg_depend where objid >= 16384 and classid <> 'pg_attrdef'::regclass
    group by classid, objid having not bool_or(deptype in ('i', 'e', 'P') and objsubid = 0)
  union select tableoid, oid, 0 from ${SCHEMAS} as schemas
  union select pg_class.tableoid, attrelid, attnum from pg_attribute join pg_class on pg_class.oid = attrelid
    where attrelid >= 16384 and relkind in ('r', 'p') and attnum > 0 and not attisdropped`

const rowsOfKind = ({ create = (definition) => definition, definition, drop = "null", from, rank }: Kind): string =>
  `select it.tableoid, it.oid, 0, ${rank}, ${definition}, (${create(definition)})::text, (${drop})::text from ${from}`

const rowsOfAspect = ({ from, name, of, rank = RANK.other, set, unset }: Aspect): string =>
  `select ${of}, ${name}, ${rank}, ${set}, ${set}, ${unset} from ${from}`

/** A statement as it was before `redirections.ts` edited it. */
const unredirected = (statement: string): string =>
  `case when ${statement} like '%touchstone.%' then ${restoredInSql(statement)} else ${statement} end collate "C"`

/**
 * The parts, by their `name` and `aspect`. The `statement` defines a part, `creation` brings it back, and `removal` drops
 * it, with all that depends on it. The first two are null for an unknown kind.
 */
export const PARTS = `
  ${WITH_RELATIONS}
  select concat(type, ' ', identity) collate "C" as name, aspect collate "C", class, id, rank,
    ${unredirected("statement")} as statement, ${unredirected("creation")} as creation,
    case when removal is not null or aspect <> '' then removal
      when type like '%column' then (select format('alter table %s drop column %I cascade', id::regclass, attname)
        from pg_attribute where (attrelid, attnum) = (id, position))
      else format('drop %s %s cascade', type, identity) end as removal
  from (
    select class, id, position, '', coalesce(rank, ${RANK.other}), statement, creation, removal
      from (${OBJECTS}) as objects(class, id, position)
      full join (${Object.values(KINDS).map(rowsOfKind).join(" union all ")})
        as known(class, id, position, rank, statement, creation, removal) using (class, id, position)
    union all ${ASPECTS.map(rowsOfAspect).join(" union all ")}
  ) as parts(class, id, position, aspect, rank, statement, creation, removal),
    pg_identify_object(class, id, position) as object(type, namespace, bare_name, identity)
  where identity !~ ${NOT_THE_USERS}`

/** Rows that a restoration of the data rewrites too, so their contents count instead of their `xmin`. */
const CONTENTS = {
  "pg_class where oid >= 16384": `relname, relnamespace, relowner, relacl, reloptions, reltablespace, relpersistence,
    relam, relispopulated, relrowsecurity, relforcerowsecurity, relreplident`,
  "pg_trigger where not tgisinternal or tgenabled = 'D'": "oid, tgname, tgenabled",
  "pg_rewrite where oid >= 16384": "oid, rulename, ev_enabled",
  "pg_index where indisclustered or indisreplident": "indexrelid, indisclustered, indisreplident",
}

const CATALOGS = [
  "pg_depend where objid >= 16384",
  "pg_attribute where attrelid >= 16384 and attnum > 0",
  "pg_description where objoid >= 16384 or classoid = 'pg_namespace'::regclass",
  ...["pg_type", "pg_proc", "pg_constraint"].map((catalog) => `${catalog} where oid >= 16384`),
  ...["pg_namespace", "pg_enum", "pg_policy", "pg_sequence", "pg_extension", "pg_default_acl", "pg_statistic_ext"],
  ...["pg_publication", "pg_publication_rel"],
]

/** An expression that changes whenever the {@link PARTS} do, and is much cheaper. */
export const CATALOG_VERSION = `(select concat(count(*), ' ', sum(version)) from (${
  [
    ...CATALOGS.map((rows) => `select xmin::text::bigint from ${rows}`),
    ...Object.entries(CONTENTS).map(([rows, columns]) => `select hashtext((${columns})::text) from ${rows}`),
  ].join(" union all ")
}) as rows(version))`
