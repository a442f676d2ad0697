import { Effect, Option, Schema } from "effect"
import * as fc from "fast-check"
import fs from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, afterEach, beforeEach, expect, it, vi } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import { type OpenFolder, openFolder } from "../../../../model-check/engine/checkpoint/checkpoint-folder.ts"
import { latestCheckpoint, Part } from "../../../../model-check/engine/checkpoint/checkpoint.ts"
import { CURRENT, LATEST_RELEASE, RELEASE, RULES } from "../../../../model-check/engine/checkpoint/stored-rules.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { SearchOptions } from "../../../../model-check/engine/explore/search-options.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import { ParallelSearch } from "../../../../model-check/engine/threads/parallel-search.ts"
import { Threads } from "../../../../model-check/engine/threads/threads.ts"
import { storedIdentityOf } from "../../../../model-check/engine/transfer/identity.ts"
import {
  add,
  type AnyModel,
  names,
  type Properties,
  range,
  record,
  set,
  symmetric,
  variables,
} from "../../../../src/index.ts"
import { staysPossible } from "../../../support/custom-property.ts"
import { naiveTwin } from "../../../support/naive-twin.ts"
import { replay } from "../../../support/replay.ts"
import { slow } from "../../../support/slow.ts"
import { everyKind, isDivisible, listsInstances, load, options } from "../threads/random-source.ts"
import { outcome, reportSummary, runToEnd, until, verdicts } from "../threads/report-summary.ts"
import { releaseReservedMemory } from "./reserved-memory.ts"

const root = fs.mkdtempSync(join(tmpdir(), "touchstone-checkpoint-"))
afterAll(releaseReservedMemory)
afterAll(() => fs.rmSync(root, { recursive: true }))

/** The naive twin is too slow for larger models. */
const MAX_STATES = 200

/** A checkpoint at the end of each level, and pages of one state. */
const sizes = {
  alone: 0,
  again: Infinity,
  page: 1,
  transferSize: 1,
  log2: 1,
  maxLog2: 12,
  transfer: 2 ** 16,
  rest: 0,
  kernel: 0,
  probe: 4,
  audit: 8,
}

const noWorkers = new Threads(0)

/** A search with checkpoints. */
const checkpointed = (
  model: AnyModel,
  options: SearchOptions,
  { folder = join(root, "kept"), given, threads = noWorkers }: {
    readonly folder?: string
    readonly threads?: Threads | undefined
    readonly given?: unknown
  } = {},
) =>
  new ParallelSearch(model, options, {
    threads,
    source: { module: new URL("../threads/random-source.ts", import.meta.url).href, model: model.name, given },
    sizes,
    folder: openFolder(folder, storedIdentityOf(model, options, { [RULES]: CURRENT, [RELEASE]: LATEST_RELEASE })),
  })

/** Simulates a crash: the process writes nothing more. */
class Killed extends Error {}

/** The number of written bytes and renames that remain until the injected failure. */
let left = Infinity
let failure: Error = new Killed()

beforeEach(() => {
  left = Infinity
  failure = new Killed()
  const { renameSync, writeSync } = fs
  vi.spyOn(fs, "writeSync").mockImplementation((descriptor: number, bytes: any, at: any) => {
    const all = bytes as Uint8Array
    const written = writeSync(descriptor, all, at as number, Math.min(left, all.length - (at as number)))
    left -= written
    if (left <= 0) throw failure
    return written
  })
  vi.spyOn(fs, "renameSync").mockImplementation((from, to) => {
    if (--left <= 0) throw failure
    renameSync(from, to)
  })
  vi.spyOn(fs, "fsyncSync").mockReturnValue()
})
afterEach(() => void vi.restoreAllMocks())

/** Runs a search that crashes after each of these byte counts in turn, and then resumes it to completion. */
const runWithCrashes = (model: AnyModel, options: SearchOptions, kills: ReadonlyArray<number>) => {
  fs.rmSync(join(root, "kept"), { recursive: true, force: true })
  for (const bytes of kills) {
    left = bytes
    try {
      return runToEnd(checkpointed(model, options))
    } catch (error) {
      if (!(error instanceof Killed)) throw error
    }
  }
  left = Infinity
  return runToEnd(checkpointed(model, options))
}

const kills = fc.array(fc.oneof(fc.nat(3_000), fc.nat(30_000)), { maxLength: 4 })

const counted = (report: Report) => ({ distinct: report.distinct, properties: verdicts(report) })

/** The twin's results. A partial or symmetry-reduced search is not comparable, so it gets its own results back. */
const countedByTwin = (model: AnyModel, report: Report) => {
  if (report.stopped !== undefined || report.symmetric !== undefined) return counted(report)
  const { distinct, properties } = naiveTwin(model)
  return { distinct, properties }
}

/** The results of an uninterrupted single-threaded search; `undefined` if the model is too large or invalid. */
const whole = (model: AnyModel, options: SearchOptions): unknown => {
  const search = new ExplicitSearch(model, { ...options, maxStates: MAX_STATES })
  const one = outcome(search)
  return search.stopped === "max-states" || typeof one === "string" ? undefined : one
}

it.each(everyKind({ graphs: 40, models: 15, "models of rich values": 10, "symmetric models": 15 }))(
  "agrees with an uninterrupted search on $runs random $kind, after any number of crashes",
  async ({ described, kind, runs }) => {
    await fc.assert(
      fc.property(described, options, kills, (described, options, kills) => {
        const model: AnyModel = load({ kind, described })
        fc.pre(isDivisible(model) && !listsInstances(described))
        const one = whole(model, options)
        fc.pre(one !== undefined)
        const report = runWithCrashes(model, options, kills)
        expect(reportSummary(report)).toEqual(one)
        expect(counted(report)).toEqual(countedByTwin(model, report))
      }),
      { numRuns: runs, ...replay },
    )
  },
  7_200_000,
)

/** Pools of zero, one and two workers. */
const pools = [noWorkers, new Threads(1), new Threads(2)]
afterAll(() => Promise.all(pools.map((threads) => threads.end())))

/** Removes a part of the last checkpoint, as if its thread had been killed before it could write it. */
const tear = (): void => {
  const folder = join(root, "kept")
  const run = fs.readdirSync(folder).findLast((name) => name.startsWith("run-")) as string
  const parts = [0, 1, 2].flatMap((thread) =>
    [0, 1].flatMap((parity) => {
      const part = Part.read({ folder, run }, thread, parity)
      part?.close()
      return part === undefined
        ? []
        : [{ number: part.header.number, path: join(folder, run, `${thread}.${parity}`) }]
    })
  )
  const last = parts.findLast(({ number }) => parts.every((part) => part.number <= number))
  if (last !== undefined) fs.rmSync(last.path)
}

it.each(
  everyKind({
    graphs: 10,
    "symmetric models": 5,
    models: 2,
    systems: 1,
    "models of rich values": 1,
    "models with a constraint": 1,
  }),
)("resumes with a different number of threads on $runs random $kind", async ({ described, kind, runs }) => {
  const interrupts = fc.array(fc.tuple(fc.nat(2), fc.nat(40), fc.boolean()), { minLength: 1, maxLength: 3 })
  await fc.assert(
    fc.property(described, options, interrupts, fc.nat(2), (described, options, interrupts, last) => {
      const given = { kind, described }
      const model: AnyModel = load(given)
      fc.pre(isDivisible(model) && !listsInstances(described))
      const one = whole(model, options)
      fc.pre(one !== undefined)
      fs.rmSync(join(root, "kept"), { recursive: true, force: true })
      for (const [threads, states, isTorn] of interrupts) {
        const search = checkpointed(model, options, { threads: pools[threads], given })
        until(() => search.run(0) || search.progress().distinct >= states)
        search.stop("interrupted")
        runToEnd(search)
        if (isTorn) tear()
      }
      const report = runToEnd(checkpointed(model, options, { threads: pools[last], given }))
      expect(reportSummary(report)).toEqual(one)
      expect(counted(report)).toEqual(countedByTwin(model, report))
    }),
    { numRuns: runs, ...replay },
  )
}, 7_200_000)

const GRAPH = {
  kind: "graphs",
  described: { edges: Array.from({ length: 40 }, (_, at) => [at + 1, 2 * at, 3 * at + 1]), bad: 60, goal: 60 },
} as const

it("falls back to the previous checkpoint if a thread's part of the last one is missing", () => {
  const folder = join(root, "missing-part")
  const search = checkpointed(load(GRAPH), {}, { folder, threads: pools[1], given: GRAPH })
  until(() => search.run(0) || search.progress().distinct >= 50)
  search.stop("interrupted")
  runToEnd(search)
  const runFolder = { folder, run: "run-1" }
  const numbers = () => latestCheckpoint(runFolder)!.map((part) => (part.close(), part.header.number))
  const [last] = numbers() as [number]
  expect(numbers()).toEqual([last, last])
  fs.rmSync(join(folder, "run-1", `1.${last % 2}`))
  expect(numbers()).toEqual([last - 1, last - 1])
})

slow("loses no state if a level ends just as an idle thread's wait times out", () => {
  // Every wake-up of this thread is reported as a timeout.
  const { wait } = Atomics
  let wakeUps = 0
  vi.spyOn(Atomics, "wait").mockImplementation((...given) => {
    if (wait(...given) !== "timed-out") wakeUps++
    return "timed-out"
  })
  const model = load(GRAPH)
  const one = whole(model, {})
  for (let round = 0; round < 8; round++) {
    fs.rmSync(join(root, "kept"), { recursive: true, force: true })
    const search = checkpointed(model, {}, { threads: pools[2], given: GRAPH })
    until(() => search.run(0) || search.progress().distinct >= 10 + 5 * round)
    wakeUps = 0
    until(() => search.run(0) || wakeUps > 0)
    // This thread writes its part of the new level, and the others get time for theirs.
    search.run(0)
    wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20)
    // Not an interrupt, which would write one more checkpoint.
    search.stop("error")
    runToEnd(search)
    expect(reportSummary(runToEnd(checkpointed(model, {})))).toEqual(one)
  }
}, 600_000)

const language = variables({ n: Schema.Int, other: [0, 1] })
const counter = (
  { bound = 90, first = 0, name = "counter", step = 1 }: {
    readonly bound?: number
    readonly first?: number
    readonly name?: string
    readonly step?: number
  } = {},
  properties: Properties = { low: language.always((s) => s.n <= 100) },
): AnyModel =>
  language.model({
    name,
    initial: { n: first, other: 0 },
    actions: { up: language.action((s) => s.n < bound && { n: s.n + step }) },
    properties,
  })

/** Checkpoints the first levels of the counter. */
const checkpointAt = (name: string) => {
  const checkpoint = { folder: join(root, name) }
  runToEnd(checkpointed(counter(), { maxDepth: 9 }, { folder: checkpoint.folder }))
  return checkpoint
}

const rejection = async (model: AnyModel, options: CheckOptions) => {
  const { reason } = await Effect.runPromise(Effect.flip(check(model, options)))
  return reason.message
}

it("resumes with different limits, and again after the search has finished", async () => {
  const checkpoint = checkpointAt("limits")
  for (const _ of [1, 2]) {
    expect(await Effect.runPromise(check(counter(), { checkpoint }))).toMatchObject({ verdict: "holds", distinct: 91 })
  }
})

it.each<{ readonly other: AnyModel; readonly options?: CheckOptions; readonly reason: string }>([
  { other: counter({ name: "another" }), reason: "the model changed from counter to another" },
  { other: counter(), options: { seed: 7 }, reason: "the seed changed from 0 to 7" },
  { other: counter(), options: { keepGoing: true }, reason: "the option keepGoing changed from false to true" },
  { other: counter({}, { low: language.always((s) => s.n <= 99) }), reason: "the property low has changed" },
  { other: counter({}, {}), reason: "the property low was removed" },
  { other: counter({ first: 1 }), reason: "the initial states have changed" },
  { other: counter({ step: 2 }), reason: "the model behaves differently now (it no longer reaches a stored state)" },
])("rejects a checkpoint if $reason", async ({ options, other, reason }) => {
  const checkpoint = checkpointAt("other")
  expect(await rejection(other, { ...options, checkpoint })).toContain(`belongs to a different search: ${reason}; `)
})

it("rejects a checkpoint with different inputs or an unsupported format", async () => {
  const checkpoint = { ...checkpointAt("given"), given: { "the region": "eu" } }
  expect(await rejection(counter(), { checkpoint })).toContain("belongs to a different search: the region is new; ")
  fs.writeFileSync(join(checkpoint.folder, "search.json"), `{ "format": 1, "search": {} }`)
  expect(await rejection(counter(), { checkpoint })).toContain("has format 1, but this version reads 2 to 4")
})

it("reports a corrupt state journal", async () => {
  const { folder } = checkpointAt("damaged")
  const path = join(folder, "run-1", "0.states")
  const bytes = fs.readFileSync(path)
  bytes[20] = 1 ^ bytes[20]
  fs.writeFileSync(path, bytes)
  expect(await rejection(counter(), { checkpoint: { folder } })).toBe(
    `the checkpoint in ${folder} is damaged; delete it to start over`,
  )
})

it("falls back to the previous run if a checkpoint was partly deleted", async () => {
  const checkpoint = checkpointAt("removed")
  const [run, half] = ["run-1", "run-2"].map((name) => join(checkpoint.folder, name)) as [string, string]
  fs.cpSync(run, half, { recursive: true })
  fs.rmSync(join(half, "0.states"))
  expect(await Effect.runPromise(check(counter(), { checkpoint }))).toMatchObject({ verdict: "holds", distinct: 91 })
})

slow("fails with its partial results if the disk is full, and can resume", async () => {
  const checkpoint = { folder: join(root, "full") }
  failure = Object.assign(new Error(), { code: "ENOSPC", errno: -28 })
  left = 10_000
  const model = counter({ bound: 17_000 }, { low: language.always((s) => s.n !== 7) })
  const { reason, report } = await Effect.runPromise(Effect.flip(check(model, { checkpoint, keepGoing: true })))
  expect(reason.message).toBe(`the checkpoint in ${checkpoint.folder} cannot be accessed: no space left on device`)
  expect(report).toMatchObject({ verdict: "violated", stopped: "error", properties: [{ verdict: "violated" }] })
  left = Infinity
  expect(await Effect.runPromise(check(model, { checkpoint, keepGoing: true }))).toMatchObject({ distinct: 17_001 })
})

it.each<{ readonly options: CheckOptions; readonly properties?: Properties; readonly reason: string }>([
  { options: { exact: true }, reason: "the exact option stores whole states" },
  { options: { search: "dfs" }, reason: `search is "dfs"` },
  { options: { search: "walk" }, reason: `search is "walk"` },
  {
    options: {},
    properties: { ends: staysPossible((s) => s.n === 9) },
    reason: "ends needs the whole state graph",
  },
])("rejects the checkpoint option if $reason", async ({ options, properties, reason }) => {
  const checkpoint = { folder: join(root, "none") }
  expect(await rejection(counter({}, properties), { ...options, checkpoint })).toBe(
    `this search does not support checkpoints: ${reason}`,
  )
  expect(fs.existsSync(checkpoint.folder)).toBe(false)
})

slow("reads traces from disk when memory is short", () => {
  const { action, model, reachable } = variables({ a: range(0, 63), b: range(0, 63), c: range(0, 127) })
  const cube = model({
    name: "cube",
    initial: { a: 0, b: 0, c: 0 },
    actions: {
      up: action({ of: ["a", "b", "c"] }, (s, { of }) => s[of] < (of === "c" ? 127 : 63) && { [of]: s[of] + 1 }),
    },
    properties: { corner: reachable((s) => s.a === 63 && s.b === 63 && s.c === 127) },
  })
  const searched = (memory: number, checkpoint?: OpenFolder) =>
    runToEnd(
      new ParallelSearch(
        cube,
        { memory },
        { threads: noWorkers, source: { module: "", model: "" }, ...checkpoint && { folder: checkpoint } },
      ),
    )
  // That is enough for the states, and too little for a kernel.
  const all = searched(2 ** 25)
  expect(all.verdict).toBe("holds")
  // The steps to all states take 4 MiB.
  const memory = all.memoryBytes - 2 ** 21
  expect(searched(memory).stopped).toBe("memory")
  const report = searched(memory, openFolder(join(root, "cube"), {}))
  expect(reportSummary(report)).toEqual(reportSummary(all))
  expect(report.properties[0]?.trace?.steps.at(-1)?.state).toEqual({ a: 63, b: 63, c: 127 })
})

slow("restores set-valued lists and the permutation of a witness under symmetry reduction", () => {
  const P = symmetric(names("p", 3))
  const { action, model, reachable } = variables({
    queue: Schema.Array(Schema.Literals(P)),
    served: record(P, Schema.Int),
  })
  const queue = model({
    name: "queue",
    initial: { queue: [], served: () => 0 },
    actions: {
      join: action({ p: P }, (s, { p }) => s.served[p] < 2 && !s.queue.includes(p) && { queue: [...s.queue, p] }),
      serve: action((s) => {
        const [first, ...others] = s.queue
        return first !== undefined && { queue: others, served: { [first]: s.served[first] + 1 } }
      }),
    },
    properties: { lastIsServed: reachable((s) => s.served.p3 > 0) },
  })
  const whole = reportSummary(runToEnd(new ExplicitSearch(queue)))
  for (let depth = 2; depth < whole.depth; depth++) {
    const given = { folder: join(root, `queue-${depth}`) }
    runToEnd(checkpointed(queue, { maxDepth: depth }, given))
    const report = runToEnd(checkpointed(queue, {}, given))
    expect(reportSummary(report)).toEqual(whole)
    expect(report.properties[0]?.trace?.steps.at(-1)?.state["served"]).toEqual({ p1: 0, p2: 0, p3: 1 })
  }
})

class Point extends Schema.Class<Point>("Point")({ x: Schema.Int }) {}

/** Moves a point, and remembers where it was. */
const moving = (point: typeof Point | typeof Schema.Any): AnyModel => {
  const { action, model } = variables({ at: point, before: Schema.Option(Schema.Int), seen: set(point) })
  return model({
    name: "moving",
    initial: { at: new Point({ x: 0 }), before: Option.none(), seen: [] },
    actions: {
      go: action({ by: [1, 2] }, (s, { by }) => {
        const { x } = s.at as Point
        return x < 9 && { at: new Point({ x: x + by }), before: Option.some(x), seen: add(s.at) }
      }),
    },
  })
}

it("restores class instances through the Schemas of their variables", async () => {
  const whole = reportSummary(runToEnd(new ExplicitSearch(moving(Point))))
  const given = { folder: join(root, "instances") }
  runToEnd(checkpointed(moving(Point), { maxDepth: 5 }, given))
  expect(reportSummary(runToEnd(checkpointed(moving(Point), {}, given)))).toEqual(whole)
  expect(await rejection(moving(Schema.Any), { checkpoint: { folder: join(root, "any") } })).toContain(
    "cannot store class instances that are not described by a Schema of the model's variables",
  )
})
