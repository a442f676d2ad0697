import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { named, unordered } from "../../../src/index.ts"
import {
  choreographedSaga,
  fallibleService,
  idempotencyKey,
  saga,
  type SagaStep,
  transactionalOutbox,
} from "../../../src/service/index.ts"
import { HandDriven } from "../hand-driven.ts"

const network = unordered()

const fail = (): never => {
  throw new Error("declined")
}

/** Callbacks that throw, or whose return values can be neither stored nor sent. */
const FAILING: ReadonlyArray<readonly [string, () => any]> = [
  ["an exception", fail],
  ["an undefined field", () => ({ coupon: undefined })],
  ["NaN", () => NaN],
  ["a Date", () => new Date(0)],
  ["a rejected promise", async () => fail()],
]

const choose = (run: HandDriven, process: string, input: string, args = {}): void => {
  run.dispatch(process, { _tag: "Input", input, args })
  run.settle()
}

/** An account that throws on an overdraft. */
const account = {
  initial: 0,
  apply: (balance: number, amount: number) => [balance + amount < 0 ? fail() : balance + amount, "ok"] as const,
}

describe("a service with idempotency keys", () => {
  it("stores the failure of an operation, and serves the next client", () => {
    const requests = [{ key: "debit", request: -1 }, { key: "credit", request: 5 }]
    const run = new HandDriven(idempotencyKey({ object: account, requests, network }).definition)
    run.settle()
    while (run.timeout("service", "work")) run.loseAll()
    // The debit would succeed by now.
    run.timeout("c1", "retry")
    run.settle()
    expect(run.states.get("c1").answer.result).toMatchObject({ _tag: "OperationFailed" })
    expect(run.states.get("service").object).toBe(5)
  })

  it("stores a failure if apply returns a state that is not JSON", () => {
    const object = { initial: 0, apply: () => [NaN, null] as const }
    const run = new HandDriven(idempotencyKey({ object, requests: [{ key: "k", request: 1 }], network }).definition)
    run.settle()
    run.timeout("service", "work")
    expect(run.states.get("service")).toMatchObject({ object: 0, done: [{ result: { _tag: "OperationFailed" } }] })
  })

  it("stores the original request, although apply changes its argument", () => {
    const object = { initial: 0, apply: (_: number, items: Array<number>) => [items.pop(), null] as const }
    const run = new HandDriven(idempotencyKey({ object, requests: [{ key: "k", request: [7] }], network }).definition)
    run.settle()
    run.timeout("service", "work")
    expect(run.states.get("service")).toMatchObject({ object: 7, done: [{ request: [7] }] })
  })

  it("undoes the changes in place of an operation that throws", () => {
    const object = {
      initial: { balance: 0 },
      apply: (state: { balance: number }) => [state, --state.balance < 0 && fail()] as const,
    }
    const run = new HandDriven(idempotencyKey({ object, requests: [{ key: "k", request: 1 }], network }).definition)
    run.settle()
    run.timeout("service", "work")
    expect(run.states.get("service")).toMatchObject({ object: { balance: 0 }, done: [{ key: "k" }] })
  })
})

describe("an outbox", () => {
  const committing = (...orders: ReadonlyArray<number>): HandDriven => {
    const run = new HandDriven(
      transactionalOutbox({ orders, eventOf: (order) => order || fail(), object: account, network }).definition,
    )
    for (const order of orders) for (const input of ["begin", "commit"]) choose(run, "service", input, { order })
    return run
  }

  it("rolls back an order whose event cannot be created", () => {
    expect(committing(0, 1).states.get("service")).toMatchObject({ committed: [1], outbox: [{ event: 1 }], open: [] })
  })

  it.each(FAILING)("rolls back an order whose eventOf gives %s", (_, eventOf) => {
    const run = new HandDriven(transactionalOutbox({ orders: [1], eventOf, object: account, network }).definition)
    for (const input of ["begin", "commit"]) choose(run, "service", input, { order: 1 })
    expect(run.states.get("service")).toMatchObject({ lastId: 1, committed: [], outbox: [], open: [] })
  })

  it("stores the original order, although eventOf changes its argument", () => {
    const eventOf = (items: any) => items.pop()
    const run = new HandDriven(transactionalOutbox({ orders: [[7]], eventOf, object: account, network }).definition)
    for (const input of ["begin", "commit"]) choose(run, "service", input, { order: [7] })
    expect(run.states.get("service")).toMatchObject({ committed: [[7]], outbox: [{ event: 7 }] })
  })

  it("sends an event again until the consumer no longer throws", () => {
    const run = committing(-1, 5)
    const relay = (): number => {
      run.timeout("service", "relay")
      run.settle()
      return run.states.get("consumer").object
    }
    expect([relay(), relay(), relay()]).toEqual([5, 4, 4])
  })
})

it.each(FAILING)("a call fails if the service's answer gives %s", (_, answer) => {
  const run = new HandDriven({ processes: [named("s", fallibleService({ outages: 0, answer }))] })
  const message = { _tag: "Call", caller: "c1", id: 1, request: null }
  run.dispatch("s", { _tag: "Message", message }, "c1")
  expect(run.inTransit).toMatchObject([{ to: "c1", message: { _tag: "Failed", id: 1 } }])
})

it("a repeated call gets the same answer, although answer changes its argument", () => {
  const answer = (items: any) => items.pop()
  const run = new HandDriven({ processes: [named("s", fallibleService({ outages: 0, answer }))] })
  const message = { _tag: "Call", caller: "c1", id: 1, request: [1, 2] }
  for (let copy = 0; copy < 2; copy++) run.dispatch("s", { _tag: "Message", message }, "c1")
  expect(run.inTransit).toMatchObject([{ message: { result: 2 } }, { message: { result: 2 } }])
})

describe.each([
  {
    name: "an orchestrated saga",
    systemOf: saga,
    begin: (run: HandDriven, saga: string) => choose(run, saga, "begin"),
  },
  {
    name: "a choreographed saga",
    systemOf: choreographedSaga,
    begin: (run: HandDriven, saga: string) => choose(run, "stock", "begin", { saga }),
  },
])("$name", ({ begin, systemOf }) => {
  const take: SagaStep<number> = {
    name: "take",
    service: "stock",
    does: (left) => left - 1,
    undoes: (left) => left + 1,
  }
  const charge: SagaStep<number> = { name: "charge", service: "payment", does: fail }
  const restock: SagaStep<number> = { name: "restock", service: "stock", does: (left) => left + 10 }
  const shopOf = (...order: ReadonlyArray<SagaStep<number>>) =>
    systemOf({
      sagas: { order, delivery: [restock] },
      services: { stock: 1, payment: 1 },
      network: unordered({ duplication: "unbounded" }),
    })

  it.each(FAILING)("compensates the steps before one that gives %s", (_, does) => {
    const run = new HandDriven(shopOf(take, { ...charge, does }).definition)
    begin(run, "order")
    expect([run.answers, run.states.get("stock").kept]).toEqual([[{ saga: "order", outcome: "undone" }], 1])
  })

  it("lets a step and its compensation change the data in place, and undoes a rejected step's changes", () => {
    const noting = (note: string) => (notes: Array<string>) => notes.push(note) > 0 ? notes : undefined
    const order: ReadonlyArray<SagaStep> = [
      { name: "take", service: "stock", does: noting("taken"), undoes: noting("returned") },
      { name: "charge", service: "payment", does: (notes) => void noting("charged")(notes) },
    ]
    const services = { stock: [], payment: [] }
    const run = new HandDriven(systemOf({ sagas: { order }, services, network }).definition)
    begin(run, "order")
    expect([run.states.get("stock").kept, run.states.get("payment").kept]).toEqual([["taken", "returned"], []])
    expect(services).toEqual({ stock: [], payment: [] })
  })

  const unlessLow = (left: number): number => left < 5 ? fail() : left + 1

  it.each([
    ["compensation", [{ ...take, undoes: unlessLow }, charge], "undone", 11],
    [
      "compensation with invalid data",
      [{ ...take, undoes: (left: number) => left < 5 ? NaN : left + 1 }, charge],
      "undone",
      11,
    ],
    ["retriable step", [{ ...take, does: unlessLow, isRetriable: true }], "done", 12],
  ])("tries a failed %s again", (_, steps, outcome, left) => {
    const run = new HandDriven(shopOf(...steps).definition)
    begin(run, "order")
    expect(run.answers).toEqual([])
    run.crash("stock")
    run.restart("stock")
    run.loseAll()
    begin(run, "delivery")
    run.timeout("order", "retry")
    run.settle()
    expect([run.answers.at(-1), run.states.get("stock").kept]).toEqual([{ saga: "order", outcome }, left])
  })

  it("lists a step's exception in a check, and fails the check on a programming error", () => {
    const checking = (does: SagaStep["does"]) => Effect.runSync(check<any>(shopOf(take, { ...charge, does }).model()))
    expect(checking(fail).caught).toMatchObject([{ kind: "exception", callback: "charge.does" }])
    expect(() => checking((kept) => kept.account.balance)).toThrow("TypeError")
    expect(() => checking(() => NaN)).toThrow("charge.does must return no undefined, NaN")
  })
})
