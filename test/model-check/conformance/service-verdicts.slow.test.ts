import { randomInt } from "node:crypto"
import { readFileSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"
import { describe, expect, it } from "vitest"
import { checkBalancer, checkOutbox, checkSaga } from "../../../model-check/conformance/index.ts"
import { all } from "../../support/replay.ts"
import { balancers } from "./subjects/balancers.ts"
import { outboxes } from "./subjects/outboxes.ts"
import { backward, Log, sagas } from "./subjects/sagas.ts"

describe.each([...sagas, ...outboxes])("$name", ({ bugs, check, name }) => {
  it("passes", async () => {
    // With less, no execution of an outbox has a late message.
    const effort = outboxes.some((one) => one.name === name) ? 0.1 : 0.03
    expect((await check(undefined, { effort: all ? 3 : effort })).report).toMatch(/^\w+ passed/)
  })

  // The nightly run tests every bug; other runs test one per property.
  const sample = Object.entries(bugs).filter(([, of], index) => all || Object.values(bugs).indexOf(of) === index)
  it.each(sample)("if it %s, violates %s", async (bug, expected) => {
    const { property, replay, report } = await check(bug)
    expect(property).toBe(expected)
    // An execution that violates liveness is long, and slow to trace.
    if (/progress|noLostEvent/.test(expected) && !all) return
    expect((await check(bug, { replay: replay! })).report).toBe(report)
  })
})

const outbox = {
  relays: 1,
  store: () => ({}),
  service: () => () => {},
  relay: () => () => {},
  committed: () => [],
}
const saga = { store: () => ({}), orchestrator: () => ({ run() {} }) }

describe("the saga and outbox kits", () => {
  it("are incomplete if no order commits", async () => {
    const { report, verdict } = await checkOutbox(outbox, { effort: 0.01 })
    expect(verdict).toBe("incomplete")
    expect(report).toContain("in no execution did an order commit")
  })

  it("leave out outages and crashes on request", async () => {
    const without = ["lost", "crash", "late"] as const
    const { limits, verdict } = await backward.check("logs a step after it has run", { without, effort: 0.05 })
    expect(verdict).toBe("passed")
    expect(limits).toContainEqual(expect.stringContaining("One orchestrator runs at a time"))
  })

  it("wait for a worker that advances a saga every two minutes", async () => {
    const { verdict } = await checkSaga(
      {
        store: () => ({}),
        orchestrator: (_, steps) => {
          const work = async (id: string) => {
            for (const step of steps) {
              await sleep(120_000)
              if (await step.execute(id)) continue
              for (const other of steps.toReversed()) await sleep(120_000).then(() => other.compensate(id))
              return
            }
          }
          return { run: (id) => void work(id) }
        },
      },
      { without: ["lost", "crash", "late"], effort: 0.02 },
    )
    expect(verdict).toBe("passed")
  })

  it("wait for a slow consumer, and for the long lease of a relay that polls quickly", async () => {
    const { report } = await checkOutbox(
      {
        relays: 1,
        store: () => new Log<number | null>(),
        service: (db) => (order) => db.put(order, 0),
        relay: (db, publish) => async () => {
          for (;; await sleep(100)) {
            for (const [order, due] of await db.all()) {
              if (due === null || due > Date.now()) continue
              await db.put(order, Date.now() + 120_000)
              await publish(order)
              await db.put(order, null)
            }
          }
        },
        committed: async (db) => (await db.all()).map(([order]) => order),
        consumer: ({ apply, disk }) => async (order) => {
          await sleep(1_100)
          if (!disk.get(order)) apply(order)
          disk.set(order, true)
        },
      },
      { without: ["lost"], effort: 0.5 },
    )
    expect(report).toMatch(/^checkOutbox passed/)
  })

  it.each<[string, () => Promise<unknown>]>([
    ["a token that checkSaga printed", () => checkSaga(saga, { replay: "checkSaga/MQ/5:1" })],
    ["at least two different names", () => checkSaga({ ...saga, steps: ["a", "a"] })],
    ["is 'pay'; expected one of", () => checkSaga({ ...saga, pivot: "pay" })],
    ["true, false or nothing", () => checkSaga({ ...saga, orchestrator: () => ({ run: () => "done" as never }) })],
    ["a list of the orders", () => checkOutbox({ ...outbox, committed: () => ["left over"] })],
    ["must return a function", () => checkOutbox({ ...outbox, relay: () => undefined as never })],
    ["at least 1", () => checkOutbox({ ...outbox, relays: 0 })],
  ])("reject a mistake in the test: %s", async (message, check) => {
    await expect(check()).rejects.toThrow(message)
  })
})

describe("the balancer kit", () => {
  /** Adds a bias to the share of the first backend. */
  const biased = (bias: number, effort: number) =>
    checkBalancer(
      {
        policy: "random",
        create: (backends) => ({
          pick() {
            const share = 1 / backends.length + bias
            const index = randomInt(2 ** 32) / 2 ** 32 < share ? 0 : randomInt(1, backends.length)
            return backends[index].name
          },
        }),
      },
      { effort },
    )

  it("detects the bias that a passing result states, and not a quarter of it", async () => {
    const { detectableBias, report } = await biased(0, 0.1)
    expect(report).toContain(`is ${(100 * detectableBias!).toPrecision(2)} with the weights 1:1:1:1:1`)
    expect((await biased(detectableBias!, 0.1)).property).toBe("fairShare")
    expect((await biased(detectableBias! / 4, 0.1)).verdict).toBe("passed")
  })

  it("finds a byte's remainder that favours the heaviest backend", async () => {
    const { property } = await checkBalancer(
      {
        policy: "weightedRandom",
        create: (backends) => {
          const tickets = backends.toSorted((a, b) => b.weight - a.weight)
            .flatMap(({ name, weight }) => Array<string>(weight).fill(name))
          return { pick: () => tickets[randomInt(256) % tickets.length] }
        },
      },
      { effort: 0.3 },
    )
    expect(property).toBe("fairShare")
  })

  it("does not call setWeight for a flapping token once the weights are declared fixed", async () => {
    const create = (backends: Array<{ name: string; weight: number }>) => {
      const slots = backends.flatMap(({ name, weight }) => Array<string>(weight).fill(name))
      let next = 0
      return { pick: () => slots[next++ % slots.length], setWeight: () => {} }
    }
    const subject = { policy: "weightedRoundRobin", create } as const
    const { openFacts } = await checkBalancer(subject, { effort: 0.02 })
    const replay = openFacts![0].result.replay!.replace("//", "/flapping-a-1-1/")
    expect((await checkBalancer(subject, { effort: 0.02, replay })).property).toBe("onlyHealthy")
    expect((await checkBalancer({ ...subject, dynamicWeights: false }, { effort: 0.02, replay })).verdict).toBe(
      "passed",
    )
  })

  it("asks about a method with another meaning, and then says that no backend has changed", async () => {
    const create = (backends: Array<{ name: string; weight: number }>) => {
      const slots = backends.flatMap(({ name, weight }) => Array<string>(weight).fill(name))
      let next = 0
      const unrelated = (backend: URL) => expect.unreachable(backend.host)
      return { pick: () => slots[next++ % slots.length], setWeight: unrelated, release: unrelated }
    }
    const subject = { policy: "weightedRoundRobin", create } as const
    expect((await checkBalancer(subject, { effort: 0.02 })).report).toMatch(/incomplete[^]*add dynamicWeights: false/)
    const { limits } = await checkBalancer({ ...subject, dynamicWeights: false }, { effort: 0.02 })
    expect(limits?.join()).toMatch(/add dynamicWeights: true.*no method setHealth/)
    await expect(checkBalancer({ policy: "roundRobin", dynamicWeights: true, create }))
      .rejects.toThrow("needs a weighted policy")
  })

  it("finds starvation by frequent health checks, and replays it", async () => {
    const { check } = balancers.find(({ name }) => name === "earliest deadline first")!
    const bug = "postpones a backend on each health check"
    const { replay, report } = await check(bug, { effort: 0.05 })
    expect(report).toMatch(/fairShare is violated.*\nWorkload: all backends pass a health check/)
    expect((await check(bug, { replay: replay! })).report).toBe(report)
  })

  const stored = readFileSync("test/compatibility/0.7.0/balancer-tokens.jsonl", "utf8").trim().split("\n")
    .map((line): { family: string; bug: string; replay: string; message: string } => JSON.parse(line))
  it.each(stored)("replays a token of 0.7.0: $family $bug", async ({ bug, family, message, replay }) => {
    expect((await balancers.find(({ name }) => name === family)!.check(bug, { replay })).report).toContain(message)
  })
})
