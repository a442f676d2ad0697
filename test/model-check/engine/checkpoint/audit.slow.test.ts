import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import fs from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, afterEach, beforeEach, expect, it, vi } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import {
  type AnyModel,
  composedProcess,
  implies,
  machine,
  named,
  range,
  system,
  unordered,
  variables,
} from "../../../../src/index.ts"
import { naiveTwin } from "../../../support/naive-twin.ts"
import { reaching } from "../../../support/reaching.ts"
import { runnersInMemory, searchAsRunner } from "../cluster/runners-in-memory.ts"
import { graphDescription, load } from "../threads/random-source.ts"
import { verdicts } from "../threads/report-summary.ts"
import { releaseReservedMemory } from "./reserved-memory.ts"

const root = fs.mkdtempSync(join(tmpdir(), "touchstone-audit-"))
afterAll(releaseReservedMemory)
afterAll(() => fs.rmSync(root, { recursive: true, force: true }))
beforeEach(() => void vi.spyOn(fs, "fsyncSync").mockReturnValue())
afterEach(() => void vi.restoreAllMocks())

/** Writes a checkpoint of one model, and resumes it with another. Gives the report, or the error's message. */
const resumed = async (before: AnyModel, after: AnyModel, maxDepth = 5) => {
  fs.rmSync(root, { recursive: true, force: true })
  const options = { checkpoint: { folder: root }, keepGoing: true }
  await Effect.runPromise(check(before, { ...options, maxDepth }))
  return Effect.runPromise(Effect.catch(check(after, options), ({ message }) => Effect.succeed(message)))
}

const language = variables({ n: range(0, 20), isLogged: [false, true] })

/** The source text is the same whatever the settings are, as when they come from the environment. */
const batch = ({ bad = -1, end = 20, goal = 2, jump = -1, skipsLog = false } = {}): AnyModel =>
  language.model({
    name: "batch",
    initial: { n: 0, isLogged: false },
    actions: {
      log: language.action((s) => s.n === 0 && { isLogged: true }),
      work: language.action((s) => (s.isLogged || skipsLog) && s.n < 20 && { n: s.n + 1 }),
    },
    properties: {
      loggedFirst: language.always((s) => s.n === 0 || s.isLogged),
      good: language.always((s) => s.n !== bad),
      smooth: language.step((_, after) => after.n !== jump),
      reaches: language.reachable((s) => s.n === goal),
      ends: language.deadlockFree((s) => s.n === end),
    },
  })

it.each([
  [{}, { skipsLog: true }, "a stored state has a new successor"],
  [{ skipsLog: true }, {}, "it no longer reaches a stored state"],
  [{}, { bad: 1 }, "the property good has a different result in a stored state"],
  [{ bad: 1 }, {}, "the property good has a different result in a stored state"],
  [{}, { jump: 2 }, "the property smooth has a different result in a stored state"],
  [{}, { goal: -1 }, "the property reaches has a different result in a stored state"],
])("rejects a model that went from %j to %j", async (before, after, how) => {
  expect(await resumed(batch(before), batch(after))).toContain(`the model behaves differently now (${how})`)
})

it("accepts a model that differs only beyond the stored states", async () => {
  expect(verdicts(await resumed(batch(), batch({ bad: 9 })) as Report)["good"]).toEqual({
    verdict: "violated",
    steps: 10,
  })
})

it("rejects a new successor in a cluster", async () => {
  fs.rmSync(root, { recursive: true, force: true })
  const runCluster = (model: AnyModel, maxDepth: number) =>
    Promise.all(
      runnersInMemory(3).map((runners) => searchAsRunner(model, { maxDepth }, runners, join(root, `${runners.self}`))),
    )
  await runCluster(batch(), 6)
  for (const error of await runCluster(batch({ skipsLog: true }), Infinity)) {
    expect(String(error)).toContain("a stored state has a new successor")
  }
  expect(await runCluster(batch(), Infinity)).toMatchObject(range(1, 3).map(() => ({ verdict: "holds", distinct: 22 })))
})

const { input, next, process } = machine({ durable: { n: Schema.Int }, messages: Schema.TaggedStruct("None", {}) })
// The two differ only beyond the checkpoint, where no audit looks.
const counters = [
  process({ initial: { n: 0 }, inputs: { up: input(({ n }) => next({ n: Math.min(n + 1, 20) })) } }),
  process({ initial: { n: 0 }, inputs: { up: input(({ n }) => next({ n: Math.min(n + 1, 21) })) } }),
]
const alone = (one: any) => system({ name: "alone", processes: [named("p", one)], network: unordered() }).model()
const withInvariant = (holds: (s: any) => boolean) => ({ ...batch(), properties: { low: language.always(holds) } })

it.each<readonly [string, ReadonlyArray<AnyModel>]>([
  ["p.inputs.up", counters.map(alone)],
  ["p.roles.counter.inputs.up", counters.map((counter) => alone(composedProcess({ counter })))],
  ["low.conclusion", [
    withInvariant(implies(() => true, (s) => s.n < 30)),
    withInvariant(implies(() => true, (s) => s.n < 19)),
  ]],
])("rejects a model whose function %s was edited", async (name, [before, after]) => {
  expect(await resumed(before, after)).toContain(`the function ${name} has changed`)
})

it("rejects a model whose variables were reordered", async () => {
  const { isLogged, n } = batch().variables
  expect(await resumed(batch(), { ...batch(), variables: { isLogged, n } })).toContain("the order of the variables")
})

it("gives the twin's result for a randomly changed graph, or rejects it", async () => {
  const outcomes = { accepted: 0, rejected: 0 }
  const change = fc.record({
    node: fc.nat(6),
    to: fc.array(fc.nat(39), { maxLength: 3 }),
    bad: fc.nat(8),
    goal: fc.nat(8),
  }, {
    requiredKeys: ["node", "to"],
  })
  await fc.assert(
    fc.property(graphDescription, change, fc.integer({ min: 2, max: 6 }), async (graph, change, depth) => {
      const { node, to, ...targets } = change
      const edges = graph.edges.with(node % graph.edges.length, to)
      const after = load({ kind: "graphs", described: { ...graph, ...targets, edges } })
      const report = await resumed(load({ kind: "graphs", described: graph }), after, depth)
      outcomes[typeof report === "string" ? "rejected" : "accepted"]++
      const summary = (
        { distinct, properties }: Pick<ReturnType<typeof naiveTwin>, "distinct" | "properties">,
      ) => [distinct, Object.values(properties).map(({ verdict }) => verdict)]
      const actual = typeof report === "string"
        ? report.includes("behaves differently")
        : summary({ ...report, properties: verdicts(report) })
      expect(actual).toEqual(typeof report === "string" || summary(naiveTwin(after)))
    }),
    reaching(100, { accepted: 10, rejected: 10 }, () => outcomes),
  )
})
