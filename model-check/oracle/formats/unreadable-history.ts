/**
 * The parse error of the history and trace readers.
 *
 * @module
 */
import { Data } from "effect"

/**
 * A history or trace file has a syntax error or a malformed entry at this position.
 *
 * @category Errors
 */
export class UnreadableHistory extends Data.TaggedError("UnreadableHistory")<{
  /** Lines and columns are 1-based. */
  readonly line: number
  readonly column: number
  readonly reason: string
}> {
  override get message(): string {
    return `line ${this.line}, column ${this.column}: ${this.reason}`
  }
}
