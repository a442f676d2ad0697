import { spawnSync } from "node:child_process"
import { appendFileSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { SET_ASIDE } from "../../model-check/engine/checkpoint/checkpoint-folder.ts"
import { env, root } from "../model-check/touchstone.ts"
import { RELEASED, releasedProject } from "./project.ts"

const project = releasedProject()

const touchstoneIn = (cwd: string, ...args: ReadonlyArray<string>) => {
  const command = [join(root, "model-check/main.ts"), ...args, "--json"]
  const { stderr, stdout } = spawnSync(process.execPath, command, { cwd, env, encoding: "utf8" })
  return { stderr, ...JSON.parse(stdout || "{}") }
}

it.each([
  ["suite", { configuration: "recovers-1", verdict: "holds", distinct: 476, generated: 886, depth: 15 }],
  ["spec", { constants: { rms: 2 }, verdict: "holds", distinct: 56, generated: 154, depth: 8 }],
])("resumes a shipped configuration that 0.3.0 started: %s", (name, result) => {
  expect(touchstoneIn(tmpdir(), "resume", join(project, "checkpoints", name))).toMatchObject(result)
})

it("resumes a shipped configuration without the witness that it has gained since 0.3.0, and says so", () => {
  const resumed = touchstoneIn(tmpdir(), "resume", join(project, "checkpoints/witness"), "--threads", "2")
  expect(resumed).toMatchObject({ configuration: "three", verdict: "holds", distinct: 40680, generated: 328201 })
  expect(resumed.stderr).toContain("the witness \"failedProbes + ejection + panic\" is newer than the checkpoint")
})

it("resumes a user's file that 0.3.0 started, wherever the project and the checkpoint have moved", () => {
  const [folder, moved] = [join(project, "checkpoints/file"), join(project, "moved")]
  expect(touchstoneIn(tmpdir(), "resume", folder, "--max-depth", "1")).toMatchObject({ distinct: 73 })
  renameSync(folder, moved)
  const again = ["check", "../models.mjs/lossy", "--checkpoint", moved]
  expect(touchstoneIn(join(project, "checkpoints"), ...again)).toMatchObject(RELEASED.lossy)
  appendFileSync(join(project, "models.mjs"), "// edited\n")
  expect(touchstoneIn(project, "resume", "moved").stderr).toContain("the file models.mjs has changed")
})

const later = releasedProject("0.4.0")

it.each([
  ["system-safe", { verdict: "holds", distinct: 1_117, generated: 3_546, depth: 10 }],
  ["system-live", { properties: [{ verdict: "holds" }, { verdict: "violated" }], distinct: 1_117, generated: 3_546 }],
  ["raft", { verdict: "holds", distinct: 860, generated: 4_215, depth: 19 }],
  ["primary-backup", { verdict: "holds", distinct: 1_372, generated: 3_485, depth: 21 }],
])("resumes a system that 0.4.0 started: %s", (name, result) => {
  expect(touchstoneIn(later, "resume", join("checkpoints", name))).toMatchObject(result)
})

describe("a checkpoint of 0.18.0 whose model had to be edited for the upgrade", () => {
  const upgraded = () => {
    const folder = releasedProject("0.18.0")
    const file = join(folder, "former-names.mjs")
    writeFileSync(file, readFileSync(file, "utf8").replace(/^ +obsolete: .*\n/m, "").replace("alike:", "symmetric:"))
    return { file, folder }
  }

  it.each([
    ["safe", { verdict: "holds" }, upgraded()],
    ["live", { verdict: "violated" }, upgraded()],
  ])("is searched again with its options, and keeps its files: %s", (name, result, { file, folder }) => {
    const checkpoint = join("checkpoints", name)
    const oldFiles = readdirSync(join(folder, checkpoint), { recursive: true })
    const again = touchstoneIn(folder, "resume", checkpoint, "--max-depth", "2")
    expect(again.depth).toBe(2)
    expect(JSON.stringify(again.remarks)).toContain(`the old files are in the subfolder ${SET_ASIDE}`)
    expect(readdirSync(join(folder, checkpoint, SET_ASIDE), { recursive: true })).toEqual(oldFiles)
    expect(touchstoneIn(folder, "resume", checkpoint)).toMatchObject(result)

    appendFileSync(file, "// edited again\n")
    expect(touchstoneIn(folder, "resume", checkpoint).stderr).toContain("the file former-names.mjs has changed")
  })

  const { folder } = upgraded()

  it("is still rejected by a search with other options", () => {
    const { stderr } = touchstoneIn(folder, "check", "./former-names.mjs/safe", "--checkpoint", "checkpoints/safe")
    expect(stderr).toContain("the seed changed from 7 to 0")
    expect(readdirSync(join(folder, "checkpoints/safe"))).not.toContain(SET_ASIDE)
  })
})

const previous = releasedProject("0.18.0")

it("resumes a shipped configuration that declared obsolete messages in 0.18.0", () => {
  expect(touchstoneIn(previous, "resume", "checkpoints/chain", "--max-depth", "1").depth).toBe(4)
})

const renamed = releasedProject("0.20.0")

it.each([
  // It was started as `paxos/2-ballots`, which now means the reference implementation.
  ["paxos", { suite: "tla/paxos", verdict: "holds" }, "votes"],
  ["chances", { suite: "balance/uniform-random", verdict: "holds" }, "asLikelyAsWeighted"],
  ["starves", { suite: "balance/round-robin", verdict: "violated" }, "nobodyStarves"],
])("resumes a search of 0.20.0 under the names with which it started: %s", (name, result, property) => {
  const resumed = touchstoneIn(renamed, "resume", join("checkpoints", name), "--threads", "2")
  expect(resumed).toMatchObject({ ...result, asExpected: true })
  expect(resumed.properties).toContainEqual(expect.objectContaining({ name: property, verdict: result.verdict }))
  expect(readdirSync(join(renamed, "checkpoints", name))).not.toContain(SET_ASIDE)
})
