/**
 * Runs the Redis recipe of the guide on a real server.
 *
 * @module
 */
import { createClient } from "@redis/client"
import { transform } from "esbuild"
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { simulate } from "../../model-check/testing/simulation/index.ts"
import { redisServer } from "./servers/redis.ts"

it("finds the lost update of the Redis recipe, and none in its repairs", async () => {
  const guide = readFileSync(new URL("../../docs/simulating-applications.md", import.meta.url), "utf8")
  const { code } = await transform(/```ts redis.mts\n([^]*?)\n```/.exec(guide)![1]!, { loader: "ts" })
  const { atomic, racy, visits } = await import(`data:text/javascript,${encodeURIComponent(code)}`)
  await using used = new AsyncDisposableStack()
  const { port } = used.use(await redisServer())
  const client = await createClient({ socket: { host: "127.0.0.1", port } }).connect()
  used.defer(() => client.close())
  const outcomeOf = async (visit: (redis: typeof client) => unknown): Promise<string> => {
    const { verdict, violation } = await simulate(visits(client, visit), { maxSeconds: 500, stallSeconds: 100 })
    return violation?.message ?? verdict
  }
  expect(await outcomeOf(racy)).toBe("the final check returns false")
  expect(await outcomeOf(atomic)).toBe("holds")
  expect(await outcomeOf((redis) => redis.multi().incrBy("visits", 2).decr("visits").exec())).toBe("holds")
})
