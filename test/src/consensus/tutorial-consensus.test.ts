import { describe, expect, it } from "vitest"
import { majority, type QuorumSystem, tutorialConsensus, unanimous } from "../../../src/consensus/index.ts"
import { names, unordered } from "../../../src/index.ts"
import { HandDriven } from "../hand-driven.ts"

const start = (quorums: QuorumSystem, values: ReadonlyArray<string>, changes = false) =>
  new HandDriven(tutorialConsensus({ values, quorums, changes, network: unordered() }).definition)

const decided = (value: string) => ({ _tag: "Decided", value })

describe("consensus in one round", () => {
  it("decides a unanimously accepted value, with 2 messages per voter in 2 rounds", () => {
    const run = start(unanimous(names("a", 3)), ["v1"])
    run.deliverAll()
    expect(run.answers).toEqual([decided("v1")])
    expect([run.sent, run.rounds]).toEqual([6, 2])
  })

  it("decides the first proposer's value, and rejects the second", () => {
    const run = start(majority(names("a", 3)), ["v1", "v2"])
    run.deliverAll()
    expect(run.answers).toEqual([decided("v1")])
    expect(run.states.get("p2")).toEqual({ decided: null, accepted: [] })
  })

  it("decides two values if voters accept every proposal", () => {
    const run = start(majority(names("a", 3)), ["v1", "v2"], true)
    run.deliverAll()
    expect(run.answers).toEqual([decided("v1"), decided("v2")])
  })

  it("counts each voter once, and repeats its decision after a crash", () => {
    const run = start(majority(names("a", 3)), ["v1"])
    run.inTransit.splice(0)
    const accepted = { _tag: "Message", message: { _tag: "Accepted" } } as const
    run.dispatch("p1", accepted, "a1")
    run.dispatch("p1", accepted, "a1")
    expect(run.answers).toEqual([])
    run.dispatch("p1", accepted, "a2")
    expect(run.answers).toEqual([decided("v1")])
    run.dispatch("p1", { _tag: "Restart" })
    expect(run.answers).toEqual([decided("v1"), decided("v1")])
  })
})
