/**
 * The transaction in which a dry run uses PostgreSQL. It never commits, so it leaves no row changed even if the program
 * is killed. All sessions of a login take turns in it, to see each other's writes, and their own transactions become
 * savepoints. All of this runs outside the simulation.
 *
 * @module
 */
import { getOrInsert } from "../../../src/model/values/lookup.ts"
import type { DryRun } from "../base/dry-run.ts"
import { BEGINS, ENDS } from "./clock.ts"
import { discard, ignore, type PoolClient, type RealPool, rowsOf } from "./driver.ts"
import type { Detour, Outcome, Session } from "./session.ts"
import { hasKeyword, outlineOf, statementsOf, type Tokens } from "./sql.ts"
import { type Edit, edited } from "./stored-sql.ts"

/** Nothing frees a lock during a dry run, and a statement that waited for one would hold up all sessions. */
const BEGIN = "begin; set local lock_timeout = 100; savepoint touchstone_turn"
const UNDO = "rollback to touchstone_turn"
const NO_EFFECT = "set local touchstone.dry_run = on"

/** Returns the statement that makes names and dates mean the same on another connection. */
const SETTINGS = `
  select 'select ' || string_agg(format('set_config(%L, %L, true)', name, current_setting(name)), ', ') as text
  from unnest(array['role', 'search_path', 'timezone']) as name`

const SESSION_LOCK = /^pg_(?:try_)?advisory_(?:un)?lock/

/** Whether a statement changes only its session, which must keep that change. */
const concernsSession = (tokens: Tokens): boolean => {
  const outline = outlineOf(tokens)
  const onlyLocks = outline.startsWith("select ") && hasKeyword(tokens, SESSION_LOCK) && !hasKeyword(tokens, /^from$/)
  return onlyLocks || /^(?:set|reset|discard|listen|unlisten) /.test(outline)
}

const transactions = new WeakMap<DryRun, Map<string, DryTransaction>>()

/** Runs the queries of several sessions, one at a time. */
export class DryTransaction {
  readonly #pool: RealPool
  /** The sessions that have started a transaction within this one. */
  readonly #open = new Set<Session>()
  readonly #settings = new Map<Session, string>()
  #client: PoolClient | undefined
  #tail: Promise<unknown> = Promise.resolve()
  #last: Session | undefined
  #isAborted = false

  private constructor(pool: RealPool) {
    this.#pool = pool
  }

  /** The pools of `pg` and of the seam take different queries, so they cannot share a connection. */
  static of(dryRun: DryRun, pool: RealPool, login: string): DryTransaction {
    const known = getOrInsert(transactions, dryRun, () => new Map<string, DryTransaction>())
    return getOrInsert(known, `${pool.constructor.name} ${login}`, () => {
      const transaction = new DryTransaction(pool)
      dryRun.rollbacks.push(() => transaction.#rollBack())
      return transaction
    })
  }

  /** There is none for a query that stays on its own connection, as the rest of an earlier transaction does. */
  detourFor(session: Session, text: string): Detour | undefined {
    const mayWrite = session.state.status === "I" && !statementsOf(text).every(concernsSession)
    if (mayWrite || this.#open.has(session)) return (own, send) => this.#run(session, text, own, send)
    this.#settings.delete(session)
    return undefined
  }

  #run(session: Session, text: string, ...[own, send]: Parameters<Detour>): Promise<Outcome> {
    const result = this.#tail.then(async (): Promise<Outcome> => {
      if (this.#client === undefined) await (this.#client = await this.#pool.connect()).query(BEGIN)
      const continuesTransaction = this.#last === session && this.#open.has(session)
      if (!continuesTransaction) await this.#startTurn(session, own)
      const edits = statementsOf(text).flatMap((tokens) => this.#editsOf(session, tokens))
      const outcome = await send(this.#client, edited(text, edits))
      this.#isAborted = outcome.error !== null
      const status = !this.#open.has(session) ? "I" : this.#isAborted ? "E" : "T"
      return { ...outcome, state: { ...outcome.state, status } }
    })
    this.#tail = result.catch(ignore)
    return result
  }

  /** A rollback goes back only to the start of the turn, so that it undoes no write of another session. */
  async #startTurn(session: Session, own: PoolClient): Promise<void> {
    if (!this.#settings.has(session)) {
      const [{ text }] = await rowsOf<{ text: string }>(own, SETTINGS)
      this.#settings.set(session, [...session.customSettings.values(), text].join(";"))
    }
    await this.#client!.query([
      this.#isAborted ? UNDO : "",
      // This would also release the savepoints of an open transaction.
      this.#open.size === 0 ? "release touchstone_turn" : "",
      // Sessions use the same names for their statements, and each use is parsed again anyway.
      "deallocate all",
      this.#settings.get(session),
      "savepoint touchstone_turn",
    ].join(";"))
    this.#last = session
    this.#isAborted = false
  }

  /** Replaces a statement that controls a transaction. */
  #editsOf(session: Session, tokens: Tokens): Array<Edit> {
    const outline = outlineOf(tokens)
    const isChained = ENDS.test(outline) && / and chain /.test(outline)
    if (BEGINS.test(outline) || isChained) this.#open.add(session)
    else if (ENDS.test(outline)) this.#open.delete(session)
    else if (!outline.startsWith("set transaction ")) return []
    const undoes = this.#isAborted || /^(?:rollback|abort) /.test(outline)
    return [{ start: tokens[0].start, end: tokens.at(-1)!.end, text: `${undoes ? UNDO : NO_EFFECT};` }]
  }

  async #rollBack(): Promise<void> {
    await this.#tail
    for (const session of this.#open) session.state = { ...session.state, status: "I" }
    const client = this.#client
    await client?.query("rollback").then(() => discard(client), () => client.release(true))
  }
}
