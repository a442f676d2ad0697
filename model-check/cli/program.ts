/**
 * The main program of the executable, which runs the command line in the current thread.
 *
 * @module
 */
import { Cause, Console, Effect, Exit } from "effect"
// It makes schemas faster.
import "effect/schema/SchemaJITCompiler/enable"
import { isMainThread } from "node:worker_threads"
import { ExitStatus } from "../report/exit-status.ts"
import { legible } from "../report/string.ts"
import { console, forwardOutput, publish } from "./check/publisher.ts"
import { run } from "./command-line.ts"
import { reasonOf } from "./load/model-file.ts"
import { loadedFiles } from "./load/module-loader.ts"

// What a user's file has begun (a timer, a promise) may fail while the check goes on: that is reported, and nothing is lost.
const failures = new Set<string>()
const report = (thrown: unknown): void => {
  const text = `touchstone: uncaught error outside the check: ${legible(reasonOf(thrown))}`
  if (failures.has(text)) return
  failures.add(text)
  if (isMainThread) console.error(text)
  else publish({ _tag: "Uncaught", text: `${text}\n` })
}
process.on("uncaughtException", report).on("unhandledRejection", report)
forwardOutput()

const main = async (): Promise<void> => {
  // Not NodeRuntime.runMain: it would interrupt the program at the first signal, before what was found is published.
  const exit = await Effect.runPromiseExit(
    run(process.argv.slice(2)).pipe(Effect.provideService(Console.Console, console)),
  )
  // What is due by now (a promise that is rejected, a timer without delay) is still heard.
  await new Promise((resolve) => setTimeout(resolve))
  if (Exit.isFailure(exit)) {
    process.stderr.write(`touchstone: this is a bug in Touchstone, please report it:\n${Cause.pretty(exit.cause)}\n`)
  }
  const status = Exit.isSuccess(exit) && failures.size === 0 ? exit.value : ExitStatus.notCarriedOut
  process.exitCode = Math.max(status, Number(process.exitCode ?? status))
  // What the model wrote itself is on its way.
  for (const stream of [process.stdout, process.stderr]) await new Promise((resolve) => stream.write("", resolve))
  publish({ _tag: "Ended", status: process.exitCode, files: [...loadedFiles] })
}

// Not awaited: a file of models that never finishes loading is no warning of Node's.
void main()
