import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { composedProcess, ignore, InvalidBudget, machine, named } from "../../../src/index.ts"
import { caller, circuitBreaker, fallibleService } from "../../../src/service/index.ts"
import { HandDriven } from "../hand-driven.ts"

/** A role that takes orders, and relies on another service for the payment. */
const orders = () => {
  const { input, next, process, reply } = machine({
    volatile: { told: Schema.Array(Schema.Json) },
    messages: Schema.Never,
    replies: Schema.Int,
  })
  return process({
    initial: { told: [] },
    inputs: {
      order: input({ price: [5, 7] }, (state, { price }) => next(state, reply(price))),
      paid: input({ result: [null] }, ({ told }, { result }) => next({ told: [...told, result] })),
    },
  })
}

it("a fallible service respects its outage budget, and keeps its state across a crash", () => {
  const run = new HandDriven({ processes: [named("service", fallibleService({ outages: 2 }))] })
  const happens = (...inputs: ReadonlyArray<string>) =>
    inputs.map((input) => run.dispatch("service", { _tag: "Input", input, args: {} }))
  expect(happens("recover", "fail", "fail")).toEqual([false, true, false])
  run.crash("service")
  expect(run.states.get("service")).toEqual({ isWell: false, outages: 1 })
  expect(happens("recover", "fail", "recover", "fail")).toEqual([true, true, true, false])
  expect(run.states.get("service")).toEqual({ isWell: true, outages: 2 })
})

describe("a caller", () => {
  it("works as a role of a service that calls another through a breaker", () => {
    const service = composedProcess(
      { orders: orders(), payment: caller({ self: "o1", to: "breaker", calls: 2 }) },
      {
        "payment.call": { orders: (price) => ({ request: price }) },
        "orders.paid": { payment: (reply) => ({ result: reply._tag === "Answer" ? reply.result : reply._tag }) },
      },
    )
    const run = new HandDriven({
      processes: [
        named("o1", service),
        named("breaker", circuitBreaker({ callers: ["o1"], service: "payment" })),
        named("payment", fallibleService({ outages: 1, answer: (price) => `paid ${String(price)}` })),
      ],
    })
    const order = (price: number) => {
      run.dispatch("o1", { _tag: "Input", input: "orders.order", args: { price } })
      run.settle()
    }
    order(5)
    run.dispatch("payment", { _tag: "Input", input: "fail", args: {} })
    order(7)
    expect(run.states.get("o1")["orders.told"]).toEqual(["paid 5", "Failed"])
    expect(run.answers).toEqual([])
  })

  it("makes one call at a time, up to its budget", () => {
    const ann = caller({ self: "ann", to: "orders", calls: 1 })
    const { on } = ann.inputs["call"]
    expect(on({ id: 0, waits: true }, { request: null }, { now: 0 })).toBe(ignore)
    expect(on({ id: 1, waits: false }, { request: null }, { now: 0 })).toBe(ignore)
    const told = (id: number, state: { readonly id: number; readonly waits: boolean }) =>
      ann.receive["Answer"]?.(state, { _tag: "Answer", caller: "ann", id, result: null }, { now: 0, from: "orders" })
    expect(told(2, { id: 2, waits: true })).toMatchObject({ state: { id: 2, waits: false } })
    expect([told(1, { id: 2, waits: true }), told(3, { id: 2, waits: true })]).toEqual([ignore, ignore])
    expect(told(2, { id: 2, waits: false })).toBe(ignore)
    expect(ann.inputs["call"]?.isDue).toBeUndefined()
    const eager = caller({ self: "ann", to: "orders", calls: 1, isDue: true })
    expect(eager.inputs["call"]?.isDue).toBe(true)
    const ends = [{ id: 0, waits: false }, { id: 1, waits: true }, { id: 1, waits: false }]
    expect(ends.map((state) => eager.exhausted?.(state))).toEqual([false, false, true])
    expect(ends.map((state) => ann.exhausted?.(state))).toEqual([false, false, false])
    expect(() => caller({ self: "ann", to: "orders", calls: -1 })).toThrow(InvalidBudget)
    expect(() => fallibleService({ outages: 0.5 })).toThrow(InvalidBudget)
  })
})
