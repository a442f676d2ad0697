import { Effect } from "effect"
import { cpSync } from "node:fs"
import { expect, it } from "vitest"
import { check } from "../../model-check/check/check.ts"
import { multiPaxosProof } from "../../spec/consensus/multi-paxos-proof.ts"
import { scratchFolder } from "../support/scratch-folder.ts"

it("resumes a checkpoint that 0.11.0 wrote for the model of the Multi-Paxos proof", async () => {
  const folder = scratchFolder({})
  cpSync(new URL("0.11.0/checkpoints/multi-paxos-proof", import.meta.url), folder, { recursive: true })
  const report = await Effect.runPromise(check(multiPaxosProof.model(2), { maxStates: 900, checkpoint: { folder } }))
  expect(report).toMatchObject({ distinct: 2273, generated: 9744 })
})
