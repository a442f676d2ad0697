/**
 * Runs the command line to completion, printing to the caller's console, and returns an exit code.
 *
 * @module
 */
import { Console, Effect } from "effect"
import { ExitStatus } from "../report/outcome/exit-status.ts"
import { legible } from "../report/text/string.ts"
import { plainCheck } from "./check/plain-check.ts"

/** A check without flags skips the argument parser, whose loading takes a tenth of the time of a small check. */
const execute = Effect.fnUntraced(function*(args: ReadonlyArray<string>) {
  const [command, ...words] = args
  if (command !== "check" || words.some((word) => word.startsWith("-"))) {
    const { parseAndRun } = yield* Effect.promise(() => import("./cli.ts"))
    return yield* parseAndRun(command === "help" ? [...words, "--help"] : args)
  }
  yield* (yield* Effect.promise(() => import("./check/checking.ts"))).checkAll(plainCheck(words))
  return ExitStatus.asExpected
})

/**
 * Runs the command line.
 *
 * @param args - the arguments after `touchstone`.
 * @returns the exit code, as far as it is known here: the supervisor derives that of a check from its outcomes.
 */
export const run = (args: ReadonlyArray<string>): Effect.Effect<number> =>
  Effect.catch(
    execute(args),
    (error) => Effect.as(Console.error(`touchstone: ${legible(error.message)}`), ExitStatus.notCarriedOut),
  )
