import { Effect } from "effect"
import { cpSync, readdirSync } from "node:fs"
import { expect, it } from "vitest"
import { check } from "../../model-check/check/check.ts"
import { SET_ASIDE } from "../../model-check/engine/checkpoint/checkpoint-folder.ts"
import { multiPaxosProof } from "../../spec/consensus/multi-paxos-proof.ts"
import { deadlineProof } from "../../spec/service/deadline-proof.ts"
import { scratchFolder } from "../support/scratch-folder.ts"

it("resumes a checkpoint that 0.11.0 wrote for the model of the Multi-Paxos proof", async () => {
  const folder = scratchFolder({})
  cpSync(new URL("0.11.0/checkpoints/multi-paxos-proof", import.meta.url), folder, { recursive: true })
  const report = await Effect.runPromise(check(multiPaxosProof.model(2), { maxStates: 900, checkpoint: { folder } }))
  expect(report).toMatchObject({ distinct: 2273, generated: 9744 })
})

it("searches again if the model of a proof has changed since 0.20.0, and keeps the old checkpoint", async () => {
  const folder = scratchFolder({})
  cpSync(new URL("0.20.0/checkpoints/deadline-proof", import.meta.url), folder, { recursive: true })
  const model = deadlineProof.model(2)
  const report = await Effect.runPromise(check(model, { maxDepth: 3, checkpoint: { folder } }))
  const { distinct, generated } = await Effect.runPromise(check(model, { maxDepth: 3 }))
  expect(report).toMatchObject({ distinct, generated, remarks: [expect.stringContaining("the search started again")] })
  expect(readdirSync(`${folder}/${SET_ASIDE}`)).toContain("run-1")
})
