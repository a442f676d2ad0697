/** Mistakes that have given other liveness checkers the wrong verdict, each with a graph that exposes it. */
import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { fair, type Fairness, range, variables } from "../../../../src/index.ts"
import { naiveLasso, naiveLiveness } from "../../../support/naive-liveness.ts"

const STATES = range(0, 4)
const { action, eventually, eventuallyAlways, infinitelyOften, leadsTo, model } = variables({ at: STATES })
const at = (...states: ReadonlyArray<number>) => (s: { readonly at: number }): boolean => states.includes(s.at)

/** An action that leads from one state to the other in each of these pairs. */
const steps = (fairness: Fairness | "none", ...pairs: ReadonlyArray<readonly [from: number, to: number]>) => {
  const step = action(
    { to: STATES },
    (s, { to }) => pairs.some(([from, end]) => from === s.at && end === to) && { at: to },
  )
  return fairness === "none" ? step : fair(step, fairness, [])
}
/** Cycles between states 0 and 1. */
const around = steps("weak", [0, 1], [1, 0])

/** A mistake, a property, the actions, and the length of a shortest lasso from state 0 (stopping counts as a step). */
type Case = readonly [
  mistake: string,
  promise: ReturnType<typeof eventually>,
  actions: ReadonlyArray<ReturnType<typeof steps>>,
  steps?: number,
]

const cases: ReadonlyArray<Case> = [
  ["a cycle that is not fair is reported", eventually(at(2)), [around, steps("strong", [0, 2])]],
  ["weak fairness is treated as strong", eventually(at(2)), [around, steps("weak", [0, 2])], 2],
  ["nothing is fair", eventually(at(1)), [steps("weak", [0, 1])]],
  ["a behaviour stops only where nothing else is possible", eventually(at(1)), [steps("none", [0, 1])], 1],
  ["a behaviour that ends is forgotten", infinitelyOften(at(0)), [steps("weak", [0, 1])], 2],
  ["a single state that one must leave is a cycle", eventually(at(2)), [steps("weak", [0, 1], [1, 2])]],
  ["a step that changes nothing is taken", eventually(at(1)), [steps("weak", [0, 0], [0, 1])]],
  ["a step that changes nothing can be taken", eventually(at(2)), [steps("weak", [0, 1]), steps("weak", [1, 1])], 2],
  [
    "where strong fairness excludes a state, its whole component is excluded",
    eventually(at(3)),
    [around, steps("weak", [1, 2], [2, 1]), steps("strong", [2, 3])],
    2,
  ],
  [
    "no cycle comes to a state twice",
    eventually(at(3)),
    [steps("strong", [0, 1]), steps("strong", [0, 2]), steps("weak", [1, 0], [2, 0])],
    4,
  ],
  ["a step to the goal is ignored", eventually(at(2)), [around, steps("weak", [0, 2], [1, 2])]],
  ["a fair action that cannot be taken must be", eventually(at(4)), [around, steps("strong", [2, 3])], 2],
  [
    "a step of two actions is one of the first",
    eventually(at(2)),
    [steps("strong", [0, 1]), steps("strong", [0, 1]), steps("weak", [1, 0])],
    2,
  ],
  ["a state that is never reached counts", infinitelyOften(at(0)), [around, steps("none", [2, 3])]],
  ["a goal reached in the stem is forgotten", eventually(at(1)), [steps("weak", [0, 1], [1, 2])]],
  ["a response in the stem is forgotten", leadsTo(at(0), at(1)), [steps("weak", [0, 1], [1, 2])]],
  [
    "where two paths join, only the first is considered",
    eventually(at(1)),
    [steps("weak", [0, 1], [0, 2], [1, 3], [2, 3])],
    3,
  ],
  ["infinitely often is treated as eventually always", eventuallyAlways(at(0)), [around], 2],
  ["eventually always is treated as always", eventuallyAlways(at(2)), [steps("weak", [0, 1], [1, 2])]],
  ["only initial states trigger leadsTo", leadsTo(at(1), at(0)), [steps("weak", [0, 1])], 2],
  ["a goal that holds in the triggering state is ignored", leadsTo(at(0), at(0)), [steps("weak", [0, 1])]],
]

describe("the checker avoids the mistake:", () => {
  it.each(cases.map(([mistake, ...graph]) => ({ mistake, graph })))(
    "$mistake",
    ({ graph: [promise, actions, length] }) => {
      const graph = model({
        name: "graph",
        initial: { at: 0 },
        actions: Object.fromEntries(actions.map((action, index) => [`a${index}`, action])),
        properties: { promise },
      })
      const [result] = Effect.runSync(check(graph)).properties
      const { loop, steps = [] } = result?.trace ?? {}
      const verdict = length === undefined ? "holds" : "violated"
      expect([result?.verdict, naiveLiveness(graph, { most: 5 })]).toEqual([verdict, { promise: verdict }])
      if (result === undefined || length === undefined) return
      expect([naiveLasso(graph, result), steps.length - (loop === steps.length - 1 ? 0 : 1)]).toEqual([
        undefined,
        length,
      ])
    },
  )
})
