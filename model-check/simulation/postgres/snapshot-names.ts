/**
 * The names that the scripts of `reset` share.
 *
 * @module
 */

/** The schema of the copy. */
export const COPY = "touchstone_reset"

/** The start of the name of a schema that keeps the rows which were written after a simulation was killed. */
export const REPLACED = "touchstone_replaced_"

/** An SQL pattern for the names of temporary objects, of the server's own, and of ours. */
export const NOT_THE_USERS = `'\\m(pg_toast|pg_(toast_)?temp(_\\d+)?|${COPY}|${REPLACED}\\d+)\\M'`

/** The SQLSTATE of a restoration that has found a change of the schema which it cannot, or must not, undo. */
export const MIGRATED = "TS001"

/** The SQLSTATE of a restoration that cannot keep a table below the limit on its columns. */
export const CROWDED = "TS002"
