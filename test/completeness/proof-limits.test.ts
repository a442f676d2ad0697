import { expect, it } from "vitest"
import { PROOF_LIMITS } from "../../docs/generator/proof-limits.ts"
import { proofs } from "../../model-check/suites/proofs.ts"

it("the site knows what each proof leaves out", () => {
  expect(Object.keys(PROOF_LIMITS).toSorted(), "give each proof an entry in docs/generator/proof-limits.ts")
    .toEqual(proofs.map(({ name }) => name).toSorted())
})
