/**
 * The command line, run to its end: what it says is said to the console of who runs it, and it comes to an exit status.
 *
 * @module
 */
import { Console, Effect } from "effect"
import { CliError, CliOutput, Command } from "effect/cli"
import { readFileSync } from "node:fs"
import { findPackageJSON } from "node:module"
import { ExitStatus } from "../report/exit-status.ts"
import { legible } from "../report/string.ts"
import { cliServices } from "./cli-services.ts"
import { noShortFlags, presenter, touchstoneFor } from "./cli.ts"

/** This file runs from the sources and from `dist`: the package is the nearest one above. */
const { version } = JSON.parse(readFileSync(findPackageJSON(import.meta.url) ?? "package.json", "utf8")) as {
  readonly version: string
}

/**
 * Runs the command line.
 *
 * @param args - the words behind `touchstone`.
 * @returns the exit status, as far as it is known here: of a check it is the supervisor that judges.
 */
export const run = (args: ReadonlyArray<string>): Effect.Effect<number> =>
  noShortFlags(args).pipe(
    Effect.andThen(touchstoneFor(args)),
    Effect.flatMap((chosen) => Command.runWith(chosen, { version })(args)),
    Effect.as(ExitStatus.asExpected),
    Effect.catch((error) => {
      // The command line's own errors have been shown already.
      if (!CliError.isCliError(error)) {
        return Effect.as(Console.error(`touchstone: ${legible(error.message)}`), ExitStatus.notCarriedOut)
      }
      const isHelp = error._tag === "ShowHelp" && error.errors.length === 0
      return Effect.succeed(isHelp ? ExitStatus.asExpected : ExitStatus.notCarriedOut)
    }),
    Effect.provide([cliServices, CliOutput.layerPresenter(presenter)]),
  )
