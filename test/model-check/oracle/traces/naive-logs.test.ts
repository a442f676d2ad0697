/** Logs as other people's systems write them: every message is a `deliver`, even if it is ignored or a duplicate. */
import { Schema, Struct } from "effect"
import * as fc from "fast-check"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { Random } from "../../../../model-check/engine/walk/random.ts"
import { appendLog } from "../../../../model-check/oracle/index.ts"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import type { TraceEvent } from "../../../../model-check/oracle/traces/trace-event.ts"
import { explainTrace } from "../../../../model-check/oracle/traces/trace-explanation.ts"
import { TraceSearch } from "../../../../model-check/oracle/traces/trace-search.ts"
import { twoPhaseCommit } from "../../../../src/commit/index.ts"
import { majority, singleDecreePaxos } from "../../../../src/consensus/index.ts"
import { fifo, loggedAction, machine, named, names, system, unordered } from "../../../../src/index.ts"
import { optimisticLock, pessimisticLock } from "../../../../src/lock/index.ts"
import { failover, redundantWorkers } from "../../../../src/replication/index.ts"
import * as service from "../../../../src/service/index.ts"
import type { Processes, SystemDefinition } from "../../../../src/system/blueprint.ts"
import { naiveProcess } from "../../../support/naive-process.ts"
import { reaching } from "../../../support/reaching.ts"
import { all } from "../../../support/replay.ts"
import { slowRows } from "../../../support/slow.ts"

/** A random run, as pairs of a process and its event. Time stands still, and no process is suspected. */
const drive = (
  { clock, detector, network, processes }: SystemDefinition<Processes, any, any, any, any>,
  random: Random,
  seen: { ignored: number; duplicate: number },
) => {
  const log: Array<readonly [string, TraceEvent]> = []
  const inFlight: Array<{ from: string; to: string; message: any; id: string }> = []
  const delivered = new Set<string>()
  let copies = network.duplication === "unbounded" ? 4 : network.duplication
  const nodes = processes.map(({ name, process }) => {
    const respond = naiveProcess(name, process, false)
    const node = {
      name,
      inputs: Object.entries(process.inputs),
      timers: [] as Array<string>,
      step: (event: any, receives: Array<string> = []) => {
        const { reaction, sends, timers } = respond({ event, now: 0 })
        if (reaction === "Deferred" || (reaction === "Ignored" && event._tag === "Input")) return reaction
        if (clock === undefined && detector === undefined) node.timers = Object.keys(timers)
        const sent = sends.map((send, at) => ({ ...send, from: name, id: `${log.length}.${at}` }))
        inFlight.push(...sent)
        const action = event._tag !== "Start"
          ? loggedAction(network, name, event, event.from)
          : clock && loggedAction(network, name, { _tag: "Begin" })
        log.push([name, { ...action, sends: sent.map(({ id }) => id), receives, ...clock && { ticks: 0 } }])
        return reaction
      },
    }
    node.step({ _tag: "Start" })
    return node
  })
  for (let turn = 0; turn < 60; turn++) {
    const { inputs, name, step, timers } = random.oneOf(nodes)
    const inbox = inFlight.filter(({ to }) => to === name)
    if (inbox.length > 0 && random.chance(0.8)) {
      const drawn = random.oneOf(inbox)
      const next = network.order === "unordered" ? drawn : inbox.find(({ from }) => from === drawn.from)!
      const reaction = step({ _tag: "Message", from: next.from, message: next.message }, [next.id])
      if (reaction === "Deferred") continue
      seen.ignored += Number(reaction === "Ignored")
      seen.duplicate += Number(delivered.has(next.id))
      delivered.add(next.id)
      if (!random.chance(0.3) || copies-- <= 0) inFlight.splice(inFlight.indexOf(next), 1)
    } else if (timers.length > 0 && random.chance(0.2)) step({ _tag: "Timer", timer: random.oneOf(timers) })
    else if (inputs.length > 0) {
      const [input, { parameters }] = random.oneOf(inputs)
      const args = Object.entries(parameters).map(([name, values]) => [name, random.oneOf(values as Array<unknown>)])
      step({ _tag: "Input", input, args: Object.fromEntries(args) })
    }
  }
  return log
}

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
  (name) => {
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
      fc.assert(property, reaching(3, cases, () => seen))
    }
  },
)

describe("a long log", () => {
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

  it("without duplicates needs little memory, and is not blamed for a copy of a discarded delivery", () => {
    const [oracle, log] = [new Oracle(model, { bytes: 2 ** 21 }), times(2_000, beat, deliver)]
    expect(oracle.judge(log).verdict).toBe("consistent")
    oracle.begin()
    expect(oracle.recordAll(log).verdict).toBe("consistent")
    expect(oracle.record(deliver)).toMatchObject({ verdict: "unknown", reached: "memory" })
  })

  it("restarts its search only at the first duplicate", () => {
    const [oracle, searches] = [new Oracle(model), vi.spyOn(TraceSearch.prototype, "judge")]
    onTestFinished(() => searches.mockRestore())
    for (const event of times(30, beat, deliver, deliver)) expect(oracle.record(event).verdict).toBe("consistent")
    expect(searches).toHaveBeenCalledOnce()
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
