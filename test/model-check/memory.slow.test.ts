import { execFile } from "node:child_process"
import { fileURLToPath } from "node:url"
import { promisify } from "node:util"
import { describe, expect, it } from "vitest"
import { growing, type Grown } from "./fixtures/growing.ts"
import { env } from "./touchstone.ts"

/** `TOUCHSTONE_MEMORY=200,500,2048` checks all models, each with these limits in MiB. */
const requested = process.env["TOUCHSTONE_MEMORY"]
const LIMITS = (requested ?? "200").split(",").map((mebibytes) => Number(mebibytes) * 2 ** 20)
const NAMES = requested === undefined
  ? ["wide states, exactly", "long strings", "long sequences"]
  : Object.keys(growing)

const run = promisify(execFile)

/** Checks a model in a process of its own. */
const grown = async (name: string, limit: number): Promise<Grown> => {
  const fixture = fileURLToPath(new URL("fixtures/growing.ts", import.meta.url))
  const { stdout } = await run(process.execPath, [fixture, name, String(limit)], { env })
  return JSON.parse(stdout) as Grown
}

describe.each(LIMITS)("a memory limit of %d bytes", (limit) => {
  const empty = grown("nothing", limit)

  it.each(NAMES)("is respected: %s", { timeout: 300_000 }, async (name) => {
    const { resident, stopped } = await grown(name, limit)
    expect(["memory", ...(requested === undefined ? [] : ["interrupted"])]).toContain(stopped)
    expect(resident).toBeLessThan(1.05 * (limit + (await empty).resident))
  })
})
