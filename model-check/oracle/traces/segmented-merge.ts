/**
 * Merges long logs in linear time, one segment after another.
 *
 * A merge that can backtrack to its start needs one compilation, whose states have a field for every message of the run.
 * This one commits to all but the end of each segment, so that the compilation can be replaced. Any interleaving that it
 * finds is a behaviour, but its failure proves nothing.
 *
 * @module
 */
import { type Explanation, inModel } from "./explanation.ts"
import { LogInterleaving, MAX_MERGE_STATES } from "./log-interleaving.ts"
import type { Done, LoggedEvents } from "./logged-events.ts"
import { SEGMENT_EVENTS } from "./retention.ts"
import type { TraceCompilation } from "./trace-compilation.ts"
import { TraceCoverage } from "./trace-coverage.ts"

/** The part of a segment that the next one repeats. Its events show that the committed choices lead on. */
const LOOKAHEAD = 1 / 4

/** A merge of all events. */
export interface SegmentedMerge {
  /** The start of the last segment, and the coverage up to there. */
  readonly base: Explanation | undefined
  readonly coverage: TraceCoverage
  readonly explanation: Explanation
}

/**
 * Returns undefined if a segment has no explanation, or the caller stops the search. It replaces the compilation.
 *
 * @param starts - lists the initial explanations, in the current compilation.
 * @param proceeds - receives the log positions of each explanation, and returns whether to continue.
 */
export const mergeInSegments = (
  compilation: TraceCompilation,
  events: LoggedEvents,
  starts: () => ReadonlyArray<Explanation>,
  proceeds: (done: Done) => boolean,
): SegmentedMerge | undefined => {
  const coverage = new TraceCoverage(compilation.compiled.model)
  let base: Explanation | undefined
  // The first compilation has admitted the sampled arguments of all events, and would try them all in each state.
  let isStale = true
  let isStopped = false
  const enter = ({ done }: Explanation): void => {
    for (const { expected } of events.next(done)) compilation.admitFor(expected)
    isStale ||= compilation.isStale()
    isStopped = !proceeds(done)
  }
  for (;;) {
    const previous = compilation.compiled
    if (isStale) compilation.renew(Infinity, (compiled) => void (base &&= inModel(compiled, previous, base)))
    isStale = false
    const { compiled } = compilation
    const merged = new LogInterleaving(compiled, events, base === undefined ? starts() : [base], enter)
    while (merged.depth <= SEGMENT_EVENTS) {
      const found = merged.next()
      if (typeof found === "object") return { base, coverage, explanation: found }
      if (found === "none" || isStopped || merged.exhausted >= MAX_MERGE_STATES) return undefined
    }
    const committed = merged.prefix(Math.ceil(SEGMENT_EVENTS * (1 - LOOKAHEAD)))
    coverage.cover(compiled, committed, base, compiled.transitions.milestones)
    base = { ...committed, by: undefined, before: undefined }
  }
}
