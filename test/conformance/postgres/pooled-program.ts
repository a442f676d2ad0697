/**
 * Random requests that share a pool of PostgreSQL and connections to Redis.
 *
 * @module
 */
import * as fc from "fast-check"
import { reaching, sameCount } from "../../support/reaching.ts"

export const SCHEMA = `
  create table one (id int primary key, n int); create table other (n int); create table audit (n int);
  create table parent (id int primary key); create table child (parent int references parent on delete cascade);
  create table late (parent int references parent deferrable initially deferred);
  create table names (name int unique); create sequence tickets; create view total as select sum(n)::int from audit;
  create table parted (n int) partition by list (n); create table part partition of parted default;
  create function audit() returns trigger language plpgsql as
    'begin insert into audit select new.n + count(*) from one where n > 0; return new; end';
  create trigger audit after update on other for each row execute function audit()`

/**
 * The physical order of rows decides which row of `one` gets which ticket, and what deleting `audit` returns. After a
 * `delete`, that order would depend on the dead rows of earlier executions.
 */
export const RESET = `
  truncate one, audit; delete from other; delete from late; delete from parent; delete from names;
  delete from part; insert into one values (1, 0), (2, 0); insert into other values (0); insert into parent values (1);
  select setval('tickets', 1)`

export const CONTENTS = `select ${
  ["one", "other", "audit", "parent", "child", "late", "names"]
    .map((table) => `array(select t::text from ${table} t order by 1) as ${table}`).join()
}`

/**
 * The statements of a theme conflict, often in a way that their text does not show. `?` is a number, and `@1` selects
 * another connection to Redis.
 */
export const THEMES = {
  rows: [
    "select n from one where id = 1",
    "select n from one where id = 2",
    "update one set n = ? where id = 1",
    "update one set n = ? where id = 2",
    "select count(*)::int from names",
    "insert into names values (?)",
  ],
  trigger: [
    "update other set n = ?",
    "table total",
    "update one set n = ? where id = 1",
    "delete from audit returning n",
  ],
  foreignKey: [
    "insert into child values (1)",
    "insert into late values (1)",
    "delete from parent",
    "insert into parent values (1) on conflict do nothing",
    "select count(*)::int from child",
  ],
  rowLock: [
    "select n from one where id = 1 for update",
    "select n from one where id = 2 for share",
    "select id from one order by id limit 1 for update skip locked",
    "select n from one where id = 1 for update nowait",
    "update one set n = ? where id = 1",
    "update one set n = n + nextval('tickets')",
  ],
  unique: [
    "insert into names values (1)",
    "insert into names values (1) on conflict do nothing",
    "delete from names",
    "select nextval('tickets')::int",
  ],
  advisoryLock: [
    "select pg_try_advisory_xact_lock(1)",
    "select 1 from pg_advisory_xact_lock(1)",
    "select n from one where id = 1",
    "update one set n = ? where id = 1",
  ],
  redis: ["GET n", "SET n ?", "INCR n", "select n from one where id = 1", "update one set n = ? where id = 1"],
  keys: ["", "@1 "].flatMap((connection) =>
    ["INCR n", "INCR m", "GET n", "DEL n", "DEL m n", "DBSIZE", "EVAL return(redis.call('incr','n')) 1 m"]
      .map((command) => connection + command)
  ),
} as const

export const LEVELS = ["read committed", "repeatable read", "serializable"] as const

/** `flushing` sends a `Flush` before each `Sync`, as pg 8.7 does. */
export const DRIVERS = ["simple", "extended", "flushing", "postgres.js"] as const

/** Some statements, which are a transaction if they have a level. */
export interface Block {
  readonly statements: ReadonlyArray<string>
  readonly level?: typeof LEVELS[number] | undefined
  readonly rollsBack?: boolean
  /** Whether the statements are sent concurrently, unless they are a transaction. */
  readonly isConcurrent?: boolean
}

export interface PooledProgram {
  readonly theme?: keyof typeof THEMES
  readonly driver: typeof DRIVERS[number]
  readonly redis?: "ioredis" | "node-redis"
  /** The size of the pool. */
  readonly max: number
  /** Whether the requests go through a stateless handler. Otherwise each is a process. */
  readonly hasHandler?: boolean
  readonly requests: ReadonlyArray<ReadonlyArray<Block>>
  /** The budget of crashes. */
  readonly crash?: number
  /** By default, a customer is reliable, and gives up if its request crashes. */
  readonly customers?: "retry" | "crash" | undefined
}

/** The number of round trips of a request. */
export const lengthOf = (blocks: ReadonlyArray<Block>): number =>
  blocks.reduce((sum, { level, statements }) => sum + statements.length + (level ? 2 : 0), 0)

const pooledProgram: fc.Arbitrary<PooledProgram> = fc.tuple(
  fc.constantFrom(...Object.keys(THEMES) as Array<keyof typeof THEMES>),
  fc.constantFrom(2, 2, 3),
).chain(([theme, count]) => {
  const block = fc.record({
    statements: fc.array(fc.constantFrom(...THEMES[theme]), { minLength: 1, maxLength: 2 }),
    level: fc.option(fc.constantFrom(LEVELS[0], ...LEVELS), { nil: undefined, freq: 2 }),
    rollsBack: fc.constantFrom(false, false, false, true),
    isConcurrent: fc.boolean(),
  })
  return fc.record({
    theme: fc.constant(theme),
    driver: fc.constantFrom(...DRIVERS),
    redis: fc.constantFrom("ioredis", "node-redis"),
    max: fc.constantFrom(1, 2, 10, 10),
    hasHandler: fc.boolean(),
    requests: fc.array(fc.array(block, { minLength: 1, maxLength: 2 }), { minLength: count, maxLength: count })
      // The number of schedules is exponential in this.
      .filter((requests) => lengthOf(requests.flat()) <= (count === 2 ? 8 : 6)),
  })
    // If requests wait for the pool, the reduction saves little, and a handler only multiplies the schedules.
    .map((program) => ({ ...program, hasHandler: program.hasHandler && program.max >= count }))
})

/** The most connections that a request asks for concurrently. */
export const demandOf = (blocks: ReadonlyArray<Block>): number =>
  Math.max(...blocks.map(({ isConcurrent, level, statements }) => isConcurrent && !level ? statements.length : 1))

/** Concurrent statements compete with another request for two connections. Few programs above are small enough. */
export const exhaustingProgram: fc.Arbitrary<PooledProgram> = fc.constantFrom("rows", "unique").chain((theme) => {
  const statement = fc.constantFrom(...THEMES[theme])
  const rival = fc.record({ statements: fc.tuple(statement), level: fc.constantFrom(undefined, LEVELS[0]) })
  const concurrent = fc.record({ statements: fc.tuple(statement, statement), isConcurrent: fc.constant(true) })
  return fc.record({
    theme: fc.constant(theme),
    driver: fc.constantFrom(...DRIVERS),
    max: fc.constant(2),
    requests: fc.tuple(fc.tuple(rival), fc.tuple(concurrent)),
  })
})

/** Requests without crashes. */
export const randomProgram: fc.Arbitrary<PooledProgram> = fc.oneof(
  { arbitrary: pooledProgram, weight: 3 },
  exhaustingProgram,
)

/** `count` requests without crashes, with at most `length` round trips in all. */
export const smallProgram = ({ count = 2, length = 3 } = {}): fc.Arbitrary<PooledProgram> =>
  pooledProgram.filter(({ requests }) => requests.length === count && lengthOf(requests.flat()) <= length)

const shortProgram: fc.Arbitrary<PooledProgram> = fc.tuple(
  fc.constantFrom("rows", "trigger", "foreignKey", "rowLock", "unique", "advisoryLock"),
  // The numbers of requests, crashes and round trips.
  fc.constantFrom([2, 1, 5], [2, 1, 4], [2, 1, 4], [2, 2, 3], [3, 1, 3]),
).chain(([theme, [count, crash, length]]) => {
  const block = fc.record({
    statements: fc.array(fc.constantFrom(...THEMES[theme]), { minLength: 1, maxLength: 2 }),
    level: fc.constantFrom(undefined, undefined, LEVELS[0], ...LEVELS),
    isConcurrent: fc.boolean(),
  })
  return fc.record({
    driver: fc.constantFrom(...DRIVERS),
    max: fc.constantFrom(1, 2, 3, 10, 10, 10),
    crash: fc.constant(crash),
    customers: fc.constantFrom(undefined, undefined, undefined, "retry", "crash"),
    requests: fc.array(fc.tuple(block), { minLength: count, maxLength: count })
      .filter((requests) => lengthOf(requests.flat()) <= length),
  })
    // A retry multiplies the schedules.
    .filter(({ customers, requests }) => customers !== "retry" || lengthOf(requests.flat()) + crash <= 4)
})

/** With a retry, the reference search hardly ever ends for a `shortProgram`. */
const retryingProgram: fc.Arbitrary<PooledProgram> = fc.constantFrom("rows", "unique").chain((theme) => {
  const request = fc.tuple(fc.record({ statements: fc.tuple(fc.constantFrom(...THEMES[theme])) }))
  return fc.tuple(request, request)
}).map((requests) => ({ driver: "simple", max: 10, crash: 1, customers: "retry", requests }))

/** Requests to a handler that are so short that a search with crashes ends. */
export const crashingProgram: fc.Arbitrary<PooledProgram> = fc.oneof(
  { arbitrary: shortProgram, weight: 6 },
  retryingProgram,
)

/**
 * Checks random programs until all cases are reached.
 *
 * @param runs - the least number of programs in the full tier.
 * @param check - returns the cases that a program has reached.
 */
export const checkRandomPrograms = (
  programs: fc.Arbitrary<PooledProgram>,
  runs: number,
  cases: ReadonlyArray<string>,
  check: (program: PooledProgram) => Promise<ReadonlyArray<string>>,
): Promise<void> => {
  const seen: { [name: string]: number } = {}
  const property = fc.property(programs, async (program) => {
    for (const name of await check(program)) seen[name] = (seen[name] ?? 0) + 1
  })
  return fc.assert(property, reaching(runs, sameCount(cases, 1), () => seen))
}
