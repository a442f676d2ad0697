import { Deferred, Effect, Fiber, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { judgeTrace } from "../../../model-check/testing/trace-assertion.ts"
import { twoPhaseCommitWithPayload } from "../../../src/commit/index.ts"
import { sampled, unordered } from "../../../src/index.ts"
import { participant, serve, transact, type TransactionalResource } from "../../../src/runtime/index.ts"
import { crashable, inMemory, type StoreOf } from "./effect-programs.ts"

const systemOf = (acknowledgements: boolean) =>
  twoPhaseCommitWithPayload({
    payloads: sampled(Schema.Int, [1]),
    participants: 2,
    maxDecisionRequests: "unbounded",
    network: unordered({ loss: "unbounded" }),
    faults: { crashRecovery: "unbounded" },
    acknowledgements,
  })

const APPLIED = { until: "applied" } as const

type Options = Partial<TransactionalResource<number>> & { readonly endFinished?: boolean }

/** Each participant votes yes on a positive payload, and records the outcomes that it applies. */
const setUp = (storeOf: StoreOf, { acknowledgements = true, instances = 100 } = {}) => {
  const system = systemOf(acknowledgements)
  const applied: Array<string> = []
  const node = (name: string) => ({ milliseconds: 1_000, instances, store: storeOf(name) })
  const branch = (name: "p1" | "p2", options: Options = {}) =>
    crashable(participant(system, {
      name,
      ...node(name),
      prepare: (_, amount) => Effect.succeed(amount > 0),
      commit: (id) => Effect.sync(() => applied.push(`${name} commits ${id}`)),
      rollback: (id) => Effect.sync(() => applied.push(`${name} rolls back ${id}`)),
      ...options,
    }))
  const coordinator = crashable(serve(system, { name: "coordinator", ...node("coordinator") }))
  return { applied, branch, coordinator, system }
}

describe("acknowledgements", () => {
  it.each([[1, "committed"], [0, "aborted"]])(
    "let transact wait until all have applied, in a trace of the model: %d is %s",
    (amount, outcome) =>
      inMemory(Effect.fn(function*(storeOf) {
        const { branch, coordinator, system } = setUp(storeOf)
        const gate = yield* Deferred.make<void>()
        const slow = () => Deferred.await(gate)
        const [[node], [p1]] = [yield* coordinator, yield* branch("p1")]
        const [p2] = yield* branch("p2", { commit: slow, rollback: slow })
        const call = yield* Effect.forkChild(transact(node, "t", amount, APPLIED))
        expect(yield* Effect.delay(transact(node, "t", amount), 2_500)).toBe(outcome)
        expect(call.pollUnsafe()).toBeUndefined()
        yield* Deferred.succeed(gate, undefined)
        expect(yield* Fiber.join(call)).toBe(outcome)
        const traces = yield* Effect.forEach([node, p1, p2], ({ trace }) => trace("t"))
        expect(judgeTrace(system.model(), traces)).toMatchObject({ verdict: { verdict: "consistent" } })
      })),
  )

  it("are requested once for the logs of a system without them, and then a restart sends nothing", () => {
    let sent = 0
    return inMemory(
      Effect.fn(function*(storeOf) {
        const messagesOfRun = (acknowledgements: boolean) =>
          Effect.scoped(Effect.gen(function*() {
            const { branch, coordinator } = setUp(storeOf, { acknowledgements })
            sent = 0
            const [, , [node]] = [yield* branch("p1"), yield* branch("p2"), yield* coordinator]
            expect([yield* transact(node, "a", 1), yield* transact(node, "b", 0)]).toEqual(["committed", "aborted"])
            return yield* Effect.delay(Effect.sync(() => sent), 5_000)
          }))
        yield* messagesOfRun(false)
        expect(yield* messagesOfRun(true)).toBeGreaterThanOrEqual(8)
        expect(yield* messagesOfRun(true)).toBe(0)
      }),
      () => (sent++, 1),
    )
  })

  it("still come from a participant that has ended the transaction, and restarted", () => {
    let isCut = false
    return inMemory(
      Effect.fn(function*(storeOf) {
        const { branch, coordinator } = setUp(storeOf)
        const commit = () => Effect.sync(() => isCut = true)
        const [[node], [p1, crash]] = [yield* coordinator, yield* branch("p1", { commit, endFinished: true })]
        yield* Effect.all([branch("p2"), transact(node, "t", 1), Effect.sleep(500)])
        expect([yield* p1.state("t"), yield* node.state("t")]).toMatchObject([undefined, { unacknowledged: ["p1"] }])
        yield* Effect.andThen(crash, branch("p1"))
        isCut = false
        expect(yield* transact(node, "t", 1, APPLIED)).toBe("committed")
      }),
      (from) => Number(!(isCut && from === "p1")),
    )
  })

  it.each([
    [false, APPLIED, "needs the option acknowledgements"],
    [true, { until: "done" }, `until must be "decided" or "applied"`],
    [true, { untill: "applied" }, "untill"],
  ])(
    "are not awaited by mistake: %s, %o",
    (acknowledgements, options, message) =>
      inMemory(Effect.fn(function*(storeOf) {
        const [node] = yield* setUp(storeOf, { acknowledgements }).coordinator
        expect((yield* Effect.flip(transact(node, "t", 1, options as {}))).message).toContain(message)
        expect(yield* node.state("t")).toBeUndefined()
      })),
  )
})

describe("end", () => {
  it("keeps a commit that is not applied, at its participant and at the coordinator", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const { applied, branch, coordinator } = setUp(storeOf)
      const [[node], [p2, crash]] = [yield* coordinator, yield* branch("p2", { commit: () => Effect.fail("down") })]
      yield* Effect.all([branch("p1"), transact(node, "t", 1), Effect.sleep(500)])
      yield* p2.end("t")
      expect(yield* Effect.flip(node.end("t")))
        .toMatchObject({ doing: "end", message: expect.stringContaining("since it awaits the acknowledgement of p2") })
      yield* Effect.all([crash, branch("p2"), transact(node, "t", 1, APPLIED), node.end("t")])
      expect(applied).toEqual(["p1 commits t", "p2 commits t"])
    })))

  it.each([true, false])(
    "may be called in commit and rollback (acknowledgements: %s)",
    (acknowledgements) =>
      inMemory(Effect.fn(function*(storeOf) {
        const { branch, coordinator } = setUp(storeOf, { acknowledgements })
        const calls: Array<string> = []
        const finish = (id: string): Effect.Effect<void, unknown> => (calls.push(id), p1.end(id))
        const [p1] = yield* branch("p1", { commit: finish, rollback: finish })
        const [node] = yield* coordinator
        yield* Effect.all([branch("p2"), transact(node, "a", 1), transact(node, "b", 0), Effect.sleep(1_000)])
        expect([calls, yield* p1.state("a"), yield* p1.state("b")]).toEqual([["a", "b"], undefined, undefined])
      })),
  )

  it("refuses a prepared transaction whose outcome is unknown", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const { branch, coordinator } = setUp(storeOf)
      const [[node], [p1]] = [yield* coordinator, yield* branch("p1")]
      yield* Effect.forkChild(transact(node, "t", 1))
      yield* p1.until(({ vote }) => vote === "yes", "t")
      expect((yield* Effect.flip(p1.end("t"))).message).toContain(
        "p1 cannot end t, since it has not applied the outcome",
      )
    })))

  it("keeps the outcome for participants that have missed it, without acknowledgements", () => {
    let isCut = false
    return inMemory(
      Effect.fn(function*(storeOf) {
        const { applied, branch, coordinator } = setUp(storeOf, { acknowledgements: false })
        const prepare = () => Effect.delay(Effect.sync(() => isCut = true), 100)
        const [[node, crash]] = [yield* coordinator, yield* branch("p1", { prepare }), yield* branch("p2", { prepare })]
        // The second call must not erase the outcome.
        yield* Effect.all([transact(node, "t", 1), node.end("t"), node.end("t"), crash, coordinator])
        expect(applied).toEqual([])
        isCut = false
        yield* Effect.sleep(2_000)
        expect(applied.toSorted()).toEqual(["p1 commits t", "p2 commits t"])
      }),
      (from) => Number(!(isCut && from === "coordinator")),
    )
  })

  it("lets nodes run more transactions than their limit of instances, and never runs one again", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const { applied, branch, coordinator } = setUp(storeOf, { instances: 3 })
      const [node] = yield* coordinator
      for (const name of ["p1", "p2"] as const) yield* branch(name, { endFinished: true })
      for (let id = 0; id < 10; id++) {
        yield* Effect.andThen(transact(node, `t${id}`, id % 3, APPLIED), node.end(`t${id}`))
      }
      expect(yield* Effect.flip(transact(node, "t1", 1)))
        .toMatchObject({ mayTakeEffect: true, message: expect.stringContaining("the transaction t1 has ended") })
      expect(applied).toHaveLength(20)
    })))
})
