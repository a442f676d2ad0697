import { describe, expect, it } from "vitest"
import { InvalidBudget } from "../../../src/index.ts"
import { replicatedLock, type ReplicatedLockAnswers, replicatedLockClient } from "../../../src/lock/index.ts"
import { HandDriven } from "../hand-driven.ts"

const start = (answers: ReplicatedLockAnswers) =>
  new HandDriven(replicatedLock({ clients: 2, answers, requests: 2, detector: "perfect" }).definition)

const input = (run: HandDriven, name: string, input: string) => run.dispatch(name, { _tag: "Input", input, args: {} })
const phases = (run: HandDriven) => ["c1", "c2"].map((name) => run.states.get(name).phase)
const owners = (run: HandDriven) => ["primary", "replica"].map((name) => run.states.get(name).owner)

describe("a lock with a replica", () => {
  it.each([["atOnce", 4], ["afterCopy", 4]] as const)(
    "replicates grants and releases: %s",
    (answers, messages) => {
      const run = start(answers)
      input(run, "c1", "acquire")
      run.deliverAll()
      input(run, "c2", "acquire")
      run.deliverAll()
      expect(phases(run)).toEqual(["holding", "idle"])
      expect(owners(run)).toEqual(["c1", "c1"])
      // Two more messages for the rejected request.
      expect(run.sent).toBe(messages + 2)
      input(run, "c1", "release")
      run.deliverAll()
      expect(owners(run)).toEqual([null, null])
    },
  )

  it("can be requested only by an idle client, up to its limit", () => {
    const run = start("atOnce")
    expect([...run.states.keys()]).toEqual(["primary", "replica", "c1", "c2"])
    // The replica defers requests while the primary serves.
    for (const _tag of ["Acquire", "Release"]) {
      expect(run.dispatch("replica", { _tag: "Message", message: { _tag } }, "c1")).toBe(false)
    }
    for (const _ of [1, 2]) {
      expect([input(run, "c1", "release"), input(run, "c1", "acquire"), input(run, "c1", "acquire")]).toEqual(
        [false, true, false],
      )
      run.deliverAll()
      expect([input(run, "c1", "acquire"), input(run, "c1", "release")]).toEqual([false, true])
      run.deliverAll()
    }
    expect(input(run, "c1", "acquire")).toBe(false)
  })

  it("keeps its owner across a failover, after which the replica serves all clients", () => {
    const run = start("afterCopy")
    input(run, "c1", "acquire")
    run.deliverAll()
    for (const process of ["replica", "c1", "c2"]) run.timeout(process, "primary")
    input(run, "c2", "acquire")
    run.deliverAll()
    expect(phases(run)).toEqual(["holding", "idle"])
    input(run, "c1", "release")
    input(run, "c2", "acquire")
    run.deliverAll()
    expect(phases(run)).toEqual(["idle", "holding"])
    expect(owners(run)).toEqual(["c1", "c2"])
  })

  it("repeats an unanswered request to the replica, and is granted only once", () => {
    const run = start("afterCopy")
    input(run, "c1", "acquire")
    run.timeout("c1", "primary")
    run.timeout("replica", "primary")
    run.deliverAll()
    expect(phases(run)).toEqual(["holding", "idle"])
    input(run, "c1", "release")
    input(run, "c1", "acquire")
    run.deliverAll()
    expect(run.states.get("c1")).toMatchObject({ phase: "holding", requests: 2 })
  })

  it("is freed at the replica if the release was lost with the primary", () => {
    const run = start("afterCopy")
    input(run, "c1", "acquire")
    run.deliverAll()
    input(run, "c1", "release")
    run.loseAll()
    for (const process of ["replica", "c1"]) run.timeout(process, "primary")
    run.deliverAll()
    expect(owners(run)).toEqual(["c1", null])
  })

  it("is released by a restarted client, which makes no further request", () => {
    const run = start("afterCopy")
    input(run, "c1", "acquire")
    run.deliverAll()
    run.crash("c1")
    run.restart("c1")
    run.loseAll()
    // The release was lost with the primary.
    for (const process of ["replica", "c1", "c2"]) run.timeout(process, "primary")
    run.deliverAll()
    expect([phases(run), owners(run)]).toEqual([["releasing", "idle"], ["c1", null]])
    expect(input(run, "c1", "acquire")).toBe(false)
  })

  it("is not served by a restarted server", () => {
    const run = start("afterCopy")
    for (const server of ["primary", "replica"]) {
      run.crash(server)
      run.restart(server)
      expect(run.dispatch(server, { _tag: "Message", message: { _tag: "Acquire" } }, "c1")).toBe(false)
      expect([...run.timers]).not.toContain(`${server}: primary`)
    }
  })

  it.each([
    [{}, "waiting"],
    [{ retiresAfterRestart: false }, "holding"],
  ])("with %j, leaves a second client %s after the replica has granted the lock and restarted", (rules, phase) => {
    const lock = replicatedLock({ clients: 2, answers: "afterCopy", requests: 1, detector: "unreliable", ...rules })
    const run = new HandDriven(lock.definition)
    for (const process of ["replica", "c1"]) run.timeout(process, "primary")
    input(run, "c1", "acquire")
    run.deliverAll()
    run.crash("replica")
    run.restart("replica")
    input(run, "c2", "acquire")
    run.deliverAll()
    expect(phases(run)).toEqual(["holding", phase])
  })

  it("ignores a rejection from a suspected primary", () => {
    const run = start("afterCopy")
    input(run, "c1", "acquire")
    run.timeout("c1", "primary")
    expect(run.dispatch("c1", { _tag: "Message", message: { _tag: "Refused" } }, "primary")).toBe(false)
    expect(run.dispatch("c1", { _tag: "Message", message: { _tag: "Refused" } }, "replica")).toBe(true)
  })
})

it("rejects an invalid request budget", () => {
  expect(() => replicatedLockClient("primary", "replica", -1)).toThrow(InvalidBudget)
})
