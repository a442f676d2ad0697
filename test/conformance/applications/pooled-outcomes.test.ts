/**
 * The reduction for requests that share connections must lose no outcome.
 *
 * The reference is the search without `isolated`. For longer programs that takes too many round trips. If the pool is
 * large enough, their reference therefore gives each request its own clients, for which the reduction orders all
 * statements; `partial-order.slow.test.ts` compares that with the unreduced search.
 *
 * @module
 */
import { describe, expect, it, onTestFinished } from "vitest"
import { invalid } from "../../../model-check/simulation/base/simulation-error.ts"
import { currentExecution } from "../../../model-check/simulation/execution/execution.ts"
import { splitsWrites } from "../../../model-check/simulation/scheduling/facts.ts"
import { long, longRows } from "../../support/slow.ts"
import { useServers } from "../packages/seam/servers.ts"
import {
  type Block,
  checkRandomPrograms,
  CONTENTS,
  crashingProgram,
  demandOf,
  DRIVERS,
  exhaustingProgram,
  lengthOf,
  LEVELS,
  type PooledProgram,
  randomProgram,
  RESET,
  SCHEMA,
  smallProgram,
  THEMES,
} from "../postgres/pooled-program.ts"
import { startRequests, usesRedis } from "./pooled-requests.ts"

const { explore, newPool, newRedis, real } = useServers(SCHEMA)

/** Even a reference that is cut short has outcomes that the reduction must find. */
const MAX_EXECUTIONS = 150

const search = async (program: PooledProgram, isShared: boolean, isolated: boolean, maxExecutions = MAX_EXECUTIONS) => {
  const outcomes = new Set<string>()
  const result = await explore(async (world) => {
    if (splitsWrites(currentExecution().facts)) throw invalid("the second search uses no reduction, so it is left out")
    await real.sql.query(RESET)
    const logs = await startRequests(world, program, real, isShared)
    return async () => {
      outcomes.add(JSON.stringify([logs, (await real.sql.query(CONTENTS)).rows, await real.keys.mget("n", "m")]))
    }
  }, { isolated, maxExecutions, faults: { crash: program.crash ?? 0 } })
  expect(result.report).not.toMatch(/^violated/)
  return { ...result, outcomes }
}

const mayExhaustPool = ({ max, requests }: PooledProgram): boolean =>
  max < requests.reduce((sum, blocks) => sum + demandOf(blocks), 0)

const hasUnreducedReference = (program: PooledProgram): boolean => {
  // The order on a shared Redis connection, and the timers with which postgres.js connects, exclude some outcomes.
  const isSeparable = !mayExhaustPool(program) && !usesRedis(program) && program.driver !== "postgres.js"
  return !isSeparable || lengthOf(program.requests.flat()) <= 3
}

/** Returns nothing if the reduction does not apply or does not end, so that it claims nothing. */
const compare = async (program: PooledProgram) => {
  const reduced = await search(program, true, true)
  // If no connection of the pool changes hands, the requests count as `isolated`.
  const isReduced = reduced.assumed?.some(({ kind }) => kind === "pooled" || kind === "isolated")
  if (reduced.verdict !== "holds" || !isReduced) return undefined
  const isUnreduced = hasUnreducedReference(program)
  const reference = await search({ ...program, hasHandler: false }, isUnreduced, !isUnreduced)
  expect(reference.outcomes.difference(reduced.outcomes)).toEqual(new Set())
  if (reference.verdict === "holds") expect(reduced.outcomes).toEqual(reference.outcomes)
  return { outcomes: reduced.outcomes.size, saves: reduced.executions < reference.executions }
}

/** Two requests whose last blocks conflict. First, one reads what the other writes, which doubles the outcomes. */
const outcomesOf = async (one: Block, other: string, driver: PooledProgram["driver"] = "extended") => {
  const requests = [
    [{ statements: ["insert into names values (1)"] }, one],
    [{ statements: ["select count(*)::int from names", other] }],
  ]
  return (await compare({ driver, max: 10, requests }))?.outcomes
}

it.each([
  ["a trigger and a view", "update other set n = ?", "table total"],
  ["a cascade", "delete from parent", "insert into child values (1)"],
  ["a deferred foreign key", "insert into late values (1)", "delete from parent"],
  ["a partition", "insert into parted values (1)", "table part"],
  ["a sequence", "select nextval('tickets')::int", "select nextval('tickets')::int"],
])("orders statements that conflict through %s", async (_, one, other) => {
  expect(await outcomesOf({ statements: [one] }, other)).toBe(4)
})

it("orders a row lock that a rollback to a savepoint frees", async () => {
  const statements = ["savepoint s", "select from one for update", "rollback to s"]
  expect(await outcomesOf({ statements, level: "read committed" }, "select from one for update skip locked")).toBe(4)
})

it("orders a second read of a table, which takes no new lock", async () => {
  const statements = ["select n from one where id = 1", "select n from one where id = 1"]
  expect(await outcomesOf({ statements, level: "read committed" }, "update one set n = ? where id = 1")).toBe(6)
})

it("orders a read in a block that a function rolls back", async () => {
  await real.sql.query(`create function is_set() returns bool language plpgsql as $$
    begin perform 1 / n from one where id = 1; return true;
    exception -- It is still zero.
      when division_by_zero then return false; end $$`)
  onTestFinished(async () => void await real.sql.query("drop function is_set"))
  expect(await outcomesOf({ statements: ["select is_set()"] }, "update one set n = ? where id = 1")).toBe(4)
})

it("keeps the outcomes of a snapshot that postgres.js takes by preparing a statement", async () => {
  const reading: Block = { statements: ["select sum(n)::int from one where id < ?"], level: "repeatable read" }
  expect(await outcomesOf(reading, "update one set n = 1 where id = 1", "postgres.js")).toBe(4)
})

it("orders a Sync that commits in a request of its own, and lets such reads commute", async () => {
  const read = "select n from one where id < ? order by id"
  expect(await outcomesOf({ statements: ["update one set n = ? where id = 1"] }, read, "flushing")).toBe(4)
  const request = [{ statements: [read, read, read] }]
  const { executions } = await search({ driver: "flushing", max: 10, requests: [request, request] }, true, true)
  expect(executions).toBeLessThan(10)
})

describe.each(["ioredis", "node-redis"] as const)("connections of %s", (redis) => {
  /** Requests with one command each. They share the pool, so that the search is pooled. */
  const commanding = async (...commands: Array<string>) => {
    const requests = commands.map((command) => [{ statements: ["select 1", command] }])
    const result = await search({ driver: "simple", redis, max: 10, requests }, true, true)
    expect([result.verdict, result.assumed?.map(({ kind }) => kind)]).toEqual([
      "holds",
      expect.arrayContaining(["pooled"]),
    ])
    return result
  }

  /** Each execution of the reduction has another order of the conflicting commands, so a lost conflict saves some. */
  const executionsOf = async (...commands: Array<string>): Promise<number> => (await commanding(...commands)).executions

  it.each([
    ["a key", "INCR n", "@1 INCR n"],
    ["a second key", "MGET m n", "@1 INCR n"],
    ["a key that a script has not declared", "EVAL return(redis.call('incr','n')) 1 m", "@1 INCR n"],
    ["a key that a script gives as a number", "EVAL return(redis.call('incr',7)) 0", "@1 INCR 7"],
    ["a command without keys", "DBSIZE", "@1 INCR n"],
    ["a command without keys in a script", "EVAL return(redis.call('dbsize')) 0", "@1 INCR n"],
  ])("orders commands that conflict through %s, and not those on other keys", async (_, one, other) => {
    const { executions, outcomes } = await commanding(one, other)
    expect(outcomes.size).toBe(2)
    expect(executions).toBeGreaterThan(await executionsOf("INCR n", "@1 EVAL return(redis.call('incr','m')) 0"))
  })
})

it("orders a command that serves a blocked one with the readers of that one's keys", async () => {
  const outcomes = new Set<string>()
  const { assumed } = await explore(async (world) => {
    const [worker, producer, reader] = [newRedis(), newRedis(), newRedis()]
    await Promise.all([worker.ping(), producer.ping(), reader.ping()])
    // The delay lets the worker block first. The common connection makes the search pooled.
    const later = (work: (turn: number) => Promise<unknown>) => async () => {
      const turn = await reader.incr("turn")
      await new Promise((resolve) => setTimeout(resolve, 10))
      await work(turn)
    }
    world.process("worker", () => worker.blmove("from", "to", "LEFT", "LEFT", 0))
    world.process("producer", later(() => producer.rpush("from", 1)))
    world.process("reader", later(async (turn) => outcomes.add(`${turn} ${await reader.llen("to")}`)))
  }, { isolated: true })
  expect(assumed).toContainEqual({ kind: "pooled", message: expect.not.stringContaining("now()") })
  expect(outcomes).toEqual(new Set(["1 0", "1 1", "2 0", "2 1"]))
})

it("loses no outcome on a table that each execution creates anew", async () => {
  const outcomesOf = async (setup: string): Promise<Set<string>> => {
    const outcomes = new Set<string>()
    await explore(async (world) => {
      const pool = newPool()
      await pool.query(`${setup}; create table if not exists profile (bio text, image text);
        delete from profile; insert into profile default values`)
      const read = async () => (await pool.query("table profile")).rows[0]
      for (const column of ["bio", "image"]) {
        // As an ORM does, it writes the columns that differ from a second reading.
        world.process(column, async () => {
          const [wanted, now] = [{ ...await read(), [column]: "new" }, await read()]
          const changed = Object.keys(wanted).filter((one) => wanted[one] !== now[one])
          await pool.query(`update profile set ${changed.map((one) => `${one} = ${wanted[one] && "'new'"}`)}`)
        })
      }
      return async () => void outcomes.add(JSON.stringify(await read()))
    }, { isolated: true })
    return outcomes
  }
  const kept = await outcomesOf("select")
  expect(kept.size).toBe(3)
  expect(await outcomesOf("drop table profile")).toEqual(kept)
})

describe("finds every outcome of random requests", () => {
  const casesOf = async (program: PooledProgram): Promise<ReadonlyArray<string>> => {
    const { outcomes = 0, saves } = await compare(program) ?? {}
    // Only a program with several outcomes can lose one.
    return outcomes <= 1 ? [] : ["several outcomes", ...saves ? ["saved executions"] : []]
  }

  it("of any kind", async () => {
    await expect(checkRandomPrograms(randomProgram, 30, ["several outcomes"], casesOf)).resolves.toBeUndefined()
  }, 3_600_000)

  const small = smallProgram()
  const withLevel = (level: string) =>
    smallProgram({ length: 4 }).filter(({ requests }) => requests.flat().some((block) => block.level === level))
  // A lock outlasts its statement only in a transaction. These statements write nothing, so only it can cause a race.
  const withLock = (statement: RegExp) =>
    withLevel(LEVELS[0]).filter(({ requests }) =>
      requests.flat().every(({ statements }) => statements.every((one) => statement.test(one)))
    )

  type Row = readonly [name: string, programs: typeof small, witness?: string]

  // A single generator would need many long searches to reach all of these.
  it.for<Row>([
    ["a held row lock", withLock(/ for update/)],
    ["a held advisory lock", withLock(/advisory/)],
    [`the level ${LEVELS[1]}`, withLevel(LEVELS[1])],
    ["three requests", smallProgram({ count: 3 })],
    ...longRows<Row>([
      ...Object.keys(THEMES).map((name): Row => [`the theme ${name}`, small.filter(({ theme }) => theme === name)]),
      ...[LEVELS[0], LEVELS[2]].map((name): Row => [`the level ${name}`, withLevel(name)]),
      ...DRIVERS.map((name): Row => [`the driver ${name}`, small.filter(({ driver }) => driver === name)]),
      ["a pool of one", small.filter(({ max }) => max === 1)],
      ["an unreduced reference", small.filter(hasUnreducedReference)],
      ["saved executions", small.filter((program) => !mayExhaustPool(program)), "saved executions"],
      ["concurrent statements", small.filter(({ requests }) => demandOf(requests.flat()) > 1)],
    ]),
    ["concurrent statements that exhaust the pool", exhaustingProgram.filter(mayExhaustPool)],
  ])("with %s", async ([, programs, witness = "several outcomes"]) => {
    await expect(checkRandomPrograms(programs, 2, [witness], casesOf)).resolves.toBeUndefined()
  })
})

describe("with crashes", () => {
  const isPooled = async (program: PooledProgram): Promise<boolean> =>
    (await search({ ...program, hasHandler: true }, true, true, 60)).assumed!.some(({ kind }) => kind === "pooled")

  /**
   * Returns the number of outcomes, if the reduction applies and both searches end. In the reference each request has
   * its own pool, and is a process, unless the customers crash too.
   */
  const crashOutcomesOf = async (program: PooledProgram, isUnreduced = false): Promise<number | undefined> => {
    const reduced = await search({ ...program, hasHandler: true }, true, true, 400)
    if (reduced.verdict !== "holds" || !reduced.assumed!.some(({ kind }) => kind === "pooled")) return undefined
    const separate = { ...program, max: 10, hasHandler: program.customers === "crash" }
    const reference = await search(separate, false, !isUnreduced, 1_000)
    expect(reference.outcomes.difference(reduced.outcomes)).toEqual(new Set())
    if (reference.verdict !== "holds") return undefined
    expect(reduced.outcomes).toEqual(reference.outcomes)
    return reduced.outcomes.size
  }

  const READ = { statements: ["select n from one where id = 1"] }
  const WRITE = { statements: ["update one set n = ? where id = 1"] }
  const LOCK = { statements: ["select n from one where id = 1 for update nowait"] }
  const AUDITED = { statements: ["update other set n = ?"] }
  const DRAIN = { statements: ["delete from audit returning n"] }
  const TRANSACTION: Block = { ...WRITE, level: "read committed" }

  const programOf = (blocks: ReadonlyArray<Block>, traits?: Partial<PooledProgram>): PooledProgram => (
    { driver: "simple", max: 10, crash: 1, requests: blocks.map((block) => [block]), ...traits }
  )

  it("finds the outcomes of the unreduced search", async () => {
    expect(await crashOutcomesOf(programOf([WRITE, READ]), true)).toBeGreaterThan(2)
  })

  it.each<[string, PooledProgram]>([
    ["a lock that outlives its request", programOf([TRANSACTION, LOCK])],
    ["a statement that waits for such a lock", programOf([TRANSACTION, WRITE])],
    ["postgres.js", programOf([TRANSACTION, LOCK], { driver: "postgres.js" })],
    ["three requests", programOf([WRITE, READ, READ])],
    ["rows that are returned in the order of their insertion", programOf([AUDITED, DRAIN, AUDITED], { max: 3 })],
    ["two crashes", programOf([WRITE, WRITE], { crash: 2 })],
    ["a retry", programOf([{ statements: ["update one set n = n + 1"] }, READ], { customers: "retry" })],
    ["customers that crash too", programOf([WRITE, READ], { customers: "crash" })],
  ])("finds every outcome of %s", async (_, program) => {
    expect(await crashOutcomesOf(program)).toBeGreaterThan(2)
  })

  it.each<[string, PooledProgram]>([
    ["a pool of one", programOf([WRITE, READ], { max: 1 })],
    ["three requests for two connections", programOf([WRITE, READ, READ], { max: 2 })],
    [
      "a hidden wait",
      programOf([WRITE, { statements: [...READ.statements, "select 1"], isConcurrent: true }], { max: 2 }),
    ],
    ["a client of Redis", programOf([WRITE, { statements: ["select 1", "INCR n"] }])],
  ])("falls back to the unreduced search for %s", async (_, program) => {
    expect(await isPooled(program)).toBe(false)
  })

  /** If its pool is exhausted, postgres.js does not wait, but pipelines. */
  const PIPELINED = /uses the connection to postgres on which http .* has crashed;.* a pool with a connection to spare$/

  it.each<[string, Partial<PooledProgram>]>([
    ["in a pool of one", { max: 1 }],
    ["when a retry needs the connection that the crash has taken", { max: 2, customers: "retry" }],
  ])("rejects postgres.js if it pipelines behind a crashed request %s", async (_, traits) => {
    const program = { ...programOf([WRITE, WRITE], traits), driver: "postgres.js", hasHandler: true } as const
    await expect(search(program, true, true, 400)).rejects.toThrow(PIPELINED)
  })

  long("finds every outcome of random requests", async () => {
    const traits = ["transaction", "concurrent", "three requests", "two crashes", "retry", "crash", "small pool"]
    const checked = checkRandomPrograms(crashingProgram, 30, traits, async (program) => {
      const { crash, customers, driver, max, requests } = program
      let outcomes = 0
      try {
        if (max === 10 || await isPooled(program)) outcomes = await crashOutcomesOf(program) ?? 0
      } catch (error) {
        // A crashed request never returns its connection.
        const mayPipeline = driver === "postgres.js" && mayExhaustPool({ ...program, max: max - crash! })
        if (!mayPipeline || !PIPELINED.test(String(error))) throw error
      }
      const blocks = requests.flat()
      const has = [
        blocks.some(({ level }) => level),
        demandOf(blocks) > 1,
        requests.length === 3,
        crash === 2,
        customers === "retry",
        customers === "crash",
        max < 10,
      ]
      return traits.filter((_, at) => has[at] && outcomes > 1)
    })
    await expect(checked).resolves.toBeUndefined()
  }, 3_600_000)
})
