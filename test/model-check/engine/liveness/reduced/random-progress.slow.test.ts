/**
 * The reduced search for liveness against the unreduced one, on random models. No verdict may contradict the other
 * search, each lasso must be a fair behaviour of the model, and few properties may stay undecided.
 */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { searchOf } from "../../../../../model-check/check/phase-search.ts"
import { plan } from "../../../../../model-check/check/plan.ts"
import { withProperties } from "../../../../../model-check/engine/explore/safety-model.ts"
import { validateLasso } from "../../../../../model-check/engine/walk/lasso-validation.ts"
import { reaching, sameCount } from "../../../../support/reaching.ts"
import { all } from "../../../../support/replay.ts"
import { lower } from "../../../../support/thresholds.ts"
import { finished } from "../live-models.ts"
import { randomProgress } from "./random-progress.ts"

/** A lasso within this many states is real, even if the model has infinitely many. */
const MAX_STATES = 1_500

const REMARKS = {
  "dead messages": "without dead messages",
  goals: "all goals were met",
  starved: "might keep",
  asymmetric: "without permuting",
}

const trials = fc.noShrink(fc.noBias(fc.record({ seed: fc.integer(), slice: fc.constantFrom(0, Infinity, Infinity) })))

it("never contradicts the unreduced search", async () => {
  const counts: { [label: string]: number } = {}
  const count = (label: string) => counts[label] = 1 + (counts[label] ?? 0)
  const agrees = fc.property(trials, async ({ seed, slice }) => {
    const { features, model, pick } = await randomProgress(seed)
    lower(slice === 0 ? { WAITING_WORK: 1, ORBIT_CACHE: 4, FRONTIER_PAGE: 4, SUSPECTS_BUDGET: 8 } : {})
    const limits = { keepGoing: true, maxStates: MAX_STATES }
    const full = finished(searchOf(plan(model, limits).full, limits))
    const results = new Map(full.properties.map((result) => [result.name, result]))
    // Confirming a lasso takes a search, so only a few violated properties take part. Those with the longest lassos are
    // the easiest to miss.
    const violated = full.properties.filter(({ trace }) => trace !== undefined)
      .toSorted((one, other) => other.trace!.steps.length - one.trace!.steps.length)
    const others = full.properties.filter(({ trace }) => trace === undefined)
    const goals = [...violated.slice(0, 4), ...others].filter(({ kind }) => kind === "eventually")
    // A single goal lets the search stop early, and postpone more losses.
    const subsets = [[...violated.slice(0, 3), ...others], ...goals.length > 0 ? [[goals[0]], [pick(...goals)]] : []]
    for (const subset of subsets) {
      const part = withProperties(model, (_, name) => subset.some((one) => one.name === name))
      const options = { reduceAll: true, maxStates: MAX_STATES }
      const { progress } = plan(part, options)
      if (progress === undefined) continue
      const reduced = finished(searchOf(progress, options), slice)
      const expectedOf = (name: string) => results.get(name)!.verdict
      // If a limit has stopped the unreduced search, only its lassos are known.
      const known = reduced.properties.filter(({ name }) => expectedOf(name) !== "incomplete" || !full.stopped)
      const decided = known.filter(({ verdict }) => verdict !== "incomplete")
      expect(decided.filter(({ name, verdict }) => verdict !== expectedOf(name))).toEqual([])
      for (const { name, trace } of reduced.properties.filter(({ verdict }) => verdict === "violated")) {
        const alone = withProperties(model, (_, other) => other === name)
        expect(validateLasso(alone, trace!).violation?.property).toBe(name)
      }
      for (const { name, verdict } of known) if (expectedOf(name) !== "incomplete") count(verdict)
      if (decided.every(({ verdict }) => verdict !== "holds")) continue
      features.forEach(count)
      if (reduced.symmetric !== undefined) count(`${reduced.symmetric.length} groups`)
      for (const [label, text] of Object.entries(REMARKS)) {
        if (reduced.remarks?.some((remark) => remark.includes(text))) count(label)
      }
    }
  })
  const wanted = [
    ...["bag", "set", "fifo", "long", "one long", "synchronous", "clock", "pair", "tokens", "1 groups", "2 groups"],
    ...["view", "violated", ...Object.keys(REMARKS)],
  ]
  await fc.assert(agrees, reaching(all ? 4_000 : 240, sameCount(wanted, 4), () => counts))
  expect(counts["incomplete"] ?? 0).toBeLessThan((counts["holds"] + counts["violated"]) / 10)
}, 3_600_000)
