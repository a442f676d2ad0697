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
import { type Findings, skippedIn, suspicionsIn, unauditedOf } from "../engine/memo/audit-findings.ts"
import { unauditedRemark, withRemarks } from "../engine/remarks.ts"
import type { PropertyResult, Report } from "../engine/report.ts"
import type { Suspicion } from "../engine/state/varying-locations.ts"
import { PLAIN_BUDGET, UNSUSPECTED_PLAIN_BUDGET } from "../engine/thresholds.ts"
import type { Budget } from "./budget.ts"
import { DECIDABLE, type Replay, replayOnPlainObjects } from "./plain-replay.ts"

const STATES_PER_SLICE = 8

type Results = ReadonlyArray<PropertyResult>

const isPrivate = ({ opacity }: Suspicion): boolean => opacity === "private"

/** Says that the verdicts are unconfirmed because of these suspicions. */
const withLimit = (report: Report, suspicions: ReadonlyArray<Suspicion>, states: number): Report =>
  withRemarks(report, ...unauditedOf(suspicions, states).map(unauditedRemark))

/**
 * Restores each reviewed trace whose replacement, from a follow-up search, is not confirmed on plain objects.
 *
 * @throws IdentityDependent if a function fails only on plain objects.
 */
export function* reviewReplacedTraces(
  model: AnyModel,
  reviewed: Report,
  replaced: Report,
  audits: Findings,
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
 * The number of calls that the search on plain objects may make.
 *
 * @param isSuspected - whether the identity audit suspects a function.
 */
const callBudget = (model: AnyModel, report: Report, audits: Findings, isSuspected: boolean): number => {
  const hasLateConstant = audits.some((one) => one.hasLateConstant)
  if (!audits.some(({ auditsAll }) => auditsAll)) {
    if (isSuspected) return PLAIN_BUDGET
    // A short search stands in for the trials that lacked a late constant.
    return hasLateConstant ? UNSUSPECTED_PLAIN_BUDGET : 0
  }
  // This search has no view, so it is known to end only if the check has ended without one. And it mistakes each object
  // from a private field for a new constant.
  const isFinite = report.stopped === undefined && model.numbers === undefined && !suspicionsIn(audits).some(isPrivate)
  // It runs even without a suspect, since a call may have had too many aliasing patterns to try.
  return isFinite && (isSuspected || hasLateConstant) ? Infinity : PLAIN_BUDGET
}

/**
 * The error for a trace on which plain objects contradict the check. The first copy of a value depends on the order of
 * a search, so the review's own copies may not diverge; the first suspect is blamed then.
 */
const errorOf = (
  trace: Trace,
  { divergence }: Pick<Replay, "divergence">,
  [first]: ReadonlyArray<Suspicion>,
): IdentityDependent | undefined => {
  if (divergence !== undefined || first === undefined) return divergence
  const { cause: distinction, kind, name, variables } = first
  return new IdentityDependent({ asked: { kind, name, parameters: {} }, distinction, variables, trace })
}

const throwIfDefined = (error: IdentityDependent | undefined): void => {
  if (error !== undefined) throw error
}

/**
 * Replays the traces of these results, and returns the results that no replay has confirmed.
 *
 * @throws IdentityDependent if a replay refutes a trace.
 */
function* unconfirmedOf(
  model: AnyModel,
  results: Results,
  suspicions: ReadonlyArray<Suspicion>,
): Generator<void, Results> {
  const unconfirmed: Array<PropertyResult> = []
  for (const result of results) {
    const replay = result.trace && (yield* replayOnPlainObjects(model, result.name, result.trace))
    if (replay?.outcome === "refuted") throwIfDefined(errorOf(result.trace!, replay, suspicions))
    if (replay?.outcome !== "confirmed") unconfirmed.push(result)
  }
  return unconfirmed
}

/**
 * Searches on plain objects until it has found a trace for each of these results, or can go no further.
 *
 * @returns whether it has found them all, which is impossible if a result has no trace.
 * @throws IdentityDependent if it finds a trace for a result that has none.
 */
function* confirms(
  search: PlainSearch,
  results: Results,
  suspicions: ReadonlyArray<Suspicion>,
  { budget, maxCalls }: { readonly budget: Budget; readonly maxCalls: number },
): Generator<void, boolean> {
  while (search.userCalls < maxCalls && !budget.isSpent && search.next()) {
    const decided = results.filter(({ name }) => search.decided.has(name))
    const refuted = decided.find(({ trace }) => trace === undefined)
    if (refuted !== undefined) throwIfDefined(errorOf(search.decided.get(refuted.name)!(), search, suspicions))
    else if (decided.length === results.length) return true
    if (search.states % STATES_PER_SLICE > 0) continue
    if (budget.isOutOfMemory) break
    yield
  }
  return false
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
  audits: Findings,
  budget: Budget,
): Generator<void, Report> {
  const suspicions = suspicionsIn(audits)
  const decided = report.properties.filter(({ verdict }) => verdict !== "incomplete")
  // There is no verdict to confirm, but random walks, or a search with a limit, may have missed a violation.
  if (decided.length === 0) return withLimit(report, suspicions, 0)
  const maxCalls = callBudget(model, report, audits, suspicions.length > 0)
  // A replay is cheap, so it also stands in for the trials that the audit has skipped.
  if (maxCalls === 0 && !skippedIn(audits).some(([, { aliasing, identity }]) => aliasing + identity > 0)) return report

  const open = yield* unconfirmedOf(model, decided, suspicions)
  // An abstract model receives the results of a mapping, whose identities mean nothing. And a search on plain objects
  // merges states that differ only in the objects that private fields share.
  const undecidable = suspicions.filter((one) => one.isAbstract || isPrivate(one))
  // A witness does not end a search, which may still have missed a violation.
  const confirmed = withLimit(report, report.verdict === "incomplete" ? suspicions : undecidable, 0)
  if (open.length === 0 || maxCalls === 0) return confirmed

  // With `auditAll`, this search also stands in for the insertion orders that were too many to try. That multiplies its
  // states, so it is done only if the search has a limit and there is no suspect to decide.
  const keepsOrder = maxCalls < Infinity && suspicions.length === 0 && audits.some(({ auditsAll }) => auditsAll) &&
    skippedIn(audits).some(([, { order }]) => order > 0)
  const search = new PlainSearch(model, keepsOrder)
  if (yield* confirms(search, open, suspicions, { budget, maxCalls })) return confirmed
  if (!search.isComplete) {
    // The states behind a divergence are missing from the check, and too many to confirm its verdicts.
    throwIfDefined(search.divergence)
    return withLimit(report, suspicions, search.states)
  }
  const isDecidable = ({ name }: PropertyResult) => DECIDABLE.has(model.properties[name]?.about)
  const spurious = open.find((one) => one.trace !== undefined && isDecidable(one) && !search.decided.has(one.name))
  if (spurious !== undefined) throwIfDefined(errorOf(spurious.trace!, search, suspicions))
  else if (!open.every(isDecidable)) throwIfDefined(search.divergence)
  // Every call has now run on plain objects, except those of an abstract model.
  if (Object.values(model.properties).every(({ about }) => about !== "behaviours")) {
    for (const [, skipped] of skippedIn(audits)) skipped.identity = skipped.aliasing = 0
  }
  return withLimit(report, undecidable, 0)
}
