// oxlint-disable typescript/no-misused-promises -- the mistake under test
import assert from "node:assert"
import { setTimeout as sleep } from "node:timers/promises"
import { describe, expect, it } from "vitest"
import { type Scenario, simulate, type World } from "../../../../model-check/simulation/index.ts"
import { everyOf, lookUpAndCache } from "./promise-droppers.ts"

type IsFirst = (name: string) => Promise<boolean>

/** Two processes sign a list. Only in the first schedule does `a` come first. */
const signing = (checkOf: (isFirst: IsFirst, world: World) => (() => unknown) | void): Scenario => (world) => {
  const names: Array<string> = []
  const list = world.remote("list", {
    sign: async (name: string) => void names.push(name),
    isFirst: async (name: string) => names[0] === name,
  })
  for (const name of ["a", "b"]) world.process(name, () => list.sign(name))
  return checkOf(list.isFirst, world)
}

const slowly = async (isFirst: IsFirst): Promise<void> => {
  await sleep(20)
  assert(await isFirst("a"))
}

const MISTAKE = {
  reason: "invalid",
  message: expect.stringMatching(/drops the promise of a condition at test.*\.ts:\d+/),
}

describe("a final check that drops a promise", () => {
  it.each<[string, (isFirst: IsFirst) => unknown]>([
    ["some", (isFirst) => ["a"].some(async (name) => await isFirst(name))],
    ["a function that awaits a plain value", () => ["a"].every(async (name) => await name === "a")],
    ["a remote's method", (isFirst) => assert(isFirst("a"))],
    ["then", (isFirst) => assert(isFirst("b").then((is) => !is))],
    ["Promise.all", (isFirst) => assert(Promise.all(["a", "b"].map((name) => isFirst(name))))],
    ["a helper in another file", (isFirst) => everyOf(["a"], isFirst)],
    ["a call after an await", async (isFirst) => (await sleep(1), assert(isFirst("a")))],
  ])("is a mistake if that has a boolean: %s", async (_, check) => {
    await expect(simulate(signing((isFirst) => () => check(isFirst)))).rejects.toMatchObject(MISTAKE)
  })

  it.each<[string, (rowOf: () => Promise<unknown>) => unknown]>([
    ["assert", (rowOf) => assert(rowOf())],
    ["assert.ok", (rowOf) => assert.ok(rowOf(), "the row is missing")],
    ["expect", (rowOf) => void expect(rowOf()).toBeDefined()],
    ["a negation", (rowOf) => !!rowOf()],
    ["a predicate with a type", (rowOf) => [1, 2].every((_id: number) => rowOf())],
    ["Boolean", (rowOf) => Boolean(rowOf())],
    ["an async predicate", (rowOf) => [1, 2].every(async () => await rowOf())],
    ["a predicate that returns it", (rowOf) => [1, 2].filter(() => rowOf()).length === 2],
  ])("is a mistake if it tests that for a row: %s", async (_, check) => {
    for (const row of [{ id: 1 }, undefined]) {
      const scenario = signing((_, world) => {
        const rowOf = world.remote("db", async () => row)
        return () => check(rowOf)
      })
      await expect(simulate(scenario)).rejects.toMatchObject(MISTAKE)
    }
  })

  it("is found in a loop that is empty in the first execution", async () => {
    await expect(simulate(signing((isFirst) => async () => {
      const overtaken = await isFirst("a") ? [] : ["a"]
      return overtaken.every(async (name) => await isFirst(name))
    }))).rejects.toMatchObject(MISTAKE)
  })

  it.each<[string, (isFirst: IsFirst) => unknown]>([
    ["forEach", (isFirst) => [isFirst].forEach(slowly)],
    ["then", (isFirst) => void sleep(20).then(() => slowly(isFirst))],
    ["a function that drops another", (isFirst) => void sleep(20).then(() => void slowly(isFirst))],
  ])("fails if that rejects in a later execution: %s", async (_, check) => {
    const scenario = signing((isFirst) => () => check(isFirst))
    const { replay, violation } = await simulate(scenario)
    expect(violation).toMatchObject({ kind: "check", error: { code: "ERR_ASSERTION" } })
    expect(await simulate(scenario, { replay: replay! })).toMatchObject({ verdict: "violated" })
  })

  it("is still watched after an execution in which it drops none", async () => {
    const { violation } = await simulate((world) => {
      const isFirst = world.remote("list", async (name: string) => name === "a")
      world.process("a", () => isFirst("a"))
      const names = world.choose("names", [["a"], [], ["b"], []])
      return () => names.forEach((name) => void slowly(() => isFirst(name)))
    })
    expect(violation).toMatchObject({ kind: "check" })
  })

  it.each<[string, (isFirst: IsFirst) => unknown]>([
    ["never settles", () => void new Promise(() => {})],
    ["polls", async () =>
      void (async () => {
        while (await sleep(5_000, true));
      })()],
    ["has lost a race", (isFirst) => Promise.race([isFirst("c").then(() => true), sleep(100).then(() => false)])],
    ["has a result that nothing tests", (isFirst) => (assert(isFirst), void isFirst("a").then(() => ({ id: 1 })))],
    ["follows a non-null assertion", () => void [{ save: async () => "OK" }].at(0)!.save()],
    ["is awaited by an expectation", (isFirst) => expect(isFirst("c")).resolves.toBe(false).then(() => {})],
    ["handles its error", (isFirst) => void slowly(isFirst).catch(() => {})],
    ["belongs to the application", async (isFirst) => void await lookUpAndCache(isFirst)],
    ["is awaited later", (isFirst) =>
      void (async () => {
        const answer = isFirst("a")
        await sleep(20)
        await answer
      })()],
  ])("passes if that %s", async (_, check) => {
    expect(await simulate(signing((isFirst) => () => check(isFirst)))).toMatchObject({ verdict: "holds" })
  })
})

it.each<[string, (world: World, condition: () => boolean) => void]>([
  ["an invariant", (world, condition) => world.invariant("signed", condition)],
  ["the condition of a wait", (world, condition) => world.process("c", () => world.until(condition))],
])("rejects %s that drops a boolean", async (_, add) => {
  await expect(simulate(signing((__, world) => add(world, () => ["a"].every(async (name) => name === "b")))))
    .rejects.toMatchObject(MISTAKE)
})
