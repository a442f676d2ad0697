import { Effect, Ref, Semaphore, Stream } from "effect"
import { describe, expect, it, onTestFinished } from "vitest"
import { type Scenario, simulate } from "../../../../model-check/simulation/index.ts"
import { slow } from "../../../support/slow.ts"

type Work = Effect.Effect<unknown, unknown>

const increment = (count: Ref.Ref<number>): Work =>
  Effect.gen(function*() {
    const before = yield* Ref.get(count)
    yield* Ref.set(count, before + 1)
  })

/** Operations of Effect's own, which separate those of the test. */
const padding = Effect.withSpan(Effect.withSpan(Effect.void, "inner"), "outer")

const counting = (items: number, permits: number): Scenario => (world) => {
  const count = Ref.makeUnsafe(0)
  const add = Semaphore.makeUnsafe(permits).withPermit(increment(count)).pipe(Effect.withSpan("add"))
  world.process("a", Effect.replicateEffect(add, items, { concurrency: 4 }))
  return () => Ref.getUnsafe(count) === items
}

/** Whether a search finds a violation, and its token shows that again. */
const isFound = async (scenario: Scenario, options: Parameters<typeof simulate>[1]): Promise<boolean> => {
  const { replay, verdict } = await simulate(scenario, options)
  return verdict === "violated" && (await simulate(scenario, { replay: replay! })).verdict === "violated"
}

describe("the verdict", () => {
  slow("is holds for a repaired race, and says what was covered", async () => {
    const { assumed, bound, executions, preemptions, report, verdict } = await simulate(counting(2, 1))
    expect([verdict, bound]).toEqual(["holds", 0])
    expect(preemptions).toMatchObject({ executions: executions - 1, bound: 6 })
    expect(report).toMatch(/^holds in all schedules of Effect's scheduler \(.*\nFibers .* at most 6 deviations/)
    expect(assumed).toBeUndefined()
  })

  it("has no reservation if every preemption was tried", async () => {
    const result = await simulate((world) => {
      for (const name of "ab") world.process(name, Effect.replicateEffect(Effect.sync(() => {}), 2))
      return () => true
    })
    expect(result.report).toMatch(/^holds in all schedules \(/)
    expect(result.preemptions).toBeUndefined()
  })

  it.each([1, 5, 150])("is incomplete if a limit of %i executions ends the preemptions", async (maxExecutions) => {
    const { executions, preemptions, reason } = await simulate(counting(3, 1), { maxExecutions })
    expect(reason).toContain("(maxExecutions)")
    expect([executions, preemptions?.executions]).toEqual([maxExecutions, maxExecutions - 1])
  })

  it("claims no bound while single preemptions within Effect's own code remain", async () => {
    const { bound, preemptions, report } = await simulate(counting(3, 1), { maxExecutions: 60 })
    expect([bound, preemptions?.bound]).toEqual([0, 0])
    expect(report).toContain("may not cover each single preemption")
  })

  it("counts every preemption once under maxDeviations", async () => {
    const result = await simulate(counting(2, 1), { maxDeviations: 1 })
    expect(result).toMatchObject({ verdict: "incomplete", bound: 1 })
    expect(result.preemptions).toBeUndefined()
  })

  slow("is never holds after a part of the preemptions if Effect's internals have changed", async () => {
    const prototype = Object.getPrototypeOf(Effect.void)
    const original = prototype[Symbol.iterator]
    onTestFinished(() => void (prototype[Symbol.iterator] = original))
    prototype[Symbol.iterator] = function*(this: unknown): Generator {
      return yield this
    }
    const { preemptions, report, verdict } = await simulate(counting(2, 1), { maxExecutions: 2_000 })
    expect([verdict, preemptions]).toEqual(["incomplete", undefined])
    expect(report).toContain("this release of Effect")
    expect((await simulate(counting(3, 2))).schedule).toContainEqual(expect.stringContaining("a fiber runs"))
  })
})

describe("the search", () => {
  it("finds a race that needs two preemptions, among many operations of Effect's", async () => {
    const scenario: Scenario = (world) => {
      let order = ""
      const write = (name: string): Work =>
        Effect.gen(function*() {
          for (let round = 0; round < 2; round++) {
            yield* Effect.sync(() => order += name)
            yield* Effect.replicateEffect(padding, 4)
          }
        })
      world.process("a", Effect.all([write("a"), write("b")], { concurrency: 2 }))
      return () => order !== "abab"
    }
    expect(await isFound(scenario, { maxExecutions: 200 })).toBe(true)
  })

  it("finds a race between two callbacks that Effect's own code runs", async () => {
    const scenario: Scenario = (world) => {
      let count = 0
      const add = Effect.map(padding, () => count).pipe(Effect.tap(padding), Effect.map((before) => count = before + 1))
      world.process("a", Effect.all([add, add], { concurrency: 2 }))
      return () => count === 2
    }
    expect(await isFound(scenario, { maxExecutions: 200 })).toBe(true)
  })

  slow("tries each single preemption between such callbacks, even after its budget is spent", async () => {
    const scenario: Scenario = (world) => {
      let count = 0
      const add = Effect.map(padding, () => count).pipe(Effect.withSpan("read"), Effect.map((read) => count = read + 1))
      const work = Effect.andThen(Effect.replicateEffect(padding, 55), add)
      world.process("a", Effect.all([work, work], { concurrency: 2 }))
      return () => count === 2
    }
    expect(await isFound(scenario, {})).toBe(true)
  })

  it("finds a race that needs two preemptions between the callbacks of streams", async () => {
    const scenario: Scenario = (world) => {
      let order = ""
      const write = (name: string) => (stream: Stream.Stream<number>) =>
        Stream.mapEffect(stream, () => Effect.succeed((order += name).length))
      const work = (name: string): Work => Stream.runDrain(Stream.make(0).pipe(write(name), write(name)))
      world.process("a", Effect.all([work("a"), work("b")], { concurrency: 2 }))
      return () => order !== "abab"
    }
    expect(await isFound(scenario, { maxExecutions: 200 })).toBe(true)
  })

  it("keeps a fiber preempted while another makes several calls", async () => {
    const scenario: Scenario = (world) => {
      const count = Ref.makeUnsafe(0)
      const ping = world.remote("db", async () => {})
      const calls = Effect.replicateEffect(Effect.promise(() => ping()), 3)
      const late = Effect.andThen(calls, Ref.update(count, (before) => before + 1))
      world.process("a", Effect.all([late, increment(count)], { concurrency: 2 }))
      return () => Ref.getUnsafe(count) === 2
    }
    expect(await isFound(scenario, { maxExecutions: 15 })).toBe(true)
  })

  it("tries the code after a long loop before the loop's further rounds", async () => {
    const scenario: Scenario = (world) => {
      const count = Ref.makeUnsafe(0)
      const work = Effect.andThen(Effect.replicateEffect(Effect.sync(() => {}), 100), increment(count))
      world.process("a", Effect.all([work, work], { concurrency: 2 }))
      return () => Ref.getUnsafe(count) === 2
    }
    expect(await isFound(scenario, { maxExecutions: 30 })).toBe(true)
  })

  slow("finds the race among 500 items", async () => {
    expect(await isFound(counting(500, 2), { maxExecutions: 50 })).toBe(true)
  })

  it("preempts after a long delay", async () => {
    const scenario: Scenario = (world) => {
      const count = Ref.makeUnsafe(0)
      const ping = world.remote("db", async () => {})
      const main = Effect.gen(function*() {
        const start = Date.now()
        yield* Effect.promise(() => ping())
        const add = Date.now() - start > 600_000 ? increment(count) : Ref.update(count, (before) => before + 1)
        yield* Effect.all([add, add], { concurrency: 2 })
      })
      world.process("a", main)
      return () => Ref.getUnsafe(count) === 2
    }
    expect(await isFound(scenario, { faults: { late: 1 } })).toBe(true)
  })
})
