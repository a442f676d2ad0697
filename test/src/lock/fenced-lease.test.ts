import { describe, expect, it } from "vitest"
import { InvalidBudget, InvalidDefinition, unordered } from "../../../src/index.ts"
import {
  fencedLease,
  fencedLeaseClient,
  type FencedLeaseMessage,
  fencedLeaseServer,
  type Fencing,
  LeaseTooShort,
} from "../../../src/lock/index.ts"
import { HandDriven } from "../hand-driven.ts"

const start = (fencing: Fencing = "all", requests = 2) =>
  new HandDriven(
    fencedLease({ clients: 2, lease: { term: 2, lease: 3 }, fencing, requests, network: unordered(), clock: {} })
      .definition,
  )

const acquire = (run: HandDriven, client: string) => run.dispatch(client, { _tag: "Input", input: "acquire", args: {} })

/** Delivers the first message of that tag. */
const deliver = (run: HandDriven, tag: string): boolean => {
  const index = run.inTransit.findIndex(({ message }) => message._tag === tag)
  const [sent] = run.inTransit.splice(index, 1)
  return sent !== undefined && run.dispatch(sent.to, { _tag: "Message", message: sent.message }, sent.from)
}

const inFlight = (run: HandDriven) => run.inTransit.map(({ message, to }) => `${message._tag} to ${to}`)

/** `c1` has read the resource when its lease ends; `c2` gets the lock, and reads too. */
const overtaken = (fencing: Fencing) => {
  const run = start(fencing)
  acquire(run, "c1")
  for (const tag of ["Acquire", "Granted", "Read", "Value"]) deliver(run, tag)
  run.timeout("server", "expire")
  acquire(run, "c2")
  for (const tag of ["Acquire", "Granted", "Read"]) deliver(run, tag)
  return run
}

describe("the lease with a fencing token", () => {
  it("lets a holder read the resource, increment it, and release the lock", () => {
    const run = start()
    acquire(run, "c1")
    run.deliverAll()
    expect(run.states.get("resource")).toEqual({ value: 1, token: 1 })
    expect(run.states.get("server")).toEqual({ owner: null, token: 1 })
    expect(run.states.get("c1")).toEqual({ requests: 1, phase: "idle", token: 0 })
    expect([run.sent, run.timers.size]).toEqual([8, 0])
    acquire(run, "c2")
    run.deliverAll()
    expect(run.states.get("resource")).toEqual({ value: 2, token: 2 })
  })

  it("times the term at the client and the lease at the server, also after a restart", () => {
    const run = start()
    acquire(run, "c1")
    deliver(run, "Acquire")
    expect([...run.after]).toEqual([["c1: end", 2], ["server: expire", 3]])
    run.after.clear()
    run.restart("server")
    expect([...run.after]).toEqual([["server: expire", 3]])
  })

  it("costs a forced write for each change of the owner, and one at the resource for each new token and each new value", () => {
    const run = start()
    acquire(run, "c1")
    run.deliverAll()
    expect([run.costs("server").forced, run.costs("resource").forced]).toEqual([2, 2])
  })

  it("rejects a paused client's write as stale", () => {
    const run = overtaken("all")
    deliver(run, "Write")
    expect(inFlight(run)).toEqual(["Value to c2", "Stale to c1"])
    run.deliverAll()
    expect(run.states.get("resource")).toEqual({ value: 1, token: 2 })
    expect(run.states.get("c1").phase).toBe("idle")
    expect([...run.timers]).toEqual([])
  })

  it.each(["none", "writes"] as const)("loses an update where the resource checks the tokens of %s", (fencing) => {
    const run = overtaken(fencing)
    deliver(run, "Write")
    run.deliverAll()
    // Two clients have incremented the value, but it is only 1.
    expect(run.states.get("resource").value).toBe(1)
    expect(run.states.get("server").owner).toBe(null)
  })

  it("is denied while another client holds it", () => {
    const run = start()
    acquire(run, "c1")
    deliver(run, "Acquire")
    acquire(run, "c2")
    deliver(run, "Acquire")
    expect(inFlight(run)).toEqual(["Granted to c1", "Refused to c2"])
    deliver(run, "Refused")
    expect([run.states.get("c2").phase, [...run.timers]]).toEqual(["idle", ["c1: end", "server: expire"]])
  })

  it("expires at the client, which then ignores late responses", () => {
    const run = overtaken("all")
    run.timeout("c1", "end")
    expect(run.states.get("c1")).toEqual({ requests: 1, phase: "idle", token: 0 })
    for (const _tag of ["Value", "Written", "Stale"] as const) {
      expect(run.dispatch("c1", { _tag: "Message", message: { _tag, token: 1, value: 0 } as never }, "resource")).toBe(
        false,
      )
    }
    const receive = (message: typeof FencedLeaseMessage.Type) =>
      run.dispatch("c1", { _tag: "Message", message }, "server")
    expect(receive({ _tag: "Granted", request: 1, token: 9 })).toBe(false)
    expect(receive({ _tag: "Refused", request: 1 })).toBe(false)
    acquire(run, "c1")
    expect(receive({ _tag: "Granted", request: 1, token: 9 })).toBe(false)
    expect(receive({ _tag: "Refused", request: 1 })).toBe(false)
    expect(run.states.get("c1")).toEqual({ requests: 2, phase: "waiting", token: 0 })
    run.timeout("c1", "end")
    expect(acquire(run, "c1")).toBe(false)
  })

  it("ignores responses that carry an earlier token", () => {
    const run = start()
    acquire(run, "c1")
    run.deliverAll()
    acquire(run, "c1")
    for (const tag of ["Acquire", "Granted"]) deliver(run, tag)
    for (const _tag of ["Value", "Written", "Stale"] as const) {
      const message = { _tag, token: 1, ..._tag === "Value" && { value: 0 } } as never
      expect(run.dispatch("c1", { _tag: "Message", message }, "resource")).toBe(false)
    }
    expect(run.states.get("c1")).toEqual({ requests: 2, phase: "holding", token: 2 })
  })

  it("restarts after a server crash, and never reuses a token", () => {
    const run = start()
    run.crash("server")
    run.restart("server")
    expect(run.timers.size).toBe(0)
    acquire(run, "c1")
    deliver(run, "Acquire")
    run.crash("server")
    run.restart("server")
    expect(run.timers.has("server: expire")).toBe(true)
    run.timeout("server", "expire")
    acquire(run, "c2")
    deliver(run, "Acquire")
    expect(run.states.get("server")).toEqual({ owner: "c2", token: 2 })
  })
})

describe("the server of the lease with a fencing token", () => {
  const released = (run: HandDriven, from: string, token: number) => {
    const message: typeof FencedLeaseMessage.Type = { _tag: "Release", token }
    run.inTransit = []
    run.dispatch("server", { _tag: "Message", message }, from)
    return run.inTransit.map(({ message }) => message)
  }

  it("responds with wasOwner: false to a release by a non-owner or with the wrong token", () => {
    const run = start()
    expect(released(run, "c1", 0)).toEqual([{ _tag: "Released", wasOwner: false }])
    acquire(run, "c1")
    deliver(run, "Acquire")
    expect(released(run, "c2", 1)).toEqual([{ _tag: "Released", wasOwner: false }])
    expect(released(run, "c1", 7)).toEqual([{ _tag: "Released", wasOwner: false }])
    expect(run.states.get("server")).toEqual({ owner: "c1", token: 1 })
    expect(released(run, "c1", 1)).toEqual([{ _tag: "Released", wasOwner: true }])
    expect(run.states.get("server")).toEqual({ owner: null, token: 1 })
  })
})

describe("the lease with a fencing token rejects", () => {
  it("invalid durations and budgets, and a lease that does not exceed the term", () => {
    const names = { server: "server", resource: "resource" }
    expect(() => fencedLeaseServer(0)).toThrow(InvalidDefinition)
    expect(() => fencedLeaseClient(names, 0)).toThrow(InvalidDefinition)
    expect(() => fencedLeaseClient(names, 1, -1)).toThrow(InvalidBudget)
    expect(() =>
      fencedLease({
        clients: 2,
        lease: { term: 2, lease: 2 },
        fencing: "all",
        requests: 1,
        network: unordered(),
        clock: {},
      })
    ).toThrow(LeaseTooShort)
  })
})
