import { describe, expect, it } from "vitest"
import { InvalidDefinition, named, unordered } from "../../../src/index.ts"
import { maxCalls, retrier, type Retries, retriesInChain } from "../../../src/service/index.ts"
import { HandDriven } from "../hand-driven.ts"

/** The number of calls that reach the last service if all of them fail. */
const load = (calls: number, services: number, retries: Retries): number => {
  const chain = retriesInChain({ callers: 1, calls, services, outages: 1, network: unordered(), ...retries })
  const run = new HandDriven(chain.definition)
  let asked = 0
  run.dispatch("service", { _tag: "Input", input: "fail", args: {} })
  for (let call = 0; call < calls; call++) {
    run.dispatch("c1", { _tag: "Input", input: "call", args: { request: null } })
    while (run.states.get("c1").waits) {
      asked += run.inTransit.filter(({ to }) => to === "service").length
      if (run.inTransit.length > 0) run.deliver()
      else for (const timer of [...run.timers]) run.timeout(...timer.split(": ") as [string, string])
    }
  }
  return asked
}

describe("retries in a chain", () => {
  const budget = { reserve: 1, callsPerRetry: 10 }

  it.each([
    [1, 3, { attempts: 3 }, 27],
    [1, 3, { attempts: 4 }, 64],
    [1, 3, { attempts: 3, budget }, 4],
    [100, 1, { attempts: 3 }, 300],
    [100, 1, { attempts: 3, budget }, 110],
    [100, 3, { attempts: 3, budget }, 134],
  ])("amplify %i calls through %i services with %j to %i", (calls, services, retries, expected) => {
    expect(load(calls, services, retries)).toBe(expected)
    expect(maxCalls(calls, Array(services).fill(retries))).toBe(expected)
  })

  it("back off exponentially, up to a bound", () => {
    const chain = { callers: ["c1"], service: "service", attempts: 6, backOff: { min: 10, max: 60 } }
    const run = new HandDriven({ processes: [named("s1", retrier(chain))] })
    const call = { _tag: "Call", caller: "c1", id: 1, request: null }
    run.dispatch("s1", { _tag: "Message", message: call }, "c1")
    const failed = { _tag: "Failed", caller: "c1", id: 1 }
    const waits = [1, 2, 3, 4, 5].map(() => {
      run.dispatch("s1", { _tag: "Message", message: failed }, "service")
      run.timeout("s1", "call-c1")
      return run.after.get("s1: call-c1")
    })
    expect(waits).toEqual([10, 20, 40, 60, 60])
  })

  it("wait one tick by default, and are dropped if a response arrives meanwhile", () => {
    const run = new HandDriven({ processes: [named("s1", retrier({ callers: ["c1"], service: "s2", attempts: 3 }))] })
    const receive = (_tag: string) => {
      const message = { _tag, caller: "c1", id: 1, request: null, result: null }
      return run.dispatch("s1", { _tag: "Message", message }, _tag === "Call" ? "c1" : "s2")
    }
    receive("Call")
    receive("Failed")
    run.timeout("s1", "call-c1")
    receive("Failed")
    expect(run.after.get("s1: call-c1")).toBe(1)
    receive("Answer")
    expect(run.states.get("s1")).toEqual({ credit: 0, underWay: {} })
    expect(run.timeout("s1", "call-c1")).toBe(false)
  })

  it("pass through an optional breaker before the last service", () => {
    const given = { callers: 1, calls: 1, services: 1, attempts: 1, outages: 1, network: unordered() }
    const namesOf = ({ processes }: { readonly processes: ReadonlyArray<{ readonly name: string }> }) =>
      processes.map(({ name }) => name)
    expect(namesOf(retriesInChain(given).definition)).toEqual(["c1", "s1", "service"])
    const { definition } = retriesInChain({ ...given, breaker: { failures: 2 } })
    expect(namesOf(definition)).toEqual(["c1", "s1", "breaker", "service"])
    const run = new HandDriven(definition)
    run.dispatch("service", { _tag: "Input", input: "fail", args: {} })
    run.dispatch("c1", { _tag: "Input", input: "call", args: { request: null } })
    run.settle()
    expect(run.states.get("breaker")).toEqual({ circuit: "closed", failures: 1, underWay: {} })
  })

  it("track only a caller's latest call, and respond to its sender", () => {
    const run = new HandDriven({ processes: [named("s1", retrier({ callers: ["c1"], service: "s2", attempts: 2 }))] })
    const receive = (message: { readonly _tag: string }, from: string) =>
      run.dispatch("s1", { _tag: "Message", message }, from)
    const message = (_tag: string, id: number) => ({ _tag, caller: "c1", id, request: null, result: null })
    receive(message("Call", 1), "c1")
    receive(message("Call", 2), "proxy")
    for (const id of [1, 3]) {
      expect([receive(message("Failed", id), "s2"), receive(message("Answer", id), "s2")]).toEqual([false, false])
    }
    run.inTransit = []
    receive(message("Refused", 2), "s2")
    expect(run.inTransit).toMatchObject([{ to: "proxy", message: { _tag: "Refused", id: 2 } }])
  })

  it("reject invalid budgets, attempts, backoff bounds and callers", () => {
    const given = { callers: ["c1"], service: "service", attempts: 2 }
    expect(() => retrier({ ...given, budget: { ...budget, reserve: 0 } })).toThrow(
      "the reserve of a retry budget is 0; expected an integer of at least 1, or 1 attempt to turn retries off",
    )
    expect(() => retrier({ ...given, budget: { ...budget, callsPerRetry: 0.5 } })).toThrow(InvalidDefinition)
    expect(() => retrier({ ...given, attempts: 0 })).toThrow("the number of attempts is 0")
    expect(() => retrier({ ...given, attempts: 1.5 })).toThrow("the number of attempts is 1.5")
    expect(() => retrier({ ...given, backOff: { min: 6, max: 5 } })).toThrow("the back-off of a retrier")
    expect(() => retrier({ ...given, callers: ["c1", "c1"] })).toThrow("two callers")
    expect(() => maxCalls(1, [{ attempts: 2, budget: { ...budget, reserve: -1 } }])).toThrow(InvalidDefinition)
  })
})
