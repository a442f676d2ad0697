/**
 * Discharges the proof obligations of a model, and records in its report which of them hold.
 *
 * @module
 */
import { Effect } from "effect"
import type { AnyModel, Obligation } from "../../src/model/model.ts"
import { asIndependentAs, isOrderIndependent } from "../../src/model/reduction/order-independent.ts"
import { systemPartsOf } from "../../src/model/system-parts.ts"
import { remarkFields } from "../engine/remarks.ts"
import type { Remark, Report, SampledAudit } from "../engine/report.ts"
import { withSampledAudits } from "./sampled-audits.ts"

/** How the obligations of one check are explored. */
interface Exploration {
  /** Explores another model within the remaining time. */
  readonly explore: (model: AnyModel) => Effect.Effect<Report>
  readonly auditAll: boolean
}

/** The calls that the audits have left out, if an obligation holds; otherwise the reason why it remains an assumption. */
type Result = ReadonlyArray<SampledAudit> | string

/**
 * The configurations of a suite usually share their obligations, so each is checked once per process, for each extent of
 * the audits.
 */
const DISCHARGED: { readonly [audits in "all" | "sample" | "none"]: WeakMap<AnyModel, Result> } = {
  all: new WeakMap(),
  sample: new WeakMap(),
  none: new WeakMap(),
}

/** Checks an obligation of `owner`, and the obligations of that check. It is exempt from the audits if `owner` is. */
const resultOf = Effect.fnUntraced(function*(
  owner: AnyModel,
  { model, source }: Obligation,
  exploration: Exploration,
): Effect.fn.Return<Result> {
  const byDefault = isOrderIndependent(owner) ? "none" : "sample"
  const discharged = DISCHARGED[exploration.auditAll ? "all" : byDefault]
  if (discharged.has(model)) return discharged.get(model)!
  const { outside = 0, sampledAudits = [], unaudited, verdict } = yield* exploration.explore(
    asIndependentAs(owner, model),
  )
  if (verdict === "violated") return `the refinement is violated in ${source}`
  if (verdict === "incomplete") return `the check of ${source} is incomplete`
  if (outside > 0) return `${source} holds only within a constraint`
  if (unaudited !== undefined) return `the audits of ${source} are inconclusive`
  const samples: Array<SampledAudit> = sampledAudits.map((one) => ({
    ...one,
    functions: one.functions.map((name) => `${name} of ${source}`),
  }))
  for (const nested of systemPartsOf(model).obligations ?? []) {
    const result = yield* resultOf(owner, nested, exploration)
    if (typeof result === "string") return result
    samples.push(...result)
  }
  discharged.set(model, samples)
  return samples
})

/**
 * Checks the model's obligations and updates the report's remarks with the results. Only a `holds` verdict depends on
 * them.
 */
export const withObligations = Effect.fnUntraced(function*(
  model: AnyModel,
  report: Report,
  exploration: Exploration,
): Effect.fn.Return<Report> {
  if (report.verdict !== "holds") return report
  const { obligations = [] } = systemPartsOf(model)
  // Several subsystems may share an obligation.
  const results = new Map<AnyModel, Result>()
  const resolved = Effect.fnUntraced(function*(remark: Remark): Effect.fn.Return<Remark> {
    if (remark.kind !== "obligation") return remark
    const obligation = obligations[remark.index]
    const result = results.get(obligation.model) ?? (yield* resultOf(model, obligation, exploration))
    results.set(obligation.model, result)
    return { ...remark, text: typeof result === "string" ? `${obligation.assumed}; ${result}` : obligation.checked }
  })
  const remarks = remarkFields(yield* Effect.forEach(report.typedRemarks ?? [], resolved))
  const samples = [...results.values()].flatMap((result) => typeof result === "string" ? [] : result)
  return withSampledAudits({ ...report, ...remarks }, samples, exploration.auditAll)
})
