/**
 * Puts the defaults, functions and views that a simulation reaches on virtual time, and restores them when the last
 * simulation on the database ends. It creates no object. All of this runs outside the simulation.
 *
 * @module
 */
import { getOrInsert } from "../../../../src/model/values/lookup.ts"
import type { Network, ServerClocks } from "../remote/connection.ts"
import { type Definition, definitionsOf, namesReachedBy, readsStoredClock } from "./catalog.ts"
import { type PoolClient, type RealPool, rowsOf } from "./driver.ts"
import { statementsOf, syntaxAt, type Tokens } from "./sql.ts"
import { redirected, restored } from "./stored-sql.ts"

/** A definition that can be replaced in place, which keeps its owner, privileges, comments and dependents. */
interface Replaceable {
  readonly key: string
  readonly name: string
  /** A statement that changes nothing, but excludes concurrent changes. */
  readonly claim: string
  /** The statement that gives it its current form. */
  readonly source: string
}

const REPLACEABLE = `
  select key, name, claim, source from (
    select format('default %s %s', adrelid, adnum) as key, relname as name, pg_class.tableoid as class, adrelid as id,
      format('lock table only %s', adrelid::regclass) as claim,
      format('alter table only %s alter %I set default %s', adrelid::regclass, attname, pg_get_expr(adbin, adrelid))
        as source
      from pg_attrdef join pg_class on pg_class.oid = adrelid join pg_attribute on attrelid = adrelid and attnum = adnum
      where relpersistence <> 't' and attgenerated = ''
    union all select 'function ' || oid, proname, tableoid, oid,
      format('alter routine %s security %s', oid::regprocedure, case when prosecdef then 'definer' else 'invoker' end),
      pg_get_functiondef(oid)
      from pg_proc
      where prokind in ('f', 'p') and prolang in (select oid from pg_language where lanname in ('sql', 'plpgsql'))
    union all select 'view ' || ev_class, relname, pg_class.tableoid, ev_class,
      format('alter view %s owner to %s', ev_class::regclass, relowner::regrole),
      regexp_replace(pg_get_ruledef(pg_rewrite.oid), '^CREATE', 'CREATE OR REPLACE')
      from pg_rewrite join pg_class on pg_class.oid = ev_class
      where relkind = 'v' and rulename = '_RETURN' and relpersistence <> 't'
  ) as definitions
  where id >= 16384 and not exists (select from pg_depend where (classid, objid, deptype) = (class, id, 'e'))`

/** Differs after any change of a definition. */
const VERSION = `select concat(count(*), ' ', sum(xmin::text::bigint)) as version from (${
  ["pg_attrdef", "pg_proc", "pg_rewrite", "pg_trigger"]
    .map((catalog) => `select xmin from ${catalog} where oid >= 16384`).join(" union all ")
}) as definitions`

/** For each of some columns, a query for rows whose time is from the real clock. */
const REAL_ROWS = `
  select format('%s.%s', relname, attname) as name,
    format('select from %s where %I - now() between %L and %L limit 1', attrelid::regclass, attname, '-1 year', '1 year')
      as probe
  from pg_attribute join pg_class on pg_class.oid = attrelid
  where relkind in ('r', 'p') and relname = any($1) and attname = any($2)
    and atttypid in ('timestamp'::regtype, 'timestamptz'::regtype)`

const BEGIN = `begin isolation level read committed; set local lock_timeout = '2s'; set local statement_timeout = 0;
  select set_config('search_path', concat_ws(',', 'pg_catalog', nullif(current_setting('search_path'), '')), true)`

/** Orders the programs that join, change or leave a database. */
const MUTEX = "hashtext('touchstone'), hashtext('clock')"

/** Marks a simulation that needs the redirections. A lock would show in a scenario's own check for leaked locks. */
const PRESENT = "touchstone clock"
const OTHERS = `select from pg_stat_activity where datname = current_database() and application_name = '${PRESENT}'`

const ignore = (): void => {}

const isRedirected = ({ source }: { readonly source: string | null }): boolean =>
  source !== null && restored(source) !== source

const inTransaction = async <A>(client: PoolClient, body: () => Promise<A>): Promise<A> => {
  try {
    await client.query(BEGIN)
    const result = await body()
    await client.query("commit")
    return result
  } catch (error) {
    await client.query("rollback").catch(ignore)
    throw error
  }
}

/** Commits a change only if the server's new text leads back to the original, character for character. */
const replace = (client: PoolClient, { claim, key }: Replaceable, change: (original: string) => string) =>
  inTransaction(client, async () => {
    const read = async (): Promise<string> =>
      restored((await rowsOf<Replaceable>(client, `${REPLACEABLE} and key = $1`, [key]))[0].source)
    await client.query(claim)
    const original = await read()
    const changed = change(original)
    // An original body need not be valid any longer.
    await client.query(`set local check_function_bodies = ${changed !== original}; ${changed}`)
    if (changed !== original && await read() !== original) throw new Error("the change could not be undone exactly")
  })

/** Whether a query may evaluate a stored reading, and whether it may compare one with a time. */
export interface Needs {
  readonly settings: boolean
  readonly readsClock: boolean
}

const clocks = new WeakMap<object, Map<string, StoredClock>>()

/** The stored definitions of one database, during one simulation. */
export class StoredClock {
  readonly #pool: RealPool
  readonly #clocks: ServerClocks
  readonly #needs = new Map<string, Needs>()
  readonly #refused = new Set<string>()
  #definitions: ReadonlyArray<Definition> = []
  #version: string | undefined
  #presence: PoolClient | undefined

  private constructor(pool: RealPool, used: ServerClocks) {
    this.#clocks = used
    this.#pool = pool
  }

  /** A scenario may create a new pool in each execution. */
  static of(network: Network, pool: RealPool, login: string): StoredClock {
    if (!clocks.has(network.simulation)) clocks.set(network.simulation, new Map())
    return getOrInsert(clocks.get(network.simulation)!, login, () => {
      const clock = new StoredClock(pool, network.clocks)
      network.afterSimulation(() => clock.#leave())
      return clock
    })
  }

  /** Reads the catalog, if it has changed. */
  async refresh(): Promise<void> {
    const [{ version }] = await rowsOf<{ readonly version: string }>(this.#pool, VERSION)
    if (version === this.#version) return
    this.#definitions = await definitionsOf(this.#pool)
    this.#version = version
    this.#needs.clear()
  }

  /** Keeps other programs from restoring the definitions. */
  async join(): Promise<void> {
    if (this.#presence !== undefined) return
    await this.#exclusively(async () => {
      this.#presence ??= await this.#pool.connect()
      await this.#presence.query(`set application_name = '${PRESENT}'`)
    })
  }

  /** Redirects all that a query names, even if it only reads: afterwards its transaction holds locks on the tables. */
  async prepare(text: string, statements: ReadonlyArray<Tokens>): Promise<Needs> {
    const known = this.#needs.get(text)
    if (known !== undefined) return known
    const names = namesReachedBy(statements, this.#definitions)
    const reached = this.#definitions.filter(({ owner }) => names.has(owner))
    const timed = reached.filter(({ source }) => source !== null && redirected(source) !== source)
    if (timed.length > 0 && (this.#presence === undefined || !timed.every(isRedirected))) {
      await this.join()
      await this.#exclusively((client) => this.#redirect(client, timed.map(({ owner }) => owner)))
    }
    await this.#findRealRows(timed, names).catch(ignore)
    const needs = { settings: timed.length > 0, readsClock: readsStoredClock(statements, reached) }
    this.#needs.set(text, needs)
    return needs
  }

  /** A function or view would take a row that was written outside the simulation to be years old. */
  async #findRealRows(timed: ReadonlyArray<Definition>, tables: ReadonlySet<string>): Promise<void> {
    const tokens = timed.flatMap(({ kind, source }) => kind === "default" ? [] : statementsOf(source!).flat())
    const columns = tokens.filter((_, index) => syntaxAt(tokens, index - 2) !== "new").map(({ value }) => value)
    if (columns.length === 0) return
    for (
      const { name, probe } of await rowsOf<{ name: string; probe: string }>(this.#pool, REAL_ROWS, [
        [...tables],
        columns,
      ])
    ) {
      const rows = await rowsOf(this.#pool, `set local lock_timeout = '2s'; ${probe}`)
      if (rows.length > 0) this.#clocks.mixedBy ??= `a value of ${name} from outside the simulation`
    }
  }

  async #redirect(client: PoolClient, names: ReadonlyArray<string>): Promise<void> {
    const list = () => rowsOf<Replaceable>(client, `${REPLACEABLE} and name = any($1)`, [names])
    for (const definition of await inTransaction(client, list)) {
      const { key, source } = definition
      if (isRedirected(definition) || this.#refused.has(key) || redirected(source) === source) continue
      // `checkCatalog` reports what stays real.
      await replace(client, definition, redirected).catch(() => this.#refused.add(key))
    }
  }

  /** Also restores what a killed program has left. */
  async #leave(): Promise<void> {
    const presence = this.#presence
    if (presence === undefined && !this.#definitions.some(isRedirected)) return
    await presence?.query("reset application_name").then(() => presence.release(), () => presence.release(true))
    const warn = (name: string) => ({ message }: Error): void =>
      process.emitWarning(`Touchstone could not restore ${name} (${message}). The owner's next simulation will.`)
    await this.#exclusively(async (client) => {
      if ((await rowsOf(client, OTHERS)).length > 0) return
      const definitions = await inTransaction(client, () => rowsOf<Replaceable>(client, REPLACEABLE))
      for (const definition of definitions.filter(isRedirected)) {
        await replace(client, definition, (original) => original).catch(warn(definition.name))
      }
    }).catch(warn("the definitions that read the clock"))
  }

  async #exclusively(body: (client: PoolClient) => Promise<void>): Promise<void> {
    const client = await this.#pool.connect()
    try {
      await client.query(`set statement_timeout = 0; set lock_timeout = '30s'; select pg_advisory_lock(${MUTEX})`)
      await body(client)
    } finally {
      await client.query("discard all").then(() => client.release(), () => client.release(true))
    }
  }
}
