import { expect, it } from "vitest"
import { estimatedStates, sizeAdvice } from "../../../../model-check/cli/load/size-estimate.ts"

it("squares a pinned count for twice the processes", () => {
  const constants = { nodes: 2, crashes: 0, order: "fifo" }
  const doubled = { ...constants, nodes: 4 }
  expect(estimatedStates({ constants, expected: { verdict: "holds", distinct: 30 } }, doubled)).toBe(900)
  expect(estimatedStates({ constants, expected: { verdict: "holds" } }, doubled)).toBeUndefined()
})

it("names the small configurations, smallest first, only if another is large", () => {
  const feasible = [{ target: "b", estimate: 50 }, { target: "a", estimate: 5 }, { target: "unknown" }]
  expect(sizeAdvice(feasible)).toBeUndefined()
  expect(sizeAdvice([{ target: "huge", estimate: 1e9 }, ...feasible])).toMatch(/ 1 of 4 [^]*enough:\n +a\n +b$/)
})
