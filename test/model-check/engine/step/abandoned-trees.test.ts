import { Schema } from "effect"
import * as fc from "fast-check"
import { afterEach, expect, it, vi } from "vitest"
import { DecisionTrees } from "../../../../model-check/engine/ask/decision-tree.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { SearchOptions } from "../../../../model-check/engine/explore/search-options.ts"
import { add, remove, set, variables } from "../../../../src/index.ts"
import { inFull, replay } from "../../../replay.ts"
import { everyKind, load } from "../threads/random-source.ts"
import { outcome } from "../threads/said.ts"

afterEach(() => void vi.restoreAllMocks())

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

// The other kinds rarely have a tree with enough paths.
const KINDS = everyKind({ models: 40, systems: 20, "symmetric models": 40 }).filter(({ kind }) =>
  ["models", "systems", "symmetric models"].includes(kind)
)

// Low thresholds abandon trees before any table has copied from them. Here it happens when the tables are in use.
it.each(KINDS)(
  "abandoning trees at random moments changes no result, in $runs random $kind",
  ({ described, kind, runs }) => {
    let abandoned = 0
    const periods = fc.integer({ min: 2, max: 40 })
    fc.assert(
      fc.property(described, periods, fc.constantFrom("bfs", "dfs"), (described, period, search) => {
        const explored = (limits: SearchOptions) =>
          outcome(new ExplicitSearch(load({ kind, described }), { keepGoing: true, ...limits }))
        vi.restoreAllMocks()
        // A direct call finds successors in another order than a table, so only complete levels can be compared.
        const first = explored({ maxStates: 1_500 })
        const isCut = typeof first !== "string" && first.stopped !== undefined
        const limits: SearchOptions = isCut ? { maxDepth: first.depth - 1 } : { search }
        // The depth and the traces of a depth-first search depend on that order too.
        const compared = (result: typeof first) =>
          limits.search === "dfs" && typeof result !== "string"
            ? { ...result, depth: 0, properties: result.properties.map(([name, verdict]) => [name, verdict]) }
            : result
        const expected = compared(explored(limits))
        // A tree's size is looked at whenever it has learned a path.
        let learned = 0
        vi.spyOn(DecisionTrees.prototype, "bytesOf").mockImplementation(function(this: DecisionTrees, tree) {
          return this.paths(tree) > 2 && ++learned % period === 0 ? Infinity : 0
        })
        expect(compared(explored(limits))).toEqual(expected)
        abandoned += Math.floor(learned / period)
      }),
      { numRuns: runs, ...replay },
    )
    expect(abandoned).toBeGreaterThan(inFull(0))
  },
  7_200_000,
)
