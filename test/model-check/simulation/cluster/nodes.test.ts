import { Effect } from "effect"
import assert from "node:assert"
import timers from "node:timers/promises"
import { describe, expect, expectTypeOf, it } from "vitest"
import {
  type Disk,
  type FaultBudgets,
  type Peer,
  type Scenario,
  simulate,
  type SimulationOptions,
  type World,
} from "../../../../model-check/simulation/index.ts"

const sleep = (milliseconds: number): Promise<void> => timers.setTimeout(milliseconds)

class Counter {
  inMemory = 0
  readonly #disk: Disk

  constructor({ disk }: { readonly disk: Disk }) {
    this.#disk = disk
  }

  get onDisk(): number {
    return this.#disk.get("count") ?? 0
  }

  add(): void {
    this.inMemory++
    this.#disk.set("count", this.onDisk + 1)
  }
}

const ending = (call: Promise<unknown>): Promise<string> => call.then(() => "ok", ({ code }) => code)

/** How one call ends, and then the counts in memory and on disk. */
const outcomesOf = async (options: SimulationOptions): Promise<ReadonlyArray<string>> => {
  const outcomes = new Set<string>()
  const { verdict } = await simulate((world) => {
    const node = world.node("counter", (context) => new Counter(context))
    let reply: string | undefined
    world.process("client", async () => reply = await ending(node.remote.add()))
    return () => reply && outcomes.add(`${reply} ${node.instance!.inMemory} ${node.instance!.onDisk}`)
  }, options)
  expect(verdict).toBe(options.search ? "incomplete" : "holds")
  return [...outcomes].toSorted()
}

/** Runs a driver, whose assertions must hold in every schedule. */
const drive = async (setup: (world: World) => () => unknown): Promise<void> =>
  expect((await simulate((world) => world.process("test", setup(world)))).report).toMatch(/^holds/)

describe("a call of a node", () => {
  it.each<[FaultBudgets, Array<string>]>([
    [{}, ["ok 1 1"]],
    [{ lost: 1 }, ["ECONNRESET 0 0", "ECONNRESET 1 1", "ok 1 1"]],
    [{ duplicate: 2 }, ["ok 1 1", "ok 2 2", "ok 3 3"]],
    [{ crash: 1 }, ["ECONNRESET 0 0", "ECONNRESET 0 1", "ok 0 1", "ok 1 1"]],
    [{ pause: 1, late: 1 }, ["ok 1 1"]],
  ])("has exactly the outcomes of the budgets %o", async (faults, expected) => {
    expect(await outcomesOf({ faults })).toEqual(expected)
  })

  it.each([
    [{ lost: 0.4 }, ["ECONNRESET 0 0", "ECONNRESET 1 1", "ok 1 1"]],
    [{ duplicate: 0.5 }, ["ok 1 1", "ok 2 2"]],
    [{ crash: 0.5 }, ["ok 0 1", "ok 1 1"]],
  ])("has the outcomes of the profile %o", async (profile, expected) => {
    expect(await outcomesOf({ search: "swarm", profiles: [profile], maxExecutions: 30 })).toEqual(expected)
  })

  it.each<SimulationOptions>([
    { faults: { lost: 1, late: 1 } },
    { faults: { duplicate: 1 } },
    { faults: { duplicate: 1 }, search: "random" },
    { search: "swarm", profiles: [{ lost: 0.5, late: 0.5 }] },
  ])("may take effect after it has ended, and that replays: %o", async (options) => {
    const scenario: Scenario = (world) => {
      let hasEnded = false
      const node = world.node("n", () => ({ work: () => assert(!hasEnded, "too late") }))
      world.process("client", () => ending(node.remote.work()).then(() => hasEnded = true))
    }
    const { replay, report, schedule } = await simulate(scenario, options)
    expect(report).toMatch(/FAULT (late|duplicate): client → n.work\(\) .*nodes.test.ts:\d+\n.*too late/)
    expect((await simulate(scenario, { ...options, replay: replay! })).schedule).toEqual(schedule)
  })

  it("runs an Effect, and is typed by its success", () =>
    drive((world) => {
      const { remote } = world.node("n", () => ({ size: 1, twice: (n: number) => Effect.as(Effect.sleep(5), 2 * n) }))
      expectTypeOf(remote).toEqualTypeOf<{ readonly twice: (n: number) => Promise<number> }>()
      return async () => assert.deepEqual([await remote.twice(2), world.now], [4, 5])
    }))

  it("shares no data with its caller or its disk", () =>
    drive((world) => {
      class Box {
        items = new Map([["a", new Set([Buffer.of(1)])]])
        spoil(): void {
          for (const bytes of this.items.get("a")!) bytes.fill(0)
        }
      }
      const { remote } = world.node("n", ({ disk }) => ({
        keep(box: Box): Box {
          disk.set("box", box)
          box.spoil()
          disk.get<Box>("box")!.spoil()
          return disk.get("box")!
        },
      }))
      const sent = new Box()
      return async () => assert.deepStrictEqual([await remote.keep(sent), sent], [new Box(), new Box()])
    }))
})

describe("a cluster", () => {
  interface Member {
    ping(): void
    reaches(): Promise<string>
  }
  const member = ({ peers }: { readonly peers: Array<Peer<Member>> }): Member => ({
    ping: () => {},
    async reaches() {
      let reached = ""
      for (const [id, peer] of peers.entries()) if (await ending(peer.ping()) === "ok") reached += id
      return reached
    },
  })

  it("is partitioned completely or in part, and heals", () =>
    drive((world) => {
      const nodes = world.cluster("n", 3, member)
      const links = (): Promise<Array<string>> => Array.fromAsync(nodes, ({ local }) => local.reaches())
      return async () => {
        world.partition([nodes[0]])
        assert.deepEqual(await links(), ["0", "12", "12"])
        world.partition([nodes[0]], [nodes[2]])
        assert.deepEqual(await links(), ["01", "012", "12"])
        world.heal()
        assert.deepEqual(await links(), ["012", "012", "012"])
      }
    }))

  it("delivers the messages of a stalling partition when it heals", async () => {
    const outcomes = new Set<string>()
    await simulate((world) => {
      const [first] = world.cluster("n", 2, member)
      world.partition([first])
      setTimeout(world.heal, 100)
      world.process("test", async () => outcomes.add(`${await first.local.reaches()} ${world.now > 100}`))
    }, { search: "swarm", profiles: [{ stallingPartition: 0.5 }], maxExecutions: 15 })
    expect(outcomes).toEqual(new Set(["0 false", "01 true"]))
  })

  it.each<SimulationOptions>([{ faults: { pause: 1 } }, { search: "swarm", profiles: [{ pause: 0.5 }] }])(
    "lets a request wait for a paused node: %o",
    async (options) => {
      const { report } = await simulate((world) => {
        const { remote } = world.node("n", () => ({ ping: () => assert(world.now < 20, "overdue") }))
        world.process("test", () => remote.ping().then(remote.ping), { reliable: true })
      }, options)
      expect(report).toMatch(/FAULT n pauses[^]*n resumes\n.*n handles ping\n.*overdue/)
    },
  )

  it("ends the timers and calls of a crashed node, which stays down until it is restarted", () =>
    drive((world) => {
      let ticks = 0
      const node = world.node("n", () => (setInterval(() => ticks++, 10), { nap: () => sleep(99) }))
      return async () => {
        const call = ending(node.remote.nap())
        await sleep(15)
        node.crash()
        world.endFaults()
        await sleep(100)
        assert.deepEqual([await call, ticks, node.instance], ["ECONNRESET", 1, undefined])
        node.restart()
        await sleep(15)
        assert.equal(ticks, 2)
      }
    }))

  it("shrinks a violation to the fault that it needs, and folds the heartbeats", async () => {
    const { diagram, report, schedule } = await simulate((world) => {
      const node = world.node("counter", (context) => new Counter(context))
      world.node("heart", () => (setInterval(() => ending(node.remote.add()), 20), {}))
      world.process("test", () => sleep(500))
      return () => node.instance!.inMemory === node.instance!.onDisk
    }, { search: "swarm", profiles: [{ crash: 0.2, lost: 0.2, late: 0.2 }], maxLines: 15 })
    expect(report).toMatch(/with 1 fault:[^]*heart → counter.add\(\) \(and \d+ like it[^]*FAULT counter crashes/)
    expect(schedule!.length).toBeLessThanOrEqual(15)
    expect(diagram!.lanes).toEqual(["test", "counter", "heart"])
  })

  it.each<[string, () => object, (peer: any) => Promise<unknown>]>([
    ["n has no such method", () => ({}), (peer) => peer.vote()],
    ["n.vote passes a function at", () => ({ vote() {} }), (peer) => peer.vote({ done() {} })],
    ["n.vote is a generator", () => ({
      *vote() {
        yield 1
      },
    }), (peer) => peer.vote()],
    ["return an object with methods, synchronously", async () => ({}), async () => {}],
  ])("rejects a mistake, even if the caller catches it: %s", async (message, start, call) => {
    await expect(drive((world) => {
      const { remote } = world.node("n", start)
      return () => ending(call(remote))
    })).rejects.toThrow(message)
  })
})

it("replays the token of a swarm search with only its profiles", async () => {
  const scenario: Scenario = (world) => {
    let calls = 0
    const [sender] = world.cluster<any>("n", 2, ({ peers }) => ({ send: () => peers[1].add(), add: () => calls++ }))
    world.process("client", () => sender.local.send(), { reliable: true })
    return () => calls === 1
  }
  const profiles = [{ duplicate: 0.5 }]
  const { replay, schedule } = await simulate(scenario, { search: "swarm", profiles })
  expect(await simulate(scenario, { replay: replay!, profiles })).toMatchObject({ verdict: "violated", schedule })
})
