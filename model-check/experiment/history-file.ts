/**
 * A history file that several OS processes append to concurrently.
 *
 * A process appends one line before it sends a request, and another after it has the response. The order of lines
 * therefore respects real-time order, without a shared clock. Appended lines survive if the process is killed.
 *
 * Every client loads this file, so it imports nothing slow.
 *
 * @module
 */
import { appendFileSync, closeSync, openSync } from "node:fs"
import type { HistoryEvent } from "../oracle/histories/recorded-operation.ts"

/** The prefix of every line. */
export const LINE_START = "{\"process\":"

/** A JSON replacer that writes a bigint with all its digits. */
export const exact = (_: string, value: unknown): unknown =>
  // TypeScript does not declare `JSON.rawJSON` yet.
  typeof value === "bigint" ? (JSON as any).rawJSON(String(value)) : value

/** Milliseconds on the monotonic clock that all processes of a machine share. */
export const now = (): number => Number(process.hrtime.bigint() / 1_000n) / 1_000

/**
 * Records a history into a file that several processes share. `touchstone judge` can read it, even while it is being
 * written.
 *
 * Each client needs a unique name, and runs its operations sequentially. A client that restarts after being killed
 * needs a new name, because its last operation may still be pending.
 *
 * @example
 * ```ts
 * import { HistoryFile, readHistory } from "touchstone/experiment"
 * import { mkdtempSync } from "node:fs"
 * import { tmpdir } from "node:os"
 * import { join } from "node:path"
 *
 * const path = join(mkdtempSync(join(tmpdir(), "history-")), "history.jsonl")
 * const history = new HistoryFile(path)
 * await history.run(`client ${process.pid}`, { _tag: "Write", value: 1 }, async () => ({ _tag: "WriteOk" }))
 * history.close()
 * readHistory(path).operations.map(({ operation }) => operation) // => [{ _tag: "Write", value: 1 }]
 * ```
 *
 * @category History files
 */
export class HistoryFile<Operation = unknown, Result = unknown> {
  readonly #file: number

  /** @param path - the file. Existing contents are preserved. */
  constructor(path: string) {
    this.#file = openSync(path, "a")
  }

  /**
   * Appends an event. Once this returns, the event survives a crash of the process.
   *
   * @throws file system errors, such as `ENOSPC`.
   */
  record({ process, ...event }: HistoryEvent<Operation, Result> & { readonly reason?: string }): void {
    // Write a missing result as null, so that the line stays valid and the checker can report the mistake.
    const answer = "result" in event && event.result === undefined ? { result: null } : {}
    // One system call per line, so that lines from different processes do not interleave.
    appendFileSync(this.#file, `${JSON.stringify({ process, ...event, ...answer, milliseconds: now() }, exact)}\n`)
  }

  /**
   * Runs an operation on the real system, and records its invocation and its result. If it throws, its outcome is
   * unknown.
   *
   * @param perform - performs the operation, and returns the result in the specification's format.
   * @throws whatever `perform` throws.
   */
  async run<Answered extends Result>(
    process: string,
    operation: Operation,
    perform: () => Answered | PromiseLike<Answered>,
  ): Promise<Answered> {
    this.record({ process, _tag: "Invoked", operation })
    let result: Answered
    try {
      result = await perform()
    } catch (error) {
      this.record({ process, _tag: "Unknown", reason: String(error) })
      throw error
    }
    this.record({ process, _tag: "Ok", result })
    return result
  }

  /** Closes the file. */
  close(): void {
    closeSync(this.#file)
  }
}
