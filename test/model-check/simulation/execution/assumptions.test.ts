import { Effect } from "effect"
import { randomBytes } from "node:crypto"
import { mkdir, stat } from "node:fs/promises"
import { setImmediate as immediate, setTimeout as sleep } from "node:timers/promises"
import { describe, expect, it, vi } from "vitest"
import {
  assertSimulation,
  type RemoteOptions,
  type Scenario,
  simulate,
  simulationLayer,
  type SimulationOptions,
} from "../../../../model-check/simulation/index.ts"

type Call = () => Promise<unknown>

const nothing: Call = async () => {}
const readDisk: Call = () => stat(import.meta.filename).then(nothing)
const once = (call: Call): unknown => call()

const calling = (target: Call, bodies: Array<typeof once>, options?: RemoteOptions): Scenario => (world) => {
  const db = world.remote("db", target, options)
  bodies.forEach((body, index) => world.process(`p${index}`, () => body(db)))
}

describe("the report", () => {
  const twice = (call: Call): unknown => Promise.all([call(), call()])
  const later = (call: Call): unknown => sleep(0).then(() => call())
  const sleepers: Scenario = (world) => [1, 2].forEach((delay) => world.process(`p${delay}`, () => sleep(delay)))

  it.each<[string, Scenario, SimulationOptions?]>([
    ["{ ordered: false }", calling(nothing, [twice])],
    ["{ faults: { late: 1 } }", calling(nothing, [once, later])],
    ["{ faults: { late: 1 } }", calling(async () => Date.now(), [once])],
    ["as { isolated: true } declares", calling(nothing, [once, once]), { isolated: true }],
    ["ids of a few random bytes", calling(async () => randomBytes(2), [once])],
    ["{ faults: { late: 1 } }", calling(nothing, [(call) => Promise.race([call(), sleep(5)])])],
    ["{ faults: { pause: 1 } }", sleepers],
    ["A call of db is atomic", calling(() => readDisk().then(readDisk), [once, once])],
    ["db is PGlite", calling(Object.assign(async () => {}, { $client: { execProtocolRaw: nothing } }), [once])],
    ["cache is never called", (world) => (world.remote("cache", nothing), calling(nothing, [once])(world))],
  ])("names an assumption: %s", async (text, scenario, options) => {
    const naming = expect.stringContaining(text)
    expect(await simulate(scenario, options)).toMatchObject({ assumptions: [naming], report: naming })
  })

  it("names what a swarm search leaves out in a scenario without nodes", async () => {
    const { assumptions } = await simulate(calling(() => immediate(), [once]), { search: "swarm", maxExecutions: 1 })
    expect(assumptions).toEqual(
      ["faults only into nodes", "fibers of db are atomic"].map((text) => expect.stringContaining(text)),
    )
  })

  it.each<[string, Scenario, SimulationOptions?]>([
    ["unordered calls", calling(nothing, [twice], { ordered: false })],
    ["sequential calls", calling(nothing, [once, (call) => call().then(() => call())])],
    ["late messages", calling(nothing, [once, later]), { faults: { late: 1 } }],
    ["a sleep that races with nothing", calling(nothing, [later])],
    ["pauses", sleepers, { faults: { pause: 1 } }],
    ["one round trip", calling(readDisk, [once, once])],
  ])("names no assumption for %s", async (_, scenario, options) => {
    expect((await simulate(scenario, options)).report).toMatch(
      /^holds.*\nThe scenario has no final check.*(\nNo process has read.*)?$/,
    )
  })
})

describe("a scenario in which nothing interleaves", () => {
  it("is incomplete if it calls none of its remotes", async () => {
    await expect(assertSimulation(calling(nothing, [nothing, nothing]))).rejects
      .toThrow(/^incomplete.*no process ever called db. The code must use the client that world.remote returns.*$/)
  })

  it("passes with a warning if it has none, and its processes are synchronous", async () => {
    using warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {})
    await assertSimulation(calling(nothing, [once, once]))
    const { report, warnings } = await assertSimulation((world) =>
      ["a", "b"].forEach((name) => world.process(name, () => {}))
    )
    expect(report).toMatch(/^holds.*\nWarning: nothing interleaved.*world.remote/)
    expect(warn.mock.calls).toEqual([[warnings![0].message, "SimulationWarning"]])
  })
})

describe("the tasks of a remote", () => {
  const counter = (yields: Call): Scenario => (world) => {
    let count = 0
    void calling(async () => count = count + await yields().then(() => 1), [once, once])(world)
    return () => count === 2
  }

  it.each<[string, Call, SimulationOptions?]>([
    ["an immediate", () => immediate()],
    ["an immediate, under isolated", () => immediate(), { isolated: true }],
    ["an immediate, in a random search", () => immediate(), { search: "random" }],
    ["a fiber that yields", () => Effect.runPromise(Effect.yieldNow)],
    [
      "a preempted fiber",
      () => Effect.runPromise(Effect.provide(Effect.replicateEffect(Effect.void, 3), simulationLayer)),
    ],
    ["the thread pool", () => crypto.subtle.digest("SHA-1", Buffer.alloc(1))],
  ])("interleave in a fake: %s", async (_, yields, options) => {
    const found = await simulate(counter(yields), options)
    expect(found.verdict).toBe("violated")
    expect((await simulate(counter(yields), { replay: found.replay! })).schedule).toEqual(found.schedule)
  })

  it("stay part of the call in a real client", async () => {
    expect(await simulate(counter(() => immediate().then(readDisk)))).toMatchObject({
      verdict: "holds",
      executions: 20,
    })
  })

  it("do not stall a client that is real only in some schedules", async () => {
    const { verdict } = await simulate((world) => {
      let isWarm = false
      const db = world.remote("db", {
        warm: () => immediate().then(() => isWarm = true),
        get: async () => isWarm || readDisk(),
      })
      world.process("a", () => db.warm())
      world.process("b", () => db.get())
    }, { stallSeconds: 10 })
    expect(verdict).toBe("holds")
  })

  it("finish after an execution that ends early", async () => {
    let open = 0
    await simulate(calling(() => (open++, immediate().then(() => open--)), [once]), { maxSteps: 2 })
    expect(open).toBe(0)
  })
})

it.each(["fetch", "remote"] as const)(
  "names the real I/O behind world.%s that also awaits a scheduled call",
  async (kind) => {
    const scenario: Scenario = (world) => {
      const db = world.remote("db", nothing)
      const handler = (_request: unknown) =>
        Promise.all([mkdir(import.meta.dirname, { recursive: true }), db()]).then(() => new Response())
      const call = kind === "fetch" ? world.fetch(handler) : world.remote("http", handler)
      world.process("a", () => call("https://shop.example"))
    }
    await expect(simulate(scenario, { stallSeconds: kind === "fetch" ? Infinity : 0.05 })).rejects
      .toThrow(/^http does real I\/O .* at test.*assumptions.test.ts:\d+, and also calls db/)
  },
)

it.each<[string, RegExp, (wake: () => void) => unknown]>([
  ["never woken", /^violated.*\n.*a starts\ndeadlock\n {2}a waits at .*\nOnly unreferenced timers/, () => {}],
  ["woken by another", /^holds/, (wake) => setInterval(wake, 205).unref()],
  ["woken after maxSteps", /^incomplete/, (wake) => setTimeout(wake, 1e6).unref()],
])(
  "gives the right verdict for a process that has an unreferenced interval, and is %s",
  async (_, expected, prepare) => {
    const body = (): unknown => (setInterval(() => {}, 10).unref(), new Promise<void>(prepare))
    expect((await simulate((world) => world.process("a", body), { maxSteps: 100 })).report).toMatch(expected)
  },
)
