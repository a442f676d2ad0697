/**
 * The labels of a liveness search in a checkpoint. They are attached to its part: first the chunks of `labels.ts`, then
 * for each refinement with liveness the numbers of the abstract states.
 *
 * A label is never computed twice, so a resumed search compares a sample with the model: a predicate may depend on a
 * value that its source text does not show.
 *
 * @module
 */
import { encode } from "../../../src/model/encoding.ts"
import type { Exploration } from "../explore/exploration.ts"
import type { SafetyResults } from "../explore/phased-search.ts"
import type { LivenessChecker } from "../liveness/liveness.ts"
import { ofAnotherSearch, type Part, type StoredLiveness } from "./checkpoint.ts"

/** The numbers of abstract states that are written at once. */
const CHUNK = 2 ** 16

/** The audit compares the first states, and as many that are spread over the rest. */
const SAMPLED = 256
/** It also takes the first state with each label, and ends once it has replayed this many steps. */
const STEPS = 2 ** 18

/** What the positions of a label stand for. */
const meaningOf = ({ asked, countsStutters }: LivenessChecker): string =>
  encode([countsStutters, asked.map(({ asked: { kind, name, parameters } }) => [kind, name, parameters])])

function* chunksOf(numbers: ReadonlyArray<number>): Generator<Int32Array> {
  for (let at = 0; at < numbers.length; at += CHUNK) yield Int32Array.from(numbers.slice(at, at + CHUNK))
}

/** What a checkpoint stores for liveness. */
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

/** The states whose labels are audited. */
function* sampleOf(checker: LivenessChecker): Generator<number> {
  const { states } = checker
  for (let state = 0; state < Math.min(SAMPLED, states); state++) yield state
  const classes = new Set<number>()
  for (let state = 0; state < states; state++) {
    if (classes.size < classes.add(checker.classOf(state)).size && state >= SAMPLED) yield state
  }
  for (let state = states - 1; state >= SAMPLED; state -= Math.ceil(states / SAMPLED)) yield state
}

/**
 * Gives the states of a resumed search their labels.
 *
 * @throws CheckpointFailed if the model labels states differently now; a ModelError; LimitReached.
 */
export const restoreLabels = ({ counts, cycles, liveness, paths }: Exploration, part: Part): void => {
  const checker = liveness as LivenessChecker
  const stored = part.header.liveness
  if (stored?.meaning !== meaningOf(checker)) {
    throw ofAnotherSearch(part.place.folder, "the liveness properties, their order or their arguments have changed")
  }
  checker.restore(counts.distinct, stored.levels, part.attachments(), (state) => paths.vector(state))
  if (cycles !== undefined) cycles.next = stored.nextCheck
  let steps = 0
  for (const state of sampleOf(checker)) {
    const changed = checker.firstChanged(state, paths.vector(state))
    if (changed !== undefined) {
      const what = changed.kind === "constraint" ? "a bound of the model" : `the property ${changed.name}`
      const reason = `the model behaves differently now (${what} has a different result in a stored state)`
      throw ofAnotherSearch(part.place.folder, reason)
    }
    steps += checker.depthOf(state)
    if (steps > STEPS) return
  }
}
