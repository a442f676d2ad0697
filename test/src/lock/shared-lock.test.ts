import { describe, expect, it } from "vitest"
import { InvalidDefinition } from "../../../src/index.ts"
import {
  admitsReadersOrWriter,
  LeaseTooShort,
  minLeaseGranted,
  readerWriterLock,
  semaphore,
  validateGrantedLease,
} from "../../../src/lock/index.ts"
import { HandDriven } from "../hand-driven.ts"

const times = { lease: { term: 1, lease: 3 }, delay: { min: 0, max: 1 }, clock: {} }

const permitsOf = (permits: number, clients: number, requests = 1) =>
  new HandDriven(semaphore({ permits, clients, requests, ...times }).definition)

const locking = (readers: number, writers: number) =>
  new HandDriven(readerWriterLock({ readers, writers, requests: 1, ...times }).definition)

/** A client asks for the lock or releases it, and all messages arrive. */
const choose = (run: HandDriven, name: string, input: "acquire" | "release") => {
  const happened = run.dispatch(name, { _tag: "Input", input, args: {} })
  run.deliverAll()
  return happened
}

const phases = (run: HandDriven, ...of: ReadonlyArray<string>) => of.map((name) => run.states.get(name).phase)

const clientsIn = (run: HandDriven, field: "held" | "queue") =>
  run.states.get("server")[field].map(({ client }: { readonly client: string }) => client)

const message = (
  run: HandDriven,
  to: string,
  message: { readonly _tag: string; readonly [of: string]: unknown },
  from: string,
) => run.dispatch(to, { _tag: "Message", message }, from)

describe("a client of a shared lock that asks again", () => {
  const losingGrant = (run: HandDriven, name: string): void => {
    run.dispatch(name, { _tag: "Input", input: "acquire", args: {} })
    run.deliverAll(({ to }) => to === name)
  }

  it.each([
    ["c1", "c2", permitsOf(1, 2, 2)],
    ["r1", "w1", new HandDriven(readerWriterLock({ readers: 1, writers: 1, requests: 2, ...times }).definition)],
  ])("gets its lost grant: %s before %s", (first, second, run) => {
    losingGrant(run, first)
    choose(run, second, "acquire")
    choose(run, first, "acquire")
    expect(phases(run, first, second)).toEqual(["holding", "waiting"])
  })

  it("keeps its place in the queue, and asks as often as it has requests left", () => {
    const run = permitsOf(1, 3, 2)
    const asked = ["c1", "c2", "c3", "c2", "c2"].map((name) => choose(run, name, "acquire"))
    expect(asked).toEqual([true, true, true, true, false])
    expect(clientsIn(run, "queue")).toEqual(["c2", "c3"])
  })

  it("renews its lease only once while another client waits", () => {
    const run = permitsOf(1, 2, 9)
    const startsLease = (): boolean => {
      run.after.clear()
      losingGrant(run, "c1")
      return run.after.has("server: c1")
    }
    expect([startsLease(), startsLease(), startsLease()]).toEqual([true, true, true])
    choose(run, "c2", "acquire")
    expect([startsLease(), startsLease()]).toEqual([true, false])
  })
})

describe("a semaphore", () => {
  it("costs 2 messages to acquire a permit and 1 to release it", () => {
    const run = permitsOf(1, 1)
    choose(run, "c1", "acquire")
    expect([run.sent, run.rounds, phases(run, "c1")]).toEqual([2, 2, ["holding"]])
    choose(run, "c1", "release")
    expect([run.sent, phases(run, "c1"), run.timers.size]).toEqual([3, ["idle"], 0])
    expect(run.costs("server").forced).toBe(2)
  })

  it("limits the holders to the number of permits, and serves waiters in FIFO order", () => {
    const run = permitsOf(2, 4)
    for (const name of ["c3", "c1", "c4", "c2"]) choose(run, name, "acquire")
    expect([clientsIn(run, "held"), clientsIn(run, "queue")]).toEqual([["c3", "c1"], ["c4", "c2"]])
    choose(run, "c1", "release")
    expect(phases(run, "c1", "c2", "c3", "c4")).toEqual(["idle", "waiting", "holding", "holding"])
    choose(run, "c4", "release")
    expect([clientsIn(run, "held"), clientsIn(run, "queue")]).toEqual([["c3", "c2"], []])
  })

  it("reclaims a permit when its lease expires, after the client's term has ended", () => {
    const run = permitsOf(1, 2)
    choose(run, "c1", "acquire")
    choose(run, "c2", "acquire")
    expect(run.timeout("c1", "term")).toBe(true)
    expect([phases(run, "c1"), clientsIn(run, "held")]).toEqual([["idle"], ["c1"]])
    run.timeout("server", "c1")
    run.deliverAll()
    expect([phases(run, "c2"), clientsIn(run, "held"), [...run.timers]]).toEqual([
      ["holding"],
      ["c2"],
      ["server: c2", "c2: term"],
    ])
  })

  it("ignores stale releases, requests and grants", () => {
    const run = permitsOf(1, 2, 2)
    choose(run, "c1", "acquire")
    run.timeout("c1", "term")
    choose(run, "c1", "acquire")
    expect(run.states.get("server").held).toEqual([{ client: "c1", request: 2, mode: "permit" }])
    expect(message(run, "server", { _tag: "Release", request: 1 }, "c1")).toBe(false)
    expect(message(run, "server", { _tag: "Acquire", request: 1, mode: "permit" }, "c1")).toBe(false)
    expect(message(run, "server", { _tag: "Release", request: 2 }, "c2")).toBe(false)
    message(run, "server", { _tag: "Acquire", request: 2, mode: "permit" }, "c2")
    expect(message(run, "server", { _tag: "Acquire", request: 1, mode: "permit" }, "c2")).toBe(false)
    run.crash("c1")
    run.restart("c1")
    expect(message(run, "c1", { _tag: "Granted", request: 2 }, "server")).toBe(false)
  })

  it("restarts the full lease after a server crash", () => {
    const run = permitsOf(1, 2)
    for (const name of ["c1", "c2"]) choose(run, name, "acquire")
    run.crash("server")
    expect(run.timers.has("server: c1")).toBe(false)
    run.after.clear()
    run.restart("server")
    expect([...run.after]).toEqual([["server: c1", 3]])
    expect([clientsIn(run, "held"), clientsIn(run, "queue")]).toEqual([["c1"], ["c2"]])
  })

  it("ignores a release without a permit, and requests beyond the limit", () => {
    const run = permitsOf(1, 1)
    expect(choose(run, "c1", "release")).toBe(false)
    choose(run, "c1", "acquire")
    expect(choose(run, "c1", "acquire")).toBe(false)
    choose(run, "c1", "release")
    expect(choose(run, "c1", "acquire")).toBe(false)
  })

  it.each([
    [{ permits: 0 }, "permits is 0; expected an integer of at least 1"],
    [{ permits: -1 }, "permits is -1; expected an integer of at least 1"],
    [{ permits: 1.5 }, "permits is 1.5; expected an integer of at least 1"],
    [{ permits: Infinity }, "permits is Infinity; expected an integer of at least 1"],
    [{ clients: 0 }, "clients is 0; expected an integer of at least 1"],
    [{ requests: NaN }, "requests is NaN; expected an integer of at least 1"],
    [{ lease: { term: 0, lease: 3 } }, "the term of a lease is 0; expected an integer of at least 1"],
    [{ lease: { term: 1, lease: 1.5 } }, "a lease is 1.5; expected an integer of at least 1"],
    [{ delay: { min: -1, max: 1 } }, "the min of the delay of messages is -1"],
    [{ delay: { min: 0, max: 0 } }, "the max of the delay of messages is 0"],
    [{ delay: { min: 2, max: 1 } }, "the min of the delay of messages is 2, but its max is 1"],
  ])("rejects %j", (wrong, reason) => {
    const make = () => semaphore({ permits: 1, clients: 1, requests: 1, ...times, ...wrong })
    expect(make).toThrow(InvalidDefinition)
    expect(make).toThrow(reason)
  })
})

describe("a reader–writer lock", () => {
  it("is held by readers together, or by one writer", () => {
    const run = locking(2, 2)
    expect([...run.states.keys()]).toEqual(["server", "r1", "r2", "w1", "w2"])
    for (const name of ["r1", "r2", "w1", "w2"]) choose(run, name, "acquire")
    expect(phases(run, "r1", "r2", "w1", "w2")).toEqual(["holding", "holding", "waiting", "waiting"])
    choose(run, "r1", "release")
    expect(phases(run, "w1")).toEqual(["waiting"])
    choose(run, "r2", "release")
    expect(phases(run, "w1", "w2")).toEqual(["holding", "waiting"])
    choose(run, "w1", "release")
    expect(phases(run, "w2")).toEqual(["holding"])
  })

  it("queues a reader behind a waiting writer", () => {
    const run = locking(3, 1)
    for (const name of ["r1", "w1", "r2", "r3"]) choose(run, name, "acquire")
    expect(phases(run, "r1", "w1", "r2", "r3")).toEqual(["holding", "waiting", "waiting", "waiting"])
    choose(run, "r1", "release")
    choose(run, "w1", "release")
    expect(phases(run, "r2", "r3")).toEqual(["holding", "holding"])
  })

  it("admits a reader beside readers, and a writer alone", () => {
    expect([[], ["read"], ["write"]].map((held) => admitsReadersOrWriter(held as [], "read"))).toEqual([
      true,
      true,
      false,
    ])
    expect([[], ["read"], ["write"]].map((held) => admitsReadersOrWriter(held as [], "write"))).toEqual([
      true,
      false,
      false,
    ])
  })

  it.each([
    [{ readers: 0, writers: 0 }, "a reader–writer lock without readers and writers has no client"],
    [{ readers: -1 }, "readers is -1; expected a non-negative integer"],
    [{ writers: 0.5 }, "writers is 0.5; expected a non-negative integer"],
    [{ requests: 0 }, "requests is 0; expected an integer of at least 1"],
  ])("rejects %j", (wrong, reason) => {
    const make = () => readerWriterLock({ readers: 1, writers: 1, requests: 1, ...times, ...wrong })
    expect(make).toThrow(InvalidDefinition)
    expect(make).toThrow(reason)
  })
})

describe("the lease of a queued client", () => {
  it("must exceed the term by the message delay, measured on the fastest clock", () => {
    expect(minLeaseGranted(1, {}, { min: 0, max: 1 })).toBe(3)
    expect(minLeaseGranted(1, {}, { min: 0, max: 4 })).toBe(6)
    expect(minLeaseGranted(4, { rate: { min: 2, max: 3 }, late: 1 }, { min: 0, max: 1 })).toBe(13)
  })

  it("is rejected if it is too short, unless mayOverlap is set", () => {
    const short = { term: 1, lease: 2 }
    expect(() => semaphore({ permits: 1, clients: 1, requests: 1, ...times, lease: short })).toThrow(LeaseTooShort)
    expect(() => readerWriterLock({ readers: 1, writers: 1, requests: 1, ...times, lease: short })).toThrow(
      "give a lease of 3 or more, or set mayOverlap to allow it",
    )
    expect(validateGrantedLease({ ...short, mayOverlap: true }, {}, { min: 0, max: 1 })).toMatchObject(short)
  })
})
