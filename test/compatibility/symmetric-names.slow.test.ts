/** Version 0.18.0 wrote checkpoints of `symmetric-names.mjs` at depth 4, alone and as a cluster of two runners. */
import { Effect } from "effect"
import { readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { afterAll, describe, expect, it } from "vitest"
import { check } from "../../model-check/check/check.ts"
import { rulesOf } from "../../model-check/check/checkpoint-rules.ts"
import { SET_ASIDE } from "../../model-check/engine/checkpoint/checkpoint-folder.ts"
import { CURRENT, SEARCHED_AGAIN } from "../../model-check/engine/checkpoint/stored-rules.ts"
import type { Report } from "../../model-check/engine/report.ts"
import { releaseReservedMemory } from "../model-check/engine/checkpoint/reserved-memory.ts"
import { runnersInMemory } from "../model-check/engine/cluster/runners-in-memory.ts"
import { releasedProject } from "./project.ts"

afterAll(releaseReservedMemory)

const project = releasedProject("0.18.0")
/** A copy that no test resumes. */
const releasedFiles = releasedProject("0.18.0")
const models = await import(pathToFileURL(join(project, "symmetric-names.mjs")).href)

describe.each([{ of: "one process", suffixes: [""] }, { of: "a cluster", suffixes: ["-1", "-2"] }])(
  "a symmetric checkpoint of $of",
  ({ suffixes }) => {
    const foldersOf = (name: string) => suffixes.map((suffix) => join(project, "checkpoints", name + suffix))
    const resume = (name: string, maxDepth: number): Promise<ReadonlyArray<Report>> => {
      const runners = suffixes.length > 1 ? runnersInMemory(suffixes.length) : []
      const memory = process.memoryUsage.rss() + 2 ** 28
      return Promise.all(
        foldersOf(name).map((folder, at) =>
          Effect.runPromise(
            check(models[name], {
              maxDepth,
              memory,
              checkpoint: { folder },
              ...runners[at] && { cluster: runners[at] },
            }),
          )
        ),
      )
    }

    it("keeps its progress if no fingerprint has changed", async () => {
      for (const report of await resume("single", 1)) expect(report.depth).toBe(4)
      // Six nodes with three loads have 8 choose 2 orbits.
      for (const report of await resume("single", 99)) expect(report).toMatchObject({ verdict: "holds", distinct: 28 })
      for (const folder of foldersOf("single")) expect(readdirSync(folder)).not.toContain(SET_ASIDE)
    })

    it("is searched again otherwise, and keeps its files", async () => {
      const journalIn = (folder: string) => readFileSync(join(folder, "run-1/0.states"))
      const journals = foldersOf("paired").map(journalIn)
      for (const { depth, remarks } of await resume("paired", 2)) {
        expect(depth).toBe(2)
        expect(JSON.stringify(remarks)).toContain(`the old files are in the subfolder ${SET_ASIDE}`)
      }
      // There are 130 functions on six unnamed points. A node without a peer stands for a fixed point.
      for (const report of await resume("paired", 99)) expect(report).toMatchObject({ verdict: "holds", distinct: 130 })
      expect(foldersOf("paired").map((folder) => journalIn(join(folder, SET_ASIDE)))).toEqual(journals)
    })
  },
)

it("resumes a checkpoint with pairs of names only if its audit covers all states", () => {
  const rules = (model: string, name: string, audited?: number) => {
    const checkpoint = { folder: join(releasedFiles, "checkpoints", name) }
    return rulesOf(models[model], { checkpoint, memory: process.memoryUsage.rss() + 2 ** 28 }, audited)
  }
  // This search stopped at depth 2, before the first state whose fingerprint has changed.
  expect(rules("paired", "paired-early")).toBe(CURRENT)
  expect(rules("paired", "paired-early", 1)).toBe(SEARCHED_AGAIN)
  expect(rules("single", "single", 1)).toBe(CURRENT)
})
