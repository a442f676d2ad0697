import * as fc from "fast-check"
import { it } from "vitest"
import { byVersionsInTime } from "../../../../../model-check/oracle/histories/deciders/by-versions.ts"
import type { Entry } from "../../../../../src/history/entry-table.ts"
import { Transitions } from "../../../../../src/history/transitions.ts"
import { WitnessSearch } from "../../../../../src/history/witness.ts"
import { register } from "../../../../../src/index.ts"
import { reaching } from "../../../../support/reaching.ts"

const when = fc.record({ invoked: fc.nat(24), lasts: fc.nat(6) })
const entries = fc.record({
  /** The interval of each write, and whether it completed. */
  writes: fc.array(fc.record({ when, isAnswered: fc.boolean() }), { maxLength: 4 }),
  /** `seen` is the index of a write; an index out of range means the initial value. */
  reads: fc.array(fc.record({ when, seen: fc.nat(4) }), { maxLength: 6 }),
}).map(({ reads, writes }): ReadonlyArray<Entry> => [
  ...writes.map(({ isAnswered, when: { invoked, lasts } }, index) => ({
    operation: { _tag: "Write", value: index + 1 },
    answer: isAnswered ? { result: { _tag: "WriteOk" } } : undefined,
    invoked,
    returned: invoked + lasts,
  })),
  ...reads.map(({ seen, when: { invoked, lasts } }) => ({
    operation: { _tag: "Read" },
    answer: { result: { _tag: "ReadOk", value: seen < writes.length ? seen + 1 : 0 } },
    invoked,
    returned: invoked + lasts,
  })),
])

it("the zone check agrees with the search, and returns a valid linearization", async () => {
  let [yes, no] = [0, 0]
  await fc.assert(
    fc.property(entries, (entries) => {
      const search = new WitnessSearch(new Transitions(register(0)), entries.map((entry) => [entry]))
      search.run()
      const found = byVersionsInTime(register(0), entries)
      if (found === undefined) throw new Error("all values are distinct")
      if ("wrong" in found) {
        no++
        return search.ending === "none"
      }
      yes++
      // The order must respect real time, and be a valid sequential history.
      const inOrder = found.order.map((index) => entries[index])
      const inTime = inOrder.every((one, at) =>
        inOrder.slice(at + 1).every(({ answer, returned }) => answer === undefined || returned >= one.invoked)
      )
      const again = new WitnessSearch(new Transitions(register(0)), [
        inOrder.map((entry) => ({ ...entry, invoked: 0, returned: 0 })),
      ])
      again.run()
      const isWhole = entries.every(({ answer }, index) => answer === undefined || found.order.includes(index))
      return search.ending === "found" && again.ending === "found" && inTime && isWhole
    }),
    reaching(1_000, { yes: 50, no: 50 }, () => ({ yes, no })),
  )
})
