/**
 * Reads a history file that several processes have written.
 *
 * @module
 */
import { readFileSync } from "node:fs"
import { knownOptions } from "../../src/model/validation/options.ts"
import { EventTimes, type OrderOptions } from "../oracle/formats/event-times.ts"
import { extraFields, flattened } from "../oracle/formats/extra-fields.ts"
import { eventValidator } from "../oracle/formats/json-lines.ts"
import { JsonText } from "../oracle/formats/json-text.ts"
import { withNumbers } from "../oracle/formats/written-time.ts"
import { type HistoryEvent, operationsOf, type RecordedOperation } from "../oracle/histories/recorded-operation.ts"
import { LINE_START } from "./history-file.ts"

/**
 * The contents of a history file.
 *
 * @category History files
 */
export interface ReadHistory<Operation = unknown, Result = unknown> {
  /** The operations in invocation order. Those without a response are `Unknown`. */
  readonly operations: ReadonlyArray<RecordedOperation<Operation, Result>>
  /**
   * The number of truncated lines, whose writer was killed in the middle. Ignoring them is safe: a truncated invocation
   * was not sent yet, and a truncated response leaves its operation pending.
   */
  readonly torn: number
}

const isEvent = eventValidator()

const EVENT_FIELDS = ["process", "_tag", "operation", "result"]

/** @throws UnreadableHistory */
const eventIn = (text: string, line: number, column: number): HistoryEvent<any, any> => {
  const json = new JsonText({ text, line, column })
  json.validate(isEvent)
  const event = json.value as HistoryEvent<any, any>
  // The file may identify a process by number.
  return { ...event, process: String(event.process) }
}

/** Recovers the event that another process appended after a torn write, on the same line. */
const eventAfter = (text: string, line: number): HistoryEvent<any, any> | undefined => {
  for (let at = text.indexOf(LINE_START, 1); at > 0; at = text.indexOf(LINE_START, at + 1)) {
    try {
      return eventIn(text.slice(at), line, at + 1)
    } catch {
      // This match is inside the torn event.
    }
  }
  return undefined
}

/**
 * The events of a file, in the order of its lines.
 *
 * @throws UnreadableHistory
 */
export const eventsIn = (
  path: string,
  times?: EventTimes,
): { readonly events: ReadonlyArray<HistoryEvent<any, any>>; readonly torn: number } => {
  const lines = readFileSync(path, "utf8").split("\n")
  const events: Array<HistoryEvent<any, any>> = []
  let torn = 0
  for (const [index, text] of lines.entries()) {
    if (text === "") continue
    let event: HistoryEvent | undefined
    try {
      event = eventIn(text, index + 1, 1)
    } catch (error) {
      event = eventAfter(text, index + 1)
      const isTorn = index === lines.length - 1 && LINE_START.startsWith(text.slice(0, LINE_START.length))
      if (event === undefined && !isTorn) throw error
      torn++
    }
    if (event === undefined) continue
    events.push(event)
    times?.add(event, flattened(extraFields(event, EVENT_FIELDS)), index + 1)
  }
  return { events, torn }
}

/**
 * Reads the history that {@link HistoryFile} wrote.
 *
 * @throws UnreadableHistory if the file has another format, or its times contradict its lines; InvalidHistory if
 *   several clients used the same name.
 *
 * @example
 * ```ts
 * import { readHistory } from "touchstone/experiment"
 * import { mkdtempSync, writeFileSync } from "node:fs"
 * import { tmpdir } from "node:os"
 * import { join } from "node:path"
 *
 * const path = join(mkdtempSync(join(tmpdir(), "history-")), "history.jsonl")
 * writeFileSync(path, `{"process":"a","_tag":"Invoked","operation":{"_tag":"Read"}}\n{"process":"a","_ta`)
 * readHistory(path)
 * // => {
 * //   operations: [{ process: "a", operation: { _tag: "Read" }, invoked: 0, outcome: { _tag: "Unknown" } }],
 * //   torn: 1,
 * // }
 * ```
 *
 * @category History files
 */
export const readHistory = <Operation = any, Result = any>(
  path: string,
  options: OrderOptions = {},
): ReadHistory<Operation, Result> => {
  const times = new EventTimes(knownOptions("readHistory", options, ["order"]))
  const { events, torn } = eventsIn(path, times)
  const byLines = operationsOf<Operation, Result>(events)
  const timed = times.end(byLines)
  return { operations: timed === undefined ? times.marked(byLines) : withNumbers(timed) as typeof byLines, torn }
}
