/**
 * The kinds of object whose definitions `reset` knows. Each entry says how to list, create and drop one kind. A new entry
 * also needs its catalog in `CATALOG_VERSION`.
 *
 * @module
 */
import { nameShareOfForeignKey, nameShareOfIndex } from "./shares.ts"
import { isPlainNotNull, layoutOf, RANK, RELATIONS, ROUTINES, SCHEMAS, SEQUENCES, TYPES } from "./sources.ts"

/** The fields after `from` are SQL expressions over its rows. */
export interface Kind {
  /** Lists the objects. Their rows of the catalog have the alias `it`. */
  readonly from: string
  readonly rank: number | string
  /** The statement that defines it. Copies store this text, so a change to it needs a new format. */
  readonly definition: string
  /** The statement that brings it back, or null if none can. The default is its definition. */
  readonly create?: (definition: string) => string
  /** The default is `drop TYPE NAME cascade`. */
  readonly drop?: string
}

const unlogged = (relation: string): string => `case ${relation}.relpersistence when 'u' then 'unlogged' end`

const accessMethodOf = (relation: string): string =>
  `(select 'using ' || quote_ident(amname) from pg_am where oid = ${relation}.relam)`

/** The statement that creates a table with these columns or this parent. */
const createTable = (table: string, shape: string): string => `
  concat_ws(' ', 'create', ${unlogged(table)}, 'table', ${table}.relation, ${shape},
    'partition by ' || pg_get_partkeydef(${table}.oid), ${accessMethodOf(table)})`

/** Every kind, by its name. An object of any other kind can be dropped, but not created. */
export const KINDS: Readonly<Record<string, Kind>> = {
  schema: { from: `${SCHEMAS} as it`, rank: RANK.schema, definition: "format('create schema %I', nspname)" },
  extension: {
    from: "pg_extension as it",
    rank: RANK.schema,
    definition: "format('create extension %I schema %s version %L', extname, extnamespace::regnamespace, extversion)",
    // It may have rows that no copy holds.
    create: () => "null",
  },
  enum: {
    from: `${TYPES} as it where typtype = 'e'`,
    rank: RANK.type,
    definition: `format('create type %s as enum (%s)', it.oid::regtype,
      (select string_agg(quote_literal(enumlabel), ', ' order by enumsortorder) from pg_enum where enumtypid = it.oid))`,
  },
  compositeType: {
    from: `${TYPES} as it where typtype = 'c'`,
    rank: RANK.type,
    definition: `format('create type %s as (%s)', it.oid::regtype, ${layoutOf("it.typrelid")})`,
  },
  domain: {
    from: `${TYPES} as it where typtype = 'd'`,
    rank: RANK.type,
    definition: `concat_ws(' ', 'create domain', it.oid::regtype, format_type(typbasetype, typtypmod),
      'collate ' || nullif(typcollation, 0)::regcollation, 'default ' || pg_get_expr(typdefaultbin, 0),
      case when typnotnull and ${isPlainNotNull("contypid = it.oid")} then 'not null' end)`,
  },
  sequence: {
    // That of an identity column is an aspect of the column.
    from: `${SEQUENCES} as it where deptype is distinct from 'i'`,
    rank: RANK.sequence,
    definition: `concat_ws(' ', 'create', ${unlogged("it")}, 'sequence', relation, 'as', seqtypid::regtype, settings)`,
  },
  routine: {
    from: `${ROUTINES} as it where prokind <> 'a'`,
    rank: RANK.routine,
    definition: "pg_get_functiondef(oid)",
  },
  table: {
    from: `${RELATIONS} as it, lateral (
        select string_agg(inhparent::regclass::text, ', ' order by inhseqno) from pg_inherits where inhrelid = it.oid
      ) as inheritance(parents)
      where relkind in ('r', 'p', 'f') and not relispartition`,
    rank: RANK.table,
    definition: createTable("it", `concat('(', ${layoutOf("it.oid")}, ')', ' inherits (' || parents || ')')`),
    create: (definition) => `case when relkind <> 'f' and reloftype = 0 and parents is null then ${definition} end`,
  },
  partition: {
    from: `${RELATIONS} as it join pg_inherits on inhrelid = it.oid, pg_get_expr(relpartbound, it.oid) as bound,
        lateral (select ${layoutOf("it.oid")}) as columns(layout), lateral (
          select string_agg(format(', constraint %I %s', conname, pg_get_constraintdef(oid)), '' order by oid),
            bool_or(conname not in (select conname from pg_constraint where conrelid = inhparent))
          from pg_constraint where conrelid = it.oid and contype in ('c', 'n') and coninhcount > 0 and convalidated
        ) as inherited(constraints, has_own_names), lateral (
          select string_agg(format('alter table %s alter %I set not null; ', relation, attname), '' order by attnum)
          from pg_attribute where attrelid = it.oid and attnum > 0 and attnotnull
            and ${isPlainNotNull("conrelid = attrelid and conkey = array[attnum]")}
        ) as required(not_nulls)
      where relkind in ('r', 'p', 'f') and relispartition`,
    rank: RANK.table,
    definition: createTable("it", "'partition of', inhparent::regclass, bound"),
    // A table that was attached may order its columns differently. It may also have its own name for a `not null`, which
    // cannot be renamed once it is inherited. It can only be attached with the constraints that its parent has by then.
    create: (definition) => `case when relkind = 'f' then null
        when layout = ${layoutOf("inhparent")} and has_own_names is not true then ${definition}
        else format('%s; %s alter table %s attach partition %s %s', ${
          createTable("it", "concat('(', layout, constraints, ')')")
        },
          not_nulls, inhparent::regclass, relation, bound) end`,
  },
  view: {
    from: `${RELATIONS} as it where relkind = 'v'`,
    rank: RANK.view,
    definition: "format('create or replace view %s as %s', relation, pg_get_viewdef(oid))",
  },
  materializedView: {
    from: `${RELATIONS} as it where relkind = 'm'`,
    rank: RANK.view,
    definition: `format('create materialized view %s %s as %s with %s data', relation, ${accessMethodOf("it")},
      rtrim(pg_get_viewdef(oid), ';'), case when not relispopulated then 'no' end)`,
  },
  constraint: {
    from: `pg_constraint as it,
        coalesce('table ' || nullif(conrelid, 0)::regclass, 'domain ' || contypid::regtype) as owner
      where contype <> 't' and (conrelid in (select oid from ${RELATIONS} as relations)
        or contypid in (select oid from ${TYPES} as types))`,
    rank: `case contype when 'n' then ${RANK.notNull} when 'f' then ${RANK.other} else ${RANK.constraint} end`,
    // Only its hidden triggers show that a foreign key is disabled.
    definition: `format('alter %s add constraint %I %s%s', owner, conname, pg_get_constraintdef(it.oid),
      (select ' -- disabled' from pg_trigger where tgconstraint = it.oid and tgenabled = 'D' limit 1))`,
    create: (definition) => `case when conparentid = 0 then case when conislocal then ${definition} end
      when contype = 'f' then ${nameShareOfForeignKey("it.oid")} else ${nameShareOfIndex("it.conindid")} end`,
    drop: "format('alter %s drop constraint %I cascade', owner, conname)",
  },
  index: {
    from: `${RELATIONS} as it where relkind in ('i', 'I')
      and oid not in (select conindid from pg_constraint where contype in ('p', 'u', 'x'))`,
    rank: RANK.index,
    definition: "replace(pg_get_indexdef(oid), format('INDEX %I ON ONLY ', relname), format('INDEX %I ON ', relname))",
    create: (definition) => `case when relispartition then ${nameShareOfIndex("it.oid")} else ${definition} end`,
  },
  trigger: {
    from: `pg_trigger as it where not tgisinternal and tgrelid in (select oid from ${RELATIONS} as relations)`,
    rank: RANK.other,
    definition: "pg_get_triggerdef(oid)",
    // A partition gets it from its parent.
    create: (definition) => `case when tgparentid = 0 then ${definition} end`,
  },
  rule: {
    from: `pg_rewrite as it where rulename <> '_RETURN' and ev_class in (select oid from ${RELATIONS} as relations)`,
    rank: RANK.other,
    definition: "pg_get_ruledef(oid)",
  },
  policy: {
    from: `pg_policy as it join ${RELATIONS} as relations on relations.oid = polrelid`,
    rank: RANK.other,
    definition: `concat_ws(' ', 'create policy', quote_ident(polname), 'on', relation,
      case when not polpermissive then 'as restrictive' end, 'for',
      case polcmd when 'r' then 'select' when 'a' then 'insert' when 'w' then 'update' when 'd' then 'delete' else 'all' end,
      (select 'to ' || string_agg(nullif(role, 0)::regrole::text, ', ') from unnest(polroles) as role),
      'using (' || pg_get_expr(polqual, polrelid) || ')', 'with check (' || pg_get_expr(polwithcheck, polrelid) || ')')`,
  },
  statistics: {
    from: "pg_statistic_ext as it, format('alter statistics %s.%I', stxnamespace::regnamespace, stxname) as alteration",
    rank: RANK.other,
    definition:
      `concat_ws('; ', pg_get_statisticsobjdef(oid), alteration || ' set statistics ' || nullif(stxstattarget, -1),
      alteration || ' owner to ' || stxowner::regrole)`,
    drop: "format('drop statistics %s.%I', stxnamespace::regnamespace, stxname)",
  },
  publication: {
    from: "pg_publication as it",
    rank: RANK.other,
    // Only PostgreSQL 18 has `pubgencols`.
    definition: `format('create publication %I %s with (publish = %L, publish_via_partition_root = %s%s); '
        'alter publication %1$I owner to %6$s',
      pubname, case when puballtables then 'for all tables' end,
      concat_ws(', ', case when pubinsert then 'insert' end, case when pubupdate then 'update' end,
        case when pubdelete then 'delete' end, case when pubtruncate then 'truncate' end), pubviaroot::text,
      case to_jsonb(it) ->> 'pubgencols' when 's' then ', publish_generated_columns = stored' end, pubowner::regrole)`,
  },
  publishedTable: {
    // Before PostgreSQL 15, the catalog lacks a list of columns and a filter, so their names refer to the nulls.
    from: `(select null::int2vector, null::pg_node_tree) as absent(prattrs, prqual), lateral (
        select tableoid, oid, prpubid, prrelid, prattrs as columns, pg_get_expr(prqual, prrelid) as filter
        from pg_publication_rel
      ) as it join pg_publication on pg_publication.oid = prpubid`,
    rank: RANK.other,
    definition: `concat_ws(' ', format('alter publication %I add table only %s', pubname, prrelid::regclass),
      (select '(' || string_agg(quote_ident(attname), ', ' order by attnum) || ')' from pg_attribute
        where attrelid = prrelid and attnum = any(columns)), 'where (' || filter || ')')`,
    drop: "format('alter publication %I drop table only %s', pubname, prrelid::regclass)",
  },
  publishedSchema: {
    // Its own catalog exists only from PostgreSQL 15.
    from: `(select distinct classid, objid from pg_depend where classid = to_regclass('pg_publication_namespace'))
      as it(tableoid, oid), pg_identify_object_as_address(it.tableoid, it.oid, 0)`,
    rank: RANK.other,
    definition: "format('alter publication %I add tables in schema %I', object_args[1], object_names[1])",
    drop: "format('alter publication %I drop tables in schema %I', object_args[1], object_names[1])",
  },
}
