import { Effect, Schema } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import type { CheckOptions } from "../../../model-check/check/options.ts"
import { runPlan } from "../../../model-check/check/run-plan.ts"
import type { Report } from "../../../model-check/engine/report.ts"
import { type AnyModel, variables } from "../../../src/index.ts"
import { modelOf } from "../../bench/application-designs.ts"
import { leastLoaded, saga } from "../../bench/table-designs.ts"
import { withoutSplit, withSplit } from "../../support/forced-split.ts"
import { scratchFolder } from "../../support/scratch-folder.ts"

const checked = (model: AnyModel, options?: CheckOptions): Report => Effect.runSync(check(model, options))

const trips = modelOf(saga(2))
const { always, reachable }: any = variables({})
const undone = (s: any): boolean => s.trips.every(({ flight }: any) => flight.status === "undone")

it("gives the report of the ordinary search, with the traces of the user's model", () => {
  const model = { ...trips, properties: { booked: always((s: any) => !undone(s)), undone: reachable(undone) } }
  const essence = ({ coverage, depth, distinct, generated, properties, stopped, verdict }: Report) => ({
    ...{ depth, distinct, generated, stopped, verdict },
    enabled: coverage.map(({ enabled }) => enabled),
    ends: properties.map(({ trace }) => [trace!.steps.length, trace!.steps.at(-1)!.state]),
  })
  const split = withSplit(() => checked(model))
  expect(split).toMatchObject({ verdict: "violated", tables: ["trips"] })
  expect(essence(split)).toEqual(essence(withoutSplit(() => checked(model))))
})

it("reports an error of the user's model without a second search", () => {
  const model = { ...trips, properties: { fails: always((s: any) => !undone(s) || s.trips[2].id === "") } }
  const { reason, report } = withSplit(() => Effect.runSync(Effect.flip(check(model))))
  expect(report).toMatchObject({ verdict: "incomplete", stopped: "error", tables: ["trips"] })
  expect(reason.message).toBe(withoutSplit(() => Effect.runSync(Effect.flip(check(model)))).reason.message)
})

it("keeps a violation that it has found just before it runs out of memory", () => {
  const { action, deadlockFree, model }: any = variables({ row: Schema.Struct({ n: Schema.Int, text: Schema.String }) })
  const next = (n: number, text: string) => ({ n: n + 1, text: n < 4 ? "" : n === 4 ? text : text.repeat(1e6) })
  const swelling = model({
    name: "swelling",
    initial: { row: { n: 0, text: "" } },
    actions: {
      write: action(
        { text: ["a", "b"] },
        ({ row }: any, { text }: any) => row.text !== "a" && { row: next(row.n, text) },
      ),
    },
    properties: { goesOn: deadlockFree() },
  })
  // Without decision trees, it takes calls to rebuild the trace.
  const report = withSplit(() => {
    const search = runPlan(swelling, { memory: 2e6, keepGoing: true })
    while (!search.run(Infinity));
    return search.report()
  }, { MAX_TREE_BYTES: 0 })
  expect(report).toMatchObject({ verdict: "violated", stopped: "memory", tables: ["row"] })
})

it("splits tables beside the command's default threads, but not for a checkpoint or requested threads", () => {
  const tablesUnder = (options: CheckOptions) => withSplit(() => checked(trips, options)).tables
  expect(tablesUnder({ threads: { count: 2, module: "", isDefault: true } })).toEqual(["trips"])
  expect(tablesUnder({ threads: { count: 2, module: "", available: () => 1 } })).toBeUndefined()
  expect(tablesUnder({ checkpoint: { folder: scratchFolder({}) } })).toBeUndefined()
})

it("claims no verdict in a partial report, or if it is stopped at any time", () => {
  for (let slices = 1, isOver = false; !isOver; slices *= 2) {
    const stop = new AbortController()
    let count = 0
    const onProgress: CheckOptions["onProgress"] = (_, partial) => {
      expect(partial().properties).toMatchObject([{ verdict: "incomplete" }])
      if (++count === slices) stop.abort()
    }
    const report = withSplit(() => checked(trips, { slice: 0.01, signal: stop.signal, onProgress }))
    isOver = count < slices
    expect(report).toMatchObject(isOver ? { verdict: "holds", distinct: 49 } : { verdict: "incomplete" })
  }
})

it("leaves a table whole if a row is an instance of a class", () => {
  class Counter extends Schema.Class<Counter>("Counter")({ n: Schema.Int }) {}
  const { action, always, model } = variables({ counter: Schema.Struct({ n: Schema.Int }) })
  const counting = model({
    name: "counting",
    initial: { counter: new Counter({ n: 0 }) },
    actions: { tick: action(({ counter: { n } }) => n < 5 && { counter: { n: n + 1 } }) },
    properties: { small: always(({ counter }) => counter.n <= 5) },
  })
  expect(withSplit(() => checked(counting))).toMatchObject({ verdict: "holds", distinct: 6 })
})

it("returns to the ordinary search if the functions read every row", () => {
  const seen = new Set<string>()
  const onProgress: CheckOptions["onProgress"] = (_, partial) => void seen.add(`${partial().tables}`)
  const thresholds = { TABLE_FORECAST: 64, TABLE_TRIAL_SHARE: undefined }
  const report = withSplit(() => checked(modelOf(leastLoaded(3)), { slice: 1, onProgress }), thresholds)
  expect([...seen]).toEqual(["", "servers", "undefined"])
  expect(report).toMatchObject({ verdict: "holds", distinct: 216 })
})
