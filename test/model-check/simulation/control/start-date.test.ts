import { setTimeout as sleep } from "node:timers/promises"
import { afterEach, expect, it, vi } from "vitest"
import { type Scenario, simulate } from "../../../../model-check/simulation/index.ts"

const HOUR = 3_600_000

afterEach(() => void vi.restoreAllMocks())

const setRealDate = (date: string): void => {
  const time = Date.parse(date)
  vi.spyOn(Date, "now").mockImplementation(() => time)
}

it.each([
  ["2030-05-06T10:20:30.400Z", "2030-05-06T10:21:00.000Z"],
  ["2030-12-31T23:59:59.999Z", "2031-01-01T00:00:00.000Z"],
])("starts at the next whole minute after %s, and reports that", async (now, start) => {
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
