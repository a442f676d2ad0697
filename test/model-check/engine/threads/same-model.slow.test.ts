import { afterAll, describe, expect, it, vi } from "vitest"
import { ParallelSearch } from "../../../../model-check/engine/threads/parallel-search.ts"
import { Threads } from "../../../../model-check/engine/threads/threads.ts"
import { load } from "../../fixtures/closed-over.ts"
import { touchstone } from "../../touchstone.ts"
import { runnersInMemory, searchAsRunner } from "../cluster/runners-in-memory.ts"
import { runToEnd } from "./report-summary.ts"

const threads = new Threads(1)
afterAll(() => threads.end())

const sizes = { alone: 1, again: Infinity, page: 1, transferSize: 1, log2: 4, maxLog2: 12, transfer: 2 ** 16, rest: 0 }

/** Searches with a worker that loads a fixture, after waiting for it to arrive or decline. */
const searchWithWorker = async (fixture: string, given?: unknown) => {
  const module = new URL(`../../fixtures/${fixture}.ts`, import.meta.url).href
  const help = vi.spyOn(threads, "assign")
  const search = new ParallelSearch(load(), {}, { threads, source: { module, model: "count", given }, sizes })
  while (help.mock.calls.length === 0) search.run(0)
  const { words } = help.mock.calls[0][0].shared
  let result: ReturnType<Threads["result"]>
  await vi.waitUntil(() => (result = threads.result(1)) ?? words.at(-1) !== 0, { timeout: 300_000 })
  if (result !== undefined) vi.spyOn(threads, "result").mockReturnValue(result)
  const { remarks, verdict } = runToEnd(search)
  vi.restoreAllMocks()
  return { remarks, verdict, threads: search.threads }
}

const OTHERS = [
  [{ unlucky: 1 }, "the behaviour of the model's functions"],
  [{ most: 5 }, "the behaviour of the model's functions"],
  [{ first: 1 }, "the set of initial states"],
] as const

describe("a worker thread", () => {
  it("joins if it loads the same model", async () => {
    expect(await searchWithWorker("closed-over")).toEqual({ verdict: "violated", threads: 2 })
  })

  it.each(OTHERS)("does not join if its functions close over %j", async (given, what) => {
    const remark = `the search ran on a single thread: when the model is loaded again, ${what} has changed`
    expect(await searchWithWorker("closed-over", given)).toEqual({ verdict: "violated", threads: 1, remarks: [remark] })
  })

  it("does not join if loading draws a random number", async () => {
    expect(await searchWithWorker("by-chance")).toEqual({
      verdict: "violated",
      threads: 1,
      remarks: [expect.stringContaining("loading the model calls crypto.randomInt() in by-chance.ts:9")],
    })
  })
})

describe("a cluster", () => {
  it.each([OTHERS[0], OTHERS[2]])("rejects a runner whose functions close over %j", async (given, what) => {
    const [first, second] = runnersInMemory(2)
    const [error] = await Promise.all([searchAsRunner(load(), {}, first), searchAsRunner(load(given), {}, second)])
    expect(String(error)).toContain(`r2 is running a different search: ${what} differs`)
  })

  it("rejects a file that draws a random number, before it listens", async () => {
    const runners = ["--runners", "127.0.0.1:1,127.0.0.1:2", "--as", "127.0.0.1:1"]
    expect(await touchstone("cluster", "./test/model-check/fixtures/by-chance.ts", ...runners)).toMatchObject({
      status: 2,
      stderr: expect.stringContaining("calls crypto.randomInt() in by-chance.ts:9, so runners could load different"),
    })
  })
})
