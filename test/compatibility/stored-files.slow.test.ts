import { Effect, Schema } from "effect"
import { cpSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { afterAll, describe, expect, it } from "vitest"
import { check } from "../../model-check/check/check.ts"
import { SET_ASIDE } from "../../model-check/engine/checkpoint/checkpoint-folder.ts"
import { CheckResult } from "../../model-check/report/reporters/result-schema.ts"
import { isSuite } from "../../model-check/suite-definition/suite.ts"
import * as twoPhaseCommit from "../../model-check/suites/commit/two-phase-commit.ts"
import { replay, traceCodec } from "../../model-check/testing/replay.ts"
import { type AnyModel, variables } from "../../src/index.ts"
import { run } from "../model-check/cli/in-process.ts"
import { releaseReservedMemory } from "../model-check/engine/checkpoint/reserved-memory.ts"
import { runnersInMemory, searchAsRunner } from "../model-check/engine/cluster/runners-in-memory.ts"
import { RELEASED, releasedProject } from "./project.ts"

afterAll(releaseReservedMemory)

const project = releasedProject()
const textOf = (name: string) => readFileSync(join(project, name), "utf8")
const imported = (name: string): Promise<any> => import(pathToFileURL(join(project, name)).href)
const examples = await imported("models.mjs")

describe("a checkpoint of 0.3.0", () => {
  // A symmetric model; a system with faults, written by two threads; a system with a clock.
  it.each(["workers", "lossy", "timed"] as const)("resumes, and again after its migration: %s", async (name) => {
    const checkpoint = { folder: join(project, "checkpoints", name) }
    // A search that started over would stop after the initial state.
    const loaded = await Effect.runPromise(check(examples[name], { checkpoint, maxDepth: 1 }))
    expect(loaded.distinct).toBe({ workers: 19, lossy: 101, timed: 16 }[name])
    expect(JSON.parse(textOf(`checkpoints/${name}/search.json`))).toMatchObject({ format: 3 })
    expect(await Effect.runPromise(check(examples[name], { checkpoint }))).toMatchObject(RELEASED[name])
  })

  it("resumes in a cluster", async () => {
    const together = (maxDepth: number) =>
      Promise.all(
        runnersInMemory(2).map((runners) =>
          searchAsRunner(examples.lossy, { maxDepth }, runners, join(project, `checkpoints/runner-${runners.self + 1}`))
        ),
      )
    expect(await together(1)).toMatchObject([{ distinct: 101 }, { distinct: 101 }])
    expect(await together(Infinity)).toMatchObject([RELEASED.lossy, RELEASED.lossy])
  })

  const editedCopy = async (name: "workers" | "lossy", from: string, to: string) => {
    const checkpoint = { folder: join(project, `edited-${name}`) }
    cpSync(join(import.meta.dirname, "0.3.0/checkpoints", name), checkpoint.folder, { recursive: true })
    writeFileSync(join(project, `${name}.mjs`), textOf("models.mjs").replace(from, to))
    return { checkpoint, edited: (await imported(`${name}.mjs`))[name] as AnyModel }
  }

  it("is searched again for an edited model, and its files are kept", async () => {
    const { checkpoint, edited } = await editedCopy("workers", "s.done[w] < 3", "s.done[w] <= 2")
    const first = await Effect.runPromise(check(edited, { checkpoint, maxDepth: 1 }))
    expect(first).toMatchObject({
      distinct: 1,
      remarks: [expect.stringContaining("the search started again")],
    })
    expect(await Effect.runPromise(check(edited, { checkpoint }))).toMatchObject(RELEASED.workers)
    const kept = { folder: join(checkpoint.folder, SET_ASIDE) }
    expect((await Effect.runPromise(check(examples.workers, { checkpoint: kept, maxDepth: 1 }))).distinct).toBe(19)
  })

  it("is searched again for a model that has gained a built-in property, which the stored states lack", async () => {
    const checkpoint = { folder: join(project, "gained") }
    cpSync(join(import.meta.dirname, "0.3.0/checkpoints/workers"), checkpoint.folder, { recursive: true })
    const { workers } = examples
    const gained = { ...workers, properties: { ...workers.properties, gained: variables({}).deadlockFree() } }
    expect(await Effect.runPromise(check(gained, { checkpoint, maxDepth: 1 })))
      .toMatchObject({ distinct: 1, remarks: [expect.stringContaining("the search started again")] })
  })

  it("is searched again for a handler that behaves differently, whose text its format lacks, and is kept", async () => {
    const pong = "Pong: (state) => next({ count: state.count + 1 })"
    const { checkpoint, edited } = await editedCopy("lossy", pong, "Pong: (state) => next(state)")
    expect(await Effect.runPromise(check(edited, { checkpoint, maxDepth: 1 })))
      .toMatchObject({ distinct: 1, remarks: [expect.stringContaining("the search started again")] })
    const kept = { folder: join(checkpoint.folder, SET_ASIDE) }
    expect(await Effect.runPromise(check(examples.lossy, { checkpoint: kept }))).toMatchObject(RELEASED.lossy)
  })
})

const later = releasedProject("0.4.0")

it.each(
  [
    [3, "safe", 38, { verdict: "holds", distinct: 112, generated: 449, depth: 17 }, ["holds"]],
    [4, "live", 91, { distinct: 432, generated: 1_729, depth: 17 }, ["holds", "holds", "holds", "violated"]],
  ] as const,
)("a checkpoint of 0.4.0 in format %i resumes", async (format, name, stored, whole, verdicts) => {
  const model = (await import(pathToFileURL(join(later, "models.mjs")).href))[name] as AnyModel
  const folder = join(later, "checkpoints", name)
  expect(JSON.parse(readFileSync(join(folder, "search.json"), "utf8"))).toMatchObject({ format })
  const options = { checkpoint: { folder }, keepGoing: true }
  expect((await Effect.runPromise(check(model, { ...options, maxDepth: 1 }))).distinct).toBe(stored)
  const report = await Effect.runPromise(check(model, options))
  expect(report).toMatchObject(whole)
  expect(report.properties.map(({ verdict }) => verdict)).toEqual(verdicts)
})

it("a history of 0.3.0 has the same verdict", async () => {
  const { stdout } = await run("judge", join(project, "history.jsonl"), "--as", "register", "--json")
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: "inconsistent",
    operations: 4,
    answered: 3,
    core: [{ line: 1 }, { line: 5 }, { line: 7 }],
  })
})

it.each([
  // Two bookings of one free morning. The scans exclude 12:00, and one has no lower bound.
  ["ranges.jsonl", "transactions", "snapshot-isolation", "consistent"],
  ["ranges.jsonl", "transactions", "serializable", "inconsistent"],
  // Without the mark on the second read, the stale first one would leave the verdict open.
  ["final-reads.jsonl", "grow-only-set", "convergent", "consistent"],
])("a history of 0.21.0 has the same verdict: %s as %s, %s", async (file, object, consistency, verdict) => {
  const path = join(import.meta.dirname, "0.21.0", file)
  const { stdout } = await run("judge", path, "--as", object, "--consistency", consistency, "--json")
  expect(JSON.parse(stdout)).toMatchObject({ verdict })
})

describe("a counterexample of 0.3.0 replays to its violation", () => {
  const configuration = Object.values(twoPhaseCommit).filter(isSuite).flatMap((suite) => suite.configurations)
    .find(({ name }) => name === "sabotage-unlogged-commit")!
  const model = configuration.model(configuration.constants)
  const outcome = (trace: Parameters<typeof replay>[1]) => {
    const { difference, trace: { steps }, violation } = replay(model, trace)
    return [difference, violation?.property, steps.length - 1]
  }

  it("from a trace", () => {
    const trace = Schema.decodeUnknownSync(traceCodec(model))(JSON.parse(textOf("trace.json")))
    expect(outcome(trace)).toEqual([undefined, "agreement", 10])
  })

  it("from a JSON result, of which no field is lost", () => {
    const stored: unknown = JSON.parse(textOf("result.json"))
    const result = Schema.decodeUnknownSync(CheckResult)(stored)
    expect(result).toEqual(stored)
    expect(outcome(result.properties.find(({ name }) => name === "agreement")!.trace!)).toEqual([
      undefined,
      "agreement",
      10,
    ])
  })

  it("from a path of the explorer", () => {
    expect(outcome(textOf("explorer-path.txt"))).toEqual([undefined, "agreement", 10])
  })
})

describe("a checkpoint of 0.16.0 with class instances", () => {
  const stored = releasedProject("0.16.0")

  it.each([
    ["table", 21, { verdict: "holds", distinct: 157, generated: 261, depth: 5 }],
    ["replicas", 55, { verdict: "holds", distinct: 639, generated: 1_489, depth: 9 }],
  ])("resumes with the counts of that release: %s", async (name, distinct, result) => {
    const { [name]: model } = await import(pathToFileURL(join(stored, "instances.mjs")).href)
    const checkpoint = { folder: join(stored, "checkpoints", name) }
    // A search that started over would stop after the initial state.
    expect(await Effect.runPromise(check(model, { checkpoint, maxDepth: 1 }))).toMatchObject({ distinct })
    expect(await Effect.runPromise(check(model, { checkpoint }))).toMatchObject(result)
  })
})
