/**
 * Protects the rows that a database had before a search from the timers that the simulation fires on a guess. All of this
 * runs outside the simulation.
 *
 * The first guess only notes which rows exist. Those that survive the next setup are *old*: the test does not seed them.
 * If there are any, the second guess has the database copied. Once an old row has changed, the copy is put back after
 * each execution, and the rows that this removes are kept too. Otherwise the copy is only dropped at the end.
 *
 * @module
 */
import { getOrInsert } from "../../../src/model/values/lookup.ts"
import type { Network } from "../remote/connection.ts"
import type { Timeline } from "../scheduling/timeline.ts"
import { type RealPool, rowsOf } from "./driver.ts"
import { guard } from "./guardian.ts"
import { leaveAll, Presence, sessionName } from "./presence.ts"
import type { Detour } from "./session.ts"
import {
  COPY,
  lastRestoration,
  LOCK_TABLES,
  REHEARSE,
  RELATIONS,
  REPLACED,
  restoration,
  SAVE,
  SETTINGS,
} from "./snapshot-sql.ts"
import { block, hasSchema, recover, remedyForRestoring, run } from "./snapshot.ts"

/** What a server had at the first guess. */
interface Horizon {
  /** The id of a transaction that is newer than all its rows. */
  readonly transaction: string
  /** The ids of its databases, separated by spaces. */
  readonly databases: string
}

/** Those of each simulation, by the address of the server. */
const horizons = new WeakMap<Timeline, Map<string, Horizon>>()

const HORIZON = `select (txid_snapshot_xmax(txid_current_snapshot()) % 4294967296)::text as transaction,
  string_agg(oid::text, ' ') as databases from pg_database`

const THIS_DATABASE = "select oid::text as id from pg_database where datname = current_database()"

const isOld = (horizon: string): string => `age(xmin) > age('${horizon}'::xid)`

/** The query for the number of old rows in the table `item`. */
const oldRows = (horizon: string): string =>
  `format($$select count(*) from only %s where ${isOld(horizon)}$$, item.name)`

/** It fails if it finds an old row, or may not look. */
const requireNoOldRows = (horizon: string): string => `
  declare item record; old bigint;
  begin ${SETTINGS}
    for item in select name from (${RELATIONS}) as relations where kind = 'r' loop
      execute ${oldRows(horizon)} into old;
      if old > 0 then raise 'old rows'; end if;
    end loop;
  end;`

const countOldRows = (horizon: string): string => `
  declare item record; old bigint;
  begin
    create table ${COPY}.old_rows (name text, count bigint);
    for item in select name from ${COPY}.relations where refill is not null loop
      execute ${oldRows(horizon)} into old;
      insert into ${COPY}.old_rows select item.name, old where old > 0;
    end loop;
  end;`

/** Runs one of two scripts. Restored rows are no longer old, so the schema `replaced` records that one has changed. */
const ifDamaged = (horizon: string, replaced: string, then: string, otherwise = "null;"): string => `
  declare item record; old bigint;
  begin ${SETTINGS}
    for item in table ${COPY}.old_rows loop
      exit when to_regnamespace('${replaced}') is not null;
      old := 0;
      if to_regclass(item.name) is not null then execute ${oldRows(horizon)} into old; end if;
      if old < item.count then create schema ${replaced}; end if;
    end loop;
    if to_regnamespace('${replaced}') is not null then ${then} else ${otherwise} end if;
  end;`

const settle = (horizon: string, replaced: string): string =>
  ifDamaged(horizon, replaced, lastRestoration(replaced), `drop schema ${COPY} cascade;`)

/** The other backends of a program that has died still finish their statements. */
const settleAfterDeath = (horizon: string, replaced: string): string => `
  perform pg_sleep(0.1); commit;
  declare item record;
  begin if to_regnamespace('${COPY}') is not null then ${LOCK_TABLES} ${settle(horizon, replaced)} end if; end;`

/** It fails on the server, which gives each kind of client the response that it expects. */
const WITHHOLD: Detour = (own, send) => send(own, "touchstone has withheld this statement")

/** The protection of one database, as one role sees it during a simulation. */
export class SafetyCopy {
  readonly #pool: RealPool
  readonly #timeline: Timeline
  readonly #address: string
  /** Whether guesses may commit without a further copy. It is known once there is a horizon. */
  #isSafe: Promise<boolean> | undefined
  /** Why there can be no copy. */
  #obstacle: string | undefined
  /** The script that puts the copy back if necessary, once there is one. */
  #repair: string | undefined

  /** @param login - `user@host:port/database`. */
  constructor(pool: RealPool, timeline: Timeline, login: string) {
    this.#pool = pool
    this.#timeline = timeline
    this.#address = /@[^@]*?\//.exec(login)![0]
  }

  /** Keeps a guessed statement from running, unless the old rows are safe. */
  async detourIn(network: Network, server: string): Promise<Detour | undefined> {
    const known = getOrInsert(horizons, this.#timeline, () => new Map<string, Horizon>())
    const horizon = known.get(this.#address)
    if (horizon === undefined) {
      network.repeatAfter(async () => void known.set(this.#address, (await rowsOf<Horizon>(this.#pool, HORIZON))[0]))
    } else if (await (this.#isSafe ??= this.#needsNoCopy(horizon))) return undefined
    else if (this.#obstacle === undefined) network.repeatAfter(() => this.#copy(horizon.transaction))
    else network.withhold(`${server}, whose data cannot be copied (${this.#obstacle})`)
    return WITHHOLD
  }

  /** Is called after each execution, so that the next finds the same rows. The last attempt reports any error. */
  async repair(): Promise<void> {
    if (this.#repair !== undefined) await run(this.#pool, this.#repair).catch(() => {})
  }

  /** `reset` or another role may have made one already. */
  async #needsNoCopy({ databases, transaction }: Horizon): Promise<boolean> {
    const guardians = `select from pg_stat_activity
      where datname = current_database() and application_name = '${sessionName(this.#timeline, "resets")}'`
    if ((await rowsOf(this.#pool, guardians)).length > 0) return true
    const [{ id }] = await rowsOf<{ id: string }>(this.#pool, THIS_DATABASE)
    // A setup may create a database from a template in each execution.
    return !databases.split(" ").includes(id) ||
      run(this.#pool, block(requireNoOldRows(transaction))).then(() => true, () => false)
  }

  async #copy(horizon: string): Promise<void> {
    const [pool, timeline] = [this.#pool, this.#timeline]
    const presence = new Presence(pool, timeline)
    const [name, replaced] = [sessionName(timeline, "resets"), `${REPLACED}${Date.now()}`]
    let dismiss: (() => Promise<void>) | undefined
    try {
      // Two simulations that both need a copy would otherwise wait for each other.
      await leaveAll(timeline)
      await presence.waitUntil("claims")
      if (await hasSchema(pool, COPY)) await recover(pool)
      dismiss = await guard(pool, { watched: name, guardian: name }, settleAfterDeath(horizon, replaced))
      const script = `${block(SAVE + countOldRows(horizon))} savepoint saved; ${block(REHEARSE)} rollback to saved;`
      await run(pool, script, "repeatable read")
      this.#isSafe = Promise.resolve(true)
      this.#repair = block(ifDamaged(horizon, replaced, restoration(replaced)))
      timeline.cleanups.push(() => this.#settle(horizon, replaced).finally(dismiss))
    } catch (error) {
      this.#obstacle = (error as Error).message
      await dismiss?.()
    } finally {
      await presence.leave()
    }
  }

  async #settle(horizon: string, replaced: string): Promise<void> {
    const warn = (text: string): void =>
      void this.#timeline.warnings.push({
        kind: "restoredData",
        message: `Rows that are older than the test have changed, perhaps through a background job. ${text}`,
      })
    try {
      await run(this.#pool, block(settle(horizon, replaced)))
      if (!await hasSchema(this.#pool, replaced)) return
      warn(
        `The database is restored, and the rows that this removed are in the schema ${replaced}; drop it unless you ` +
          "need them. Say which jobs run with world.runFor, or pass { reset: true } to world.server.",
      )
    } catch (error) {
      warn(`They cannot be restored: ${(error as Error).message}. ${remedyForRestoring(error as Error)}`)
    }
  }
}
