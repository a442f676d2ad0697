import * as fc from "fast-check"
import { expect, it } from "vitest"
import { Memory } from "../../../../model-check/engine/memory.ts"
import { range } from "../../../../src/index.ts"
import { ChildTable } from "../../../../src/model/values/child-table.ts"
import { replay } from "../../../support/replay.ts"

it("behaves like a Map while it grows and nodes are dropped", async () => {
  const node = fc.integer({ min: 1, max: 60 })
  const entry = fc.record({ node, value: fc.nat(100), child: fc.integer({ min: -50, max: 50 }).filter((n) => n !== 0) })
  const step = fc.oneof({ arbitrary: entry, weight: 200 }, { arbitrary: fc.record({ kept: fc.nat(60) }), weight: 1 })
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 3_000, size: "max" }), (steps) => {
      const memory = new Memory()
      const children = new ChildTable(memory)
      const expected = new Map<string, number>()
      for (const step of steps) {
        if ("kept" in step) {
          children.keep((node) => node <= step.kept)
          for (const key of expected.keys()) if (Number(key.split(",")[0]) > step.kept) expected.delete(key)
          continue
        }
        const { child, node, value } = step
        expect(children.set(node, value, child) > 0).toBe(!expected.has(`${node},${value}`))
        expected.set(`${node},${value}`, child)
      }
      const pairs = range(1, 60).flatMap((node) => range(0, 100).map((value) => [node, value] as const))
      expect(pairs.filter(([node, value]) => children.get(node, value) !== (expected.get(`${node},${value}`) ?? 0)))
        .toEqual([])
    }),
    { numRuns: 10, ...replay },
  )
})
