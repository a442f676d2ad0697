/**
 * Histories whose times could not be read, so that the order of the lines stands in for them. That order is false if
 * several logs were joined, which can hide a violation, or show one that never happened.
 *
 * @module
 */
import type { Evidence } from "./evidence.ts"
import type { RecordedOperation } from "./recorded-operation.ts"

/** An operation or a transaction. */
type Recorded = Pick<RecordedOperation, "process" | "invoked" | "unreadableTime">

/** Whether the file can be cut into two logs that have no process in common, as it can if they were joined. */
const hasSeam = (recorded: ReadonlyArray<Recorded>): boolean => {
  const processes = recorded.toSorted((one, other) => one.invoked - other.invoked).map(({ process }) => process)
  const last = new Map(processes.map((process, index) => [process, index]))
  let end = 0
  return processes.some((process, index) => {
    end = Math.max(end, last.get(process)!)
    return end === index && index < processes.length - 1
  })
}

/**
 * The evidence against a verdict on the real-time order of such a history, if there is any. A pass needs the order to be
 * certain, as that of a single process is. A violation stands unless the file looks like joined logs.
 */
export const unreadableTimesIn = (
  recorded: ReadonlyArray<Recorded>,
  verdict: "consistent" | "inconsistent" | "unknown",
): Evidence["unreadableTimes"] => {
  const field = recorded.find(({ unreadableTime }) => unreadableTime !== undefined)?.unreadableTime
  if (field === undefined || verdict === "unknown") return undefined
  const isPass = verdict === "consistent"
  if (isPass ? recorded.every(({ process }) => process === recorded[0].process) : !hasSeam(recorded)) return undefined
  const message = `The field ${field} holds text that is no ISO date, so the order of the events is unknown. ` +
    `In the order of its lines, the history ${isPass ? "passes" : "fails"}. If you joined several logs, convert the ` +
    "times to numbers or ISO dates, and pass --order time. Otherwise pass --order lines, or order: \"lines\" in code."
  return { field, message }
}
