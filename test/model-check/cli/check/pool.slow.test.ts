import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, describe, expect, it } from "vitest"
import type { CheckResult } from "../../../../model-check/report/reporters/result-schema.ts"
import { long } from "../../../support/slow.ts"
import { startWith } from "../../touchstone.ts"

const folder = mkdtempSync(join(tmpdir(), "touchstone-pool-"))
afterAll(() => rmSync(folder, { recursive: true }))

/** Checks models of the fixture in two workers. */
const check = (names: ReadonlyArray<string>, ...flags: ReadonlyArray<string>) => {
  const meeting = mkdtempSync(join(folder, "meeting-"))
  const targets = names.map((name) => `test/model-check/fixtures/neighbours.ts/${name}`)
  return {
    ...startWith({ MEETING: meeting }, ["check", ...targets, "--workers", "2", "--json", ...flags]),
    attempts: (name: string) => readFileSync(join(meeting, name), "utf8").trim().split("\n"),
  }
}

/** The lines of standard output, with each result in two words. */
const linesOf = (stdout: string): ReadonlyArray<string> =>
  stdout.trim().split("\n").map((line) => {
    if (!line.startsWith("{")) return line
    const { configuration, stopped, verdict } = JSON.parse(line) as CheckResult
    return `${configuration}: ${stopped ?? verdict}`
  })

describe.concurrent("a pool of workers", () => {
  it("prints results and the output of models in order, up to a crash", async () => {
    const { attempts, run } = check(["patient", "quick", "exits", "stuck"])
    const { status, stderr, stdout } = await run
    expect(linesOf(stdout)).toEqual(["loaded", "patient", "patient: holds", "quick", "quick: holds", "exits: error"])
    expect(stderr).toContain("touchstone: the process exited before the check finished\n")
    expect(status).toBe(2)
    expect([attempts("patient"), attempts("quick")]).toEqual([["holds"], ["holds"]])
  })

  it("prints buffered results when interrupted during an infinite loop", async () => {
    const { child, run } = check(["stuck", "quick"])
    child.stderr?.on("data", (text) => String(text).includes("begun") && child.kill("SIGINT"))
    const { status, stderr, stdout } = await run
    expect(linesOf(stdout)).toEqual(["loaded", "stuck: interrupted", "quick", "quick: holds"])
    expect(stderr).toContain("last function called: action increment\n")
    expect(status).toBe(2)
  })

  long("repeats a configuration alone if its neighbour has taken the memory", async () => {
    const { attempts, run } = check(["modest", "greedy"], "--memory", "600M")
    expect(linesOf((await run).stdout)).toEqual(["loaded", "modest: holds", "greedy: memory"])
    expect(attempts("modest")).toEqual(["memory", "holds"])
  })
})
