/**
 * Chooses the rules with which a check resumes: those under which its checkpoint was explored. If the
 * checkpoint is from an earlier release, and may contain a step that is no longer taken, the search starts again.
 *
 * @module
 */
import type { AnyModel } from "../../src/model/model.ts"
import { type AppliedRules, type EarlierSettings, RELEASES } from "../../src/model/shipped-rules.ts"
import { correctionsIn, earlierSettingsOf, rulesIn, systemPartsOf } from "../../src/model/system-parts.ts"
import { CheckpointFailed, DifferentSearch } from "../engine/checkpoint/checkpoint-failed.ts"
import {
  hadAnyCheckpoint,
  isSetAside,
  latestHeaders,
  readIdentity,
  safetyFolderIn,
  SET_ASIDE,
} from "../engine/checkpoint/checkpoint-folder.ts"
import type { PartHeader } from "../engine/checkpoint/checkpoint.ts"
import {
  CURRENT,
  isOutdated,
  LATEST_RELEASE,
  modelUnder,
  RELEASE,
  RULES,
  SEARCHED_AGAIN,
} from "../engine/checkpoint/stored-rules.ts"
import type { Search } from "../engine/explore/search.ts"
import type { Remark } from "../engine/report.ts"
import { AUDITED } from "../engine/thresholds.ts"
import type { CheckOptions } from "./options.ts"
import { searchOf, SINGLE_THREAD } from "./phase-search.ts"
import { type Phase, plan } from "./plan.ts"

/** The options of a check that follows these rules, and records them in its checkpoints. */
const withRules = (options: CheckOptions, rules: string | undefined): CheckOptions => {
  const { checkpoint } = options
  if (checkpoint === undefined || rules === undefined) return options
  return {
    ...options,
    checkpoint: { ...checkpoint, given: { ...checkpoint.given, [RULES]: rules, [RELEASE]: LATEST_RELEASE } },
  }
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
    if (error instanceof CheckpointFailed && !(error instanceof DifferentSearch)) throw error
    // The check itself meets any other error again, and reports it.
    return error instanceof AuditPassed
  } finally {
    search?.end()
  }
}

/** The releases whose settings an outdated checkpoint may have. */
const releasesOf = (recorded: string | undefined, headers: ReadonlyArray<PartHeader>): ReadonlyArray<string> => {
  if (recorded === CURRENT) return ["0.6.0"]
  // Only releases up to 0.4.0 store no insertion orders.
  return recorded === "legacy" || headers.some(({ counts }) => counts.orders === undefined) ? ["0.5.0"] : RELEASES
}

/** The values of {@link RULES} for these releases. A release without settings of its own has those of its successor. */
const candidatesFor = (
  earlier: ReadonlyArray<EarlierSettings<AnyModel>>,
  releases: ReadonlyArray<string>,
): ReadonlyArray<string> => {
  const candidates = new Set<string>()
  let inherited = CURRENT
  for (const release of RELEASES) {
    const own = earlier.filter((one) => one.isExact && one.release === release).map(({ id }) => id)
    if (own.includes(release)) inherited = release
    if (releases.includes(release)) { for (const id of [...own, inherited]) candidates.add(id) }
  }
  return [...candidates]
}

/**
 * The value of {@link RULES} for a check; `undefined` if it has no checkpoint, or the model has no shipped rules.
 *
 * @throws a ModelError; CheckpointFailed.
 */
export const rulesOf = (model: AnyModel, options: CheckOptions, audited = AUDITED): string | undefined => {
  if (options.checkpoint === undefined) return undefined
  const { folder } = options.checkpoint
  const stored = readIdentity(folder)
  const { shipped } = systemPartsOf(model)
  if (shipped === undefined) return stored?.[RULES]
  if (stored === undefined) return CURRENT
  if (!isOutdated(stored)) return stored[RULES]
  if (isSetAside(folder)) return SEARCHED_AGAIN

  const [full, safety] = [latestHeaders(folder), latestHeaders(safetyFolderIn(folder))]
  // If there was a checkpoint, it is damaged, and the search reports that.
  if (full.length + safety.length === 0) return hadAnyCheckpoint(folder) ? CURRENT : SEARCHED_AGAIN

  const earlier = earlierSettingsOf(model)
  const isCorrected = shipped.corrections.length > 0
  // A runner cannot audit its part alone, and all runners must decide alike.
  const fits = (rules: string): boolean => {
    if (options.cluster !== undefined) return true
    const trial = withRules(options, rules)
    const phases = plan(model, trial)
    return (full.length === 0 || passesAudit(phases.full, trial)) &&
      (safety.length === 0 || phases.safety === undefined || passesAudit(phases.safety, trial))
  }
  // Only an audit of all states shows that a checkpoint has no step that has changed. The stored verdicts of a safety
  // phase cannot be audited at all.
  const isSampled = options.cluster !== undefined || full[0]?.liveness?.safety !== undefined ||
    [full, safety].some((parts) => parts.reduce((sum, { states }) => sum + states, 0) > audited)
  if (isSampled && (isCorrected || earlier.some(({ isExact }) => !isExact))) return SEARCHED_AGAIN

  const candidates = candidatesFor(earlier, releasesOf(stored[RULES], [...full, ...safety]))
  const [first, ...others] = candidates.filter(fits)
  const releaseOf = (rules: string) => earlier.find(({ id }) => id === rules)?.release
  // If a sample fits several settings, the states outside it may fit only one. And a shipped configuration does not
  // know which profile it had in a release.
  const isAmbiguous = others.some((other) => isSampled || releaseOf(other) === releaseOf(first))
  return first === undefined || isAmbiguous ? SEARCHED_AGAIN : first
}

/**
 * The options of a check, with the rules that it must follow. Finding these reads the checkpoint and audits it, which a
 * plan must not do; so the plan takes them from its options.
 *
 * @throws a ModelError; CheckpointFailed.
 */
export const withStoredRules = (model: AnyModel, options: CheckOptions): CheckOptions =>
  withRules(options, rulesOf(model, options))

/** The rules of a check for its report, with a remark if they may not be those that the program expects. */
export const rulesReport = (
  { model, on, rules }: Phase,
): { readonly applied: AppliedRules; readonly remarks: ReadonlyArray<Remark> } => {
  const applied = rulesIn(modelUnder(model, rules))
  if (rules === SEARCHED_AGAIN) {
    const text = "an earlier release wrote the checkpoint, and may have taken steps that this model does not take, " +
      `so the search started again; the old files are in the subfolder ${SET_ASIDE}`
    return { applied: { ...applied, ...correctionsIn(model) }, remarks: [{ kind: "model", text }] }
  }
  if (applied.release === undefined) return { applied, remarks: [] }
  const settings = `the settings of Touchstone ${applied.release}`
  const text = !on.has("checkpoint")
    ? `the replayed walk violates a property only with ${settings}; to check the current rules, fuzz again`
    : `the checkpoint has ${settings}, and so do these results; to check the current rules, use a new folder`
  return { applied, remarks: [{ kind: "model", text }] }
}
