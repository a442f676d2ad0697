/**
 * Reads a history file, and suggests `--format` if the file looks like one of Jepsen's formats.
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
  readonly end: (flags: JudgeFlags) => A
  readonly lines: ReadonlyArray<number>
}

/** The characters that are kept, to try other formats on: standard input cannot be read twice. */
const PREFIX_LENGTH = 2 ** 16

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
  const recorded = yield* readText(file, { read, end: () => reader.end(flags) }, format !== "jepsen-log").pipe(
    Effect.mapError((failure) => {
      const better = reader.lines.length > 0 ? undefined : (["jepsen", "jepsen-log"] as const)
        .find((other) => other !== format && canParse(readerFor(other), prefix))
      return better === undefined
        ? failure
        : new UsageError(`${failure.message}\nThis looks like a Jepsen history: try --format ${better}`)
    }),
  )
  return { reader, recorded: recorded as ReturnType<R["end"]> }
})
