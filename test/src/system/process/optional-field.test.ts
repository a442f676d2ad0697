import { Schema } from "effect"
import { expect, it } from "vitest"
import { composedProcess, machine, react, recovered } from "../../../../src/index.ts"
import { logOf } from "../../../../src/runtime/storage/log.ts"

const { input, next, process } = machine({
  durable: { floor: Schema.optionalKey(Schema.Int) },
  volatile: { count: Schema.Int },
  messages: Schema.Never,
})
const counter = process({
  initial: { count: 0 },
  inputs: {
    tick: input((state) => next({ ...state, count: state.count + 1 })),
    save: input(({ count }) => next({ count, floor: count })),
    clear: input(({ count }) => next({ count })),
    spoil: input(({ count }) => next({ count, floor: 0.5 })),
  },
})
const after = (input: string) => react("p", counter, { count: 1 }, { _tag: "Input", input, args: {} }, { now: 0 })

it("a state may omit a field that is an optional key", () => {
  expect([after("tick"), after("save")]).toMatchObject([{ state: { count: 2 } }, { state: { count: 1, floor: 1 } }])
  expect([recovered(counter, { count: 1 }), recovered(counter, { count: 1, floor: 1 })])
    .toStrictEqual([{ count: 0 }, { count: 0, floor: 1 }])
})

it("an optional field that is present must fit its Schema", () => {
  expect(() => after("spoil")).toThrow("floor")
})

it("a role of a composed process may omit and drop an optional field", () => {
  const whole = composedProcess({ a: counter })
  const stateAfter = (state: any, input: string) => {
    const reaction = react("p", whole, state, { _tag: "Input", input, args: {} }, { now: 0 })
    return reaction._tag === "Next" && reaction.state
  }
  expect(stateAfter({ "a.count": 0 }, "a.tick")).toStrictEqual({ "a.count": 1 })
  expect(stateAfter({ "a.count": 0, "a.floor": 0 }, "a.clear")).toStrictEqual({ "a.count": 0 })
})

it("the runtime's log stores an optional field while it is present", () => {
  const { changes, read } = logOf(counter)
  const [absent, present] = [{ count: 0 }, { count: 0, floor: 3 }]
  expect([changes(absent, present).get("floor"), changes(present, absent).get("floor")]).toEqual(["3", null])
  expect(read("main", new Map([["", `{"waiting":[]}`]])).log).toStrictEqual({})
})
