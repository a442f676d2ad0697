import * as fc from "fast-check"
import assert from "node:assert"
import timers from "node:timers/promises"
import { describe, expect, it } from "vitest"
import {
  type Scenario,
  simulate,
  type SimulationOptions,
  type World,
} from "../../../../model-check/simulation/index.ts"

const sleep = (milliseconds: number): Promise<void> => timers.setTimeout(milliseconds)

const poll = async (): Promise<never> => {
  for (;;) await sleep(10)
}

describe("teardown", () => {
  it.each([["holds", () => {}], ["violated", () => assert.fail("a bug")], ["incomplete", poll]])(
    "runs in reverse order, before the next setup, if the verdict is %s",
    async (verdict, body) => {
      let log = ""
      const result = await simulate((world) => {
        log += "("
        const db = world.remote("db", { close: async () => log += "c", ping: async () => {} })
        world.teardown(() => log += ")")
        world.teardown(() => sleep(5).then(() => db.close()))
        world.process("a", body)
        world.process("b", () => db.ping())
      }, { maxSteps: 10 })
      expect(result.verdict).toBe(verdict)
      expect(log).toMatch(/^(\(c\)){2,}$/)
    },
  )

  it("runs after a failed setup, and its own error hides neither that nor a violation", async () => {
    let cleanups = 0
    const after = (setup: Scenario): Scenario => (world) => {
      world.teardown(() => cleanups++)
      world.teardown(() => assert.fail("in the teardown"))
      return setup(world)
    }
    await expect(simulate(after(() => assert.fail("in the setup")))).rejects.toThrow("in the setup")
    await expect(simulate(after((world) => world.process("a", () => {})))).rejects.toThrow("in the teardown")
    expect(cleanups).toBe(2)
    expect((await simulate(after((world) => world.process("a", () => assert.fail("a bug"))))).report).toContain("a bug")
  })
})

describe("the options of a process", () => {
  it("waits for the messages of a daemon, but not for its timers or its return", async () => {
    const result = await simulate((world) => {
      let beats = 0
      const beat = world.remote("monitor", async () => beats++)
      world.process("heart", async () => {
        for (;; await sleep(10)) await beat().then(beat)
      }, { daemon: true })
      world.process("a", () => {})
      return () => beats === 2
    })
    expect(result.verdict).toBe("holds")
  })

  it("spares a reliable process", async () => {
    const result = await simulate((world) => {
      const ping = world.remote("server", async () => {})
      world.process("a", () => ping(), { reliable: true })
    }, { faults: { lost: 1, late: 1, pause: 1, crash: 1 } })
    expect(result).toMatchObject({ verdict: "incomplete", executions: 1 })
    expect(result.faults).toEqual({})
  })

  it("starts a probe after the last message, without faults", async () => {
    const seen = new Set<string>()
    const result = await simulate((world) => {
      let count = 0
      const next = world.remote("counter", async () => count++)
      world.process("probe", async () => {
        seen.add(`${await next()} at ${world.now}${world.faults.map(({ kind, target }) => `, ${kind} ${target}`)}`)
      }, { probe: true })
      world.process("a", () => void next())
    }, { faults: { late: 1, maxDelay: 7 } })
    expect(result).toMatchObject({ verdict: "holds", faults: { late: 2 } })
    expect(seen).toEqual(new Set(["1 at 0", "1 at 7, late a"]))
  })
})

describe("world.choose", () => {
  it("is enumerated by the exhaustive search, in the setup and in processes", async () => {
    const seen: Array<string> = []
    const result = await simulate((world) => {
      const letter = world.choose("letter", ["a", "b"])
      world.process("p", () => seen.push(letter + world.choose("digit", [1, 2, 3])))
    })
    expect(result.verdict).toBe("holds")
    expect(seen.toSorted()).toEqual(["a1", "a2", "a3", "b1", "b2", "b3"])
  })

  it.each(["exhaustive", "random", "swarm"] as const)("is reported and replayed by the %s search", async (search) => {
    const scenario: Scenario = (world) => world.process("p", () => assert(world.choose("size", [1, 2, 3]) < 3, "large"))
    const { replay, report, schedule } = await simulate(scenario, { search })
    expect(report).toMatch(/size = 3 .*world.test.ts:\d+/)
    expect((await simulate(scenario, { replay: replay! })).schedule).toEqual(schedule)
  })

  it("shrinks the value of an arbitrary, and replays the shrunk value", async () => {
    const scenario: Scenario = (world) => {
      const sizes = world.choose("sizes", fc.array(fc.nat(1_000)))
      world.process("p", () => sizes.some((size) => size >= 700) && world.fail("small", `[${sizes}]`))
    }
    const { replay, violation } = await simulate(scenario, { search: "swarm" })
    expect(violation).toEqual({ kind: "property", property: "small", message: "[700]" })
    expect((await simulate(scenario, { replay: replay! })).violation).toEqual(violation)
    const stale = await simulate((world) => world.process("q", () => {}), { replay: replay! })
    expect(stale.warnings).toContainEqual(expect.objectContaining({ kind: "staleToken" }))
  })
})

describe("observing an execution", () => {
  it("checks an invariant in a state that the final check would not see", async () => {
    const { report } = await simulate((world) => {
      let inside = 0
      world.invariant("alone", () => inside < 2)
      for (const name of ["a", "b"]) {
        world.process(name, async () => {
          world.note(`${++inside} inside`)
          await sleep(1)
          inside--
        })
      }
    })
    expect(report).toContain("2 inside\nalone is violated: the invariant returns false")
  })

  it("waits until a condition holds, and runs the final check after a stop", async () => {
    const ends: Array<number> = []
    const result = await simulate((world) => {
      let ticks = 0
      world.process("clock", () => setInterval(() => ticks++, 10))
      world.process("test", () => world.until(() => ticks === 3).then(world.stop))
      return () => ends.push(world.now)
    })
    expect([result.verdict, ends]).toEqual(["holds", [30, 30]])
  })

  it("gives each execution of a swarm its own random values, within a budget of steps", async () => {
    const values = new Set<string>()
    const scenario: Scenario = (world) => world.process("a", () => values.add(crypto.randomUUID()))
    for (const seed of [1, 2, 1]) {
      const result = await simulate(scenario, { search: "swarm", seed, maxTotalSteps: 10 })
      expect(result).toMatchObject({ verdict: "incomplete", steps: 10, cut: 0 })
    }
    expect(values.size).toBe(20)
  })

  it("names the line of a loop that never sleeps", async () => {
    await expect(simulate((world) => {
      const isFree = world.remote("lock", async () => false)
      world.process("a", async () => {
        while (!await isFree());
      })
    }, { maxStepsPerInstant: 100 })).rejects.toThrow(/a loops without sleeping at .*world.test.ts:\d+/)
  })
})

it.each<[string, (world: World) => unknown, SimulationOptions?]>([
  ["invariant i returns Promise", (world) => world.invariant("i", (async () => false) as never)],
  ["world.until returns a promise", (world) => world.until((async () => false) as never)],
  ["a list that is not empty", (world) => world.choose("c", [])],
  [`the arbitrary for c needs { search: "swarm" }`, (world) => world.choose("c", fc.nat())],
  ["world.invariant depends on the order", (world) => world.invariant("i", () => true), { isolated: true }],
  ["a node depends on the order", (world) => world.node("n", () => ({})), { isolated: true }],
  ["world.stop is called in the setup", (world) => world.stop()],
  ["teardown needs a function", (world) => world.teardown(1 as never)],
  [`world.setFaults needs { search: "swarm" }`, (world) => world.setFaults({})],
  ["lost of a fault profile is 2", (world) => world.setFaults({ lost: 2 }), { search: "swarm" }],
  ["maxDelay of a fault profile is 0.5", () => {}, { search: "swarm", profiles: [{ maxDelay: [1, 0.5] }] }],
  ["unknown key loss in a fault profile", () => {}, { search: "swarm", profiles: [{ loss: 1 } as never] }],
  ["faults has no effect on the swarm search", () => {}, { search: "swarm", faults: { lost: 1 } }],
  ["faults.duplicate applies only to calls of nodes", () => {}, { faults: { duplicate: 1 } }],
])("rejects a mistake: %s", async (message, setup, options = {}) => {
  await expect(simulate((world) => {
    setup(world)
    world.process("a", () => {})
  }, options)).rejects.toThrow(message)
})
