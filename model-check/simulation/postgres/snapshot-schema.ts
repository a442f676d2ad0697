/**
 * The PL/pgSQL that puts a schema back. It compares the saved parts with the present ones, drops what is new, and
 * creates what is missing or different, until nothing differs. A table whose columns differ is created again, and gets
 * its rows from the copy.
 *
 * Drops cascade. That is safe only because every object is a part: if one does not return, the restoration fails, and
 * its transaction is rolled back.
 *
 * A fragment uses only the variables that it declares, and those that it gets as arguments.
 *
 * @module
 */
import { CATALOG_VERSION, PARTS } from "./schema/parts.ts"
import { COPY, CROWDED, MIGRATED, NOT_THE_USERS, REPLACED } from "./snapshot-names.ts"

/** Each round creates at least one more layer of dependent objects. */
const MAX_ROUNDS = 30

/** Dropped columns count towards PostgreSQL's limit of 1,600. This leaves room for the columns of one execution. */
const MAX_WIDTH = 1_000

/**
 * Runs statements without the search path, which would hide the schemas in the names of objects.
 *
 * @param statements - gets the wrapper for statements that may call the user's functions, whose bodies can rely on the
 * search path. Any query of a table may, if it has an index on an expression.
 */
export const withFullNames = (statements: (onSearchPath: (statements: string) => string) => string): string => {
  const [hide, show] = ["set local search_path = pg_catalog;", "perform set_config('search_path', path, true);"]
  return `declare path text := current_setting('search_path');
    begin ${hide} ${statements((inner) => `${show} ${inner} ${hide}`)} ${show} end;`
}

/** The number of columns that each table has ever had. */
const WIDTHS = `
  select oid::regclass::text as name, relnatts as width from pg_class
  where oid >= 16384 and relkind in ('r', 'p') and oid::regclass::text !~ ${NOT_THE_USERS}`

/** Saves the schema. A table or a sequence may be created again only if the copy has its contents. */
export const SAVE_SCHEMA = `
  create table ${COPY}.parts as select name, aspect, id, rank, statement, case when not (
      aspect = '' and class = 'pg_class'::regclass and id in (select oid from pg_class where relkind in ('r', 'S'))
      and id::regclass::text not in (select name from ${COPY}.relations)) then creation end as creation
    from (${PARTS}) as now;
  create table ${COPY}.widths as ${WIDTHS};`

/**
 * The parts that are new, and then those that are gone or have changed. A new object takes its aspects along. A role is
 * no part, but has aspects. A part that was saved without a statement can only be gone.
 */
const DIFFERENCES = `
  select name, aspect, name || aspect as key, saved.name is null as is_new, now.name is null as is_gone,
    saved.creation, now.statement as printed, removal,
    concat('the ', name, case when aspect = '' and saved.name is null then ' is new'
      when aspect = '' and now.name is null then ' is gone' else ' has changed' end) as change
  from ${COPY}.parts as saved full join (${PARTS}) as now using (name, aspect)
  where case when saved.name is null then aspect = '' or now.class = 'pg_authid'::regclass
      or name in (select name from ${COPY}.parts)
    else now.name is null or saved.statement is not null and saved.statement is distinct from now.statement end
  order by is_new desc, coalesce(saved.rank, now.rank), aspect <> '', coalesce(saved.id, now.id), name`

/** Refuses to undo what somebody may have done on purpose. An object that is gone can return without any loss. */
export const REJECT_CHANGES = `
  declare item record;
  begin
    for item in select * from (${DIFFERENCES}) as differences where not is_gone loop
      raise '% since the copy was made', replace(item.change, ' is new', ' has been created') using errcode = '${MIGRATED}';
    end loop;
  end;`

/** Dropping a type would take these columns along, and they are no parts. */
const KEPT_COLUMNS = `array(
  select format('%s.%I', attrelid::regclass, attname) from pg_namespace join pg_class on relnamespace = pg_namespace.oid
    join pg_attribute on attrelid = pg_class.oid
  where nspname ~ '^${REPLACED}' and not attisdropped)`

/** The tables that have got columns since the last restoration, or have been created again. */
const WIDENED = `(${WIDTHS} except table ${COPY}.widths) as widened`

/** The tables that executions have filled with dropped columns. */
const CROWDED_TABLES = `
  select name from ${WIDENED} where width > ${MAX_WIDTH} and name in (select name from ${COPY}.widths)
    and exists (select from pg_attribute where attrelid = to_regclass(name) and attisdropped)`

/** Runs statements that may fail. A conflict with another session says nothing about them, so it is raised. */
const attempt = (statements: string, otherwise: string): string => `
  begin ${statements}
  exception when deadlock_detected or lock_not_available then raise; when others then ${otherwise} end;`

/**
 * Restores the schema. A part such as a unique index may not return before the old rows have, so it can take two passes.
 *
 * @param restoreRows - a block that ends each pass, since a table that is created again is empty. It gets the condition
 * under which another pass follows.
 * @param isLast - whether no execution follows, which could add columns.
 */
export const restoreSchema = (restoreRows: (runsAgain: string) => string, isLast: boolean): string => `
  declare
    item record; kept text[];
    -- For the error: the first difference of all, the first of this round, its error, and a table that was too wide.
    change text; obstacle text; reason text; crowded text;
    -- The parts that the last round and this one have created, each with the text that it had before.
    created jsonb; just_created jsonb;
    has_progress bool; has_dropped_new bool; is_in_the_way bool; awaits_rows bool;
  begin
    set local check_function_bodies = off; set local default_tablespace = '';
    for pass in 1..2 loop ${
      withFullNames((onSearchPath) => `
      kept := ${KEPT_COLUMNS}; just_created := '{}';
      -- A column that was dropped and added again has lost its values, although no row was written.
      update ${COPY}.relations set version = '' where name in (select name from ${WIDENED});
      -- These return like any other table, without their dropped columns.
      for item in ${CROWDED_TABLES} and not ${isLast} loop
        crowded := item.name;
        execute format('drop table if exists %s cascade', item.name);
      end loop;

      for round in 1..${MAX_ROUNDS} loop
        created := just_created; just_created := '{}';
        has_progress := false; has_dropped_new := false; awaits_rows := false; obstacle := null; reason := null;
        for item in ${DIFFERENCES} loop
          -- A statement can succeed without any effect, as one does that adds a NOT NULL which exists.
          is_in_the_way := coalesce(created ->> item.key = item.printed, false);
          if created ? item.key and not item.is_gone and not is_in_the_way then
            -- The server may print a statement differently once it has parsed its own text.
            update ${COPY}.parts set statement = item.printed where (name, aspect) = (item.name, item.aspect);
            continue;
          end if;
          change := coalesce(change, item.change);
          obstacle := coalesce(obstacle, item.name);
          -- A drop may have taken other parts along, so the next round looks again.
          continue when not item.is_new and (has_dropped_new or item.creation is null);
          if not item.is_new and not is_in_the_way then ${
            attempt(
              `${onSearchPath("execute item.creation;")}
            just_created := just_created || jsonb_build_object(item.key, item.printed); has_progress := true;`,
              `if item.name = obstacle then reason := coalesce(reason, sqlerrm); end if;
            awaits_rows := awaits_rows or sqlstate ~ '^2[23]'; is_in_the_way := true;`,
            )
          } end if;
          if (item.is_new or is_in_the_way) and item.removal is not null then ${
            attempt(
              `execute item.removal;
            just_created := '{}'; has_progress := true; has_dropped_new := has_dropped_new or item.is_new;`,
              "if item.name = obstacle then reason := coalesce(reason, sqlerrm); end if;",
            )
          } end if;
        end loop;
        exit when not has_progress;
      end loop;

      for item in select unnest(kept) as name except select unnest(${KEPT_COLUMNS}) loop
        obstacle := 'column ' || item.name; reason := null; awaits_rows := false;
      end loop;
      if obstacle is not null and (pass = 2 or not awaits_rows) then
        if crowded is not null then
          raise 'the table % nears PostgreSQL''s limit of 1,600 columns, which counts those that were dropped after each '
            'execution. It cannot be created again, because of the %', crowded, concat(obstacle, ' (' || reason || ')')
            using errcode = '${CROWDED}';
        end if;
        raise '%, which cannot be undone%', change, concat(
          case when not starts_with(change, format('the %s ', obstacle)) then ' because of the ' || obstacle end,
          ' (' || reason || ')') using errcode = '${MIGRATED}';
      end if;
      update ${COPY}.widths set width = widened.width from ${WIDENED} where widths.name = widened.name;
      update ${COPY}.catalog set version = ${CATALOG_VERSION};`)
    }
      ${restoreRows("awaits_rows")}
      exit when not awaits_rows;
    end loop;
  end;`
