import { describe, expect, it } from "vitest"
import { majority, paxosAcceptor, paxosProposer, type QuorumSystem } from "../../../src/consensus/index.ts"
import { InvalidBudget, named, names } from "../../../src/index.ts"
import { HandDriven } from "../hand-driven.ts"

const proposer = (index: number, quorums: QuorumSystem, rounds: number | "unbounded" = "unbounded") =>
  paxosProposer({ value: `v${index + 1}`, index, proposers: 2, quorums, rounds })

const cluster = (acceptors: number, proposers: number, rounds?: number) => {
  const members = names("a", acceptors)
  return new HandDriven({
    processes: [
      ...names("p", proposers).map((name, index) => named(name, proposer(index, majority(members), rounds))),
      ...members.map((name) => named(name, paxosAcceptor())),
    ],
  })
}

describe("single-decree Paxos", () => {
  it.each([1, 3, 5, 7])("costs 4 delays and 4 n messages with %i acceptors and without failures", (acceptors) => {
    const run = cluster(acceptors, 1)
    expect(run.settle(() => run.replies.length > 0)).toBe(4)
    expect(run.sent).toBe(4 * acceptors)
    expect(run.replies).toEqual([{ from: "p1", value: { _tag: "Decided", value: "v1" } }])
    expect(run.timers).toEqual(new Set())
  })

  it.each([1, 3, 5, 7])("costs 2 n + 2 forced writes with %i acceptors, 4 of them sequential", (acceptors) => {
    const run = cluster(acceptors, 1)
    // Writes of the start step are not counted, so start another ballot.
    run.resetCosts()
    run.timeout("p1", "retry")
    expect(run.settle(() => run.replies.length > 0)).toBe(4)
    expect(run.sent).toBe(4 * acceptors)
    for (const name of ["p1", ...names("a", acceptors)]) expect(run.costs(name).forced).toBe(2)
    expect(run.beforeReply.forced).toBe(4)
  })

  it("sends to all acceptors, but only running ones respond and write", () => {
    const run = cluster(5, 1)
    run.resetCosts()
    run.timeout("p1", "retry")
    run.deliverAll(({ to }) => to === "a4" || to === "a5")
    expect(run.replies.length).toBe(1)
    expect(run.sent).toBe(2 * 5 + 2 * 3)
    expect(run.forced(names("a", 5))).toBe(2 * 3)
  })

  it("costs one nack per acceptor and no write for a preempted ballot", () => {
    const run = cluster(3, 2)
    run.settle()
    run.resetCosts()
    const prepare = { _tag: "Prepare", ballot: 0 } as const
    for (const name of names("a", 3)) run.dispatch(name, { _tag: "Message", message: prepare }, "p1")
    expect(run.sent).toBe(3)
    expect(run.forced(names("a", 3))).toBe(0)
  })

  it("decides as long as a majority is up", () => {
    const run = cluster(5, 1)
    for (let delay = 0; delay < 4; delay++) {
      run.deliver(({ to, from }) => [to, from].some((name) => name > "a2" && name < "p"))
    }
    expect(run.replies).toEqual([])
    run.timeout("p1", "retry")
    for (let delay = 0; delay < 4; delay++) {
      run.deliver(({ to, from }) => [to, from].some((name) => name > "a3" && name < "p"))
    }
    expect(run.replies).toEqual([{ from: "p1", value: { _tag: "Decided", value: "v1" } }])
  })

  it("makes a later proposer decide the same value as an earlier one", () => {
    const run = cluster(3, 2, 3)
    // The first proposer decides with a1 and a2; all messages of the second are lost.
    for (let delay = 0; delay < 4; delay++) run.deliver(({ from, to }) => from === "p2" || to === "p2" || to === "a3")
    run.timeout("p2", "retry")
    for (let delay = 0; delay < 4; delay++) run.deliver(({ from, to }) => from === "a1" || to === "a1")
    expect(run.answers).toEqual([
      { _tag: "Decided", value: "v1" },
      { _tag: "Decided", value: "v1" },
    ])
  })

  it("never leads a ballot twice, decides once, and answers again after a crash", () => {
    const run = cluster(3, 1)
    const ballots = new Set<number>()
    for (let crash = 0; crash < 5; crash++) {
      ballots.add((run.inTransit[0]?.message as { readonly ballot?: number } | undefined)?.ballot ?? -1)
      run.crash("p1")
      run.restart("p1")
      run.inTransit = run.inTransit.slice(-3)
    }
    expect([...ballots]).toEqual([0, 2, 4, 6, 8])
    run.settle()
    run.crash("p1")
    run.restart("p1")
    expect(run.inTransit).toEqual([])
    expect(run.replies).toEqual(
      Array.from({ length: 2 }, () => ({ from: "p1", value: { _tag: "Decided", value: "v1" } })),
    )
  })

  it("lets an acceptor keep its promise and its vote through a crash", () => {
    const run = cluster(3, 1)
    run.settle()
    const before = run.states.get("a1")
    run.crash("a1")
    run.restart("a1")
    expect(run.states.get("a1")).toEqual(before)
    expect(before).toEqual({ promised: 0, vote: { ballot: 0, value: "v1" } })
  })

  it("retries above the ballot of a nack, however high that is", () => {
    const run = cluster(3, 1)
    run.inTransit = []
    const prepare = { _tag: "Prepare", ballot: 101 } as const
    for (const name of names("a", 3)) run.dispatch(name, { _tag: "Message", message: prepare }, "p2")
    run.inTransit = []
    run.timeout("p1", "retry")
    expect(run.settle()).toBe(2)
    expect(run.states.get("p1")).toMatchObject({ begun: 2, highest: 101, phase: { _tag: "Idle" } })
    run.timeout("p1", "retry")
    expect(run.inTransit[0]?.message).toEqual({ _tag: "Prepare", ballot: 102 })
    run.settle()
    expect(run.replies).toEqual([{ from: "p1", value: { _tag: "Decided", value: "v1" } }])
  })

  it.each([["a1", "a2"], ["a2", "a1"]])(
    "proposes the value of the highest vote if %s reports first",
    (...order) => {
      const run = cluster(3, 1)
      run.inTransit = []
      const votes: { readonly [acceptor: string]: object } = {
        a1: { ballot: -2, value: "low" },
        a2: { ballot: -1, value: "high" },
      }
      for (const from of order) {
        const promise = { _tag: "Promise", ballot: 0, vote: votes[from] }
        run.dispatch("p1", { _tag: "Message", message: promise }, from)
      }
      expect(run.inTransit[0]?.message).toEqual({ _tag: "Accept", ballot: 0, value: "high" })
    },
  )

  it("sends no nacks without sendsNacks", () => {
    const responses = (sendsNacks: boolean) => {
      const run = new HandDriven({
        processes: [named("a1", paxosAcceptor({ sendsNacks })), named("p2", proposer(1, majority(["a1"])))],
      })
      run.settle()
      for (const message of [{ _tag: "Prepare", ballot: 0 }, { _tag: "Accept", ballot: 0, value: "v1" }] as const) {
        run.dispatch("a1", { _tag: "Message", message }, "p1")
      }
      return run.inTransit.map(({ message }) => message)
    }
    expect(responses(true)).toEqual([{ _tag: "Preempted", ballot: 1 }, { _tag: "Preempted", ballot: 1 }])
    expect(responses(false)).toEqual([])
  })

  it("makes an acceptor respond again to a duplicate request", () => {
    const run = new HandDriven({ processes: [named("a1", paxosAcceptor())] })
    const ask = (message: { readonly _tag: string; readonly ballot: number; readonly value?: string }) => {
      run.inTransit = []
      run.dispatch("a1", { _tag: "Message", message }, "p1")
      return run.inTransit.map((envelope) => envelope.message)
    }
    const promise = { _tag: "Promise", ballot: 2, vote: null }
    const prepare = { _tag: "Prepare", ballot: 2 }
    const accept = { _tag: "Accept", ballot: 2, value: "v1" }
    expect([ask(prepare), ask(prepare)]).toEqual([[promise], [promise]])
    expect([ask(accept), ask(accept)]).toEqual([[{ _tag: "Accepted", ballot: 2 }], [{ _tag: "Accepted", ballot: 2 }]])
    // The acceptor has voted in this ballot, so the proposer is past phase 1.
    expect(ask(prepare)).toEqual([])
  })

  it("ends when the budget of ballots is spent", () => {
    const run = cluster(3, 1, 2)
    run.inTransit = []
    run.timeout("p1", "retry")
    expect(run.timers).toEqual(new Set())
    expect(() => proposer(0, majority(["a1"]), -1)).toThrow(InvalidBudget)
  })
})
