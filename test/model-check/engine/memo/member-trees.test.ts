/** The audits find in a function with a member tree what they find with a decision tree, and with no tree. */
import { Schema } from "effect"
import { afterEach, describe, expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { bag, range, record, set, type State, variables } from "../../../../src/index.ts"
import { lower } from "../../../support/thresholds.ts"
import { finished } from "../liveness/live-models.ts"

afterEach(() => lower({}))

const LETTERS = ["a", "b", "c", "d", "e", "f", "g", "h"]
const declared = {
  clock: Schema.Int,
  sent: set(Schema.Int),
  copies: bag(Schema.Int),
  lit: record(["a", "b"], Schema.Boolean),
  wanted: record(["a", "b"], Schema.Boolean),
  queue: Schema.ReadonlySet(Schema.String),
}
type S = State<typeof declared>
const { action, always, model } = variables(declared)

/**
 * Checks an invariant on a clock. The set `sent` holds only the time, up to `ids`. A query of it has a member tree once
 * the set has had two elements. The queue gets its second order at the first tick.
 */
const checked = (holds: (s: S) => boolean, { ids = 0, letters = 2, ticks = 20 } = {}) => {
  lower({ LONG_PATH: 2, LONG_READS_PER_CALL: 0, FEW_LONG_READS: 0 })
  const queue = LETTERS.slice(0, letters)
  const clock = model({
    name: "clock",
    initial: { clock: 0, sent: [-1], copies: [], lit: () => false, wanted: () => false, queue: new Set(queue) },
    actions: {
      tick: action((s) =>
        s.clock < ticks && {
          clock: s.clock + 1,
          sent: [Math.min(s.clock, ids)],
          copies: range(0, Math.min(s.clock, 3)).map(() => 0),
          lit: { b: s.clock > 9 },
          queue: new Set(queue.toReversed()),
        }
      ),
    },
    properties: { holds: always(holds) },
  })
  return finished(new ExplicitSearch(clock, {}))
}

describe("a function with a member tree", () => {
  it("runs once for each list of members", () => {
    const [few, many] = [20, 200].map((ticks) => checked((s) => [...s.sent].length === 1, { ticks }))
    const [alone, longer] = [20, 200].map((ticks) => checked(() => true, { ticks }))
    // Each cross-check is a call too.
    expect(many.userCalls - few.userCalls).toBeLessThan(longer.userCalls - alone.userCalls + 10)
  })

  it("counts the copies in a bag", () => {
    expect(checked((s) => s.sent.size === 0 || [...s.copies].length < 4).verdict).toBe("violated")
    expect(checked((s) => s.sent.size === 0 || s.copies.size < 4).verdict).toBe("violated")
  })

  it("is rejected if its order of reads changes", () => {
    let isLate = false
    const holds = (s: S) => {
      const isIdle = isLate ? !s.wanted.a : !s.wanted.b
      isLate = [...s.sent][0] > 9
      return isIdle
    }
    expect(() => checked(holds, { ids: 20 })).toThrow("is not a pure function")
  })

  it("is rejected if one of its first results changes between two states", () => {
    let calls = 0
    expect(() => checked((s) => s.sent.size === 1 && ++calls !== 40, { ticks: 55 })).toThrow("is not a pure function")
  })

  it("is rejected if one of its first calls compares two records with ===", () => {
    expect(() => checked((s) => [...s.sent][0] < 3 || s.lit !== s.wanted, { ids: 3 })).toThrow("compares lit or wanted")
  })

  it("is tried again in a state that differs only in what a trial has read", () => {
    // The interned queue starts with "a", so only a trial reads `lit.b`.
    const holds = (s: S) => s.sent.size === 0 || !s.lit[[...s.queue][0] as "a" | "b"]
    expect(() => checked(holds)).toThrow("depends on the insertion order of queue")
  })

  it("is tried in further orders if many states share a result", () => {
    const holds = (s: S) => [...s.sent][0] < 2 || ![...s.queue].join("").startsWith("cga")
    expect(checked(holds, { ids: 2, letters: 8, ticks: 4 }).verdict).toBe("holds")
    expect(() => checked(holds, { ids: 2, letters: 8, ticks: 1_000 })).toThrow(
      "depends on the insertion order of queue",
    )
  })
})
