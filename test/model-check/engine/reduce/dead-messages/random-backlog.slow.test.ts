/**
 * The reductions against the unreduced search, on random systems under `longTimeouts` with a backlog.
 */
import { Effect, Record } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../../model-check/check/check.ts"
import { isDecouplable } from "../../../../../model-check/engine/explore/decoupled-search.ts"
import type { Report } from "../../../../../model-check/engine/report.ts"
import { CompiledModel } from "../../../../../model-check/engine/step/compiled-model.ts"
import { type AnyModel, longTimeouts, type Trace } from "../../../../../src/index.ts"
import { reaching, sameCount } from "../../../../support/reaching.ts"
import { all } from "../../../../support/replay.ts"
import { lower } from "../../../../support/thresholds.ts"
import { resendingSystem } from "./resending-system.ts"

/** Larger systems are skipped. */
const MAX_STATES = 1_000

const expectBehaviour = (model: AnyModel, { steps }: Trace): void => {
  const compiled = new CompiledModel(model)
  let state = compiled.initial()
  for (const { action, parameters } of steps.slice(1)) state = compiled.step(state, action!, parameters)!
  expect(compiled.plain(state)).toEqual(steps.at(-1)!.state)
}

const verdicts = ({ properties, verdict }: Report) => [verdict, ...properties.map((one) => [one.name, one.verdict])]

const trials = fc.noShrink(fc.noBias(fc.record({
  seed: fc.integer(),
  backlog: fc.constantFrom(1, 2),
  /** With `decoupled`, the ordinary search gets no turn, so it cannot hide a state that the products miss. */
  reduction: fc.constantFrom("reduce", "reduceAll", "decoupled"),
})))

it("finds the verdicts, local states, steps and deadlocks of the unreduced search", async () => {
  const counts: { [label: string]: number } = {}
  const agrees = fc.property(trials, ({ backlog, reduction, seed }) => {
    let seen = new Set<string>()
    const { hasTwins, kind, model: whole, outage } = resendingSystem(seed, (text) => void seen.add(text))
    const isDecoupled = reduction === "decoupled" && kind === "bag"
    const given = isDecoupled ? { ...whole, properties: Record.filter(whole.properties, isDecouplable) } : whole
    const run = (model: AnyModel, options: CheckOptions) => {
      seen = new Set()
      return { ...Effect.runSync(check(model, { keepGoing: true, showsTraces: () => false, ...options })), seen }
    }
    const model = longTimeouts(given, { backlog })
    const full = run(model, { maxStates: MAX_STATES })
    fc.pre(full.stopped === undefined)
    // A system whose backlog is never full has the same states without the bound.
    fc.pre(run(longTimeouts(given), { maxStates: full.distinct + 1 }).distinct !== full.distinct)
    lower(isDecoupled ? { HEAD_START_BUDGET: 0, ORDINARY_TURN_BUDGET: 0 } : { HEAD_START_BUDGET: 5 })
    const reduced = run(model, reduction === "reduce" ? { reduce: true, symmetry: hasTwins } : { reduceAll: true })
    expect(verdicts(reduced)).toEqual(verdicts(full))
    expect([...full.seen.difference(reduced.seen)]).toEqual([])
    for (const { trace } of reduced.properties) if (trace !== undefined) expectBehaviour(model, trace)

    const says = (text: string) => reduced.remarks?.some((remark) => remark.includes(text)) === true
    expect(says("losses were checked as delays")).toBe(false)
    const labels = [
      ...says("dead messages were removed") ? [kind, outage, reduced.verdict] : [],
      ...says("the search was decoupled") ? ["decoupled"] : [],
      ...hasTwins && reduced.symmetric !== undefined ? ["symmetric"] : [],
    ]
    for (const label of labels) counts[label] = 1 + (counts[label] ?? 0)
  })
  const wanted = ["bag", "fifo", "crashRecovery", "pause", "partitions", "holds", "violated", "decoupled", "symmetric"]
  await fc.assert(agrees, reaching(all ? 400 : 60, sameCount(wanted, 3), () => counts))
}, 3_600_000)
