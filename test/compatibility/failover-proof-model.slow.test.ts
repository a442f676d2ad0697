import { Effect } from "effect"
import { cpSync, readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { check } from "../../model-check/check/check.ts"
import { replay } from "../../model-check/testing/replay.ts"
import { failoverProof } from "../../spec/replication/failover-proof.ts"
import { scratchFolder } from "../support/scratch-folder.ts"

it("resumes a checkpoint that 0.13.0 wrote for the model of the failover proof", async () => {
  const folder = scratchFolder({})
  cpSync(new URL("0.13.0/checkpoints/failover-proof", import.meta.url), folder, { recursive: true })
  const model = failoverProof.model({ s: 2, c: 1 })
  const report = await Effect.runPromise(check(model, { maxStates: 900, checkpoint: { folder } }))
  expect(report).toMatchObject({ distinct: 1076, generated: 4228 })
})

it("replays a trace of that model in which a later request follows the watched one", () => {
  const stored = JSON.parse(readFileSync(new URL("0.13.0/failover-proof-trace.json", import.meta.url), "utf8"))
  const { difference, trace, violation } = replay(failoverProof.model({ s: 1, c: 1, watched: 1 }), stored)
  expect([difference, violation]).toEqual([undefined, undefined])
  expect(trace.steps.at(-1)).toHaveProperty("state.state.s1.sessions.object", 2)
})
