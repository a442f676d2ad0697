import { Effect, Fiber, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { twoPhaseCommitWithPayload } from "../../../src/commit/index.ts"
import { majority, paxosWithValues } from "../../../src/consensus/index.ts"
import { sampled, unordered } from "../../../src/index.ts"
import { raftCluster } from "../../../src/replication/index.ts"
import { askOf, propose, serve, transact } from "../../../src/runtime/index.ts"
import { crashable, inMemory, type StoreOf } from "./effect-programs.ts"

const network = unordered({ loss: "unbounded" })
const Tree: Schema.Codec<Schema.Json> = Schema.Array(Schema.suspend(() => Tree))
const object = { initial: 0, apply: (state: number, operation: Schema.Json) => [state, operation] as const }

/** Each caller runs without its peers, so a valid call waits. Its instance is `main`. */
const callers = {
  transact: Effect.fn(function*(storeOf: StoreOf) {
    const bank = twoPhaseCommitWithPayload({
      payloads: sampled(Tree, [[]]),
      participants: 1,
      maxDecisionRequests: 1,
      network,
    })
    const node = yield* serve(bank, { name: "coordinator", milliseconds: 10_000, store: storeOf("coordinator") })
    return { end: node.end, call: (value: Schema.Json) => transact(node, "main", value) }
  }),
  propose: Effect.fn(function*(storeOf: StoreOf) {
    const paxos = paxosWithValues({ value: Tree, proposers: 1, quorums: majority(["a1"]), network })
    const node = yield* serve(paxos, { name: "p1", milliseconds: 10_000, store: storeOf("p1") })
    return { end: node.end, call: (value: Schema.Json) => propose(node, "main", value) }
  }),
  askOf: Effect.fn(function*(storeOf: StoreOf) {
    const clients = [{ operations: sampled(Tree, [[]]), requests: "unbounded" }] as const
    const raft = raftCluster({ object, servers: ["s1"], clients, seeking: {}, network })
    const node = yield* serve(raft, { name: "c1", milliseconds: 10_000, store: storeOf("c1") })
    return { end: node.end, call: yield* askOf(node, object) }
  }),
}

const cyclic: Array<Schema.Json> = []
cyclic.push(cyclic)
const deep = Array.from({ length: 100_000 }).reduce<Schema.Json>((inner) => [inner], [])

describe.each(["transact", "propose", "askOf"] as const)("an error of %s", (name) => {
  const started = (storeOf: StoreOf) =>
    crashable(Effect.gen(function*() {
      const { call, end } = yield* callers[name](storeOf)
      return {
        end,
        errorOf: (value: Schema.Json) => Effect.flip<unknown, { readonly mayTakeEffect?: boolean }, never>(call(value)),
      }
    }))

  it("says that a malformed, cyclic or very deep value has no effect", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const [{ errorOf }] = yield* started(storeOf)
      const rejected = { _tag: "InvalidDefinition", mayTakeEffect: false }
      const tooDeep = { ...rejected, reason: expect.stringContaining("is cyclic or nested too deeply") }
      expect(yield* Effect.forEach([7, cyclic, deep], errorOf)).toMatchObject([rejected, tooDeep, tooDeep])
    })))

  it("says that the operation may take effect after its node has stopped", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const [{ errorOf }, crash] = yield* started(storeOf)
      const error = yield* Effect.forkChild(errorOf([]))
      yield* Effect.delay(crash, 100)
      expect(yield* Fiber.join(error)).toMatchObject({ _tag: "NodeStopped", mayTakeEffect: true })
    })))

  it("says that the operation of an instance that has ended may have taken effect", () =>
    inMemory(Effect.fn(function*(storeOf) {
      const [{ end, errorOf }] = yield* started(storeOf)
      yield* end()
      expect(yield* errorOf([])).toMatchObject({ mayTakeEffect: true })
    })))
})
