/**
 * Starts the command: checks run in a supervised worker thread, and everything else in the main thread.
 *
 * @module
 */
import { isMainThread } from "node:worker_threads"
import { endWhenOutputCloses } from "./closed-output.ts"

endWhenOutputCloses()

/** Only `check`, `resume` and `cluster` need a supervisor, and not for help, version or completions. */
const runsUnsupervised = (words: ReadonlyArray<string>): boolean =>
  !words.some((word) => ["check", "resume", "cluster"].includes(word)) ||
  words.some((word) => ["--help", "-h", "--version", "--completions"].includes(word))

if (!isMainThread || runsUnsupervised(process.argv.slice(2))) await import("./program.ts")
else {
  const { supervise } = await import("./check/supervisor.ts")
  process.exitCode = await supervise()
}
