import { setTimeout as sleep } from "node:timers/promises"
import { runInThisContext } from "node:vm"
import { afterEach, describe, expect, it, vi } from "vitest"
import { type Scenario, simulate } from "../../../../model-check/simulation/index.ts"
import { exploreInKit } from "../../../../model-check/simulation/simulate.ts"

const HOUR = 3_600_000

afterEach(() => void vi.restoreAllMocks())

const setRealDate = (date: string): void => {
  const time = Date.parse(date)
  vi.spyOn(Date, "now").mockImplementation(() => time)
}

it.each([
  ["2030-05-06T10:20:30.400Z", "2030-05-06T10:20:31.000Z"],
  ["2030-12-31T23:59:59.999Z", "2031-01-01T00:00:00.000Z"],
])("starts at the next whole second after %s, and reports that", async (now, start) => {
  setRealDate(now)
  const dates = new Set<string>()
  const { report, startDate } = await simulate((world) => {
    const db = world.remote("db", async () => {})
    for (const name of "ab") world.process(name, () => db().then(() => dates.add(new Date().toISOString())))
  })
  expect([startDate, ...dates]).toEqual([start, start])
  expect(report).toContain(`The clock started at ${start}.`)
})

/** Two workers can both send the digest, but they work only on Mondays. */
const digest: Scenario = (world) => {
  const sent: Array<number> = []
  const db = world.remote("db", { count: async () => sent.length, add: async (date: number) => void sent.push(date) })
  for (const name of "ab") {
    world.process(name, async () => {
      if (new Date().getUTCDay() === 1 && await db.count() === 0) await db.add(Date.now())
    })
  }
  return () => sent.length <= 1
}

it.each(["exhaustive", "random"] as const)("replays a token of the %s search on a later day", async (search) => {
  setRealDate("2030-05-06T10:20:30Z")
  const { replay, startDate, verdict, violation } = await simulate(digest, { search, maxExecutions: 100 })
  expect(verdict).toBe("violated")
  for (const later of ["2030-05-07T23:59:59Z", "2041-01-01T00:00:00Z"]) {
    setRealDate(later)
    const replayed = await simulate(digest, { replay: replay! })
    expect(replayed).toMatchObject({ replay, startDate, violation })
    expect(replayed.warnings).toBeUndefined()
    expect((await simulate(digest)).violation).toBeUndefined()
  }
})

it.each(["10:20:30", "10:58:59", "23:59:59"])("lets the setup wait for a whole hour from %s", async (time) => {
  setRealDate(`2030-05-06T${time}Z`)
  const { verdict } = await simulate(async (world) => {
    await sleep(HOUR - Date.now() % HOUR)
    world.process("ann", () => expect(Date.now() % HOUR).toBe(0))
  })
  expect(verdict).toBe("holds")
})

it("starts a kit at a whole minute", async () => {
  setRealDate("2030-05-06T10:20:30Z")
  const { result } = await exploreInKit((world) => void world.process("ann", () => Date.now()), {})
  expect(result.startDate).toBe("2030-05-06T10:21:00.000Z")
})

describe("a violation", () => {
  const checking = (isRight: () => boolean | Promise<boolean>): Scenario => (world) => {
    world.process("ann", async () => expect(await isRight()).toBe(true))
  }
  const staysIn = (period: number) => async (): Promise<boolean> => {
    const window = Math.floor(Date.now() / period)
    await sleep(period / 2)
    return Math.floor(Date.now() / period) === window
  }

  it.each([
    ["the minute", staysIn(60_000), "00:00"],
    ["the hour", staysIn(HOUR), "00:00"],
    ["the day", staysIn(24 * HOUR), "00:00"],
    ["office hours", () => new Date().getUTCHours() >= 9 && new Date().getUTCHours() < 17, "12:00"],
  ])("that depends on %s says so, and its advice makes the test pass", async (_, isRight, time) => {
    setRealDate("2030-05-06T18:55:45Z")
    const { replay, report, ...result } = await simulate(checking(isRight))
    expect(result).toMatchObject({
      verdict: "violated",
      startDate: "2030-05-06T18:55:45.000Z",
      passingStartDate: `2030-05-06T${time}:00.000Z`,
    })
    expect(report).toContain(`depends on the time of day: this schedule passes from ${time} UTC.`)
    expect(await simulate(checking(isRight), { replay: replay! })).toMatchObject({ verdict: "violated", replay })
    const advice = /await (new Promise.*)/.exec(report)![1]
    const fixed = await simulate(async (world) => (await runInThisContext(advice), checking(isRight)(world)))
    expect(fixed.verdict).toBe("holds")
  })

  it.each([
    ["happens at any time", () => Date.now() < 0],
    ["depends on the age of a fixture", () => Date.now() < Date.parse("2030-05-06T18:00Z")],
    ["depends on the weekday", () => new Date().getUTCDay() !== 1],
  ])("that %s does not blame the time of day, and its own start is the latest and the last", async (_, isRight) => {
    setRealDate("2030-05-06T19:00:00Z")
    const starts: Array<number> = []
    const { report, startDate } = await simulate(checking(() => (starts.push(Date.now()), isRight())))
    expect(report).toMatch(/^violated/)
    expect(report).not.toContain("time of day")
    expect([Math.max(...starts), starts.at(-1)]).toEqual([Date.parse(startDate!), Date.parse(startDate!)])
  })
})
