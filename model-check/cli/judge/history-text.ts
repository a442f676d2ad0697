/**
 * Reads a history file, and suggests `--format` if the file looks like one of Jepsen's formats.
 *
 * @module
 */
import { Effect } from "effect"
import { UnreadableHistory } from "../../oracle/formats/unreadable-history.ts"
import type { HistoryFormat } from "../../oracle/index.ts"
import { Refused } from "../refusal.ts"
import type { JudgeFlags } from "./judge-flags.ts"
import { readText } from "./recorded-file.ts"

/** A reader of histories, or of transactions. */
interface Reader<A> {
  readonly readText: (piece: string) => void
  readonly end: (flags: JudgeFlags) => A
  readonly lines: ReadonlyArray<number>
}

/** The characters that are kept, to try other formats on: standard input cannot be read twice. */
const BEGINNING = 2 ** 16

/** Whether a reader finds an operation in the beginning of a text, and no error. */
const understands = (reader: Reader<unknown>, beginning: string): boolean => {
  try {
    reader.readText(beginning.length < BEGINNING ? `${beginning}\n` : beginning)
    return reader.lines.length > 0
  } catch (error) {
    if (error instanceof UnreadableHistory) return false
    throw error
  }
}

/** Reads a history in the format that the flags name; fails with {@link Refused}. */
export const readHistoryText = Effect.fnUntraced(function*<R extends Reader<unknown>>(
  file: string,
  flags: JudgeFlags,
  readerFor: (format: HistoryFormat) => R,
) {
  const format = flags.format as HistoryFormat
  const reader = readerFor(format)
  let beginning = ""
  const read = (piece: string): void => {
    if (beginning.length < BEGINNING) beginning += piece
    reader.readText(piece)
  }
  const recorded = yield* readText(file, { read, end: () => reader.end(flags) }, format !== "jepsen-log").pipe(
    Effect.mapError((refusal) => {
      const better = reader.lines.length > 0 ? undefined : (["jepsen", "jepsen-log"] as const)
        .find((other) => other !== format && understands(readerFor(other), beginning))
      return better === undefined
        ? refusal
        : new Refused(`${refusal.message}\nThis looks like a Jepsen history: try --format ${better}`)
    }),
  )
  return { reader, recorded: recorded as ReturnType<R["end"]> }
})
