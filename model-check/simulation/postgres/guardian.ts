/**
 * Undoes a simulation's changes to a database if its program dies. No signal handler can do that after SIGKILL, or when
 * a test runner ends its worker, so the server does: a `DO` block waits until another session of ours has gone, and a
 * backend finishes its statement even without a client. All of this runs outside the simulation.
 *
 * @module
 */
import type { Fixture } from "../scheduling/fixture.ts"
import { ignore, type PoolClient, type RealPool, rowsOf } from "./driver.ts"

/** Lets a session wait, or stay idle, for as long as a search takes. Older servers lack some of these settings. */
export const NO_TIMEOUTS = `select set_config(name, '0', false) from pg_settings where name in
  ('statement_timeout', 'transaction_timeout', 'idle_session_timeout', 'client_connection_check_interval')`

const BEHIND_POOLER =
  "PostgreSQL is behind a pooler or proxy, such as PgBouncer, so if this test is killed, only the " +
  "next simulation restores the database. Use the server's direct address."

/** A pooler lends a backend to other clients, and renames it, unless a transaction is open. That ends with its client. */
const KEEP_BACKEND = "begin isolation level read committed; set local idle_in_transaction_session_timeout = 0"

/** A notice to a client that has gone would end the backend. */
const settingsOf = (
  name: string,
): string => `${NO_TIMEOUTS}; set client_min_messages = error; set application_name = '${name}';
  set default_transaction_isolation = 'read committed'`

/**
 * It polls, because a lock would show in a scenario's own check for leaked locks. It commits, because a snapshot would
 * hold up `vacuum` and `create index concurrently`.
 */
const watch = (pid: number, undo: string): string => `
  do $guardian$ begin
    while exists (select from pg_stat_get_activity(${pid})) loop perform pg_sleep(0.01); commit; end loop;
    ${undo}
  end $guardian$`

/**
 * Returns the function that dismisses the guardian.
 *
 * @param names - the `application_name` of the session that ends with the program, and of the one that outlives it.
 * If other simulations wait for the former, it keeps a connection of a pooler, so that they always see it.
 * @param undo - statements of PL/pgSQL.
 */
export const guard = async (
  pool: RealPool,
  fixture: Fixture,
  names: { readonly watched: string; readonly guardian: string; readonly isAwaited?: boolean },
  undo: string,
): Promise<() => Promise<void>> => {
  const watched = await pool.connect()
  const release = async (): Promise<void> => {
    await watched.query("rollback; reset application_name").catch(ignore)
    watched.release(true)
  }
  let dismissal: Promise<void> | undefined
  const [{ pid }] = await rowsOf<{ pid: string }>(watched, "select pg_backend_pid() as pid")
  const isPooled = Number(pid) !== watched.processID
  // A pooler in statement mode rejects this, and also the caller's next transaction, whose error has the advice.
  if (isPooled && names.isAwaited) await watched.query(`${KEEP_BACKEND}; ${settingsOf(names.watched)}`).catch(ignore)
  else await watched.query(settingsOf(names.watched))
  // A pooler keeps the watched backend after the program has died. The guardian would wake much later, and undo new writes.
  if (isPooled) {
    fixture.warn({ kind: "unprotectedData", message: BEHIND_POOLER })
    return () => dismissal ??= release()
  }
  const open = async (): Promise<PoolClient> => {
    const client = await pool.connect()
    await client.query(settingsOf(names.guardian))
    return client
  }
  const guardian = await open().catch((error) => release().then(() => Promise.reject(error)))
  void guardian.query(watch(watched.processID, undo)).catch(ignore)
  const dismiss = async (): Promise<void> => {
    // A cancellation would have no effect before the block has started.
    const terminate =
      `select pg_terminate_backend(pid), pg_sleep(0.002) from pg_stat_get_activity(${guardian.processID})`
    while ((await rowsOf(pool, terminate).catch(() => [])).length > 0);
    guardian.release(true)
    // A guardian that the role could not end must not keep watching a connection of the pool.
    await release()
  }
  return () => dismissal ??= dismiss()
}
