import { afterAll, expect, it, onTestFinished, vi } from "vitest"
import { FRESH } from "../../../../model-check/engine/abi.ts"
import { openFolder } from "../../../../model-check/engine/checkpoint/checkpoint-folder.ts"
import { KNOWN } from "../../../../model-check/engine/state/visited-set.ts"
import { LevelBarrier } from "../../../../model-check/engine/threads/level-barrier.ts"
import { ParallelSearch } from "../../../../model-check/engine/threads/parallel-search.ts"
import { DecisionConflict, SharedDecisions } from "../../../../model-check/engine/threads/shared-decisions.ts"
import { createSharedMemory, tableBytes } from "../../../../model-check/engine/threads/shared-memory.ts"
import { SharedSet } from "../../../../model-check/engine/threads/shared-set.ts"
import { Threads } from "../../../../model-check/engine/threads/threads.ts"
import { identityOf } from "../../../../model-check/engine/transfer/identity.ts"
import { TwoPhase } from "../../../../spec/tla/index.ts"
import { scratchFolder } from "../../../support/scratch-folder.ts"
import { runToEnd, withFallback } from "./report-summary.ts"

const threads = new Threads(1)
afterAll(() => threads.end())

const sizes = { alone: 0, again: 0, page: 1, transferSize: 1, log2: 1, maxLog2: 12, transfer: 2 ** 16, rest: 0 }
const model = TwoPhase({ rms: 3 })
const source = { module: new URL("../../fixtures/large-model.ts", import.meta.url).href, model: model.name, given: 3 }

it("a worker declines if it loads a different model of the same name", async () => {
  const task = {
    source: { ...source, given: 4 },
    identity: identityOf(model, {}),
    options: {},
    shared: createSharedMemory(2, sizes),
  }
  threads.assign(task)
  const { reason } = await vi.waitUntil(() => threads.result(1), { timeout: 60_000 })
  expect(reason).toMatch(/^when the model is loaded again, the variable \S+ has changed$/)
})

it.each([
  { onlyIfFaster: false, expectedStates: undefined, isRecruited: true },
  { onlyIfFaster: true, expectedStates: undefined, isRecruited: false },
  { onlyIfFaster: true, expectedStates: 1e12, isRecruited: true },
  { onlyIfFaster: true, isResumed: true, isRecruited: true },
])("recruits a worker unless that cannot pay: %o", ({ expectedStates, isRecruited, isResumed, onlyIfFaster }) => {
  const idle = new Threads(1)
  vi.spyOn(idle, "start").mockReturnValue()
  vi.spyOn(idle, "result").mockReturnValue(undefined)
  // The decision must not depend on the speed of this machine.
  let now = 0
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now += 0.001)
  onTestFinished(() => clock.mockRestore())
  const help = vi.spyOn(idle, "assign").mockReturnValue()
  const options = expectedStates === undefined ? {} : { expectedStates }
  const small = { ...sizes, alone: 10, maxLog2: 16 }
  const root = isResumed && scratchFolder({})
  const searched = (limits: object) => {
    const parallel = { threads: idle, source, sizes: small, onlyIfFaster, ...root && { folder: openFolder(root, {}) } }
    const search = new ParallelSearch(TwoPhase({ rms: 5 }), { ...options, ...limits }, parallel)
    while (!search.run(0));
    search.end()
    return search
  }
  if (isResumed) searched({ maxStates: 100 })
  help.mockClear()
  const search = searched({})
  expect([search.report().distinct, help.mock.calls.length > 0]).toEqual([8_832, isRecruited])
})

it("repeats the search on one thread if a worker returns no results", () => {
  const result = threads.result.bind(threads)
  const silent = vi.spyOn(threads, "result").mockImplementation((thread) => {
    const response = result(thread)
    return response && { search: response.search }
  })
  const search = new ParallelSearch(model, {}, { threads, source, sizes })
  const report = runToEnd(withFallback(model, {}, search))
  expect(report).toMatchObject({ verdict: "holds", distinct: 288, generated: 1_146 })
  expect(() => search.run(0)).toThrow("a worker thread was lost")
  silent.mockRestore()
})

it("times out if a worker does not respond to a path request", async () => {
  const impatient = new Threads(1, 20)
  // The worker loads a different model, so it has no search and never responds.
  const other = { ...source, given: 4 }
  impatient.assign({
    source: other,
    identity: identityOf(model, {}),
    options: {},
    shared: createSharedMemory(2, sizes),
  })
  expect([impatient.path(1, 0), impatient.isLost(1)]).toEqual([undefined, true])
  await impatient.end()
})

it("repeats the search on one thread if a worker that holds part of a trace is lost", () => {
  const result = threads.result.bind(threads)
  const remote = {
    property: "consistent",
    depth: 2,
    parameters: {},
    path: { start: { thread: 1, state: 0 }, steps: [] },
  }
  vi.spyOn(threads, "result").mockImplementation((thread) => {
    const response = result(thread)
    return response?.partial === undefined
      ? response
      : { ...response, partial: { ...response.partial, found: [remote] } }
  })
  const path = vi.spyOn(threads, "path").mockReturnValue(undefined)
  const search = new ParallelSearch(model, {}, { threads, source, sizes })
  const report = runToEnd(withFallback(model, {}, search))
  expect(report).toMatchObject({ verdict: "holds", distinct: 288, generated: 1_146 })
  expect(path).toHaveBeenCalledOnce()
  vi.restoreAllMocks()
})

it("presizes the shared table from the expected number of states", () => {
  const capacityAfter = (count: number, expected: number) => {
    const shared = createSharedMemory(1, { ...sizes, log2: 6, maxLog2: 20 })
    const set = new SharedSet(shared, new LevelBarrier(shared, 0), expected)
    const lanes = Int32Array.from({ length: count }, (_, index) => Math.imul(index + 1, 0x9e3779b1))
    const found = new Int32Array(1)
    const answers = () =>
      new Set(Array.from(lanes, (lane) => {
        set.insert({ count: 1, lo: Int32Array.of(lane), hi: Int32Array.of(lane), found })
        return found[0]
      }))
    expect([answers(), answers()]).toEqual([new Set([FRESH]), new Set([KNOWN])])
    return tableBytes(shared) / 8
  }
  expect([capacityAfter(200, 0), capacityAfter(200, 1e9)]).toEqual([1_024, 1_024])
  expect([capacityAfter(200, 10_000), capacityAfter(10_000, 10_000)]).toEqual([16_384, 16_384])
})

it("shares the first thread's decision on whether a list of names is a set", () => {
  const words = new Int32Array(new SharedArrayBuffer(8))
  const [one, other] = [new SharedDecisions(words), new SharedDecisions(words)]
  one.set("voters", true)
  other.set("queue", false)
  expect(() => other.set("voters", false)).toThrow(DecisionConflict)
  expect(() => other.set("no room", false)).toThrow(DecisionConflict)
  expect([one.get("queue"), other.get("voters"), other.get("unseen")]).toEqual([false, true, undefined])
})
