import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { twoPhaseCommitWithPayload } from "../../../src/commit/index.ts"
import { majority, paxosWithValues } from "../../../src/consensus/index.ts"
import { sampled, unordered } from "../../../src/index.ts"
import { redlock, tokenLock } from "../../../src/lock/index.ts"
import { participant, propose, serve, transact, withLock } from "../../../src/runtime/index.ts"
import { inMemory, type StoreOf } from "./effect-programs.ts"

describe.each([0, "unbounded"] as const)("at the limit of instances, with loss: %s", (loss) => {
  const network = unordered({ loss })
  const optionsOf = (storeOf: StoreOf, full: string) => <const N extends string>(name: N) => ({
    name,
    milliseconds: 10_000,
    store: storeOf(name),
    instances: name === full ? 2 : 10,
  })

  /** The timers take ten seconds, so none has fired when the third instance fails. */
  const expectLimit = (
    full: string,
    call: (instance: string) => Effect.Effect<unknown, Error>,
    mayTakeEffect?: boolean,
  ) =>
    Effect.gen(function*() {
      yield* Effect.forEach(["one", "two", "one"], call)
      const error = yield* Effect.flip(Effect.timeout(call("three"), 500))
      expect(Reflect.get(error, "mayTakeEffect")).toBe(mayTakeEffect)
      expect(error.message).toContain(
        `${full} has reached its limit of 2 instances, and cannot start three; raise the option instances`,
      )
    })

  it.each(["p1", "a1"])("propose fails if %s is full", (full) =>
    inMemory(Effect.fn(function*(storeOf) {
      const paxos = paxosWithValues({ value: Schema.Int, proposers: 1, quorums: majority(["a1"]), network })
      const node = optionsOf(storeOf, full)
      yield* serve(paxos, node("a1"))
      const p1 = yield* serve(paxos, node("p1"))
      yield* expectLimit(full, (instance) => propose(p1, instance, 7), full === "a1")
      expect(yield* propose(p1, "one", 8)).toBe(7)
    })))

  it("propose fails only if no quorum has room", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const quorums = majority(["a1", "a2", "a3"])
      const paxos = paxosWithValues({ value: Schema.Int, proposers: 1, quorums, network })
      for (const [at, name] of quorums.members.entries()) {
        yield* serve(paxos, { name, instances: at + 1, store: storeOf(name) })
      }
      const p1 = yield* serve(paxos, { name: "p1", milliseconds: 10_000, store: storeOf("p1") })
      for (const name of ["one", "two"]) yield* propose(p1, name, 7)
      expect((yield* Effect.flip(propose(p1, "three", 7))).message).toContain("has reached its limit")
    })))

  it("withLock on Redlock fails only if no quorum has room", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const leased = { clients: 1, lease: { term: 30, lease: 40 }, requests: "unbounded", network, clock: {} } as const
      const lock = redlock({ ...leased, nodes: 3, persistence: "disk" })
      for (const [at, name] of (["n1", "n2", "n3"] as const).entries()) {
        yield* serve(lock, { name, milliseconds: 100, instances: at + 1, store: storeOf(name) })
      }
      const c1 = yield* serve(lock, { name: "c1", milliseconds: 100, store: storeOf("c1") })
      for (const name of ["one", "two"]) yield* withLock(c1, name)(Effect.void)
      expect((yield* Effect.flip(withLock(c1, "three")(Effect.void))).message).toContain("has reached its limit")
    })))

  it.each(["coordinator", "p1"])("transact fails if %s is full", (full) =>
    inMemory(Effect.fn(function*(storeOf) {
      const payloads = sampled(Schema.Int, [1])
      const commit = twoPhaseCommitWithPayload({ payloads, participants: 1, maxDecisionRequests: "unbounded", network })
      const node = optionsOf(storeOf, full)
      const yes = () => Effect.succeed(true)
      yield* participant(commit, { ...node("p1"), prepare: yes, commit: yes, rollback: yes })
      const coordinator = yield* serve(commit, node("coordinator"))
      yield* expectLimit(full, (id) => transact(coordinator, id, 7), full === "p1")
      expect(yield* transact(coordinator, "one", 7)).toBe("committed")
    })))

  it.each(["c1", "server"])(
    "withLock fails if %s is full, but no running section does",
    (full) =>
      inMemory(Effect.fn(function*(storeOf) {
        const lock = tokenLock({ clients: 1, lease: { term: 9, lease: 10 }, requests: "unbounded", network, clock: {} })
        const node = optionsOf(storeOf, full)
        yield* serve(lock, node("server"))
        const c1 = yield* serve(lock, node("c1"))
        const enter = (name: string) => withLock(c1, name)(Effect.void)
        yield* withLock(c1, "two")(expectLimit(full, (name) => name === "two" ? Effect.void : enter(name)))
        const isBlocked = loss === 0 && full === "server"
        expect(yield* Effect.timeout(Effect.isFailure(enter("one")), 500)).toBe(isBlocked)
      })),
  )
})
