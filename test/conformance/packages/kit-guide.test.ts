/**
 * Runs the examples of the kits' guides that need a real Redis. They read `TEST_REDIS_URL`.
 *
 * @module
 */
import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, beforeAll, expect, it } from "vitest"
import { redisServer } from "../servers/redis.ts"
import type { Server } from "../servers/server.ts"
import { outputOf } from "./guide-examples.ts"

const DOCS = join(import.meta.dirname, "../../../docs")

const examples = globSync("conformance*.md", { cwd: DOCS }).toSorted()
  .flatMap((page) => Array.from(readFileSync(join(DOCS, page), "utf8").matchAll(/^```ts\n([^]*?)^```/gm)))
  .map(([, code]) => code)
  .filter((code) => code.includes("TEST_REDIS_URL"))

let server: Server
beforeAll(async () => void (server = await redisServer()))
afterAll(() => server[Symbol.asyncDispose]())

const run = (code: string) => outputOf(code, { TEST_REDIS_URL: `redis://127.0.0.1:${server.port}` })

it.each(examples)("example %# passes", async (code) => {
  expect(await run(code)).toMatch(/^# pass [1-9]\d*\n# fail 0\n# cancelled 0/m)
})

it("the first example fails if its release does not compare the owner", async () => {
  expect(await run(examples[0].replace(/redis\.eval\(.*\)/, `redis.del("job")`)))
    .toContain("mutualExclusion is violated")
})
