import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { forgetfulPresumedAbort } from "../../../src/commit/index.ts"
import { unordered } from "../../../src/index.ts"
import { pessimisticLock } from "../../../src/lock/index.ts"
import type { ProcessNode } from "../../../src/runtime/index.ts"
import { collectedLog } from "./logged.ts"
import { pass, running, simulated } from "./simulated.ts"
import { transfer } from "./transfer.ts"

const network = unordered({ loss: "unbounded" })
const lock = pessimisticLock({
  clients: 1,
  lease: { term: 2, lease: 4 },
  requests: "unbounded",
  extensions: "unbounded",
  network,
  clock: {},
})
const quietly = <E>(test: Effect.Effect<void, E>) => simulated(Effect.provide(test, collectedLog().layer))

describe("the callback of an input that fails", () => {
  it("does not prepare a transaction again after its abort", () =>
    quietly(Effect.gen(function*() {
      const { run } = running(transfer)
      const calls: Array<string> = []
      const vote = () => Effect.fail(calls.push("vote"))
      yield* run("p1", { inputs: { vote }, changed: (_, { decision }) => decision !== "none" && calls.push(decision) })
      yield* (yield* run("coordinator")).begin()
      yield* pass(40)
      expect(calls).toEqual(["vote", "vote", "vote", "aborted"])
    })))

  it("runs only while its client holds the lock, with the state of the current lease", () =>
    quietly(Effect.gen(function*() {
      const { run } = running(lock)
      const calls = new Set<string>()
      const release = (_: string, given: { readonly requests: number }) =>
        Effect.flatMap(client.state(), ({ phase, requests }) => {
          calls.add(`${phase} ${requests}, given ${given.requests}`)
          return Effect.fail("down")
        })
      yield* run("server", {}, { milliseconds: 250 })
      const client: ProcessNode = yield* run("c1", { inputs: { release } })
      yield* client.begin()
      // The second lease starts during a backoff, and the third after the retries have stopped.
      for (const wait of [12, 100, 100]) {
        yield* client.choose("acquire")
        yield* pass(wait)
      }
      expect([...calls]).toEqual([1, 2, 3].map((lease) => `holding ${lease}, given ${lease}`))
    })))

  it("is not retried after its instance has ended", () =>
    quietly(Effect.gen(function*() {
      const { run } = running(transfer)
      let votes = 0
      const p1 = yield* run("p1", { inputs: { vote: () => Effect.fail(votes++) } })
      yield* (yield* run("coordinator")).begin()
      yield* pass(2)
      yield* p1.end()
      yield* pass(40)
      expect(votes).toBe(2)
    })))

  it("does not keep an aborted transaction from being forgotten", () =>
    quietly(Effect.gen(function*() {
      const { run } = running(
        forgetfulPresumedAbort({
          participants: 1,
          maxDecisionRequests: "unbounded",
          maxAnnouncements: "unbounded",
          network,
        }),
      )
      const p1 = yield* run("p1", { inputs: { vote: () => Effect.fail("down"), forget: () => ({}) } })
      yield* p1.begin()
      yield* (yield* run("coordinator", { inputs: { forget: () => ({}) } })).begin()
      yield* pass(40)
      expect(yield* p1.state()).toBeUndefined()
    })))
})

it("rejects a request to a process without replies, and takes no step", () =>
  simulated(Effect.gen(function*() {
    const client = yield* running(lock).run("c1")
    yield* client.begin()
    const outcome = yield* Effect.raceFirst(Effect.flip(client.request("acquire")), pass(5))
    expect(outcome?.message).toContain("c1 has no replies, so request would wait forever; use choose")
    expect(yield* client.state()).toMatchObject({ phase: "idle", requests: 0 })
  })))
