import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { AnyModel } from "../../../../src/index.ts"
import { type CheckpointBug, checkpointProtocol } from "../checkpoint/checkpoint-protocol.ts"
import { type BarrierBug, levelProtocol } from "./level-protocol.ts"
import { type TableBug, tableProtocol } from "./table-protocol.ts"

const checked = (model: AnyModel) => {
  const search = new ExplicitSearch(model, { maxStates: 200_000 })
  while (!search.run(Infinity));
  return search.report()
}

/** The violated properties, with the lengths of their counterexamples. */
const violated = (model: AnyModel) =>
  checked(model).properties.filter(({ verdict }) => verdict === "violated")
    .map(({ name, trace }) => [name, (trace?.steps.length ?? 0) - 1])

it.each([
  { workers: 2, pieces: 5 },
  { workers: 3, pieces: 4 },
  { workers: 1, late: 2, pieces: 4 },
  { workers: 2, late: 1, pieces: 4 },
  { workers: 2, late: 1, pieces: 3, maySuspend: true },
])("the level barrier is correct for $workers threads and any late joiners", (given) => {
  expect(checked(levelProtocol(given))).toMatchObject({ verdict: "holds" })
})

it.each<{ readonly mistake: BarrierBug; readonly violates: string; readonly steps: number }>([
  { mistake: "counts too late", violates: "complete", steps: 25 },
  { mistake: "rests in any level", violates: "barrier", steps: 13 },
  { mistake: "wakes too early", violates: "complete", steps: 17 },
  { mistake: "decides alone", violates: "ends", steps: 19 },
  { mistake: "tells too late", violates: "together", steps: 11 },
])("catches the seeded barrier bug: $mistake", ({ mistake, steps, violates }) => {
  expect(violated(levelProtocol({ workers: 2, late: 1, pieces: 5, mistake }))).toEqual([[violates, steps]])
})

it("catches lost work if a thread overlooks a suspension", () => {
  const model = levelProtocol({ workers: 2, pieces: 2, maySuspend: true, mistake: "overlooks a suspension" })
  expect(violated(model)).toEqual([["complete", 8]])
})

it("the shared table reports a state as new to exactly one thread", () => {
  expect(checked(tableProtocol())).toMatchObject({ verdict: "holds" })
})

it.each<{ readonly mistake: TableBug; readonly steps: number }>([
  { mistake: "looks before it enters", steps: 19 },
  { mistake: "does not wait for the second lane", steps: 18 },
  { mistake: "takes a place without compare-and-swap", steps: 18 },
])("catches the seeded table bug: $mistake", ({ mistake, steps }) => {
  expect(violated(tableProtocol(mistake))).toEqual([["once", steps]])
})

it.each([{ threads: 1, levels: 5 }, { threads: 3, levels: 5 }])(
  "the checkpoints of $threads threads survive a crash at any point",
  (given) => {
    expect(checked(checkpointProtocol(given))).toMatchObject({ verdict: "holds" })
  },
)

it.each<{ readonly mistake: CheckpointBug; readonly violates: string; readonly steps: number }>([
  { mistake: "has one file", violates: "survives", steps: 4 },
  { mistake: "writes nothing when it comes late", violates: "survives", steps: 6 },
  { mistake: "names itself alone", violates: "whole", steps: 8 },
])("catches the seeded checkpoint bug: $mistake", ({ mistake, steps, violates }) => {
  expect(violated(checkpointProtocol({ threads: 2, levels: 5, mistake }))).toEqual([[violates, steps]])
})
