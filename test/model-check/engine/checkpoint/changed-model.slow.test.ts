import { Schema } from "effect"
import * as fc from "fast-check"
import fs from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, afterEach, beforeEach, expect, it, vi } from "vitest"
import { LIVENESS_FORMAT, openFolder } from "../../../../model-check/engine/checkpoint/checkpoint-folder.ts"
import { ResumableSearch } from "../../../../model-check/engine/checkpoint/resumable-search.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { withoutLiveness } from "../../../../model-check/engine/explore/safety-model.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import { type AnyModel, fair, implies, range, variables } from "../../../../src/index.ts"
import { naiveReplay } from "../../../support/naive-twin.ts"
import { reaching } from "../../../support/reaching.ts"
import { runnersInMemory, searchAsRunner, TINY } from "../cluster/runners-in-memory.ts"
import { finished, lengths } from "../liveness/live-models.ts"

const folder = fs.mkdtempSync(join(tmpdir(), "touchstone-changed-"))
const clear = () => fs.rmSync(folder, { recursive: true, force: true })
afterAll(clear)
beforeEach(() => void vi.spyOn(fs, "fsyncSync").mockReturnValue())
afterEach(() => void vi.restoreAllMocks())

const ROWS = ["weak", "strong", "unfair", "goal", "trigger", "bad", "jump", "image", "bound"] as const
/** A model as data: for each of its functions, a number per state. For an action that is the length of its step. */
type Table = { readonly [Row in typeof ROWS[number]]?: ReadonlyArray<number | undefined> }

const lamp = variables({ isOn: [false, true] })
const blinking = lamp.model({
  name: "blinking",
  initial: [{ isOn: false }, { isOn: true }],
  actions: { toggle: lamp.action((s) => ({ isOn: !s.isOn })) },
  properties: { shines: lamp.infinitelyOften((s) => s.isOn) },
})

const language = variables({ at: Schema.Int })

/** The source text is the same for all tables, so only the audit can tell them apart. */
const modelOf = (table: Table): AnyModel => {
  const is = (row: keyof Table, value: number | undefined) => (s: { readonly at: number }) =>
    table[row]?.[s.at] === value
  const move = (row: keyof Table) =>
    language.action((s) => !is(row, undefined)(s) && { at: Math.max(0, s.at + table[row]![s.at]!) })
  return language.model({
    name: "table",
    initial: { at: 0 },
    actions: { weak: fair(move("weak"), "weak"), strong: fair(move("strong"), "strong"), unfair: move("unfair") },
    constraint: (s) => s.at < 4 || !is("bound", -1)(s),
    properties: {
      happens: language.eventually(is("goal", undefined)),
      follows: language.leadsTo(is("trigger", 1), is("goal", undefined)),
      settles: language.eventuallyAlways(is("goal", undefined)),
      good: language.always((s) => s.at === 0 || !is("bad", 2)(s)),
      guarded: language.always(implies(is("trigger", 0), () => true)),
      smooth: language.step((s, next) => !is("jump", next.at - s.at + 1)(s)),
      ends: language.deadlockFree(is("goal", undefined)),
      blinks: language.refines(blinking, { isOn: is("image", undefined) }, { liveness: true }),
    },
  })
}

type Run = (model: AnyModel, maxStates: number) => Promise<Report | Error>

const alone = (audit?: number): Run => async (model, maxStates) => {
  const sizes = { page: 1, rest: 1e6, ...audit !== undefined && { audit } }
  try {
    return finished(
      new ResumableSearch(model, { keepGoing: true, maxStates }, openFolder(folder, {}, LIVENESS_FORMAT), sizes),
    )
  } catch (error) {
    return error as Error
  }
}

const inCluster: Run = async (model, maxStates) => {
  const [first] = await Promise.all(
    runnersInMemory(2).map((runners) =>
      searchAsRunner(model, { keepGoing: true, maxStates }, runners, join(folder, `${runners.self}`), {
        ...TINY,
        audit: 100,
      })
    ),
  )
  return first
}

const resumed = async (run: Run, before: AnyModel, after: AnyModel, maxStates = 10_000) => {
  clear()
  await run(before, maxStates)
  return run(after, 10_000)
}

const resultsOf = (report: Report) => {
  const { coverage, depth, distinct, generated, outside, stuttering, vacuous } = report
  const enabled = coverage.map(({ enabled }) => enabled)
  return { depth, distinct, enabled, generated, outside, stuttering, vacuous, properties: lengths(report) }
}

const STATES = 6
const cell = fc.constantFrom(undefined, undefined, 1, 1, 1, 2, 2, 3, 0, -1)
const tables: fc.Arbitrary<Table> = fc.record(
  Object.fromEntries(ROWS.map((row) => [row, fc.array(cell, { minLength: STATES, maxLength: STATES })])),
)
/** Sets two adjacent cells of a row, which can also move a step or a violation to another state. */
const changes = fc.tuple(fc.constantFrom(...ROWS), fc.nat(STATES - 2), cell, cell)

it.each([
  ["with liveness", alone(), modelOf, 400],
  ["in a cluster", inCluster, (table: Table) => withoutLiveness(modelOf(table)), 60],
])("a resumed search of a changed model equals a fresh one, or is rejected: %s", async (_, run, make, runs) => {
  const seen = { accepted: 0, rejected: 0 }
  await fc.assert(
    fc.property(
      tables,
      changes,
      fc.integer({ min: 1, max: 12 }),
      async (table, [row, at, ...cells], maxStates) => {
        const [before, after] = [make(table), make({ ...table, [row]: table[row]!.toSpliced(at, 2, ...cells) })]
        const result = await resumed(run, before, after, maxStates)
        const isRejected = result instanceof Error && result.message.includes("behaves differently")
        seen[isRejected ? "rejected" : "accepted"]++
        // A rejected checkpoint must still serve the model that wrote it.
        const [model, report] = isRejected ? [before, await run(before, 10_000)] : [after, result]
        if (report instanceof Error) throw report
        expect(resultsOf(report)).toEqual(resultsOf(finished(new ExplicitSearch(model, { keepGoing: true }))))
        for (const { name, parameters, trace } of report.properties) {
          if (trace === undefined || trace.loop !== undefined) continue
          expect(naiveReplay(withoutLiveness(model), trace, name, parameters)).toBeUndefined()
        }
      },
    ),
    reaching(runs, { accepted: runs / 6, rejected: runs / 6 }, () => seen),
  )
})

const chain = range(1, 700).map(() => 1)
const only = (at: number, value: number) => chain.map((_, state) => state === at ? value : undefined)
/** A chain with dead ends. These are not on the path to the last state, so a small sample lacks them. */
const comb: Table = { weak: chain, goal: chain, strong: chain.map(() => 1_000).fill(0, 600) }

it.each<readonly [Table, string]>([
  [{ unfair: only(401, -1) }, "a stored state has a new step to an earlier state"],
  [{ unfair: only(401, 900) }, "a stored state has a new step to an earlier state"],
  [{ unfair: only(401, 5) }, "a stored state has a shorter path"],
  [{ trigger: only(401, 1) }, "the property follows has a different result in a stored state"],
  [{ image: only(401, 1) }, "the property blinks has a different result in a stored state"],
  [{ weak: chain.with(699, 0), unfair: only(699, 1) }, "a stored path leads elsewhere"],
])("a partial sample rejects change %#", async (change, how) => {
  expect(String(await resumed(alone(8), modelOf(comb), modelOf({ ...comb, ...change })))).toContain(how)
})
