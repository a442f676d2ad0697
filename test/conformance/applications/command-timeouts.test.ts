import { AsyncResource } from "node:async_hooks"
import { setTimeout } from "node:timers/promises"
import { createClient } from "redis"
import { expect, it } from "vitest"
import { useServers } from "../packages/seam/servers.ts"

const { explore, real } = useServers()

const TIMEOUT = 200

it("does not time out a command of node-redis whose execution has ended", async () => {
  const errors: Array<unknown> = []
  let unanswered = 0
  await explore(async (world) => {
    const client = await createClient({ url: real.redisUrl, commandOptions: { timeout: TIMEOUT } }).connect()
    world.process("a", async () => {
      unanswered++
      const reply = client.incr("n")
      world.stop()
      await reply.then(() => unanswered--, (error) => errors.push(error))
    })
  })
  await setTimeout(TIMEOUT + 100)
  expect(errors).toEqual([])
  expect(unanswered).toBeGreaterThan(0)
})

it("keeps such a timer of a client that the setup uses", async () => {
  let hasFired = false
  const arm = AsyncResource.bind(() => globalThis.setTimeout(() => hasFired = true, TIMEOUT).unref())
  await explore((world) => {
    arm()
    world.process("a", () => {})
  })
  await expect.poll(() => hasFired).toBe(true)
})
