import { describe, expect, it } from "vitest"
import { connections, InvalidDefinition, names } from "../../../src/index.ts"
import { queueLock } from "../../../src/lock/index.ts"
import { HandDriven } from "../hand-driven.ts"

const start = (clients: number, more: { readonly identifies?: boolean } = {}) =>
  new HandDriven(queueLock({ clients, entries: 1, network: connections(), ...more }).definition)

const choose = (run: HandDriven, name: string, input: "acquire" | "release") =>
  run.dispatch(name, { _tag: "Input", input, args: {} })

const phases = (run: HandDriven, ...of: ReadonlyArray<string>) => of.map((name) => run.states.get(name).phase)

const nodes = (run: HandDriven) =>
  run.states.get("ensemble").nodes.map(({ number, session }: any) => `${number} of ${session}`)

/** Breaks a client's connection to the ensemble: drops its in-flight messages, and notifies the client. */
const disconnect = (run: HandDriven, name: string) => {
  run.inTransit = run.inTransit.filter(({ from, to }) => from !== name && to !== name)
  return run.dispatch(name, { _tag: "Closed", from: "ensemble" }, "ensemble")
}

describe("a queue lock", () => {
  it("costs 4 messages in 4 rounds to lock without contention, and 2 to release", () => {
    const run = start(1)
    choose(run, "c1", "acquire")
    run.deliverAll()
    expect([run.sent, run.rounds, phases(run, "c1")]).toEqual([4, 4, ["holding"]])
    choose(run, "c1", "release")
    run.deliverAll()
    expect([run.sent, phases(run, "c1"), nodes(run)]).toEqual([6, ["idle"], []])
    // The client has used up its entries.
    expect(choose(run, "c1", "acquire")).toBe(false)
  })

  it("costs 5 more messages per waiting client, and notifies only the next one", () => {
    const run = start(4)
    expect([...run.states.keys()]).toEqual(["ensemble", "c1", "c2", "c3", "c4"])
    const all = names("c", 4)
    for (const name of all) {
      choose(run, name, "acquire")
      run.deliverAll()
    }
    expect(phases(run, ...all)).toEqual(["holding", "waiting", "waiting", "waiting"])
    const before = run.sent
    choose(run, "c1", "release")
    run.deliverAll()
    // Two messages for the release; then one notification, and two messages to list the children.
    expect(run.sent - before).toBe(2 + 3)
    expect(phases(run, ...all)).toEqual(["idle", "holding", "waiting", "waiting"])
    for (const name of ["c2", "c3", "c4"]) {
      choose(run, name, "release")
      run.deliverAll()
    }
    expect(run.sent).toBe(4 * 6 + 3 * 5)
    expect(phases(run, ...all)).toEqual(["idle", "idle", "idle", "idle"])
  })

  it("is suspended while its holder is disconnected, and resumes on reconnection", () => {
    const run = start(1)
    choose(run, "c1", "acquire")
    run.deliverAll()
    expect(disconnect(run, "c1")).toBe(true)
    expect([phases(run, "c1"), choose(run, "c1", "release")]).toEqual([["suspended"], false])
    // The connection breaks again before the response arrives.
    disconnect(run, "c1")
    expect(phases(run, "c1")).toEqual(["suspended"])
    run.deliverAll()
    expect([phases(run, "c1"), nodes(run)]).toEqual([["holding"], ["1 of c1"]])
  })

  it("finds its node by the identifier if the response to Create is lost", () => {
    const run = start(1)
    choose(run, "c1", "acquire")
    const [create] = run.inTransit.splice(0)
    run.dispatch("ensemble", { _tag: "Message", message: create.message } as never, "c1")
    expect(disconnect(run, "c1")).toBe(true)
    run.deliverAll()
    expect([phases(run, "c1"), nodes(run)]).toEqual([["holding"], ["1 of c1"]])
  })

  it("retries Create if the request was lost", () => {
    const run = start(1)
    choose(run, "c1", "acquire")
    disconnect(run, "c1")
    run.deliverAll()
    expect([phases(run, "c1"), nodes(run)]).toEqual([["holding"], ["1 of c1"]])
  })

  it("waits for its own orphaned node if it uses no identifier", () => {
    const run = start(1, { identifies: false })
    choose(run, "c1", "acquire")
    const [create] = run.inTransit.splice(0)
    run.dispatch("ensemble", { _tag: "Message", message: create.message } as never, "c1")
    disconnect(run, "c1")
    run.deliverAll()
    expect([phases(run, "c1"), nodes(run)]).toEqual([["waiting"], ["1 of c1", "2 of c1"]])
    expect(run.states.get("ensemble").watches).toEqual([{ watcher: "c1", number: 1 }])
  })

  it("deletes the node of an expired holder or waiter, and rejects that client's requests", () => {
    const run = start(3)
    const all = names("c", 3)
    for (const name of all) {
      choose(run, name, "acquire")
      run.deliverAll()
    }
    run.timeout("ensemble", "c2")
    run.deliverAll()
    expect([phases(run, ...all), nodes(run)]).toEqual([["holding", "idle", "waiting"], ["1 of c1", "3 of c3"]])
    expect(run.states.get("ensemble").watches).toEqual([{ watcher: "c3", number: 1 }])
    run.timeout("ensemble", "c1")
    // c1 has not yet learned that its session expired.
    run.deliverAll(["c1"])
    expect(phases(run, "c1", "c3")).toEqual(["holding", "holding"])
    choose(run, "c1", "release")
    run.deliverAll()
    expect([phases(run, "c1"), nodes(run)]).toEqual([["idle"], ["3 of c3"]])
    expect(choose(run, "c1", "acquire")).toBe(false)
    for (
      const message of [{ _tag: "Create", identifier: "" }, { _tag: "GetChildren" }, { _tag: "Exists", number: 3 }]
    ) {
      for (const name of ["c1", "c2"]) run.dispatch("ensemble", { _tag: "Message", message } as never, name)
      expect(run.inTransit.map(({ message }) => message._tag)).toEqual(["Expired", "Expired"])
      run.loseAll()
    }
  })

  it("lists the children again, or repeats its release, after a disconnection", () => {
    const run = start(2)
    for (const name of ["c1", "c2"]) {
      choose(run, name, "acquire")
      run.deliverAll()
    }
    choose(run, "c1", "release")
    run.deliverAll(["c2"])
    expect(phases(run, "c1", "c2")).toEqual(["idle", "waiting"])
    disconnect(run, "c2")
    run.deliverAll()
    expect(phases(run, "c2")).toEqual(["holding"])
    choose(run, "c2", "release")
    disconnect(run, "c2")
    run.deliverAll()
    expect([phases(run, "c2"), nodes(run)]).toEqual([["idle"], []])
  })

  it("survives a restart of the ensemble, which restarts the timers of live sessions", () => {
    const run = start(3)
    for (const name of names("c", 3)) {
      choose(run, name, "acquire")
      run.deliverAll()
    }
    run.timeout("ensemble", "c3")
    run.crash("ensemble")
    expect(run.restart("ensemble")).toBe(true)
    expect([...run.timers]).toEqual(["ensemble: c1", "ensemble: c2"])
    choose(run, "c1", "release")
    run.deliverAll()
    // The crash lost the watches, so c2 is not notified.
    expect([phases(run, "c1", "c2"), nodes(run)]).toEqual([["idle", "waiting"], ["2 of c2"]])
    disconnect(run, "c2")
    run.deliverAll()
    expect(phases(run, "c2")).toEqual(["holding"])
  })

  it("ignores a release by a non-holder, and requests beyond the limit", () => {
    const run = start(2)
    expect(choose(run, "c1", "release")).toBe(false)
    choose(run, "c1", "acquire")
    expect(choose(run, "c1", "acquire")).toBe(false)
    expect(choose(run, "c1", "release")).toBe(false)
    expect(run.dispatch("c2", { _tag: "Closed", from: "c1" }, "c1")).toBe(false)
  })
})

it("defaults to a perfect failure detector for session expiry", () => {
  expect(queueLock({ clients: 1, entries: 1, network: connections() }).definition.detector).toBe("perfect")
})

describe("a queue lock rejects a definition", () => {
  it.each([
    [0, 1, "clients is 0; expected an integer of at least 1"],
    [1.5, 1, "clients is 1.5; expected an integer of at least 1"],
    [1, 0, "entries is 0; expected an integer of at least 1"],
    [1, NaN, "entries is NaN; expected an integer of at least 1"],
  ])("with %d clients and %d entries", (clients, entries, reason) => {
    const make = () => queueLock({ clients, entries, network: connections() })
    expect(make).toThrow(InvalidDefinition)
    expect(make).toThrow(reason)
  })
})
