/**
 * A sample of `shipped-progress.long.test.ts`: small configurations to which a reduction applies.
 */
import { expect, it } from "vitest"
import { plan } from "../../../../../model-check/check/plan.ts"
import { checkedReducedFirst, type Decision, livenessRows } from "./shipped-progress.ts"

const rows = livenessRows((index, states = Infinity) => index % 8 === 0 && states <= 20_000)
  .filter(({ model }) => plan(model(), { reduceAll: true }).progress !== undefined)
const decisions: Array<Decision> = []

it.each(rows)("$name keeps its verdict if the reduced search runs first", async (row) => {
  const { decision, verdict } = await checkedReducedFirst(row)
  expect(verdict).toBe(row.verdict)
  decisions.push(decision)
})

it("has proved and refuted configurations with the reduced search", () => {
  expect(decisions.filter((one) => one === "proved").length).toBeGreaterThan(5)
  expect(decisions.filter((one) => one === "refuted").length).toBeGreaterThan(2)
})
