/**
 * Events that are no operations, such as faults and changes of leader. They explain a violation, but never affect a
 * verdict.
 *
 * @module
 */
import { maximum, minimum } from "../../../src/model/values/extremes.ts"
import type { InconsistentHistory } from "./history-verdict.ts"
import { recordedText } from "./operation-text.ts"
import { completedAt, type Operations } from "./recorded-operation.ts"

/**
 * An event beside the operations of a history, such as a fault.
 *
 * @category Recording histories
 */
export interface Annotation {
  /** In milliseconds, on the clock of the operations. */
  readonly at: number
  readonly text: string
}

/** The number of annotations that are shown before the first conflicting operation. */
const CONTEXT = 4
/** The maximum number of operations in a chronology. */
const MAX_CALLS = 12

const timeText = (at: number): string => `${Math.round(at).toLocaleString("en-US")} ms`

/** Formats events, one per line. */
export const annotationLines = (events: ReadonlyArray<Annotation>): ReadonlyArray<string> =>
  events.map(({ at, text }) => `${timeText(at).padStart(11)}  ${text}`)

/** The annotations during some operations, and the last few before them. */
export const annotationsAround = (
  operations: Operations,
  annotations: ReadonlyArray<Annotation>,
): ReadonlyArray<Annotation> => {
  const times = operations.flatMap((one) => [one.invoked, completedAt(one)]).filter(Number.isFinite)
  const [first, last] = [minimum(times), maximum(times)]
  const earlier = annotations.filter(({ at }) => at < first).slice(-CONTEXT)
  return [...earlier, ...annotations.filter(({ at }) => at >= first && at <= last)]
}

/** Lists the conflicting operations and the annotations around them, in the order of time. */
export const chronology = (
  { core, stuck }: InconsistentHistory<any, any>,
  annotations: ReadonlyArray<Annotation>,
): ReadonlyArray<string> => {
  // A core that could not be shrunk does not show the place of the violation.
  const isVague = core.length > MAX_CALLS && stuck.length > 0
  const shown = (isVague ? stuck.map(({ recorded }) => recorded) : core).slice(-MAX_CALLS)
  const calls = shown.map((one) => {
    const end = completedAt(one)
    const text = `${one.process}: ${recordedText(one)}${end === Infinity ? "" : `, at ${timeText(end)}`}`
    return { at: one.invoked, text }
  })
  const events = [...annotationsAround(shown, annotations), ...calls].toSorted((one, other) => one.at - other.at)
  return ["The faults and the conflicting calls:", ...annotationLines(events)]
}
