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
    run.happens(client, { _tag: "Input", input: "ask", args: { operation } })
  return { ask, run, answer: () => run.answers.at(-1), view: () => run.states.get("views").view }
}

const withoutServer = (server: string) => ({ from, to }: { readonly from: string; readonly to: string }) =>
  from === server || to === server

describe("primary-backup replication", () => {
  it.each([[1, 2, 2], [2, 4, 4], [4, 8, 4]])(
    "costs %i servers %i messages and %i delays for each request, and no forced write",
    (servers, messages, delays) => {
      const { answer, ask, run } = service(servers)
      for (
        const [operation, result] of [[write("v1"), { _tag: "WriteOk" }], [READ, {
          _tag: "ReadOk",
          value: "v1",
        }]] as const
      ) {
        run.countAnew()
        ask("c1", operation)
        expect(run.settle()).toBe(delays)
        expect([answer(), run.sent, run.forced()]).toEqual([result, messages, 0])
      }
    },
  )

  it.each([2, 4])("of %i servers goes on with the next one when the primary has failed", (servers) => {
    const { answer, ask, run, view } = service(servers)
    ask("c1", write("v1"))
    run.settle()
    run.countAnew()
    run.timeout("views", "s1")
    const isLost = withoutServer("s1")
    run.deliverAll(isLost)
    // Two more tell the clients.
    expect(run.sent).toBe(2 * (servers - 1) + 2)
    expect(view().members).toEqual(names("s", servers).slice(1))
    ask("c2", READ)
    run.deliverAll(isLost)
    expect(answer()).toEqual({ _tag: "ReadOk", value: "v1" })
  })

  it("answers nobody from an earlier view, and takes the old primary back without what it had alone", () => {
    const { answer, ask, run, view } = service(2)
    run.timeout("views", "s1")
    // The new primary hears of it first.
    run.deliver(({ to }) => to !== "s2")
    ask("c1", write("v1"))
    ask("c2", READ)
    run.settle()
    expect(run.replies).toEqual([])
    expect(run.states.get("s1").sessions.object).toBe("v1")
    // Now the old one does.
    const message: { readonly _tag: string } = Object.assign({ _tag: "NewView" }, { view: view() })
    run.happens("s1", { _tag: "Message", message }, "views")
    run.settle()
    expect(view()).toEqual({ number: 3, members: ["s2", "s1"], complete: ["s2", "s1"] })
    // The clients hear of the new view, and ask again.
    expect(run.replies.map(({ from }) => from).toSorted()).toEqual(["c1", "c2"])
    expect(run.states.get("s1").sessions).toEqual(run.states.get("s2").sessions)
    expect(answer()).toBeDefined()
  })

  it("executes once what a client has asked for twice", () => {
    const { ask, run } = service(2)
    ask("c1", write("v1"))
    // The answer is lost with the primary, when the backup has the request.
    for (const _ of [1, 2]) run.deliver()
    run.inTransit = []
    ask("c2", write("v2"))
    run.timeout("views", "s1")
    run.deliverAll(withoutServer("s1"))
    expect(run.replies).toHaveLength(2)
    expect(run.states.get("s2").count).toBe(2)
    expect(run.states.get("s2").sessions.object).toBe("v2")
  })

  it("gives a server that joins the state, before it may come first", () => {
    const { ask, run, view } = service(2, ["s1"])
    ask("c1", write("v1"))
    run.deliver()
    expect(view()).toEqual({ number: 2, members: ["s1", "s2"], complete: ["s1"] })
    run.timeout("views", "s1")
    // Nobody else has the state: the view stays, and the service watches on.
    expect(view().number).toBe(2)
    expect([...run.timers].toSorted()).toEqual(["views: s1", "views: s2"])
    run.settle()
    expect(view().complete).toEqual(["s1", "s2"])
    expect(run.states.get("s2").sessions.object).toBe("v1")
    // The view service knows that now, and hears no more of it.
    run.countAnew()
    ask("c2", READ)
    run.settle()
    expect(run.sent).toBe(4)
  })

  it("knows what a backup has, also when confirmations overtake each other", () => {
    const { ask, run } = service(2)
    ask("c1", write("v1"))
    ask("c2", write("v2"))
    run.deliver()
    const [first, second] = [1, 2].map((count) => ({ _tag: "Copied", view: 1, count }))
    for (const message of [second!, first!]) run.happens("s1", { _tag: "Message", message }, "s2")
    run.inTransit = []
    const again = { _tag: "Request", view: 1, sequence: 1, operation: write("v2") }
    run.happens("s1", { _tag: "Message", message: again }, "c2")
    expect(run.inTransit).toMatchObject([{ to: "c2", message: { _tag: "Response" } }])
  })

  it("takes requests in their order, also after a server was given the state", () => {
    const { run } = service(2)
    const { sessions } = run.states.get("s1")
    const view = { number: 2, members: ["s1", "s2"], complete: ["s1"] }
    const state: { readonly _tag: string } = Object.assign({ _tag: "State" }, { view, count: 3, sessions })
    run.happens("s2", { _tag: "Message", message: state }, "s1")
    const copy = (count: number) => {
      const request = { client: "c1", sequence: count, operation: write("v1") }
      const message: { readonly _tag: string } = Object.assign({ _tag: "Copy" }, { view: 2, count, request })
      return run.happens("s2", { _tag: "Message", message }, "s1")
    }
    expect([copy(5), copy(4), copy(5)]).toEqual([false, true, true])
  })

  it("has a view service that knows the last view after a crash, and takes nobody into it twice", () => {
    const { run, view } = service(2)
    run.timeout("views", "s1")
    run.settle()
    const join: { readonly _tag: string } = Object.assign({ _tag: "Join" }, { view: 2 })
    expect(run.happens("views", { _tag: "Message", message: join }, "s1")).toBe(false)
    run.crash("views")
    expect(view()).toEqual({ number: 3, members: ["s2", "s1"], complete: ["s2", "s1"] })
  })

  it("has clients that ask once in each view", () => {
    const { ask, run, view } = service(2)
    ask("c1", READ)
    const message: { readonly _tag: string } = Object.assign({ _tag: "NewView" }, { view: view() })
    expect(run.happens("c1", { _tag: "Message", message }, "views")).toBe(false)
  })

  it("suspects servers as its detector does", () => {
    expect(definitionOf(["s1"]).detector).toBe("perfect")
  })

  it("gives a server that has crashed the state again", () => {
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

  it("stands still when all who had the state have lost it", () => {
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
  ])("of %j that begins with %j is refused", (servers, members, message) => {
    expect(() => definitionOf(servers, members)).toThrow(new InvalidReplicaSet({ reason: message }))
  })

  it("has clients that ask some number of times", () => {
    expect(() => definitionOf(["s1"], ["s1"], -1)).toThrow(InvalidBudget)
  })
})
