/**
 * The progress line of a running check.
 *
 * @module
 */
import type { Progress } from "../../engine/report.ts"
import { showByteSize } from "../text/byte-size.ts"

let magnitudes: Intl.NumberFormat | undefined

/** Formats a count compactly (`1.2K`), which is easier to read on a fast-changing progress line. */
const magnitude = (count: number): string =>
  count >= 1e15
    ? count.toExponential(2)
    : (magnitudes ??= new Intl.NumberFormat("en-US", { notation: "compact", maximumSignificantDigits: 4 })).format(
      count,
    )

/**
 * The progress of a run of several configurations.
 *
 * @category Reports
 */
export interface RunProgress {
  /**
   * The number of selected configurations. `position` is the current one, and `notAsExpected` counts unexpected
   * results.
   */
  readonly chosen: number
  readonly position: number
  readonly notAsExpected: number
  /** The time since the run started. */
  readonly seconds: number
  /**
   * The states of a reduced search that takes turns with the current one.
   *
   * @internal
   */
  readonly reducedStates?: number | undefined
}

const runFields = ({ chosen, notAsExpected, position, seconds }: RunProgress): ReadonlyArray<string> => [
  ...(chosen === 1 ? [] : [`${position} of ${chosen}${notAsExpected === 0 ? "" : `, ${notAsExpected} ✗`}`]),
  `${Math.floor(seconds / 60)}:${String(Math.floor(seconds % 60)).padStart(2, "0")}`,
]

/**
 * Formats a progress line. Fields that do not fit are omitted.
 *
 * @param run - the progress of the enclosing run, if any.
 * @param width - the maximum line length.
 *
 * @example
 * ```ts
 * import { progressLine } from "touchstone/model-check"
 *
 * const progress = { distinct: 1200, generated: 5000, depth: 7, queue: 300, userCalls: 90, memoryBytes: 2 ** 20, seconds: 2 }
 * progressLine("two-phase/5-rms", progress)
 * // => "1.2K distinct · 2.5K generated/s · two-phase/5-rms · depth 7 · queue 300 · 1 MiB"
 * progressLine("two-phase/5-rms", progress, { chosen: 9, position: 3, notAsExpected: 0, seconds: 83 }, 60)
 * // => "3 of 9 · 1:23 · 1.2K distinct · 2.5K generated/s · depth 7"
 * ```
 *
 * @category Reports
 */
export const progressLine = (name: string, progress: Progress, run?: RunProgress, width = Infinity): string => {
  const { depth, distinct, generated, memoryBytes, phase, queue, seconds, walks } = progress
  // Symbolic search has no queue, and counts transitions only when it ends.
  const isSymbolic = progress.distinctExact !== undefined
  // Until a search first reports, its counts are unknown, and zeros would look like a hang.
  const hasCounts = distinct > 0 || generated > 0
  const hasRate = !isSymbolic && generated > 0 && seconds > 0
  const counts = [
    walks === undefined ? `${magnitude(distinct)} distinct` : `${magnitude(walks)} walks`,
    ...(run?.reducedStates === undefined ? [] : [`${magnitude(run.reducedStates)} with --reduce-all`]),
    ...(hasRate ? [`${magnitude(generated / seconds)} ${walks === undefined ? "generated" : "steps"}/s`] : []),
  ]
  const sizes = [
    ...(isSymbolic && depth > 0 ? [`depth ${depth}`] : []),
    ...(walks === undefined && !isSymbolic ? [`depth ${depth}`, `queue ${magnitude(queue)}`] : []),
    showByteSize(memoryBytes),
  ]
  const fields = [
    ...(run === undefined ? [] : runFields(run)),
    ...(phase === undefined ? [] : [phase]),
    ...(hasCounts ? [...counts, name, ...sizes] : ["starting", name]),
  ]
  return fields.reduce((line, field) => {
    const longer = line === "" ? field : `${line} · ${field}`
    return longer.length <= width ? longer : line
  }, "")
}
