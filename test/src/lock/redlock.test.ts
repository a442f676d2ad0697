import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { mutualExclusion } from "../../../spec/lock/index.ts"
import { InvalidBudget, InvalidDefinition, react, unordered } from "../../../src/index.ts"
import {
  DisjointNodeQuorums,
  LeaseTooShort,
  redlock,
  redlockClient,
  type RedlockMessage,
  redlockNode,
  type RedlockPersistence,
} from "../../../src/lock/index.ts"
import { models } from "../../support/replay.ts"
import { slow } from "../../support/slow.ts"
import { HandDriven } from "../hand-driven.ts"

const lock = (nodes: number, persistence: RedlockPersistence = "memory", requests = 2) =>
  redlock({
    nodes,
    clients: 2,
    lease: { term: 2, lease: 3 },
    persistence,
    requests,
    network: unordered(),
    clock: {},
  })

const start = (nodes = 3, persistence: RedlockPersistence = "memory") =>
  new HandDriven(lock(nodes, persistence).definition)

const applyInput = (run: HandDriven, client: string, input: "acquire" | "release") =>
  run.dispatch(client, { _tag: "Input", input, args: {} })

const arrives = (run: HandDriven, name: string, message: typeof RedlockMessage.Type, from: string) =>
  run.dispatch(name, { _tag: "Message", message }, from)

const owners = (run: HandDriven, nodes = 3) =>
  Array.from({ length: nodes }, (_, index) => run.states.get(`n${index + 1}`).owner)

const phases = (run: HandDriven) => ["c1", "c2"].map((name) => run.states.get(name).phase)

describe("Redlock", () => {
  it("has a process for each node and client", () => {
    expect([...start(3).states.keys()]).toEqual(["n1", "n2", "n3", "c1", "c2"])
  })

  it.each([[1, 1], [3, 2], [5, 3]])("on %i nodes needs a quorum of %i", (nodes, quorum) => {
    const run = start(nodes)
    applyInput(run, "c1", "acquire")
    run.deliverAll()
    expect(phases(run)).toEqual(["holding", "idle"])
    expect(owners(run, nodes)).toEqual(Array.from({ length: nodes }, (_, index) => index < quorum ? "c1" : null))
    expect([run.sent, run.rounds]).toEqual([2 * quorum, 2 * quorum])
    applyInput(run, "c1", "release")
    run.deliverAll()
    expect([run.sent, run.rounds, [...run.timers]]).toEqual([3 * quorum, 2 * quorum + 1, []])
    expect(owners(run, nodes)).toEqual(Array(nodes).fill(null))
  })

  it("defaults the node timeout to its share of half the term", () => {
    const client = redlockClient(["n1"], 1, 5)
    const acquire = { _tag: "Input", input: "acquire", args: {} } as const
    expect(react("c1", client, client.start.state, acquire, { now: 0 })).toMatchObject({
      commands: [{ _tag: "Send" }, { timer: "next", after: 2 }, { timer: "end", after: 5 }],
    })
  })

  it("releases only the client's own keys when it fails to get a quorum", () => {
    const run = start()
    for (const node of ["n3", "n2"]) arrives(run, node, { _tag: "Set", request: 9 }, "c1")
    run.loseAll()
    applyInput(run, "c2", "acquire")
    run.deliverAll()
    expect([phases(run), owners(run)]).toEqual([["idle", "idle"], [null, "c1", "c1"]])
    expect(run.timers).toEqual(new Set(["n3: expire", "n2: expire"]))
  })

  it("tries the next node after a rejection, while a quorum is still possible", () => {
    const run = start()
    arrives(run, "n2", { _tag: "Set", request: 9 }, "c1")
    run.loseAll()
    applyInput(run, "c2", "acquire")
    run.deliverAll()
    expect([phases(run), owners(run)]).toEqual([["idle", "holding"], ["c2", "c1", "c2"]])
  })

  it("times the term at the client, and the lease at each node", () => {
    const run = start()
    applyInput(run, "c1", "acquire")
    expect(applyInput(run, "c1", "acquire")).toBe(false)
    run.deliverAll()
    expect([...run.after]).toEqual([["c1: next", 0], ["c1: end", 2], ["n1: expire", 3], ["n2: expire", 3]])
    for (const [persistence, timer] of [["disk", "n1: expire"], ["delayedRestart", "n1: rejoin"]] as const) {
      const run = start(1, persistence)
      applyInput(run, "c1", "acquire")
      run.deliverAll()
      run.after.clear()
      run.restart("n1")
      expect([...run.after]).toEqual([[timer, 3]])
    }
  })

  it("deletes a key only for the request that set it", () => {
    const run = start()
    const isDeleted = (request: number, from: string) => arrives(run, "n1", { _tag: "Del", request }, from)
    arrives(run, "n1", { _tag: "Set", request: 2 }, "c1")
    expect([isDeleted(1, "c1"), isDeleted(3, "c1"), isDeleted(2, "c2"), isDeleted(2, "c1")]).toEqual(
      [false, false, false, true],
    )
  })

  it("at the end of the term, deletes a waiting client's keys, and lets a holder's keys expire", () => {
    const run = start()
    applyInput(run, "c1", "acquire")
    expect(run.timeout("c1", "end")).toBe(true)
    expect(run.inTransit.map(({ message, to }) => `${message._tag} to ${to}`)).toEqual(["Set to n1", "Del to n1"])
    run.deliverAll()
    expect(owners(run)).toEqual([null, null, null])
    applyInput(run, "c1", "acquire")
    run.deliverAll()
    run.timeout("c1", "end")
    expect([phases(run), run.inTransit]).toEqual([["idle", "idle"], []])
    expect(owners(run)).toEqual(["c1", "c1", null])
    expect(run.timeout("n1", "expire")).toBe(true)
    expect(owners(run)).toEqual([null, "c1", null])
    expect(applyInput(run, "c1", "acquire")).toBe(false)
  })

  it("skips a node that times out, but includes it in the release", () => {
    const run = start()
    applyInput(run, "c1", "acquire")
    run.loseAll()
    expect(run.timeout("c1", "next")).toBe(true)
    run.deliverAll()
    expect([phases(run), owners(run)]).toEqual([["holding", "idle"], [null, "c1", "c1"]])
    applyInput(run, "c1", "release")
    expect(run.inTransit.map(({ message, to }) => `${message._tag} to ${to}`)).toEqual(
      ["Del to n1", "Del to n2", "Del to n3"],
    )
    run.deliverAll()
    applyInput(run, "c1", "acquire")
    run.loseAll()
    run.timeout("c1", "next")
    run.loseAll()
    // With two of three nodes unresponsive, a quorum is impossible.
    run.timeout("c1", "next")
    expect([phases(run), run.timers.has("c1: next")]).toEqual([["idle", "idle"], false])
  })

  it("releases the keys if the quorum is reached after the term has ended", () => {
    const client = redlockClient(["n1"], 1, 2)
    const waiting = { requests: 1, phase: "waiting", asked: 1, granted: 0 } as const
    const ok = { _tag: "Message", message: { _tag: "Ok", request: 1 } } as const
    const after = (isDue: boolean) => {
      const reaction = react("c1", client, waiting, ok, {
        now: 0,
        from: "n1",
        isDue: (timer) => timer === "end" && isDue,
      })
      return reaction._tag === "Next" && [reaction.state.phase, reaction.commands.some(({ _tag }) => _tag === "Send")]
    }
    expect([after(false), after(true)]).toEqual([["holding", false], ["idle", true]])
  })

  it("defaults the node timeout to the maximum round trip if the delay is bounded", () => {
    const definition = {
      nodes: 3,
      clients: 1,
      lease: { term: 9, lease: 19 },
      persistence: "memory",
      requests: 1,
    } as const
    const clock = { rate: { min: 1, max: 2 } }
    const nodeTimeout = (more: { timeout?: number } = {}) => {
      const network = unordered({ delay: { min: 0, max: 1 } })
      const run = new HandDriven(redlock({ ...definition, clock, network, ...more }).definition)
      applyInput(run, "c1", "acquire")
      return run.after.get("c1: next")
    }
    expect([nodeTimeout(), nodeTimeout({ timeout: 1 })]).toEqual([4, 1])
  })

  it("ignores all responses except the awaited one", () => {
    const run = start()
    applyInput(run, "c1", "acquire")
    const receive = (_tag: "Ok" | "Nil", request: number, from: string) => arrives(run, "c1", { _tag, request }, from)
    expect([receive("Ok", 0, "n1"), receive("Nil", 0, "n1"), receive("Ok", 1, "n2"), receive("Nil", 1, "n3")]).toEqual(
      Array(4).fill(false),
    )
    expect([receive("Ok", 1, "n1"), receive("Ok", 1, "n1"), receive("Ok", 1, "n2"), receive("Ok", 1, "n2")]).toEqual(
      [true, false, true, false],
    )
    expect(applyInput(run, "c2", "release")).toBe(false)
  })

  slow("on five nodes, too many to explore, is exclusive in random walks", () => {
    const system = lock(5, "delayedRestart", 1)
    const { exclusive } = mutualExclusion(system)
    const { verdict } = Effect.runSync(
      check(system.model({ exclusive }), { search: "walk", walks: models(200), depth: 60, seed: 1 }),
    )
    expect(verdict).toBe("incomplete")
  })
})

describe("a node of Redlock that crashes", () => {
  const crashed = (persistence: RedlockPersistence) => {
    const run = start(3, persistence)
    applyInput(run, "c1", "acquire")
    run.deliverAll()
    run.crash("n2")
    run.restart("n2")
    return run
  }

  it("recovers the key from disk, and restarts its lease", () => {
    const run = crashed("disk")
    expect([owners(run), run.timers.has("n2: expire")]).toEqual([["c1", "c1", null], true])
    const fresh = start(3, "disk")
    fresh.crash("n2")
    fresh.restart("n2")
    expect(fresh.timers.size).toBe(0)
  })

  it("loses an in-memory key, and immediately grants it to another client", () => {
    const run = crashed("memory")
    expect(owners(run)).toEqual(["c1", null, null])
    applyInput(run, "c2", "acquire")
    run.deliverAll()
    expect(phases(run)).toEqual(["holding", "holding"])
  })

  it("ignores requests for one lease with a delayed restart", () => {
    const run = crashed("delayedRestart")
    applyInput(run, "c2", "acquire")
    run.deliverAll()
    expect(phases(run)).toEqual(["holding", "waiting"])
    expect(run.timeout("n2", "rejoin")).toBe(true)
    expect(arrives(run, "n2", { _tag: "Set", request: 1 }, "c2")).toBe(true)
  })
})

describe("Redlock rejects", () => {
  it("quorums that need not intersect, and states the minimum size", () => {
    const make = (nodes: number, quorum: number, mayBeDisjoint?: boolean) => () =>
      redlock({
        nodes,
        clients: 2,
        quorum,
        ...mayBeDisjoint !== undefined && { mayBeDisjoint },
        lease: { term: 2, lease: 3 },
        persistence: "memory",
        requests: 1,
        network: unordered(),
        clock: {},
      })
    expect(make(4, 2)).toThrow(DisjointNodeQuorums)
    expect(make(4, 2)).toThrow("two clients may each have 2 of 4 nodes; give a quorum of 3 or more")
    expect(make(4, 2, true)).not.toThrow()
    expect(make(4, 3)).not.toThrow()
  })

  it("invalid durations and budgets, and a lease that does not exceed the term", () => {
    expect(() => redlockNode(0, "memory")).toThrow(InvalidDefinition)
    expect(() => redlockClient(["n1"], 1, 0)).toThrow(InvalidDefinition)
    expect(() => redlockClient(["n1"], 1, 1, -1)).toThrow(InvalidBudget)
    expect(() => redlockClient(["n1"], 1, 1, 1, -1)).toThrow(InvalidDefinition)
    expect(() =>
      redlock({
        nodes: 3,
        clients: 2,
        lease: { term: 2, lease: 2 },
        persistence: "memory",
        requests: 1,
        network: unordered(),
        clock: {},
      })
    ).toThrow(LeaseTooShort)
  })
})
