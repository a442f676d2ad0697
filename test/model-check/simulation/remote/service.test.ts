import { setTimeout as sleep } from "node:timers/promises"
import { describe, expect, it } from "vitest"
import { type FetchOptions, type Scenario, simulate, type World } from "../../../../model-check/simulation/index.ts"
import { slow, slowRows } from "../../../support/slow.ts"
import { logsOf } from "../outcomes.ts"

const SHOP = "http://shop.test"
const ok = (): Response => new Response()
const retrying = (): Promise<unknown> => fetch(SHOP).catch(() => fetch(SHOP))

const webhook = (options?: FetchOptions): Scenario => (world) => {
  const state = { isMarked: false, isCredited: false }
  const db = world.remote("db", {
    mark: async () => !state.isMarked && (state.isMarked = true),
    credit: async () => state.isCredited = true,
  })
  world.fetch(async () => Response.json(await db.mark() && await db.credit()), options)
  world.process("sender", retrying, { reliable: true })
  return () => state.isCredited
}

describe.each([{}, { stateless: true }])("a handler with the options %j", (options) => {
  it.each([false, true])("crashes between two calls (isolated: %s)", async (isolated) => {
    const found = await simulate(webhook(options), { faults: { crash: 1 }, isolated })
    expect(found.report).toMatch(/^violated[^]*FAULT http.* crashes[^]*db.mark: false/)
    expect((await simulate(webhook(options), { replay: found.replay! })).schedule).toEqual(found.schedule)
  })

  it("is spared if it is reliable, and the result says that nothing crashed", async () => {
    expect(await simulate(webhook({ ...options, reliable: true }), { faults: { crash: 1 } })).toMatchObject({
      report: expect.stringMatching(/^incomplete: no violation in 1 execution, but .*faults.crash/),
      warnings: [{ kind: "unusedBudget", target: "crash" }],
    })
  })

  it("loses its timers in a crash", async () => {
    const logs = await logsOf({ crash: 1 }, (world, log) => {
      world.fetch(() => (setTimeout(log, 5, "job"), ok()), "stateless" in options ? options : { restart() {} })
      world.process("a", () => fetch(SHOP).then(() => log("accepted"), () => log("failed")), { reliable: true })
    })
    expect(logs).toEqual(["accepted", "accepted job", "failed"])
  })

  it("pauses until its lease has expired", async () => {
    const logs = await logsOf({ pause: 1 }, (world, log) => {
      const lease = world.remote("db", async () => world.now + 1_000)
      world.fetch(async () => (log(await lease() > world.now), ok()), options)
      world.process("a", () => fetch(SHOP), { reliable: true })
    })
    expect(logs).toEqual(["false", "true"])
  })

  it("keeps running after its connection breaks, and sees the abort", async () => {
    const logs = await logsOf({ lost: 1 }, (world, log) => {
      world.fetch(({ signal }) => sleep(5).then(() => log(signal.aborted)).then(ok), options)
      world.process("a", () => fetch(SHOP).catch(() => log(`failed@${world.now}`)))
    })
    expect(logs).toContain("failed@0 true")
  })
})

slow("receives no request while it is paused, unless it is stateless", async () => {
  const overtakes = async (stateless: boolean): Promise<boolean> => {
    const { verdict } = await simulate((world) => {
      const order: Array<string> = []
      const note = world.remote("db", async (entry: string) => order.push(`${entry}@${world.now}`))
      world.fetch(
        ({ url }) => (url.endsWith("slow") ? sleep(1, "slow") : Promise.resolve("fast")).then(note).then(ok),
        {
          stateless,
        },
      )
      world.process("a", () => fetch(`${SHOP}/slow`), { reliable: true })
      world.process("b", () => sleep(2).then(() => fetch(SHOP)), { reliable: true })
      return () => order.join() !== "fast@2,slow@60001"
    }, { faults: { pause: 1 } })
    return verdict === "violated"
  }
  expect([await overtakes(false), await overtakes(true)]).toEqual([false, true])
})

describe("the memory of a handler", () => {
  const deduplicating = (restarts: boolean): Scenario => (world) => {
    let charges = 0
    const create = () => {
      let isPaid = false
      return () => (charges += Number(!isPaid), isPaid = true, ok())
    }
    world.fetch(create(), restarts ? { restart: create } : {})
    world.process("a", retrying, { reliable: true })
    return () => charges === 1
  }

  it("is reset by restart, also between a response and its retry", async () => {
    expect((await simulate(deduplicating(true), { faults: { crash: 1 } })).report)
      .toMatch(/^violated[^]*FAULT http crashes[^]*FAULT never sent: a ← http/)
  })

  it("would survive otherwise, so the result asks for restart", async () => {
    expect(await simulate(deduplicating(false), { faults: { crash: 1 } }))
      .toMatchObject({ verdict: "incomplete", reason: expect.stringContaining("{ restart: createApp }") })
  })

  it("is not blamed for a mutex that survives a crash", async () => {
    const serialised = (restarts: boolean): Scenario => (world) => {
      const save = world.remote("db", async () => {})
      let queue = Promise.resolve()
      const restart = (): void => void (queue = Promise.resolve())
      world.fetch(() => (queue = queue.then(() => save())).then(ok), restarts ? { restart } : {})
      world.process("a", retrying, { reliable: true })
    }
    expect(await simulate(serialised(false), { faults: { crash: 1 } }))
      .toMatchObject({ verdict: "incomplete", reason: expect.stringMatching(/^http kept its memory .* restart/) })
    expect((await simulate(serialised(true), { faults: { crash: 1 } })).verdict).toBe("holds")
  })

  it("does not excuse a lock that a crash leaves in a remote", async () => {
    const { violation } = await simulate((world) => {
      let isLocked = false
      const db = world.remote("db", {
        lock: async () => isLocked ? new Promise(() => {}) : isLocked = true,
        unlock: async () => isLocked = false,
      })
      world.fetch(() => db.lock().then(() => db.unlock()).then(ok))
      world.process("a", retrying, { reliable: true })
    }, { faults: { crash: 1 } })
    expect(violation?.kind).toBe("deadlock")
  })
})

describe("a stateless handler", () => {
  const counter = (options: FetchOptions | undefined, isAtomic = true): Scenario => (world) => {
    let count = 0
    const db = world.remote("db", async (next?: number) => next ? count = next : count, { ordered: false })
    const add = world.remote("db", async () => ++count, { ordered: false })
    const work = async (): Promise<Response> => {
      for (let call = 0; call < 4; call++) await (isAtomic ? add() : db(await db() + 1))
      return ok()
    }
    if (options !== undefined) world.fetch(work, options)
    for (const name of "ab") world.process(name, options === undefined ? work : () => fetch(SHOP))
    return () => count === 8
  }

  slow("needs as many executions as the same calls in processes", async () => {
    const { executions } = await simulate(counter(undefined), { isolated: true })
    expect(await simulate(counter({ stateless: true }), { isolated: true }))
      .toMatchObject({ verdict: "holds", executions })
  })

  it.each([false, ...slowRows([true])])(
    "is suggested if a search is cut short, and completes it (isolated: %s)",
    async (isolated) => {
      const maxExecutions = 100
      const hint =
        "If the requests of http share no memory, world.fetch(…, { stateless: true }) with { isolated: true }"
      expect((await simulate(counter({}), { isolated, maxExecutions })).report).toContain(hint)
      expect((await simulate(counter({ stateless: true }), { isolated: true, maxExecutions })).verdict).toBe("holds")
    },
  )

  it("is not suggested for a handler with restart, which would reject it", async () => {
    expect((await simulate(counter({ restart: () => {} }), { maxExecutions: 2 })).report)
      .toMatch(/^incomplete(?![^]*stateless)/)
  })

  it("still races through its remotes", async () => {
    expect((await simulate(counter({ stateless: true }, false), { isolated: true })).verdict).toBe("violated")
  })

  it("is rejected if one request wakes another", async () => {
    await expect(simulate((world) => {
      const tick = world.remote("db", async () => {})
      let queue = Promise.resolve()
      world.fetch(() => (queue = queue.then(() => tick()).then(() => tick())).then(ok), { stateless: true })
      for (const name of "ab") world.process(name, () => fetch(SHOP))
    }, { isolated: true })).rejects.toThrow("is woken through shared memory")
  })

  it("draws different random values for each request", async () => {
    const logs = await logsOf({}, (world, log) => {
      world.fetch(() => new Response(crypto.randomUUID()), { stateless: true })
      const id = async (): Promise<string> => (await fetch(SHOP)).text()
      world.process("a", async () => log(await id() === await id()))
    })
    expect(logs).toEqual(["false"])
  })
})

it.each<[string, (world: World) => unknown]>([
  ["restart has no effect on a stateless", (world) => world.fetch(ok, { stateless: true, restart: () => {} })],
  ["restart of fetch is true; it must be a function", (world) => world.fetch(ok, { restart: true as never })],
  ["the handler of world.fetch is 1", (world) => world.fetch(ok, { restart: () => 1 as never })],
  [
    "two handlers are named http",
    (world) => [world.fetch(ok), world.fetch(ok, { name: "http", origin: SHOP, reliable: true })],
  ],
])("rejects a mistake: %s", async (message, setUp) => {
  await expect(simulate((world) => {
    setUp(world)
    world.process("a", retrying, { reliable: true })
  }, { faults: { crash: 1 } })).rejects.toThrow(message)
})
