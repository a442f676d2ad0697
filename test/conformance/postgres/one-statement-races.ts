/**
 * Statements that two clients run concurrently outside a transaction. `$1` is the name of the client.
 *
 * @module
 */
import * as fc from "fast-check"
import { reaching } from "../../support/reaching.ts"
import { THEMES } from "./pooled-program.ts"

/** A statement, and a condition on the data that holds after any serial order. */
export type Pattern = readonly [name: string, statement: string, condition: string]

export const TABLES = `
  create table seat (owner text, number int); create table unique_seat (owner text, number int unique);
  create table late_seat (owner text, number int unique deferrable initially deferred);
  create table job (id int primary key, owner text, claims int); create table doctor (name text, is_on_call bool);
  create table limited (owner text);
  create function take_seat(who text) returns void language plpgsql as $$
    begin if not exists (table seat) then insert into seat values (who); end if; end $$;
  create function take_seat_alone(who text) returns void language plpgsql as $$
    begin perform pg_advisory_xact_lock(1); perform take_seat(who); end $$;
  create procedure book(who text) language sql as 'select take_seat(who)';
  create function only_one() returns trigger language plpgsql as $$
    begin return case when not exists (table limited) then new end; end $$;
  create trigger only_one before insert on limited for each row execute function only_one()`

export const ROWS = `
  delete from seat; delete from unique_seat; delete from late_seat; delete from limited;
  delete from job; insert into job values (1, null, 0);
  delete from doctor; insert into doctor values ('a', true), ('b', true)`

const ONE_SEAT = "(select count(*) from seat) = 1"
const ONE_CLAIM = "(select claims from job) = 1"
const TWO_CLAIMS = "(select claims from job) = 2"
const CLAIM = "update job set owner = $1, claims = claims + 1"
const FREE_JOB = "select id from job where owner is null limit 1"

export const RACES: ReadonlyArray<Pattern> = [
  ["INSERT … WHERE NOT EXISTS", "insert into seat select $1::text where not exists (table seat)", ONE_SEAT],
  ["a limit on a count", "insert into seat select $1::text where (select count(*) from seat) < 1", ONE_SEAT],
  [
    "max + 1",
    "insert into seat select $1::text, coalesce(max(number), 0) + 1 from seat",
    "(select max(number) from seat) = 2",
  ],
  ["a claim without a lock", `${CLAIM} where id = (${FREE_JOB})`, ONE_CLAIM],
  ["a claim in a CTE", `with free as (${FREE_JOB}) ${CLAIM} from free where job.id = free.id`, ONE_CLAIM],
  ["an increment in a subquery", "update job set owner = $1, claims = (select claims + 1 from job)", TWO_CLAIMS],
  [
    "a write skew",
    "update doctor set is_on_call = false where name = $1 and (select count(*) from doctor where is_on_call) > 1",
    "exists (select from doctor where is_on_call)",
  ],
  [
    "the deletion of the last row",
    "delete from doctor where name = $1 and exists (select from doctor where name <> $1)",
    "exists (table doctor)",
  ],
  [
    "an upsert in a CTE",
    "with old as (update seat set owner = $1 returning 1) insert into seat select $1 where not exists (table old)",
    ONE_SEAT,
  ],
  [
    "MERGE",
    "merge into seat using (select $1::text as who) s on true when not matched then insert values (who)",
    ONE_SEAT,
  ],
  ["a check in a function", "select take_seat($1)", ONE_SEAT],
  ["a check in a procedure", "call book($1)", ONE_SEAT],
  ["a check in DO", "do 'begin perform take_seat(null); end'", ONE_SEAT],
  ["a check in a trigger", "insert into limited values ($1)", "(select count(*) from limited) = 1"],
]

export const REPAIRS: ReadonlyArray<Pattern> = [
  [
    "ON CONFLICT",
    "insert into unique_seat values ($1, 1) on conflict do nothing",
    "(select count(*) from unique_seat) = 1",
  ],
  ["a unique constraint", "insert into unique_seat values ($1, 1)", "(select count(*) from unique_seat) = 1"],
  ["a deferred constraint", "insert into late_seat values ($1, 1)", "(select count(*) from late_seat) = 1"],
  ["a condition on the updated row", `${CLAIM} where owner is null`, ONE_CLAIM],
  ["an increment", CLAIM, TWO_CLAIMS],
  ["FOR UPDATE", `${CLAIM} where id = (${FREE_JOB} for update)`, ONE_CLAIM],
  ["SKIP LOCKED", `${CLAIM} where id = (${FREE_JOB} for update skip locked)`, ONE_CLAIM],
  ["a repeated condition", `${CLAIM} where id = (${FREE_JOB}) and owner is null`, ONE_CLAIM],
  ["an advisory lock in a function", "select take_seat_alone($1)", ONE_SEAT],
]

/** A further theme for the tables of `pooled-program.ts`. */
const SUBQUERIES = [
  "insert into audit select ? where not exists (table audit)",
  "insert into audit select coalesce(max(n), 0) + ? from audit",
  "update other set n = (select count(*) + ? from audit)",
  "insert into late select 1 where not exists (table audit)",
  "delete from parent where not exists (table late)",
]

/**
 * Checks random pairs of statements, until one has more outcomes than its two serial orders.
 *
 * @param check - returns the number of outcomes.
 */
export const checkRandomPairs = (
  check: (pair: ReadonlyArray<string>, isSerializable: boolean, way: string) => Promise<number>,
): Promise<void> => {
  const { advisoryLock, foreignKey, rowLock, trigger, unique } = THEMES
  const pairs = fc.constantFrom<ReadonlyArray<string>>(
    SUBQUERIES,
    SUBQUERIES,
    advisoryLock,
    foreignKey,
    rowLock,
    trigger,
    unique,
  )
    .chain((theme) => fc.tuple(fc.constantFrom(...theme), fc.constantFrom(...theme)))
  const ways = fc.constantFrom("simple", "extended", "world.postgres")
  const seen = { overlaps: 0 }
  const property = fc.property(pairs, fc.boolean(), ways, async (pair, isSerializable, way) => {
    if (await check(pair, isSerializable, way) > 2) seen.overlaps++
  })
  return fc.assert(property, reaching(20, { overlaps: 1 }, () => seen))
}
