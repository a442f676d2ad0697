/**
 * The law of insertion order: a model gets the verdict that plain JavaScript gives it, or an `OrderDependent` error. A
 * model that does not depend on the order, or in which it never varies, is accepted, and orders do not count as states.
 */
import { Effect } from "effect"
import * as fc from "fast-check"
import assert from "node:assert"
import { afterAll, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import { CompiledModel } from "../../../../model-check/engine/step/compiled-model.ts"
import { ParallelSearch } from "../../../../model-check/engine/threads/parallel-search.ts"
import { Threads } from "../../../../model-check/engine/threads/threads.ts"
import { reaching } from "../../../support/reaching.ts"
import { runToEnd, withFallback } from "../threads/report-summary.ts"
import { ignoresOrder, initialOf, inJavaScript, load, type Program, programs, successor } from "./ordered-programs.ts"

const threads = new Threads(1)
afterAll(() => threads.end())

/** Runs a comparison on random programs. It may fail only with an error about the order, and only with good reason. */
const assertLaw = async (
  runs: number,
  compare: (program: Program, expected: ReturnType<typeof inJavaScript>) => void,
) => {
  const seen = { rejected: 0, varying: 0, fixed: 0 }
  await fc.assert(
    fc.property(programs, (program) => {
      const expected = inJavaScript(program)
      fc.pre(expected.distinct <= 60)
      try {
        compare(program, expected)
        if (expected.varies) seen.varying++
        else if (!ignoresOrder(program)) seen.fixed++
      } catch (error) {
        const isAboutOrder = /insertion order of (state\.node\.)?[ab]\b.* use an array/.test(String(error))
        if (!isAboutOrder || ignoresOrder(program) || !expected.varies) throw error
        seen.rejected++
      }
    }),
    reaching(runs, { rejected: 5, varying: 5, fixed: 5 }, () => seen),
  )
}

const searching = (search: "bfs" | "dfs" | "dfid" | "symbolic") => (program: Program): Report =>
  Effect.runSync(check(load(program), { search, keepGoing: true }))

const AUDIT_ALL = { auditAll: true, keepGoing: true }

/** With pages of one state, so that each thread sees only some of the orders. */
const inThreads = (given: Program): Report => {
  const [model, options] = [load(given), { keepGoing: true }]
  const search = new ParallelSearch(model, options, {
    threads,
    source: { module: new URL("ordered-programs.ts", import.meta.url).href, model: "program", given },
    sizes: {
      alone: 0,
      again: 0,
      page: 1,
      transferSize: 1,
      log2: 1,
      maxLog2: 12,
      transfer: 2 ** 16,
      rest: 0,
      kernel: 0,
      probe: 1,
    },
  })
  return runToEnd(withFallback(model, options, search))
}

it.each([
  { name: "breadth-first search", search: searching("bfs") },
  { name: "depth-first search", search: searching("dfs") },
  { name: "iterative deepening", search: searching("dfid") },
  { name: "symbolic search", search: searching("symbolic") },
  { name: "auditAll", search: (program: Program) => Effect.runSync(check(load(program), AUDIT_ALL)) },
  { name: "two threads", search: inThreads },
])("holds for $name", async ({ search }) => {
  await assertLaw(60, (program, { distinct, verdict }) => {
    expect(search(program)).toMatchObject(verdict === "holds" ? { distinct, verdict } : { verdict })
  })
})

it("holds for random simulation", async () => {
  await assertLaw(60, (program, { verdict }) => {
    const report = Effect.runSync(check(load(program), { search: "walk", walks: 200, depth: 30 }))
    expect(report.verdict).toBe(verdict === "holds" ? "incomplete" : verdict)
  })
})

it("holds for a path that is taken step by step, as in a replay", async () => {
  const choices = await fc.sample(fc.noBias(fc.nat()), { numRuns: 40 })
  await assertLaw(100, (program) => {
    const compiled = new CompiledModel(load({ ...program, isSystem: false }))
    let [state, real] = [compiled.initial(), initialOf(program)]
    for (const choice of choices) {
      const steps = compiled.enabled(state)
      const step = steps[choice % steps.length]
      if (step === undefined) return
      state = step.state
      real = successor(real, step.action, String(step.parameters["key"])) || assert.fail("the step is disabled")
      expect(compiled.plain(state)["out"]).toBe(real.out)
    }
  })
})

it.each(["set", "map"] as const)("reorders a %s that is read only in some orders of another container", (second) => {
  const program: Program = {
    isSystem: false,
    representations: ["set", second, "set"],
    keys: ["q", "p", "r"],
    isFull: false,
    operations: ["addSorted", "copy", "touch", "add"],
    invariant: "both",
  }
  expect(inJavaScript(program).verdict).toBe("violated")
  expect(() => searching("bfs")(program)).toThrow("insertion order")
})
