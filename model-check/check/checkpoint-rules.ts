/**
 * Reads and audits a checkpoint, so that the plan can choose the rules with which it resumes, and reports that choice.
 *
 * @module
 */
import type { AnyModel } from "../../src/model/model.ts"
import type { AppliedRules } from "../../src/model/shipped-rules.ts"
import { correctionsIn, rulesIn } from "../../src/model/system-parts.ts"
import { CheckpointFailed, DifferentSearch } from "../engine/checkpoint/checkpoint-failed.ts"
import {
  hadAnyCheckpoint,
  isSetAside,
  latestHeaders,
  readIdentity,
  safetyFolderIn,
  SET_ASIDE,
} from "../engine/checkpoint/checkpoint-folder.ts"
import { hasPairedNames } from "../engine/checkpoint/paired-names.ts"
import { modelUnder, SEARCHED_AGAIN } from "../engine/checkpoint/stored-rules.ts"
import type { Search } from "../engine/explore/search.ts"
import type { Remark } from "../engine/report.ts"
import { AUDITED } from "../engine/thresholds.ts"
import { isEdited, storedIdentityOf } from "../engine/transfer/identity.ts"
import { type CheckOptions, engineOptions } from "./options.ts"
import { searchOf, SINGLE_THREAD } from "./phase-search.ts"
import { type Phase, planRules } from "./plan.ts"

/** Ends a search between its audit and its first write. */
class AuditPassed extends Error {}

/** Whether the checkpoint of a phase passes its audit. It stays as it is. */
const passesAudit = (phase: Phase, options: CheckOptions): boolean => {
  let search: Search | undefined
  try {
    search = searchOf(phase, { ...options, threads: SINGLE_THREAD }, () => {
      throw new AuditPassed()
    })
    while (search.run(Infinity) !== true);
    return true
  } catch (error) {
    if (error instanceof CheckpointFailed && !(error instanceof DifferentSearch)) throw error
    // The check itself meets any other error again, and reports it.
    return error instanceof AuditPassed
  } finally {
    search?.end()
  }
}

/**
 * The rules that a check must follow, as `planRules` chooses them; `undefined` if it has no checkpoint.
 *
 * @throws a ModelError; CheckpointFailed.
 */
export const rulesOf = (model: AnyModel, options: CheckOptions, audited = AUDITED): string | undefined => {
  if (options.checkpoint === undefined) return undefined
  const { folder, given } = options.checkpoint
  return planRules(model, options, {
    identity: readIdentity(folder),
    audited,
    isSetAside: () => isSetAside(folder),
    isEdited: (stored) => isEdited(stored, storedIdentityOf(model, engineOptions(options), given, stored)),
    hadAnyCheckpoint: () => hadAnyCheckpoint(folder),
    headers: () => ({ full: latestHeaders(folder), safety: latestHeaders(safetyFolderIn(folder)) }),
    passesAudit,
    hasPairedNames: (phase) => hasPairedNames(modelUnder(phase.model, phase.rules), engineOptions(options)),
  })
}

/** The rules of a check for its report, with a remark if they may not be those that the program expects. */
export const rulesReport = (
  { model, on, rules }: Phase,
): { readonly applied: AppliedRules; readonly remarks: ReadonlyArray<Remark> } => {
  const applied = rulesIn(modelUnder(model, rules))
  if (rules === SEARCHED_AGAIN) {
    const text = "an earlier release wrote the checkpoint, and the model, its protocol or its symmetry reduction " +
      `has changed since, so the search started again; the old files are in the subfolder ${SET_ASIDE}`
    return { applied: { ...applied, ...correctionsIn(model) }, remarks: [{ kind: "model", text }] }
  }
  if (applied.release === undefined) return { applied, remarks: [] }
  const settings = `the settings of Touchstone ${applied.release}`
  const text = !on.has("checkpoint")
    ? `the replayed walk violates a property only with ${settings}; to check the current rules, fuzz again`
    : `the checkpoint has ${settings}, and so do these results; to check the current rules, use a new folder`
  return { applied, remarks: [{ kind: "model", text }] }
}
