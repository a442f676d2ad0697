import { describe, expect, it } from "vitest"
import { paxosCommit } from "../../../src/commit/index.ts"
import { names, unordered } from "../../../src/index.ts"
import { HandDriven } from "../hand-driven.ts"

const voted = (participants: number, F: number, ...yes: ReadonlyArray<string>) => {
  const run = new HandDriven(
    paxosCommit({ participants, F, ballots: Infinity, maxDecisionRequests: Infinity, network: unordered() }).definition,
  )
  run.deliverAll()
  for (const name of yes) expect(run.vote(name, true)).toBe(true)
  return run
}

describe("Paxos Commit", () => {
  it.each([[1, 0], [2, 0], [3, 0], [1, 1], [2, 1], [3, 1], [3, 2]])(
    "commits with n(2F + 3) + 2F + 1 messages in 4 rounds, and F to other leaders: n = %i, F = %i",
    (n, F) => {
      const all = names("p", n)
      const run = voted(n, F, ...all)
      run.deliverAll()
      expect(run.decisions(...names("l", F + 1), ...all)).toEqual(
        [...names("l", F + 1), ...all].map(() => "committed"),
      )
      expect(run).toMatchObject({ sent: n * (2 * F + 3) + 2 * F + 1 + F, rounds: 4 })
      expect(new Set(run.answers)).toEqual(new Set(["committed"]))
      expect(run.timers.size).toBe(0)
    },
  )

  it("aborts when a participant votes no", () => {
    const run = voted(2, 1, "p1")
    run.vote("p2", false)
    run.deliverAll()
    expect(run.decisions("p1", "p2", "l1", "l2")).toEqual(["aborted", "aborted", "aborted", "aborted"])
  })

  it("aborts on a no vote without waiting for the remaining votes", () => {
    const run = voted(3, 1, "p1")
    run.vote("p2", false)
    run.deliverAll(["a3"])
    expect(run.decisions("l1", "l2", "p1", "p2", "p3")).toEqual(Array(5).fill("aborted"))
    expect(["l1", "l2"].map((name) => run.states.get(name).ballot)).toEqual([0, 0])
    expect(run.vote("p3", true)).toBe(false)
  })

  it("aborts on a no vote in ballot 0 that arrives after the leader has started a later ballot", () => {
    const run = voted(2, 1, "p1")
    run.timeout("l1", "p2")
    run.loseAll()
    run.vote("p2", false)
    run.deliverAll()
    expect(run.states.get("l1")).toMatchObject({ ballot: 2, phase: "asking", decision: "aborted" })
  })

  it("commits only if a majority has accepted in the same ballot", () => {
    const run = voted(1, 1, "p1")
    run.loseAll()
    const deliverPhase2b = (from: string, ballot: number) => {
      const message: { readonly _tag: string } = { _tag: "Phase2b", ballot, values: { p1: "prepared" } } as never
      return run.dispatch("l1", { _tag: "Message", message }, from)
    }
    expect([deliverPhase2b("a1", 0), deliverPhase2b("a1", 0), deliverPhase2b("a2", 2), deliverPhase2b("a2", 0)])
      .toEqual([true, false, true, false])
    expect(run.decisions("l1")).toEqual(["none"])
    expect(deliverPhase2b("a3", 2)).toBe(true)
    expect(run.decisions("l1")).toEqual(["committed"])
  })

  /** Delivers an acceptor's message to a leader. */
  const deliver = (run: HandDriven, leader: string, from: string, message: { readonly _tag: string }) =>
    run.dispatch(leader, { _tag: "Message", message }, from)
  const promise = (ballot: number, accepted: object = {}) => ({ _tag: "Phase1b", ballot, accepted })

  it.each([[0, 1], [1, 0]])(
    "proposes the value accepted in the highest ballot, in any order of the reports: %i",
    (first, second) => {
      const run = voted(1, 1, "p1")
      run.timeout("l1", "p1")
      run.loseAll()
      const reports = [{ p1: { ballot: 0, value: "prepared" } }, { p1: { ballot: 1, value: "aborted" } }]
      deliver(run, "l1", "a1", promise(2, reports[first]))
      deliver(run, "l1", "a2", promise(2, reports[second]))
      expect(run.inTransit.map(({ message }) => message)).toEqual(
        names("a", 3).map(() => ({ _tag: "Phase2a", ballot: 2, values: { p1: "aborted" } })),
      )
    },
  )

  it("proposes only when a majority has promised, in one ballot", () => {
    const run = voted(1, 2, "p1")
    run.timeout("l2", "l1")
    expect(run.states.get("l2").ballot).toBe(1)
    deliver(run, "l2", "a1", promise(1))
    deliver(run, "l2", "a2", promise(1))
    run.timeout("l2", "ballot")
    // Of three leaders, each has every third ballot.
    expect(run.states.get("l2").ballot).toBe(4)
    deliver(run, "l2", "a3", promise(4))
    deliver(run, "l2", "a4", promise(4))
    expect(run.states.get("l2").phase).toBe("asking")
    deliver(run, "l2", "a5", promise(4))
    expect(run.states.get("l2").phase).toBe("proposed")
  })

  it("commits with an acceptor down, although another has accepted an abort that was not chosen", () => {
    const run = voted(1, 1, "p1")
    const reaching = (...acceptors: ReadonlyArray<string>) => run.deliver(({ to }) => !acceptors.includes(to))
    reaching("a2")
    run.loseAll()
    run.timeout("l2", "l1")
    reaching("a1", "a3")
    run.deliver()
    reaching("a1")
    run.loseAll()
    expect(run.states.get("a1").accepted).toEqual({ p1: { ballot: 1, value: "aborted" } })
    run.timeout("l1", "p1")
    reaching("a2", "a3")
    run.deliver()
    run.deliverAll(["a3"])
    expect(run.decisions("l1", "l2", "p1")).toEqual(["committed", "committed", "committed"])
  })

  it("accumulates an acceptor's reports across messages", () => {
    const run = voted(2, 1)
    const aborted = (name: string) => ({ _tag: "Phase2b", ballot: 0, values: { [name]: "aborted" } })
    deliver(run, "l1", "a1", aborted("p1"))
    deliver(run, "l1", "a1", aborted("p2"))
    expect(run.decisions("l1")).toEqual(["none"])
    deliver(run, "l1", "a2", aborted("p1"))
    expect(run.decisions("l1")).toEqual(["aborted"])
  })

  it("loses an acceptor's buffered votes in a crash, and accepts no prepared vote of ballot 0 after an abort", () => {
    const run = voted(2, 0, "p1")
    run.deliverAll()
    expect(run.states.get("a1")).toMatchObject({ accepted: {}, proposed: { p1: "prepared" } })
    run.crash("a1")
    expect(run.states.get("a1")).toMatchObject({ accepted: {}, proposed: {} })
    run.vote("p2", false)
    run.deliverAll()
    expect(run.states.get("a1")).toMatchObject({ accepted: { p2: { ballot: 0, value: "aborted" } }, proposed: {} })
    const again = { _tag: "Phase2a", ballot: 0, values: { p1: "prepared" } } as { readonly _tag: string }
    expect(run.dispatch("a1", { _tag: "Message", message: again }, "p1")).toBe(false)
  })

  it("resends a participant's no vote on recovery", () => {
    const run = voted(2, 0, "p2")
    run.vote("p1", false)
    run.loseAll()
    run.crash("p1")
    expect(run.restart("p1")).toBe(true)
    run.deliverAll()
    expect(run.decisions("l1", "p1", "p2")).toEqual(["aborted", "aborted", "aborted"])
  })

  it("aborts in a ballot above 0 when a participant does not vote", () => {
    const run = voted(2, 1, "p1")
    run.deliverAll()
    expect(run.timeout("l1", "p2")).toBe(true)
    expect(run.states.get("l1").ballot).toBe(2)
    run.deliverAll()
    expect(run.decisions("p1", "p2")).toEqual(["aborted", "aborted"])
  })

  it("commits without the first leader and without one acceptor, once all have voted yes", () => {
    const run = voted(2, 1, "p1", "p2")
    run.deliverAll(["l1", "a1"])
    expect(run.decisions("p1", "p2")).toEqual(["none", "none"])
    run.timeout("l2", "l1")
    run.deliverAll(["l1", "a1"])
    expect(run.decisions("p1", "p2", "l2")).toEqual(["committed", "committed", "committed"])
    expect(run.answers).toEqual(["committed"])
  })

  it("blocks until a majority of the acceptors is up", () => {
    const run = voted(1, 1, "p1")
    run.deliverAll(["a1", "a2"])
    run.timeout("l2", "l1")
    run.deliverAll(["a1", "a2"])
    expect(run.decisions("p1")).toEqual(["none"])
    expect(run.timeout("l2", "ballot")).toBe(true)
    expect(run.states.get("l2").ballot).toBe(3)
    // a2 is back, and a3 reports the vote that it accepted.
    run.deliverAll(["a1"])
    expect(run.decisions("p1")).toEqual(["committed"])
  })

  it("lets a participant abort on a timeout before Prepare, and request the decision once prepared", () => {
    const run = new HandDriven(
      paxosCommit({ participants: 2, F: 0, ballots: Infinity, maxDecisionRequests: Infinity, network: unordered() })
        .definition,
    )
    run.loseAll()
    run.timeout("p1", "l1")
    expect(run.decisions("p1")).toEqual(["aborted"])
    run.deliverAll()
    run.timeout("l1", "p2")
    run.deliverAll(["p2"])
    expect(run.answers).toEqual(["aborted"])
    run.timeout("p2", "l1")
    run.deliverAll()
    expect(run.decisions("p2")).toEqual(["aborted"])

    const prepared = voted(1, 0, "p1")
    prepared.deliverAll(["p1"])
    prepared.dispatch("a1", {
      _tag: "Message",
      message: { _tag: "Phase2a", ballot: 0, values: { p1: "prepared" } } as { readonly _tag: string },
    }, "p1")
    prepared.deliverAll(["p1"])
    expect(prepared.decisions("p1", "l1")).toEqual(["none", "committed"])
    expect(prepared.timeout("p1", "l1")).toBe(true)
    prepared.deliverAll()
    expect(prepared.decisions("p1")).toEqual(["committed"])
  })

  it("keeps promises and votes over crashes; a leader that recovers starts its next ballot", () => {
    const run = voted(1, 1, "p1")
    run.timeout("l2", "l1")
    run.deliverAll(["p1"])
    // Ballot 1 chose to abort, because no acceptor had received the vote.
    expect(run.decisions("l2")).toEqual(["aborted"])
    for (const name of ["a1", "a2", "a3", "l2", "p1"]) run.crash(name)
    expect(run.states.get("a1")).toMatchObject({ promised: 1, accepted: { p1: { ballot: 1, value: "aborted" } } })
    run.restart("p1")
    run.restart("l2")
    expect(run.states.get("l2").ballot).toBe(3)
    run.deliverAll()
    expect(run.decisions("l1", "l2", "p1")).toEqual(["aborted", "aborted", "aborted"])
  })
})
