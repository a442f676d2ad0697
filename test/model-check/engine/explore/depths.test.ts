import * as fc from "fast-check"
import { expect, it } from "vitest"
import { Depths } from "../../../../model-check/engine/explore/depths.ts"
import { Memory } from "../../../../model-check/engine/memory.ts"
import { replay } from "../../../support/replay.ts"

it("counts each state once, and reopens it whenever a shorter path is found", async () => {
  const event = fc.record({ state: fc.nat(2_000), depth: fc.integer({ min: 1, max: 9 }), expands: fc.boolean() })
  await fc.assert(
    fc.property(fc.array(event), (events) => {
      const depths = new Depths(new Memory())
      const known = new Map<number, { least: number; expanded: boolean }>()
      for (const { depth, expands, state } of events) {
        const before = known.get(state)
        const isLess = before === undefined ? depths.found(state, depth) : depths.relax(state, depth)
        expect(isLess).toBe(before && depth < before.least)
        const { expanded, least } = {
          expanded: before?.expanded ?? false,
          least: Math.min(before?.least ?? depth, depth),
        }
        expect(depths.weight(state, least + 1)).toBe(-1)
        expect(depths.weight(state, least)).toBe(expanded ? 0 : 1)
        if (expands) depths.expanded(state, least)
        known.set(state, { least, expanded: expanded || expands })
      }
      const deepest = Math.max(0, ...[...known.values()].map(({ least }) => least))
      expect([depths.reaches(Math.max(1, deepest)), depths.reaches(deepest + 1)]).toEqual([known.size > 0, false])
    }),
    replay,
  )
})
