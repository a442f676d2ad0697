/**
 * `reduceAll` against the pinned verdicts of the shipped configurations that have a liveness property.
 */
import { expect, it } from "vitest"
import { checkedReducedFirst, type Decision, livenessRows } from "./shipped-progress.ts"

const rows = livenessRows()
const decisions: Array<Decision> = []

it.each(rows)("$name keeps its verdict if the reduced search runs first", async (row) => {
  const { decision, verdict } = await checkedReducedFirst(row)
  expect(verdict).toBe(row.verdict)
  decisions.push(decision)
}, 3_600_000)

// Otherwise a reduced search that always gave up would pass every test above.
it("has proved and refuted most configurations with the reduced search", () => {
  const count = (decision: Decision): number => decisions.filter((one) => one === decision).length
  expect(count("proved")).toBeGreaterThan(150)
  expect(count("refuted")).toBeGreaterThan(70)
})
