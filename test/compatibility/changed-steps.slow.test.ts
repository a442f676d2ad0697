/** Version 0.10.0 wrote runs and checkpoints of `changed-steps.mjs`. */
import { Effect } from "effect"
import { cpSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { gunzipSync } from "node:zlib"
import { describe, expect, it } from "vitest"
import { rulesOf } from "../../model-check/check/checkpoint-rules.ts"
import { SET_ASIDE } from "../../model-check/engine/checkpoint/checkpoint-folder.ts"
import { CURRENT, SEARCHED_AGAIN } from "../../model-check/engine/checkpoint/stored-rules.ts"
import { Explorer } from "../../model-check/explorer/explorer.ts"
import { Oracle } from "../../model-check/oracle/traces/oracle.ts"
import { parsePath } from "../../model-check/report/trace/explorer-path.ts"
import { replay } from "../../model-check/testing/replay.ts"
import { check } from "../../model-check/touchstone.ts"
import { releasedProject } from "./project.ts"

const project = releasedProject("0.10.0")
const { runs, searches } = await import(pathToFileURL(join(project, "changed-steps.mjs")).href)
const lines = String(gunzipSync(readFileSync(join(project, "runs.jsonl.gz")))).trim().split("\n")

describe.each(lines.map((line) => JSON.parse(line)))("a correct run of $name", ({ name, path, trace }) => {
  const model = { ...runs[name], properties: {} }

  it("replays with the settings of its release", () => {
    const { difference, release } = replay(model, trace)
    expect({ difference, release }).toEqual({ release: "0.10.0" })
  })

  it("is consistent with them, unless they lack a safeguard", () => {
    const events = trace.steps.slice(1).map(({ action, parameters, state }: any) => ({ action, parameters, state }))
    const corrections = [{ of: "abdClient", description: expect.stringContaining("isSoleWriter: true") }]
    expect(new Oracle(model).judge(events)).toMatchObject(
      name === "abd" ? { verdict: "inconsistent", corrections } : { verdict: "consistent", release: "0.10.0" },
    )
  })

  it("opens in the explorer", () => {
    expect(new Explorer(model).sceneAt(parsePath(path)).steps).toBe(trace.steps.length - 1)
  })
})

describe("a checkpoint", () => {
  const stored = (name: string) => {
    const folder = mkdtempSync(join(project, "copy-"))
    cpSync(join(project, "checkpoints", name), folder, { recursive: true })
    const options = { memory: process.memoryUsage.rss() + 2 ** 28, checkpoint: { folder } }
    return {
      folder,
      resume: (limits = {}) => Effect.runPromise(check(searches[name] ?? runs[name], { ...options, ...limits })),
      rulesIfSampled: () => rulesOf(searches[name] ?? runs[name], options, 1),
    }
  }

  it("of a protocol that is unchanged since then resumes, even if its audit is a sample", async () => {
    const { folder, resume, rulesIfSampled } = stored("paxos-commit")
    expect(rulesIfSampled()).toBe(CURRENT)
    expect(await resume()).toMatchObject({ verdict: "holds", distinct: 28, generated: 45 })
    expect(readdirSync(folder)).not.toContain(SET_ASIDE)
  })

  it("that its release had searched again is not searched a third time", async () => {
    const { folder, resume } = stored("paxos-commit")
    const file = join(folder, "search.json")
    writeFileSync(file, readFileSync(file, "utf8").replace(`"${CURRENT}"`, `"${SEARCHED_AGAIN}"`))
    expect((await resume()).verdict).toBe("holds")
    expect(readdirSync(folder)).not.toContain(SET_ASIDE)
  })

  it("resumes twice with the settings and the counts of its release", async () => {
    const { resume } = stored("semaphore")
    await resume({ maxDepth: 7 })
    expect(await resume()).toMatchObject({ verdict: "holds", release: "0.10.0", distinct: 69, generated: 138 })
  })

  it.each([
    { name: "failover", distinct: 404, generated: 890 },
    { name: "raft", distinct: 10, generated: 26 },
  ])("of $name resumes with the settings of its release, to the same counterexample", async ({ name, ...counts }) => {
    const { folder, resume, rulesIfSampled } = stored(name)
    expect(rulesIfSampled()).toBe("0.10.0")
    expect(await resume()).toMatchObject({ verdict: "violated", release: "0.10.0", ...counts })
    expect(readdirSync(folder)).not.toContain(SET_ASIDE)
  })

  it.each(["semaphore", "idempotency"])("of the corrected %s is searched again if its audit is a sample", (name) => {
    expect(stored(name).rulesIfSampled()).toBe(SEARCHED_AGAIN)
  })

  it("with a wrong step is searched again, and its files are kept", async () => {
    const { folder, resume } = stored("idempotency")
    expect((await resume()).corrections).toContainEqual(expect.objectContaining({ of: "keyedService" }))
    expect(readdirSync(join(folder, SET_ASIDE))).toContain("run-1")
  })
})
