/**
 * The formats of the copy that a killed simulation leaves behind, and their migration.
 *
 * 1. It has the rows, and the names of all `objects`.
 * 2. It adds `definitions`, which show whether a table or a type has changed.
 * 3. It replaces both tables with `parts` and `widths`, from which the schema can be restored, and adds `format`.
 * 4. A part has its `creation` in place of `is_restorable`, and publications and statistics have statements. A guardian
 *    may add `abandoned` (see `leftovers.ts`).
 *
 * @module
 */
import { OBJECTS } from "./schema/parts.ts"
import { COPY, MIGRATED, REPLACED } from "./snapshot-names.ts"
import { SAVE_SCHEMA } from "./snapshot-schema.ts"
import { restoredInSql } from "./stored-sql.ts"

const FORMAT = 4

/** Gives a copy the number of its format. */
export const SAVE_FORMAT = `create table ${COPY}.format as select ${FORMAT} as number;`

/** If a publication has all tables, the server updates only those with a replica identity. */
export const ALLOW_UPDATES = ["parts", "widths", "catalog"]
  .map((table) => `alter table ${COPY}.${table} replica identity full;`).join(" ")

/** The names that formats 1 and 2 leave out. They include a user's `pg_template`. */
const OMITTED = `'\\m(pg_(toast|temp)\\w*|${COPY}|${REPLACED}\\d+)\\M'`

/** The table `objects` of formats 1 and 2, for the present schema. */
const NAMES = `
  select type, identity from (${OBJECTS}) as objects(class, id, position), pg_identify_object(class, id, position)
  where identity !~ ${OMITTED}`

/** The table `definitions` of format 2, for the present schema. */
const DEFINITIONS = `
  select * from (
    select 'column ' || format('%s.%I', attrelid::regclass, attname), format_type(atttypid, atttypmod)
      from pg_attribute join pg_class on pg_class.oid = attrelid
      where attrelid >= 16384 and relkind in ('r', 'p', 'c') and attnum > 0 and not attisdropped and relpersistence <> 't'
    union all select 'column ' || format('%s.%I', attrelid::regclass, attname),
        concat_ws(' ', attnotnull, attidentity, attgenerated, attcollation::regcollation,
          ${restoredInSql("pg_get_expr(adbin, adrelid)")})
      from pg_attribute join pg_class on pg_class.oid = attrelid left join pg_attrdef on (adrelid, adnum) = (attrelid, attnum)
      where attrelid >= 16384 and relkind in ('r', 'p') and attnum > 0 and not attisdropped and relpersistence <> 't'
    union all select 'table ' || oid::regclass, concat_ws(' ', relkind, relpersistence, relrowsecurity, relforcerowsecurity)
      from pg_class where oid >= 16384 and relkind in ('r', 'p') and relpersistence <> 't'
    union all select 'constraint ' || identity, replace(pg_get_constraintdef(oid), ' NOT VALID', '')
      from pg_constraint, pg_identify_object(tableoid, oid, 0) where oid >= 16384 and identity !~ ${OMITTED}
    union all select 'type ' || oid::regtype, concat_ws(' ', format_type(typbasetype, typtypmod), typnotnull,
        array(select enumlabel from pg_enum where enumtypid = pg_type.oid order by enumsortorder))
      from pg_type where oid >= 16384 and typtype in ('d', 'e')
  ) as definitions(name, definition) where name !~ ${OMITTED}`

/** Migrates a copy of format 1. Its tables show the types of their columns, unless they are kept as text. */
const ADD_DEFINITIONS = `
  create table ${COPY}.definitions as
    select format('column %s.%I', name, attname) as name, format_type(atttypid, atttypmod) as definition
    from ${COPY}.relations join pg_class on relnamespace = '${COPY}'::regnamespace and starts_with(relname, id || '_')
      join pg_attribute on attrelid = pg_class.oid
    where relkind = 'r' and attnum > 0 and atttypid <> 'text'::regtype;`

/** Has a row if the copy has format 1 or 2. */
export const IS_EARLIER = `select where to_regclass('${COPY}.objects') is not null`

/** The objects that a copy of format 1 or 2 lists, and that are gone. It cannot create them. */
export const LOST_OBJECTS = `
  select concat(type, ' ', identity) as name, type from (table ${COPY}.objects except ${NAMES}) as lost order by 1`

/**
 * Formats 1 and 2 have no statements, so the present schema becomes the saved one, provided that the rows still fit it.
 * They do not depend on an index or a view.
 */
const ADD_PARTS = `
  declare change text;
  begin
    select name || what into change from (
      select concat(type, ' ', identity), ' has been created', 1 from (${NAMES} except table ${COPY}.objects) as created
        where (type, identity) <> ('schema', 'public')
      union all select name, ' is gone', 2 from (${LOST_OBJECTS}) as lost
        where type !~ 'index|view|function|procedure|trigger|statistics'
      union all select name, ' has changed', 3 from (table ${COPY}.definitions except (${DEFINITIONS})) as changed
    ) as changes(name, what, rank) order by rank, length(name), name;
    if found then raise 'the % since the copy was made', change using errcode = '${MIGRATED}'; end if;
    drop table ${COPY}.objects, ${COPY}.definitions;
    ${SAVE_SCHEMA} ${SAVE_FORMAT}
  end;`

/** Migrates a copy of format 3. */
const ADD_CREATIONS = `
  alter table ${COPY}.parts alter is_restorable type text using case when is_restorable then statement end;
  alter table ${COPY}.parts rename is_restorable to creation;
  drop table ${COPY}.format; ${SAVE_FORMAT}`

/** Brings a copy to the present format. */
export const MIGRATE = `
  if exists (${IS_EARLIER}) then
    if to_regclass('${COPY}.definitions') is null then ${ADD_DEFINITIONS} end if;
    ${ADD_PARTS}
  end if;
  if (select number from ${COPY}.format) = 3 then ${ADD_CREATIONS} end if;
  if (select number from ${COPY}.format) > ${FORMAT} then
    raise 'a later release of Touchstone has made the copy, and only that can restore it';
  end if;
  ${ALLOW_UPDATES}`
