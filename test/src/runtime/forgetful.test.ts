import { Effect, Fiber } from "effect"
import { describe, expect, it } from "vitest"
import { judgeTrace } from "../../../model-check/testing/trace-assertion.ts"
import { forgetfulPresumedAbort } from "../../../src/commit/index.ts"
import { unordered } from "../../../src/index.ts"
import { models } from "../../support/replay.ts"
import { slow } from "../../support/slow.ts"
import { seededRandom } from "../balance/seeded-random.ts"
import { collectedLog } from "./logged.ts"
import { pass, running, simulated, type StoreContents, until } from "./simulated.ts"

const commit = forgetfulPresumedAbort({
  participants: 2,
  maxDecisionRequests: "unbounded",
  maxAnnouncements: "unbounded",
  network: unordered({ loss: "unbounded", duplication: "unbounded" }),
  faults: { crashRecovery: "unbounded" },
})
const all = ["p1", "p2", "coordinator"]
const forget = () => ({})
const yes = { inputs: { forget, vote: () => ({ vote: "yes" }) } }
/** The keys of all stores that belong to an instance. */
const leftOver = (kept: ReadonlyMap<string, StoreContents>) =>
  [...kept.values()].flatMap((store) => [...store.keys()].filter((key) => /^(state|ended|trace)\//.test(key)))

describe("forgetful processes", () => {
  slow("agree, conform to their model and leave no state, despite loss, duplication and crashes", async () => {
    const outcomes = new Set<boolean>()
    for (let seed = 1; seed <= models(4) || (outcomes.size < 2 && seed <= 20); seed++) {
      const random = seededRandom(seed)
      const transactions = ["t1", "t2", "t3"]
      const applied = new Map(transactions.map((id) => [id, new Map<string, Set<boolean>>()]))
      const { kept, run } = running(commit, () => [0, 1, 1, 1, 1, 2][Math.floor(random() * 6)])
      const traces = await simulated(Effect.gen(function*() {
        const nodes = new Map<string, Effect.Success<ReturnType<typeof run>>>()
        const restart = Effect.fnUntraced(function*(name: string) {
          yield* nodes.get(name)?.crash ?? Effect.void
          // It takes a while, so that crashes hit it too.
          const forget = (id: string, { commitRecord }: any) =>
            Effect.map(Effect.sleep(150), () => {
              applied.get(id)?.set(name, new Set(applied.get(id)?.get(name)).add(Boolean(commitRecord)))
              return {}
            })
          const inputs = name === "coordinator" ? { forget } : { ...yes.inputs, forget }
          nodes.set(name, yield* run(name, { inputs }))
        })
        yield* Effect.forEach(all, restart)
        for (let moment = 0; moment < 20; moment++) {
          const id = transactions[moment / 4]
          if (id !== undefined) yield* Effect.forEach(nodes.values(), ({ begin }) => begin(id))
          if (random() < 0.3) yield* restart(all[Math.floor(random() * all.length)])
          yield* pass()
        }
        while (leftOver(kept).some((key) => key.startsWith("state/"))) yield* pass(5)
        return yield* Effect.forEach(
          transactions,
          (id) => Effect.forEach([...nodes.values()], ({ end, trace }) => Effect.tap(trace(id), () => end(id))),
        )
      }))
      for (const trace of traces) {
        expect(judgeTrace(commit.model(), trace)).toMatchObject({ verdict: { verdict: "consistent" } })
      }
      for (const ofOne of applied.values()) {
        const decisions = new Set([...ofOne.values()].flatMap((values) => [...values]))
        expect([ofOne.size, decisions.size]).toEqual([3, 1])
        outcomes.add(decisions.has(true))
      }
      expect(leftOver(kept)).toEqual([])
    }
    expect(outcomes).toEqual(new Set([true, false]))
  })

  it("apply the instance limit only to concurrent transactions", async () => {
    const { kept, run } = running(commit)
    await simulated(Effect.gen(function*() {
      const options = { instances: 1, trace: false }
      const participants = [yield* run("p1", yes, options), yield* run("p2", yes, options)]
      const coordinator = yield* run("coordinator", { inputs: { forget } }, options)
      for (const id of ["t1", "t2", "t3"]) {
        for (const { begin } of participants) yield* begin(id)
        expect((yield* Effect.flip(participants[0].begin("more"))).message).toContain("p1 has 1 open instances")
        expect(yield* coordinator.request("open", {}, id)).toBe("committed")
        yield* until(Effect.sync(() => leftOver(kept).length === 0))
        expect(yield* coordinator.state(id)).toBeUndefined()
      }
    }))
  })

  it("respond to a message for an unopened instance without storing it", async () => {
    const { kept, run } = running(commit)
    await simulated(Effect.gen(function*() {
      yield* run("p1", yes, { trace: false })
      const coordinator = yield* run("coordinator", { inputs: { forget } })
      expect(yield* coordinator.request("open", {}, "t1")).toBe("aborted")
    }))
    expect([...kept.get("p1")!.keys()]).toEqual(["node", "identity", "stamp/coordinator"])
  })

  it("forget only after the application has voted and has applied the outcome", async () => {
    const calls: Array<string> = []
    const vote = () => Effect.map(Effect.sleep(2_000), () => (calls.push("voted"), { vote: "yes" }))
    const failingOnce = () => {
      if (calls.push("forget") === 2) throw new Error("the database is down")
      return {}
    }
    await simulated(Effect.provide(
      Effect.gen(function*() {
        const { run } = running(commit)
        const p1 = yield* run("p1", { inputs: { vote, forget: failingOnce } })
        const coordinator = yield* run("coordinator", { inputs: { forget } })
        yield* p1.begin("t1")
        yield* coordinator.begin("t1")
        yield* pass(10)
        expect([yield* p1.state("t1"), calls]).toMatchObject([{ abortRecord: true }, []])
        yield* pass(10)
        yield* until(Effect.map(p1.state("t1"), (state) => state === undefined))
      }),
      collectedLog().layer,
    ))
    expect(calls).toEqual(["voted", "forget", "forget"])
  })

  it("leave no request waiting, and do not start without forget", async () => {
    await simulated(Effect.gen(function*() {
      const { run } = running(commit)
      expect((yield* Effect.flip(run("p2"))).message).toContain("p2 is forgetful; give it inputs.forget")
      const p1 = yield* run("p1", yes)
      const pending = yield* Effect.forkChild(Effect.flip(p1.request("open", {}, "t1")))
      yield* pass(10)
      expect(yield* Fiber.join(pending)).toMatchObject({ _tag: "InputIgnored" })
      expect(yield* Effect.flip(p1.begin("\ud83d"))).toMatchObject({ _tag: "InvalidDefinition" })
    }))
  })
})
