/**
 * Reading a recorded history from a text.
 *
 * @module
 */
import { type RecordableName, recordableObjects } from "../histories/recordable-object.ts"
import type { RecordedOperation } from "../histories/recorded-operation.ts"
import {
  dequeues,
  jepsenEvents,
  jepsenLogLine,
  jepsenMap,
  type JepsenOperation,
  type JepsenSettings,
} from "./jepsen.ts"
import { jsonLine } from "./json-lines.ts"
import { RecordingReader } from "./recording-reader.ts"
import { TextLines, TextValues, type WrittenValue } from "./text-values.ts"
import { UnreadableHistory } from "./unreadable-history.ts"

/**
 * How a history is written:
 *
 * - `json-lines`: our own, events or operations as JSON, on lines of their own or in an array;
 * - `jepsen`: Jepsen's operations as maps, one after the other or in a vector, in EDN as in its `history.edn`, or in JSON;
 * - `jepsen-log`: what Jepsen logs, `INFO  jepsen.util - 0 :invoke :read nil`, or its `history.txt`.
 */
export type HistoryFormat = "json-lines" | "jepsen" | "jepsen-log"

/** Finds the values of a text of some format. */
export const valuesOf = (format: HistoryFormat): TextValues | TextLines =>
  format === "jepsen-log" ? new TextLines() : new TextValues(format === "jepsen" ? "edn" : "json")

/** Reads an operation of Jepsen's. */
export const jepsenReader = (
  format: HistoryFormat,
): (written: WrittenValue, mayBeAnonymous?: boolean) => JepsenOperation | undefined =>
  format === "jepsen" ? jepsenMap : jepsenLogLine

/** How to read a history. */
export interface ReadingOptions extends JepsenSettings {
  /** How it is written; `json-lines` unless given. */
  readonly format?: HistoryFormat
}

/**
 * Reads a history, line by line, so that its text need not fit into memory.
 *
 * @example
 * ```ts
 * import { HistoryReader } from "touchstone/oracle"
 *
 * const reader = new HistoryReader("register", { format: "jepsen" })
 * reader.read("{:process 0, :type :invoke, :f :write, :value 3}")
 * reader.read("{:process 0, :type :ok, :f :write, :value 3}")
 * reader.end()[0]?.operation // => { _tag: "Write", value: 3 }
 * ```
 */
export class HistoryReader extends RecordingReader {
  /** For each operation its line, where some were done in one go. */
  #lines: ReadonlyArray<number> | undefined

  /** @param object - what the history is one of: the words of its operations differ. */
  constructor(object: RecordableName, { format = "json-lines", ...settings }: ReadingOptions = {}) {
    if (format === "json-lines") super(valuesOf(format), jsonLine(recordableObjects[object]))
    else {
      const [read, event] = [jepsenReader(format), jepsenEvents(object, settings)]
      super(valuesOf(format), (written) => {
        const operation = read(written)
        return operation && event(operation)
      })
    }
  }

  /** For each operation, in the order of {@link end}, the line on which it was invoked. */
  override get lines(): ReadonlyArray<number> {
    return this.#lines ?? super.lines
  }

  /**
   * All that was read.
   *
   * @param options - `allowEmpty`: whether there may be nothing.
   * @throws {@link UnreadableHistory} when there was nothing, or it cannot have been so.
   */
  override end(options: { readonly allowEmpty?: boolean } = {}): ReadonlyArray<RecordedOperation<any, any>> {
    const operations = super.end(options)
    if (!operations.some(({ operation }) => operation._tag === "Drain")) return operations
    const all = operations.flatMap((recorded, index) => {
      const line = super.lines[index] as number
      if (recorded.operation._tag !== "Drain") return [{ recorded, line }]
      const taken = dequeues(recorded)
      if (taken === undefined) {
        const reason =
          "it is not known what this :drain has taken out, so the history does not say whether the queue is right"
        throw new UnreadableHistory({ line, column: 1, reason })
      }
      return taken.map((recorded) => ({ recorded, line }))
    })
    this.#lines = all.map(({ line }) => line)
    return all.map(({ recorded }) => recorded)
  }
}
