/**
 * The review of a check whose functions may tell equal values apart, by reference or by the sign of a zero.
 *
 * The identity audit only suspects such functions. The review explores the model on plain objects, and the verdicts
 * stand if that search confirms them.
 *
 * @module
 */
import { IdentityDependent } from "../../src/model/errors.ts"
import type { AnyModel } from "../../src/model/model.ts"
import type { Trace } from "../../src/model/trace.ts"
import { PlainSearch } from "../engine/check/plain-search.ts"
import { unauditedRemark, withRemarks } from "../engine/remarks.ts"
import type { Report } from "../engine/report.ts"
import type { Suspicion, VaryingLocations } from "../engine/state/varying-locations.ts"
import { PLAIN_BUDGET, UNSUSPECTED_PLAIN_BUDGET } from "../engine/thresholds.ts"
import type { Budget } from "./budget.ts"

/** The kinds of properties that a search on plain objects decides. */
const DECIDABLE: ReadonlySet<string | undefined> = new Set(["states", "steps", "ends"])

const STATES_PER_SLICE = 8

/** Says that the verdicts are unconfirmed because of these suspicions. */
const withLimit = (report: Report, suspicions: ReadonlyArray<Suspicion>, states: number): Report =>
  withRemarks(
    report,
    ...Array.from(Map.groupBy(suspicions, ({ cause }) => cause), ([kind, some]) => {
      const functions = [...new Set(some.map(({ kind, name }) => `${kind} ${name}`))].toSorted()
      return unauditedRemark({ kind, functions, states })
    }),
  )

/**
 * Reviews a finished search, and yields after every few states.
 *
 * @param audits - what the audits of its phases have found.
 * @returns its report, which says so if a limit has ended the review.
 * @throws IdentityDependent if a verdict is wrong, or if the model has steps that the check has not seen.
 */
export function* reviewIdentities(
  model: AnyModel,
  report: Report,
  audits: ReadonlyArray<VaryingLocations>,
  budget: Budget,
): Generator<void, Report> {
  const suspicions = audits.flatMap(({ suspicions }) => [...suspicions.values()])
  const judged = report.properties.filter(({ verdict }) => verdict !== "incomplete")
  // There is no verdict to confirm, but random walks, or a search with a limit, may have missed a violation.
  if (judged.length === 0) return withLimit(report, suspicions, 0)
  // The trials lacked a late constant, so a short search stands in for them. It suspects nothing, and so adds no remark.
  if (suspicions.length === 0 && !audits.some(({ hasLateConstant }) => hasLateConstant)) return report

  const search = new PlainSearch(model)
  /** The first copy of a value depends on the order of a search, so the review's own copies may not diverge. */
  const failure = (trace: Trace): IdentityDependent | undefined => {
    const [first] = suspicions
    if (search.divergence !== undefined || first === undefined) return search.divergence
    const { cause: distinction, kind, name, variables } = first
    return new IdentityDependent({ asked: { kind, name, parameters: {} }, distinction, variables, trace })
  }
  const witnessed = judged.filter(({ trace }) => trace !== undefined)
  const exhaustive = judged.filter(({ trace }) => trace === undefined)
  const isConfirmed = () => exhaustive.length === 0 && witnessed.every(({ name }) => search.decided.has(name))

  const maxCalls = suspicions.length > 0 ? PLAIN_BUDGET : UNSUSPECTED_PLAIN_BUDGET
  while (search.userCalls < maxCalls && !budget.isSpent && search.next()) {
    const refuted = exhaustive.find(({ name }) => search.decided.has(name))
    const error = refuted && failure(search.decided.get(refuted.name)!())
    if (error !== undefined) throw error
    if (isConfirmed() && witnessed.length > 0) return report
    if (search.states % STATES_PER_SLICE > 0) continue
    if (budget.isOutOfMemory) break
    yield
  }

  const isDecidable = ({ name }: { readonly name: string }) => DECIDABLE.has(model.properties[name]?.about)
  if (!search.isComplete) {
    // The states behind a divergence are missing from the check, and too many to confirm its verdicts.
    if (search.divergence !== undefined && exhaustive.length > 0) throw search.divergence
    return withLimit(report, suspicions, search.states)
  }
  const spurious = witnessed.find((one) => isDecidable(one) && !search.decided.has(one.name))
  const error = spurious === undefined
    ? judged.every(isDecidable) ? undefined : search.divergence
    : failure(spurious.trace!)
  if (error !== undefined) throw error
  // An abstract model receives the results of a mapping, whose identities mean nothing.
  return withLimit(report, suspicions.filter(({ isAbstract }) => isAbstract), 0)
}
