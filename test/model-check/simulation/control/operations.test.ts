import { Deferred, Effect, Fiber, Ref } from "effect"
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { type Scenario, simulate } from "../../../../model-check/simulation/index.ts"

const source = readFileSync(import.meta.filename, "utf8").split("\n")

const comments = (numbers: string): string =>
  numbers.split(", ").flatMap((number) => source[Number(number) - 1].split("// ").slice(1)).join(", ")

/** Replaces each line number by the comment on that line. */
const commented = (text: string): string =>
  text.replaceAll(/\S+\.test\.ts:(\d+(?:, \d+)*)/g, (_, at) => `<${comments(at)}>`)

const scheduleOf = async (scenario: Scenario): Promise<ReadonlyArray<string>> =>
  (await simulate(scenario)).schedule!.map((line) => commented(line.replace(/^ *\d+ ms +/, "")))

it("names a fiber by its span, and says after which line it is overtaken", async () => {
  const schedule = await scheduleOf((world) => {
    const count = Ref.makeUnsafe(0)
    const add = Effect.fn("Counter.add")(function*() {
      const before = yield* Ref.get(count) // read
      yield* Ref.set(count, before + 1) // write
    })
    world.process("a", Effect.all([add(), add()], { concurrency: 2 }))
    return () => Ref.getUnsafe(count) === 2
  })
  expect(schedule.filter((line) => line.includes("Counter.add"))).toEqual([
    "a: fiber 2 (Counter.add) runs  <read>",
    "a: fiber 2 (Counter.add) is PREEMPTED after <read>",
    "a: fiber 3 (Counter.add) runs  <read, write>",
    "a: fiber 2 (Counter.add) runs  <write>",
  ])
})

it("names a fiber without a span by the line that has forked it, and knows the lines of a pipeline", async () => {
  const schedule = await scheduleOf((world) => {
    const count = Ref.makeUnsafe(0)
    const add = Ref.get(count).pipe( // read
      Effect.flatMap((before) => Ref.set(count, before + 1)),
    )
    const main = Effect.gen(function*() {
      const first = yield* Effect.forkChild(add) // first fork
      const second = yield* Effect.forkChild(add) // second fork
      yield* Fiber.joinAll([first, second])
    })
    world.process("a", main)
    return () => Ref.getUnsafe(count) === 2
  })
  expect(schedule).toContain("a: fiber 2 (forked at <first fork>) is PREEMPTED after <read>")
})

it("gives a timer or call that Effect makes the line of its fiber", async () => {
  const schedule = await scheduleOf((world) => {
    const ping = world.remote("db", async () => {})
    const main = Effect.gen(function*() {
      yield* Effect.sleep("1 second") // sleep
      yield* Effect.promise(ping.bind(undefined)) // call
    })
    world.process("a", main)
    return () => false
  })
  expect(schedule.slice(1, 3)).toEqual([expect.stringMatching(/fires +<sleep>$/), expect.stringMatching(/→.*<call>$/)])
})

it("shows where Effect's own scheduler stops a fiber that has run too long", async () => {
  const schedule = await scheduleOf((world) => {
    const spin = Effect.gen(function*() {
      for (let round = 0; round < 3_000; round++) yield* Effect.sync(() => {}) // loop
    })
    world.process("a", Effect.andThen(Effect.yieldNow, spin))
    return () => false
  })
  expect(schedule).toContain("a: fiber 1 is PREEMPTED after <loop>")
})

it("says where each fiber of a deadlock waits", async () => {
  const { violation } = await simulate((world) => {
    const [left, right] = [Deferred.makeUnsafe<void>(), Deferred.makeUnsafe<void>()]
    const pass = Effect.fn("pass")(function*(from: Deferred.Deferred<void>, to: Deferred.Deferred<void>) {
      yield* Effect.yieldNow
      yield* Deferred.await(from) // await
      yield* Deferred.succeed(to, undefined)
    })
    const main = Effect.gen(function*() {
      yield* Effect.all([pass(left, right), pass(right, left), Effect.yieldNow], { concurrency: 3 }) // all
    })
    world.process("a", main)
  })
  expect(commented(violation!.message).replaceAll(/fiber \d/g, "fiber").split(/\n +/)).toEqual([
    "deadlock",
    "a waits",
    "a: fiber waits at <all>",
    "a: fiber (pass) waits at <await>",
    "a: fiber (pass) waits at <await>",
  ])
})

it("leaves Effect as it was", async () => {
  const prototype = Object.getPrototypeOf(Effect.sync(() => {}))
  const properties = (): unknown => Object.entries(Object.getOwnPropertyDescriptors(prototype))
  const before = properties()
  await scheduleOf((world) => (world.process("a", Effect.yieldNow), () => false))
  expect(properties()).toEqual(before)
})
