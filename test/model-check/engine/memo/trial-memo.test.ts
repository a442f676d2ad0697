/** The order audit skips a call that looks up the same keys as an earlier one. That must never hide a dependence. */
import { Effect, Result, Schema } from "effect"
import * as fc from "fast-check"
import { inspect, isDeepStrictEqual } from "node:util"
import { expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { GROUPED_INSTANCES } from "../../../../model-check/engine/thresholds.ts"
import { type AnyModel, range, variables } from "../../../../src/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow } from "../../../support/slow.ts"

const Members = Schema.ReadonlySet(Schema.String)
const Counts = Schema.ReadonlyMap(Schema.String, Schema.Int)
const { action, always, model } = variables({ flags: Members, counts: Counts, queue: Members })

interface State {
  readonly flags: ReadonlySet<string>
  readonly counts: ReadonlyMap<string, number>
  readonly queue: ReadonlySet<string>
}

const resultOf = (checked: AnyModel): string => {
  const result = Effect.runSync(Effect.result(check(checked)))
  return Result.isSuccess(result) ? result.success.verdict : result.failure.reason._tag
}

/** All three containers vary. `flags` and `counts` have two to five entries, and `queue` has three. */
const outcomeOf = (holds: (s: State) => boolean): string => {
  const checked = model({
    name: "look-ups",
    initial: { flags: new Set("xy"), counts: new Map([["x", 1], ["y", 1]]), queue: new Set("pqr") },
    actions: {
      reverse: action((s) => ({
        flags: new Set([...s.flags].toReversed()),
        counts: new Map([...s.counts].toReversed()),
        queue: new Set([...s.queue].toReversed()),
      })),
      raise: action({ key: [..."abc"] }, (s, { key }) => ({ flags: new Set(s.flags).add(key) })),
      count: action({ count: [1, 2] }, (s, { count }) => ({ counts: new Map(s.counts).set("a", count) })),
    },
    properties: { p: always(holds) },
  })
  return resultOf(checked)
}

const CONDITIONS: { readonly [name: string]: (s: State) => boolean } = {
  a: (s) => s.flags.has("a"),
  notA: (s) => !s.flags.has("a"),
  b: (s) => s.flags.has("b"),
  four: (s) => s.flags.size === 4,
  full: (s) => s.flags.size === 5,
  twice: (s) => s.counts.get("a") === 2,
  equal: (s) => isDeepStrictEqual(s.flags, new Set("xybc")),
  printed: (s) => inspect(s.flags).includes("'c'"),
}

/** All states, but for the order of `queue`. */
const STATES = ["", "a", "b", "c", "ab", "ac", "bc", "abc"].flatMap((flags) =>
  [1, 2].map((count) => ({ flags: new Set(`xy${flags}`), counts: new Map([["a", count]]), queue: new Set<string>() }))
)

slow("finds a dependence that needs certain answers to look-ups, and one order", async () => {
  const seen = { dependent: 0, independent: 0 }
  const conditions = fc.shuffledSubarray(Object.keys(CONDITIONS), { minLength: 1, maxLength: 3 })
  await fc.assert(
    fc.property(conditions, fc.constantFrom("prq", "qpr", "qrp", "rpq"), fc.boolean(), (names, order, isFirst) => {
      const isMet = (s: State) => names.every((name) => CONDITIONS[name](s))
      const isInOrder = (s: State) => [...s.queue].join("") === order
      // Destructuring reads all variables, so that the calls differ in nothing but the answers.
      const outcome = outcomeOf(({ ...s }) => isFirst ? !(isInOrder(s) && isMet(s)) : !(isMet(s) && isInOrder(s)))
      const isDependent = STATES.some(isMet)
      seen[isDependent ? "dependent" : "independent"]++
      expect(outcome).toBe(isDependent ? "OrderDependent" : "holds")
    }),
    reaching(60, { dependent: 20, independent: 2 }, () => seen),
  )
})

slow("does not try the orders again for another set that gives the same answers", () => {
  const runs = (isFlagged: (flags: ReadonlySet<string>) => boolean): number => {
    let count = 0
    expect(outcomeOf((s) => (count++, isFlagged(s.flags) && [...s.queue].length === 3))).toBe("holds")
    return count
  }
  const [same, distinct] = [[..."xxx"], [..."abc"]].map((keys) =>
    runs((flags) => keys.map((key) => flags.has(key)).length === 3)
  )
  expect(same).toBeLessThan(distinct * 0.7)
})

// The instances of an action share one call until it reads an argument. Here only a trial does.
it.each([
  ["the first instance, in the state that splits the group", 1, 1],
  ["another instance, in a later state with the same answers", 2, 2],
])("finds a dependence of %s", (_, client, count) => {
  const initial: State = { flags: new Set("xy"), counts: new Map([["a", 1]]), queue: new Set("pqr") }
  const checked = model({
    name: "grouped",
    initial: [initial, { ...initial, flags: new Set("yx"), queue: new Set("rqp") }],
    actions: {
      raise: action(() => ({ flags: new Set("xyz"), counts: new Map([["a", 2]]) })),
      serve: action(
        { client: range(1, GROUPED_INSTANCES) },
        (s, args) =>
          s.flags.has("x") && [...s.queue].join("") === "qpr" && args.client === client &&
          s.counts.get("a") === count && { counts: new Map() },
      ),
    },
  })
  expect(resultOf(checked)).toBe("OrderDependent")
})
