import { Ajv2020 } from "ajv/dist/2020.js"
import * as fc from "fast-check"
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import type { CheckResult } from "../../model-check/report/reporters/result-schema.ts"
import { replay } from "../support/replay.ts"
import { root, type Run, start, touchstone, touchstoneWith } from "./touchstone.ts"

const file = "test/model-check/fixtures/slow.ts"
const validate = new Ajv2020().compile<CheckResult>(
  JSON.parse(readFileSync(join(root, "docs/check-result.schema.json"), "utf8")) as object,
)
const results = (stdout: string): ReadonlyArray<CheckResult> =>
  stdout.split("\n").filter((line) => line !== "").map((line) => {
    const result: unknown = JSON.parse(line)
    if (!validate(result)) throw new Error(`${JSON.stringify(validate.errors)}: ${line}`)
    return result
  })

type Signal = "SIGINT" | "SIGTERM"

/**
 * Runs the command, stops it by a signal or a time limit `after` milliseconds into the check, and measures how long it
 * then takes to exit.
 */
const interrupted = async (
  by: Signal | "limit",
  args: ReadonlyArray<string>,
  after = 300,
): Promise<Run & { readonly took: number }> => {
  const limit = by === "limit" ? ["--max-seconds", String(after / 1000)] : []
  const { child, run } = start("check", ...args, ...limit)
  let stopped = Number.NaN
  child.stderr?.on("data", (text) => {
    if (!String(text).includes("begun") || !Number.isNaN(stopped)) return
    stopped = performance.now() + after
    if (by !== "limit") setTimeout(() => child.kill(by), after)
  })
  const ended = await run
  return { ...ended, took: performance.now() - stopped }
}

/** The time allowed for stopping, in milliseconds. One second would suffice on an idle machine. */
const SOON = 10_000

describe.concurrent("stopping a check", () => {
  it.each(["SIGINT", "SIGTERM"] as const)("works promptly during slow functions: %s", async (signal) => {
    const { status, stderr, stdout, took } = await interrupted(signal, [`${file}/slow`, "--json"])
    expect(status).toBe(2)
    expect(took).toBeLessThan(SOON)
    expect(stderr).toContain(`${file}/slow: incomplete: the check was interrupted; the results are partial`)
    const [found, ...rest] = results(stdout)
    expect(rest).toEqual([])
    expect(found).toMatchObject({ verdict: "incomplete", stopped: "interrupted" })
    expect(found?.distinct).toBeGreaterThan(1)
    expect(found?.distinct).toBeLessThan(500)
  })

  it.each(["SIGINT", "SIGTERM"] as const)(
    "keeps partial results if a function hangs: %s",
    async (signal) => {
      const { status, stderr, stdout, took } = await interrupted(signal, [`${file}/stuck`, `${file}/fast`])
      expect(status).toBe(2)
      expect(took).toBeLessThan(SOON)
      expect(stdout).toMatch(
        /violated +low \(always, 1 step\)\n {4}0 initial state\n {8}n = 0\n {4}1 increment\(by: 1\)\n/,
      )
      // The state being evaluated may already be counted.
      expect(stdout).toMatch(/\n {2}incomplete natural \(always\)\n {2}[23] distinct states, 3 generated, depth 2/)
      expect(stdout).toContain("stopped: the check was interrupted")
      expect(stderr).toContain("\n  last function called: property natural\n")
      expect(stderr).toContain("interrupted: 1 of 2 configurations were started")
    },
  )

  it("names the growing variables, even if the machine is busy", async () => {
    const { stdout } = await interrupted("SIGINT", ["test/model-check/fixtures/descheduled.ts"], 0)
    expect(stdout).toContain("sent increases with depth")
  })

  it("at a time limit continues with the other configurations if a function hangs", async () => {
    const { status, stderr, stdout } = await touchstone(
      ...["check", `${file}/stuck`, "consensus", "--json", "--max-seconds", "5"],
    )
    expect(status).toBe(1)
    expect(stderr).toContain("begun")
    const [stuck, consensus] = results(stdout)
    expect(stuck).toMatchObject({ configuration: "stuck", verdict: "violated", stopped: "max-seconds" })
    expect(stuck?.distinct).toBeOneOf([2, 3])
    expect(stuck?.properties[0]?.trace?.steps).toHaveLength(2)
    expect(consensus).toMatchObject({ suite: "tla/consensus", verdict: "holds", asExpected: true })
  })

  it("at a time limit reports partial results for each configuration", async () => {
    const { status, stderr, stdout } = await touchstone("check", `${file}/fast`, `${file}/slow`, "--max-seconds", "0.7")
    expect(status).toBe(2)
    expect(stdout.match(/stopped: the time limit was reached/g)).toHaveLength(2)
    expect(stdout).toContain("2 configurations: 0 as expected, 2 not")
    expect(stderr).toContain(`${file}/slow: incomplete: the time limit was reached; the results are partial`)
  })

  it.each(["SIGINT", "limit"] as const)("works while the state graph is drawn: %s", async (by) => {
    const { status, stdout, took } = await interrupted(by, [`${file}/slow`, "--dot", "never-written.dot"])
    expect(status).toBe(2)
    expect(by === "limit" ? 0 : took).toBeLessThan(SOON)
    expect(stdout).toContain(by === "limit" ? "stopped: the time limit was reached" : "")
    expect(existsSync(join(root, "never-written.dot"))).toBe(false)
  })

  it("works while a file hangs during loading", async () => {
    const spins = "test/model-check/fixtures/broken/spins.ts"
    const [byHand, byTime] = await Promise.all([
      interrupted("SIGINT", [spins]),
      touchstone("check", spins, "--max-seconds", "1"),
    ])
    expect(byHand).toMatchObject({ status: 2, stdout: "" })
    expect(byHand.stderr).toContain("touchstone: interrupted before the check started\n")
    expect(byTime).toMatchObject({ status: 2, stdout: "" })
    expect(byTime.stderr).toContain("touchstone: the time limit was reached before the check started\n")
  })

  it("works promptly in a large model", async () => {
    const { status, stdout, took } = await interrupted(
      "SIGTERM",
      ["test/model-check/fixtures/large.ts", "--json"],
      2_000,
    )
    expect(status).toBe(2)
    expect(took).toBeLessThan(SOON)
    expect(results(stdout)).toMatchObject([{ verdict: "incomplete", stopped: "interrupted" }])
  })

  it("by process.exit in the model is reported as an error", async () => {
    const { status, stderr, stdout } = await touchstone("check", "test/model-check/fixtures/rogue.ts/exits")
    expect(status).toBe(2)
    expect(stderr).toContain("touchstone: the process exited before the check finished\n")
    expect(stdout).toMatch(/stopped: an error occurred/)
  })

  it("does not happen on an uncaught error outside it, which is reported", async () => {
    const { status, stderr, stdout } = await touchstone("check", "test/model-check/fixtures/rogue.ts/throws")
    expect(status).toBe(2)
    expect(stderr).toMatch(
      /uncaught error outside the check: too late\n {2}thrown in .*rogue.ts:\d+:\d+\n/,
    )
    expect(stdout).toMatch(/6 distinct states/)
  })

  it("on heap exhaustion keeps partial results", async () => {
    const { status, stderr, stdout } = await touchstoneWith(
      { NODE_OPTIONS: "--max-old-space-size=64" },
      ...["check", "test/model-check/fixtures/rogue.ts/hoards", "--json"],
    )
    expect(status).toBe(2)
    expect(stderr).toContain("incomplete: the memory limit was reached; the results are partial")
    expect(results(stdout)).toMatchObject([{ verdict: "incomplete", stopped: "memory", distinct: 3 }])
  })
})

/** The number of random stopping times. TOUCHSTONE_MOMENTS=20 uses up to ten seconds each, and takes minutes. */
const moments = Number(process.env["TOUCHSTONE_MOMENTS"] ?? 1)
const longest = moments < 20 ? 1_000 : 10_000

it(`stops promptly at ${moments} random moments`, async () => {
  const chosen = fc.record({
    model: fc.constantFrom("fast", "slow", "stuck"),
    by: fc.constantFrom("SIGINT" as const, "SIGTERM" as const, "limit" as const),
    // A shorter limit could expire before the first call of a model function.
    after: fc.integer({ min: 500, max: longest }),
  })
  for (const { after, by, model } of await fc.sample(chosen, { numRuns: moments, ...replay })) {
    const { status, stdout, took } = await interrupted(by, [`${file}/${model}`, "--json"], after)
    const [found] = results(stdout)
    expect(found).toMatchObject({ stopped: by === "limit" ? "max-seconds" : "interrupted" })
    expect(found?.verdict).toBe(model === "stuck" ? "violated" : "incomplete")
    expect(status).toBe(model === "stuck" && by === "limit" ? 1 : 2)
    expect(took).toBeLessThan(SOON)
  }
}, 600_000)
