import { Clock, Duration, Effect, Layer } from "effect"
import { describe, expect, it } from "vitest"
import { majority, multiPaxosServer } from "../../../src/consensus/index.ts"
import { composedProcess, named, register, unordered } from "../../../src/index.ts"
import { raftCluster } from "../../../src/replication/index.ts"
import {
  environment,
  inMemoryStore,
  type NodeOptions,
  type RunnableSystem,
  start,
  tcpTransport,
} from "../../../src/runtime/index.ts"
import type { AnyProcess } from "../../../src/system/process/process.ts"
import { freePorts } from "./free-ports.ts"
import { collectedLog } from "./logged.ts"
import { pass, running, simulated, until } from "./simulated.ts"

const READ = { _tag: "Read" }
const network = unordered({ loss: "unbounded", duplication: "unbounded" })
const raft = (lease: number, more: Partial<Parameters<typeof raftCluster>[0]> = {}) =>
  raftCluster({
    object: register(0),
    servers: ["s1", "s2"],
    clients: [{ operations: [READ], requests: "unbounded" }],
    seeking: {},
    reads: { isRead: () => true, lease },
    network,
    ...more,
  })
const alone = (process: AnyProcess) => ({ definition: { name: "alone", processes: [named("s1", process)], network } })
const timers = { election: [400, 800], heartbeat: 75, lease: 300 } as const

/** Starts `s1`, `s2` and so on over TCP, with these durations. Returns the warnings. */
const started = async (system: RunnableSystem, ...durations: ReadonlyArray<Required<NodeOptions>["milliseconds"]>) => {
  const { layer, lines } = collectedLog()
  const ports = await freePorts(durations.length)
  const peers = Object.fromEntries(ports.map((port, at) => [`s${at + 1}`, `127.0.0.1:${port}`]))
  const all = Effect.forEach(
    durations,
    (milliseconds, at) => Effect.provide(start(system, { name: `s${at + 1}`, milliseconds }), inMemoryStore()),
  )
  const services = Layer.mergeAll(tcpTransport({ system: "timing", peers }), environment({}), layer)
  await Effect.runPromise(Effect.provide(Effect.scoped(all), services))
  return lines
}

describe("a lease that may outlast an election timeout", () => {
  const unsafe = { ...timers, lease: [100, 400] } as const

  it("is rejected", () =>
    expect(started(raft(1), unsafe)).rejects.toThrow(
      "the timer lease of s1 may take 400 ms and the timer election of s1 only 400 ms, so a deposed leader may serve " +
        "stale reads; make lease shorter than election in the option milliseconds",
    ))

  it("is accepted without lease reads, or with allowUnsafeTiming", async () => {
    expect([await started(raft(0), unsafe), await started(raft(1, { allowUnsafeTiming: true }), unsafe)]).toEqual([
      [],
      [],
    ])
  })

  it("is rejected in a role of a composed process", () =>
    expect(started(alone(composedProcess({ store: raft(1).definition.processes[0].process })), 500)).rejects
      .toThrow("make store.lease shorter than store.election"))

  it("is rejected if the timeout is a peer's, whichever starts first", async () => {
    const hasty = { ...timers, election: 200, lease: 100 }
    await expect(started(raft(1), timers, hasty)).rejects.toThrow("s1 may take 300 ms and the timer election of s2")
    await expect(started(raft(1), hasty, timers)).rejects.toThrow("s2 may take 300 ms and the timer election of s1")
    expect(await started(raft(1), timers, { ...hasty, election: 301 })).toEqual([])
  })
})

it.each([
  ["Raft", raft(0)],
  ["Multi-Paxos", alone(multiPaxosServer({ self: "s1", quorums: majority(["s1"]), object: register(0) }))],
])("%s warns of heartbeats that are no faster than elections", async (_, system) => {
  expect(await started(system, 500)).toEqual([expect.stringContaining("make heartbeat shorter than election")])
})

it("rejects ticks that differ by more than the clock's drift", async () => {
  const clocked = raft(1, { clock: { rate: { min: 9, max: 10 } }, timing: { heartbeat: 10, election: 100 } })
  expect(await started(clocked, 100, 90)).toEqual([])
  await expect(started(clocked, 100, 89)).rejects.toThrow("a tick takes 89 ms at s2 and 100 ms at s1")
})

it("serves no read from an expired lease whose timer is late", () =>
  simulated(Effect.gen(function*() {
    const clock = yield* Clock.Clock
    let isPaused = false
    const pausing: Clock.Clock = Object.assign(Object.create(clock), {
      sleep: (time: Duration.Duration) =>
        Effect.flatMap(clock.sleep(time), () => isPaused ? Effect.never : Effect.void),
    })
    const { run } = running(raft(1))
    const s1 = yield* Effect.provideService(
      run("s1", {}, { milliseconds: { ...timers, election: 600 } }),
      Clock.Clock,
      pausing,
    )
    const s2 = yield* run("s2", {}, { milliseconds: { ...timers, election: 500 } })
    let reads = 0
    const c1 = yield* run("c1", { reply: () => reads++ })
    for (const node of [s1, s2, c1]) yield* node.begin()
    yield* pass(6)
    yield* until(Effect.map(s1.state(), (state) => state.commitIndex > 0))
    yield* c1.request("ask", { operation: READ })
    yield* s2.crash
    isPaused = true
    // Only the lease can answer now.
    yield* c1.request("ask", { operation: READ })
    yield* pass(3)
    yield* c1.choose("ask", { operation: READ })
    yield* Effect.replicateEffect(Effect.yieldNow, 50)
    expect([reads, (yield* s1.state()).role.lease]).toEqual([0, "asked"])
  })))
