import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { assertSimulation, type Scenario, simulate } from "../../../model-check/simulation/index.ts"

interface Version {
  /** The calls that come first, and so renumber the later steps. */
  readonly pings?: number
  readonly losesUpdates?: boolean
  /** Whether the plain schedule violates another property. */
  readonly failsInOrder?: boolean
}

const counter = ({ failsInOrder, losesUpdates = true, pings = 0 }: Version): Scenario => (world) => {
  let count = 0
  const db = world.remote("db", { ping: async () => {}, get: async () => count, set: async (n: number) => count = n })
  for (const name of ["a", "b"]) {
    world.process(name, async () => {
      for (let ping = 0; ping < (name === "a" ? pings : 0); ping++) await db.ping()
      await db.set(await db.get() + 1)
    })
  }
  return () => {
    if (count === 2 && failsInOrder) world.fail("other", "the plain schedule fails")
    if (count === 1 && losesUpdates) world.fail("counted", "an update is lost")
  }
}

const STALE = { warnings: [{ kind: "staleToken" }] }

const tokenOf = async (scenario: Scenario): Promise<string> => (await simulate(scenario)).replay!

describe("a token whose schedule no longer exists", () => {
  it("finds its own violation behind a simpler one, and prints a token that fits", async () => {
    const changed = counter({ pings: 2, failsInOrder: true })
    const found = await simulate(changed, { replay: await tokenOf(counter({ pings: 1 })) })
    expect(found).toMatchObject({ violation: { property: "counted" }, ...STALE })
    const again = await simulate(changed, { replay: found.replay! })
    expect([again.schedule, again.warnings]).toEqual([found.schedule, undefined])
  })

  it("is no pass if only another violation is left", async () => {
    const options = { replay: await tokenOf(counter({ pings: 1 })), allowIncomplete: true }
    await expect(assertSimulation(counter({ losesUpdates: false, failsInOrder: true }), options))
      .rejects.toThrow(/^incomplete.*another violation than that of the replay token: the plain schedule fails/)
  })

  it("searches with its own faults", async () => {
    const retrying = (pings: number): Scenario => (world) => {
      let charges = 0
      const db = world.remote("db", { ping: async () => {}, charge: async () => ++charges })
      world.process("a", async () => {
        for (let ping = 0; ping < pings; ping++) await db.ping().catch(() => {})
        await db.charge().catch(() => db.charge())
      })
      return () => charges === 1
    }
    const { replay } = await simulate(retrying(0), { faults: { lost: 1 } })
    expect(await simulate(retrying(6), { replay: replay! })).toMatchObject({ verdict: "violated", ...STALE })
  })

  it("starts a swarm search with its own workload", async () => {
    const drawing = (isBad: (drawn: number) => boolean, names: ReadonlyArray<string>): Scenario => (world) => {
      const drawn = world.choose("drawn", fc.noShrink(fc.noBias(fc.nat())))
      for (const name of names) world.process(name, () => isBad(drawn) && world.fail("small", `${drawn}`))
    }
    const { replay, violation } = await simulate(drawing(() => true, ["a"]), { search: "swarm", seed: 7 })
    const changed = drawing((drawn) => `${drawn}` === violation!.message, ["b", "c"])
    const result = await simulate(changed, { replay: replay! })
    expect([result.violation, result.executions]).toEqual([violation, 1])
    expect(result.warnings).toContainEqual(expect.objectContaining({ kind: "staleToken" }))
  })
})

describe("a token of 0.18.0 with a plan for its timers", () => {
  const withPlan = async (plan: string): Promise<string> =>
    (await tokenOf(counter({}))).replace(/^12::\w+::/, `10::${plan}:`)

  it.each([
    ["7:t-1i0g.9x---", "world.runFor(61000, { after: 70000 })"],
    ["8:t-1i0g.9x----9x.a2", "world.runFor(101000)"],
    ["8:t-1ffuo0.9x----9x.a2", "world.runFor(3631000, { after: 82800000 })"],
    ["9:t-1i0g.9x-----9x", "world.runFor(101000)"],
  ])("is searched for the time that it implies, which the result asks to state: %s", async (plan, call) => {
    expect(await simulate(counter({}), { replay: await withPlan(plan) })).toMatchObject({
      violation: { property: "counted" },
      warnings: expect.arrayContaining([{ kind: "staleToken", message: expect.stringContaining(`setup: ${call}`) }]),
    })
  })

  it("asks for no time that the scenario states", async () => {
    const stating: Scenario = (world) => (world.runFor(1_000), counter({})(world))
    const { report, violation } = await simulate(stating, { replay: await withPlan("7:t1jk----") })
    expect([violation?.property, report.includes("add this to the setup")]).toEqual(["counted", false])
  })

  it("is replayed if the plan only names heartbeats", async () => {
    const replay = await withPlan("7:t----9x")
    expect(await simulate(counter({}), { replay })).toMatchObject({ violation: { property: "counted" }, replay })
  })
})

describe("a token whose schedule no longer fails", () => {
  it("holds once the bug is fixed, whichever scheduler has printed it", async () => {
    const [token, repaired] = [await tokenOf(counter({})), counter({ losesUpdates: false })]
    for (const replay of [token, token.replace(/^12::\w+::/, "10::")]) {
      expect(await simulate(repaired, { replay })).toMatchObject({ verdict: "holds", ...STALE })
    }
  })

  const writers = (isWrong: (order: string) => boolean): Scenario => (world) => {
    let order = ""
    const db = world.remote("db", { append: async (name: string) => void (order += name) })
    for (const name of ["a", "b"]) world.process(name, () => db.append(name).catch(() => {}))
    return () => !isWrong(order)
  }

  it("fails if an edit has moved the bug to another schedule", async () => {
    const options = { replay: await tokenOf(writers((order) => order === "ab")), allowIncomplete: true }
    await expect(assertSimulation(writers((order) => order === "ba"), options)).rejects.toThrow(/^violated/)
  })

  describe("and was printed in 2020", () => {
    const wrongIn2020 = (isWrong: (order: string) => boolean) =>
      writers((order) => new Date().getUTCFullYear() === 2020 && isWrong(order))
    const datedToken = async (): Promise<string> =>
      (await tokenOf(writers((order) => Date.now() > 0 && order === "ab")))
        .replace(/(?<=:6:0\.0\.)\w+/, (Date.UTC(2020, 1, 29) / 1_000).toString(36))

    it("finds the bug of that date in another schedule", async () => {
      expect(await simulate(wrongIn2020((order) => order === "ba"), { replay: await datedToken() }))
        .toMatchObject({ verdict: "violated", startDate: "2020-02-29T00:00:00.000Z", ...STALE })
    })

    it("only warns if nothing passes on that date, since the fixtures may need the present", async () => {
      const createdAt = Date.now()
      const edited: Scenario = (
        world,
      ) => (world.process("c", async () => {}), writers(() => Date.now() < createdAt)(world))
      const result = await simulate(edited, { replay: await datedToken() })
      expect(result).toMatchObject({ verdict: "holds", warnings: [{ message: expect.stringContaining("2020-02-29") }] })
    })
  })

  it("is followed by the faults that the test has added since", async () => {
    const options = { replay: await tokenOf(writers((order) => order === "ab")), faults: { lost: 1 } }
    expect(await simulate(writers((order) => order === "a"), options)).toMatchObject({ verdict: "violated", ...STALE })
  })
})
