import { describe, expect, it } from "vitest"
import { react, unordered } from "../../../src/index.ts"
import { choreographedParticipant, choreographedSaga, InvalidSaga, type SagaStep } from "../../../src/service/index.ts"
import { HandDriven } from "../hand-driven.ts"

const step = (name: string, service: string): SagaStep<number> => ({
  name,
  service,
  does: (left) => left > 0 ? left - 1 : undefined,
  undoes: (left) => left + 1,
})
const steps = [step("charge", "payment"), step("take", "stock"), step("send", "shipping")]

const shop = (services: { readonly [service: string]: number }) => {
  const run = new HandDriven(
    choreographedSaga({ sagas: { order1: steps }, services, network: unordered() }).definition,
  )
  const kept = () => Object.keys(services).map((service) => run.states.get(service).kept)
  run.dispatch("payment", { _tag: "Input", input: "begin", args: { saga: "order1" } })
  return { run, kept }
}

describe("a saga without an orchestrator", () => {
  it("costs 1 message, 1 delay and 1 forced write for each step, but no message for the first", () => {
    const { kept, run } = shop({ payment: 1, stock: 1, shipping: 1 })
    expect(run.settle()).toBe(2)
    expect([run.sent, run.forced()]).toEqual([2, 3])
    expect(kept()).toEqual([0, 0, 0])
    expect(run.replies).toEqual([{ from: "shipping", value: { saga: "order1", outcome: "done" } }])
  })

  it("is compensated by events that propagate backwards", () => {
    const { kept, run } = shop({ payment: 1, stock: 1, shipping: 0 })
    expect(run.settle()).toBe(4)
    expect(kept()).toEqual([1, 1, 0])
    expect(run.replies).toEqual([{ from: "payment", value: { saga: "order1", outcome: "undone" } }])
  })

  it("republishes an event that was lost in a crash", () => {
    const { kept, run } = shop({ payment: 1, stock: 1, shipping: 1 })
    run.loseAll()
    run.crash("payment")
    run.restart("payment")
    run.settle()
    expect(kept()).toEqual([0, 0, 0])
  })

  it("rejects an event for an unknown saga or step", () => {
    const payment = choreographedParticipant({ self: "payment", initialData: 1, sagas: { order1: steps } })
    const receive = (saga: string, step: string) => () => {
      const message = { _tag: "StepUndone", saga, step }
      return react("payment", payment, payment.start.state, { _tag: "Message", message }, { now: 0, from: "stock" })
    }
    expect(receive("order2", "take")).toThrow("payment does not know the saga order2; expected one of: order1")
    const idle = choreographedParticipant({ self: "payment", initialData: 1, sagas: {} })
    const message = { _tag: "StepDone", saga: "order1", step: "take" }
    expect(() => react("payment", idle, idle.start.state, { _tag: "Message", message }, { now: 0, from: "stock" }))
      .toThrow("payment does not know the saga order1; expected one of: none")
    expect(receive("order1", "wrap")).toThrow("order1 has no step wrap; expected one of: charge, take, send")
  })

  it("rejects invalid steps, and steps of an unknown service", () => {
    const [charge, take] = steps as [SagaStep, SagaStep]
    const participant = (...steps: ReadonlyArray<SagaStep>) => () =>
      choreographedParticipant({ self: "payment", initialData: 1, sagas: { order1: steps } })
    expect(participant()).toThrow(InvalidSaga)
    expect(participant(charge, charge)).toThrow("two steps are called charge")
    const { undoes: _, ...final } = charge
    expect(participant(final, take)).toThrow("payment cannot undo charge, but take may still fail after it")
    expect(() =>
      choreographedSaga({ sagas: { order1: steps }, services: { payment: 1, stock: 1 }, network: unordered() })
    )
      .toThrow("send is a step of shipping, which does not exist; expected one of: payment, stock")
  })
})
