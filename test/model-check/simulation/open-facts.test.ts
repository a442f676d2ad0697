import assert from "node:assert"
import { describe, expect, it } from "vitest"
import { type RemoteOptions, type Scenario, simulate } from "../../../model-check/simulation/index.ts"
import { slow } from "../../support/slow.ts"
import { lenientOutcome } from "./outcomes.ts"

interface Store {
  set(value: string): Promise<unknown>
  get(): Promise<string>
}

const withStore = (body: (store: Store) => Promise<unknown>, options?: RemoteOptions): Scenario => (world) => {
  let status = "new"
  const store = world.remote(
    "store",
    { set: async (value: string) => status = value, get: async () => status },
    options,
  )
  world.process("a", () => body(store))
}

const readsEarly = async (store: Store): Promise<void> => {
  const [, status] = await Promise.all([store.set("paid"), store.get()])
  assert.equal(status, "paid")
}

describe("a program that relies on the order of concurrent calls", () => {
  it.each([{}, { isolated: true }, { search: "random", maxExecutions: 20 }] as const)(
    "is asked about that order, and shown the counterexample: %j",
    async (options) => {
      expect(await lenientOutcome(withStore(readsEarly), options))
        .toMatch(/^incomplete: .* a call of store can overtake .*ordered: false.*ordered: true[^]*store.get: 'new'/)
    },
  )

  it.each([[true, "holds"], [false, "violated"]])("gets a verdict with ordered: %s", async (ordered, verdict) => {
    expect(await simulate(withStore(readsEarly, { ordered }))).toMatchObject({ verdict })
  })

  it("is asked too if a late write can arrive after the next one", async () => {
    const overwrites = async (store: Store): Promise<void> => {
      await Promise.race([store.set("pending"), new Promise((resolve) => setTimeout(resolve, 100))])
      await store.set("paid")
      await new Promise((resolve) => setTimeout(resolve, 120_000))
      assert.equal(await store.get(), "paid")
    }
    expect(await lenientOutcome(withStore(overwrites), { faults: { late: 1 } })).toContain("can overtake")
  })

  it("is asked too if the failure cannot be repeated", async () => {
    let hasFailed = false
    const failsOnce = (store: Store): Promise<unknown> =>
      readsEarly(store).catch((error) => hasFailed ? undefined : (hasFailed = true, Promise.reject(error)))
    expect(await lenientOutcome(withStore(failsOnce))).toMatch(/can overtake[^]*AssertionError/)
  })
})

it("warns if the search with the strict value ends with an error", async () => {
  const { verdict, warnings } = await simulate((world) => {
    let isSeen = true
    world.teardown(() => assert(isSeen, "nothing to clean up"))
    return withStore(async (store) => isSeen = (await Promise.all([store.set("paid"), store.get()]))[1] === "paid")(
      world,
    )
  })
  const message = "The search with { ordered: false } for store has ended with an error: nothing to clean up"
  expect({ verdict, warnings }).toEqual({ verdict: "holds", warnings: [{ kind: "unfinishedSearch", message }] })
})

it("needs no declaration for concurrent calls that commute", async () => {
  expect(await simulate(withStore((store) => Promise.all([store.get(), store.get()])))).toMatchObject({
    verdict: "holds",
  })
})

it("searches again only if calls are concurrent and their order is open", async () => {
  const extraRuns = async (body: (store: Store) => Promise<unknown>, options?: RemoteOptions): Promise<number> => {
    let runs = 0
    const { executions } = await simulate((world) => (runs++, withStore(body, options)(world)))
    return runs - executions
  }
  const concurrent = (store: Store): Promise<unknown> => Promise.all([store.get(), store.get()])
  const sequential = await extraRuns((store) => store.get().then(() => store.get()))
  expect(await extraRuns(concurrent, { ordered: true })).toBe(sequential)
  expect(await extraRuns(concurrent)).toBeGreaterThan(sequential)
})

slow(
  "reports a violation, and no question, if the strict search finds a bug that the lenient value has too",
  async () => {
    const scenario: Scenario = (world) => {
      const log: Array<string> = []
      const db = world.remote("db", { add: async (name: string) => void log.push(name) })
      world.process("a", () => Promise.all([db.add("a"), db.add("a")]))
      for (const name of "bc") world.process(name, () => db.add(name))
      return () => expect(log.join("")).not.toBe("caab")
    }
    // With some of these seeds, only the strict search reaches that order.
    for (let seed = 1; seed <= 12; seed++) {
      const { replay, report, verdict } = await simulate(scenario, { search: "random", seed, maxExecutions: 6 })
      expect(report).not.toContain("depends on")
      if (verdict !== "violated") continue
      expect((await simulate(scenario, { replay: replay! })).verdict).toBe("violated")
    }
  },
)
