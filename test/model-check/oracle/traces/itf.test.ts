import * as fc from "fast-check"
import { expect, it } from "vitest"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import { TraceReader } from "../../../../model-check/oracle/traces/trace-reader.ts"
import { type AnyModel, range, variables } from "../../../../src/index.ts"
import { models, replay } from "../../../support/replay.ts"

const NODES = range(0, 3)
const { action, model } = variables({ at: NODES })
const graph = (edges: ReadonlyArray<readonly [number, number]>): AnyModel =>
  model({
    name: "graph",
    initial: { at: 0 },
    actions: {
      move: action({ to: NODES }, (s, { to }) => edges.some(([a, b]) => a === s.at && b === to) && { at: to }),
    },
  })

const read = (of: AnyModel, path: ReadonlyArray<number>, loop: unknown) => {
  const reader = new TraceReader(of, "itf")
  const text = JSON.stringify({ vars: ["at"], states: path.map((at) => ({ at })), loop }, null, 1)
  return { events: [...reader.read(text), ...reader.end()], lines: reader.lines }
}

it("accepts a lasso exactly if its last state is the start of its loop, or has a step to it", async () => {
  const node = fc.constantFrom(...NODES)
  await fc.assert(
    fc.property(fc.array(node, { maxLength: 4 }), fc.array(fc.tuple(node, node)), fc.nat(), (rest, others, number) => {
      const path = [0, ...rest]
      const edges = [...rest.map((to, index) => [path[index], to] as const), ...others]
      const loop = number % path.length
      const [last, start] = [path.at(-1), path[loop]]
      const isClosed = last === start || edges.some(([from, to]) => from === last && to === start)
      const { verdict } = new Oracle(graph(edges), { unlogged: 1 }).judge(read(graph(edges), path, loop).events)
      expect(verdict).toBe(isClosed ? "consistent" : "inconsistent")
    }),
    { numRuns: 1 + models(100), examples: [[[1, 2], [], 0]], ...replay },
  )
})

it("places the step that closes a lasso on the line of loop", () => {
  expect(read(graph([]), [0], 0).lines).toEqual([6, 10])
})

it.each([[2, "there is no state 2"], [-1, "there is no state -1"], ["0", "at loop"]])(
  "rejects the loop %j",
  (loop, message) => expect(() => read(graph([]), [0, 1], loop)).toThrow(message),
)

it("ignores the auxiliary variables of a temporal counterexample, and no others", () => {
  const auxiliary = ["__InLoop", "__saved_at", "__saved_m::at", "__temporal_t_2_unroll", "__q::temporalProps_init"]
  const verdictOf = (path: ReadonlyArray<number>, others: ReadonlyArray<string>): string => {
    const cycle = graph([[0, 1], [1, 0]])
    const states = path.map((at) => ({ at, ...Object.fromEntries(others.map((name) => [name, false])) }))
    const reader = new TraceReader(cycle, "itf")
    const events = [...reader.read(JSON.stringify({ states })), ...reader.end()]
    return new Oracle(cycle, { unlogged: 1 }).judge(events).verdict
  }
  expect(verdictOf([0, 1, 0], auxiliary)).toBe("consistent")
  expect(verdictOf([0, 2, 0], auxiliary)).toBe("inconsistent")
  expect(() => verdictOf([0], [...auxiliary, "__mine"])).toThrow("unknown variable __mine")
  expect(() => verdictOf([0], ["__saved_at"])).toThrow("unknown variable __saved_at")
})
