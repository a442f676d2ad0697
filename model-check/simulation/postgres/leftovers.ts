/**
 * The state of a database that outlives its connection, and that no copy holds: prepared transactions, which keep their
 * locks, and replication slots, which keep the server's log. Neither can be brought back, so `reset` removes only those
 * that have appeared during its search. All of this runs outside the simulation.
 *
 * @module
 */
import { invalid } from "../base/simulation-error.ts"
import { type RealPool, rowsOf } from "./driver.ts"
import { COPY } from "./snapshot-names.ts"

/** A name can be used again, so the key of a transaction is its id and its time. No key needs escaping. */
const TRANSACTIONS = `(
  select concat(transaction, ' ', extract(epoch from prepared)) as key, transaction, gid,
    format('rollback prepared %L', gid) as removal
  from pg_catalog.pg_prepared_xacts where database = current_database()) as transactions`

/** A physical slot belongs to no database. */
const SLOTS = `(
  select slot_name::text as key, active, format('select pg_drop_replication_slot(%L)', slot_name) as removal
  from pg_catalog.pg_replication_slots where database = current_database()) as slots`

/** The keys of the transactions that a killed search has prepared. Only its guardian creates this table. */
const ABANDONED = `${COPY}.abandoned`

/** Temporary slots end with their session, but `discard all` leaves them. */
export const DROP_TEMPORARY_SLOTS = `select pg_drop_replication_slot(slot_name) from pg_catalog.pg_replication_slots
  where temporary and active_pid = pg_backend_pid()`

/** Runs each `removal` of a query on its own, since `rollback prepared` cannot run in a transaction or a block. */
const remove = async (pool: RealPool, query: string): Promise<void> => {
  for (const { removal } of await rowsOf<{ removal: string }>(pool, query)) {
    await rowsOf(pool, removal).catch(({ message }: Error) => {
      throw invalid(
        `{ reset: true } cannot remove what the search has left (${message}). As a superuser, run: ${removal}. ` +
          "Then put a role that may do that in the URL of world.server.",
      )
    })
  }
}

/** Rolls back the transactions that the guardian of a killed search has recorded. */
export const rollBackAbandoned = async (pool: RealPool): Promise<void> => {
  if ((await rowsOf(pool, `select where to_regclass('${ABANDONED}') is not null`)).length === 0) return
  await remove(pool, `select removal from ${TRANSACTIONS} where key in (table ${ABANDONED})`)
}

/** Rejects if a prepared transaction locks a table, for which every restoration would wait. */
export const rejectPreparedLocks = async (pool: RealPool): Promise<void> => {
  const [locking] = await rowsOf<{ name: string }>(
    pool,
    `select quote_literal(gid) as name from ${TRANSACTIONS} join pg_locks as own on transactionid = transaction and granted
      join pg_locks as other using (virtualtransaction) where other.relation >= 16384 order by gid`,
  )
  if (locking === undefined) return
  throw invalid(
    `{ reset: true } cannot restore this database, because the transaction ${locking.name} was prepared before the ` +
      `search, and still has its locks. End it with commit prepared ${locking.name} or rollback prepared ${locking.name}.`,
  )
}

/** What a search has left in a database. */
interface Leftovers {
  rollBackTransactions(): Promise<void>
  dropSlots(): Promise<void>
  /**
   * PL/pgSQL for a guardian. It cannot roll a transaction back, so if there is one, it records it for the next simulation,
   * and returns from its block.
   */
  readonly afterDeath: string
}

/** Notes what the database has now, all of which stays. */
export const leftoversFromNow = async (pool: RealPool): Promise<Leftovers> => {
  const older = await rowsOf<{ key: string }>(pool, `select key from ${TRANSACTIONS} union select key from ${SLOTS}`)
  const isNew = `key <> all('{${older.map(({ key }) => `"${key}"`).join()}}')`
  const transactions = `${TRANSACTIONS} where ${isNew}`
  // The sessions of an execution have ended, so an active slot is another program's.
  const slots = `select removal from ${SLOTS} where ${isNew} and not active`
  return {
    rollBackTransactions: () => remove(pool, `select removal from ${transactions}`),
    dropSlots: () => remove(pool, slots),
    afterDeath: `
      declare command text;
      begin for command in ${slots} loop execute command; end loop; exception when others then null; end;
      if exists (select from ${transactions}) then
        create table ${ABANDONED} as select key from ${transactions};
        return;
      end if;`,
  }
}
