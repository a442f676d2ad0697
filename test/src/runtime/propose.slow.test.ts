import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { judgeTrace } from "../../../model-check/testing/trace-assertion.ts"
import { majority, paxosWithValues } from "../../../src/consensus/index.ts"
import { unordered } from "../../../src/index.ts"
import { propose, serve } from "../../../src/runtime/index.ts"
import { crashable, inMemory, onTcp, type StoreOf } from "./effect-programs.ts"

const network = unordered({ loss: "unbounded" })
const faults = { crashRecovery: "unbounded" } as const

describe("propose", () => {
  const quorums = majority(["a1"])
  const paxos = paxosWithValues({ value: Schema.NullOr(Schema.Date), proposers: 2, quorums, network, faults })
  const nodeOf = <N extends string>(name: N, storeOf: StoreOf) =>
    serve(paxos, { name, milliseconds: [100, 300], store: storeOf(name) })

  it("returns the decision to concurrent, repeated and late calls", async () => {
    const results = await inMemory(Effect.fn(function*(storeOf) {
      yield* nodeOf("a1", storeOf)
      const [p1, p2] = [yield* nodeOf("p1", storeOf), yield* nodeOf("p2", storeOf)]
      const first = yield* Effect.all([propose(p1, "k", null), propose(p1, "k", new Date(1))], { concurrency: 2 })
      return [...first, yield* propose(p1, "k", new Date(2)), yield* propose(p2, "k", new Date(3))]
    }))
    expect(results).toEqual([null, null, null, null])
  })

  it("keeps its first value across an interruption and a crash, in a trace of the model", async () => {
    const [result, traces] = await inMemory(Effect.fn(function*(storeOf) {
      const [before, crash] = yield* crashable(nodeOf("p1", storeOf))
      yield* Effect.timeoutOption(propose(before, "k", new Date(1)), 50)
      yield* crash
      const [a1, p1] = [yield* nodeOf("a1", storeOf), yield* nodeOf("p1", storeOf)]
      return [yield* propose(p1, "k", new Date(2)), [yield* p1.trace("k"), yield* a1.trace("k")]] as const
    }))
    expect(result).toEqual(new Date(1))
    expect(judgeTrace(paxos.model(), traces)).toMatchObject({ verdict: { verdict: "consistent" } })
  })

  it("starts no ballot without a value, even after a crash", async () => {
    const state = await inMemory(Effect.fn(function*(storeOf) {
      yield* Effect.scoped(Effect.flatMap(nodeOf("p1", storeOf), ({ begin }) => begin("k")))
      return yield* Effect.flatMap(nodeOf("p1", storeOf), ({ state }) => state("k"))
    }))
    expect(state).toMatchObject({ begun: 0, own: null })
  })

  it("rejects a value outside its Schema, and an acceptor", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const [p1, a1] = [yield* nodeOf("p1", storeOf), yield* nodeOf("a1", storeOf)]
      // @ts-expect-error The value is no date.
      expect((yield* Effect.flip(propose(p1, "k", 7))).message).toBe("7 does not fit the Schema of the values")
      // @ts-expect-error An acceptor does not propose.
      expect((yield* Effect.flip(propose(a1, "k", null))).message).toContain("a1 is not a proposer")
    })))

  it("decides on a Buffer, and does not log a value that is too large to send", () => {
    const bytes = paxosWithValues({
      value: Schema.Union([Schema.Uint8Array, Schema.String]),
      proposers: 1,
      quorums,
      network,
    })
    return onTcp(
      bytes,
      Effect.fn(function*(storeOf) {
        yield* serve(bytes, { name: "a1", store: storeOf("a1") })
        const p1 = yield* serve(bytes, { name: "p1", milliseconds: 2_000, store: storeOf("p1") })
        expect((yield* Effect.flip(propose(p1, "k", "!".repeat(2 ** 20)))).message).toContain("raise messageBytes")
        expect(yield* propose(p1, "k", Buffer.of(1, 2))).toStrictEqual(Uint8Array.of(1, 2))
      }),
    )
  })
})
