/**
 * Runs commands that need no supervisor in this process, since spawning one takes longer than most commands do.
 *
 * @module
 */
import { Console, Effect } from "effect"
import { stripVTControlCharacters } from "node:util"
import { run as runEffect } from "../../../model-check/cli/command-line.ts"
import type { Run } from "../touchstone.ts"

/** Commands report through `process.exitCode`, so they must run sequentially. */
let last: Promise<unknown> = Promise.resolve()

const runNow = async (args: ReadonlyArray<string>): Promise<Run> => {
  const [stdout, stderr]: [Array<string>, Array<string>] = [[], []]
  const to = (lines: Array<string>) => (...values: ReadonlyArray<unknown>) =>
    void lines.push(`${stripVTControlCharacters(values.join(" "))}\n`)
  const capturing = Object.assign(Object.create(console) as Console.Console, { log: to(stdout), error: to(stderr) })
  const before = process.exitCode
  process.exitCode = undefined
  try {
    const status = await Effect.runPromise(Effect.provideService(runEffect(args), Console.Console, capturing))
    return { status: Math.max(status, Number(process.exitCode ?? 0)), stdout: stdout.join(""), stderr: stderr.join("") }
  } finally {
    process.exitCode = before
  }
}

/** Runs the command line and captures its output. */
export const run = (...args: ReadonlyArray<string>): Promise<Run> => {
  const ended = last.then(() => runNow(args))
  last = ended.catch(() => undefined)
  return ended
}
