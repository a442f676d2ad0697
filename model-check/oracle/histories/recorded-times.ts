/**
 * Computes the clock intervals of operations, for timed objects.
 *
 * @module
 */
import type { During, TimeUnit } from "../../../src/history/sequential-object.ts"
import { completedAt, InvalidHistory, isCounted, type RecordedOperation, validateTime } from "./recorded-operation.ts"

const MILLISECONDS: { readonly [unit in TimeUnit]: number } = {
  seconds: 1_000,
  milliseconds: 1,
  microseconds: 1e-3,
  nanoseconds: 1e-6,
}

/** The clock readings at an operation's invocation and completion, if they were recorded. */
const clockInterval = (recorded: RecordedOperation, unit: TimeUnit | undefined): During | undefined => {
  const { invoked, milliseconds, outcome } = recorded
  const until = outcome._tag === "Unknown" ? Infinity : milliseconds?.at
  if (milliseconds !== undefined && until !== undefined) return { from: milliseconds.invoked, until }
  if (unit === undefined || isCounted(recorded)) return undefined
  return { from: invoked * MILLISECONDS[unit], until: completedAt(recorded) * MILLISECONDS[unit] }
}

/**
 * The interval in which each operation took effect, in milliseconds. A process may be delayed between reading the clock
 * and logging the reading, so a response is extended to the latest invocation that was logged before it.
 *
 * @throws {@link InvalidHistory} if an operation has no clock time.
 */
export const timesOf = (
  operations: ReadonlyArray<RecordedOperation>,
  unit: TimeUnit | undefined,
): ReadonlyMap<RecordedOperation, During> => {
  const times = operations.map((recorded, index) => {
    const during = clockInterval(recorded, unit)
    if (during !== undefined) {
      validateTime(index, recorded.process, "milliseconds.invoked", during.from)
      validateTime(index, recorded.process, "milliseconds.at", during.until)
      return { recorded, during }
    }
    const reason = `the object is timed, but this operation of ${recorded.process} has no clock time; ` +
      (isCounted(recorded)
        ? "record the `milliseconds` of each event, as a number. If the events of a file have their times in another " +
          "field, pass --order time (in code, `order: \"time\"`)"
        : "set the `unit` of the history's times")
    throw new InvalidHistory({ what: "operation", index, reason })
  })
  const byStart = times.toSorted((one, other) => one.recorded.invoked - other.recorded.invoked)
  const byEnd = times.toSorted((one, other) => completedAt(one.recorded) - completedAt(other.recorded))
  const found = new Map<RecordedOperation, During>()
  let [next, latest] = [0, -Infinity]
  for (const { during: { from, until }, recorded } of byEnd) {
    for (
      let one = byStart[next];
      one !== undefined && one.recorded.invoked <= completedAt(recorded);
      one = byStart[++next]
    ) {
      latest = Math.max(latest, one.during.from)
    }
    found.set(recorded, { from, until: Math.max(until, latest) })
  }
  return found
}
