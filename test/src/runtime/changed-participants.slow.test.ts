import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { twoPhaseCommit, twoPhaseCommitWithPayload } from "../../../src/commit/index.ts"
import { names, sampled, unordered } from "../../../src/index.ts"
import { participant, serve, transact } from "../../../src/runtime/index.ts"
import { inMemory, type StoreOf } from "./effect-programs.ts"

const common = { maxDecisionRequests: "unbounded", network: unordered({ loss: "unbounded" }) } as const
const optionsOf = <N extends string>(storeOf: StoreOf, name: N) => ({ name, milliseconds: 500, store: storeOf(name) })

describe.each([false, true])("other participants, with a payload (acknowledgements: %s),", (acknowledgements) => {
  /** Starts all processes, runs the transactions, and stops. Returns the outcomes, and the calls of `commit`. */
  const deployed = Effect.fn(
    function*(storeOf: StoreOf, participants: number, ids: ReadonlyArray<string>, onVote = () => {}) {
      const payloads = sampled(Schema.Int, [1])
      const system = twoPhaseCommitWithPayload({ ...common, payloads, participants, acknowledgements })
      const commits: Array<string> = []
      const coordinator = yield* serve(system, optionsOf(storeOf, "coordinator"))
      for (const name of names("p", participants)) {
        yield* participant(system, {
          ...optionsOf(storeOf, name),
          prepare: (id) => Effect.sync(() => (onVote(), id !== "no")),
          commit: (id) => Effect.sync(() => commits.push(`${name} ${id}`)),
          rollback: () => Effect.void,
        })
      }
      const outcomes = yield* Effect.forEach(ids, (id) => transact(coordinator, id, 1))
      yield* Effect.sleep(1_000)
      return [...outcomes, ...commits.toSorted()]
    },
    (program) => Effect.scoped(program),
  )

  it("keep the outcomes of finished transactions", () =>
    inMemory(Effect.fn(function*(storeOf) {
      yield* deployed(storeOf, 1, ["a", "no"])
      expect(yield* deployed(storeOf, 2, ["a", "no", "b"])).toEqual([
        "committed",
        "aborted",
        "committed",
        "p1 b",
        "p2 b",
      ])
      expect(yield* deployed(storeOf, 2, ["a"])).toEqual(["committed"])
      expect(yield* deployed(storeOf, 1, ["b", "c"])).toEqual(["committed", "committed", "p1 c"])
    })))

  it("are rejected while a commit is in doubt, and accepted after the error's procedure", () => {
    let isCut = false
    return inMemory(
      Effect.fn(function*(storeOf) {
        expect(yield* deployed(storeOf, 1, ["a"], () => void (isCut = true))).toEqual(["committed"])
        const { message } = yield* Effect.flip(deployed(storeOf, 2, []))
        expect(message).toContain(acknowledgements ? "participants: {p1} (now {p1, p2})" : "peers: {} (now {p2})")
        expect(message).toContain(
          "The instance a still depends on that. Keep the logs, run all processes with the earlier",
        )
        isCut = false
        expect(yield* deployed(storeOf, 1, [])).toEqual(["p1 a"])
        expect(yield* deployed(storeOf, 2, ["a", "b"])).toEqual(["committed", "committed", "p1 b", "p2 b"])
      }),
      (from) => Number(!(isCut && from === "coordinator")),
    )
  })

  it("lose no commit of a participant that is removed while it is in doubt", () => {
    let votes = 0
    return inMemory(
      Effect.fn(function*(storeOf) {
        expect(yield* deployed(storeOf, 2, ["a"], () => void votes++)).toEqual(["committed", "p1 a"])
        votes = 0
        expect(yield* Effect.isFailure(deployed(storeOf, 1, ["b"]))).toBe(acknowledgements)
        expect(yield* deployed(storeOf, 2, ["a"])).toEqual(["committed", "p2 a"])
      }),
      (_, to) => Number(!(votes === 2 && to === "p2")),
    )
  })
})

it("accepts another participant without a payload once the coordinator has ended its commits", () =>
  inMemory(Effect.fn(function*(storeOf) {
    const started = Effect.fn(function*(participants: number) {
      const system = twoPhaseCommit({ ...common, participants })
      const inputs = { vote: () => Effect.succeed({ yes: true }) }
      for (const name of names("p", participants)) yield* serve(system, { ...optionsOf(storeOf, name), inputs })
      const coordinator = yield* serve(system, optionsOf(storeOf, "coordinator"))
      yield* Effect.all([coordinator.begin("a"), Effect.sleep(200)])
      return coordinator
    })
    yield* Effect.scoped(started(1))
    expect((yield* Effect.flip(Effect.scoped(started(2)))).message).toContain(
      "call end at the coordinator for each commit",
    )
    yield* Effect.scoped(Effect.flatMap(started(1), ({ end }) => end("a")))
    const coordinator = yield* started(2)
    yield* Effect.all([coordinator.begin("b"), coordinator.until(({ committed }) => committed, "b")])
    expect(yield* coordinator.state("a")).toBeUndefined()
  })))
