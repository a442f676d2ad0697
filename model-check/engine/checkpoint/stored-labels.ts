/**
 * Stores and restores the labels of a liveness search: the values of the liveness predicates in each state. A
 * checkpoint holds them as a sequence of arrays, its *attachments*. The chunks of `labels.ts` come first, followed by
 * the abstract state IDs of each refinement that checks liveness.
 *
 * A resumed search does not recompute all labels. But a predicate may have changed although its source text has not, so
 * a sample of the labels is recomputed and compared.
 *
 * @module
 */
import type { ModelCall } from "../../../src/model/errors.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import type { Exploration } from "../explore/exploration.ts"
import type { SafetyResults } from "../explore/search.ts"
import type { LivenessChecker } from "../liveness/liveness.ts"
import { AUDITED_STEPS } from "../thresholds.ts"
import type { Audited } from "./audit.ts"
import { behavesDifferently, differentSearch, type Part, type StoredLiveness } from "./checkpoint.ts"

/** The abstract state IDs of a refinement are stored in arrays of at most this length. */
const CHUNK = 2 ** 16

/**
 * Describes what the stored labels mean, by listing the liveness predicates in order. A resumed search must compute the
 * same string.
 */
const meaningOf = ({ memoizedCalls, countsStutters }: LivenessChecker): string =>
  encode([countsStutters, memoizedCalls.map(({ callee: { kind, name, parameters } }) => [kind, name, parameters])])

function* chunksOf(numbers: ReadonlyArray<number>): Generator<Int32Array> {
  for (let at = 0; at < numbers.length; at += CHUNK) yield Int32Array.from(numbers.slice(at, at + CHUNK))
}

/** The header fields and attachments that a checkpoint stores for liveness. */
export const storedLabels = (
  { cycles, liveness }: Exploration,
  safety: SafetyResults | undefined,
): { readonly liveness: StoredLiveness; readonly attachments: Iterable<Int32Array> } => {
  const checker = liveness as LivenessChecker
  const { abstractStates, labels, levels } = checker.recorded
  const { chunks } = labels
  const attached = chunks.length + abstractStates.length * Math.ceil(labels.states / CHUNK)
  function* attachments(): Generator<Int32Array> {
    yield* chunks
    for (const numbers of abstractStates) yield* chunksOf(numbers)
  }
  const stored = { meaning: meaningOf(checker), levels, nextCheck: cycles?.next ?? 0, attached }
  return { liveness: { ...stored, ...(safety !== undefined && { safety }) }, attachments: attachments() }
}

const changedResult = ({ kind, name }: ModelCall): string =>
  `${kind === "constraint" ? "a bound of the model" : `the property ${name}`} has a different result in a stored state`

/** Describes how the stored labels differ from those that the audit has computed for its sample, if they do. */
const differenceInSample = (checker: LivenessChecker, { numbers, search }: Audited): string | undefined => {
  const { exploration, reached, steps } = search
  const changed = checker.firstDifference(exploration.liveness!, reached)
  if (changed === "steps") return "a stored state has different steps"
  if (changed !== undefined) return changedResult(changed)
  const isKnown = steps.from.every((from, step) => checker.accountsFor(from, numbers[steps.to[step]]))
  return isKnown ? undefined : "a stored state has a new step to an earlier state"
}

/**
 * Recomputes the labels of one state for each distinct combination of labels, and describes the first difference from
 * the stored labels. This check is needed because the audit's sample may lack a rare combination.
 */
const differenceInClasses = (checker: LivenessChecker, { paths }: Exploration): string | undefined => {
  const classes = new Set<number>()
  for (let state = 0, steps = 0; state < checker.states && steps <= AUDITED_STEPS; state++) {
    if (classes.size === classes.add(checker.classOf(state)).size) continue
    const changed = checker.firstChanged(state, paths.vector(state))
    if (changed !== undefined) return changedResult(changed)
    steps += checker.depthOf(state)
  }
  return undefined
}

/**
 * Restores the labels of a resumed search.
 *
 * @throws CheckpointFailed if the model labels states differently now; a ModelError; LimitReached.
 */
export const restoreLabels = (exploration: Exploration, part: Part, audited: Audited): void => {
  const { counts, cycles, liveness, paths } = exploration
  const checker = liveness as LivenessChecker
  const stored = part.header.liveness
  if (stored?.meaning !== meaningOf(checker)) {
    throw differentSearch(part.runFolder.folder, "the liveness properties, their order or their arguments have changed")
  }
  checker.restore(counts.distinct, stored.levels, part.attachments(), (state) => paths.vector(state))
  if (cycles !== undefined) cycles.next = stored.nextCheck
  const difference = differenceInSample(checker, audited) ?? differenceInClasses(checker, exploration)
  if (difference !== undefined) throw behavesDifferently(part.runFolder.folder, difference)
}
