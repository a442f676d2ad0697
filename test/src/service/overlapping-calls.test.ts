import { describe, expect, it } from "vitest"
import { type AnyProcess, named } from "../../../src/index.ts"
import { circuitBreaker, retrier, timedService } from "../../../src/service/index.ts"
import { HandDriven } from "../hand-driven.ts"

const proxy = { callers: ["c1"], service: "service" }

/** Runs a proxy on messages about the calls of `c1`. */
const receiving = (process: AnyProcess, ...messages: ReadonlyArray<readonly [tag: string, id: number]>): HandDriven => {
  const run = new HandDriven({ processes: [named("proxy", process)] })
  for (const [_tag, id] of messages) {
    const message = { _tag, caller: "c1", id, request: null, result: null, left: 5 }
    run.dispatch("proxy", { _tag: "Message", message }, _tag.endsWith("Call") ? "c1" : "service")
  }
  return run
}

const deliverCall = (run: HandDriven, caller: string, id: number): void => {
  const message = { _tag: "Call", caller, id, request: null }
  run.dispatch("proxy", { _tag: "Message", message }, caller)
}

const sentTo = (receiver: string, { inTransit }: HandDriven) =>
  inTransit.filter(({ to }) => to === receiver).map(({ message }) => message)

describe.each([
  ["a retrier", retrier({ ...proxy, attempts: 2 }), "Call"],
  ["a circuit breaker", circuitBreaker(proxy), "Call"],
  ["a service with deadlines", timedService({ callers: ["c1"], next: "service", allowance: 1 }), "TimedCall"],
])("%s", (_, process, call) => {
  const outcomes = (first: number, second: number) =>
    sentTo("c1", receiving(process, [call, first], [call, second], ["Answer", second]))

  it.each([[1, 2], [2, 1]])("fails the call %i when the call %i replaces it, and serves that one", (first, second) => {
    expect(outcomes(first, second)).toMatchObject([{ _tag: "Failed", id: first }, { _tag: "Answer", id: second }])
  })

  it("does not fail a call that is repeated", () => {
    expect(outcomes(1, 1)).toMatchObject([{ _tag: "Answer", id: 1 }])
  })
})

it.each([
  ["a retrier", retrier({ ...proxy, attempts: 2, failsReplaced: false }), "Call"],
  ["a circuit breaker", circuitBreaker({ ...proxy, failsReplaced: false }), "Call"],
  ["a service with deadlines", timedService({ callers: ["c1"], allowance: 1, failsReplaced: false }), "TimedCall"],
])("%s gives a replaced call no outcome if failsReplaced is off", (_, process, call) => {
  expect(sentTo("c1", receiving(process, [call, 1], [call, 2]))).toEqual([])
})

it("a retrier does not repeat a call when the back-off of the previous one ends", () => {
  const run = receiving(retrier({ ...proxy, attempts: 2 }), ["Call", 1], ["Failed", 1], ["Call", 2])
  run.timeout("proxy", "call-c1")
  expect(sentTo("service", run)).toMatchObject([{ id: 1 }, { id: 2 }])
})

it("a circuit breaker forwards a rejection by the next proxy, and counts it as a failure", () => {
  const run = receiving(circuitBreaker(proxy), ["Call", 1], ["Refused", 1])
  expect(run.inTransit.at(-1)).toMatchObject({ to: "c1", message: { _tag: "Refused" } })
  expect(run.states.get("proxy").circuit).toBe("open")
})

it.each([
  ["keeps running for a further call", "Call", 4, false],
  ["keeps running for a duplicate", "Call", 3, false],
  ["keeps running if that call fails", "Failed", 1, false],
  ["starts again if that call is answered", "Answer", 1, true],
])("a circuit breaker's timer for a replaced call %s", (_, _tag, id, isSetAgain) => {
  const run = receiving(circuitBreaker(proxy), ["Call", 1], ["Call", 2], ["Call", 3])
  run.after.clear()
  const message = { _tag, caller: "c1", id, request: null, result: null }
  run.dispatch("proxy", { _tag: "Message", message })
  expect(run.after.has("proxy: call-c1")).toBe(isSetAgain)
  run.timeout("proxy", "call-c1")
  expect(run.states.get("proxy")).toEqual({ circuit: "open", failures: 0, underWay: {} })
})

it("a circuit breaker sets the timer again for each call if inheritsTimer is off", () => {
  const run = receiving(circuitBreaker({ ...proxy, inheritsTimer: false }), ["Call", 1])
  run.after.clear()
  deliverCall(run, "c1", 2)
  expect(run.after.has("proxy: call-c1")).toBe(true)
})

it("a circuit breaker gives a probe its own timer, even if it replaces a call from before the circuit opened", () => {
  const run = receiving(circuitBreaker({ ...proxy, callers: ["c1", "c2"] }), ["Call", 1])
  deliverCall(run, "c2", 1)
  run.timeout("proxy", "call-c2")
  run.timeout("proxy", "rest")
  run.after.clear()
  deliverCall(run, "c1", 2)
  expect(run.after.has("proxy: call-c1")).toBe(true)
})
