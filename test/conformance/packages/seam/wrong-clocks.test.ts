/**
 * The fault `skew` beside real servers.
 *
 * @module
 */
import { execFile } from "node:child_process"
import { setTimeout as sleep } from "node:timers/promises"
import { fileURLToPath } from "node:url"
import { promisify } from "node:util"
import { expect, it } from "vitest"
import { project } from "../../../model-check/simulation/project.ts"
import { useServers } from "./servers.ts"
import { LEASE, tryPermit } from "./skewed-semaphore.ts"

const { explore, newPool, newRedis, real, reset } = useServers()

const inPlainNode = async (lead: number): Promise<boolean> => {
  const file = fileURLToPath(new URL("skewed-semaphore.ts", import.meta.url))
  return JSON.parse((await promisify(execFile)(process.execPath, [file, real.redisUrl, String(lead)])).stdout)
}

it.each([[LEASE / 2, "holds"], [2 * LEASE, "violated"]])(
  "a semaphore on clocks that differ by %d ms %s, as in plain Node",
  async (maxSkew, verdict) => {
    const result = await explore((world) => {
      let holders = 0
      for (const time of [1, 2]) {
        world.process(`p${time}`, async () => void (await sleep(time).then(() => tryPermit(newRedis())) && holders++))
      }
      return () => holders === 1
    }, { faults: { skew: 1, maxSkew, late: 0 } })
    expect(result.verdict).toBe(verdict)
    await reset()
    expect([await inPlainNode(0), await inPlainNode(maxSkew)]).toEqual([true, verdict === "violated"])
  },
)

it("lets the setup seed a key after a started program has read its clock", async () => {
  const url = project({ "main.js": `Date.now(); (await import("node:http")).createServer().listen(0)` })
  const { faults, verdict, warnings } = await explore(async (world) => {
    await world.start(url)
    await real.keys.set("page", "old", "PX", 60_000)
    world.process("a", async () => {
      const redis = newRedis()
      expect([await redis.get("page"), await sleep(60_000).then(() => redis.get("page"))]).toEqual(["old", null])
    }, { reliable: true })
  }, { faults: { skew: 1, maxSkew: 200, late: 0 } })
  expect([verdict, faults, warnings]).toEqual(["holds", { skew: 2 }, undefined])
})

it.each([["$1::timestamptz", "violated"], ["now()", "holds"]])(
  "a lease of PostgreSQL on %s %s",
  async (now, verdict) => {
    const take =
      `update counter set until = ${now} + interval '1 s' where until <= ${now} and $1::timestamptz is not null`
    const result = await explore((world) => {
      let holders = 0
      for (const time of [1, 900]) {
        world.process(`p${time}`, async () => {
          await sleep(time)
          if ((await newPool().query(take, [new Date()])).rowCount === 1) holders++
        })
      }
      return () => holders === 1
    }, { faults: { skew: 1, maxSkew: 200, late: 0 } })
    expect(result.verdict).toBe(verdict)
  },
)
