/**
 * The audit of a checkpoint checks that the model still behaves as it did when the checkpoint was written. Comparing
 * source text is not enough: a function may depend on the environment, on a file, or on a package that has changed.
 *
 * The audit explores a sample of the stored states again, and compares everything that the checkpoint stores about
 * them. This module compares paths, successors and decided properties; `stored-labels.ts` compares labels.
 *
 * If the sample contains all states, the counts are compared too, and a resumed search reports what a fresh one would.
 * Otherwise the report says that only a sample was audited.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { FRESH } from "../abi.ts"
import type { Exploration } from "../explore/exploration.ts"
import type { SearchOptions } from "../explore/search-options.ts"
import { LimitReached } from "../memory.ts"
import { type Batch, FULL } from "../state/visited-set.ts"
import { RESUME_BATCH } from "../thresholds.ts"
import { nameOf } from "../transfer/portable-trace.ts"
import type { AuditSample, Sampler } from "./audit-sample.ts"
import { behavesDifferently } from "./checkpoint.ts"
import { batchOf, SampleSearch } from "./sample-search.ts"

/** The result of an audit that has found no difference. */
export interface Audited {
  readonly search: SampleSearch
  /**
   * Maps a state's index in the audit's search (see `SampleSearch.ids`) to its ID in the resumed search. The map is
   * meaningful only if the visited set stores state IDs.
   */
  readonly numbers: ReadonlyArray<number>
}

/**
 * Finds a property on which the stored search and the audit's search disagree: only one of them decides it, or they
 * decide it at different depths.
 */
const changedProperty = (search: SampleSearch, samples: ReadonlyArray<AuditSample>): string | undefined => {
  const { depths, exploration: { checks: { found } }, reached } = search
  const stored = new Map<string, number>()
  for (const { id, isStep, property } of samples.flatMap(({ decided }) => decided)) {
    stored.set(property, Math.min(stored.get(property) ?? Infinity, depths.get(id)! + Number(isStep)))
  }
  return [...stored.keys(), ...found.keys()].find((property) => {
    const now = found.get(property)
    return now === undefined || stored.get(property) !== depths.get(reached[now.state])! + Number(now.instance >= 0)
  })
}

/** Describes how the audit's counts differ from the stored counts, if they do. The sample must contain all states. */
const changedCount = (exploration: Exploration, samples: ReadonlyArray<AuditSample>): string | undefined => {
  const stored = (of: (counts: AuditSample["counts"]) => number) =>
    samples.reduce((sum, one) => sum + of(one.counts), 0)
  const action = exploration.coverage().find(({ enabled }, at) => enabled !== stored((of) => of.coverage[at].enabled))
  if (action !== undefined) return `the action ${action.name} is enabled in different states`
  const { outside, stuttering } = exploration.counts
  if (outside !== stored((of) => of.outside)) return "the constraint has a different result in a stored state"
  return stuttering === stored((of) => of.stuttering) ? undefined : "a stored state has different steps"
}

/**
 * Replaces the checkpoint's counterexamples and examples with those that the audit found. A property may now be decided
 * by another state or step at the same depth.
 */
const adoptFindings = ({ exploration: audited, reached }: SampleSearch, sampler: Sampler): void => {
  const { exploration, exploration: { checks: { found }, transitions: { instances } } } = sampler.search
  for (const [property, finding] of audited.checks.found) {
    const step = finding.instance < 0 ? undefined : nameOf(audited, finding.instance)
    const instance = step === undefined ? -1 : instances.findIndex((_, number) => nameOf(exploration, number) === step)
    // In a cluster, this runner may not know the action instance of the deciding step. It then drops the finding: the
    // runner that expanded the state knows the instance, and keeps the finding.
    if (step !== undefined && instance < 0) found.delete(property)
    else found.set(property, { ...finding, instance, state: sampler.numberOf(reached[finding.state]) })
  }
}

/**
 * Copies the audit's vacuity data to the resumed search: the milestones reached and the properties exercised. The
 * stored data is overwritten without a comparison, because milestones differ between releases of Touchstone.
 */
const adoptExercised = (
  from: Exploration,
  { checks: { predicates }, transitions: { milestones } }: Exploration,
): void => {
  milestones.clear()
  for (const milestone of from.transitions.milestones) milestones.add(milestone)
  predicates.tested.clear()
  for (const property of from.checks.predicates.tested) predicates.tested.add(property)
  for (const [property, isTrue] of from.checks.predicates.premises) predicates.premises.set(property, isTrue)
}

/**
 * Audits the checkpoint that a search has loaded.
 *
 * @param samples - the sample of each runner in a cluster. The default is this search's own sample.
 * @param unexpanded - the ids of the sampled states that are still on a frontier. In a cluster, it covers the frontiers
 * of all runners.
 * @returns batches of successors. The caller must look up each batch in the visited set before it takes the next.
 * @throws CheckpointFailed if the model behaves differently; a ModelError; LimitReached.
 */
export function* audit(
  model: AnyModel,
  options: SearchOptions,
  sampler: Sampler,
  samples: ReadonlyArray<AuditSample> = [sampler.sample],
  unexpanded = sampler.unexpanded(samples),
): Generator<Batch, Audited> {
  const differs = (how: string) => behavesDifferently(sampler.writer.folder, how)
  const resumed = sampler.search.exploration
  const search = new SampleSearch(model, options, samples, new Set(unexpanded))
  const { exploration, ids, outside: { hi, lo } } = search
  for (const [key, areSets] of resumed.names?.areSets ?? []) exploration.names?.areSets.set(key, areSets)
  search.run()
  if (search.depths.size < ids.length) throw differs("it no longer reaches a stored state")
  if (search.count < ids.length) throw differs("a stored path leads elsewhere")
  const numbers = [...ids]
  for (let from = 0; from < lo.length; from += RESUME_BATCH) {
    const batch = batchOf(lo.slice(from, from + RESUME_BATCH), hi.slice(from, from + RESUME_BATCH))
    yield batch
    if (batch.found.includes(FULL)) throw new LimitReached()
    if (batch.found.includes(FRESH)) throw differs("a stored state has a new successor")
    for (const number of batch.found) numbers.push(number)
  }
  // In a cluster, yield an empty batch to make the runners exchange their statuses. Only one runner notices an
  // unexpected new successor. The exchange tells the others, so that all report the same error.
  if (samples.length > 1) yield batchOf([], [])
  if (search.hasShortcut) throw differs("a stored state has a shorter path")
  const property = changedProperty(search, samples)
  if (property !== undefined) throw differs(`the property ${property} has a different result in a stored state`)
  if (samples.every(({ counts, states }) => states.size === counts.distinct)) {
    const changed = changedCount(exploration, samples)
    if (changed !== undefined) throw differs(changed)
    adoptExercised(exploration, resumed)
  } else {
    const states = samples.reduce((sum, { counts }) => sum + counts.distinct, 0)
    resumed.unaudited.push({ kind: "checkpoint", states, audited: ids.length })
  }
  adoptFindings(search, sampler)
  return { search, numbers }
}
