/**
 * Finds the columns that a setup fills from the real clock, through a client that is not simulated. If virtual time had
 * a fixed start, such rows would lie further in its future with each execution.
 *
 * @module
 */
import type { Timeline } from "../scheduling/timeline.ts"
import { type RealPool, rowsOf } from "./driver.ts"
import type { Column } from "./reach.ts"

/** For each column of timestamps, a query for a sample of its values. */
const COLUMNS = `
  select format('select %L as id, %L as "table", %L as name, extract(epoch from %3$I::timestamptz) * 1000 as time '
      'from only %4$s where isfinite(%3$I) limit 10000', attrelid, relname, attname, attrelid::regclass) as query
  from pg_class join pg_attribute on attrelid = pg_class.oid
  where pg_class.oid >= 16384 and relkind = 'r' and relpersistence <> 't'
    and atttypid in ('timestamp'::regtype, 'timestamptz'::regtype) and pg_relation_size(attrelid) > 0
    and has_schema_privilege(relnamespace, 'usage') and has_column_privilege(attrelid, attnum, 'select')`

const TIMEOUT = "set local lock_timeout = '2s';"

/** The numbers are text, and times are in milliseconds after the start of virtual time. */
interface Summary extends Required<Column> {
  readonly id: string
  readonly count: string
  readonly sum: string
  /** The server's real time. */
  readonly now: string
  /** The number of values that are in the real past, but later than any virtual time of the setup. */
  readonly ahead: string
}

const summariesOf = async (pool: RealPool, { setupTime, start }: Timeline): Promise<ReadonlyArray<Summary>> => {
  const columns = await rowsOf<{ readonly query: string }>(pool, TIMEOUT + COLUMNS)
  return columns.length === 0 ? [] : rowsOf(
    pool,
    `${TIMEOUT} select id, "table", name, count(*)::text, sum(time - ${start})::text, (now - ${start})::text as now,
      (count(*) filter (where time between ${start + setupTime + 1} and now))::text as ahead
    from (${columns.map(({ query }) => `(${query})`).join(" union all ")}) as times,
      (select extract(epoch from now()) * 1000 as now) as clock
    group by id, "table", name, clock.now`,
  )
}

/** Values from the real clock grow about as fast as it. The minute allows for rounding, and for a slow first setup. */
const hasDrifted = (first: Summary | undefined, { count, now, sum }: Summary): boolean => {
  if (first?.count !== count) return false
  const growth = Number(sum) - Number(first.sum)
  return growth >= 1 && growth / Number(count) <= Number(now) - Number(first.now) + 60_000
}

/** Compares the data with which the executions of one search start. */
export class SeededTimes {
  readonly realColumns: Array<Column> = []
  #first: ReadonlyMap<string, Summary> | undefined
  #executions = 0

  /** Is called after each setup. It reads the data only in the executions 1, 2, 4, 8 and so on. */
  async inspect(pool: RealPool, timeline: Timeline): Promise<void> {
    if (!Number.isInteger(Math.log2(++this.#executions))) return
    const first = this.#first
    const summaries = new Map((await summariesOf(pool, timeline)).map((one) => [`${one.id} ${one.name}`, one]))
    for (const [key, summary] of summaries) {
      if (first ? hasDrifted(first.get(key), summary) : Number(summary.ahead) > 0) this.realColumns.push(summary)
    }
    this.#first ??= summaries
  }
}
