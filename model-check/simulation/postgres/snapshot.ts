/**
 * The rows and sequences that a database had when a search began. The copy is in the database itself, so it lasts as
 * long as the data does. All of this runs outside the simulation.
 *
 * @module
 */
import { invalid, type SimulationError } from "../base/simulation-error.ts"
import type { Timeline } from "../scheduling/timeline.ts"
import { type RealPool, rowsOf } from "./driver.ts"
import { discard, guard } from "./guardian.ts"
import { Presence, sessionName } from "./presence.ts"
import { COPY, FINISH, FINISH_AFTER_DEATH, keepReplaced, REHEARSE, REPLACED, RESTORE, SAVE } from "./snapshot-sql.ts"

/** The state of a server, which can be put back. */
export interface Snapshot {
  restore(): Promise<void>
  /** Restores it for the last time, and removes the copy. */
  finish(): Promise<void>
}

const INSUFFICIENT_PRIVILEGE = "42501"
const LOCK_NOT_AVAILABLE = "55P03"

const KEPT =
  `The original rows are in the schema ${COPY}, and the next simulation tries to restore them again. To keep ` +
  `the database as it is, run: drop schema ${COPY} cascade`

const ignore = (): void => {}

const block = (body: string): string => `do $block$ begin ${body} end $block$;`

const run = async (pool: RealPool, script: string, isolation = "read committed"): Promise<void> => {
  const client = await pool.connect()
  try {
    await client.query(`begin isolation level ${isolation}; set local statement_timeout = 0; ${script}`)
    // Sent on its own, so that nothing commits after the program has died and its guardian has looked.
    await client.query("commit")
    client.release()
  } catch (error) {
    await client.query("rollback").catch(ignore)
    await discard(client)
    throw error
  }
}

const hasSchema = async (pool: RealPool, name: string): Promise<boolean> =>
  (await rowsOf(pool, `select from pg_namespace where nspname = '${name}'`)).length > 0

const failure = (what: string, { code, message }: NodeJS.ErrnoException, remedy: string): SimulationError => {
  const hint = code === LOCK_NOT_AVAILABLE ? " (another session, such as the test's own, has an open transaction)" : ""
  return invalid(`{ reset: true } cannot ${what}: ${message}${hint}. ${remedy}`)
}

/** Restores the copy of a simulation whose guardian has died with it, as in a restart of the server. */
const recover = async (pool: RealPool): Promise<void> => {
  const replaced = `${REPLACED}${Date.now()}`
  await run(pool, block(keepReplaced(replaced) + FINISH)).catch((error) => {
    throw failure("restore the database after an interrupted simulation", error, KEPT)
  })
  if (!await hasSchema(pool, replaced)) return
  process.emitWarning(
    `Touchstone has restored the database after an interrupted simulation. The rows that this replaced are in the ` +
      `schema ${replaced}; drop it unless you need them.`,
  )
}

/** Waits until no other simulation uses the database, and copies it. */
export const snapshotOfPostgres = async (pool: RealPool, timeline: Timeline): Promise<Snapshot> => {
  const presence = new Presence(pool, timeline)
  const name = sessionName(timeline, "resets")
  let dismiss: (() => Promise<void>) | undefined
  try {
    await presence.waitUntil("claims")
    if (await hasSchema(pool, COPY)) await recover(pool)
    dismiss = await guard(pool, { watched: name, guardian: name }, FINISH_AFTER_DEATH)
    const script = `${block(SAVE)} savepoint saved; ${block(REHEARSE)} rollback to saved;`
    await run(pool, script, "repeatable read").catch((error) => {
      const remedy = error.code === INSUFFICIENT_PRIVILEGE
        ? "Put the owner of the database and its tables in the URL of world.server"
        : "Correct that"
      throw failure("copy and restore this database", error, `${remedy}, or reset the data in the setup instead`)
    })
  } catch (error) {
    await dismiss?.()
    throw error
  } finally {
    await presence.leave()
  }
  const restore = (body: string): Promise<void> =>
    run(pool, block(body)).catch((error) => {
      throw failure(
        "restore the database",
        error,
        `${error.code === LOCK_NOT_AVAILABLE ? "End it" : "Run migrations before the simulation"}. ${KEPT}`,
      )
    })
  return { restore: () => restore(RESTORE), finish: () => restore(FINISH).finally(dismiss) }
}
