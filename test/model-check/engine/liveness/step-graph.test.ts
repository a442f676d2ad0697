import { expect, it } from "vitest"
import { StepGraph } from "../../../../model-check/engine/liveness/step-graph.ts"
import { Memory } from "../../../../model-check/engine/memory.ts"

it("keeps the effect of each step near the memory limit, where its arrays grow by different amounts", () => {
  const memory = new Memory()
  const graph = new StepGraph(memory, 1)
  for (let step = 0; step < 1_024; step++) graph.step(0, step, 0)
  // There is room to double one array of steps, and then to grow the other by a little.
  memory.limit = memory.held + 10_000
  graph.step(0, 1_024, 0)
  memory.lift()
  for (let step = 1_025; step < 2_000; step++) graph.step(0, step, 0)
  expect(graph.effect(1_999)).toBe(1_999)
})
