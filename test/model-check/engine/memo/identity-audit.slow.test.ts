/**
 * The law of identities: a model gets the verdict that plain JavaScript gives it, or an `IdentityDependent` error if
 * that verdict differs from the one on the checker's copies, or if plain JavaScript cannot follow their counterexample.
 */
import { Effect, Equal, Result, Schema } from "effect"
import * as fc from "fast-check"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, expect, it } from "vitest"
import { Budget } from "../../../../model-check/check/budget.ts"
import { check } from "../../../../model-check/check/check.ts"
import { type CheckOptions, engineOptions } from "../../../../model-check/check/options.ts"
import { OrderReview } from "../../../../model-check/check/order-review.ts"
import { searchOf } from "../../../../model-check/check/phase-search.ts"
import { ParallelSearch } from "../../../../model-check/engine/threads/parallel-search.ts"
import { Threads } from "../../../../model-check/engine/threads/threads.ts"
import { THREAD_SIZES } from "../../../../model-check/engine/thresholds.ts"
import { type AnyModel, variables } from "../../../../src/index.ts"
import { orderIndependent } from "../../../../src/model/reduction/order-independent.ts"
import { withSplit } from "../../../support/forced-split.ts"
import { reaching } from "../../../support/reaching.ts"
import { long } from "../../../support/slow.ts"
import { releaseReservedMemory } from "../checkpoint/reserved-memory.ts"
import { runToEnd } from "../threads/report-summary.ts"
import { load } from "./counting-editor.ts"

const threads = new Threads(1)
afterAll(() => threads.end())
afterAll(releaseReservedMemory)

const Item = Schema.Struct({ v: Schema.Finite })
const declared = { a: Item, b: Item, items: Schema.Array(Item), flag: Schema.Boolean, steps: Schema.Int }
const { action, always, model } = variables(declared)

type Item = typeof Item.Type
interface State {
  readonly a: Item
  readonly b: Item
  readonly items: ReadonlyArray<Item>
  readonly flag: boolean
}

const NONE: Item = { v: 0 }
const INITIAL: State = { a: { v: 0 }, b: { v: 0 }, items: [], flag: false }
const STEPS = 4

const UPDATES: { readonly [name: string]: (s: State) => Partial<State> } = {
  alias: (s) => ({ b: s.a }),
  copy: (s) => ({ b: { ...s.a } }),
  swap: (s) => ({ a: s.b, b: s.a }),
  reset: () => ({ a: NONE }),
  toggle: (s) => ({ a: { v: 1 - s.a.v } }),
  negate: (s) => ({ a: { v: s.a.v === 0 ? -s.a.v : s.a.v } }),
  push: (s) => ({ items: [...s.items, s.a].slice(-2) }),
  pop: (s) => ({ b: s.items[0] ?? s.b, items: s.items.slice(1) }),
  remove: (s) => ({ items: s.items.filter((item) => item !== s.b) }),
  unique: (s) => ({ items: [...new Set(s.items)] }),
  compare: (s) => ({ flag: s.a === s.b }),
  divide: (s) => ({ flag: 1 / s.b.v < 0 }),
}

const INVARIANTS: { readonly [name: string]: (s: State) => boolean } = {
  flag: (s) => !s.flag,
  distinct: (s) => s.a !== s.b,
  absent: (s) => !s.items.includes(s.b),
  some: (s) => s.b !== NONE,
  twins: (s) => s.items.length < 2 || s.items[0] === s.items[1],
  signs: (s) => s.a.v !== s.b.v || Object.is(s.a.v, s.b.v),
  short: (s) => s.items.length < 2 || s.b.v === 0,
}

/** Tries all runs, without comparing states. */
const holdsInJavaScript = (names: ReadonlyArray<string>, invariant: string, s = INITIAL, left = STEPS): boolean =>
  INVARIANTS[invariant](s) &&
  (left === 0 || names.every((name) => holdsInJavaScript(names, invariant, { ...s, ...UPDATES[name](s) }, left - 1)))

/** Whether the checker's copies have a counterexample that plain JavaScript does not follow to a violation. */
const hasSpuriousTrace = (checked: AnyModel, invariant: string, options: CheckOptions): boolean => {
  const { trace } = Effect.runSync(check(orderIndependent(checked), options)).properties[0]
  if (trace === undefined) return false
  const s = { ...INITIAL }
  for (const [steps, { action, state }] of trace.steps.entries()) {
    if (action !== null) Object.assign(s, UPDATES[action](s))
    if (!Equal.equals<unknown, unknown>({ ...s, steps }, state)) return true
  }
  return INVARIANTS[invariant](s)
}

const modelOf = (names: ReadonlyArray<string>, invariant: string): AnyModel =>
  model({
    name: "program",
    initial: { ...INITIAL, steps: 0 },
    actions: Object.fromEntries(
      names.map((name) => [name, action((s) => s.steps < STEPS && { ...UPDATES[name](s), steps: s.steps + 1 })]),
    ),
    properties: { invariant: always(INVARIANTS[invariant]) },
  })

const outcomeOf = (checked: AnyModel, options: CheckOptions): string =>
  Result.match(Effect.runSync(Effect.result(check(checked, options))), {
    onSuccess: ({ remarks = [], verdict }) => [verdict, ...remarks].join("; "),
    onFailure: ({ reason }) => reason._tag,
  })

it("holds for random programs", async () => {
  const seen = { holds: 0, violated: 0, wronglyHolds: 0, wronglyViolated: 0 }
  await fc.assert(
    fc.property(
      fc.shuffledSubarray(Object.keys(UPDATES), { minLength: 2, maxLength: 4 }),
      fc.constantFrom(...Object.keys(INVARIANTS)),
      fc.constantFrom("bfs", "dfs"),
      (names, invariant, search) => {
        const expected = holdsInJavaScript(names, invariant) ? "holds" : "violated"
        const unaudited = outcomeOf(orderIndependent(modelOf(names, invariant)), { search })
        seen[unaudited === expected ? expected : unaudited === "holds" ? "wronglyHolds" : "wronglyViolated"]++
        // A late constant may leave a remark, but the verdict must be right all the same.
        expect(outcomeOf(modelOf(names, invariant), { search }).replace(/; only a sample .*/, "")).toBe(
          unaudited === expected && !hasSpuriousTrace(modelOf(names, invariant), invariant, { search })
            ? expected
            : "IdentityDependent",
        )
        if (search === "dfs") return
        // A split search keeps other copies, so it may have a spurious trace where the ordinary one has none.
        const split = withSplit(() => outcomeOf(modelOf(names, invariant), {}))
        expect([expected, "IdentityDependent"]).toContain(split.replace(/; only a sample .*/, ""))
      },
    ),
    reaching(250, { holds: 60, violated: 10, wronglyHolds: 10, wronglyViolated: 1 }, () => seen),
  )
})

long("holds with auditAll for random programs that start after the first calls, or else a remark says so", async () => {
  const seen = { missed: 0, holds: 0 }
  await fc.assert(
    fc.property(
      fc.shuffledSubarray(Object.keys(UPDATES), { minLength: 1, maxLength: 2 }),
      fc.constantFrom(...Object.keys(INVARIANTS)),
      (names, invariant) => {
        const expected = holdsInJavaScript(names, invariant)
        // A violation that the checker's copies show too is no test of the audits.
        fc.pre(outcomeOf(orderIndependent(modelOf(names, invariant)), {}) === "holds")
        const late = model({
          name: "late program",
          initial: { ...INITIAL, steps: -6_200 },
          actions: {
            step: action(
              { name: names },
              (s, { name }) => s.steps < STEPS && { ...s, ...s.steps >= 0 && UPDATES[name](s), steps: s.steps + 1 },
            ),
          },
          properties: { invariant: always((s) => INVARIANTS[invariant]({ ...s }) || s.steps < 0) },
        })
        expect(outcomeOf(late, { auditAll: true })).toBe(expected ? "holds" : "IdentityDependent")
        if (expected) return void seen.holds++
        const sampled = outcomeOf(late, {})
        expect(sampled).toMatch(/^IdentityDependent$|^holds; only a sample .* object identity/)
        if (sampled !== "IdentityDependent") seen.missed++
      },
    ),
    reaching(8, { missed: 1, holds: 1 }, () => seen),
  )
})

it("keeps a suspicion in a checkpoint", ({ onTestFinished }) => {
  const folder = mkdtempSync(join(tmpdir(), "touchstone-identities-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const early = model({
    name: "early",
    initial: { ...INITIAL, steps: 0 },
    actions: {
      alias: action((s) => s.steps === 0 && { b: s.a }),
      tick: action((s) => s.steps < 50 && { steps: s.steps + 1 }),
    },
    properties: { distinct: always((s) => s.steps !== 1 || s.a !== s.b) },
  })
  expect(outcomeOf(early, { checkpoint: { folder }, maxDepth: 10 })).toMatch(/^incomplete/)
  expect(outcomeOf(early, { checkpoint: { folder } })).toBe("IdentityDependent")
})

it.each(["identity", "negativeZero"] as const)("finds a dependence on %s after a search on two threads", (given) => {
  const [editor, module] = [load(given), new URL("counting-editor.ts", import.meta.url).href]
  const options = { threads: { count: 2, module } }
  // With `alone: 0`, the search starts only once the worker has joined.
  const sizes = { ...THREAD_SIZES, alone: 0, page: 1, transferSize: 1, maxLog2: 16, transfer: 2 ** 16, probe: 1 }
  const parallel = { threads, sizes, source: { module, model: editor.name, given } }
  let parallelSearches = 0
  const review = new OrderReview((phase, own) => {
    if (!phase.on.has("threads")) return searchOf(phase, own)
    parallelSearches++
    return Object.assign(new ParallelSearch(editor, engineOptions(own), parallel), { end: () => {} })
  })
  const report = runToEnd(review.runPlan(editor, options))
  expect([report.verdict, parallelSearches]).toEqual(["holds", 1])
  expect(() => [...review.run(editor, report, options, new Budget({}))])
    .toThrow(expect.objectContaining({ _tag: "IdentityDependent", distinction: given }))
})
