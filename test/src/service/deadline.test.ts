import { describe, expect, it } from "vitest"
import { fifo, InvalidDefinition, named, react } from "../../../src/index.ts"
import { callsWithDeadline, impatientCaller, timedService, TimeoutTooLong } from "../../../src/service/index.ts"
import { HandDriven } from "../hand-driven.ts"

const network = fifo({ delay: { min: 0, max: 1 } })
const chain = (...timeouts: ReadonlyArray<number>) => callsWithDeadline({ timeouts, network, horizon: 20 }).definition

const work = { _tag: "Input", input: "work", args: { caller: "c1" } } as const

describe("a call with a deadline", () => {
  it("has less time left at each hop", () => {
    const run = new HandDriven(chain(20, 15, 6))
    run.dispatch("c1", { _tag: "Input", input: "call", args: {} })
    const left = ["s1", "s2", "s3"].map((service) => {
      run.deliver()
      run.dispatch(service, work)
      return run.after.get(`${service}: call-c1`)
    })
    expect(left).toEqual([18, 15, 6])
    run.settle()
    expect(run.states.get("c1")).toEqual({ outcome: "answered" })
    expect(run.timers).toEqual(new Set())
    expect(run.sent).toBe(6)
  })

  it("ends with its first outcome, and ignores later ones", () => {
    const outcomeAfter = (...events: ReadonlyArray<"Answer" | "Failed" | "timeout">) => {
      const caller = impatientCaller({ self: "c1", to: "s1", timeout: 5, allowance: 2 })
      const run = new HandDriven({ processes: [named("c1", caller)] })
      run.dispatch("c1", { _tag: "Input", input: "call", args: {} })
      const took = events.map((event) => {
        const message = { _tag: event, caller: "c1", id: 1, result: null }
        return event === "timeout"
          ? run.timeout("c1", "timeout")
          : run.dispatch("c1", { _tag: "Message", message }, "s1")
      })
      return [took, run.states.get("c1").outcome]
    }
    expect(outcomeAfter("Failed", "Answer")).toEqual([[true, false], "failed"])
    expect(outcomeAfter("timeout", "Answer")).toEqual([[true, false], "gone"])
    expect(outcomeAfter("Answer", "Failed")).toEqual([[true, false], "answered"])
  })

  it("is independent of other callers' calls", () => {
    const service = timedService({ callers: ["c1", "c2"], next: "s2", allowance: 1 })
    const run = new HandDriven({ processes: [named("s1", service)] })
    for (const caller of ["c1", "c2"]) {
      const message = { _tag: "TimedCall", caller, id: 1, request: null, left: 5 }
      run.dispatch("s1", { _tag: "Message", message }, caller)
    }
    run.dispatch("s1", work)
    expect(run.states.get("s1").underWay).toMatchObject({ c1: { isPassedOn: true }, c2: { isPassedOn: false } })
  })

  it("fails instead of being forwarded if no time is left", () => {
    const service = timedService({ callers: ["c1"], next: "s2", allowance: 2 })
    const call = { _tag: "TimedCall", caller: "c1", id: 1, request: null, left: 8 } as const
    const state = { underWay: { c1: { call, from: "c1", until: 8, isPassedOn: false } } }
    const sent = (now: number) => {
      const reaction = react("s1", service, state, work, { now })
      return reaction._tag === "Next" ? reaction.commands[0] : undefined
    }
    expect(sent(5)).toMatchObject({ to: "s2", message: { left: 1 } })
    expect(sent(6)).toMatchObject({ to: "c1", message: { _tag: "Failed" } })
  })

  it("replaces the caller's previous call, whose response is then ignored", () => {
    const run = new HandDriven({
      processes: [named("s1", timedService({ callers: ["c1"], next: "s2", allowance: 1 }))],
    })
    const receive = (message: { readonly _tag: string }, from: string) =>
      run.dispatch("s1", { _tag: "Message", message }, from)
    const message = (_tag: string, id: number) => ({ _tag, caller: "c1", id, request: null, result: null, left: 5 })
    receive(message("TimedCall", 1), "c1")
    receive(message("TimedCall", 2), "proxy")
    expect([receive(message("Answer", 1), "s2"), receive(message("Answer", 3), "s2")]).toEqual([false, false])
    run.timeout("s1", "call-c1")
    expect(run.inTransit).toMatchObject([
      { to: "c1", message: { _tag: "Failed", id: 1 } },
      { to: "proxy", message: { _tag: "Failed", id: 2 } },
    ])
    expect(run.dispatch("s1", work)).toBe(false)
  })

  it("is rejected if the next service's timeout exceeds the remaining time", () => {
    expect(() => chain(8, 5)).toThrow(new TimeoutTooLong({ service: "s2", timeout: 5, most: 4 }))
    expect(() => chain(8, 4, 3)).toThrow("s3 has 3 ticks for a call, but its caller may give up after 2")
    expect(() => callsWithDeadline({ timeouts: [8], allowance: 1, network, horizon: 9 })).toThrow(TimeoutTooLong)
    expect(callsWithDeadline({ timeouts: [8, 8], mayOutlive: true, network, horizon: 9 }).definition.name).toBe(
      "deadlines",
    )
    expect(chain(8, 4, 2).processes.length).toBe(4)
    expect(chain(8).clock).toEqual({ horizon: 20 })
  })

  it("is rejected with too short a timeout, or with duplicate callers", () => {
    expect(() => chain()).toThrow("the timeout of c1 is 0; expected an integer of at least 3")
    expect(() => chain(8, 0)).toThrow(InvalidDefinition)
    expect(() => impatientCaller({ self: "c1", to: "s1", timeout: 2, allowance: 2 })).toThrow(InvalidDefinition)
    expect(() => timedService({ callers: ["c1", "c1"], allowance: 2 })).toThrow("two callers of a service are named c1")
  })
})
