/**
 * `fixtures/raft-0.3.0.json` has the stores that release 0.3.0 (commit c0716b2e) wrote for `definition`, with traces. s1
 * was elected, wrote 1, took a snapshot, added s2 and wrote 2. Never regenerate it.
 */
import { Effect, Layer } from "effect"
import { TestClock } from "effect/testing"
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { basicRaft } from "../../../model-check/suites/replication/raft-cluster/service.ts"
import { judgeTrace } from "../../../model-check/testing/trace-assertion.ts"
import { Write } from "../../../src/history/sequential-object.ts"
import { register, sampled, unordered } from "../../../src/index.ts"
import { raftCluster, type ServiceRequests } from "../../../src/replication/index.ts"
import {
  environment,
  inMemoryNetwork,
  inMemoryStore,
  type ProcessNode,
  recordedTrace,
  start,
  Transport,
} from "../../../src/runtime/index.ts"
import { capturedLog } from "../runtime/logged.ts"
import { running, simulated } from "../runtime/simulated.ts"

const write = (value: string | number) => ({ _tag: "Write", value }) as const
const READ = { _tag: "Read" } as const

const definition = {
  object: register(0),
  servers: ["s1", "s2"],
  members: ["s1"],
  changes: 1,
  clients: [{ operations: [write(1), write(2), READ], requests: "unbounded" }],
  seeking: {},
  takesSnapshots: true,
  network: unordered({ loss: "unbounded", duplication: "unbounded" }),
  faults: { crashRecovery: "unbounded" },
} as const

const released = (): ReadonlyArray<readonly [string, Map<string, string>]> =>
  Object.entries<{ readonly [key: string]: string }>(
    JSON.parse(readFileSync(new URL("fixtures/raft-0.3.0.json", import.meta.url), "utf8")),
  ).map(([name, store]) => [name, new Map(Object.entries(store))])

const timesOf = (name: string) => name === "c1" ? 30 : { election: name === "s1" ? 50 : 80, heartbeat: 10, lease: 100 }

const request = (client: Pick<ProcessNode, "request">, operation: unknown) =>
  Effect.raceFirst(client.request("ask", { operation }), Effect.forever(TestClock.adjust(5)))

it("a Raft cluster continues from the logs of release 0.3.0", async () => {
  const { kept, run } = running(raftCluster(definition))
  for (const [name, store] of released()) kept.set(name, store)
  await simulated(Effect.gen(function*() {
    const [s1, , c1] = yield* Effect.forEach(kept.keys(), (name) => run(name, {}, { milliseconds: timesOf(name) }))
    expect(yield* s1.state()).toMatchObject({
      currentTerm: 1,
      snapshot: { lastIncludedIndex: 2, sessions: { object: 1 } },
      log: [{ members: ["s1", "s2"] }, { request: { sequence: 2 } }],
    })
    expect(yield* request(c1, READ)).toEqual({ _tag: "ReadOk", value: 2 })
    yield* request(c1, write(1))
    expect(yield* request(c1, READ)).toEqual({ _tag: "ReadOk", value: 1 })
  }))
})

it("traces of release 0.3.0 are valid for Raft without the extensions", () => {
  const traces = released().map(([, store]) => Effect.runSync(Effect.provide(recordedTrace(), inMemoryStore(store))))
  const model = raftCluster({ ...definition, ...basicRaft, seeking: { hints: false } }).model()
  expect(traces.flat().length).toBeGreaterThan(10)
  expect(judgeTrace(model, traces)).toMatchObject({ verdict: { verdict: "consistent" } })
})

it("an oversized request is rejected immediately, and the largest accepted one can be replicated", async () => {
  const log = capturedLog()
  const messageBytes = 8_192
  const operations = sampled(Write, [write("")]) as ServiceRequests["operations"]
  const cluster = raftCluster({
    ...definition,
    members: ["s1", "s2"],
    clients: [{ operations, requests: "unbounded" }],
  })
  await simulated(Effect.scoped(Effect.gen(function*() {
    const { listen, send } = yield* Effect.provide(Transport, inMemoryNetwork())
    const limited = Layer.succeed(Transport)({
      listen,
      messageBytes,
      send: (from, to, text) => Buffer.byteLength(text) > messageBytes ? Effect.void : send(from, to, text),
    })
    const [, , client] = yield* Effect.forEach(
      ["s1", "s2", "c1"],
      (name) =>
        start(cluster, { name, milliseconds: timesOf(name), trace: false }).pipe(
          Effect.tap(({ begin }) => begin()),
          Effect.provide(Layer.mergeAll(limited, inMemoryStore(), environment({}))),
        ),
    )
    const { message } = yield* Effect.flip(client.request("ask", { operation: write("x".repeat(9_000)) }))
    const [, bytes, limit] =
      /^c1 rejects the input ask: its message Request to s1 has (\d+) bytes, and the limit is (\d+); send less, or raise messageBytes on all processes$/
        .exec(message)!
    const largest = 9_000 - (Number(bytes) - Number(limit))
    expect(yield* request(client, write("x".repeat(largest)))).toEqual({ _tag: "WriteOk" })
  })))
  expect(log.map((line) => /WARN .* (s\d) sends batches of up to \d+ bytes/.exec(line)?.[1])).toEqual(["s1", "s2"])
})
