/** Version 0.18.0 checked the model of `proof-model.mjs` without `pacedRetransmission`, and saw no violation. */
import { Effect } from "effect"
import { readdirSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { afterAll, expect, it } from "vitest"
import { check } from "../../model-check/check/check.ts"
import { SET_ASIDE } from "../../model-check/engine/checkpoint/checkpoint-folder.ts"
import { releaseReservedMemory } from "../model-check/engine/checkpoint/reserved-memory.ts"
import { releasedProject } from "./project.ts"

afterAll(releaseReservedMemory)

const project = releasedProject("0.18.0")

it("searches the checkpoint of a proof's model again with all rules, and keeps its files", async () => {
  const { small } = await import(pathToFileURL(join(project, "proof-model.mjs")).href)
  const folder = join(project, "checkpoints/proof-model")
  const report = await Effect.runPromise(check(small, { checkpoint: { folder }, maxStates: 1_000 }))
  expect(report.verdict).toBe("violated")
  expect(readdirSync(folder)).toContain(SET_ASIDE)
})
