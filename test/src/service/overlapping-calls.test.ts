import { expect, it } from "vitest"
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

it.each([
  ["a retrier", retrier({ ...proxy, attempts: 2 }), "Call", "Refused"],
  ["a circuit breaker", circuitBreaker(proxy), "Call", "Refused"],
  ["a service with deadlines", timedService({ callers: ["c1"], next: "service", allowance: 1 }), "TimedCall", "Failed"],
])("%s answers a call although an earlier one arrives after it", (_, process, call, rejection) => {
  const { inTransit } = receiving(process, [call, 2], [call, 1], ["Answer", 2])
  expect(inTransit.filter(({ to }) => to === "c1").map(({ message }) => message)).toMatchObject([{
    _tag: rejection,
    id: 1,
  }, { _tag: "Answer", id: 2 }])
})

it("a retrier does not repeat a call when the back-off of the previous one ends", () => {
  const run = receiving(retrier({ ...proxy, attempts: 2 }), ["Call", 1], ["Failed", 1], ["Call", 2])
  run.timeout("proxy", "call-c1")
  expect(run.inTransit).toMatchObject([{ message: { id: 1 } }, { message: { id: 2 } }])
})

it("a circuit breaker forwards a rejection by the next proxy, and counts it as a failure", () => {
  const run = receiving(circuitBreaker(proxy), ["Call", 1], ["Refused", 1])
  expect(run.inTransit.at(-1)).toMatchObject({ to: "c1", message: { _tag: "Refused" } })
  expect(run.states.get("proxy").circuit).toBe("open")
})
