import { Cause, Deferred, Effect, Exit, Fiber, Runtime, Schema, Tracer } from "effect"
import { describe, expect, expectTypeOf, it, vi } from "vitest"
import { check, type CheckOptions, graph, GraphTooLarge } from "../../../model-check/check/check.ts"
import type { Progress, Report } from "../../../model-check/engine/report.ts"
import { CheckFailed, MemoryTooSmall, ProgressThrew } from "../../../model-check/report/outcome/check-failed.ts"
import { Paxos, TwoPhase } from "../../../spec/tla/index.ts"
import { add, type AnyModel, range, record, remove, set, struct, variables } from "../../../src/index.ts"
import { slow } from "../../support/slow.ts"

const run = (model: AnyModel, options?: CheckOptions): Promise<Report> => Effect.runPromise(check(model, options))

/** The error of a check that is expected to fail. */
const failure = async (model: AnyModel, options?: CheckOptions): Promise<CheckFailed> =>
  Effect.runPromise(Effect.flip(check(model, options)))
const message = async (model: AnyModel): Promise<string> => (await failure(model)).message

const property = ({ properties }: Report, name: string) => {
  const { trace, ...found } = properties.find((property) => property.name === name) as Report["properties"][number]
  return { ...found, ...(trace !== undefined && { steps: trace.steps.length - 1 }) }
}

const digits = variables({ n: Schema.Literals(range(0, 9)) })
const increment = digits.action((s) => s.n < 9 && { n: s.n + 1 })
const counter = digits.model({ name: "counter", initial: { n: 0 }, actions: { increment } })

const integers = variables({ n: Schema.Int })
/** An infinite state space. */
const endless = integers.model({
  name: "endless",
  initial: { n: 0 },
  actions: { increment: integers.action((s) => ({ n: s.n + 1 })), double: integers.action((s) => ({ n: 2 * s.n })) },
  properties: { natural: integers.always((s) => s.n >= 0) },
})

/** Variables that accept any value, for models with one untyped action, as a JavaScript user could write. */
const anything = variables({ value: Schema.Unknown, list: set(Schema.Unknown), by: record(["a", 1], Schema.Unknown) })
const withAction = (run: (s: any, args: any) => unknown, parameters: object = {}): AnyModel =>
  anything.model({
    name: "anything",
    initial: { value: 0, list: [], by: () => 0 },
    actions: { act: anything.action(parameters as {}, run as () => false) },
  })

describe("a check", () => {
  it("explores all states and reports the counts", async () => {
    const report = await run(counter)
    expect(report).toMatchObject({
      model: "counter",
      verdict: "holds",
      distinct: 10,
      generated: 10,
      depth: 10,
      queue: 0,
    })
    expect(report.stopped).toBeUndefined()
    expect(report.seconds).toBeGreaterThan(0)
    expect(report.userCalls).toBeGreaterThanOrEqual(10)
  })

  it("types the states of its traces from the model", async () => {
    const { properties } = await Effect.runPromise(check(digits.model({
      name: "typed",
      initial: { n: 0 },
      actions: { increment },
      properties: { low: digits.always((s) => s.n < 2) },
    })))
    const last = properties[0]?.trace?.steps.at(-1)?.state
    expectTypeOf(last).toEqualTypeOf<{ readonly n: number } | undefined>()
    expect(last?.n).toBe(2)
  })

  it("fails with the same exit code as the command", async () => {
    const failed = await failure(counter, { memory: 1 })
    expect(Runtime.getErrorExitCode(failed)).toBe(2)
  })

  it("rejects an unknown option", async () => {
    const misspelt: object = { maxState: 3 }
    expect((await failure(counter, misspelt)).message).toContain("unknown key maxState in the options of check")
  })

  it("reports how often each action was enabled and found a new state, including actions that never were", async () => {
    const { action, model } = digits
    const { coverage } = await run(model({
      name: "covered",
      initial: { n: 0 },
      actions: {
        increment,
        jump: action({ by: [2, 3] }, (s, { by }) => s.n + by <= 9 && { n: s.n + by }),
        stay: action((s) => s.n > 4 && {}),
        never: action((s) => s.n > 9 && { n: 0 }),
        nobody: action({ who: [] }, () => ({ n: 0 })),
      },
    }))
    expect(coverage.map(({ enabled, name }) => [name, enabled])).toEqual([
      ["increment", 9],
      ["jump", 15],
      ["stay", 5],
      ["never", 0],
      ["nobody", 0],
    ])
    expect(coverage.reduce((sum, { fresh }) => sum + fresh, 0)).toBe(9)
    expect(coverage.slice(2).every(({ fresh }) => fresh === 0)).toBe(true)
  })

  slow("counts coverage correctly with transition tables", async () => {
    const { coverage, generated } = await run(TwoPhase({ rms: 5 }))
    expect(coverage.reduce((sum, { enabled }) => sum + enabled, 1)).toBe(generated)
    expect(coverage.find(({ name }) => name === "tmCommit")?.enabled).toBe(1)
  })

  it("records its results in a tracing span", async () => {
    const spans: Array<Tracer.NativeSpan> = []
    const tracer = Tracer.make({
      span: (options) => {
        const span = new Tracer.NativeSpan(options)
        spans.push(span)
        return span
      },
    })
    await Effect.runPromise(Effect.withTracer(check(counter), tracer))
    expect(spans.map(({ attributes, name }) => [name, Object.fromEntries(attributes)])).toEqual([
      ["touchstone.check", { model: "counter", verdict: "holds", states: 10 }],
    ])
  })

  it("reports progress after each time slice", async () => {
    const progressCalls = async (slice: number) => {
      let count = 0
      await run(counter, { slice, onProgress: () => count++ })
      return count
    }
    expect(await progressCalls(60_000)).toBe(0)
    expect(await progressCalls(0)).toBeGreaterThan(5)
  })

  slow("gives the same counts with exact storage, another seed, or depth-first search", async () => {
    const counts = { verdict: "holds", distinct: 3_921, generated: 23_563 }
    const model = Paxos({ acceptors: 3, values: 2, ballots: 2 })
    for (const options of [{ exact: true }, { seed: 12_345 }, { search: "dfs" }] as const) {
      const report = await run(model, options)
      expect(report).toMatchObject(counts)
      expect(report.collisionProbability === 0).toBe("exact" in options)
    }
  })

  it("keeps the first and shortest violation of each property", async () => {
    const { action, always, model } = digits
    const report = await run(model({
      name: "two properties",
      initial: { n: 0 },
      actions: { increment, jump: action((s) => s.n < 5 && { n: s.n + 5 }) },
      properties: { low: always((s) => s.n < 3), lower: always((s) => s.n < 2) },
    }))
    // Both are violated by the one jump to 5; longer paths lead to 3 and to 2.
    expect([property(report, "low"), property(report, "lower")]).toMatchObject([{ steps: 1 }, { steps: 1 }])
    expect(report.stopped).toBe("violation")
    const all = await run(
      { ...counter, properties: { low: always((s) => s.n < 3), lower: always((s) => s.n < 2) } },
      { keepGoing: true },
    )
    expect([property(all, "low"), property(all, "lower")]).toMatchObject([{ steps: 3 }, { steps: 2 }])
    expect(all.distinct).toBe(10)
  })

  it("does not check step properties or refinements on stuttering steps", async () => {
    const { action, model, refines, step } = digits
    const report = await run(model({
      name: "idle",
      initial: { n: 1 },
      actions: { wait: action((s) => ({ n: s.n })), nothing: action(() => ({})) },
      properties: { moves: step(() => false), counts: refines({ ...counter, initial: [{ n: 1 }] }, { n: (s) => s.n }) },
    }))
    expect(report).toMatchObject({ verdict: "holds", distinct: 1, generated: 3 })
  })

  it("explores the same states within a depth bound, breadth-first or depth-first", async () => {
    // Depth-first search first reaches 6 by the long path, but only the short path leaves room for its successors.
    const { action, model } = digits
    const detour = model({
      name: "detour",
      initial: { n: 0 },
      actions: { leap: action((s) => s.n === 0 && { n: 6 }), increment },
    })
    for (const maxDepth of range(1, 8)) {
      const breadth = await run(detour, { maxDepth })
      const depth = await run(detour, { maxDepth, search: "dfs" })
      expect([depth.distinct, depth.generated, depth.verdict]).toEqual([
        breadth.distinct,
        breadth.generated,
        breadth.verdict,
      ])
    }
    expect((await run(detour, { maxDepth: 5, search: "dfs" })).distinct).toBe(9)
  })

  it("gives ({1}, {}) and ({}, {1}) different fingerprints", async () => {
    const { action, always, model } = variables({ one: set([1]), other: set([1]), by: record(["a", "b"], set([1])) })
    const report = await run(model({
      name: "two sets",
      initial: { one: [1], other: [], by: () => [] },
      actions: {
        move: action((s) => s.one.has(1) && { one: remove(1), other: add(1) }),
        give: action((s) => s.other.has(1) && { by: { a: add(1) } }),
        pass: action((s) => s.by.a.has(1) && { by: { a: remove(1), b: add(1) } }),
      },
      properties: { stays: always((s) => !s.by.b.has(1)) },
    }))
    expect(property(report, "stays")).toMatchObject({ verdict: "violated", steps: 3 })
  })

  slow("loses no state to fingerprint collisions in a regular grid", async () => {
    const { action, model } = variables({
      x: Schema.Literals(range(0, 63)),
      y: Schema.Literals(range(0, 63)),
      z: Schema.Int,
    })
    const grid = model({
      name: "grid",
      initial: { x: 0, y: 0, z: 0 },
      actions: {
        right: action((s) => s.x < 63 && { x: s.x + 1 }),
        up: action((s) => s.y < 63 && { y: s.y + 1 }),
        rise: action((s) => s.z < 9 && { z: s.z + 1 }),
      },
    })
    for (const seed of [0, 1, 2]) {
      expect(await run(grid, { seed })).toMatchObject({ distinct: 64 * 64 * 10, depth: 63 + 63 + 9 + 1 })
    }
  })
})

describe("a limit", () => {
  it("on states gives a partial report, and never the verdict holds", async () => {
    const report = await run(endless, { maxStates: 1_000 })
    expect(report).toMatchObject({ verdict: "incomplete", stopped: "max-states", distinct: 1_000 })
    expect(property(report, "natural").verdict).toBe("incomplete")
    expect(await run(counter, { maxStates: 10 })).toMatchObject({ verdict: "holds", distinct: 10 })
    expect(await run(counter, { maxStates: 9 })).toMatchObject({ verdict: "incomplete", distinct: 9 })
  })

  it("on depth makes the verdict incomplete only if it is reached", async () => {
    expect(await run(endless, { maxDepth: 5 })).toMatchObject({ verdict: "incomplete", stopped: "max-depth", depth: 5 })
    expect(await run(counter, { maxDepth: 10 })).toMatchObject({ verdict: "incomplete", distinct: 10 })
    expect(await run(counter, { maxDepth: 11 })).toMatchObject({ verdict: "holds" })
  })

  it("does not hide a violation that was found", async () => {
    const { always } = integers
    const violated = { ...endless, properties: { small: always((s) => s.n < 5), natural: always((s) => s.n >= 0) } }
    const report = await run(violated, { maxStates: 20, keepGoing: true })
    expect(report).toMatchObject({ verdict: "violated", stopped: "max-states" })
    expect(property(report, "natural").verdict).toBe("incomplete")
  })

  slow("on memory is respected, and gives a partial report", async () => {
    const room = 32 * 2 ** 20
    const memory = process.memoryUsage.rss() + room
    const { action, model } = variables({ x: Schema.Int, y: Schema.Int, z: Schema.Int })
    const space = model({
      name: "space",
      initial: { x: 0, y: 0, z: 0 },
      actions: {
        right: action((s) => ({ x: s.x + 1 })),
        up: action((s) => ({ y: s.y + 1 })),
        rise: action((s) => ({ z: s.z + 1 })),
      },
    })
    const report = await run(space, { memory })
    expect(report).toMatchObject({ verdict: "incomplete", stopped: "memory" })
    expect(report.distinct).toBeGreaterThan(10_000)
    expect(report.peakMemoryBytes).toBeLessThan(1.5 * room)
    expect(process.memoryUsage.rss()).toBeLessThan(memory + room)
  })

  it("on memory is rejected if it is too small", async () => {
    const { reason: error, report } = await failure(counter, { memory: 10 * 2 ** 20 })
    expect(error).toBeInstanceOf(MemoryTooSmall)
    expect(error.message).toMatch(/^a memory limit of 10 MiB is too small: allow at least \d+ MiB$/)
    expect(report).toMatchObject({ verdict: "incomplete", distinct: 0 })
  })

  it("on memory defaults to the free memory, and the error says so", async () => {
    const mocks = [
      vi.spyOn(process, "constrainedMemory").mockReturnValue(0),
      vi.spyOn(process.getBuiltinModule("node:os"), "freemem").mockReturnValue(2 ** 20),
    ]
    const { reason: error } = await failure(counter).finally(() => mocks.forEach((mock) => mock.mockRestore()))
    expect(error.message).toMatch(
      /^not enough free memory: the process can use \d+ MiB but needs at least \d+ MiB; .* --memory/,
    )
  })
})

describe("a check that ends early", () => {
  slow("reports progress until its signal aborts, and returns partial results", async () => {
    const controller = new AbortController()
    const seen: Array<Progress> = []
    const report = await run(endless, {
      signal: controller.signal,
      onProgress: (progress) => {
        seen.push(progress)
        if (seen.length === 3) controller.abort()
      },
    })
    expect(report).toMatchObject({ verdict: "incomplete", stopped: "interrupted" })
    expect(seen).toHaveLength(3)
    const distinct = seen.map((progress) => progress.distinct)
    expect(distinct).toEqual(distinct.toSorted((one, other) => one - other))
    expect(report.distinct).toBe(distinct.at(-1))
    expect(report.coverage.every(({ enabled }) => enabled > 0)).toBe(true)
    expect(seen.at(-1)).toMatchObject({ queue: expect.any(Number), memoryBytes: expect.any(Number) })
  })

  it("returns a report if its signal was already aborted", async () => {
    expect(await run(endless, { signal: AbortSignal.abort() })).toMatchObject({ stopped: "interrupted" })
    const report = await run(counter, { signal: AbortSignal.abort() })
    expect(report).toMatchObject({ verdict: "incomplete", stopped: "interrupted", distinct: 0, userCalls: 0 })
  })

  it("yields to other fibers, and stops when its fiber is interrupted", async () => {
    const seen: Array<Progress> = []
    const exit = await Effect.runPromise(Effect.gen(function*() {
      const started = yield* Deferred.make<void>()
      const onProgress = (progress: Progress) => {
        seen.push(progress)
        Effect.runSync(Deferred.succeed(started, undefined))
      }
      const fiber = yield* Effect.forkChild(check(endless, { onProgress }))
      yield* Deferred.await(started)
      yield* Fiber.interrupt(fiber)
      return yield* Fiber.await(fiber)
    }))
    expect(Exit.isFailure(exit) && Cause.hasInterrupts(exit.cause)).toBe(true)
    const until = seen.length
    expect(until).toBeGreaterThan(0)
    await new Promise((resolve) => setTimeout(resolve, 250))
    expect(seen).toHaveLength(until)
  })

  slow("stops at an Effect timeout", async () => {
    const fiber = Effect.timeoutOption(check(endless), "200 millis")
    expect(await Effect.runPromise(fiber)).toMatchObject({ _tag: "None" })
  })

  slow("stops promptly at a timeout despite slow model functions, as does graph", async () => {
    let calls = 0
    const slow = integers.model({
      name: "slow",
      initial: { n: 0 },
      actions: {
        add: integers.action({ by: range(1, 50) }, (s, { by }) => {
          calls++
          const startedAt = performance.now()
          while (performance.now() - startedAt < 20);
          return { n: s.n + by }
        }),
      },
    })
    for (const effect of [Effect.asVoid(check(slow)), Effect.asVoid(graph(slow, 1_000_000))]) {
      calls = 0
      expect(await Effect.runPromise(Effect.timeoutOption(effect, "200 millis"))).toMatchObject({ _tag: "None" })
      // Expanding even one state would take 50 calls.
      expect(calls).toBeLessThan(50)
    }
  })

  slow("stops at maxSeconds", async () => {
    const report = await run(endless, { maxSeconds: 0.2 })
    expect(report).toMatchObject({ verdict: "incomplete", stopped: "max-seconds" })
    expect(report.distinct).toBeGreaterThan(1)
    expect(await run(counter, { maxSeconds: 60 })).toMatchObject({ verdict: "holds" })
    expect((await failure(counter, { maxSeconds: -1 })).message).toMatch(
      /maxSeconds must be a non-negative number, but is -1/,
    )
  })

  it("keeps its partial results if onProgress throws", async () => {
    const { message, reason, report } = await failure(endless, {
      onProgress: () => {
        throw new Error("not now")
      },
    })
    expect(reason).toBeInstanceOf(ProgressThrew)
    expect(message).toBe("onProgress threw: not now")
    expect(report).toMatchObject({ verdict: "incomplete", stopped: "error" })
    expect(report.distinct).toBeGreaterThan(1)
  })

  slow("exposes a violation to onProgress as soon as it is found", async () => {
    const seen: Array<Report> = []
    const found = { ...endless, properties: { ...endless.properties, small: integers.always((s) => s.n < 3) } }
    await run(found, { keepGoing: true, maxSeconds: 0.3, onProgress: (_, report) => seen.push(report()) })
    expect(property(seen[0], "small")).toMatchObject({ verdict: "violated", steps: 3 })
    expect(seen.at(-1)?.properties.find(({ name }) => name === "small")?.trace).toBe(
      seen[0]?.properties.find(({ name }) => name === "small")?.trace,
    )
  })

  it("fails with a reason that can be caught by its tag", async () => {
    const wrong = { ...counter, actions: { add: digits.action((s) => ({ n: s.n + 1 })) } }
    const caught = Effect.catchReason(
      check(wrong),
      "CheckFailed",
      "ValueOutsideDomain",
      ({ variable }) => Effect.succeed(variable),
    )
    expect(await Effect.runPromise(caught)).toBe("n")
  })

  it("treats an internal error as a defect", async () => {
    const broken = {
      ...counter,
      get initial(): never {
        throw Object.assign(new Error("ours"), {
          stack: `Error: ours\n    at f (${new URL("../../../src/model/model.ts", import.meta.url)}:1:1)`,
        })
      },
    }
    const exit = await Effect.runPromiseExit(check(broken))
    expect(Exit.isFailure(exit) && Cause.hasDies(exit.cause)).toBe(true)
  })
})

describe("model validation", () => {
  it("reports a value outside its domain with the action, the variable and the trace", async () => {
    const { message, reason: error, report } = await failure({
      ...counter,
      actions: { increment, reset: digits.action({ to: [10] }, (s, { to }) => s.n === 4 && { n: to }) },
    })
    expect(message).toMatch(
      /^action reset\(to: 10\) sets n to 10, which is outside its domain: one of 0, 1, 2, .*, 9$/,
    )
    expect(error).toMatchObject({ _tag: "ValueOutsideDomain", variable: "n", value: 10 })
    expect("trace" in error && error.trace.steps.map(({ state }) => state["n"])).toEqual([0, 1, 2, 3, 4])
    expect(report).toMatchObject({ verdict: "incomplete", stopped: "error", distinct: 5 })
  })

  it.each<readonly [what: string, returned: unknown, message: RegExp]>([
    ["an unknown variable", { vlaue: 1 }, /^action act returns vlaue, which .* expected one of: value, list, by$/],
    ["an unknown key", { by: { b: 1 } }, /^action act returns by\.b, which .* expected one of: a, 1$/],
    ["an unknown change of a set", { list: { put: [1] } }, /returns list\.put, which .* expected one of: add, remove$/],
    ["a non-object", 7, /^action act returns 7 where an object with some of value, list, by is expected$/],
    ["true", true, /returns true where/],
    ["an array", [], /returns \[\] where/],
    ["a promise", Promise.resolve({}), /action act is async/],
    ["a map", new Map([["value", 1]]), /returns Map/],
    ["one value for a record", { by: 7 }, /sets by to 7, .*: an object with some of a, 1$/],
    ["a function of the key for a record", { by: () => 0 }, /to set every key, use byName/],
    ["undefined for a record", { by: undefined }, /sets by to undefined/],
    ["one value for a set", { list: 7 }, /sets list to 7/],
    ["a string for a set", { list: "ab" }, /sets list to "ab"/],
    ["a malformed list of additions", { list: { add: "ab" } }, /sets list to {.*add.*}/],
    [
      "a function that gives a function",
      { value: () => () => 1 },
      /^action act assigns an invalid value to .*: .* is not plain data, so it cannot be part of a state/,
    ],
    ["a function in an element", { list: add({ f: () => 1 }) }, /is not plain data/],
    ["a symbol", { value: Symbol("x") }, /Symbol\(x\) is not plain data/],
    ["a regular expression", { value: [/x/] }, /an instance of RegExp is not plain data/],
  ])("rejects an action that returns %s", async (_, returned, expected) => {
    const { message, reason: error, report } = await failure(withAction(() => returned))
    expect(message).toMatch(expected)
    expect("trace" in error && error.trace.steps).toHaveLength(1)
    expect(report).toMatchObject({ verdict: "incomplete", stopped: "error" })
  })

  it("reports a function that throws an Error or any other value", async () => {
    const throwing = (cause: unknown) =>
      withAction(() => {
        throw cause
      })
    expect(await message(throwing(new Error("no more")))).toBe("action act threw: no more")
    expect(await message(throwing("plain text"))).toBe("action act threw: \"plain text\"")
    expect(await message(throwing(undefined))).toBe("action act threw: undefined")
    expect(await message(withAction((s) => s.nothing.at.all))).toBe(
      "action act reads nothing, which is not declared; expected one of: value, list, by",
    )
    const property = { ...counter, properties: { p: digits.always({ m: [3] }, (s, { m }) => s.n < m || null!["x"]) } }
    const { reason: error, message: text } = await failure(property)
    expect(text).toMatch(/^property p\(m: 3\) threw: Cannot read properties of null/)
    expect("trace" in error && error.trace.steps).toHaveLength(4)
  })

  it.each<readonly [what: string, change: (s: any, args: any) => unknown]>([
    ["a variable", (s) => (s.value = 1)],
    ["a new variable", (s) => (s.more = 1)],
    ["a record", (s) => (s.by.a = 1)],
    ["a value's field", (s) => (s.value.deep.n = 1)],
    ["a value's list", (s) => s.value.deep.list.push(1)],
    ["a Set in a value", (s) => s.value.members.add(1)],
    ["a Map in a value", (s) => s.value.map.set("a", 1)],
    ["a Date in a value", (s) => s.value.date.setTime(1)],
    ["a set variable's method", (s) => (s.list.has = () => true)],
    ["an element found", (s) => (s.list.where({})[0].n = 1)],
    ["an argument", (_, { list }) => list.push(1)],
    ["the arguments", (_, args) => (args.list = [])],
    ["by deleting", (s) => delete s.value.deep.n],
  ])("rejects an action that mutates its input: %s", async (_, change) => {
    const value = { deep: { n: 0, list: [] }, members: new Set(), map: new Map(), date: new Date(0) }
    const mutating = anything.model({
      name: "mutating",
      initial: { value, list: [{ n: 0 }], by: () => 0 },
      actions: {
        act: anything.action(
          { list: [[1]] },
          ((s: object, args: object) => {
            change(s, args)
            return {}
          }) as () => {},
        ),
      },
    })
    expect(await message(mutating)).toMatch(
      /^action act\(list: .*\) mutates its input \(.*\); return an update instead$/,
    )
  })

  it("leaves parameter values unchanged, apart from freezing them", async () => {
    const quorum = ["a", "b"]
    await run(withAction(() => false, { quorum: [quorum] }))
    expect(quorum).toEqual(["a", "b"])
  })

  slow("detects and names an action that changes its result late in the search", async () => {
    let calls = 0
    const { action, model } = variables({ phase: Schema.Literals(["a", "b"]), n: Schema.Int })
    const impure = model({
      name: "moody",
      initial: { phase: "a", n: 0 },
      actions: {
        count: action((s) => s.n < 50_000 && { n: s.n + 1 }),
        // The result depends on a variable outside the state.
        flip: action((s) => (calls++ < 20 ? { phase: s.phase === "a" ? "b" : "a" } : {})),
      },
    })
    const { message, reason: error, report } = await failure(impure)
    expect(error._tag).toBe("ImpureFunction")
    expect(message).toMatch(
      /^action flip is not a pure function: .* then no change; make each nondeterministic choice a parameter$/,
    )
    expect(report.distinct).toBeGreaterThan(1_000)
  })

  it("rejects an action that uses Math.random", async () => {
    const { action, model } = variables({ n: Schema.Number })
    // oxlint-disable-next-line no-restricted-properties -- the checker must reject this call
    const random = model({ name: "dice", initial: { n: 0 }, actions: { roll: action(() => ({ n: Math.random() })) } })
    expect(await message(random)).toMatch(/^action roll is not a pure function/)
  })

  it("rejects a parameter domain that cannot be enumerated", async () => {
    const action = (parameters: object) => withAction(() => ({}), parameters)
    expect(await message(action({ n: Schema.Int }))).toMatch(
      /^the domain of parameter n of action act cannot be enumerated: a number is finite only if/,
    )
    expect(await message(action({ n: range(1, 2_000), m: range(1, 2_000) }))).toMatch(
      /^the domain of action act cannot be enumerated: its parameters have 4000000 combinations, and the limit is 1000000; give them fewer values, or split/,
    )
    const { always } = digits
    expect(await message({ ...counter, properties: { p: always({ s: Schema.String }, () => true) } })).toMatch(
      /^the domain of parameter s of property p cannot be enumerated/,
    )
  })

  it("rejects missing or invalid initial states", async () => {
    const initial = (initial: unknown) => ({ ...counter, initial: [initial] as typeof counter.initial })
    expect(await message({ ...counter, initial: [] })).toBe("the model counter has no initial state")
    expect(await message(initial({}))).toBe("the initial state has no value for n; every variable needs one")
    expect(await message(initial({ n: 1, m: 1 }))).toBe(
      "the initial state has m, which the model does not declare; expected one of: n",
    )
    expect(await message(initial({ n: 10 }))).toMatch(/^the initial state sets n to 10, which is outside/)
    expect(await message(initial(undefined))).toMatch(
      /^the initial state is undefined where an object with some of n is expected$/,
    )
    const nested = variables({ by: record([1, 2], struct({ on: Schema.Boolean })) })
    const lacking = nested.model({
      name: "lacking",
      initial: { by: { 1: { on: true }, 2: {} as { on: true } } },
      actions: {},
    })
    expect(await message(lacking)).toBe("the initial state has no value for by.2.on; every variable needs one")
  })
})

describe("a state graph", () => {
  it("fails if it has more states than the limit", async () => {
    expect((await Effect.runPromise(graph(counter, 10))).edges).toHaveLength(9)
    expect(await Effect.runPromise(Effect.flip(graph(counter, 9)))).toBeInstanceOf(GraphTooLarge)
    expect(await Effect.runPromise(Effect.flip(graph(endless, 50)))).toMatchObject({ limit: 50 })
    expect(await Effect.runPromise(Effect.flip(graph({ ...counter, initial: [] }, 9)))).toBeInstanceOf(CheckFailed)
  })

  slow("fails if it does not fit in memory", async () => {
    const memory = process.memoryUsage.rss() + 2 ** 24
    expect(await Effect.runPromise(Effect.flip(graph(endless, 10 ** 9, { memory })))).toMatchObject({
      reached: "memory",
      message: "the state graph does not fit in memory; choose smaller constants",
    })
  })
})
