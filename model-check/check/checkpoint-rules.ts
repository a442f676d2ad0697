/**
 * Chooses the rules with which a check resumes: those under which its checkpoint was explored.
 *
 * @module
 */
import type { Model } from "../../src/model/model.ts"
import { latestHeaders, readIdentity, safetyFolderIn } from "../engine/checkpoint/checkpoint-folder.ts"
import { RULES, type Rules } from "../engine/checkpoint/stored-rules.ts"
import type { Search } from "../engine/explore/search.ts"
import type { Remark } from "../engine/report.ts"
import { AUDITED } from "../engine/thresholds.ts"
import type { CheckOptions } from "./options.ts"
import { searchOf, SINGLE_THREAD } from "./phase-search.ts"
import { type Phase, plan } from "./plan.ts"

/** The options of a check that follows these rules, and records them in its checkpoints. */
export const withRules = (options: CheckOptions, rules: Rules | undefined): CheckOptions => {
  const { checkpoint } = options
  if (checkpoint === undefined || rules === undefined) return options
  return { ...options, checkpoint: { ...checkpoint, given: { ...checkpoint.given, [RULES]: rules } } }
}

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
    // The check itself meets any other error again, and reports it.
    return error instanceof AuditPassed
  } finally {
    search?.end()
  }
}

/**
 * The rules of a check's checkpoint; `undefined` if it has none, or the model has only one set of rules. If no rules
 * fit, these are the current ones, and the search reports the difference.
 *
 * @throws a ModelError; CheckpointFailed.
 */
export const rulesOf = (model: Model<any>, options: CheckOptions, audited = AUDITED): Rules | undefined => {
  if (options.checkpoint === undefined) return undefined
  const { folder } = options.checkpoint
  const recorded = readIdentity(folder)?.[RULES] as Rules | undefined
  if (recorded !== undefined || model.withLegacyRules === undefined) return recorded
  const [full, safety] = [latestHeaders(folder), latestHeaders(safetyFolderIn(folder))]
  if (full.length + safety.length === 0) return "current"

  // Only releases up to 0.4.0 store no insertion orders.
  const isLegacy = [...full, ...safety].some(({ counts }) => counts.orders === undefined)
  // A runner cannot audit its part alone.
  if (options.cluster !== undefined) return isLegacy ? "legacy" : "unconfirmed"

  const fit = (rules: Rules): boolean => {
    const trial = withRules(options, rules)
    const phases = plan(model, trial)
    return (full.length === 0 || passesAudit(phases.full, trial)) &&
      (safety.length === 0 || phases.safety === undefined || passesAudit(phases.safety, trial))
  }
  // An audit of all states shows that the current rules would have led to the same checkpoint. A sample does not.
  // The stored verdicts of a safety phase cannot be audited at all.
  const isSampled = full[0]?.liveness?.safety !== undefined ||
    [full, safety].some((parts) => parts.reduce((sum, { states }) => sum + states, 0) > audited)
  if (!isSampled) return fit("current") || !fit("legacy") ? "current" : "legacy"
  if (isLegacy) return fit("legacy") ? "legacy" : "unconfirmed"
  if (!fit("legacy")) return "current"
  return fit("current") ? "unconfirmed" : "legacy"
}

const TEXTS: { readonly [rules in Rules]?: string } = {
  legacy: `the checkpoint has the rules of Touchstone 0.5.0, so these results are for profile: "legacy"; ` +
    "to check the current rules, use a new folder",
  unconfirmed: "the checkpoint may have the rules of Touchstone 0.5.0, and only a sample of its states was compared " +
    "with the current rules; to check them in full, use a new folder",
}

/** The remarks on results that may not be those of the rules that the program expects. */
export const rulesRemarks = (options: CheckOptions): ReadonlyArray<Remark> => {
  const text = TEXTS[(options.checkpoint?.given?.[RULES] ?? "current") as Rules]
  return text === undefined ? [] : [{ kind: "model", text }]
}
