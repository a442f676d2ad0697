import { afterAll, expect, it, vi } from "vitest"
import { identityOf } from "../../../../model-check/engine/stores/identity.ts"
import { ParallelSearch } from "../../../../model-check/engine/stores/parallel-search.ts"
import { SharedDecisions, Undecidable } from "../../../../model-check/engine/stores/shared-decisions.ts"
import { share } from "../../../../model-check/engine/stores/shared-memory.ts"
import { Threads } from "../../../../model-check/engine/stores/threads.ts"
import { TwoPhase } from "../../../../spec/tla/index.ts"
import { ended } from "./said.ts"

const threads = new Threads(1)
afterAll(() => threads.end())

const sizes = { alone: 0, again: 0, page: 1, gift: 1, log2: 1, most: 12, parcel: 2 ** 16, rest: 0 }
const model = TwoPhase({ rms: 3 })
const source = { module: new URL("../../fixtures/large-model.ts", import.meta.url).href, model: model.name, given: 3 }

it("does not help where it has loaded another model of the same name", async () => {
  const task = {
    source: { ...source, given: 4 },
    identity: identityOf(model, {}),
    options: {},
    shared: share(2, sizes),
  }
  threads.help(task)
  const { reason } = await vi.waitUntil(() => threads.result(1), { timeout: 60_000 })
  expect(reason).toMatch(/^when the model is loaded again, the variable \S+ is not what it was$/)
})

it("searches alone where a helper has not said what it has found", () => {
  const result = threads.result.bind(threads)
  const silent = vi.spyOn(threads, "result").mockImplementation((thread) => {
    const said = result(thread)
    return said && { search: said.search }
  })
  const search = new ParallelSearch(model, {}, { threads, source, sizes })
  expect(ended(search)).toMatchObject({ verdict: "holds", distinct: 288, generated: 1_146 })
  expect(search.threads).toBe(1)
  silent.mockRestore()
})

it("decides about lists of names as the first thread has", () => {
  const words = new Int32Array(new SharedArrayBuffer(8))
  const [one, other] = [new SharedDecisions(words), new SharedDecisions(words)]
  one.set("voters", true)
  other.set("queue", false)
  expect(() => other.set("voters", false)).toThrow(Undecidable)
  expect(() => other.set("no room", false)).toThrow(Undecidable)
  expect([one.get("queue"), other.get("voters"), other.get("unseen")]).toEqual([false, true, undefined])
})
