import { Schema } from "effect"
import { expect, it } from "vitest"
import { InitialStates } from "../../../../model-check/engine/explore/initial-states.ts"
import { Paused } from "../../../../model-check/engine/slice.ts"
import { compile } from "../../../../model-check/engine/step/transitions.ts"
import { NoInitialState, range, set, variables } from "../../../../src/index.ts"

const { action, each, model } = variables({ n: Schema.Int, sent: set(Schema.Int) })
const starting = (from: ReadonlyArray<number>) =>
  model({
    name: "starting",
    initial: from.map((n) => ({ n, sent: [n] })),
    actions: { take: action({ m: each("sent") }, (s, { m }) => ({ n: s.n + m, sent: { remove: [m] } })) },
  })
const anything = { validateInitial: () => {} }

it("preserves all initial states when packing one relocates the earlier ones", () => {
  const many = range(1, 100)
  const initial = new InitialStates(starting(many), compile(starting(many)))
  initial.pack(anything)
  expect(initial.plain).toEqual(many.map((n) => ({ n, sent: [n] })))
  expect(initial.path(49, [49]).steps.map(({ state }) => state)).toEqual([{ n: 50, sent: [50] }, { n: 100, sent: [] }])
})

it("resumes after a pause without validating a state twice", () => {
  const transitions = compile(starting([1, 2, 3]))
  const initial = new InitialStates(starting([1, 2, 3]), transitions)
  const seen: Array<number> = []
  let isInterrupted = false
  const validateInitial = (_: Int32Array, index: number) => {
    isInterrupted = !isInterrupted
    if (isInterrupted) throw new Paused()
    seen.push(index)
  }
  for (let turn = 0; turn < 3; turn++) expect(() => initial.pack({ validateInitial: validateInitial })).toThrow(Paused)
  initial.pack({ validateInitial: validateInitial })
  expect(seen).toEqual([0, 1, 2])
})

it("returns an empty path for an unpacked state, and rejects a model without initial states", () => {
  expect(new InitialStates(starting([1]), compile(starting([1]))).path(0, [])).toEqual({ steps: [] })
  expect(() => new InitialStates(starting([]), compile(starting([])))).toThrow(NoInitialState)
})
