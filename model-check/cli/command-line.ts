/**
 * The command line, run to its end: what it says is said to the console of who runs it, and it comes to an exit status.
 *
 * @module
 */
import { Console, Effect } from "effect"
import { ExitStatus } from "../report/exit-status.ts"
import { legible } from "../report/string.ts"
import { plainCheck } from "./check/plain-check.ts"

/** To load the parser takes a tenth of the time of a small check. So one that has no flag does without. */
const carriedOut = Effect.fnUntraced(function*(args: ReadonlyArray<string>) {
  const [command, ...words] = args
  if (command !== "check" || words.some((word) => word.startsWith("-"))) {
    return yield* (yield* Effect.promise(() => import("./cli.ts"))).parseAndRun(args)
  }
  yield* (yield* Effect.promise(() => import("./check/checking.ts"))).checkAll(plainCheck(words))
  return ExitStatus.asExpected
})

/**
 * Runs the command line.
 *
 * @param args - the words behind `touchstone`.
 * @returns the exit status, as far as it is known here: of a check it is the supervisor that judges.
 */
export const run = (args: ReadonlyArray<string>): Effect.Effect<number> =>
  Effect.catch(
    carriedOut(args),
    (error) => Effect.as(Console.error(`touchstone: ${legible(error.message)}`), ExitStatus.notCarriedOut),
  )
