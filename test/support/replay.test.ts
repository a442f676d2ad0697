import * as fc from "fast-check"
import { expect, it } from "vitest"
import { replay } from "./replay.ts"
import { runDetails } from "./run-details.ts"

it("random tests use the fixed seed by default", async () => {
  expect((await runDetails(fc.property(fc.nat(), () => true))).seed).toBe(replay.seed)
})
