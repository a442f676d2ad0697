/**
 * Runs the examples of the guides that need a real Redis. Those of the kits read `TEST_REDIS_URL`.
 *
 * @module
 */
import { execFile } from "node:child_process"
import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { promisify } from "node:util"
import { afterAll, beforeAll, expect, it } from "vitest"
import { agrees, patched } from "../../docs/transcript.ts"
import { redisServer } from "../servers/redis.ts"
import type { Server } from "../servers/server.ts"

const DOCS = join(import.meta.dirname, "../../../docs")
const SOURCES = new URL("../../../model-check", import.meta.url)

const examples = globSync("conformance*.md", { cwd: DOCS }).toSorted()
  .flatMap((page) => Array.from(readFileSync(join(DOCS, page), "utf8").matchAll(/^```ts\n([^]*?)^```/gm)))
  .map(([, code]) => code)
  .filter((code) => code.includes("TEST_REDIS_URL"))

let server: Server
beforeAll(async () => void (server = await redisServer()))
afterAll(() => server[Symbol.asyncDispose]())

/** Runs a test file against the sources, and returns its output. */
const outputOf = (code: string): Promise<string> => {
  const source = code.replaceAll(/touchstone\/(\w+)/g, `${SOURCES.href}/$1/index.ts`)
  return promisify(execFile)(
    process.execPath,
    ["--input-type=module-typescript", "--test-reporter=tap", "-e", source],
    {
      cwd: import.meta.dirname,
      env: { ...process.env, TEST_REDIS_URL: `redis://127.0.0.1:${server.port}` },
    },
  ).catch((error) => error).then(({ stderr, stdout }) => stdout + stderr)
}

it.each(examples)("example %# passes", async (code) => {
  expect(await outputOf(code)).toMatch(/^# pass [1-9]\d*\n# fail 0\n# cancelled 0/m)
})

it("the first example fails if its release does not compare the owner", async () => {
  expect(await outputOf(examples[0].replace(/redis\.eval\(.*\)/, `redis.del("job")`)))
    .toContain("mutualExclusion is violated")
})

it("the simulated rate limiter fails as the guide shows, until it is fixed", async () => {
  const guide = readFileSync(join(DOCS, "simulating-databases.md"), "utf8")
  const [code, shown, fix] = ["js limiter.mjs", "text", "diff limiter.mjs"]
    .map((info) => guide.split(`\`\`\`${info}\n`)[1].split("\n```")[0])
  const output = await outputOf(code)
  // A script that is passed with -e has no source lines to report.
  expect(output).toSatisfy(() => agrees(shown.replaceAll(/limiter\.mjs:\d+/g, "").split("\n"), output))
  expect(await outputOf(patched(code, fix))).toMatch(/^holds/)
})
