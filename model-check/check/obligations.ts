/**
 * Discharges the proof obligations of a model, and records in its report which of them hold.
 *
 * @module
 */
import { Effect } from "effect"
import type { Model, Obligation } from "../../src/model/model.ts"
import type { SearchOptions } from "../engine/explore/search-options.ts"
import type { Report } from "../engine/report.ts"

/** Explores another model within the remaining time. */
type Explore = (model: Model<any>) => Effect.Effect<Report>

/** The configurations of a suite usually share their obligations, so each is checked once per process. */
const discharged = new WeakSet<Model<any>>()

/** Why an obligation remains an assumption; nothing if it holds. */
const failureOf = Effect.fnUntraced(function*(
  { model, source }: Obligation,
  explore: Explore,
): Effect.fn.Return<string | undefined> {
  if (discharged.has(model)) return undefined
  const { outside = 0, verdict } = yield* explore(model)
  if (verdict === "violated") return `the refinement is violated in ${source}`
  if (verdict === "incomplete") return `the check of ${source} is incomplete`
  if (outside > 0) return `${source} holds only within a constraint`
  for (const nested of model.obligations ?? []) {
    const failure = yield* failureOf(nested, explore)
    if (failure !== undefined) return failure
  }
  discharged.add(model)
  return undefined
})

/**
 * Checks the model's obligations and updates the report's remarks with the results. Only a `holds` verdict depends on
 * them.
 *
 * @param maxSeconds - the total time limit of all searches.
 */
export const withObligations = Effect.fnUntraced(function*(
  { obligations = [] }: Model<any>,
  report: Report,
  again: (model: Model<any>, limits: SearchOptions) => Effect.Effect<Report>,
  maxSeconds = Infinity,
) {
  let { remarks = [], seconds } = report
  if (report.verdict !== "holds" || obligations.length === 0) return report
  const explore: Explore = (model) =>
    Effect.map(again(model, { maxSeconds: Math.max(0, maxSeconds - seconds) }), (other) => {
      seconds += other.seconds
      return other
    })
  for (const obligation of obligations) {
    const { assumed, checked } = obligation
    // Subsystems prefix the remark with their name, and several may share one.
    if (!remarks.some((remark) => remark.endsWith(assumed))) continue
    const failure = yield* failureOf(obligation, explore)
    const outcome = failure === undefined ? checked : `${assumed}; ${failure}`
    remarks = remarks.map((remark) => remark.endsWith(assumed) ? remark.slice(0, -assumed.length) + outcome : remark)
  }
  return { ...report, ...(remarks.length > 0 && { remarks }) }
})
