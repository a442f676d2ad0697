import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { InvalidDefinition, named, unordered } from "../../../src/index.ts"
import { callsThroughBreaker, circuitBreaker } from "../../../src/service/index.ts"
import { HandDriven } from "../hand-driven.ts"

const breaking = (callers: number, failures: number) =>
  new HandDriven(
    callsThroughBreaker({
      callers,
      calls: "unbounded",
      outages: "unbounded",
      failures,
      coolDown: 30,
      timeout: 2,
      network: unordered(),
    })
      .definition,
  )

const call = (run: HandDriven, ...callers: ReadonlyArray<string>): void => {
  for (const caller of callers) run.dispatch(caller, { _tag: "Input", input: "call", args: { request: null } })
}

const circuitOf = (run: HandDriven): string => run.states.get("breaker").circuit

describe("a circuit breaker", () => {
  it("opens at the failure threshold, rejects calls, and closes after a successful probe", () => {
    const run = breaking(1, 2)
    const outage = (input: "fail" | "recover") => run.dispatch("service", { _tag: "Input", input, args: {} })
    const calls = () => {
      run.resetCosts()
      call(run, "c1")
      run.settle()
      return [run.sent, circuitOf(run)]
    }
    outage("fail")
    expect(calls()).toEqual([4, "closed"])
    outage("recover")
    expect(calls()).toEqual([4, "closed"])
    outage("fail")
    expect(calls()).toEqual([4, "closed"])
    expect(calls()).toEqual([4, "open"])
    expect(run.after.get("breaker: rest")).toBe(30)
    // This call never reaches the service.
    expect(calls()).toEqual([2, "open"])
    run.timeout("breaker", "rest")
    expect(calls()).toEqual([4, "open"])
    outage("recover")
    run.timeout("breaker", "rest")
    expect(calls()).toEqual([4, "closed"])
    expect(run.states.get("breaker")).toEqual({ circuit: "closed", failures: 0, underWay: {} })
  })

  it("defaults the failure threshold, the cool-down and the timeout to 1", () => {
    const { definition } = callsThroughBreaker({ callers: 2, calls: 1, outages: 0, network: unordered() })
    expect(definition.processes.map(({ name }) => name)).toEqual(["breaker", "service", "c1", "c2"])
    const run = new HandDriven(definition)
    call(run, "c1")
    run.deliver()
    expect(run.after.get("breaker: call-c1")).toBe(1)
    run.timeout("breaker", "call-c1")
    expect([circuitOf(run), run.after.get("breaker: rest")]).toEqual(["open", 1])
  })

  it("counts a timeout as a failure, and notifies the caller", () => {
    const run = breaking(1, 1)
    call(run, "c1")
    run.deliver()
    expect(run.after.get("breaker: call-c1")).toBe(2)
    run.timeout("breaker", "call-c1")
    expect(circuitOf(run)).toBe("open")
    run.settle()
    expect(run.states.get("c1")).toEqual({ id: 1, waits: false })
  })

  it("forwards a response from before a state change without counting it", () => {
    const run = breaking(2, 1)
    call(run, "c1", "c2")
    run.deliver()
    run.timeout("breaker", "call-c1")
    run.timeout("breaker", "rest")
    run.settle()
    expect(run.states.get("c2")).toEqual({ id: 1, waits: false })
    expect(circuitOf(run)).toBe("half-open")
  })

  it("tracks only a caller's latest call, and responds to its sender", () => {
    const run = new HandDriven({
      processes: [named("breaker", circuitBreaker({ callers: ["c1"], service: "service" }))],
    })
    const receive = (message: { readonly _tag: string }, from: string) =>
      run.dispatch("breaker", { _tag: "Message", message }, from)
    const message = (_tag: string, id: number) => ({ _tag, caller: "c1", id, request: null, result: null })
    receive(message("Call", 1), "c1")
    receive(message("Call", 2), "proxy")
    expect(receive(message("Failed", 1), "service")).toBe(false)
    run.inTransit = []
    receive(message("Answer", 2), "service")
    expect(run.inTransit).toMatchObject([{ to: "proxy", message: { _tag: "Answer", id: 2 } }])
  })

  it("gets the verdict incomplete if it stays half-open only because the call budget is spent", () => {
    const { infinitelyOften, model } = callsThroughBreaker({
      callers: 1,
      calls: 1,
      isDue: true,
      outages: 0,
      network: unordered(),
    })
    const closes = infinitelyOften((s) => s.circuit.breaker === "closed")
    expect(Effect.runSync(check(model({ closes }))).verdict).toBe("incomplete")
  })

  it("rejects invalid thresholds and duplicate callers", () => {
    const given = { callers: ["c1"], service: "service" }
    expect(() => circuitBreaker({ ...given, failures: 0 })).toThrow(
      "the failures of a circuit breaker is 0; expected an integer of at least 1",
    )
    expect(() => circuitBreaker({ ...given, coolDown: 0 })).toThrow("the coolDown of a circuit breaker is 0")
    expect(() => circuitBreaker({ ...given, timeout: 1.5 })).toThrow("the timeout of a circuit breaker is 1.5")
    expect(() => circuitBreaker({ ...given, callers: ["c1", "c1"] })).toThrow(InvalidDefinition)
  })
})
