/** Logs as other people's systems write them: every message is a `deliver`, even if it is ignored or a duplicate. */
import { Schema, Struct } from "effect"
import * as fc from "fast-check"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { CompiledModel } from "../../../../model-check/engine/step/compiled-model.ts"
import { Random } from "../../../../model-check/engine/walk/random.ts"
import { appendLog } from "../../../../model-check/oracle/index.ts"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import type { TraceEvent } from "../../../../model-check/oracle/traces/trace-event.ts"
import { explainTrace } from "../../../../model-check/oracle/traces/trace-explanation.ts"
import { twoPhaseCommit } from "../../../../src/commit/index.ts"
import { majority, singleDecreePaxos } from "../../../../src/consensus/index.ts"
import { fifo, machine, named, names, system, unordered } from "../../../../src/index.ts"
import { optimisticLock, pessimisticLock } from "../../../../src/lock/index.ts"
import { failover, redundantWorkers } from "../../../../src/replication/index.ts"
import * as service from "../../../../src/service/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { all } from "../../../support/replay.ts"
import { slowGroup, slowRows } from "../../../support/slow.ts"
import { drive } from "./naive-run.ts"

const request = { _tag: "Append", value: 1 }
const object = appendLog()
const take = { name: "take", service: "stock", does: (left: number) => left - 1, undoes: (left: number) => left + 1 }
const calls = { callers: 2, calls: 2, outages: 1 }
const commit = (network: any) => twoPhaseCommit({ participants: 2, maxDecisionRequests: 1, network })
const SYSTEMS: Record<string, (network: any) => any> = {
  Paxos: (network) =>
    singleDecreePaxos({ proposals: [{ value: "x", rounds: 2 }], quorums: majority(names("a", 3)), network }),
  "two-phase commit": commit,
  "optimistic lock": (network) => optimisticLock({ updates: [1, 2], maxAttempts: 2, network }),
  "pessimistic lock": (network) =>
    pessimisticLock({ clients: 2, lease: { term: 2, lease: 4 }, requests: 2, extensions: 1, network, clock: {} }),
  "redundant workers": (network) => redundantWorkers({ workers: 2, keyOf: "task", attempts: 2, network }),
  failover: (network) =>
    failover({
      object,
      servers: ["s1", "s2"],
      clients: [{ operations: [request], requests: 2 }],
      promotions: 1,
      network,
      detector: "perfect",
    }),
  "idempotency key": (network) =>
    service.idempotencyKey({ object, requests: [{ key: "k", request }], attempts: 3, network }),
  outbox: (network) => service.transactionalOutbox({ orders: ["tea"], eventOf: () => request, object, network }),
  saga: (network) => service.saga({ sagas: { order: [take] }, services: { stock: 1 }, deadline: 2, network }),
  "circuit breaker": (network) => service.callsThroughBreaker({ ...calls, network }),
  "retry budget": (network) => service.retriesInChain({ ...calls, services: 1, attempts: 2, network }),
  deadline: (network) =>
    service.callsWithDeadline({ timeouts: [8, 4], network: { ...network, delay: { min: 0, max: 1 } }, horizon: 9 }),
}
const NETWORKS = [
  fifo({ duplication: 2 }),
  fifo({ duplication: "unbounded" }),
  unordered({ duplication: "unbounded" }),
  unordered({ duplication: 3 }),
]

it.each(["Paxos", ...slowRows(Object.keys(SYSTEMS).slice(1, all ? undefined : 4))])(
  "accepts the naive logs of %s",
  async (name) => {
    const networks = name === "Paxos" ? [...NETWORKS, unordered({ ignored: "kept" })] : NETWORKS
    for (const network of networks.filter(({ order }) => name !== "failover" || order === "fifo")) {
      const { definition, model } = SYSTEMS[name](network)
      const oracle = new Oracle(model())
      const seen = { ignored: 0, duplicate: 0 }
      const property = fc.property(fc.noShrink(fc.nat()), (seed) => {
        const log = drive(definition, new Random(seed), seen)
        const events = log.flatMap(([, event]) => event.action ? [Struct.omit(event, ["sends", "receives"])] : [])
        expect(oracle.judge(events).verdict).toBe("consistent")
        oracle.begin()
        for (const event of events) expect(oracle.record(event).verdict).toBe("consistent")
        const logs = Map.groupBy(log, ([name]) => name).values().map((own) => own.map(([, event]) => event))
        expect(oracle.judge(...logs).verdict).toBe("consistent")
      })
      // The outbox ignores nothing.
      const cases = { ...network.duplication !== 0 && { duplicate: 1 }, ...name !== "outbox" && { ignored: 1 } }
      await fc.assert(property, reaching(3, cases, () => seen))
    }
  },
)

slowGroup("a long log", () => {
  const { next, process, send, setTimer } = machine({ messages: Schema.TaggedUnion({ Beat: {} }), timers: ["beat"] })
  const heart = process({
    initial: {},
    start: () => next({}, setTimer("beat", 1)),
    timers: { beat: () => next({}, send("p", { _tag: "Beat" }), setTimer("beat", 1)) },
    receive: { Beat: () => next({}) },
  })
  const model = system({ name: "heart", processes: [named("p", heart)], network: fifo({ duplication: "unbounded" }) })
    .model()
  const beat = { action: "timeout" }
  const deliver = { action: "deliver", parameters: { channel: { from: "p", to: "p" } } }
  const times = (length: number, ...events: Array<TraceEvent>) => Array.from({ length }, () => events).flat()

  it("needs little memory, and has its duplicates recognised in a sliding window", () => {
    const [oracle, log] = [new Oracle(model, { bytes: 2 ** 21 }), times(2_000, beat, deliver)]
    expect(oracle.judge(log).verdict).toBe("consistent")
    oracle.begin()
    expect(oracle.recordAll(log).verdict).toBe("consistent")
    expect(oracle.record(deliver)).toMatchObject({ verdict: "consistent", window: 512 })
  })

  it("repeats only a few steps for each duplicate", () => {
    const [oracle, steps] = [new Oracle(model), vi.spyOn(CompiledModel.prototype, "enabled")]
    onTestFinished(() => steps.mockRestore())
    const log = times(100, beat, deliver, deliver)
    for (const event of log) expect(oracle.record(event).verdict).toBe("consistent")
    expect(steps.mock.calls.length).toBeLessThan(5 * log.length)
  })
})

describe("a wrong log", () => {
  const deliver = (_tag: string, to = "p1") => ({
    action: "deliver",
    parameters: { envelope: { to, message: { _tag } } },
  })

  it("is rejected at the first copy beyond the budget, whole or event by event", () => {
    const oracle = new Oracle(commit(unordered({ duplication: 2 })).model())
    const log = ["p1", "p2", "p1", "p2", "p1", "p2"].map((to) => deliver("Prepare", to))
    expect(log.map((event) => oracle.record(event).verdict).lastIndexOf("consistent")).toBe(3)
    expect(oracle.judge(log)).toMatchObject({ verdict: "inconsistent", explained: 4 })
  })

  it.each([1, "unbounded"] as const)(
    "is rejected at a message that was never sent, with duplication %s",
    (duplication) => {
      const model = commit(unordered({ duplication })).model()
      const verdict = new Oracle(model).judge([deliver("Prepare"), deliver("Prepare"), deliver("Commit")])
      expect(verdict).toMatchObject({ verdict: "inconsistent", explained: 2 })
      expect(explainTrace(model, verdict)).toContain("Commit")
    },
  )
})
