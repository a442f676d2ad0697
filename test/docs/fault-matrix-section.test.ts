import { expect, it } from "vitest"
import { faultMatrixSection } from "../../docs/generator/fault-matrix-section.ts"

const markup = ["commit/two-phase-commit", "lock/optimistic-lock"].map((name) => faultMatrixSection({ name })?.markup)
  .join("")

it("calls a cell safe only if its safety was searched exhaustively", () => {
  const cells = Array.from(
    markup.matchAll(/>(\w+)<\/b><i role="img" aria-label="(\w+)"/g),
    ([, word, search]) => `${word} ${search}`,
  )
  expect(cells).not.toContain("safe fuzzed")
  expect(cells).toEqual(expect.arrayContaining(["safe exhaustive", "safe mixed", "passed fuzzed", "blocks fuzzed"]))
})

it("says that a property holds only of the cells in which it was searched exhaustively", () => {
  const claims = Array.from(markup.matchAll(/<\/b>([^<]*\bholds?\b[^<]*)/g), ([, claim]) => claim.trim())
  expect(new Set(claims.filter((claim) => claim.includes("progress hold")))).toEqual(
    new Set(["●: Safety and progress hold."]),
  )
  expect(claims.filter((claim) => claim.includes("○"))).toEqual([])
})
