import { describe, expect, it } from "vitest"
import { InvalidDefinition, unordered } from "../../../src/index.ts"
import { type AdvisoryLock, pooledLock, type Pooling } from "../../../src/lock/index.ts"
import { HandDriven } from "../hand-driven.ts"

const start = (pooling: Pooling, lock: AdvisoryLock, clients: number, sessions: number) =>
  new HandDriven(pooledLock({ pooling, lock, clients, sessions, entries: 2, network: unordered() }).definition)

/** Applies a client's input, and delivers all messages. */
const choose = (run: HandDriven, name: string, input: "acquire" | "release") => {
  const happened = run.dispatch(name, { _tag: "Input", input, args: {} })
  run.deliverAll()
  return happened
}

const phases = (run: HandDriven, ...of: ReadonlyArray<string>) => of.map((name) => run.states.get(name).phase)

describe("a lock through a pool", () => {
  it.each(
    [["session", "session"], ["session", "transaction"], ["transaction", "transaction"]] as const,
  )("with %s pooling and %s scope is held by one client at a time", (pooling, lock) => {
    const run = start(pooling, lock, 2, 2)
    expect([...run.states.keys()]).toEqual(["database", "c1", "c2"])
    choose(run, "c1", "acquire")
    expect([run.sent, run.rounds]).toEqual([2, 2])
    expect(run.states.get("database")).toMatchObject({
      free: ["s2"],
      kept: [{ client: "c1", session: "s1" }],
      owner: "s1",
    })
    choose(run, "c2", "acquire")
    expect(phases(run, "c1", "c2")).toEqual(["holding", "waiting"])
    choose(run, "c1", "release")
    expect(phases(run, "c1", "c2")).toEqual(["idle", "holding"])
    choose(run, "c2", "release")
    expect(run.states.get("database")).toEqual({ free: ["s1", "s2"], kept: [], owner: null, holds: 0, queue: [] })
    expect(run.sent).toBe(8)
  })

  it.each(["statement", "transaction"] as const)(
    "with %s pooling and session scope is unlocked in the wrong session",
    (pooling) => {
      const run = start(pooling, "session", 2, 2)
      choose(run, "c1", "acquire")
      run.dispatch("c1", { _tag: "Input", input: "release", args: {} })
      const [unlock] = run.inTransit.splice(0)
      run.dispatch("database", { _tag: "Message", message: unlock.message } as never, "c1")
      expect(run.inTransit.map(({ message }) => message)).toEqual([{ _tag: "Unlocked", wasLocked: false }])
      run.deliverAll()
      expect([phases(run, "c1"), run.states.get("database").owner]).toEqual([["idle"], "s1"])
      // c2 is assigned the session that still holds the lock, and c1 then gets the other one.
      choose(run, "c2", "acquire")
      expect([phases(run, "c2"), run.states.get("database").holds]).toEqual([["holding"], 2])
      choose(run, "c1", "acquire")
      expect(phases(run, "c1")).toEqual(["waiting"])
    },
  )

  it("returns all sessions to the pool with LIFO reuse", () => {
    const definition = {
      pooling: "session",
      lock: "session",
      clients: 2,
      sessions: 2,
      entries: 1,
      reuse: "last",
    } as const
    const run = new HandDriven(pooledLock({ ...definition, network: unordered() }).definition)
    for (const client of ["c1", "c2"]) choose(run, client, "acquire")
    for (const client of ["c1", "c2"]) choose(run, client, "release")
    expect(run.states.get("database").free).toEqual(["s2", "s1"])
  })

  it("stacks within a session, and needs one unlock per acquisition", () => {
    const run = start("statement", "session", 2, 1)
    for (const name of ["c1", "c2"]) choose(run, name, "acquire")
    expect([phases(run, "c1", "c2"), run.states.get("database").holds]).toEqual([["holding", "holding"], 2])
    choose(run, "c1", "release")
    expect(phases(run, "c1", "c2")).toEqual(["idle", "holding"])
    expect(run.states.get("database")).toMatchObject({ owner: "s1", holds: 1 })
    choose(run, "c2", "release")
    expect(run.states.get("database")).toMatchObject({ owner: null, holds: 0 })
  })

  it("ends with its statement under autocommit", () => {
    const run = start("statement", "transaction", 1, 1)
    choose(run, "c1", "acquire")
    expect([phases(run, "c1"), run.states.get("database").owner]).toEqual([["holding"], null])
  })

  it("makes a client wait for a free session", () => {
    const run = start("session", "session", 2, 1)
    choose(run, "c1", "acquire")
    run.dispatch("c2", { _tag: "Input", input: "acquire", args: {} })
    const [lock] = run.inTransit.splice(0)
    const locks = () => run.dispatch("database", { _tag: "Message", message: lock.message } as never, "c2")
    expect(locks()).toBe(false)
    choose(run, "c1", "release")
    expect(locks()).toBe(true)
  })

  it("ignores a release by a non-holder, and acquisitions beyond the limit", () => {
    const run = start("session", "session", 1, 1)
    expect(choose(run, "c1", "release")).toBe(false)
    for (const _ of [1, 2]) {
      expect(choose(run, "c1", "acquire")).toBe(true)
      expect(choose(run, "c1", "acquire")).toBe(false)
      run.dispatch("c1", { _tag: "Input", input: "release", args: {} })
      expect(phases(run, "c1")).toEqual(["releasing"])
      run.deliverAll()
    }
    expect(choose(run, "c1", "acquire")).toBe(false)
  })

  it.each([
    [{ clients: 0 }, "clients is 0; expected an integer of at least 1"],
    [{ sessions: 0 }, "sessions is 0; expected an integer of at least 1"],
    [{ entries: -1 }, "entries is -1; expected an integer of at least 1"],
    [{ sessions: 1.5 }, "sessions is 1.5; expected an integer of at least 1"],
  ])("rejects %j", (wrong, reason) => {
    const sizes = { clients: 1, sessions: 1, entries: 1, ...wrong }
    const make = () => pooledLock({ pooling: "session", lock: "session", ...sizes, network: unordered() })
    expect(make).toThrow(InvalidDefinition)
    expect(make).toThrow(reason)
  })
})
