/**
 * A partition gets its *share* of an index or a constraint from its parent, under a name that the server chooses. So a
 * share returns with its parent's, and then only needs its own name back. Each statement finds the present name when it
 * runs.
 *
 * @module
 */

const RENAME_INDEX = `
  begin execute format('alter index %%s rename to %%I', (
    select indexrelid::regclass from pg_index join pg_inherits on inhrelid = indexrelid
    where indrelid = %L::regclass and inhparent = %L::regclass), %L); end`

/** A key that refers to a partitioned table has one share for each of those partitions. */
const RENAME_FOREIGN_KEY = `
  begin execute format('alter table %%s rename constraint %%I to %%I', %1$L, (
    select conname from pg_constraint where conrelid = %1$L::regclass and confrelid = %2$L::regclass
      and conparentid in (select oid from pg_constraint where conrelid = %3$L::regclass and conname = %4$L)), %5$L); end`

/** An expression for the statement that runs a block, whose placeholders these values fill. */
const doBlock = (block: string, values: string): string =>
  `'do ' || quote_literal(format($share$${block}$share$, ${values}))`

/** An expression for the statement that names the index with that id, and its constraint if it has one. */
export const nameShareOfIndex = (id: string): string => `(
  select ${doBlock(RENAME_INDEX, "indrelid::regclass, inhparent::regclass, share.relname")}
  from pg_class as share join pg_index on indexrelid = share.oid join pg_inherits on inhrelid = share.oid
  where share.oid = ${id})`

/** An expression for the statement that names the foreign key with that id. */
export const nameShareOfForeignKey = (id: string): string => `(
  select ${
    doBlock(
      RENAME_FOREIGN_KEY,
      "share.conrelid::regclass, share.confrelid::regclass, parent.conrelid::regclass, parent.conname, share.conname",
    )
  } from pg_constraint as share join pg_constraint as parent on parent.oid = share.conparentid where share.oid = ${id})`
