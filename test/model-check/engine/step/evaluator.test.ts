import { expect, it } from "vitest"
import { abstractionOf, evaluator, reader } from "../../../../model-check/engine/step/evaluator.ts"
import { range, set, UndeclaredRead, variables } from "../../../../src/index.ts"

const { model, refines } = variables({ n: range(0, 9), sent: set(range(0, 9)) })
const counting = model({ name: "counting", initial: { n: 0, sent: [] }, actions: {} })
const state = { n: 3, sent: [1, 4] }

it("evaluates a function on a view of a plain state", () => {
  const evaluate = evaluator(counting)
  expect(evaluate(state, "the sum", (s) => s["n"] + s["sent"].size)).toBe(5)
  expect(evaluate({ n: 0, sent: [] }, "the sum", (s) => s["n"] + s["sent"].size)).toBe(0)
  expect(() => evaluate(state, "a slip", (s) => s["m"])).toThrow(UndeclaredRead)
})

it("reports the reads of a function, including absent elements", () => {
  const [n, sent] = reader(counting)("both", [state], (s) => [s?.["n"], s?.["sent"].has(4), s?.["sent"].has(5)])
  expect(n).toMatchObject({ slot: { name: "n" }, found: [3], isBefore: false })
  expect(sent).toMatchObject({ slot: { name: "sent" }, found: [4], missed: [5], isQueried: false })
  const [before, after] = reader(counting)(
    "a step",
    [state, { n: 4, sent: [] }],
    (one, other) => [one?.["n"], other?.["n"]],
  )
  expect([before, after].map((read) => [read?.isBefore, read?.found])).toEqual([[true, [3]], [false, [4]]])
})

it("maps a state to the abstract model", () => {
  const parity = variables({ isOdd: [false, true] })
  const abstract = parity.model({ name: "parity", initial: { isOdd: false }, actions: {} })
  const seen = abstractionOf(counting, refines(abstract, { isOdd: (s) => s.n % 2 === 1 }))
  expect([seen(state), seen({ n: 4, sent: [] })]).toEqual([{ isOdd: true }, { isOdd: false }])
})
