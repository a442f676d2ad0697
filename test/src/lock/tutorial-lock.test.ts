import { describe, expect, it } from "vitest"
import { InvalidDefinition, unordered } from "../../../src/index.ts"
import {
  tutorialLock,
  tutorialLockClient,
  type TutorialLockRules,
  tutorialLockServer,
} from "../../../src/lock/index.ts"
import { HandDriven } from "../hand-driven.ts"

const start = (rules: TutorialLockRules) =>
  new HandDriven(tutorialLock({ clients: 2, rules, lease: 10, work: 2, network: unordered(), clock: {} }).definition)

const lock = (run: HandDriven, client: string) => {
  const asks = run.dispatch(client, { _tag: "Input", input: "lock", args: {} })
  run.deliverAll()
  return asks
}

const done = (run: HandDriven, client: string) => {
  const releases = run.timeout(client, "done")
  run.deliverAll()
  return releases
}

const seen = (run: HandDriven) => ({
  owner: run.states.get("server").owner,
  phases: ["c1", "c2"].map((name) => run.states.get(name).phase),
})

describe("the lock of the tutorials", () => {
  it("as taught, lets a second client overwrite the key, and the first client delete it", () => {
    const run = start({ set: "always", del: "always" })
    lock(run, "c1")
    lock(run, "c2")
    expect(seen(run)).toEqual({ owner: "c2", phases: ["holding", "holding"] })
    expect(done(run, "c1")).toBe(true)
    expect(seen(run)).toEqual({ owner: null, phases: ["idle", "holding"] })
    // The key is gone, so it has no expiry timer, and another `DEL` has no effect.
    expect(run.timers).toEqual(new Set(["c2: done"]))
    expect(done(run, "c2")).toBe(true)
    expect(seen(run)).toEqual({ owner: null, phases: ["idle", "idle"] })
  })

  it("has two holders even with NX if clients ignore the response", () => {
    const run = start({ answer: "ignored", set: "ifAbsent", del: "always" })
    lock(run, "c1")
    lock(run, "c2")
    expect(seen(run)).toEqual({ owner: "c1", phases: ["holding", "holding"] })
  })

  it("with NX, rejects SET while the key exists", () => {
    const run = start({ set: "ifAbsent", del: "always" })
    lock(run, "c1")
    expect(lock(run, "c1")).toBe(false)
    expect(lock(run, "c2")).toBe(true)
    expect(seen(run)).toEqual({ owner: "c1", phases: ["holding", "idle"] })
    done(run, "c1")
    expect(run.timers.size).toBe(0)
    lock(run, "c2")
    expect(seen(run)).toEqual({ owner: "c2", phases: ["idle", "holding"] })
  })

  it.each([["always", null], ["ifOwner", "c2"]] as const)(
    "with NX and del: %s, has the owner %s after an expired holder's DEL",
    (del, owner) => {
      const run = start({ set: "ifAbsent", del })
      lock(run, "c1")
      run.timeout("server", "expire")
      lock(run, "c2")
      expect(seen(run)).toEqual({ owner: "c2", phases: ["holding", "holding"] })
      done(run, "c1")
      expect(seen(run)).toEqual({ owner, phases: ["idle", "holding"] })
    },
  )

  it("reports the number of deleted keys", () => {
    const run = start({ set: "ifAbsent", del: "always" })
    expect([...run.states.keys()]).toEqual(["server", "c1", "c2"])
    const deleted = () => {
      run.dispatch("server", { _tag: "Message", message: { _tag: "Del" } }, "c2")
      return run.inTransit.splice(0).map(({ message }) => message)
    }
    expect(deleted()).toEqual([{ _tag: "Deleted", keys: 0 }])
    run.dispatch("c1", { _tag: "Input", input: "lock", args: {} })
    expect(seen(run).phases).toEqual(["waiting", "idle"])
    run.deliverAll()
    run.timeout("c1", "done")
    run.loseAll()
    expect(seen(run).phases).toEqual(["releasing", "idle"])
    expect(deleted()).toEqual([{ _tag: "Deleted", keys: 1 }])
  })

  it("costs two messages in two rounds to lock, and as many to unlock", () => {
    const run = start({ set: "ifAbsent", del: "ifOwner" })
    lock(run, "c1")
    expect([run.sent, run.rounds]).toEqual([2, 2])
    done(run, "c1")
    expect([run.sent, run.rounds]).toEqual([4, 4])
  })

  it.each([
    [() => tutorialLockServer({ set: "ifAbsent", del: "ifOwner" }, 0), "the lease of a lock is 0"],
    [() => tutorialLockServer({ set: "ifAbsent", del: "ifOwner" }, Number.NaN), "the lease of a lock is NaN"],
    [() => tutorialLockClient("server", -1), "the work of a client is -1"],
  ])("rejects an invalid duration: %s", (make, reason) => {
    expect(make).toThrow(InvalidDefinition)
    expect(make).toThrow(reason)
  })
})
