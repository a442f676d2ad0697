import * as fc from "fast-check"
import { expect, it } from "vitest"
import { replay } from "./replay.ts"

it("random tests use the fixed seed by default", () => {
  expect(fc.check(fc.property(fc.nat(), () => true)).seed).toBe(replay.seed)
})
