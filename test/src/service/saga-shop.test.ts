import { expect, it } from "vitest"
import { react, unordered } from "../../../src/index.ts"
import { InvalidSaga, sagaShop } from "../../../src/service/index.ts"

const take = { name: "take", service: "stock", does: (left: number) => left - 1, undoes: (left: number) => left + 1 }
const charge = { name: "charge", service: "payment", does: (money: number) => money - 1 }
const shopOf = (...steps: ReadonlyArray<typeof take | typeof charge>) =>
  sagaShop({ steps, services: { stock: 1, payment: 1 }, network: unordered() }).definition

it("an event starts its order's saga once, atomically with its acknowledgement", () => {
  const orders = shopOf(take, charge).processes.find(({ name }) => name === "orders")!.process as any
  const event = { _tag: "Message", message: { _tag: "KeyedRequest", key: "service 1", request: "order" } } as const
  const receive = (state: unknown) => {
    const reaction = react("orders", orders, state, event, { now: 0, from: "outbox.service" })
    if (reaction._tag !== "Next") throw new Error(`the event is ${reaction._tag}`)
    return reaction
  }
  const confirmed = {
    _tag: "Send",
    to: "outbox.service",
    message: { _tag: "Completed", key: "service 1", result: null },
  }
  const started = receive(orders.start.state)
  expect(started.state).toEqual({ "saga.phase": "doing", "saga.at": 0 })
  expect(started.commands).toEqual([
    { _tag: "Send", to: "saga.stock", message: { _tag: "DoStep", saga: "order", step: "take" } },
    { _tag: "SetTimer", timer: "saga.retry", after: 1 },
    confirmed,
  ])
  expect(receive(started.state)).toEqual({ _tag: "Next", state: started.state, commands: [confirmed] })
})

it("rejects a step without a compensation before one that can fail, and an unknown service", () => {
  expect(() => shopOf(charge, take)).toThrow(InvalidSaga)
  expect(() => shopOf(take, { ...charge, service: "bank" })).toThrow("bank")
})
