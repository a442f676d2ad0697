/**
 * Reads a history file, and says so if the file looks like another format.
 *
 * @module
 */
import { Effect } from "effect"
import { UnreadableHistory } from "../../oracle/formats/unreadable-history.ts"
import type { HistoryFormat } from "../../oracle/index.ts"
import { UsageError } from "../usage-error.ts"
import type { JudgeFlags } from "./judge-flags.ts"
import { readText } from "./recorded-file.ts"

/** A reader of histories, or of transactions. */
interface Reader<A> {
  readonly readText: (piece: string) => void
  readonly end: (options: Pick<JudgeFlags, "allowEmpty">) => A
  readonly lines: ReadonlyArray<number>
}

/** The characters that are kept, to try other formats on: standard input cannot be read twice. */
const PREFIX_LENGTH = 2 ** 16

/** Marks Jepsen's maps, even if their reader would reject the file for another reason. */
const JEPSEN_TYPE = /"type"\s*:\s*"invoke"|:type\s+:invoke/

/** A row of at least three plain cells, before any bracket. */
const TABLE_ROW = /^(?:[^{[\n]*\n)*?[\w" .-]+([,;\t])[\w" .-]*\1/

/** Whether a reader finds an operation in the beginning of a text, and no error. */
const canParse = (reader: Reader<unknown>, prefix: string): boolean => {
  try {
    reader.readText(prefix.length < PREFIX_LENGTH ? `${prefix}\n` : prefix)
    return reader.lines.length > 0
  } catch (error) {
    if (error instanceof UnreadableHistory) return false
    throw error
  }
}

/** Reads a history in the format that the flags name; fails with {@link UsageError}. */
export const readHistoryText = Effect.fnUntraced(function*<R extends Reader<unknown>>(
  file: string,
  flags: JudgeFlags,
  readerFor: (format: HistoryFormat) => R,
) {
  const format = flags.format as HistoryFormat
  const reader = readerFor(format)
  let prefix = ""
  const read = (piece: string): void => {
    if (prefix.length < PREFIX_LENGTH) prefix += piece
    reader.readText(piece)
  }
  const recorded = yield* readText(
    file,
    { read, end: () => reader.end({ allowEmpty: flags.allowEmpty }) },
    format !== "jepsen-log",
  ).pipe(
    Effect.mapError((failure) => {
      if (reader.lines.length > 0) return failure
      const better = (["jepsen", "jepsen-log"] as const).find((other) =>
        other !== format && (canParse(readerFor(other), prefix) || (other === "jepsen" && JEPSEN_TYPE.test(prefix)))
      )
      const hint = better === undefined
        ? TABLE_ROW.test(prefix) && "This looks like a CSV table: convert each row to a line of JSON"
        : `This looks like a Jepsen history: try --format ${better}`
      return hint ? new UsageError(`${failure.message}\n${hint}`) : failure
    }),
  )
  return { reader, recorded: recorded as ReturnType<R["end"]> }
})
