import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { check, graph } from "../../model-check/check/check.ts"
import {
  ACP_NB,
  Barrier,
  Consensus,
  CR,
  Paxos,
  PaxosCommit,
  Peterson,
  promises,
  StandardRaft,
  TCommit,
  TwoPCwithBTM,
  TwoPhase,
  Voting,
} from "../../spec/tla/index.ts"
import { add, type AnyModel, majorities, names, variant } from "../../src/index.ts"
import { naiveTwin } from "../support/naive-twin.ts"
import { all } from "../support/replay.ts"

type Known = readonly [name: string, model: AnyModel, counts: readonly [number, number, number]]

/** Distinct states, generated states and levels that TLC reports for the public specifications. */
const known: ReadonlyArray<Known> = [
  ["TCommit, 1 RM", TCommit({ rms: 1 }), [4, 5, 3]],
  ["TCommit, 2 RMs", TCommit({ rms: 2 }), [12, 23, 5]],
  ["TCommit, 3 RMs", TCommit({ rms: 3 }), [34, 94, 7]],
  ["TCommit, 4 RMs", TCommit({ rms: 4 }), [96, 357, 9]],
  ["TCommit, 5 RMs", TCommit({ rms: 5 }), [274, 1_296, 11]],
  ["TCommit, 6 RMs", TCommit({ rms: 6 }), [792, 4_567, 13]],
  ["TCommit, 7 RMs", TCommit({ rms: 7 }), [2_314, 15_758, 15]],
  ["TwoPhase, 3 RMs", TwoPhase({ rms: 3 }), [288, 1_146, 11]],
  ["2PCwithBTM, 3 RMs", TwoPCwithBTM({ rms: 3, rmMayFail: true, tmMayFail: true }), [1_245, 5_841, 15]],
  ["Consensus, 3 values", Consensus({ values: 3 }), [4, 4, 2]],
  ["Peterson", Peterson(), [42, 77, 11]],
  ["Raft, 2 servers", StandardRaft({ servers: 2, values: 1, elections: 1, restarts: 0 }), [89, 101, 20]],
  ["Raft, 1 restart", StandardRaft({ servers: 2, values: 1, elections: 1, restarts: 1 }), [302, 441, 21]],
  ["Raft, 3 servers", StandardRaft({ servers: 3, values: 0, elections: 1, restarts: 0 }), [337, 781, 15]],
  ["Barrier, 6 processes", Barrier({ processes: 6 }), [64, 194, 7]],
]

/** These take the twin a minute. The suites pin the same counts. */
const large: ReadonlyArray<Known> = !all ? [] : [
  ["Paxos, ballots 0..1", Paxos({ acceptors: 3, values: 2, ballots: 2 }), [3_921, 23_563, 17]],
  ["TwoPhase, 5 RMs", TwoPhase({ rms: 5 }), [8_832, 58_146, 17]],
  ["Voting, ballots 0..2", Voting({ acceptors: 3, values: 2, ballots: 3 }), [6_752, 41_017, 16]],
]

describe("the specifications match TLC's counts exactly", () => {
  it.each([...known, ...large])("%s", (_, model, [distinct, generated, depth]) => {
    const report = naiveTwin(model)
    expect(report).toMatchObject({ verdict: "holds", distinct, generated, depth })
    for (const name of Object.keys(model.properties)) expect(report.properties[name]?.verdict).toBe("holds")
  })

  it("CR: after excluding the states outside the constraint, which include the last level", () => {
    const report = Effect.runSync(check(CR({ servers: 2, values: 2, reads: 1, writes: 1 })))
    expect([report.distinct - report.outside!, report.generated, report.depth - 1]).toEqual([422, 1_955, 15])
  })

  it("ACP_NB: after weighting steps by TLC's witnesses, one per participant or per no vote", () => {
    const { edges, initial, states } = Effect.runSync(graph(ACP_NB({ participants: 2 }), 5_000))
    const witnesses = {
      request: 1,
      getVote: 1,
      detectFault: 1,
      coordBroadcast: 1,
      coordDie: 1,
      forward: 1,
      preDecideOnForward: 1,
    }
    const generated = edges.map(({ action, from }) => {
      if (action !== "makeDecision") return action in witnesses ? 1 : 2
      const against = Object.values(states[from]?.coordinator.vote ?? {}).filter((vote) => vote === "no")
      return Math.max(1, against.length)
    })
    expect([states.length, generated.reduce((sum, count) => sum + count, initial.length)]).toEqual([4_284, 23_988])
  })

  it("Voting: up to symmetry of acceptors and values", () => {
    const { edges, initial, states } = Effect.runSync(graph(Voting({ acceptors: 3, values: 2, ballots: 2 }), 1_000))
    const orders = [
      ["a1", "a2", "a3"],
      ["a1", "a3", "a2"],
      ["a2", "a1", "a3"],
      ["a2", "a3", "a1"],
      ["a3", "a1", "a2"],
      ["a3", "a2", "a1"],
    ] as const
    const written = ({ maxBal, votes }: (typeof states)[number]): string =>
      orders.flatMap((order) =>
        [["v1", "v2"], ["v2", "v1"]].map((names) =>
          JSON.stringify(
            order.map((a) => [maxBal[a], votes[a].map(({ bal, val }) => `${bal} ${names.indexOf(val)}`).toSorted()]),
          )
        )
      ).toSorted()[0]
    const orbits = new Map(states.map((state, index) => [written(state), index]))
    const explored = new Set(orbits.values())
    expect([explored.size, initial.length + edges.filter(({ from }) => explored.has(from)).length]).toEqual([77, 451])
  })

  it("PaxosCommit with one RM refines transaction commit", () => {
    expect(naiveTwin(PaxosCommit({ rms: 1, acceptors: 3, ballots: 2 })).verdict).toBe("holds")
  })

  it("Paxos reaches the same states with one action for phase 2a, which asks whether some quorum has promised", () => {
    const constants = { acceptors: 3, values: 2, ballots: 2 }
    const quorums = majorities(names("a", 3))
    const plain = variant(Paxos(constants), "Paxos without witnesses", ({ action }) => ({
      actions: {
        phase2aFree: action(() => false),
        phase2aBound: action(() => false),
        phase2a: action(
          { bal: [0, 1], val: ["v1", "v2"] },
          (s, { bal, val }) =>
            !s.messages.some({ _tag: "2a", bal }) && quorums.some((quorum) => {
              const promised = promises(s, quorum, bal)
              const latest = Math.max(...promised.map(({ mbal }) => mbal))
              return promised.length === quorum.length &&
                (latest === -1 || promised.some(({ mbal, mval }) => mbal === latest && mval === val))
            }) && { messages: add({ _tag: "2a", bal, val }) },
        ),
      },
    }))
    expect(Effect.runSync(check(plain))).toMatchObject({ verdict: "holds", distinct: 3_921, depth: 17 })
  })
})
