/**
 * A limit of the simulation that can hide a bug appears in the result. Each scenario here has such a bug, or could have.
 *
 * @module
 */
import { Effect, Scheduler } from "effect"
import { once } from "node:events"
import { mkdir } from "node:fs/promises"
import { createServer, get, request } from "node:http"
import { setTimeout as sleep } from "node:timers/promises"
import { promisify } from "node:util"
import { afterAll, describe, expect, it } from "vitest"
import {
  type Scenario,
  simulate,
  simulationLayer,
  type SimulationOptions,
  type World,
} from "../../../../model-check/simulation/index.ts"
import { slow } from "../../../support/slow.ts"
import { bodyOf, listening } from "../loopback.ts"

const real = await listening()
const { origin } = real
afterAll(() => real[Symbol.asyncDispose]())

const savedSleep = promisify(setTimeout)
const touchDisk = async (): Promise<void> => void await mkdir(import.meta.dirname, { recursive: true })
const useChannel = (): Promise<unknown> => {
  const { port1 } = new MessageChannel()
  port1.close()
  return once(port1, "close")
}

const assumptionsOf = async (scenario: Scenario, options?: SimulationOptions): Promise<string> => {
  const { assumptions = [], verdict } = await simulate(scenario, options)
  expect(verdict).toBe("holds")
  return assumptions.join("\n")
}

it.each<[string, () => Promise<unknown>]>([
  ["does real I/O (MessageChannel or BroadcastChannel)", useChannel],
  ["starts a real timer", () => savedSleep(1)],
])("warns of a handler that %s, which hides its race", async (what, wait) => {
  const { verdict, warnings } = await simulate((world) => {
    let charges = 0
    world.fetch(async () => Response.json(charges > 0 || await wait().then(() => ++charges)), { origin, name: "shop" })
    for (const name of "ab") world.process(name, () => fetch(origin))
    return () => charges === 1
  })
  expect(verdict).toBe("holds")
  expect(warnings).toEqual([{
    kind: "realIo",
    target: "shop",
    message: expect.stringContaining(`shop ${what} at test`),
  }])
})

describe("a lease that outlasts every delay", () => {
  const LEASE = 86_400_000

  it.each<[string, (world: World) => () => number]>([
    ["was granted in the setup", () => ((start) => () => Date.now() - start)(Date.now())],
    ["is measured with world.now", (world) => ((start) => () => world.now - start)(world.now)],
  ])("is named if it %s", async (_, startClock) => {
    const scenario: Scenario = (world) => {
      const elapsed = startClock(world)
      const ping = world.remote("db", async () => {})
      world.process("a", () => ping().then(() => elapsed() < LEASE || world.fail("lease", "it has expired")))
    }
    expect(await assumptionsOf(scenario, { faults: { late: 1 } })).toContain("limited to 60,000 ms")
    expect((await simulate(scenario, { faults: { late: 1, maxDelay: LEASE } })).verdict).toBe("violated")
  })

  it("is not assumed for a note that reads the clock, so the reported execution is repeatable", async () => {
    const { verdict } = await simulate((world) => {
      const ping = world.remote("db", async () => {})
      world.process("a", () => (world.note(() => new Date().toISOString()), ping()))
      return () => world.now === 0
    }, { faults: { late: 1 } })
    expect(verdict).toBe("violated")
  })
})

describe("a real server behind world.remote", () => {
  const calling = (target: () => Promise<void>, delay?: number): Scenario => (world) => {
    const db = world.remote("db", target)
    world.process("a", () => db().then(() => delay === undefined ? undefined : sleep(delay), () => {}))
  }

  it.each<[string, number | undefined, SimulationOptions]>([
    ["keeps its own clock", 5, {}],
    ["does not close the real connection of db", undefined, { faults: { lost: 1 } }],
    ["does not close the real connection of db", undefined, { faults: { crash: 1 } }],
  ])("is named where it differs from a fake: %s", async (text, delay, options) => {
    expect(await assumptionsOf(calling(touchDisk, delay), options)).toContain(text)
    expect(await assumptionsOf(calling(async () => {}, delay), options)).toBe("")
  })
})

slow("names an instance that a fake gives to two processes, which hides their lost update", async () => {
  class Account {
    balance = 100
    withdraw(): void {
      this.balance -= 10
    }
  }
  const withdrawals = (copy: (account: Account) => Account): Scenario => (world) => {
    let stored = new Account()
    const db = world.remote("db", {
      load: async () => copy(stored),
      save: async (next: Account) => void (stored = next),
    })
    for (const name of "ab") {
      world.process(name, () => db.load().then((account) => (account.withdraw(), db.save(account))))
    }
    return () => stored.balance === 80
  }
  expect(await assumptionsOf(withdrawals((account) => account))).toContain("db gives the same Account to several")
  expect((await simulate(withdrawals((account) => Object.assign(new Account(), account)))).verdict).toBe("violated")
})

it("names fibers that have a scheduler of their own", async () => {
  const running = (provide: (effect: Effect.Effect<void>) => Effect.Effect<void>): Scenario => (world) =>
    world.process("a", () => Effect.runPromise(provide(Effect.sleep(1))))
  const own = running(Effect.provideService(Scheduler.Scheduler, new Scheduler.MixedScheduler()))
  expect(await assumptionsOf(own)).toMatch(/^The fibers of a .* simulationLayer/)
  expect(await assumptionsOf(running((effect) => effect))).toBe("")
  expect(await assumptionsOf(running(Effect.provide(simulationLayer)))).toBe("")
})

it.each([["text", true], ["", false]])("names a body %j that reaches node:http whole: %s", async (body, isNamed) => {
  const assumptions = await assumptionsOf((world) => {
    world.fetch(() => new Response(body), { origin })
    for (const name of "ab") world.process(name, () => bodyOf(get(origin)))
  })
  expect(assumptions.includes("arrives with its headers")).toBe(isNamed)
})

it.each([true, false])("names requestTimeout if a server waits for a body: %s", async (isSlow) => {
  const assumptions = await assumptionsOf((world) => {
    world.fetch(createServer((incoming, response) => incoming.resume().on("end", () => response.end())), { origin })
    world.process("a", async () => {
      const outgoing = request(origin, { method: "PUT" })
      outgoing.write("a")
      if (isSlow) await sleep(5)
      await bodyOf(outgoing.end())
    })
  })
  expect(assumptions.includes("requestTimeout")).toBe(isSlow)
})

it.each([1, 2])("names the lack of keep-alive if a server receives several requests: %i", async (requests) => {
  const assumptions = await assumptionsOf((world) => {
    world.fetch(createServer((_, response) => response.end()), { origin })
    world.process("a", async () => {
      for (let sent = 0; sent < requests; sent++) await fetch(origin)
    })
  })
  expect(assumptions.includes("without keep-alive")).toBe(requests > 1)
})

it.each<[SimulationOptions, boolean]>([
  [{}, false],
  [{ isolated: true }, true],
  [{ faults: { crash: 1 } }, true],
])("names the premise of a stateless handler if the search relies on it: %j", async (options, isNamed) => {
  const assumptions = await assumptionsOf((world) => {
    world.fetch(() => new Response(), { origin, stateless: true })
    world.process("a", () => fetch(origin))
  }, options)
  expect(assumptions.includes("as { stateless: true } declares")).toBe(isNamed)
})

it("names the limit of a delay if the final check has a deadline", async () => {
  const scenario: Scenario = (world) => {
    world.process("a", world.remote("db", async () => {}))
    return () => world.now < 90_000
  }
  expect(await assumptionsOf(scenario, { faults: { late: 1 } })).toContain("limited to 60,000 ms")
})

it("names a handler's real I/O if that makes an execution unrepeatable", async () => {
  let isConnected = false
  const connect = async (): Promise<unknown> =>
    isConnected || (isConnected = true, touchDisk().then(() => void sleep(1)))
  await expect(simulate((world) => {
    world.fetch(async () => (await connect(), new Response()), { origin, name: "shop" })
    for (const name of "ab") world.process(name, () => fetch(origin))
  })).rejects.toMatchObject({ reason: "unrepeatable", message: expect.stringContaining("shop does real I/O") })
})

describe("a clock that was saved before the simulation", () => {
  const waiting = (milliseconds: number, now: () => number): Scenario => (world) =>
    world.process("a", async () => {
      const start = now()
      if (milliseconds > 0) await sleep(milliseconds)
      if (now() - start >= 3_600_000) world.fail("lease", "it has expired")
    })
  const { hrtime } = process
  const { bigint } = hrtime

  it.each([
    ["Date.now", Date.now],
    ["performance.now", performance.now.bind(performance)],
    ["process.hrtime", () => hrtime()[0] * 1_000],
    ["process.hrtime.bigint", () => Number(bigint()) / 1e6],
  ])("is virtual: %s", async (_, now) => {
    expect(await simulate(waiting(7_200_000, now))).toMatchObject({ verdict: "violated" })
  })

  it("is named if it may have been saved before the import", async () => {
    const unseen = (): number => 0
    expect((await simulate(waiting(7_200_000, unseen))).report).toMatch(/^holds[^]*If a module saves Date.now/)
    expect((await simulate(waiting(60_000, Date.now))).report).not.toContain("Date.now")
    expect((await simulate(waiting(0, unseen))).limits?.join()).not.toContain("Date.now")
  })
})

it("does not suggest isolated for a scenario that would reject it", async () => {
  const reportOf = async (prepare: (world: World) => void): Promise<string> => {
    const { report } = await simulate((world) => {
      const ping = world.remote("db", async () => {})
      for (const name of "ab") world.process(name, () => ping())
      prepare(world)
    }, { maxExecutions: 2 })
    return report
  }
  expect(await reportOf(() => {})).toContain("{ isolated: true }")
  expect(await reportOf((world) => world.invariant("fine", () => true))).not.toContain("{ isolated: true }")
})
