import * as fc from "fast-check"
import { expect, it } from "vitest"
import {
  growOnlySet,
  independentObjects,
  judge,
  type RecordedOperation,
} from "../../../../../model-check/oracle/index.ts"
import { range } from "../../../../../src/index.ts"
import { reaching } from "../../../../support/reaching.ts"
import { slow } from "../../../../support/slow.ts"

type Recorded = RecordedOperation<any, any>

const add = (value: number, invoked: number, at?: number): Recorded => ({
  process: "client",
  operation: { _tag: "Add", value },
  invoked,
  outcome: at === undefined ? { _tag: "Unknown" } : { _tag: "Ok", result: { _tag: "AddOk" }, at },
})
const read = (values: ReadonlyArray<number>, invoked: number, at: number): Recorded => ({
  process: "client",
  operation: { _tag: "Read" },
  invoked,
  outcome: { _tag: "Ok", result: { _tag: "ReadOk", values }, at },
})

it.each(["linearizable", "convergent"] as const)("agrees with the general search: %s", async (consistency) => {
  const step = fc.record({ kind: fc.nat(4), value: fc.nat(4), shift: fc.nat(4), lasts: fc.nat(4) })
  const seen = { consistent: 0, inconsistent: 0, unknown: 0 }
  await fc.assert(
    fc.property(fc.array(step, { minLength: 5, maxLength: 12 }), (steps) => {
      const history = steps.map(({ kind, lasts, shift, value }, index) => {
        const values = steps.slice(0, index).filter(({ kind }) => kind < 2).map(({ value }) => value)
        const [invoked, at] = [index + shift, index + shift + lasts]
        const one = kind > 2
          ? read([...new Set(values)], invoked, at)
          : add(value, invoked, kind === 0 ? at : undefined)
        return { ...one, process: `p${index}` }
      })
      const { verdict } = judge(growOnlySet(), history, { consistency, bytes: 1 })
      // The fast path does not apply to a copy.
      expect(verdict).toBe(judge({ ...growOnlySet() }, history, { consistency }).verdict)
      seen[verdict]++
    }),
    reaching(1_500, { consistent: 1, inconsistent: 1 }, () => seen),
  )
})

const adds = range(1, 900).map((value) => add(value, 2 * value, value % 3 === 0 ? undefined : 2 * value + 1))
const present = range(1, 900).filter((value) => value % 6 !== 0)

it("confirms a set test with 300 timeouts, also as one of several sets", () => {
  const history = [...adds, read(present, 2_000, 2_001)]
  expect(judge(growOnlySet(), history, { bytes: 2 ** 16 }).verdict).toBe("consistent")
  const named = history.map((one) => ({ ...one, operation: { ...one.operation, object: "x" } }))
  expect(judge(independentObjects(growOnlySet()), named, { bytes: 2 ** 16 }).verdict).toBe("consistent")
})

slow("names a lost add, and the read that lacks it", () => {
  const last = read(present.filter((value) => value !== 500), 2_000, 2_001)
  expect(judge(growOnlySet(), [...adds, last], { bytes: 2 ** 16 })).toMatchObject({ core: [adds[499], last] })
})
