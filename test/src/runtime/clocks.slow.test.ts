import { Clock, Duration, Effect } from "effect"
import { TestClock } from "effect/testing"
import { describe, expect, it } from "vitest"
import { judgeTrace } from "../../../model-check/testing/trace-assertion.ts"
import { appendLog } from "../../../src/history/objects/log.ts"
import { unordered } from "../../../src/index.ts"
import { pessimisticLock } from "../../../src/lock/index.ts"
import type { RunnableSystem } from "../../../src/runtime/index.ts"
import { callsWithDeadline, idempotencyKey } from "../../../src/service/index.ts"
import { models } from "../../support/replay.ts"
import { seededRandom } from "../balance/seeded-random.ts"
import { pass, running, simulated } from "./simulated.ts"

/** Maps the true time to a clock's reading, in milliseconds. */
type ClockReading = (milliseconds: number) => number

/** A day in 2026, since a real clock never reads 0. */
const TODAY = 1.79e12

/** Runs a program with a skewed clock, whose timers fire `late` milliseconds late. */
const withClock = <A, E, R>(
  reading: ClockReading,
  late: number,
  program: Effect.Effect<A, E, R>,
): Effect.Effect<A, E, R> =>
  Effect.gen(function*() {
    const clock = yield* Clock.Clock
    const speed = (reading(TODAY + 1_000) - reading(TODAY)) / 1_000
    const other: Clock.Clock = Object.assign(Object.create(clock), {
      currentTimeMillisUnsafe: () => reading(clock.currentTimeMillisUnsafe()),
      sleep: (duration: Duration.Duration) => clock.sleep(Duration.millis(Duration.toMillis(duration) / speed + late)),
    })
    return yield* Effect.provideService(program, Clock.Clock, other)
  })

const charge = { key: "order 7", request: { _tag: "Append", value: "charge Ann" } }
/** A key is forgotten 30 ticks after its request is done, by the clock of the service. */
const payments = (life = 30) =>
  idempotencyKey({
    object: appendLog(),
    requests: [charge, { ...charge, key: "order 8" }],
    backOff: { min: 10, max: 20 },
    life,
    allowEarlyExpiry: true,
    network: unordered({ loss: "unbounded", duplication: "unbounded" }),
    clock: { horizon: 5, rate: { min: 9, max: 10 }, late: 1 },
    faults: { crashRecovery: "unbounded" },
  })

/** The traces of half a minute of payments, in which each process has its own clock. */
const paid = (
  seed: number,
  clocks: { readonly [name: string]: ClockReading } = {},
  late = 0,
  system: RunnableSystem = payments(),
) => {
  const random = seededRandom(seed)
  const names = ["service", "c1", "c2"]
  return simulated(Effect.gen(function*() {
    yield* TestClock.setTime(TODAY)
    const { run } = running(system, () => [0, 1, 1, 2][Math.floor(random() * 4)])
    const startNode = (name: string) =>
      Effect.tap(
        withClock(clocks[name] ?? ((now) => now), late, run(name, {}, { milliseconds: 100 })),
        (node) => node.begin(),
      )
    const nodes = new Map<string, Effect.Success<ReturnType<typeof startNode>>>()
    for (const name of names) {
      nodes.set(name, yield* startNode(name))
      yield* pass(3)
    }
    for (let moment = 0; moment < 60; moment++) {
      yield* pass(1 + Math.floor(random() * 8))
      const name = names[Math.floor(random() * 30)]
      if (name === undefined) continue
      yield* nodes.get(name)?.crash ?? Effect.void
      nodes.set(name, yield* startNode(name))
    }
    return yield* Effect.forEach([...nodes.values()], ({ trace }) => trace())
  }))
}

describe("processes with clocks", () => {
  it("conform to their model despite loss, duplication, crashes and staggered starts", async () => {
    for (let seed = 1; seed <= models(5); seed++) {
      expect(judgeTrace(payments().model(), await paid(seed))).toMatchObject({ verdict: { verdict: "consistent" } })
    }
  })

  it.each<readonly [what: string, verdict: string, because: string, service: ClockReading]>([
    ["runs faster by a tenth", "consistent", "", (now) => TODAY + (now - TODAY) * 1.1],
    ["shows another day", "consistent", "", (now) => now - 1e9],
    ["runs twice as fast", "inconsistent", "a clock advances by 9 to 10 ticks", (now) => TODAY + (now - TODAY) * 2],
    [
      "goes back",
      "inconsistent",
      "a clock advances by 9 to 10 ticks",
      (now) => now > TODAY + 9_000 ? now - 5_000 : now,
    ],
  ])(
    "are validated against the drift bound if the service's clock %s",
    async (_, verdict, because, service) => {
      const result = judgeTrace(payments().model(), await paid(1, { service }))
      expect(result).toMatchObject({ verdict: { verdict } })
      expect(result.message).toContain(because)
    },
  )

  it("fail trace validation if a timer fires too late", async () => {
    const { message, verdict } = judgeTrace(payments().model(), await paid(1, {}, 2_000))
    expect(verdict.verdict).toBe("inconsistent")
    expect(message).toContain("the timer work of service is too late: it was due at 17900000003")
  })

  it("fail trace validation if the service expires a key too soon", async () => {
    const { message, verdict } = judgeTrace(payments().model(), await paid(1, {}, 0, payments(1)))
    expect(verdict.verdict).toBe("inconsistent")
    expect(message).toContain("until")
  })

  it("fail trace validation if a lease ends too soon, although no handler reads a clock", async () => {
    const lock = (lease: number) =>
      pessimisticLock({
        clients: 2,
        lease: { term: 10, lease, mayOverlap: true },
        requests: "unbounded",
        extensions: 0,
        network: unordered({ loss: "unbounded" }),
        clock: {},
      })
    const locked = (lease: number) =>
      simulated(Effect.gen(function*() {
        yield* TestClock.setTime(TODAY)
        const { run } = running(lock(lease))
        const release = () => Effect.as(Effect.sleep(3_000), {})
        const startNode = (name: string) =>
          Effect.tap(
            run(name, name === "server" ? {} : { inputs: { release } }, { milliseconds: 100 }),
            (node) => node.begin(),
          )
        const nodes = yield* Effect.forEach(["server", "c1", "c2"], startNode)
        for (const client of nodes.slice(1)) {
          yield* Effect.forkChild(Effect.forever(Effect.andThen(client.choose("acquire"), Effect.sleep(370))))
        }
        yield* pass(50)
        return yield* Effect.forEach(nodes, ({ trace }) => trace())
      }))
    const model = lock(11).model()
    const right = await locked(11)
    expect(judgeTrace(model, right)).toMatchObject({ verdict: { verdict: "consistent" } })
    // Alternatively, ticks can be treated as unlogged steps, so that time need not be measured.
    const timeless = { unlogged: 12, unloggedActions: ["tick"] }
    expect(judgeTrace(model, right, timeless)).toMatchObject({ verdict: { verdict: "consistent" } })
    const { message, verdict } = judgeTrace(model, await locked(5))
    expect(verdict.verdict).toBe("inconsistent")
    expect(message).toContain("timeout(timer: Timer{process: server, timer: expire}) is not enabled")
  })

  it("fail trace validation if a message exceeds the maximum delay", async () => {
    const calls = callsWithDeadline({
      timeouts: [80, 40],
      network: unordered({ delay: { min: 0, max: 1 } }),
      horizon: 5,
    })
    const called = (before: number) =>
      simulated(Effect.gen(function*() {
        yield* TestClock.setTime(TODAY)
        let isPartitioned = false
        const { run } = running(calls, () => isPartitioned ? 0 : 1)
        const work = () => Effect.as(Effect.sleep(700), { caller: "c1" })
        const startNode = (name: string) =>
          Effect.tap(
            run(name, name === "c1" ? {} : { inputs: { work } }, { milliseconds: 100 }),
            (node) => node.begin(),
          )
        const nodes = yield* Effect.forEach(["s2", "s1", "c1"], startNode)
        isPartitioned = before > 0
        yield* nodes[2]?.choose("call") ?? Effect.void
        yield* pass(before)
        isPartitioned = false
        yield* pass(40)
        return yield* Effect.forEach(nodes, ({ trace }) => trace())
      }))
    expect(judgeTrace(calls.model(), await called(0))).toMatchObject({ verdict: { verdict: "consistent" } })
    const late = judgeTrace(calls.model(), await called(5))
    expect(late).toMatchObject({ verdict: { verdict: "inconsistent" } })
    expect(late.message).toContain("a message to s1 exceeded the maximum delay")
  })
})
