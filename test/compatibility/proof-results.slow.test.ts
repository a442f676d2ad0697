import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { type ProofResult, proofText } from "../../model-check/proof/index.ts"
import { proofsOf } from "../model-check/proof/modules.ts"
import { resultOf, usersResultOf } from "../model-check/proof/solver.ts"

const textOf = (name: string): string => readFileSync(new URL(`0.4.0/${name}`, import.meta.url), "utf8")
const stored: ReadonlyArray<ProofResult> = JSON.parse(textOf("proof-results.json")).proofs

it("proof results of 0.4.0 print", () => {
  expect(stored.map(proofText)).toEqual([
    expect.stringContaining("proved  natural: Each counter is natural."),
    expect.stringContaining("zero is false: the model checker violates it in 1 step"),
    expect.stringContaining("refused: anything is vacuous"),
  ])
})

/** Sentences may be reworded, and the amount of work may change. */
const VARYING = new Set(["scope", "trusted", "notCovered", "reason", "queries", "steps", "states"])

const comparable = (result: ProofResult): object =>
  JSON.parse(JSON.stringify(result, (key, value) => VARYING.has(key) ? typeof value : value))

it.each([usersResultOf, resultOf])("proofs of 0.4.0 have the same results, with every field: %#", async (run) => {
  const proofs = await proofsOf(textOf("proofs.mjs").replaceAll(/^import .*/gm, ""))
  for (const [index, result] of stored.entries()) {
    expect(comparable(await run(proofs[index]))).toMatchObject(comparable(result))
  }
})
