/**
 * The properties of objects that have statements of their own, such as a default, an owner or a privilege. Each entry
 * says how to list, set and remove one kind.
 *
 * @module
 */
import { COLUMNS, isPlainNotNull, RANK, RELATIONS, ROUTINES, SCHEMAS, SEQUENCES, TYPES } from "./sources.ts"

/** The fields after `from` are SQL expressions over its rows. Copies store `name` and `set`, as with a `Kind`. */
export interface Aspect {
  readonly from: string
  /** The catalog, the id and the column's number of the object that has it. */
  readonly of: string
  /** Tells it from the object's other aspects. */
  readonly name: string
  /** The statement that sets it. */
  readonly set: string
  /** The statement that removes it, or null. */
  readonly unset: string
  readonly rank?: number
}

/** @param setting - an expression over `COLUMNS`, which is null if the column lacks the aspect. */
const ofColumn = (name: string, setting: string, removal: string, alterTable = "'alter table only'"): Aspect => ({
  from: `${COLUMNS} as columns, lateral (select ${setting}) as aspect(setting) where setting is not null`,
  of: "class, attrelid, attnum",
  name: `'${name}'`,
  set: "format('alter table only %s alter %I %s', relation, attname, setting)",
  unset: `format('%s %s alter %I %s', ${alterTable}, relation, attname, ${removal})`,
})

/** @param setting - an expression over `RELATIONS`, which is null if the relation lacks the aspect. */
const ofRelation = (name: string, setting: string, removal: string): Aspect => ({
  from: `${RELATIONS} as it, lateral (select ${setting}) as aspect(setting) where setting is not null`,
  of: "it.tableoid, it.oid, 0",
  name: `'${name}'`,
  set: "format('alter table %s %s', relation, setting)",
  unset: `format('alter table %s ', relation) || ${removal}`,
})

const setStorage = (code: string): string =>
  `'set storage ' || case ${code} when 'p' then 'plain' when 'e' then 'external' when 'm' then 'main' else 'extended' end`

const storageOfType = (id: string): string => `(select typstorage from pg_type where oid = ${id})`

const indexOf = (table: string, flag: string): string =>
  `(select quote_ident(relname) from pg_index join pg_class on oid = indexrelid where indrelid = ${table} and ${flag})`

/** The objects that have an owner and privileges. */
const OWNED = `(
  select class, id, format('%s %s', kind, identity) as object, owner, privileges from (
    select tableoid, oid, case relkind when 'S' then 'sequence' else 'table' end, relowner,
        coalesce(relacl, acldefault(case relkind when 'S' then 's' else 'r' end::"char", relowner))
      from ${RELATIONS} as relations where relkind not in ('i', 'I', 'c')
    union all select tableoid, oid, 'routine', proowner, coalesce(proacl, acldefault('f', proowner))
      from ${ROUTINES} as routines
    union all select tableoid, oid, 'type', typowner, coalesce(typacl, acldefault('T', typowner)) from ${TYPES} as types
    union all select tableoid, oid, 'schema', nspowner, coalesce(nspacl, acldefault('n', nspowner)) from ${SCHEMAS} as schemas
  ) as owned(class, id, kind, owner, privileges), pg_identify_object(class, id, 0))`

/** The rows of `pg_default_acl`, with the `prefix` and the `target` of their statements. */
const DEFAULT_PRIVILEGES = `(
  select *, concat('alter default privileges for role ', defaclrole::regrole,
      ' in schema ' || nullif(defaclnamespace, 0)::regnamespace) as prefix,
    'on ' || case defaclobjtype when 'r' then 'tables' when 'S' then 'sequences' when 'f' then 'routines'
      when 'T' then 'types' when 'n' then 'schemas' else 'large objects' end as target
  from pg_default_acl)`

/** The expressions for a row of `aclexplode` with the alias `item`. */
const statementsFor = (item: string, prefix: string, target: string) => {
  const role = `coalesce(nullif(${item}.grantee, 0)::regrole::text, 'public')`
  return {
    role,
    grant: `concat_ws(' ', ${prefix}, 'grant', ${item}.privilege_type, ${target}, 'to', ${role},
      case when ${item}.is_grantable then 'with grant option' end)`,
    revoke: `concat_ws(' ', ${prefix}, 'revoke', ${item}.privilege_type, ${target}, 'from', ${role}, 'cascade')`,
  }
}

/** Each privilege in an access control list is an aspect. */
const privileges = (
  { from, list, of, owner, prefix = "''", target }:
    & Record<"from" | "list" | "of" | "owner" | "target", string>
    & { readonly prefix?: string },
): Aspect => {
  const { grant, revoke, role } = statementsFor("acl", prefix, target)
  return {
    from: `${from}, aclexplode(${list}) as acl`,
    of,
    name: `concat_ws(' ', ${prefix}, 'privilege', privilege_type, ${target}, 'for', ${role}, is_grantable,
      nullif(grantor, ${owner})::regrole)`,
    set: grant,
    unset: revoke,
  }
}

/** A role's defaults for all schemas replace the built-in ones, so only their differences count. */
const defaultsOfRole = (change: "granted" | "revoked"): Aspect => {
  const { grant, revoke } = statementsFor("acl", "prefix", "target")
  const [set, unset, list, without] = change === "granted"
    ? [grant, revoke, "defaclacl", "built_in"]
    : [revoke, grant, "built_in", "defaclacl"]
  return {
    from: `${DEFAULT_PRIVILEGES} as defaults,
        acldefault(replace(defaclobjtype::text, 'S', 's')::"char", defaclrole) as built_in,
        lateral (select * from aclexplode(${list}) except select * from aclexplode(${without})) as acl
      where defaclnamespace = 0`,
    of: "'pg_authid'::regclass, defaclrole, 0",
    name: set,
    set,
    unset,
  }
}

/** Every aspect that `reset` compares. */
export const ASPECTS: ReadonlyArray<Aspect> = [
  ofColumn(
    "default",
    `(select 'set default ' || pg_get_expr(adbin, adrelid) from pg_attrdef
      where (adrelid, adnum) = (attrelid, attnum) and attgenerated = '')`,
    "'drop default'",
  ),
  {
    ...ofColumn(
      "not null",
      `case when attnotnull and ${isPlainNotNull("conrelid = attrelid and conkey = array[attnum]")}
        then 'set not null' end`,
      "'drop not null'",
      // A partitioned table can only lose it together with its partitions. Those that had their own get it back.
      "case relkind when 'p' then 'alter table' else 'alter table only' end",
    ),
    rank: RANK.notNull,
  },
  ofColumn("statistics", "'set statistics ' || nullif(attstattarget, -1)", "'set statistics -1'"),
  ofColumn(
    "options",
    // Some builds of the server keep options of their own on columns, so only the documented ones count.
    `(select 'set (' || string_agg(option, ', ') || ')' from unnest(attoptions) as option
      where starts_with(option, 'n_distinct'))`,
    "'reset (n_distinct, n_distinct_inherited)'",
  ),
  ofColumn(
    "compression",
    "'set compression ' || case attcompression when 'p' then 'pglz' when 'l' then 'lz4' end",
    "'set compression default'",
  ),
  ofColumn(
    "storage",
    `case when relkind in ('r', 'p', 'm') and attstorage <> ${storageOfType("atttypid")}
      then ${setStorage("attstorage")} end`,
    setStorage(storageOfType("atttypid")),
  ),
  {
    from: `${SEQUENCES} as it join pg_attribute on (refobjid, refobjsubid, deptype) = (attrelid, attnum, 'i')`,
    of: "it.tableoid, attrelid, attnum",
    name: "'identity'",
    set: `format('alter table only %s alter %I  add generated %s as identity (sequence name %s %s)', attrelid::regclass,
      attname, case attidentity when 'a' then 'always' else 'by default' end, relation, settings)`,
    unset: "format('alter table only %s alter %I drop identity', attrelid::regclass, attname)",
  },
  {
    from: `${SEQUENCES} as it join pg_attribute on (refobjid, refobjsubid, deptype) = (attrelid, attnum, 'a')`,
    of: "it.tableoid, it.oid, 0",
    name: "'column'",
    set: "format('alter sequence %s owned by %s.%I', relation, attrelid::regclass, attname)",
    unset: "format('alter sequence %s owned by none', relation)",
  },
  ofRelation(
    "security",
    "case when relrowsecurity then 'enable row level security' end",
    "'disable row level security'",
  ),
  ofRelation(
    "forced security",
    "case when relforcerowsecurity then 'force row level security' end",
    "'no force row level security'",
  ),
  ofRelation(
    "tablespace",
    "(select format('set tablespace %I', spcname) from pg_tablespace where oid = reltablespace)",
    "null",
  ),
  ofRelation("cluster", `'cluster on ' || ${indexOf("it.oid", "indisclustered")}`, "'set without cluster'"),
  ofRelation(
    "replica identity",
    `'replica identity ' || case when relkind in ('r', 'p') then case relreplident when 'f' then 'full'
      when 'n' then 'nothing' else 'using index ' || ${indexOf("it.oid", "indisreplident")} end end`,
    "'replica identity default'",
  ),
  {
    from: `${RELATIONS} as it, pg_options_to_table(reloptions ||
      array(select 'toast.' || unnest(toast.reloptions) from pg_class as toast where toast.oid = it.reltoastrelid))`,
    of: "it.tableoid, it.oid, 0",
    name: "'option ' || option_name",
    set: "format('alter table %s set (%s = %L)', relation, option_name, option_value)",
    unset: "format('alter table %s reset (%s)', relation, option_name)",
  },
  {
    from: `(
        select tableoid, oid, tgrelid, format('trigger %I', tgname), tgenabled from pg_trigger where not tgisinternal
        union all select tableoid, oid, ev_class, format('rule %I', rulename), ev_enabled from pg_rewrite
      ) as hooks(class, id, owner, hook, mode) join ${RELATIONS} as relations on oid = owner where mode <> 'O'`,
    of: "class, id, 0",
    name: "'state'",
    set: `format('alter table only %s %s %s', relation,
      case mode when 'D' then 'disable' when 'A' then 'enable always' else 'enable replica' end, hook)`,
    unset: "format('alter table only %s enable %s', relation, hook)",
  },
  {
    from: `${OWNED} as owned`,
    of: "class, id, 0",
    name: "'owner'",
    set: "format('alter %s owner to %s', object, owner::regrole)",
    unset: "null",
  },
  privileges({
    from: `${OWNED} as owned`,
    of: "class, id, 0",
    list: "privileges",
    owner: "owner",
    target: "'on ' || object",
  }),
  privileges({
    from: `${COLUMNS} as columns`,
    of: "class, attrelid, attnum",
    list: "attacl",
    owner: "relowner",
    target: "format('(%I) on %s', attname, relation)",
  }),
  privileges({
    from: `(select * from ${DEFAULT_PRIVILEGES} as defaults where defaclnamespace > 0) as defaults`,
    of: "'pg_namespace'::regclass, defaclnamespace, 0",
    list: "defaclacl",
    owner: "defaclrole",
    prefix: "prefix",
    target: "target",
  }),
  defaultsOfRole("granted"),
  defaultsOfRole("revoked"),
  {
    from: `pg_description, pg_identify_object(classoid, objoid, objsubid), format('comment on %s %s is ',
        regexp_replace(type, '.* (?=column|constraint)| object', ''),
        case type when 'domain constraint' then replace(identity, ' on ', ' on domain ') else identity end) as start
      where (objoid >= 16384 or objoid = to_regnamespace('public') and classoid = 'pg_namespace'::regclass)
        and not exists (select from pg_depend where (classid, objid, deptype) = (classoid, objoid, 'e'))`,
    of: "classoid, objoid, objsubid",
    name: "'comment'",
    set: "start || quote_literal(description)",
    unset: "start || 'null'",
  },
  {
    from: "pg_seclabel",
    of: "classoid, objoid, objsubid",
    name: "concat_ws(' ', 'label', provider, label)",
    set: "null",
    unset: "null",
  },
]
