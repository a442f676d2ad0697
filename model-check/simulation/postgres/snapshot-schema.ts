/**
 * The PL/pgSQL that puts a schema back. It compares the saved parts with the present ones, drops what is new, and
 * creates what is missing or different, until nothing differs. A table whose columns differ is created again, and gets
 * its rows from the copy.
 *
 * Drops cascade. That is safe only because every object is a part: if one does not return, the restoration fails, and
 * its transaction is rolled back.
 *
 * @module
 */
import { CATALOG_VERSION, PARTS } from "./schema-parts.ts"
import { COPY, CROWDED, MIGRATED, NOT_THE_USERS, REPLACED } from "./snapshot-names.ts"

/** Each round creates at least one more layer of dependent objects. */
const MAX_ROUNDS = 30

/** Dropped columns count towards PostgreSQL's limit of 1,600. This leaves room for the columns of one execution. */
const MAX_WIDTH = 1_000

/** Names of objects have their schemas only if no search path hides them. */
export const withFullNames = (block: string): string => `
  declare path text := current_setting('search_path');
  begin set local search_path = pg_catalog; ${block} perform set_config('search_path', path, true); end;`

/**
 * For statements within {@link withFullNames} that may call the user's functions, whose bodies can rely on the search
 * path. Any query of a table may, if it has an index on an expression.
 */
export const onSearchPath = (statements: string): string => `
  perform set_config('search_path', path, true); ${statements} set local search_path = pg_catalog;`

/** The number of columns that each table has ever had. */
const WIDTHS = `
  select oid::regclass::text as name, relnatts as width from pg_class
  where oid >= 16384 and relkind in ('r', 'p') and oid::regclass::text !~ ${NOT_THE_USERS}`

/** Saves the schema. A table or a sequence may be created again only if the copy has its contents. */
export const SAVE_SCHEMA = `
  create table ${COPY}.parts as select name, aspect, id, rank, statement, is_restorable and not (
      aspect = '' and class = 'pg_class'::regclass and id in (select oid from pg_class where relkind in ('r', 'S'))
      and id::regclass::text not in (select name from ${COPY}.relations)) as is_restorable
    from (${PARTS}) as now;
  create table ${COPY}.widths as ${WIDTHS};`

/**
 * The parts that are new, and then those that are gone or have changed. A new object takes its aspects along. A role is
 * no part, but has aspects.
 */
const DIFFERENCES = `
  select name, aspect, saved.name is null as is_new, now.name is null as is_gone, saved.is_restorable,
    saved.statement, now.statement as printed, removal,
    concat('the ', name, case when aspect = '' and saved.name is null then ' is new'
      when aspect = '' and now.name is null then ' is gone' else ' has changed' end) as change
  from ${COPY}.parts as saved full join (${PARTS}) as now using (name, aspect)
  where case when saved.name is null then aspect = '' or now.class = 'pg_authid'::regclass
      or name in (select name from ${COPY}.parts)
    else now.name is null or saved.statement is distinct from now.statement end
  order by is_new desc, coalesce(saved.rank, now.rank), aspect <> '', coalesce(saved.id, now.id), name`

/** Refuses to undo what somebody may have done on purpose. An object that is gone can return without any loss. */
export const REJECT_CHANGES = `
  for item in select * from (${DIFFERENCES}) as differences where not is_gone loop
    raise '% since the copy was made', replace(item.change, ' is new', ' has been created') using errcode = '${MIGRATED}';
  end loop;`

/** Dropping a type would take these columns along, and they are no parts. */
const KEPT_COLUMNS = `array(
  select format('%s.%I', attrelid::regclass, attname) from pg_namespace join pg_class on relnamespace = pg_namespace.oid
    join pg_attribute on attrelid = pg_class.oid
  where nspname ~ '^${REPLACED}' and not attisdropped)`

/** Runs statements that may fail. A conflict with another session says nothing about them, so it is raised. */
const attempt = (statements: string, otherwise = "null;"): string => `
  begin ${statements} has_progress := true;
  exception when deadlock_detected or lock_not_available then raise; when others then ${otherwise} end;`

/** The first part that differs is the obstacle, and later errors usually follow from it. */
const NOTE_REASON = "if item.name = obstacle then reason := coalesce(reason, sqlerrm); end if;"

/** Creates or sets a part. If another version of it is in the way, this drops that, and the next round creates it. */
const CREATE = attempt(
  `${onSearchPath("execute item.statement;")} just_created := just_created || (item.name || item.aspect);`,
  `${NOTE_REASON}
  awaits_rows := awaits_rows or sqlstate ~ '^2[23]';
  if item.removal is not null then ${attempt("execute item.removal; just_created := '{}';")} end if;`,
)

/**
 * One pass over the differences. Any drop may have taken other parts along, so after dropping new ones it looks again.
 * The server may print a statement differently once it has parsed its own text, so the new text replaces the saved one.
 */
const ROUND = `
  created := just_created; just_created := '{}';
  has_progress := false; has_dropped_new := false; awaits_rows := false; obstacle := null; reason := null;
  for item in ${DIFFERENCES} loop
    if not item.is_gone and item.name || item.aspect = any(created) then
      update ${COPY}.parts set statement = item.printed where (name, aspect) = (item.name, item.aspect);
      continue;
    end if;
    change := coalesce(change, item.change);
    obstacle := coalesce(obstacle, item.name);
    if item.is_new then
      ${attempt("execute item.removal; has_dropped_new := true;", NOTE_REASON)}
    elsif item.is_restorable and not has_dropped_new then
      ${CREATE}
    end if;
  end loop;`

/** The tables that have got columns since the last restoration, or have been created again. */
const WIDENED = `(${WIDTHS} except table ${COPY}.widths) as widened`

/** Drops the tables that executions have filled with dropped columns. They return like any other, without those. */
const DROP_CROWDED = `
  for item in select name from ${WIDENED} where width > ${MAX_WIDTH} and name in (select name from ${COPY}.widths)
    and exists (select from pg_attribute where attrelid = to_regclass(name) and attisdropped)
  loop
    crowded := item.name;
    execute format('drop table if exists %s cascade', item.name);
  end loop;`

const FAIL = `
  if crowded is not null then
    raise 'the table % nears PostgreSQL''s limit of 1,600 columns, which counts those that were dropped after each '
      'execution. It cannot be created again, because of the %', crowded, concat(obstacle, ' (' || reason || ')')
      using errcode = '${CROWDED}';
  end if;
  raise '%, which cannot be undone%', change, concat(
    case when not starts_with(change, format('the %s ', obstacle)) then ' because of the ' || obstacle end,
    ' (' || reason || ')') using errcode = '${MIGRATED}';`

/** Sets `awaits_rows` if a part, such as a unique index, cannot return before the old rows have. */
const reconcile = (isLast: boolean): string => `
  declare item record; kept text[] := ${KEPT_COLUMNS}; created text[]; just_created text[] := '{}';
    has_progress bool; has_dropped_new bool; obstacle text; reason text;
  begin
    -- A column that was dropped and added again has lost its values, although no row was written.
    update ${COPY}.relations set version = '' where name in (select name from ${WIDENED});
    ${isLast ? "" : DROP_CROWDED}
    for round in 1..${MAX_ROUNDS} loop ${ROUND} exit when not has_progress; end loop;
    for item in select unnest(kept) as name except select unnest(${KEPT_COLUMNS}) loop
      obstacle := 'column ' || item.name; reason := null; awaits_rows := false;
    end loop;
    if obstacle is not null and (pass = 2 or not awaits_rows) then ${FAIL} end if;
    update ${COPY}.widths set width = widened.width from ${WIDENED} where widths.name = widened.name;
    update ${COPY}.catalog set version = ${CATALOG_VERSION};
  end;`

/**
 * Restores the schema.
 *
 * @param restoreRows - a block, which always runs last, since a table that is created again is empty. It can read
 * `awaits_rows`, which says that it will run again.
 * @param isLast - whether no execution follows, which could add columns.
 */
export const restoreSchema = (restoreRows: string, isLast: boolean): string => `
  declare awaits_rows bool; change text; crowded text;
  begin
    set local check_function_bodies = off; set local default_tablespace = '';
    for pass in 1..2 loop ${withFullNames(reconcile(isLast))} ${restoreRows} exit when not awaits_rows; end loop;
  end;`
