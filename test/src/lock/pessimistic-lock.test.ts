import { describe, expect, it } from "vitest"
import { InvalidBudget, InvalidDefinition, react, unordered } from "../../../src/index.ts"
import {
  LeaseTooShort,
  pessimisticLock,
  pessimisticLockClient,
  type PessimisticLockMessage,
  pessimisticLockServer,
} from "../../../src/lock/index.ts"
import { HandDriven } from "../hand-driven.ts"

const start = (requests = 3, extensions = 2) =>
  new HandDriven(
    pessimisticLock({
      clients: 2,
      lease: { term: 2, lease: 3 },
      requests,
      extensions,
      network: unordered(),
      clock: {},
    }).definition,
  )

const applyInput = (run: HandDriven, client: string, input: "acquire" | "extend" | "release") =>
  run.dispatch(client, { _tag: "Input", input, args: {} })

const perform = (run: HandDriven, client: string, input: "acquire" | "extend" | "release") => {
  const reacts = applyInput(run, client, input)
  run.deliverAll()
  return reacts
}

const phases = (run: HandDriven) => ["c1", "c2"].map((name) => run.states.get(name).phase)

const owner = (run: HandDriven) => run.states.get("server")

const arrives = (run: HandDriven, from: string, message: typeof PessimisticLockMessage.Type) => {
  run.dispatch("server", { _tag: "Message", message }, from)
  return run.inTransit.splice(0).map(({ message }) => message)
}

describe("the pessimistic lock", () => {
  it("is denied to a second client until the first releases it", () => {
    const run = start()
    expect(perform(run, "c1", "acquire")).toBe(true)
    expect(perform(run, "c2", "acquire")).toBe(true)
    expect([phases(run), owner(run)]).toEqual([["holding", "idle"], { owner: "c1", request: 1 }])
    expect([...run.timers]).toEqual(["c1: even", "server: expire"])
    expect(perform(run, "c1", "release")).toBe(true)
    expect(run.timers.size).toBe(0)
    perform(run, "c2", "acquire")
    expect([phases(run), owner(run)]).toEqual([["idle", "holding"], { owner: "c2", request: 2 }])
  })

  it("costs two messages in two rounds to acquire, to extend and to release, and a forced write per change of the owner", () => {
    const run = start()
    const costs = (["acquire", "extend", "release"] as const).map((input) => {
      perform(run, "c1", input)
      return [run.sent, run.rounds, run.costs("server").forced]
    })
    expect(costs).toEqual([[2, 2, 1], [4, 4, 1], [6, 6, 2]])
  })

  it("expires at the server, and at the client, which then ignores a late grant", () => {
    const run = start()
    applyInput(run, "c1", "acquire")
    expect(run.timeout("c1", "even")).toBe(true)
    run.deliverAll()
    expect([phases(run), owner(run)]).toEqual([["idle", "idle"], { owner: "c1", request: 1 }])
    expect(perform(run, "c2", "acquire")).toBe(true)
    expect(phases(run)).toEqual(["idle", "idle"])
    run.timeout("server", "expire")
    perform(run, "c2", "acquire")
    expect(phases(run)).toEqual(["idle", "holding"])
  })

  it("alternates two timers for extensions, and keeps the old one until the extension is confirmed", () => {
    const run = start()
    perform(run, "c1", "acquire")
    applyInput(run, "c1", "extend")
    expect([...run.timers]).toEqual(["c1: even", "server: expire", "c1: odd"])
    expect(applyInput(run, "c1", "extend")).toBe(false)
    run.deliverAll()
    expect([...run.timers]).toEqual(["server: expire", "c1: odd"])
    applyInput(run, "c1", "extend")
    expect([...run.timers]).toEqual(["server: expire", "c1: odd", "c1: even"])
    run.loseAll()
    run.timeout("c1", "odd")
    expect([phases(run), [...run.timers]]).toEqual([["idle", "idle"], ["server: expire"]])
  })

  it.each(
    [
      { extensions: "unbounded", network: unordered(), resent: 3 },
      { extensions: "unbounded", network: unordered({ loss: 1 }), clock: { horizon: 8 }, resent: 1 },
      { extensions: 2, network: unordered({ loss: "unbounded" }), resent: 2 },
      { extensions: 9, network: unordered({ loss: 1 }), faults: { crashRecovery: 1 }, resent: 2 },
    ] as const,
  )("retransmits one of $extensions extensions, and counts its term from the first copy", ({ resent, ...options }) => {
    const lock = pessimisticLock({ clients: 1, lease: { term: 2, lease: 3 }, requests: 1, clock: {}, ...options })
    const run = new HandDriven(lock.definition)
    perform(run, "c1", "acquire")
    applyInput(run, "c1", "extend")
    run.loseAll()
    run.after.clear()
    expect([1, 2, 3].filter(() => applyInput(run, "c1", "extend"))).toHaveLength(resent)
    expect(run.after.size).toBe(0)
    run.deliverAll()
    expect(run.states.get("c1")).toMatchObject({ phase: "holding", extension: 1 })
  })

  it("is lost when the term of an unconfirmed extension ends", () => {
    const run = start()
    perform(run, "c1", "acquire")
    applyInput(run, "c1", "extend")
    run.timeout("c1", "odd")
    run.deliverAll()
    expect(phases(run)).toEqual(["idle", "idle"])
  })

  it("enforces the limits on extensions and requests", () => {
    const run = start(2, 1)
    perform(run, "c1", "acquire")
    expect([perform(run, "c1", "extend"), perform(run, "c1", "extend")]).toEqual([true, false])
    perform(run, "c1", "release")
    perform(run, "c1", "acquire")
    perform(run, "c1", "release")
    expect(perform(run, "c1", "acquire")).toBe(false)
  })

  it("cannot be extended or released by a non-holder", () => {
    const run = start()
    expect([applyInput(run, "c1", "extend"), applyInput(run, "c1", "release")]).toEqual([false, false])
  })

  it("gives a restarted client a new owner token", () => {
    const run = start()
    applyInput(run, "c1", "acquire")
    const [old] = run.inTransit.splice(0)
    run.crash("c1")
    run.restart("c1")
    perform(run, "c1", "acquire")
    expect(owner(run)).toEqual({ owner: "c1", request: 2 })
    expect(old?.message).toEqual({ _tag: "Acquire", request: 1 })
  })

  it("restarts the lease after a server crash, if it has an owner", () => {
    const run = start()
    run.crash("server")
    run.restart("server")
    expect(run.timers.size).toBe(0)
    perform(run, "c1", "acquire")
    run.crash("server")
    expect([...run.timers]).toEqual(["c1: even"])
    run.restart("server")
    expect([...run.timers]).toEqual(["c1: even", "server: expire"])
    expect(owner(run)).toEqual({ owner: "c1", request: 1 })
  })

  it("gets a full lease after a restart and with each extension", () => {
    const run = start()
    perform(run, "c1", "acquire")
    const leases = [() => perform(run, "c1", "extend"), () => run.restart("server")].map((happens) => {
      run.after.clear()
      happens()
      return run.after.get("server: expire")
    })
    expect(leases).toEqual([3, 3])
  })
})

describe("the server of the pessimistic lock", () => {
  it("responds with NotOwner to a release or extension by a non-owner", () => {
    const run = start()
    const extend = { _tag: "Extend", request: 1, extension: 1 } as const
    expect(arrives(run, "c1", { _tag: "Release", request: 1 })).toEqual([{ _tag: "NotOwner", request: 1 }])
    expect(arrives(run, "c1", extend)).toEqual([{ _tag: "NotOwner", request: 1 }])
    perform(run, "c2", "acquire")
    expect(arrives(run, "c1", { _tag: "Release", request: 1 })).toEqual([{ _tag: "NotOwner", request: 1 }])
    expect(arrives(run, "c1", extend)).toEqual([{ _tag: "NotOwner", request: 1 }])
    expect(owner(run)).toEqual({ owner: "c2", request: 1 })
  })

  it("responds with NotOwner to a wrong token, and to an extension after expiry", () => {
    const run = start()
    perform(run, "c1", "acquire")
    expect(arrives(run, "c1", { _tag: "Release", request: 7 })).toEqual([{ _tag: "NotOwner", request: 7 }])
    run.timeout("server", "expire")
    expect(arrives(run, "c1", { _tag: "Extend", request: 1, extension: 1 })).toEqual([{ _tag: "NotOwner", request: 1 }])
    expect(owner(run)).toEqual({ owner: null, request: 0 })
  })

  it("grants a duplicate request again, without restarting the lease", () => {
    const run = start()
    perform(run, "c1", "acquire")
    run.timers.delete("server: expire")
    expect(arrives(run, "c1", { _tag: "Acquire", request: 1 })).toEqual([{ _tag: "Granted", request: 1 }])
    expect(run.timers.has("server: expire")).toBe(false)
    expect(arrives(run, "c1", { _tag: "Acquire", request: 2 })).toEqual([{ _tag: "Refused", request: 2 }])
  })

  it("rejects delayed messages from the owner's earlier request", () => {
    const run = start()
    for (const input of ["acquire", "release", "acquire"] as const) perform(run, "c1", input)
    const late = [{ _tag: "Acquire" }, { _tag: "Extend", extension: 1 }, { _tag: "Release" }] as const
    expect(late.flatMap((message) => arrives(run, "c1", { ...message, request: 1 }))).toEqual([
      { _tag: "Refused", request: 1 },
      { _tag: "NotOwner", request: 1 },
      { _tag: "NotOwner", request: 1 },
    ])
    expect(owner(run)).toEqual({ owner: "c1", request: 2 })
    expect(arrives(run, "c1", { _tag: "Release", request: 2 })).toEqual([{ _tag: "Released", request: 2 }])
  })
})

describe("the client of the pessimistic lock", () => {
  const receive = (run: HandDriven, message: typeof PessimisticLockMessage.Type) =>
    run.dispatch("c1", { _tag: "Message", message }, "server")

  it("ignores responses to earlier requests", () => {
    const run = start()
    applyInput(run, "c1", "acquire")
    expect(receive(run, { _tag: "Granted", request: 0 })).toBe(false)
    expect(receive(run, { _tag: "Refused", request: 0 })).toBe(false)
    run.deliverAll()
    applyInput(run, "c1", "extend")
    run.loseAll()
    expect(receive(run, { _tag: "Extended", request: 0, extension: 1 })).toBe(false)
    expect(receive(run, { _tag: "Extended", request: 1, extension: 0 })).toBe(false)
    expect(receive(run, { _tag: "NotOwner", request: 0 })).toBe(false)
    expect(receive(run, { _tag: "Extended", request: 1, extension: 1 })).toBe(true)
    // A duplicate confirmation must not cancel the timer of the current lease.
    expect(receive(run, { _tag: "Extended", request: 1, extension: 1 })).toBe(false)
    expect([...run.timers]).toEqual(["server: expire", "c1: odd"])
  })

  it("releases the lock if a grant or extension arrives after its term has ended", () => {
    const client = pessimisticLockClient("server", 2)
    const granted = { _tag: "Granted", request: 1 } as const
    const extended = { _tag: "Extended", request: 1, extension: 1 } as const
    const receive = (phase: "waiting" | "holding", message: typeof granted | typeof extended, due?: string) => {
      const state = { requests: 1, phase, extension: 0, asked: phase === "waiting" ? 0 : 1 }
      const context = { now: 0, from: "server", isDue: (timer: string) => timer === due }
      const reaction = react("c1", client, state, { _tag: "Message", message }, context)
      return reaction._tag === "Next" && [reaction.state.phase, reaction.commands.some(({ _tag }) => _tag === "Send")]
    }
    expect([receive("waiting", granted), receive("waiting", granted, "even")]).toEqual([
      ["holding", false],
      ["idle", true],
    ])
    expect([receive("holding", extended), receive("holding", extended, "odd")]).toEqual([
      ["holding", false],
      ["idle", true],
    ])
    // Only the term of the extension matters, not that of the previous lease.
    expect(receive("holding", extended, "even")).toEqual(["holding", false])
  })

  it("stops holding the lock on NotOwner", () => {
    const run = start()
    perform(run, "c1", "acquire")
    expect(receive(run, { _tag: "NotOwner", request: 1 })).toBe(true)
    expect([phases(run), [...run.timers]]).toEqual([["idle", "idle"], ["server: expire"]])
  })

  it("ignores all responses while idle", () => {
    const run = start()
    for (const _tag of ["Granted", "Refused", "NotOwner", "Released"] as const) {
      expect(receive(run, { _tag, request: 0 })).toBe(false)
    }
    expect(receive(run, { _tag: "Extended", request: 0, extension: 0 })).toBe(false)
  })
})

describe("the pessimistic lock rejects", () => {
  it("a lease that is not longer than the term", () => {
    const lease = { term: 2, lease: 2 }
    expect(() => pessimisticLock({ clients: 2, lease, requests: 1, extensions: 0, network: unordered(), clock: {} }))
      .toThrow(LeaseTooShort)
  })

  it("invalid durations and budgets", () => {
    expect(() => pessimisticLockServer(0)).toThrow(InvalidDefinition)
    expect(() => pessimisticLockClient("server", 0.5)).toThrow(InvalidDefinition)
    expect(() => pessimisticLockClient("server", 1, { requests: -1, extensions: 0 })).toThrow(InvalidBudget)
    expect(() => pessimisticLockClient("server", 1, { requests: 1, extensions: Number.NaN })).toThrow(InvalidBudget)
  })
})
