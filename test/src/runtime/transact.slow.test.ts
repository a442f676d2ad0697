import { Deferred, Effect, Fiber, Schema, type Scope } from "effect"
import { TestClock } from "effect/testing"
import { describe, expect, it } from "vitest"
import { judgeTrace } from "../../../model-check/testing/trace-assertion.ts"
import { twoPhaseCommitWithPayload } from "../../../src/commit/index.ts"
import { sampled, unordered } from "../../../src/index.ts"
import {
  inMemoryNetwork,
  inMemoryStore,
  participant,
  serve,
  transact,
  type TransactionalResource,
} from "../../../src/runtime/index.ts"
import { crashable, inMemory, type StoreOf } from "./effect-programs.ts"
import { collectedLog } from "./logged.ts"
import { transfer } from "./transfer.ts"

const network = unordered({ loss: "unbounded" })
const faults = { crashRecovery: "unbounded" } as const
const agreeing = { prepare: () => Effect.succeed(true), commit: () => Effect.void, rollback: () => Effect.void }

describe("transact", () => {
  const payloads = sampled(Schema.Struct({ item: Schema.String }), [{ item: "sample" }])
  const shop = twoPhaseCommitWithPayload({
    payloads,
    participants: 1,
    maxDecisionRequests: "unbounded",
    network,
    faults,
  })
  type Order = typeof payloads[number]
  const book = { item: "book" }

  const setUp = (storeOf: StoreOf) => {
    const calls: Array<string> = []
    const logged = (call: string) => (id: string, { item }: Order) =>
      Effect.sync(() => calls.push(`${call} ${id} ${item}`) > 0)
    const defaults = { prepare: logged("prepare"), commit: logged("commit"), rollback: logged("rollback") }
    return {
      calls,
      coordinator: crashable(serve(shop, { name: "coordinator", milliseconds: 1_000, store: storeOf("coordinator") })),
      p1: (resource: Partial<TransactionalResource<Order, Scope.Scope>> = {}) =>
        crashable(participant(shop, { name: "p1", milliseconds: 500, store: storeOf("p1"), ...defaults, ...resource })),
    }
  }

  it("repeats an unfinished commit with its payload, but no finished one, in a trace of the model", async () => {
    const [calls, traces] = await inMemory(Effect.fn(function*(storeOf) {
      const { calls, coordinator, p1 } = setUp(storeOf)
      const [[node], [, crash]] = [yield* coordinator, yield* p1({ commit: () => Effect.never })]
      calls.push(yield* transact(node, "t", book))
      yield* Effect.andThen(Effect.sleep(100), crash)
      yield* Effect.flatMap(p1(), ([, crash]) => Effect.andThen(Effect.sleep(100), crash))
      const [last] = yield* Effect.tap(p1(), Effect.sleep(100))
      return [calls, [yield* node.trace("t"), yield* last.trace("t")]] as const
    }))
    expect(calls).toEqual(["prepare t book", "committed", "commit t book"])
    expect(judgeTrace(shop.model(), traces)).toMatchObject({ verdict: { verdict: "consistent" } })
  })

  it("rolls back with the payload after a crash in prepare", async () => {
    const calls = await inMemory(Effect.fn(function*(storeOf) {
      const { calls, coordinator, p1 } = setUp(storeOf)
      const [[node], [, crash]] = [yield* coordinator, yield* p1({ prepare: () => Effect.never })]
      const outcome = yield* Effect.forkChild(transact(node, "t", book))
      yield* Effect.all([Effect.sleep(100), crash, p1(), Effect.sleep(100)])
      return [...calls, yield* Fiber.join(outcome)]
    }))
    expect(calls).toEqual(["rollback t book", "aborted"])
  })

  it("rolls back only after a slow prepare has ended", async () => {
    const calls = await inMemory(Effect.fn(function*(storeOf) {
      const { calls, coordinator, p1 } = setUp(storeOf)
      const slow = yield* Deferred.make<boolean>()
      const [[node]] = [yield* coordinator, yield* p1({ prepare: () => Deferred.await(slow) })]
      calls.push(yield* Effect.tap(transact(node, "t", book), Effect.sleep(1_000)))
      return yield* Effect.as(Effect.andThen(Deferred.succeed(slow, true), Effect.sleep(100)), calls)
    }))
    expect(calls).toEqual(["aborted", "rollback t book"])
  })

  it("calls nothing at a participant that receives the abort without the payload", async () => {
    let sent = 0
    const seen = await inMemory(
      Effect.fn(function*(storeOf) {
        const { calls, coordinator, p1 } = setUp(storeOf)
        const [[node], [{ state }]] = [yield* coordinator, yield* p1()]
        return [yield* Effect.tap(transact(node, "t", book), Effect.sleep(100)), calls, yield* state("t")]
      }),
      (from) => Number(from !== "coordinator" || sent++ > 0),
    )
    expect(seen).toMatchObject(["aborted", [], { decision: "aborted", work: null }])
  })

  it.each([Effect.succeed(false), Effect.fail("sold out"), Effect.die("bug")])("votes no: %#", async (vote) => {
    const outcome = await inMemory(Effect.fn(function*(storeOf) {
      const { coordinator, p1 } = setUp(storeOf)
      const [[node]] = [yield* coordinator, yield* p1({ prepare: () => vote })]
      return yield* transact(node, "t", book)
    }))
    expect(outcome).toBe("aborted")
  })

  it.each([
    [undefined, [expect.stringMatching(/p1 votes no on t,.* undefined; return true or false/)]],
    [false, []],
  ])("warns only of a vote that is no boolean: %s", (vote, warnings) =>
    inMemory(Effect.fn(function*(storeOf) {
      const { layer, lines } = collectedLog()
      const { coordinator, p1 } = setUp(storeOf)
      const [node] = yield* coordinator
      yield* Effect.provide(p1({ prepare: () => Effect.succeed(vote as boolean) }), layer)
      expect(yield* transact(node, "t", book)).toBe("aborted")
      expect(lines).toEqual(warnings)
    })))

  it("repeats the outcome after a restart, and rejects another payload", async () => {
    const seen = await inMemory(Effect.fn(function*(storeOf) {
      const { coordinator, p1 } = setUp(storeOf)
      const [[before, crash]] = [yield* coordinator, yield* p1()]
      yield* Effect.andThen(transact(before, "t", book), crash)
      const [node] = yield* coordinator
      return [yield* transact(node, "t", book), (yield* Effect.flip(transact(node, "t", { item: "pen" }))).message]
    }))
    expect(seen).toEqual(["committed", expect.stringContaining("has another payload")])
  })

  it("logs each failure with its transaction, and retries a commit", () => {
    const { layer, lines } = collectedLog()
    return inMemory(Effect.fn(function*(storeOf) {
      const { coordinator, p1 } = setUp(storeOf)
      let attempts = 0
      const [node] = yield* coordinator
      yield* Effect.provide(
        p1({
          prepare: (id) => id === "t1" ? Effect.fail("down") : Effect.succeed(true),
          commit: () => ++attempts < 3 ? Effect.fail("down") : Effect.void,
        }),
        layer,
      )
      yield* Effect.all([transact(node, "t1", book), transact(node, "t2", book), Effect.sleep(2_000)])
      const retried = "the application of p1 has failed on t2; retrying"
      expect(lines).toEqual(["p1 votes no on t1, since prepare has failed", retried, retried])
      expect(attempts).toBe(3)
    }))
  })

  it("retries a commit with the logged payload, even if an attempt has mutated its own", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const { calls, coordinator, p1 } = setUp(storeOf)
      const [node] = yield* coordinator
      yield* p1({
        commit: (_, order: { item: string }) => {
          calls.push(order.item)
          order.item = "consumed"
          return calls.length < 3 ? Effect.fail("down") : Effect.void
        },
      })
      yield* Effect.andThen(transact(node, "t", book), Effect.sleep(2_000))
      expect(calls).toEqual(["prepare t book", "book", "book"])
    })))

  it("applies other outcomes while one keeps failing", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const { coordinator, p1 } = setUp(storeOf)
      const applied: Array<string> = []
      const [node] = yield* coordinator
      yield* p1({ commit: (id) => id === "t1" ? Effect.fail("refused") : Effect.sync(() => applied.push(id)) })
      for (const id of ["t1", "t2", "t3"]) yield* transact(node, id, book)
      yield* Effect.sleep(100)
      expect(applied).toEqual(["t2", "t3"])
    })))

  it.each([[undefined, 1], [3, 3], ["unbounded", 5]] as const)(
    "with a concurrency of %s, runs %d of five outcomes at a time, including their retries",
    (concurrency, expected) =>
      inMemory(Effect.fn(function*(storeOf) {
        const { coordinator, p1 } = setUp(storeOf)
        const attempts: Array<string> = []
        let [running, most] = [0, 0]
        const failingOnce = Effect.fn(function*(id: string) {
          most = Math.max(most, ++running)
          yield* Effect.sleep(500)
          running--
          if (attempts.push(id) === attempts.indexOf(id) + 1) yield* Effect.fail("down")
        })
        const [node] = yield* coordinator
        const prepare = (id: string) => Effect.succeed(id !== "c")
        yield* p1({ prepare, commit: failingOnce, rollback: failingOnce, concurrency })
        yield* Effect.forEach("abcde", (id) => transact(node, id, book), { concurrency: "unbounded" })
        yield* Effect.sleep(10_000)
        expect([most, attempts.toSorted().join("")]).toEqual([expected, "aabbccddee"])
      })),
  )

  it.each([0, 1.5, "all"])("rejects a concurrency of %s", (concurrency) =>
    inMemory(Effect.fn(function*(storeOf) {
      const { message } = yield* Effect.flip(setUp(storeOf).p1({ concurrency: concurrency as number }))
      expect(message).toContain(`expected an integer of at least 1, or "unbounded"`)
    })))

  it("applies the known outcomes before a participant closes, and meanwhile prepares nothing", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const { calls, coordinator, p1 } = setUp(storeOf)
      const commit = (id: string) => Effect.delay(Effect.sync(() => calls.push(`commit ${id}`)), 800)
      const [[node], [, close]] = [yield* coordinator, yield* p1({ commit, rollback: () => Effect.void })]
      yield* Effect.forEach(["a", "b"], (id) => transact(node, id, book))
      yield* Effect.sleep(100)
      const late = yield* Effect.forkChild(Effect.delay(transact(node, "late", book), 200))
      yield* close
      expect(calls).toEqual(["prepare a book", "prepare b book", "commit a", "commit b"])
      expect(yield* Fiber.join(late)).toBe("aborted")
    })))

  it("closes a participant whose outcome hangs, even if nobody advances the test's clock", async () => {
    const { layer, lines } = collectedLog()
    await Effect.gen(function*() {
      const { coordinator, p1 } = setUp(() => inMemoryStore())
      const [[node], [branch]] = [yield* coordinator, yield* p1({ commit: () => Effect.never })]
      yield* Effect.andThen(transact(node, "t", book), branch.until(({ decision }) => decision === "committed", "t"))
    }).pipe(Effect.scoped, Effect.provide([inMemoryNetwork(), TestClock.layer(), layer]), Effect.runPromise)
    expect(lines).toContain("p1 closes with outcomes that are not applied; it applies them at its next start")
  })

  it("does not use up an id on a payload outside its Schema", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const { coordinator, p1 } = setUp(storeOf)
      const [[before, crash]] = [yield* coordinator, yield* p1()]
      const { message } = yield* Effect.flip(transact(before, "t", 7 as never))
      const [node] = yield* Effect.andThen(crash, coordinator)
      expect(yield* transact(node, "t", book)).toBe("committed")
      expect(message).toBe("7 does not fit the Schema of the payloads")
    })))

  it("closes the scope of each call", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const { calls, coordinator, p1 } = setUp(storeOf)
      const closing = (call: string) => (id: string) =>
        Effect.as(Effect.addFinalizer(() => Effect.sync(() => calls.push(call))), id === "yes")
      const [node] = yield* coordinator
      yield* p1({ prepare: closing("prepare"), commit: closing("commit"), rollback: closing("rollback") })
      for (const id of ["yes", "no"]) yield* Effect.andThen(transact(node, id, book), Effect.sleep(200))
      expect(calls).toEqual(["prepare", "commit", "prepare", "rollback"])
    })))

  it("rejects another protocol before it starts a transaction", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const options = { milliseconds: 500, store: storeOf("any") }
      const node = yield* serve(transfer, { name: "coordinator", ...options })
      // @ts-expect-error This coordinator has no payload.
      const error = yield* Effect.flip(transact(node, "t", book))
      expect(error.message).toContain("is not a coordinator of twoPhaseCommitWithPayload")
      expect(yield* node.state("t")).toBeUndefined()
      const { message } = yield* Effect.flip(participant(transfer, { name: "p1", ...options, ...agreeing }))
      expect(message).toBe("p1 is not a participant of twoPhaseCommitWithPayload")
    })))
})

describe("a payload", () => {
  const systemOf = <A>(payloads: ReadonlyArray<A>) =>
    twoPhaseCommitWithPayload({ payloads, participants: 1, maxDecisionRequests: "unbounded", network, faults })

  it.each([Uint8Array.of(0, 255), Buffer.of(0, 255)])(
    "keeps its bytes across restarts: %#",
    (file) =>
      inMemory(Effect.fn(function*(storeOf) {
        const files = systemOf(sampled(Schema.Struct({ file: Schema.Uint8Array }), [{ file: Uint8Array.of(1) }]))
        const coordinator = serve(files, { name: "coordinator", milliseconds: 1_000, store: storeOf("coordinator") })
        const p1 = { name: "p1", milliseconds: 500, store: storeOf("p1"), ...agreeing } as const
        const upload = (file: Uint8Array) =>
          Effect.scoped(Effect.flatMap(coordinator, (node) => transact(node, "t", { file })))
        yield* Effect.scoped(Effect.andThen(participant(files, { ...p1, commit: () => Effect.never }), upload(file)))
        const committed = yield* Deferred.make<unknown>()
        const { trace } = yield* participant(files, {
          ...p1,
          commit: (_, payload) => Deferred.succeed(committed, payload),
        })
        expect(yield* upload(file)).toBe("committed")
        expect(yield* Deferred.await(committed)).toStrictEqual({ file: Uint8Array.of(0, 255) })
        expect((yield* Effect.flip(upload(Uint8Array.of(0)))).message).toContain("has another payload")
        const traces = [yield* trace("t"), yield* (yield* coordinator).trace("t")]
        expect(judgeTrace(files.model(), traces)).toMatchObject({ verdict: { verdict: "consistent" } })
      })),
  )

  it("may gain an optional field or a union member, as the error for any other change says", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const started = (fields: Schema.Struct.Fields, example: {}) =>
        serve(systemOf<{}>(sampled(Schema.Struct(fields), [example])), {
          name: "coordinator",
          milliseconds: 100,
          store: storeOf("coordinator"),
        })
      const order = (fields: Schema.Struct.Fields) =>
        Effect.scoped(Effect.flatMap(started(fields, { item: "pen" }), (node) => transact(node, "t", { item: "book" })))
      const item = Schema.String
      yield* order({ item })
      const { message } = yield* Effect.flip(started({ item, count: Schema.Int }, { item: "pen", count: 1 }))
      expect(message).toMatch(
        /instance t .*count.*you may add a field with Schema.optionalKey, or a member to a union/s,
      )
      expect(yield* order({ item: Schema.NullOr(item), count: Schema.optionalKey(Schema.Int) })).toBe("aborted")
    })))

  it.each([[["book"]], [sampled(Schema.String, [])]])("needs a Schema and an example: %#", (payloads) => {
    expect(() => systemOf(payloads)).toThrow("write payloads: sampled(schema, [example])")
  })
})
