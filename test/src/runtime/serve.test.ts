import { Context, Deferred, Effect, Exit, Fiber, Layer, Schema, Scope } from "effect"
import { describe, expect, it } from "vitest"
import { forgetfulPresumedAbort, twoPhaseParticipant } from "../../../src/commit/index.ts"
import { majority, singleDecreePaxos } from "../../../src/consensus/index.ts"
import { machine, named, system, unordered } from "../../../src/index.ts"
import { environment, inMemoryStore, run, serve, start, type Transport } from "../../../src/runtime/index.ts"
import { slowRows } from "../../support/slow.ts"
import { inMemory, onTcp, type StoreOf } from "./effect-programs.ts"
import { transfer } from "./transfer.ts"

class Stock
  extends Context.Service<Stock, { readonly reserve: (order: string) => Effect.Effect<boolean> }>()("Stock")
{}
class Ledger extends Context.Service<Ledger, Map<string, string>>()("Ledger") {}

const network = unordered({ loss: "unbounded" })
const yes = () => Effect.succeed({ yes: true })
const p1 = { name: "p1", milliseconds: 60_000 } as const
const forgetful = forgetfulPresumedAbort({
  participants: 1,
  maxDecisionRequests: "unbounded",
  maxAnnouncements: "unbounded",
  network,
})

const transactions = (storeOf: StoreOf) =>
  Effect.gen(function*() {
    const applied = yield* Deferred.make<Map<string, string>>()
    yield* serve(transfer, {
      ...p1,
      store: storeOf("p1"),
      inputs: { vote: (order) => Stock.use(({ reserve }) => Effect.map(reserve(order), (yes) => ({ yes }))) },
      changed: (order, { decision }) =>
        Ledger.use((ledger) =>
          decision !== "none" && ledger.set(order, decision).size === 2
            ? Deferred.succeed(applied, ledger)
            : Effect.void
        ),
    })
    yield* serve(transfer, { ...p1, name: "p2", store: storeOf("p2"), inputs: { vote: yes } })
    const { begin, until } = yield* serve(transfer, { ...p1, name: "coordinator", store: storeOf("coordinator") })
    const outcomes = yield* Effect.forEach(
      ["book", "sold out"],
      (order) => Effect.andThen(begin(order), until((s) => s.committed ? "committed" : s.aborted && "aborted", order)),
    )
    return { outcomes, applied: Object.fromEntries(yield* Deferred.await(applied)) }
  }).pipe(
    Effect.provideService(Stock, { reserve: (order) => Effect.succeed(order !== "sold out") }),
    Effect.provideService(Ledger, new Map()),
  )

const paxos = singleDecreePaxos({
  proposals: ["", "blue"].map((value) => ({ value, rounds: "unbounded" })),
  quorums: majority(["a1", "a2", "a3"]),
  network,
})

const agreement = Effect.fn(function*(storeOf: StoreOf) {
  for (const name of ["a1", "a2", "a3"]) yield* serve(paxos, { name, store: storeOf(name) })
  const propose = Effect.fn(function*(name: "p1" | "p2") {
    const { begin, until } = yield* serve(paxos, { name, milliseconds: [200, 600], store: storeOf(name) })
    return yield* Effect.andThen(begin(), until((state) => state.decided))
  })
  return yield* Effect.all([propose("p1"), propose("p2")], { concurrency: 2 })
})

const worlds: ReadonlyArray<{ readonly where: string; readonly runIn: typeof onTcp }> = [
  { where: "in memory", runIn: (_, program) => inMemory(program) },
  ...slowRows([{ where: "on TCP", runIn: onTcp }]),
]

describe("serve", () => {
  it.each(worlds)("votes and applies outcomes with the program's services, $where", async ({ runIn }) => {
    expect(await runIn(transfer, transactions))
      .toEqual({ outcomes: ["committed", "aborted"], applied: { book: "committed", "sold out": "aborted" } })
  })

  it.each(worlds)("agrees by Paxos, $where", async ({ runIn }) => {
    expect([["", ""], ["blue", "blue"]]).toContainEqual(await runIn(paxos, agreement))
  })

  it("applies an abort only after the running vote, and meanwhile applies those of other transactions", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const calls: Array<string> = []
      const participant = yield* serve(transfer, {
        ...p1,
        store: storeOf("p1"),
        inputs: {
          vote: (id) =>
            Effect.delay(Effect.sync(() => ({ yes: calls.push(`prepare ${id}`) > 0 })), id === "slow" ? 5_000 : 0),
        },
        changed: (id, { decision }) => Effect.sync(() => decision === "aborted" && calls.push(`abort ${id}`)),
      })
      const coordinator = yield* serve(transfer, { name: "coordinator", milliseconds: 500, store: storeOf("c") })
      yield* coordinator.begin("slow")
      yield* participant.until(({ decision }) => decision === "aborted", "slow")
      expect(calls).toEqual([])
      yield* coordinator.begin("fast")
      yield* Effect.sleep(6_000)
      expect(calls).toEqual(["prepare fast", "abort fast", "prepare slow", "abort slow"])
    })))

  it("forgets an instance only after changed has applied its outcome", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const calls: Array<string> = []
      const node = yield* serve(forgetful, {
        name: "p1",
        milliseconds: 500,
        store: storeOf("p1"),
        inputs: { forget: () => Effect.as(Effect.sync(() => calls.push("forget")), {}) },
        changed: (_, { phase }) => Effect.delay(Effect.sync(() => calls.push(phase)), 1_000),
      })
      yield* Effect.andThen(node.begin("t1"), Effect.sleep(4_000))
      expect(calls.slice(-2)).toEqual(["forgotten", "forget"])
    })))

  it("runs callbacks in the node's scope", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const done = yield* Deferred.make<string>()
      const changed = (id: string) => Effect.forkScoped(Effect.delay(Deferred.succeed(done, id), 100))
      yield* (yield* serve(transfer, { ...p1, milliseconds: 100, store: storeOf("p1"), changed })).begin("t1")
      expect(yield* Deferred.await(done)).toBe("t1")
    })))

  it("releases its log if it fails to start", () =>
    onTcp(
      transfer,
      Effect.fn(function*(storeOf) {
        const { message } = yield* Effect.flip(serve(transfer, { name: "p1", store: storeOf("p1") }))
        expect(message).toContain("has no valid duration")
        yield* serve(transfer, { ...p1, store: storeOf("p1") })
      }),
    ))

  it.each([
    [{}, "p1 has no store; pass sqliteStore(file) or inMemoryStore()"],
    [{ store: inMemoryStore(), input: {} }, "inputs"],
  ])(
    "rejects wrong options: %#",
    (options: any, message) =>
      inMemory(() =>
        Effect.map(
          Effect.flip(serve(transfer, { ...p1, ...options } as typeof p1 & { store: never })),
          (error) => expect(error.message).toContain(message),
        )
      ),
  )
})

describe("until", () => {
  it("sees the first state of an instance that a message starts", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const acceptor = yield* serve(paxos, { name: "a1", store: storeOf("a1") })
      const waiting = yield* Effect.forkChild(acceptor.until(() => 0), { startImmediately: true })
      yield* (yield* serve(paxos, { ...p1, store: storeOf("p1") })).begin()
      expect(yield* Fiber.join(waiting)).toBe(0)
    })))

  it.each([true, false])(
    "fails when its instance ends, and afterwards (begun: %s)",
    (isBegun) =>
      inMemory(Effect.fn(function*(storeOf) {
        const node = yield* serve(transfer, { ...p1, store: storeOf("p1") })
        if (isBegun) yield* node.begin("t1")
        const decided = Effect.flip(node.until(({ decision }) => decision !== "none", "t1"))
        const waiting = yield* Effect.forkChild(decided, { startImmediately: true })
        yield* node.end("t1")
        expect(yield* Fiber.join(waiting)).toMatchObject({ _tag: "InstanceEnded", instance: "t1" })
        expect((yield* decided).message).toContain("p1 no longer has the instance t1")
      })),
  )

  it("fails when its instance is forgotten", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const inputs = { forget: () => Effect.succeed({}) }
      const node = yield* serve(forgetful, { name: "p1", milliseconds: 500, store: storeOf("p1"), inputs })
      yield* node.begin("t1")
      expect(yield* Effect.flip(node.until((state) => state.commitRecord, "t1"))).toMatchObject({
        _tag: "InstanceEnded",
      })
    })))

  it("fails when its node stops", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const scope = yield* Scope.make()
      const node = yield* Scope.provide(serve(transfer, { ...p1, store: storeOf("p1") }), scope)
      const waiting = yield* Effect.forkChild(Effect.flip(node.until(() => false)), { startImmediately: true })
      yield* Scope.close(scope, Exit.void)
      expect(yield* Fiber.join(waiting)).toMatchObject({ _tag: "NodeStopped" })
    })))

  it("passes an exception of its condition to the caller, and the node continues", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const node = yield* serve(transfer, { ...p1, store: storeOf("p1") })
      const waiting = yield* Effect.forkChild(node.until(() => JSON.parse("{")), { startImmediately: true })
      yield* node.begin()
      expect(Exit.hasDies(yield* Fiber.await(waiting))).toBe(true)
      yield* node.begin("another")
    })))
})

it("explains that Effect.provide has closed the log of start", () =>
  onTcp(
    transfer,
    Effect.fn(function*(storeOf) {
      const node = yield* Effect.provide(start(transfer, p1), Layer.merge(storeOf("p1"), environment({})))
      expect((yield* Effect.flip(node.begin())).message).toMatch(
        /p1.sqlite was closed with the scope of its layer.*serve/,
      )
    }),
  ))

/** Only the compiler checks these. */
export const types = (name: string, body: string): void => {
  const options = { ...p1, store: inMemoryStore() }
  const needsNoService = <A, E>(effect: Effect.Effect<A, E, Transport | Scope.Scope>): void => void effect
  needsNoService(serve(transfer, options))
  needsNoService(serve(transfer, { ...options, inputs: { vote: (_, { asked }) => Effect.succeed({ yes: asked }) } }))
  interface Vote {
    readonly yes: boolean
  }
  void serve(transfer, { ...options, inputs: { vote: (): Effect.Effect<Vote> => yes() } })
  // A literal needs no `as const`, however the callback is written.
  void serve(forgetful, { ...options, inputs: { vote: () => Effect.succeed({ vote: "yes" }) } })
  void serve(forgetful, { ...options, inputs: { vote: (id) => Effect.succeed({ vote: id === "" ? "no" : "yes" }) } })
  void serve(forgetful, { ...options, inputs: { vote: () => Stock.useSync(() => ({ vote: "yes" })) } })
  void serve(forgetful, {
    ...options,
    inputs: {
      vote: () =>
        Effect.gen(function*() {
          return { vote: (yield* Ledger).size > 0 ? "yes" : "no" }
        }),
    },
  })
  // @ts-expect-error The vote has the wrong field.
  void serve(transfer, { ...options, inputs: { vote: () => Effect.succeed({ vote: "yes" }) } })
  // @ts-expect-error This protocol has other votes.
  void serve(forgetful, { ...options, inputs: { vote: yes } })
  // @ts-expect-error An input is misspelt.
  void serve(transfer, { ...options, inputs: { vote: yes, votes: yes } })
  // @ts-expect-error So is this one.
  void Effect.map(serve(transfer, options), (node) => node.choose("votes"))
  // @ts-expect-error The coordinator does not vote.
  void serve(transfer, { ...options, name: "coordinator", inputs: { vote: yes } })
  // @ts-expect-error The error is not handled.
  void serve(transfer, { ...options, inputs: { vote: () => Effect.fail("down") } })
  // @ts-expect-error The vote's service is missing.
  needsNoService(serve(transfer, { ...options, inputs: { vote: (id) => Stock.useSync(() => ({ yes: id === "" })) } }))
  // @ts-expect-error The service of `changed` is missing.
  needsNoService(serve(transfer, { ...options, changed: (id) => Ledger.useSync((ledger) => ledger.get(id)) }))

  const { due, input, next, process } = machine({ messages: Schema.TaggedStruct("Ping", {}) })
  const size = due(input({ size: [1, 2] }, (state) => next(state)))
  let own = process({ initial: {}, inputs: { size } })
  const mine = system({ name: "mine", processes: [named("p1", own)], network })
  void serve(mine, { ...options, inputs: { size: () => Effect.succeed({ size: 1 }) } })
  // @ts-expect-error The argument is outside its domain.
  void serve(mine, { ...options, inputs: { size: () => Effect.succeed({ size: 3 }) } })

  // The types of processes, `run` and `start` stay loose, since these programs are correct.
  own = process({ initial: {}, inputs: { other: size } })
  const participant = twoPhaseParticipant("coordinator", [])
  const renamed = named("p1", { ...participant, inputs: { ballot: participant.inputs[name] } })
  void serve(system({ name, processes: [renamed], network }), { ...options, inputs: { ballot: yes } })
  void run(transfer, { ...p1, directory: "", peers: {}, inputs: { vote: (): unknown => JSON.parse(body) } })
  void Effect.flatMap(start(transfer, p1), (node) => node.choose(name, JSON.parse(body)))
}
