import { Chunk, Effect, Equal, Redacted } from "effect"
import assert from "node:assert"
import { describe, expect, it } from "vitest"
import {
  type Disk,
  type Scenario,
  simulate,
  type SimulationOptions,
  type World,
} from "../../../../model-check/simulation/index.ts"

const ignore = (): void => {}
const sleep = (milliseconds: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, milliseconds))

/** A writer runs `work` once. Whatever it has announced must be on its disk. */
const announcing = (work: (disk: Disk, announce: () => void, world: World) => unknown): Scenario => (world) => {
  let isAnnounced = false
  const listener = world.node("listener", () => ({ hear: () => isAnnounced = true }))
  const writer = world.node("writer", ({ disk }) => ({
    work: () => work(disk, () => void listener.remote.hear().catch(ignore), world),
    isLogged: () => disk.get("log") === true,
  }))
  world.process("test", () => writer.local.work().catch(ignore).then(() => sleep(200)), { reliable: true })
  world.invariant("logged", () => !isAnnounced || writer.instance?.isLogged() !== false)
}

describe.each<SimulationOptions>([
  { faults: { crash: 1 } },
  { faults: { crash: 1 }, search: "random", maxExecutions: 40 },
  { search: "swarm", profiles: [{ crash: 0.5 }], maxExecutions: 40 },
])("a crash within a step, under %o", (options) => {
  it("separates a send from a later write, and replays", async () => {
    const scenario = announcing((disk, announce) => (announce(), disk.set("log", true)))
    const { replay, report, schedule } = await simulate(scenario, options)
    expect(report).toMatch(/but not yet written 'log' .*node-crashes.test.ts:\d+[^]*logged is violated/)
    expect((await simulate(scenario, { ...options, replay: replay! })).schedule).toEqual(schedule)
  })

  it("leaves no trace of the code after the write", async () => {
    let unwound = 0
    const { violation } = await simulate(
      announcing((disk, announce, world) => {
        disk.set("log", true)
        announce()
        try {
          disk.set("sent", true)
        } catch (error) {
          unwound++
          world.fail("disk", "a write has failed")
          throw error
        }
        return assert(disk.get("sent"))
      }),
      options,
    )
    expect([violation, unwound > 0]).toEqual([undefined, true])
  })
})

describe("the result of a simulation of nodes", () => {
  it.each<[string, Parameters<typeof announcing>[0], Parameters<typeof announcing>[0]]>([
    ["durable when it returns", (disk) => disk.set("a", 1), ignore],
    ["between two disk writes", (disk) => (disk.set("a", 1), disk.set("b", 1)), (disk) => disk.set("a", 1)],
    ["share one clock", () => Date.now(), ignore],
  ])("names an assumption only where it applies: %s", async (text, applies, other) => {
    expect((await simulate(announcing(applies), { faults: { crash: 1 } })).report).toContain(text)
    expect((await simulate(announcing(other), { faults: { crash: 1 } })).report).not.toContain(text)
  })

  it("names the limits of a swarm search", async () => {
    const options = { search: "swarm", maxExecutions: 2 } as const
    const { report } = await simulate((world) => {
      const { remote } = world.node("n", () => ({ nap: () => Effect.sleep(1) }))
      world.process("client", () => remote.nap())
    }, options)
    expect(report).toMatch(/only into nodes[^]*switches fibers/)
    expect((await simulate(announcing(ignore), options)).report).not.toMatch(/only into nodes|switches fibers/)
  })

  it("warns of a method that fails on every member of a cluster", async () => {
    const { warnings = [] } = await simulate((world) => {
      const nodes = world.cluster<any>("n", 2, ({ id }) => ({
        lead: () => id === 0 || Promise.reject(new Error("follower")),
        log: () => Promise.reject(new TypeError("the entry is no string")),
      }))
      world.process("test", async () => {
        for (const { local } of nodes) await Promise.allSettled([local.lead(), local.log()])
      })
    })
    expect(warnings.filter(({ target }) => target).map(({ kind, target }) => `${kind} ${target}`))
      .toEqual(["alwaysFails n*.log", "programmingError n*.log"])
  })

  it("points to the callers of a function that sends", async () => {
    const { schedule } = await simulate((world) => {
      const { remote } = world.node("n", () => ({ receive: (type: string) => void type }))
      const send = (type: string): Promise<void> => remote.receive(type)
      world.process("test", async () => {
        await send("prepare")
        await send("accept")
      })
      return () => false
    })
    const [first, second] = schedule!.filter((line) => line.includes("→")).map((line) => Number(line.split(":").at(-1)))
    expect(second - first).toBe(1)
  })
})

it("a node receives a Chunk, a Redacted and a URL", async () => {
  const { verdict } = await simulate((world) => {
    const { remote } = world.node("n", () => ({ echo: (value: any) => value }))
    world.process("test", async () => {
      const chunk = Chunk.appendAll(Chunk.make(1), Chunk.make(2, 3))
      const echoed = await remote.echo({ chunk, secret: Redacted.make("key"), url: new URL("https://shop.test/a") })
      assert(Equal.equals(echoed.chunk, chunk))
      assert.deepEqual([Redacted.value(echoed.secret), echoed.url.host], ["key", "shop.test"])
    })
  })
  expect(verdict).toBe("holds")
})
