import { describe, expect, it } from "vitest"
import { fifo, type MessageOf, names, react, register } from "../../../src/index.ts"
import { chainReplication, chainServer, firstView, InvalidReplicaSet } from "../../../src/replication/index.ts"
import { HandDriven } from "../hand-driven.ts"

const READ = { _tag: "Read" } as const
const write = (value: string) => ({ _tag: "Write", value }) as const

const definitionOf = (servers: ReadonlyArray<string>, reads?: "asUpdates", members?: ReadonlyArray<string>) =>
  chainReplication({
    object: register("v0"),
    servers,
    // The third client reads at the head.
    clients: [{}, {}, { readsAt: 0 }].map((at) => ({
      operations: [READ, write("v1"), write("v2")],
      requests: 9,
      ...at,
    })),
    ...reads && { reads },
    ...members && { members },
    network: fifo(),
    detector: "perfect",
  }).definition

const chain = (servers: number, reads?: "asUpdates", members?: ReadonlyArray<string>) => {
  const { processes } = definitionOf(names("s", servers), reads, members)
  const run = new HandDriven({ processes })
  const ask = (client: string, operation: typeof READ | ReturnType<typeof write>) =>
    run.dispatch(client, { _tag: "Input", input: "ask", args: { operation } })
  /** All messages arrive but those to and from a server. */
  const settleWithout = (server: string) => {
    run.deliverAll(({ from, to }) => from === server || to === server)
  }
  return { ask, run, settleWithout, answer: () => run.answers.at(-1), view: () => run.states.get("views").view }
}

describe("chain replication", () => {
  it.each([2, 3, 5])("costs n + 1 delays and 2 n messages per update, with %i servers", (servers) => {
    const { answer, ask, run } = chain(servers)
    ask("c1", write("v1"))
    expect(run.settle(() => run.replies.length > 0)).toBe(servers + 1)
    expect(answer()).toEqual({ _tag: "WriteOk" })
    run.settle()
    expect([run.sent, run.forced()]).toEqual([2 * servers, 0])
    // The acknowledgement has reached every server.
    expect(names("s", servers).map((name) => run.states.get(name).sent)).toEqual(names("s", servers).map(() => []))
  })

  it("reads with 2 messages at a clean server, and with 4 at a dirty one, which returns the tail's version", () => {
    const { answer, ask, run } = chain(3)
    for (const client of ["c2", "c3"]) {
      run.resetCosts()
      ask(client, READ)
      expect([run.settle(), run.sent, answer()]).toEqual([2, 2, { _tag: "ReadOk", value: "v0" }])
    }
    ask("c1", write("v1"))
    run.deliver()
    run.resetCosts()
    ask("c3", READ)
    expect([run.settle(), run.sent, answer()]).toEqual([4, 4, { _tag: "ReadOk", value: "v0" }])
  })

  it("sends reads down the chain with asUpdates", () => {
    const { answer, ask, run } = chain(3, "asUpdates")
    ask("c2", READ)
    expect(run.settle(() => run.replies.length > 0)).toBe(4)
    expect(answer()).toEqual({ _tag: "ReadOk", value: "v0" })
  })

  it.each(["s1", "s2", "s3"])(
    "completes an update exactly once if %s fails at any point of it",
    (failed) => {
      for (const arrived of [0, 1, 2, 3]) {
        const { ask, run, settleWithout, view } = chain(3)
        ask("c1", write("v1"))
        for (let delay = 0; delay < arrived; delay++) run.deliver()
        run.inTransit = run.inTransit.filter(({ from, to }) => from !== failed && to !== failed)
        run.timeout("views", failed)
        settleWithout(failed)
        expect(run.replies).toEqual([{ from: "c1", value: { _tag: "WriteOk" } }])
        for (const name of view().members) {
          expect(run.states.get(name)).toMatchObject({
            sent: [],
            sessions: { object: "v1", answers: { c1: { sequence: 1 } } },
          })
        }
      }
    },
  )

  it("rejoins a restarted server as the tail, and transfers the state before it serves", () => {
    const { answer, ask, run, view } = chain(3)
    ask("c1", write("v1"))
    run.settle()
    run.crash("s1")
    run.restart("s1")
    ask("c2", READ)
    run.settle()
    expect(view()).toEqual({
      number: 2,
      members: ["s2", "s3", "s1"],
      complete: ["s2", "s3", "s1"],
      incarnations: { s1: 1 },
    })
    expect(answer()).toEqual({ _tag: "ReadOk", value: "v1" })
    expect(run.states.get("s1").sessions.object).toBe("v1")
  })

  it("resends missed updates to a new tail that is not yet known to have the state", () => {
    const { answer, ask, run, view } = chain(3)
    const settle = (isLost: (tag: string, to: string) => boolean) => {
      run.deliverAll(({ message, to }) => isLost((message as { _tag: string })._tag, to))
    }
    run.crash("s1")
    run.restart("s1")
    settle((tag) => tag === "Complete")
    ask("c1", write("v1"))
    // Losing the update is equivalent to delivering it after the tail has entered the next view.
    settle((tag, to) => tag === "Update" && to === "s1")
    expect(run.replies).toEqual([])
    run.timeout("views", "s2")
    expect(view()).toEqual({ number: 3, members: ["s3", "s1"], complete: ["s3"], incarnations: { s1: 1 } })
    settle((_, to) => to === "s2")
    expect(answer()).toEqual({ _tag: "WriteOk" })
    expect(run.states.get("s1").sessions.object).toBe("v1")
  })

  it("gives a joining server the state and any concurrent updates", () => {
    const { answer, ask, run, view } = chain(3, undefined, ["s1", "s2"])
    expect(view()).toEqual({ number: 1, members: ["s1", "s2"], complete: ["s1", "s2"] })
    expect(run.inTransit.map(({ from, message }) => [from, message._tag])).toEqual([["s3", "Join"]])
    ask("c1", write("v1"))
    run.settle()
    expect(view()).toEqual({ number: 2, members: ["s1", "s2", "s3"], complete: ["s1", "s2", "s3"] })
    expect([answer(), run.states.get("s3").sessions.object]).toEqual([{ _tag: "WriteOk" }, "v1"])
  })

  describe("a server", () => {
    const members = ["s1", "s2", "s3"]
    const view = { number: 3, members, complete: members }
    const update = (sequence: number) => ({ client: "c1", sequence, operation: write(`v${sequence}`) })
    const at = (sequence: number) => ({
      object: `v${sequence}`,
      answers: { c1: { sequence, result: { _tag: "WriteOk" } } },
    })
    const head = chainServer({ self: "s1", views: "views", view: firstView(members, members), object: register("v0") })
    type Message = MessageOf<typeof head>
    /** Three updates are acknowledged, and the head has forwarded two more. */
    const state = { view, sessions: at(3), count: 3, sent: [update(4), update(5)] }
    const deliver = (given: typeof state | { readonly sessions: null }, message: Message, from = "s3") => {
      const reaction = react("s1", head, { ...state, ...given }, { _tag: "Message", message }, { now: 0, from })
      if (reaction._tag !== "Next") return reaction._tag
      const sent = reaction.commands.map((command) => command._tag === "Send" && [command.to, command.message])
      return { state: reaction.state, sent }
    }

    it.each([[2, "v3"], [3, "v3"], [4, "v4"], [5, "v5"]])(
      "reads at the tail's version %i, or at a later acknowledged one",
      (count, value) => {
        const query = { client: "c2", sequence: 1, operation: READ }
        expect(deliver(state, { _tag: "Version", view: 3, count, query })).toMatchObject({
          sent: [["c2", { _tag: "Response", sequence: 1, result: { _tag: "ReadOk", value } }]],
        })
      },
    )

    it("resends its sent list in order to a new successor", () => {
      const without = { number: 4, members: ["s1", "s3"], complete: ["s1", "s3"] }
      expect(deliver(state, { _tag: "NewView", view: without }, "views")).toMatchObject({
        sent: [["s3", { _tag: "Update", count: 4 }], ["s3", { _tag: "Update", count: 5 }]],
      })
    })

    it("accepts the next update in sequence, but not from an earlier view", () => {
      const update = {
        _tag: "Update",
        view: 3,
        count: 6,
        update: { client: "c2", sequence: 1, operation: write("v6") },
      }
      expect(deliver(state, update as Message)).toMatchObject({
        sent: [[expect.any(String), { _tag: "Update", count: 6 }]],
      })
      expect(deliver(state, { ...update, view: 2 } as Message)).toBe("Ignored")
    })

    it("ignores a duplicate NewView", () => {
      expect(deliver(state, { _tag: "NewView", view }, "views")).toBe("Ignored")
    })

    it("ignores a History of its current or an earlier view", () => {
      for (const number of [2, 3]) {
        const history = { _tag: "History", view: { ...view, number }, count: 1, sessions: at(1) }
        expect(deliver({ sessions: null }, history as Message, "s2")).toBe("Ignored")
      }
    })

    it("rejoins if it has lost the state but the view lists it as complete", () => {
      const next = { ...view, number: 4 }
      expect(deliver({ sessions: null }, { _tag: "NewView", view: next }, "views")).toMatchObject({
        sent: [["views", { _tag: "Join", view: 4 }]],
      })
    })
  })

  it("keeps a server's view across a crash", () => {
    const { run } = chain(3)
    run.timeout("views", "s3")
    run.settle()
    run.crash("s1")
    run.restart("s1")
    expect(run.states.get("s1")).toMatchObject({ view: { number: 3 }, sessions: null })
  })

  it("rejects a duplicate server", () => {
    expect(() => definitionOf(["s1", "s2", "s2"])).toThrow(InvalidReplicaSet)
  })
})
