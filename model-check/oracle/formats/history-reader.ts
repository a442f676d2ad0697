/**
 * Parses history files.
 *
 * @module
 */
import { knownOptions } from "../../../src/model/validation/options.ts"
import { type RecordableName, recordableObjects } from "../histories/recordable-object.ts"
import type { RecordedOperation } from "../histories/recorded-operation.ts"
import { isDrain, withoutDrains } from "./drains.ts"
import type { OrderOptions } from "./event-times.ts"
import { jepsenMaps } from "./jepsen-layouts.ts"
import { jepsenEvents, jepsenLogLine, type JepsenOperation, type JepsenSettings } from "./jepsen.ts"
import { jsonLine } from "./json-lines.ts"
import { RecordingReader } from "./recording-reader.ts"
import { TextLines, TextValues, type WrittenValue } from "./text-values.ts"

/**
 * The format of a history file:
 *
 * - `json-lines`: Touchstone's format, with events or operations as JSON, one per line or in an array;
 * - `jepsen`: Jepsen's operation maps, in sequence or in a vector, as EDN (`history.edn`) or JSON;
 * - `jepsen-log`: Jepsen's log lines, such as `INFO  jepsen.util - 0 :invoke :read nil`, or its `history.txt`.
 *
 * @category Reading files
 */
export type HistoryFormat = "json-lines" | "jepsen" | "jepsen-log"

/** The tokeniser for a format. */
export const valuesOf = (format: HistoryFormat): TextValues | TextLines =>
  format === "jepsen-log" ? new TextLines() : new TextValues(format === "jepsen" ? "edn" : "json")

/** Creates the parser of one file's Jepsen operations. */
export const jepsenReader = (
  format: HistoryFormat,
): (written: WrittenValue, mayBeAnonymous?: boolean) => JepsenOperation | undefined =>
  format === "jepsen" ? jepsenMaps() : jepsenLogLine

/**
 * The options of a {@link HistoryReader}.
 *
 * @category Reading files
 */
export interface ReadingOptions extends JepsenSettings, OrderOptions {
  /** The format of the text; `json-lines` by default. */
  readonly format?: HistoryFormat
}

/**
 * A streaming parser for history files in JSON Lines or Jepsen's formats. The text need not fit into memory.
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
 *
 * @category Reading files
 */
export class HistoryReader extends RecordingReader {
  readonly #object: RecordableName
  /** The line of each operation, if drains were expanded into dequeues. */
  #lines: ReadonlyArray<number> | undefined

  /** @param object - the name of the specification, which determines the valid operations. */
  constructor(object: RecordableName, options: ReadingOptions = {}) {
    const known = ["format", "order", "independent", "readNil", "failedCas"] as const
    const { format = "json-lines", ...settings } = knownOptions("HistoryReader", options, known)
    if (format === "json-lines") super(valuesOf(format), jsonLine(recordableObjects[object]), settings)
    else {
      const [read, event] = [jepsenReader(format), jepsenEvents(object, settings)]
      super(valuesOf(format), (written) => {
        const operation = read(written)
        return operation && event(operation)
      }, settings)
    }
    this.#object = object
  }

  /** The line of each operation's invocation, in the order of {@link end}. */
  override get lines(): ReadonlyArray<number> {
    return this.#lines ?? super.lines
  }

  /**
   * Ends the input, and returns the operations.
   *
   * @param options - `allowEmpty`: accepts an input without operations.
   * @throws UnreadableHistory if the history is empty or malformed.
   */
  override end(options: { readonly allowEmpty?: boolean } = {}): ReadonlyArray<RecordedOperation<any, any>> {
    const operations = super.end(options)
    if (!operations.some(isDrain)) return operations
    const all = withoutDrains(this.#object, operations, super.lines)
    this.#lines = all.map(({ line }) => line)
    return all.map(({ recorded }) => recorded)
  }
}
