import { describe, expect, it } from "vitest"
import { fifo, InvalidBudget, names, register } from "../../../src/index.ts"
import { InvalidReplicaSet, primaryBackup } from "../../../src/replication/index.ts"
import { HandDriven } from "../hand-driven.ts"

const READ = { _tag: "Read" } as const
const write = (value: string) => ({ _tag: "Write", value }) as const

const definitionOf = (servers: ReadonlyArray<string>, members?: ReadonlyArray<string>, requests = 9) =>
  primaryBackup({
    object: register("v0"),
    servers,
    ...members !== undefined && { members },
    clients: [1, 2].map(() => ({ operations: [READ, write("v1"), write("v2")], requests })),
    network: fifo(),
    detector: "perfect",
  }).definition

const service = (servers: number, members?: ReadonlyArray<string>) => {
  const { processes } = definitionOf(names("s", servers), members)
  const run = new HandDriven({ processes })
  const ask = (client: string, operation: typeof READ | ReturnType<typeof write>) =>
    run.dispatch(client, { _tag: "Input", input: "ask", args: { operation } })
  return { ask, run, answer: () => run.answers.at(-1), view: () => run.states.get("views").view }
}

const withoutServer = (server: string) => ({ from, to }: { readonly from: string; readonly to: string }) =>
  from === server || to === server

describe("primary-backup replication", () => {
  it.each([[1, 2, 2], [2, 4, 4], [4, 8, 4]])(
    "with %i servers costs %i messages, %i delays and no forced write per request",
    (servers, messages, delays) => {
      const { answer, ask, run } = service(servers)
      for (
        const [operation, result] of [
          [write("v1"), { _tag: "WriteOk" }],
          [READ, {
            _tag: "ReadOk",
            value: "v1",
          }],
        ] as const
      ) {
        run.resetCosts()
        ask("c1", operation)
        expect(run.settle()).toBe(delays)
        expect([answer(), run.sent, run.forced()]).toEqual([result, messages, 0])
      }
    },
  )

  it.each([2, 4])("with %i servers promotes the next backup when the primary fails", (servers) => {
    const { answer, ask, run, view } = service(servers)
    ask("c1", write("v1"))
    run.settle()
    run.resetCosts()
    run.timeout("views", "s1")
    const isLost = withoutServer("s1")
    run.deliverAll(isLost)
    // Two more messages notify the clients.
    expect(run.sent).toBe(2 * (servers - 1) + 2)
    expect(view().members).toEqual(names("s", servers).slice(1))
    ask("c2", READ)
    run.deliverAll(isLost)
    expect(answer()).toEqual({ _tag: "ReadOk", value: "v1" })
  })

  it("completes no request at a deposed primary, which rejoins without its unreplicated updates", () => {
    const { answer, ask, run, view } = service(2)
    run.timeout("views", "s1")
    // Only the new primary receives the view.
    run.deliver(({ to }) => to !== "s2")
    ask("c1", write("v1"))
    ask("c2", READ)
    run.settle()
    expect(run.replies).toEqual([])
    expect(run.states.get("s1").sessions.object).toBe("v1")
    // Now the old primary receives it.
    const message: { readonly _tag: string } = Object.assign({ _tag: "NewView" }, { view: view() })
    run.dispatch("s1", { _tag: "Message", message }, "views")
    run.settle()
    expect(view()).toEqual({ number: 3, members: ["s2", "s1"], complete: ["s2", "s1"] })
    // The clients learn of the new view, and retry.
    expect(run.replies.map(({ from }) => from).toSorted()).toEqual(["c1", "c2"])
    expect(run.states.get("s1").sessions).toEqual(run.states.get("s2").sessions)
    expect(answer()).toBeDefined()
  })

  it("executes a retried request once", () => {
    const { ask, run } = service(2)
    ask("c1", write("v1"))
    // The primary fails after the backup has the request, but before it responds.
    for (const _ of [1, 2]) run.deliver()
    run.inTransit = []
    ask("c2", write("v2"))
    run.timeout("views", "s1")
    run.deliverAll(withoutServer("s1"))
    expect(run.replies).toHaveLength(2)
    expect(run.states.get("s2").count).toBe(2)
    expect(run.states.get("s2").sessions.object).toBe("v2")
  })

  it("does not promote a joining server until it has the state", () => {
    const { ask, run, view } = service(2, ["s1"])
    ask("c1", write("v1"))
    run.deliver()
    expect(view()).toEqual({ number: 2, members: ["s1", "s2"], complete: ["s1"] })
    run.timeout("views", "s1")
    // No other server has the state, so the view stays and monitoring continues.
    expect(view().number).toBe(2)
    expect([...run.timers].toSorted()).toEqual(["views: s1", "views: s2"])
    run.settle()
    expect(view().complete).toEqual(["s1", "s2"])
    expect(run.states.get("s2").sessions.object).toBe("v1")
    // Complete is not sent again with later requests.
    run.resetCosts()
    ask("c2", READ)
    run.settle()
    expect(run.sent).toBe(4)
  })

  it("tracks a backup's progress despite reordered confirmations", () => {
    const { ask, run } = service(2)
    ask("c1", write("v1"))
    ask("c2", write("v2"))
    run.deliver()
    const [first, second] = [1, 2].map((count) => ({ _tag: "Copied", view: 1, count }))
    for (const message of [second, first]) run.dispatch("s1", { _tag: "Message", message }, "s2")
    run.inTransit = []
    const again = { _tag: "Request", view: 1, sequence: 1, operation: write("v2") }
    run.dispatch("s1", { _tag: "Message", message: again }, "c2")
    expect(run.inTransit).toMatchObject([{ to: "c2", message: { _tag: "Response" } }])
  })

  it("applies requests in order after a state transfer", () => {
    const { run } = service(2)
    const { sessions } = run.states.get("s1")
    const view = { number: 2, members: ["s1", "s2"], complete: ["s1"] }
    const state: { readonly _tag: string } = Object.assign({ _tag: "State" }, { view, count: 3, sessions })
    run.dispatch("s2", { _tag: "Message", message: state }, "s1")
    const copy = (count: number) => {
      const request = { client: "c1", sequence: count, operation: write("v1") }
      const message: { readonly _tag: string } = Object.assign({ _tag: "Copy" }, { view: 2, count, request })
      return run.dispatch("s2", { _tag: "Message", message }, "s1")
    }
    expect([copy(5), copy(4), copy(5)]).toEqual([false, true, true])
  })

  it("ignores a stale Join, and keeps the view across a crash of the view service", () => {
    const { run, view } = service(2)
    run.timeout("views", "s1")
    run.settle()
    const join: { readonly _tag: string } = Object.assign({ _tag: "Join" }, { view: 2 })
    expect(run.dispatch("views", { _tag: "Message", message: join }, "s1")).toBe(false)
    run.crash("views")
    expect(view()).toEqual({ number: 3, members: ["s2", "s1"], complete: ["s2", "s1"] })
  })

  it("sends a client's request only once per view", () => {
    const { ask, run, view } = service(2)
    ask("c1", READ)
    const message: { readonly _tag: string } = Object.assign({ _tag: "NewView" }, { view: view() })
    expect(run.dispatch("c1", { _tag: "Message", message }, "views")).toBe(false)
  })

  it("uses the given failure detector", () => {
    expect(definitionOf(["s1"]).detector).toBe("perfect")
  })

  it("transfers the state to a restarted server", () => {
    const { ask, run, view } = service(2)
    ask("c1", write("v1"))
    run.settle()
    run.crash("s1")
    run.restart("s1")
    expect(run.states.get("s1").sessions).toBeNull()
    run.settle()
    expect(view().members).toEqual(["s2", "s1"])
    expect(run.states.get("s1").sessions.object).toBe("v1")
  })

  it("blocks if every copy of the state is lost", () => {
    const { ask, run, view } = service(1)
    ask("c1", write("v1"))
    run.settle()
    run.crash("s1")
    run.restart("s1")
    ask("c2", READ)
    run.settle()
    expect([view().number, run.replies.length]).toEqual([1, 1])
  })
})

describe("a replica set", () => {
  it.each([
    [["s1", "s2", "s1"], undefined, "s1 is in the replica set twice; give each server a unique name"],
    [["s1", "s2"], ["s2", "s2"], "s2 is in the replica set twice; give each server a unique name"],
    [["s1", "s2"], ["s1", "s3"], "there is no replica s3; expected one of: s1, s2"],
    [["s1", "s2"], [], "the first view has no members; give at least one"],
  ])("of %j with the initial members %j is rejected", (servers, members, message) => {
    expect(() => definitionOf(servers, members)).toThrow(new InvalidReplicaSet({ reason: message }))
  })

  it("rejects an invalid request budget", () => {
    expect(() => definitionOf(["s1"], ["s1"], -1)).toThrow(InvalidBudget)
  })
})
