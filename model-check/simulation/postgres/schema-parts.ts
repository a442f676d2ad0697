/**
 * Describes the schema of a database as rows, each with the statement that creates it. A *part* is an object, or one
 * *aspect* of an object, such as its default, its owner or a privilege. Two schemas are the same if their parts are.
 * The queries need an empty search path, so that every printed name has its schema.
 *
 * @module
 */
import { NOT_THE_USERS } from "./snapshot-names.ts"
import { restoredInSql } from "./stored-sql.ts"

/** The usual order of creation. A part that needs a later one is tried again. */
const RANK = {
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

/** Unlike the schemas of the server, `public` is the user's. */
const SCHEMAS = "select tableoid, * from pg_namespace where nspname !~ '^(pg_|information_schema$)'"

/** The schemas, and everything that depends on another object, of any kind. So no cascade can go unnoticed. */
export const OBJECTS = `
  select classid, objid, 0 from pg_depend where objid >= 16384 and classid <> 'pg_attrdef'::regclass
    group by classid, objid having not bool_or(deptype in ('i', 'e', 'P') and objsubid = 0)
  union select tableoid, oid, 0 from (${SCHEMAS}) as schemas
  union select pg_class.tableoid, attrelid, attnum from pg_attribute join pg_class on pg_class.oid = attrelid
    where attrelid >= 16384 and relkind in ('r', 'p') and attnum > 0 and not attisdropped`

/** The rows of a catalog, without those of the server and of extensions. */
const own = (catalog: string): string => `
  select tableoid, * from ${catalog} as entry where oid >= 16384
    and not exists (select from pg_depend where (classid, objid, deptype) = (entry.tableoid, entry.oid, 'e'))`

/** The tables that the queries below read. */
const SOURCES = `
  relations as (select *, oid::regclass as relation from (${own("pg_class")}) as own
    where relpersistence <> 't' and relnamespace::regnamespace::text !~ ${NOT_THE_USERS}),
  routines as (${own("pg_proc")}),
  types as (${
    own("pg_type")
  } and (typtype in ('d', 'e') or typrelid in (select oid from relations where relkind = 'c'))),
  columns as (
    select relations.tableoid, pg_attribute.*, relkind, relowner, typstorage, typcollation, pg_get_expr(adbin, adrelid) as expression,
      format('alter table only %s alter %I ', relation, attname) as alteration
    from relations join pg_attribute on attrelid = relations.oid join pg_type on pg_type.oid = atttypid
      left join pg_attrdef on (adrelid, adnum) = (attrelid, attnum)
    where attnum > 0 and not attisdropped and relkind <> 'S'),
  layouts as (
    select attrelid as oid, string_agg(concat_ws(' ', quote_ident(attname), format_type(atttypid, atttypmod),
      'collate ' || nullif(attcollation, typcollation)::regcollation, 'generated always as (' || expression ||
        case attgenerated when 's' then ') stored' when 'v' then ') virtual' end), ', ' order by attnum) as layout
    from columns group by attrelid),
  sequences as (
    select relations.*, seqtypid, deptype, refobjid, refobjsubid,
      format('increment %s minvalue %s maxvalue %s start %s cache %s %s cycle', seqincrement, seqmin, seqmax, seqstart,
        seqcache, case when not seqcycle then 'no' end) as settings
    from relations join pg_sequence on seqrelid = oid
      left join pg_depend on (classid, objid) = (relations.tableoid, oid) and refobjsubid > 0),
  owned(class, id, kind, owner, privileges) as (
    select tableoid, oid, case relkind when 'S' then 'sequence' else 'table' end, relowner,
        coalesce(relacl, acldefault(case relkind when 'S' then 's' else 'r' end::"char", relowner))
      from relations where relkind not in ('i', 'I', 'c')
    union all select tableoid, oid, 'routine', proowner, coalesce(proacl, acldefault('f', proowner)) from routines
    union all select tableoid, oid, 'type', typowner, coalesce(typacl, acldefault('T', typowner)) from types
    union all select tableoid, oid, 'schema', nspowner, coalesce(nspacl, acldefault('n', nspowner))
      from (${SCHEMAS}) as schemas)`

const UNLOGGED = "case relpersistence when 'u' then 'unlogged' end"
const ACCESS_METHOD = "(select 'using ' || quote_ident(amname) from pg_am where oid = relam)"

/** From PostgreSQL 17 for domains, and from 18 for tables, `not null` is a constraint with a name. */
const isPlainNotNull = (condition: string): string =>
  `not exists (select from pg_constraint where contype = 'n' and ${condition})`

/**
 * The objects whose statements we know: the catalog, id, rank and statement, and whether that statement may run. A
 * partition gets its share of an index, a constraint or a trigger from its parent.
 */
const DEFINITIONS = [
  `select tableoid, oid, ${RANK.schema}, format('create schema %I', nspname), true from (${SCHEMAS}) as schemas`,
  // An extension may have rows that no copy holds.
  `select tableoid, oid, ${RANK.schema}, format('create extension %I schema %s version %L', extname,
    extnamespace::regnamespace, extversion), false from pg_extension`,
  `select tableoid, types.oid, ${RANK.type}, case typtype
      when 'e' then format('create type %s as enum (%s)', types.oid::regtype,
        (select string_agg(quote_literal(enumlabel), ', ' order by enumsortorder) from pg_enum where enumtypid = types.oid))
      when 'c' then format('create type %s as (%s)', types.oid::regtype, layout)
      else concat_ws(' ', 'create domain', types.oid::regtype, format_type(typbasetype, typtypmod),
        'collate ' || nullif(typcollation, 0)::regcollation, 'default ' || pg_get_expr(typdefaultbin, 0),
        case when typnotnull and ${isPlainNotNull("contypid = types.oid")} then 'not null' end) end, true
    from types left join layouts on layouts.oid = typrelid`,
  `select tableoid, oid, ${RANK.sequence},
      concat_ws(' ', 'create', ${UNLOGGED}, 'sequence', relation, 'as', seqtypid::regtype, settings), true
    from sequences where deptype is distinct from 'i'`,
  `select tableoid, oid, ${RANK.routine}, pg_get_functiondef(oid), true from routines where prokind <> 'a'`,
  `select relations.tableoid, relations.oid, ${RANK.table}, concat_ws(' ', 'create', ${UNLOGGED}, 'table', relation,
        case when relispartition then concat_ws(' ', 'partition of', parents, pg_get_expr(relpartbound, relations.oid))
          else concat('(', layout, ')', ' inherits (' || parents || ')') end,
        'partition by ' || pg_get_partkeydef(relations.oid), ${ACCESS_METHOD}),
      relkind <> 'f' and reloftype = 0 and (parents is null or relispartition and layout = inherited)
    from relations left join layouts using (oid), lateral (
      select string_agg(inhparent::regclass::text, ', ' order by inhseqno), min(parent.layout)
      from pg_inherits left join layouts as parent on parent.oid = inhparent where inhrelid = relations.oid
    ) as inheritance(parents, inherited) where relkind in ('r', 'p', 'f')`,
  `select tableoid, oid, ${RANK.view}, case relkind
      when 'v' then format('create or replace view %s as %s', relation, pg_get_viewdef(oid))
      else format('create materialized view %s %s as %s with %s data', relation, ${ACCESS_METHOD},
        rtrim(pg_get_viewdef(oid), ';'), case when not relispopulated then 'no' end) end, true
    from relations where relkind in ('v', 'm')`,
  // Only its hidden triggers show that a foreign key is disabled.
  `select pg_constraint.tableoid, pg_constraint.oid,
      case contype when 'n' then ${RANK.notNull} when 'f' then ${RANK.other} else ${RANK.constraint} end,
      format('alter %s add constraint %I %s%s', coalesce('table ' || relation, 'domain ' || contypid::regtype), conname,
        pg_get_constraintdef(pg_constraint.oid), (select ' -- disabled' from pg_trigger
          where tgconstraint = pg_constraint.oid and tgenabled = 'D' limit 1)), conislocal and conparentid = 0
    from pg_constraint left join relations on relations.oid = conrelid
    where contype <> 't' and (relation is not null or contypid in (select oid from types))`,
  `select tableoid, oid, ${RANK.index},
      replace(pg_get_indexdef(oid), format('INDEX %I ON ONLY ', relname), format('INDEX %I ON ', relname)), not relispartition
    from relations where relkind in ('i', 'I')
      and oid not in (select conindid from pg_constraint where contype in ('p', 'u', 'x'))`,
  `select pg_trigger.tableoid, pg_trigger.oid, ${RANK.other}, pg_get_triggerdef(pg_trigger.oid), tgparentid = 0
    from pg_trigger join relations on relations.oid = tgrelid where not tgisinternal`,
  `select pg_rewrite.tableoid, pg_rewrite.oid, ${RANK.other}, pg_get_ruledef(pg_rewrite.oid), true
    from pg_rewrite join relations on relations.oid = ev_class where rulename <> '_RETURN'`,
  `select pg_policy.tableoid, pg_policy.oid, ${RANK.other}, concat_ws(' ', 'create policy', quote_ident(polname), 'on', relation,
      case when not polpermissive then 'as restrictive' end, 'for',
      case polcmd when 'r' then 'select' when 'a' then 'insert' when 'w' then 'update' when 'd' then 'delete' else 'all' end,
      (select 'to ' || string_agg(nullif(role, 0)::regrole::text, ', ') from unnest(polroles) as role),
      'using (' || pg_get_expr(polqual, polrelid) || ')', 'with check (' || pg_get_expr(polwithcheck, polrelid) || ')'), true
    from pg_policy join relations on relations.oid = polrelid`,
  // It depends on nothing, so it is not among the `OBJECTS`.
  `select tableoid, oid, ${RANK.other}, null, false from pg_publication`,
]

/** The statement that drops an object, with all that depends on it. */
const REMOVAL = `case
  when type like '%constraint' then (select format('alter %s drop constraint %I',
      coalesce('table ' || nullif(conrelid, 0)::regclass, 'domain ' || contypid::regtype), conname)
    from pg_constraint where oid = id)
  when type like '%column' then (select format('alter table %s drop column %I', id::regclass, attname)
    from pg_attribute where (attrelid, attnum) = (id, position))
  else format('drop %s %s', replace(type, ' object', ''), identity) end || ' cascade'`

/** The statements `granting` and `revoking` for a row of `aclexplode`, which start with `prefix`, and name `target`. */
const changesOfPrivilege = (prefix: string, target: string): string => `
  coalesce(nullif(grantee, 0)::regrole::text, 'public') as role,
  concat_ws(' ', ${prefix}, 'grant', privilege_type, ${target}, 'to', role,
    case when is_grantable then 'with grant option' end) as granting,
  concat_ws(' ', ${prefix}, 'revoke', privilege_type, ${target}, 'from', role, 'cascade') as revoking`

/** The objects that a row of `pg_default_acl` applies to. */
const DEFAULT_TARGET = `'on ' || case defaclobjtype when 'r' then 'tables' when 'S' then 'sequences'
  when 'f' then 'routines' when 'T' then 'types' when 'n' then 'schemas' else 'large objects' end`

/** Rows for the privileges in the column `privileges` of `source`. */
const grants = (object: string, source: string, target: string, prefix = "''"): string => `
  select ${object}, concat_ws(' ', ${prefix}, 'privilege', privilege_type, ${target}, 'for', role, is_grantable,
      nullif(grantor, owner)::regrole), granting, revoking
  from ${source}, aclexplode(privileges), ${changesOfPrivilege(prefix, target)}`

/**
 * The properties of objects: the catalog, id and column, a name, and the statements that set it and that remove it. Some
 * builds of the server keep options of their own on columns, so only the documented ones count.
 */
const ASPECTS = [
  `select tableoid, attrelid, attnum, aspect, alteration || setting, alteration || removal from columns, lateral (values
      ('default', case when attgenerated = '' then 'set default ' || expression end, 'drop default'),
      ('not null', case when attnotnull and ${isPlainNotNull("conrelid = attrelid and conkey = array[attnum]")}
        then 'set not null' end, 'drop not null'),
      ('statistics', 'set statistics ' || nullif(attstattarget, -1), 'set statistics -1'),
      ('options', (select 'set (' || string_agg(option, ', ') || ')' from unnest(attoptions) as option
        where starts_with(option, 'n_distinct')), 'reset (n_distinct, n_distinct_inherited)'),
      ('compression', 'set compression ' || case attcompression when 'p' then 'pglz' when 'l' then 'lz4' end,
        'set compression default')
    ) as aspects(aspect, setting, removal) where setting is not null`,
  `select tableoid, attrelid, attnum, 'storage', alteration || (storages ->> attstorage::text),
      alteration || (storages ->> typstorage::text)
    from columns, jsonb_build_object('p', 'set storage plain', 'e', 'set storage external', 'm', 'set storage main',
      'x', 'set storage extended') as storages
    where attstorage <> typstorage and relkind in ('r', 'p', 'm')`,
  `select columns.tableoid, attrelid, attnum, 'identity', format('%s add generated %s as identity (sequence name %s %s)',
      alteration, case attidentity when 'a' then 'always' else 'by default' end, relation, settings),
      alteration || 'drop identity'
    from columns join sequences on (refobjid, refobjsubid, deptype) = (attrelid, attnum, 'i')`,
  `select sequences.tableoid, oid, 0, 'column', format('alter sequence %s owned by %s.%I', relation, attrelid::regclass, attname),
      format('alter sequence %s owned by none', relation)
    from columns join sequences on (refobjid, refobjsubid, deptype) = (attrelid, attnum, 'a')`,
  `select tableoid, oid, 0, aspect, format('alter table %s ', relation) || setting, format('alter table %s ', relation) || removal
    from relations, lateral (
      values ('security', case when relrowsecurity then 'enable row level security' end, 'disable row level security'),
        ('forced security', case when relforcerowsecurity then 'force row level security' end, 'no force row level security'),
        ('tablespace', (select format('set tablespace %I', spcname) from pg_tablespace where oid = reltablespace), null),
        ('cluster', (select format('cluster on %I', relname) from pg_index join pg_class on oid = indexrelid
          where indrelid = relation and indisclustered), 'set without cluster'),
        ('replica identity', 'replica identity ' || case when relkind in ('r', 'p') then case relreplident
          when 'f' then 'full' when 'n' then 'nothing' else (select format('using index %I', relname)
            from pg_index join pg_class on oid = indexrelid where indrelid = relation and indisreplident) end end,
          'replica identity default')
      union all select 'option ' || option_name, format('set (%s = %L)', option_name, option_value), format('reset (%s)', option_name)
        from pg_options_to_table(reloptions || array(
          select 'toast.' || unnest(toast.reloptions) from pg_class as toast where toast.oid = relations.reltoastrelid))
    ) as aspects(aspect, setting, removal) where setting is not null`,
  `select class, id, 0, 'state', format('alter table only %s %s %s', relation,
        case mode when 'D' then 'disable' when 'A' then 'enable always' else 'enable replica' end, hook),
      format('alter table only %s enable %s', relation, hook)
    from (
      select tableoid, oid, tgrelid, format('trigger %I', tgname), tgenabled from pg_trigger where not tgisinternal
      union all select tableoid, oid, ev_class, format('rule %I', rulename), ev_enabled from pg_rewrite
    ) as hooks(class, id, owner, hook, mode) join relations on oid = owner where mode <> 'O'`,
  `select class, id, 0, 'owner', format('alter %s %s owner to %s', kind, identity, owner::regrole), null
    from owned, pg_identify_object(class, id, 0)`,
  grants("class, id, 0", "owned, pg_identify_object(class, id, 0)", "format('on %s %s', kind, identity)"),
  grants(
    "tableoid, attrelid, attnum",
    "(select *, attacl as privileges, relowner as owner from columns) as own",
    "format('(%I) on %s', attname, attrelid::regclass)",
  ),
  grants(
    "'pg_namespace'::regclass, defaclnamespace, 0",
    "(select *, defaclacl as privileges, defaclrole as owner from pg_default_acl where defaclnamespace > 0) as own",
    DEFAULT_TARGET,
    "format('alter default privileges for role %s in schema %s', owner::regrole, defaclnamespace::regnamespace)",
  ),
  // A role's defaults for all schemas replace the built-in ones, so only their differences count.
  `select 'pg_authid'::regclass, defaclrole, 0, setting, setting, removal
    from pg_default_acl, acldefault(replace(defaclobjtype::text, 'S', 's')::"char", defaclrole) as built_in, lateral (
      select true, * from (select * from aclexplode(defaclacl) except select * from aclexplode(built_in)) as granted
      union all select false, * from (select * from aclexplode(built_in) except select * from aclexplode(defaclacl)) as revoked
    ) as differences(is_granted), format('alter default privileges for role %s', defaclrole::regrole) as prefix,
      ${changesOfPrivilege("prefix", DEFAULT_TARGET)},
      lateral (select granting, revoking where is_granted union all select revoking, granting where not is_granted)
        as change(setting, removal)
    where defaclnamespace = 0`,
  `select classoid, objoid, objsubid, 'comment', start || quote_literal(description), start || 'null'
    from pg_description, pg_identify_object(classoid, objoid, objsubid), format('comment on %s %s is ',
      regexp_replace(type, '.* (?=column|constraint)| object', ''),
      case type when 'domain constraint' then replace(identity, ' on ', ' on domain ') else identity end) as start
    where (objoid >= 16384 or objoid = to_regnamespace('public') and classoid = 'pg_namespace'::regclass)
      and not exists (select from pg_depend where (classid, objid, deptype) = (classoid, objoid, 'e'))`,
  `select classoid, objoid, objsubid, concat_ws(' ', 'label', provider, label), null, null from pg_seclabel`,
]

/**
 * The parts, by their `name` and `aspect`. The `statement` is null for a kind that we cannot create, and counts as it
 * was before `redirections.ts` edited it.
 */
export const PARTS = `
  with ${SOURCES}
  select concat(type, ' ', identity) collate "C" as name, aspect collate "C", class, id, rank, is_restorable,
    case when statement like '%touchstone.%' then ${
      restoredInSql("statement")
    } else statement end collate "C" as statement,
    case aspect when '' then ${REMOVAL} else removal end as removal
  from (
    select class, id, position, '', coalesce(rank, ${RANK.other}), statement, null, coalesce(is_restorable, false)
      from (${OBJECTS}) as objects(class, id, position) full join (
        select 0, * from (${DEFINITIONS.join(" union all ")}) as definitions
      ) as definitions(position, class, id, rank, statement, is_restorable) using (class, id, position)
    union all select class, id, position, aspect, case aspect when 'not null' then ${RANK.notNull} else ${RANK.other} end,
        statement, removal, statement is not null
      from (${ASPECTS.join(" union all ")}) as aspects(class, id, position, aspect, statement, removal)
  ) as parts(class, id, position, aspect, rank, statement, removal, is_restorable),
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
  ...["pg_namespace", "pg_enum", "pg_policy", "pg_sequence", "pg_extension", "pg_default_acl", "pg_publication"],
]

/** An expression that changes whenever the {@link PARTS} do, and is much cheaper. */
export const CATALOG_VERSION = `(select concat(count(*), ' ', sum(version)) from (${
  [
    ...CATALOGS.map((rows) => `select xmin::text::bigint from ${rows}`),
    ...Object.entries(CONTENTS).map(([rows, columns]) => `select hashtext((${columns})::text) from ${rows}`),
  ].join(" union all ")
}) as rows(version))`
