/**
 * The review of a check whose functions may tell equal values apart, by reference or by the sign of a zero.
 *
 * The identity audit only suspects such functions. The review replays each reported trace on plain objects, and
 * explores the model on plain objects for the verdicts that no replay confirms.
 *
 * @module
 */
import { IdentityDependent } from "../../src/model/errors.ts"
import type { AnyModel } from "../../src/model/model.ts"
import type { Trace } from "../../src/model/trace.ts"
import { PlainSearch } from "../engine/check/plain-search.ts"
import { unauditedRemark, withRemarks } from "../engine/remarks.ts"
import type { PropertyResult, Report } from "../engine/report.ts"
import type { Suspicion, VaryingLocations } from "../engine/state/varying-locations.ts"
import { PLAIN_BUDGET, UNSUSPECTED_PLAIN_BUDGET } from "../engine/thresholds.ts"
import type { Budget } from "./budget.ts"
import { type Replay, replayOnPlainObjects } from "./plain-replay.ts"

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

const suspicionsIn = (audits: ReadonlyArray<VaryingLocations>): ReadonlyArray<Suspicion> =>
  audits.flatMap(({ suspicions }) => [...suspicions.values()])

/**
 * Restores each reviewed trace whose replacement, from a follow-up search, is not confirmed on plain objects.
 *
 * @throws IdentityDependent if a function fails only on plain objects.
 */
export function* reviewReplacedTraces(
  model: AnyModel,
  reviewed: Report,
  replaced: Report,
  audits: ReadonlyArray<VaryingLocations>,
): Generator<void, Report> {
  if (suspicionsIn(audits).length === 0) return replaced
  const properties = [...reviewed.properties]
  for (const [index, result] of replaced.properties.entries()) {
    if (result.trace === undefined || result.trace === properties[index].trace) continue
    const { outcome } = yield* replayOnPlainObjects(model, result.name, result.trace)
    if (outcome === "confirmed") properties[index] = result
  }
  return { ...replaced, properties }
}

/**
 * Reviews a finished search, and yields after every few states.
 *
 * @param audits - what the audits of its phases have found.
 * @returns its report, which says so if a limit has ended the review.
 * @throws IdentityDependent if a verdict or a trace is wrong, or if the model has steps that the check has not seen.
 */
export function* reviewIdentities(
  model: AnyModel,
  report: Report,
  audits: ReadonlyArray<VaryingLocations>,
  budget: Budget,
): Generator<void, Report> {
  const suspicions = suspicionsIn(audits)
  const judged = report.properties.filter(({ verdict }) => verdict !== "incomplete")
  // There is no verdict to confirm, but random walks, or a search with a limit, may have missed a violation.
  if (judged.length === 0) return withLimit(report, suspicions, 0)
  // The trials lacked a late constant, so a short search stands in for them. It suspects nothing, and so adds no remark.
  if (suspicions.length === 0 && !audits.some(({ hasLateConstant }) => hasLateConstant)) return report

  /** The first copy of a value depends on the order of a search, so the review's own copies may not diverge. */
  const failure = (trace: Trace, { divergence }: Pick<Replay, "divergence">): IdentityDependent | undefined => {
    const [first] = suspicions
    if (divergence !== undefined || first === undefined) return divergence
    const { cause: distinction, kind, name, variables } = first
    return new IdentityDependent({ asked: { kind, name, parameters: {} }, distinction, variables, trace })
  }
  const exhaustive = judged.filter(({ trace }) => trace === undefined)
  /** The results with a trace that a replay has not confirmed. */
  const witnessed: Array<PropertyResult> = []
  for (const result of judged) {
    if (result.trace === undefined) continue
    const replay = yield* replayOnPlainObjects(model, result.name, result.trace)
    const error = replay.outcome === "refuted" ? failure(result.trace, replay) : undefined
    if (error !== undefined) throw error
    if (replay.outcome !== "confirmed") witnessed.push(result)
  }
  // An abstract model receives the results of a mapping, whose identities mean nothing.
  const abstract = suspicions.filter(({ isAbstract }) => isAbstract)
  // A witness does not end a search, which may still have missed a violation.
  const confirmed = withLimit(report, report.verdict === "incomplete" ? suspicions : abstract, 0)
  if (exhaustive.length === 0 && witnessed.length === 0) return confirmed

  const search = new PlainSearch(model)
  const isConfirmed = () => exhaustive.length === 0 && witnessed.every(({ name }) => search.decided.has(name))

  const maxCalls = suspicions.length > 0 ? PLAIN_BUDGET : UNSUSPECTED_PLAIN_BUDGET
  while (search.userCalls < maxCalls && !budget.isSpent && search.next()) {
    const refuted = exhaustive.find(({ name }) => search.decided.has(name))
    const error = refuted && failure(search.decided.get(refuted.name)!(), search)
    if (error !== undefined) throw error
    if (isConfirmed()) return confirmed
    if (search.states % STATES_PER_SLICE > 0) continue
    if (budget.isOutOfMemory) break
    yield
  }

  const isDecidable = ({ name }: { readonly name: string }) => DECIDABLE.has(model.properties[name]?.about)
  if (!search.isComplete) {
    // The states behind a divergence are missing from the check, and too many to confirm its verdicts.
    if (search.divergence !== undefined) throw search.divergence
    return withLimit(report, suspicions, search.states)
  }
  const spurious = witnessed.find((one) => isDecidable(one) && !search.decided.has(one.name))
  const error = spurious === undefined
    ? [...exhaustive, ...witnessed].every(isDecidable) ? undefined : search.divergence
    : failure(spurious.trace!, search)
  if (error !== undefined) throw error
  return withLimit(report, abstract, 0)
}
