import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { sagaProperties } from "../../../spec/service/index.ts"
import { defer, InvalidDefinition, named, react, unordered } from "../../../src/index.ts"
import { InvalidSaga, saga, sagaOrchestrator, sagaParticipant, type SagaStep } from "../../../src/service/index.ts"
import { HandDriven } from "../hand-driven.ts"

const take: SagaStep<number> = {
  name: "take",
  service: "stock",
  does: (left) => left > 0 ? left - 1 : undefined,
  undoes: (left) => left + 1,
}
const charge: SagaStep<number> = {
  name: "charge",
  service: "payment",
  does: (account) => account > 0 ? account - 1 : undefined,
  undoes: (account) => account + 1,
}
const ship: SagaStep<number> = { name: "ship", service: "van", does: (room) => room > 0 ? room - 1 : undefined }

const shop = (
  services: { readonly [service: string]: number },
  steps: ReadonlyArray<SagaStep> = [take, charge, ship],
) => {
  const run = new HandDriven(saga({ sagas: { order1: steps }, services, network: unordered(), deadline: 5 }).definition)
  const kept = () => Object.keys(services).map((service) => run.states.get(service).kept)
  return { run, kept, begin: () => run.dispatch("order1", { _tag: "Input", input: "begin", args: {} }) }
}

describe("a saga", () => {
  it("runs its steps sequentially, with 2 messages, 2 delays and 2 forced writes each", () => {
    const { begin, kept, run } = shop({ stock: 1, payment: 1, van: 1 })
    expect(begin()).toBe(true)
    expect(run.settle()).toBe(6)
    expect(kept()).toEqual([0, 0, 0])
    expect(run.answers).toEqual([{ saga: "order1", outcome: "done" }])
    expect([run.sent, run.forced()]).toEqual([6, 7])
    expect(run.timers).toEqual(new Set())
    expect(begin()).toBe(false)
  })

  it.each(["StepDone", "StepRefused", "StepUndone"])("ignores %s of another saga's step of the same name", (_tag) => {
    const { begin, run } = shop({ stock: 1, payment: 1, van: 1 })
    begin()
    const responses = ["order0", "order1"].map((saga) => ({ _tag, saga, step: "take" }))
    expect(responses.map((message) => run.dispatch("order1", { _tag: "Message", message }))).toEqual([false, true])
  })

  it("compensates the steps before a rejected one in reverse order", () => {
    const { begin, kept, run } = shop({ stock: 1, payment: 1, van: 0 })
    begin()
    const undone: Array<unknown> = []
    while (run.inTransit.length > 0) {
      undone.push(...run.inTransit.flatMap(({ message, to }) => message._tag === "UndoStep" ? [to] : []))
      run.deliver()
    }
    expect(undone).toEqual(["payment", "stock"])
    expect(kept()).toEqual([1, 1, 0])
    expect(run.answers).toEqual([{ saga: "order1", outcome: "undone" }])
  })

  it("resumes from its log after a crash", () => {
    const { begin, kept, run } = shop({ stock: 1, payment: 1, van: 1 })
    begin()
    run.settle(() => run.states.get("order1").at === 1)
    run.loseAll()
    run.crash("order1")
    run.restart("order1")
    run.settle()
    expect(kept()).toEqual([0, 0, 0])
    run.crash("order1")
    run.restart("order1")
    expect(run.answers).toEqual([{ saga: "order1", outcome: "done" }, { saga: "order1", outcome: "done" }])
  })

  it("aborts at its deadline, and rejects a delayed request", () => {
    const { begin, kept, run } = shop({ stock: 1, payment: 1, van: 1 })
    begin()
    expect([run.after.get("order1: retry"), run.after.get("order1: deadline")]).toEqual([1, 5])
    const late = run.inTransit.splice(0)
    run.timeout("order1", "deadline")
    run.settle()
    expect(run.answers).toEqual([{ saga: "order1", outcome: "undone" }])
    run.inTransit = late
    run.settle()
    expect(kept()).toEqual([1, 1, 1])
    expect(run.answers).toHaveLength(1)
  })

  it("cannot abort while it waits for a step without a compensation", () => {
    const { begin, kept, run } = shop({ stock: 1, payment: 1, van: 1 })
    begin()
    run.settle(() => run.states.get("order1").at === 2)
    expect(run.timers).toEqual(new Set(["order1: retry"]))
    run.settle()
    expect(kept()).toEqual([0, 0, 0])
  })

  it("has no deadline if its only step has no compensation", () => {
    const { begin, run } = shop({ van: 1 }, [ship])
    begin()
    expect(run.timers).toEqual(new Set(["order1: retry"]))
  })

  it("waits for a retriable step that cannot be done yet", () => {
    const later = { ...ship, isRetriable: true }
    const van = sagaParticipant({ self: "van", initialData: 0, steps: [later] })
    const ask = { _tag: "Message", message: { _tag: "DoStep", saga: "order1", step: "ship" } } as const
    expect(react("van", van, van.start.state, ask, { now: 0, from: "order1" })).toBe(defer)
  })
})

describe("a saga rejects", () => {
  const orderOf = (...steps: ReadonlyArray<SagaStep>) => () => sagaOrchestrator({ saga: "order1", steps })

  it("an empty list of steps", () => {
    expect(orderOf()).toThrow(InvalidSaga)
    expect(orderOf()).toThrow("a saga has no steps; give it at least one")
  })

  it("duplicate step names", () => {
    expect(orderOf(take, charge, take)).toThrow(InvalidSaga)
    expect(orderOf(take, charge, take)).toThrow("two steps are called take; give each a unique name")
    expect(() => sagaParticipant({ self: "stock", initialData: 0, steps: [take, { ...take }] })).toThrow(InvalidSaga)
    expect(() => sagaParticipant({ self: "stock", initialData: 0, steps: [take, { ...take, service: "van" }] })).not
      .toThrow()
  })

  it("a step without a compensation before one that can fail", () => {
    expect(orderOf(take, ship, charge)).toThrow(InvalidSaga)
    expect(orderOf(take, ship, charge)).toThrow(
      "van cannot undo ship, but charge may still fail after it; " +
        "give ship a compensation (undoes), or move it after charge",
    )
    // Steps after the pivot need no compensation.
    expect(orderOf(take, ship, { ...ship, name: "thank", isRetriable: true })).not.toThrow()
  })

  it("a step whose service does not exist or does not define it", () => {
    expect(() => shop({ stock: 1, payment: 1 })).toThrow(InvalidSaga)
    expect(() => shop({ stock: 1, payment: 1 })).toThrow(
      "ship is a step of van, which does not exist; expected one of: stock, payment",
    )
    const stock = sagaParticipant({ self: "stock", initialData: 1, steps: [take] })
    const run = new HandDriven({
      processes: [
        named("order1", sagaOrchestrator({ saga: "order1", steps: [{ ...take, name: "hide" }] })),
        named("stock", stock),
      ],
    })
    run.dispatch("order1", { _tag: "Input", input: "begin", args: {} })
    expect(() => run.settle()).toThrow("stock has no step hide; expected one of: take")
  })

  it("a deadline or retry interval of 0", () => {
    expect(() => sagaOrchestrator({ saga: "order1", steps: [take], deadline: 0 })).toThrow(
      "the deadline of a saga is 0",
    )
    expect(() => sagaOrchestrator({ saga: "order1", steps: [take], retry: 0 })).toThrow(InvalidDefinition)
    expect(() => sagaOrchestrator({ saga: "order1", steps: [take], retry: 1, deadline: 1 })).not.toThrow()
  })

  it("a request to undo a step without a compensation", () => {
    const van = sagaParticipant({ self: "van", initialData: 1, steps: [ship] })
    const done = { kept: 0, steps: { "order1: ship": "done" } } as const
    const undo = { _tag: "Message", message: { _tag: "UndoStep", saga: "order1", step: "ship" } } as const
    expect(() => react("van", van, done, undo, { now: 0, from: "order1" })).toThrow(
      "van cannot undo ship; give the step a compensation (undoes)",
    )
  })
})

it("sagaProperties requires withJournal", async () => {
  const sagas = { order1: [take] }
  const system = saga({ sagas, services: { stock: 1 }, network: unordered() })
  await expect(Effect.runPromise(check(system.model(sagaProperties(system, sagas)))))
    .rejects.toThrow("the service stock keeps no journal; wrap the definition of the sagas in withJournal")
})
