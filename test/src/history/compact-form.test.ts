import * as fc from "fast-check"
import { expect, it } from "vitest"
import { appendLog, growOnlySet, type JudgedObject, keyValueStore, queue } from "../../../model-check/oracle/index.ts"
import { compactFormOf } from "../../../src/history/compact-form.ts"
import { nextStates } from "../../../src/history/transitions.ts"
import { encode } from "../../../src/index.ts"
import { reaching } from "../../support/reaching.ts"

const VALUES = [0, 1, "1", "", "\0", [1], null]
const withValues = (fields: object, values: ReadonlyArray<unknown> = VALUES) =>
  values.map((value) => ({ ...fields, value }))
const SET_READS = [[], [0], [1, 0], [0, 0], ["1", 1], VALUES].map((values) => ({ _tag: "ReadOk", values }))

it.each<[string, JudgedObject, ReadonlyArray<object>]>([
  ["queue", queue(), [...withValues({ _tag: "Enqueue" }), ...VALUES.slice(2).map(() => ({ _tag: "Dequeue" }))]],
  ["log", appendLog(), [...withValues({ _tag: "Append" }), ...[0, 2, -2].map((from) => ({ _tag: "Read", from }))]],
  ["grow-only set", growOnlySet(), [...withValues({ _tag: "Add" }), { _tag: "Read" }]],
  ["store", keyValueStore({ k: 1 }), [
    ...withValues({ _tag: "Append", key: "k" }, ["", "1", "11", "\0", "0", "10"]),
    ...withValues({ _tag: "Put", key: "k" }, [0, "1"]),
    ...["Get", "Get", "Delete"].map((_tag) => ({ _tag, key: "k" })),
  ]],
])("the compact %s has the same results and equal states, on branching runs", async (name, plain, operations) => {
  const seen = { merged: 0, long: 0 }
  const step = fc.record({ back: fc.constantFrom(0, 0, 0, 1, 2, 5), operation: fc.constantFrom(...operations) })
  const property = fc.property(fc.array(step, { maxLength: 60, size: "max" }), (steps) => {
    const compact = compactFormOf(plain)
    const states = [{ plain: plain.initial, compact: compact.initial, depth: 0 }]
    for (const { back, operation } of steps) {
      const from = states.at(-1 - back) ?? states[0]
      const results = "apply" in plain ? [plain.apply(from.plain, operation)[1]] : [{ _tag: "AddOk" }, ...SET_READS]
      for (const answer of [undefined, ...results.map((result) => ({ result }))]) {
        const [expected, actual] = (["plain", "compact"] as const)
          .map((form) => nextStates({ plain, compact }[form], from[form], operation, answer))
        expect(actual).toHaveLength(expected.length)
        if (answer === undefined) states.push({ plain: expected[0], compact: actual[0], depth: from.depth + 1 })
      }
    }
    const countOf = (form: (state: typeof states[number]) => unknown): number =>
      new Set(states.map((state) => encode(form(state)))).size
    const pairs = countOf((state) => [state.plain, state.compact])
    expect(countOf((state) => state.compact)).toBe(pairs)
    // A text has two forms: as it was put, and after an append.
    expect(pairs).toBeLessThanOrEqual((name === "store" ? 2 : 1) * countOf((state) => state.plain))
    if (pairs < states.length) seen.merged++
    if (states.some(({ depth }) => depth > 10)) seen.long++
  })
  await fc.assert(property, reaching(80, { merged: 40, long: 20 }, () => seen))
})
