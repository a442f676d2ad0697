/**
 * Counterexample minimisation: among the shortest traces, finds one with the fewest faults, within a budget.
 *
 * @module
 */
import { Effect } from "effect"
import type { AnyModel } from "../../src/model/model.ts"
import { type Faults, smallerBudgets, withFaults, withoutCounter } from "../engine/explore/minimal-faults.ts"
import { withoutLiveness } from "../engine/explore/safety-model.ts"
import type { SearchOptions } from "../engine/explore/search-options.ts"
import type { PropertyResult, Report } from "../engine/report.ts"

/** The total state budget of the searches for traces with fewer faults. */
const MAX_EXTRA_STATES = 1_000_000

/** A finished search, and the means to repeat it. */
interface FinishedSearch {
  readonly report: Report
  /** The faults in the trace that decided a property. */
  readonly faults: (property: string) => Faults
  /** Explores another model with other limits. An error yields a partial report instead of a failure. */
  readonly again: (model: AnyModel, limits: SearchOptions) => Effect.Effect<Report>
}

/** Replaces each trace in a report with one of the same length and the fewest faults, as far as the budget allows. */
export const withFewestFaults = Effect.fnUntraced(function*(
  model: AnyModel,
  { again, faults, report }: FinishedSearch,
) {
  let { seconds, userCalls } = report
  let states = MAX_EXTRA_STATES
  const properties = yield* Effect.forEach(
    report.properties,
    Effect.fnUntraced(function*(property: PropertyResult) {
      const { name, trace } = property
      const about = model.properties[name]?.about
      // A result about the whole state graph does not carry over to the subgraph with fewer faults.
      if (trace === undefined || about === "graph" || about === "cycles") return property
      // A deadlock is detected only when the state is expanded, which takes one more level.
      const maxDepth = trace.steps.length + (about === "ends" ? 1 : 0)
      for (const fewerFaults of smallerBudgets(faults(name))) {
        const limits = { keepGoing: false, maxDepth, maxStates: states }
        // A refinement that a step refutes must not get a lasso of the restricted model instead.
        const restricted = withoutLiveness(withFaults(model, name, fewerFaults))
        const { distinct, properties: [found], ...spent } = yield* again(restricted, limits)
        seconds += spent.seconds
        userCalls += spent.userCalls
        states = Math.max(0, states - distinct)
        if (found?.trace !== undefined) return { ...found, trace: withoutCounter(model, found.trace) }
      }
      return property
    }),
  )
  return { ...report, properties, seconds, userCalls }
})
