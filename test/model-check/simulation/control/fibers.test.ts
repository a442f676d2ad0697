import { Clock, Deferred, Effect, Fiber, Layer, ManagedRuntime, Queue, Ref, Semaphore } from "effect"
import assert from "node:assert"
import { expect, it } from "vitest"
import { type Scenario, simulate, simulationLayer } from "../../../../model-check/simulation/index.ts"
import { slowRows } from "../../../support/slow.ts"

type Work = Effect.Effect<unknown, unknown>

const increment = (count: Ref.Ref<number>): Work =>
  Effect.gen(function*() {
    yield* Ref.set(count, (yield* Ref.get(count)) + 1)
  })

const twice = (prepare: (count: Ref.Ref<number>) => Work | (() => unknown)): Scenario => (world) => {
  const count = Ref.makeUnsafe(0)
  const work = prepare(count)
  for (const name of "ab") world.process(name, work)
  return () => Effect.map(Ref.get(count), (value) => value === 2)
}

it.each<[string, Parameters<typeof twice>[0]]>([
  ["an Effect", increment],
  ["a function that returns one", (count) => () => increment(count)],
  ["an async function that returns one", (count) => async () => increment(count)],
  ["code that runs one", (count) => () => Effect.runPromise(increment(count))],
  ["a ManagedRuntime", (count) => () => ManagedRuntime.make(Layer.empty).runPromise(increment(count))],
  [
    "code that runs one with the layer",
    (count) => () => Effect.runPromise(Effect.provide(increment(count), simulationLayer)),
  ],
])("preempts between two operations on a Ref in %s", async (_, prepare) => {
  expect(await simulate(twice(prepare))).toMatchObject({ bound: 0, violation: { kind: "check" } })
})

it("finds no lost update with an atomic update, or under a semaphore", async () => {
  expect((await simulate(twice((count) => Ref.update(count, (value) => value + 1)))).verdict).toBe("holds")
  const guarded = (permits: number) => twice((count) => Semaphore.makeUnsafe(permits).withPermits(1)(increment(count)))
  expect(await simulate(guarded(1), { maxDeviations: 2 })).toMatchObject({ verdict: "incomplete", bound: 2 })
  expect((await simulate(guarded(2))).verdict).toBe("violated")
})

it("preempts neither runSync, nor a call of a fake", async () => {
  const synchronous = twice((count) => async () => {
    await Effect.runPromise(Effect.replicateEffect(Effect.void, 3))
    ManagedRuntime.make(Layer.effectDiscard(Effect.replicateEffect(Effect.void, 3))).runSync(increment(count))
  })
  expect((await simulate(synchronous, { maxDeviations: 1 })).violation).toBeUndefined()
  const { verdict } = await simulate((world) => {
    const count = Ref.makeUnsafe(0)
    const add = world.remote("db", () => Effect.runPromise(increment(count)))
    for (const name of "ab") world.process(name, () => add())
    return () => Ref.getUnsafe(count) === 2
  })
  expect(verdict).toBe("holds")
})

it("leaves a queue that a simulation has created usable afterwards", async () => {
  let queue!: Queue.Queue<number>
  await simulate((world) => world.process("a", async () => queue = await Effect.runPromise(Queue.unbounded<number>())))
  const taken = Effect.runPromise(Queue.take(queue))
  Queue.offerUnsafe(queue, 1)
  expect(await taken).toBe(1)
})

it("interleaves the fibers of one process", async () => {
  const counts = new Set<number>()
  await simulate((world) => {
    const count = Ref.makeUnsafe(0)
    world.process("a", Effect.all([increment(count), increment(count)], { concurrency: 2 }))
    return () => void counts.add(Ref.getUnsafe(count))
  })
  expect(counts).toEqual(new Set([1, 2]))
})

it.each<[string, (log: (name: string, times: number) => Work) => Work]>([
  ["limited concurrency", (log) => Effect.all([log("a", 5), log("b", 1), log("c", 3)], { concurrency: 2 })],
  ["a race", (log) => Effect.race(log("a", 9), log("b", 1))],
  [
    "a promise",
    (log) => Effect.all([Effect.andThen(Effect.promise(async () => {}), log("a", 1)), log("b", 9)], { concurrency: 2 }),
  ],
  ["a fork", (log) => Effect.forkChild(log("a", 3)).pipe(Effect.tap(log("b", 3)), Effect.flatMap(Fiber.join))],
  ["a fiber that runs too long", (log) => Effect.all([log("a", 3_000), log("b", 1)], { concurrency: 2 })],
])("takes Effect's own order as the plain schedule: %s", async (_, make) => {
  let order = ""
  const program = make((name, times) => Effect.replicateEffect(Effect.sync(() => order += name), times))
  await Effect.runPromise(program)
  const expected = order
  order = ""
  const { verdict } = await simulate((world) => world.process("server", program), { maxDeviations: 0 })
  expect([verdict, order]).toEqual(["incomplete", expected])
})

it.each([{ maxDeviations: 1 }, { isolated: true }, ...slowRows([{ search: "random" as const }])])(
  "finds and replays a race late in a fiber with %o",
  async (options) => {
    const scenario: Scenario = (world) => {
      let count = 0
      const writer = Effect.replicateEffect(Effect.sync(() => count++), 12)
      const reader = Effect.andThen(Effect.yieldNow, Effect.sync(() => assert.notEqual(count, 10)))
      world.process("server", Effect.all([writer, reader], { concurrency: 2 }))
    }
    const { replay, verdict } = await simulate(scenario, options)
    expect([verdict, (await simulate(scenario, { replay: replay! })).verdict]).toEqual(["violated", "violated"])
  },
)

it("finds the deadlock of a check-then-take on a Queue", async () => {
  const { violation } = await simulate((world) => {
    const queue = Effect.runSync(Effect.tap(Queue.unbounded<number>(), (queue) => Queue.offer(queue, 1)))
    const consume = Effect.gen(function*() {
      if ((yield* Queue.size(queue)) > 0) yield* Queue.take(queue)
    })
    for (const name of "ab") world.process(name, consume)
  })
  expect(violation?.kind).toBe("deadlock")
})

it("finds a Deferred that is completed before its data is written", async () => {
  const { violation } = await simulate((world) => {
    const ready = Deferred.makeUnsafe<void>()
    const data = Ref.makeUnsafe(0)
    world.process("writer", Effect.andThen(Deferred.succeed(ready, undefined), Ref.set(data, 1)))
    world.process("reader", Deferred.await(ready).pipe(Effect.andThen(Ref.get(data)), Effect.map(assert.ok)))
  })
  expect(violation?.message).toMatch(/^reader throws/)
})

it("runs sleeps and timeouts in virtual time, around calls of a remote", async () => {
  const scenario: Scenario = (world) => {
    const ping = world.remote("db", async () => {})
    world.process(
      "a",
      Effect.gen(function*() {
        const start = yield* Clock.currentTimeMillis
        yield* Effect.sleep("1 hour")
        assert.equal((yield* Clock.currentTimeMillis) - start, 3_600_000)
        yield* Effect.timeout(Effect.promise(() => ping()), "1 second")
      }),
    )
  }
  expect((await simulate(scenario)).verdict).toBe("holds")
  expect((await simulate(scenario, { faults: { late: 1 } })).violation?.message).toContain("TimeoutError")
})

it("reports a failed assertion in an unjoined fiber", async () => {
  const { verdict } = await simulate((world) =>
    world.process("a", Effect.forkDetach(Effect.sync(() => assert.fail("unseen"))))
  )
  expect(verdict).toBe("violated")
})

it("rejects a remote whose methods return Effects", async () => {
  await expect(simulate((world) => {
    const db = world.remote("db", { get: () => Effect.succeed(1) })
    world.process("a", () => db.get())
  })).rejects.toThrow("db.get returns an Effect")
})

it.each([false, true])("does not cut off a fiber merely because it is preemptible (runFor: %s)", async (isTimed) => {
  const { cut } = await simulate((world) => {
    world.process("a", Effect.replicateEffect(Effect.sync(() => {}), 200))
    if (isTimed) world.runFor(1_000)
  }, { maxSteps: 50 })
  expect(cut).toBe(0)
})
