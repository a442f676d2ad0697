import { Schema } from "effect"
import * as fc from "fast-check"
import { expect, it, vi } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { SearchOptions } from "../../../../model-check/engine/explore/search-options.ts"
import { DecisionTrees } from "../../../../model-check/engine/memo/decision-tree.ts"
import { add, remove, set, variables } from "../../../../src/index.ts"
import { modelDescription, randomModel } from "../../../support/random-model.ts"
import { symmetricDescription, symmetricModel } from "../../../support/random-symmetry.ts"
import { randomSystem, systemDescription } from "../../../support/random-system.ts"
import { reaching } from "../../../support/reaching.ts"
import { liveSystems, modelsOf, paintedGraphs } from "../liveness/live-models.ts"
import { outcome } from "../threads/report-summary.ts"

const { action, always, model } = variables({
  n: Schema.Int,
  isRound: Schema.Boolean,
  hasRung: Schema.Boolean,
  alarms: set(Schema.Int),
})

/**
 * In nine states of ten, `ring` reads every variable, so its tree is abandoned after about 1,150 states. In the tenth it
 * finds no alarm by one and the same path, until the first alarm is set in state `at`.
 */
const clock = (at: number) =>
  model({
    name: "clock",
    initial: { n: 0, isRound: true, hasRung: false, alarms: [] },
    actions: {
      tick: action(({ n }) =>
        n <= at && {
          n: n + 1,
          isRound: (n + 1) % 10 === 0,
          ...(n + 1 === at && { alarms: add(1) }),
          ...(n === at && { alarms: remove(1) }),
        }
      ),
      ring: action((s) => (s.isRound || (s.n > 0 && !s.hasRung)) && s.alarms.size > 0 && { hasRung: true }),
    },
    properties: { silent: always((s) => !s.hasRung) },
  })

it.each([1_200, 1_300])(
  "an action whose tree is abandoned sees an element that first appears in state %i",
  (at) => {
    const search = new ExplicitSearch(clock(at))
    while (!search.run(Infinity));
    expect(search.report()).toMatchObject({ verdict: "violated", depth: at + 2 })
  },
)

/** Runs a search in which every `period`-th path that a grown tree learns makes it too large. */
const abandoning = <A>(period: number, search: () => A): { readonly result: A; readonly abandoned: number } => {
  let learned = 0
  const spy = vi.spyOn(DecisionTrees.prototype, "bytesOf").mockImplementation(function(this: DecisionTrees, tree) {
    return this.paths(tree) > 2 && ++learned % period === 0 ? Infinity : 0
  })
  try {
    return { result: search(), abandoned: Math.floor(learned / period) }
  } finally {
    spy.mockRestore()
  }
}

// Low thresholds abandon trees before any table has copied from them. Here it happens when the tables are in use.
it.each([
  { kind: "models", all: modelsOf(modelDescription, randomModel), runs: 40 },
  { kind: "systems", all: modelsOf(systemDescription, randomSystem), runs: 16 },
  { kind: "symmetric models", all: modelsOf(symmetricDescription, symmetricModel), runs: 30 },
  { kind: "graphs with liveness properties", all: paintedGraphs, runs: 30 },
  { kind: "systems with liveness properties", all: liveSystems, runs: 12 },
])("abandoning trees at random moments changes no result, in random $kind", async ({ all, runs }) => {
  let total = 0
  await fc.assert(
    fc.property(all, fc.integer({ min: 2, max: 40 }), fc.constantFrom("bfs", "dfs"), (model, period, order) => {
      const explored = (options: SearchOptions) => outcome(new ExplicitSearch(model, { keepGoing: true, ...options }))
      // A direct call finds successors in another order than a table, so only complete levels can be compared.
      const first = explored({ maxStates: 1_000 })
      const isCut = typeof first !== "string" && first.stopped !== undefined
      const options: SearchOptions = isCut ? { maxDepth: first.depth - 1 } : { search: order }
      // The depth and the traces of a depth-first search depend on that order too.
      const compared = (result: typeof first) =>
        options.search === "dfs" && typeof result !== "string"
          ? { ...result, depth: 0, properties: result.properties.map(([name, verdict]) => [name, verdict]) }
          : result
      const expected = options.search === "bfs" ? first : explored(options)
      const { abandoned, result } = abandoning(period, () => explored(options))
      expect(compared(result)).toEqual(compared(expected))
      total += abandoned
    }),
    reaching(runs, { abandoned: 1 }, () => ({ abandoned: total })),
  )
}, 7_200_000)
