/**
 * The reduction for processes that share a pool, with a database in memory that reports its own uses. That affords far
 * more schedules than a real server, whose reports `test/conformance/applications/pooled-outcomes.test.ts` checks.
 *
 * @module
 */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { type Actor, currentActor } from "../../../../model-check/simulation/base/actor.ts"
import { currentExecution } from "../../../../model-check/simulation/execution/execution.ts"
import { simulate } from "../../../../model-check/simulation/index.ts"
import type { Declared } from "../../../../model-check/simulation/remote/addresses.ts"
import { reaching } from "../../../support/reaching.ts"
import { all } from "../../../support/replay.ts"

type Statement = readonly [how: "read" | "write", table: number]

type Line = Declared["lines"][number] & { holder: Actor; isBusy: boolean }

/** Like that of `pg`, it runs the next waiter within the call that frees a connection. */
class Pool {
  hasWaited = false
  readonly lines: ReadonlyArray<Line>
  readonly #waiters: Array<(line: Line) => void> = []

  constructor(size: number, holder: Actor) {
    const unused = { isOpen: true, isFrozen: false, checkForLeak: () => {}, isMultiplexedBy: () => false }
    this.lines = Array.from({ length: size }, () => ({ ...unused, holder, isBusy: false }))
  }

  acquire(use: (line: Line) => void): void {
    const line = this.lines.find(({ isBusy }) => !isBusy)
    if (line !== undefined) return use(Object.assign(line, { isBusy: true }))
    this.hasWaited = true
    this.#waiters.push(use)
  }

  release(line: Line): void {
    const waiter = this.#waiters.shift()
    line.isBusy = waiter !== undefined
    waiter?.(line)
  }
}

/** A random program whose reduced search needs more is replaced by another. The large ones run nightly. */
const MAX_EXECUTIONS = all ? 1_000 : 200

/**
 * A process uses one connection for each list of statements.
 *
 * @param isConcurrent - whether it sends the statements of a list concurrently instead, each through the pool.
 */
const search = async (
  size: number,
  processes: Array<Array<Array<Statement>>>,
  isolated: boolean,
  { isConcurrent = false, maxExecutions = MAX_EXECUTIONS } = {},
) => {
  const outcomes = new Set<string>()
  let hasWaited = false
  const result = await simulate((world) => {
    const execution = currentExecution()
    const [pool, tables] = [new Pool(size, execution.scenario), ["", ""]]
    const db = world.remote("db", async (name: string, [how, table]: Statement) => {
      if (execution.isPooled) execution.tableUses.push([{ how, table: `table ${table}` }])
      return how === "read" ? tables[table] : tables[table] += name
    }, { ordered: false })
    const run = (line: Line, name: string, statement: Statement): Promise<string> => {
      line.holder = currentActor()!
      return db(name, statement)
    }
    execution.addresses.servers.set("db", { urls: [], lines: pool.lines, accept: () => {} })
    execution.population.remotes.get("db")!.isReal = true
    execution.noteSharing(false)
    const logs = processes.map((blocks, index) => {
      const [name, log] = ["abc"[index], [] as Array<string>]
      const query = (statement: Statement): Promise<string> =>
        new Promise((resolve) =>
          pool.acquire((line) => run(line, name, statement).then((row) => (pool.release(line), resolve(row))))
        )
      world.process(name, async () => {
        for (const statements of blocks) {
          if (isConcurrent || statements.length === 1) {
            await Promise.all(statements.map(async (one, at) => log.push(`${at}:${await query(one)}`)))
          } else {
            const line = await new Promise<Line>((resolve) => pool.acquire(resolve))
            for (const statement of statements) log.push(await run(line, name, statement))
            pool.release(line)
          }
        }
      })
      return log
    })
    return () => {
      outcomes.add(JSON.stringify(logs))
      hasWaited ||= pool.hasWaited
    }
  }, { isolated, maxExecutions, maxSeconds: 500 })
  expect(result.violation).toBeUndefined()
  return { ...result, hasWaited, outcomes }
}

const statement = fc.tuple(fc.constantFrom("read", "write"), fc.nat(1))
const blocks = fc.array(fc.array(statement, { minLength: 1, maxLength: 2 }), { minLength: 1, maxLength: 3 })
const program = fc.array(blocks, { minLength: 2, maxLength: 3 }).filter((processes) => processes.flat(2).length <= 6)

it("finds every outcome of processes that share a pool of any size", async () => {
  const seen = { one: 0, exhausted: 0, ample: 0 }
  // It takes three processes to exhaust a pool of two, and few random programs have three.
  const crowded = fc.tuple(fc.constant(2), program.filter(({ length }) => length === 3))
  const arbitrary = fc.tuple(fc.integer({ min: 1, max: 3 }), program)
  await fc.assert(
    fc.property(fc.oneof({ arbitrary, weight: 3 }, crowded), async ([size, processes]) => {
      const reduced = await search(size, processes, true)
      fc.pre(reduced.verdict === "holds")
      const full = await search(size, processes, false)
      // Even a search that is cut short has outcomes that the reduction must find.
      expect(full.outcomes.difference(reduced.outcomes)).toEqual(new Set())
      if (full.outcomes.size > 1) seen[size === 1 ? "one" : full.hasWaited ? "exhausted" : "ample"]++
    }),
    reaching(25, { one: 3, exhausted: 2, ample: 3 }, () => seen),
  )
})

it("finds every outcome of processes that send statements concurrently", async () => {
  const seen = { reads: 0, conflict: 0 }
  const options = { isConcurrent: true }
  await fc.assert(
    fc.property(program, async (processes) => {
      const reduced = await search(6, processes, true, options)
      fc.pre(reduced.verdict === "holds")
      const full = await search(6, processes, false, options)
      expect(full.outcomes.difference(reduced.outcomes)).toEqual(new Set())
      for (const [[how, table], other] of processes.flat().filter(({ length }) => length === 2)) {
        if (how === "read" && other[0] === "read") seen.reads++
        else if (table === other[1]) seen.conflict++
      }
    }),
    reaching(25, { reads: 3, conflict: 3 }, () => seen),
  )
})

it("finds every outcome of concurrent statements that exhaust the pool", async () => {
  const seen = { one: 0, several: 0 }
  const options = { isConcurrent: true }
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 3 }), program, async (size, processes) => {
      fc.pre(processes.flat().some(({ length }) => length > 1))
      const reduced = await search(size, processes, true, options)
      fc.pre(reduced.verdict === "holds")
      const full = await search(size, processes, false, options)
      expect(full.outcomes.difference(reduced.outcomes)).toEqual(new Set())
      if (full.hasWaited) seen[size === 1 ? "one" : "several"]++
    }),
    reaching(25, { one: 3, several: 6 }, () => seen),
  )
})

const READS: Array<Statement> = [["read", 0], ["read", 0], ["read", 1]]

it("orders only the replies to the concurrent reads of a process", async () => {
  const { executions, outcomes, verdict } = await search(6, [[READS], [READS]], true, { isConcurrent: true })
  expect([verdict, outcomes.size]).toEqual(["holds", 6 * 6])
  expect(executions).toBeLessThan(2 * outcomes.size)
})

it("estimates the executions that an incomplete search needs", async () => {
  const reportOf = async (...processes: Array<Array<Array<Statement>>>): Promise<string> =>
    (await search(9, processes, true, { isConcurrent: true, maxExecutions: 15 })).report
  expect(await reportOf([READS], [READS])).toContain(
    "A complete search needs roughly 30 executions; raise the limit to match, or race fewer requests.",
  )
  const long = Array.from({ length: 6 }, () => READS)
  expect(await reportOf(long, long)).toContain(
    "A complete search may need over a million executions; race fewer requests.",
  )
})
