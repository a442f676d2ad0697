import { describe, expect, it } from "vitest"
import { flexible, majority, QuorumsDoNotIntersect, type QuorumSystem } from "../../../src/consensus/index.ts"
import { InvalidDefinition, named, names, unordered } from "../../../src/index.ts"
import { abdClient, abdRegister, abdReplica, isLaterVersion } from "../../../src/replication/index.ts"
import { HandDriven } from "../hand-driven.ts"

const READ = { _tag: "Read" } as const
const write = (value: string) => ({ _tag: "Write", value }) as const

/** A cluster with two clients. With `isSoleWriter`, only the first may write. */
const cluster = (replicas: number, isSoleWriter?: boolean) => {
  const members = names("r", replicas)
  const run = new HandDriven({
    processes: [
      ...names("c", 2).map((self) => {
        const operations = [READ, write("v1"), write("v2")]
        return named(
          self,
          abdClient({
            self,
            quorums: majority(members),
            operations,
            ...isSoleWriter !== undefined && { isSoleWriter },
          }),
        )
      }),
      ...members.map((name) => named(name, abdReplica("v0"))),
    ],
  })
  const ask = (client: string, operation: typeof READ | ReturnType<typeof write>) =>
    run.dispatch(client, { _tag: "Input", input: "ask", args: { operation } })
  const ready = (delays = run.settle()) => ({ delays, answer: run.answers.at(-1) })
  return { ask, ready, run }
}

describe("ABD register", () => {
  it.each([1, 3, 5])("costs 4 n messages and 4 delays per read or write, with %i replicas", (replicas) => {
    const { ask, ready, run } = cluster(replicas)
    ask("c1", write("v1"))
    expect(ready()).toEqual({ delays: 4, answer: { _tag: "WriteOk" } })
    expect(run.sent).toBe(4 * replicas)
    expect(run.forced()).toBe(replicas + 2)
    expect(run.beforeReply.forced).toBe(3)
    run.resetCosts()
    ask("c2", READ)
    expect(ready()).toEqual({ delays: 4, answer: { _tag: "ReadOk", value: "v1" } })
    expect(run.sent).toBe(4 * replicas)
    // All replicas had the version.
    expect([run.costs("c2").forced, run.forced()]).toEqual([1, 1])
  })

  it.each([1, 3, 5])("costs 2 n messages and 2 delays per write with a single writer and %i replicas", (replicas) => {
    const { ask, ready, run } = cluster(replicas, true)
    ask("c1", write("v1"))
    expect(ready()).toEqual({ delays: 2, answer: { _tag: "WriteOk" } })
    expect(run.sent).toBe(2 * replicas)
    expect(run.forced()).toBe(replicas + 1)
    expect(run.beforeReply.forced).toBe(2)
  })

  it("completes operations while a minority is down", () => {
    const { ask, run } = cluster(5)
    for (const [client, operation] of [["c1", write("v1")], ["c2", READ]] as const) {
      ask(client, operation)
      run.deliverAll(({ to }) => to === "r2" || to === "r4")
    }
    expect(run.answers).toEqual([{ _tag: "WriteOk" }, { _tag: "ReadOk", value: "v1" }])
    ask("c1", READ)
    run.deliverAll(({ to }) => to === "r2" || to === "r4" || to === "r5")
    expect(run.replies.length).toBe(2)
  })

  it("writes back a partially written value before a read returns it", () => {
    const { ask, run } = cluster(3)
    ask("c1", write("v1"))
    run.deliver()
    run.deliver()
    run.deliver(({ to }) => to !== "r1")
    run.inTransit = []
    ask("c2", READ)
    run.deliverAll(({ to }) => to === "r3")
    expect(run.replies).toEqual([{ from: "c2", value: { _tag: "ReadOk", value: "v1" } }])
    expect(run.states.get("r2")).toEqual({ version: { number: 1, writer: "c1", value: "v1" } })
  })

  it("never reuses a version, even if the writer crashed before any replica stored it", () => {
    const { ask, ready, run } = cluster(3, true)
    ask("c1", write("v1"))
    const late = run.inTransit
    run.crash("c1")
    run.restart("c1")
    run.inTransit = []
    ask("c1", write("v2"))
    ready()
    expect(run.states.get("r1")).toEqual({ version: { number: 2, writer: "c1", value: "v2" } })
    run.inTransit = late
    expect(ready().answer).toEqual({ _tag: "WriteOk" })
    expect(run.states.get("r1")).toEqual({ version: { number: 2, writer: "c1", value: "v2" } })
    expect(run.replies.length).toBe(1)
  })

  it("orders versions by number, then by writer", () => {
    const version = { number: 3, writer: "c10", value: "v" }
    expect(isLaterVersion(version, { ...version, writer: "c1" })).toBe(true)
    expect(isLaterVersion({ ...version, writer: "c1" }, version)).toBe(false)
    expect(isLaterVersion(version, version)).toBe(false)
    expect(isLaterVersion(version, { ...version, number: 4, writer: "c1" })).toBe(false)
    expect(isLaterVersion({ ...version, number: 4, writer: "c1" }, version)).toBe(true)
  })

  it("runs the query phase of a write only if there are several writers", () => {
    const firstMessages = (...clients: ReadonlyArray<ReadonlyArray<typeof READ | ReturnType<typeof write>>>) => {
      const { processes } = abdRegister({
        quorums: majority(["r1"]),
        initial: "v0",
        clients: clients.map((operations) => ({ operations, requests: 1 })),
        network: unordered(),
      }).definition
      const run = new HandDriven({ processes })
      run.dispatch("c1", { _tag: "Input", input: "ask", args: { operation: write("v1") } })
      return run.inTransit.map(({ message }) => message._tag)
    }
    expect(firstMessages([write("v1")], [READ])).toEqual(["Store"])
    expect(firstMessages([write("v1")], [READ, write("v2")])).toEqual(["Query"])
  })

  it("rejects an empty replica set, disjoint quorums and duplicate replicas", () => {
    const register = (quorums: () => QuorumSystem) => () =>
      abdRegister({ quorums: quorums(), initial: "v0", clients: [], network: unordered() })
    expect(register(() => majority([]))).toThrow(InvalidDefinition)
    expect(register(() => flexible(names("r", 3), { phase1: 1, phase2: 2 }))).toThrow(QuorumsDoNotIntersect)
    expect(register(() => majority(["r1", "r2", "r1"]))).toThrow("r1 is in the replica set twice")
  })

  it("runs one operation at a time, within the request budget", () => {
    const members = names("r", 3)
    const client = abdClient({ self: "c1", quorums: majority(members), operations: [READ], requests: 2 })
    const run = new HandDriven({
      processes: [named("c1", client), ...members.map((name) => named(name, abdReplica("v0")))],
    })
    const invoke = () => run.dispatch("c1", { _tag: "Input", input: "ask", args: { operation: READ } })
    expect([invoke(), invoke()]).toEqual([true, false])
    run.settle()
    expect([invoke(), invoke()]).toEqual([true, false])
    run.settle()
    expect(invoke()).toBe(false)
    expect(run.replies).toHaveLength(2)
  })

  it("counts each replica once, and only for the current operation", () => {
    const { ask, run } = cluster(5)
    const deliver = (_tag: "Queried" | "Stored", operation: number, from: string) => {
      const version = { number: 0, writer: "", value: "v0" }
      run.dispatch("c1", { _tag: "Message", message: { _tag, operation, version } as any }, from)
      return run.states.get("c1").phase
    }
    ask("c1", READ)
    for (const from of ["r1", "r1"]) expect(deliver("Queried", 1, from)).toMatchObject({ answered: ["r1"] })
    deliver("Queried", 1, "r2")
    expect(deliver("Queried", 1, "r3")).toMatchObject({ _tag: "Storing", answered: [] })
    for (const from of ["r1", "r1"]) expect(deliver("Stored", 1, from)).toMatchObject({ answered: ["r1"] })
    deliver("Stored", 1, "r2")
    expect(deliver("Stored", 1, "r3")).toEqual({ _tag: "Idle" })
    ask("c1", READ)
    expect(deliver("Queried", 1, "r4")).toMatchObject({ _tag: "Querying", answered: [] })
    for (const from of ["r1", "r2", "r3"]) deliver("Queried", 2, from)
    expect(deliver("Stored", 1, "r4")).toMatchObject({ _tag: "Storing", answered: [] })
  })

  it("ignores duplicate responses, and those from before a crash", () => {
    const { ask, run } = cluster(3)
    ask("c1", READ)
    run.deliver()
    const [answer] = run.inTransit
    run.inTransit = [answer, answer]
    run.deliver()
    expect(run.inTransit).toEqual([])
    run.crash("c1")
    run.restart("c1")
    ask("c1", READ)
    run.inTransit = [answer, { ...answer, from: "r2" }]
    run.deliver()
    expect(run.inTransit).toEqual([])
    expect(run.replies).toEqual([])
  })
})
