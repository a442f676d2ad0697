/**
 * Starts the command: checks run in a supervised worker thread, `judge` in a thread or process of its own, and
 * everything else in the main thread.
 *
 * @module
 */
import { isMainThread } from "node:worker_threads"
import { endWhenOutputCloses } from "./closed-output.ts"

endWhenOutputCloses()

const words = process.argv.slice(2)
const hasAny = (...wanted: ReadonlyArray<string>): boolean => words.some((word) => wanted.includes(word))
const mayStartThread = isMainThread && words[0] !== "help" && !hasAny("--help", "-h", "--version", "--completions")

if (mayStartThread && words[0] === "judge") {
  const { judgeInProcess, loadsUserFile } = await import("./judge/judge-process.ts")
  const { judgeInThread } = await import("./judge/judge-thread.ts")
  if (loadsUserFile(words)) await judgeInProcess()
  else process.exitCode = await judgeInThread(words)
} else if (mayStartThread && hasAny("check", "resume", "cluster")) {
  const { supervise } = await import("./check/supervisor.ts")
  process.exitCode = await supervise()
} else await import("./program.ts")
