/**
 * Discharges the proof obligations of a model, and records in its report which of them hold.
 *
 * @module
 */
import { Effect } from "effect"
import type { AnyModel, Obligation } from "../../src/model/model.ts"
import { systemPartsOf } from "../../src/model/system-parts.ts"
import { remarkFields } from "../engine/remarks.ts"
import type { Remark, Report } from "../engine/report.ts"

/** Explores another model within the remaining time. */
type Explore = (model: AnyModel) => Effect.Effect<Report>

/** The configurations of a suite usually share their obligations, so each is checked once per process. */
const discharged = new WeakSet<AnyModel>()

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
  for (const nested of systemPartsOf(model).obligations ?? []) {
    const failure = yield* failureOf(nested, explore)
    if (failure !== undefined) return failure
  }
  discharged.add(model)
  return undefined
})

/**
 * Checks the model's obligations and updates the report's remarks with the results. Only a `holds` verdict depends on
 * them.
 */
export const withObligations = Effect.fnUntraced(function*(
  model: AnyModel,
  report: Report,
  explore: Explore,
): Effect.fn.Return<Report> {
  if (report.verdict !== "holds") return report
  const { obligations = [] } = systemPartsOf(model)
  // Several subsystems may share an obligation.
  const failures = new Map<AnyModel, string | undefined>()
  const resolved = Effect.fnUntraced(function*(remark: Remark): Effect.fn.Return<Remark> {
    if (remark.kind !== "obligation") return remark
    const obligation = obligations[remark.index]
    if (!failures.has(obligation.model)) failures.set(obligation.model, yield* failureOf(obligation, explore))
    const failure = failures.get(obligation.model)
    return { ...remark, text: failure === undefined ? obligation.checked : `${obligation.assumed}; ${failure}` }
  })
  return { ...report, ...remarkFields(yield* Effect.forEach(report.typedRemarks ?? [], resolved)) }
})
