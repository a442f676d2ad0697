/**
 * The `touchstone explore` command, which steps through a model interactively in the browser.
 *
 * @module
 */
import { Effect } from "effect"
import { type Argument, Command } from "effect/cli"
import { exploreFlags } from "./explore-flags.ts"

/** @param target - the argument that names what to explore. */
export const exploreCommand = (target: Argument.Argument<string>) =>
  Command.make(
    "explore",
    exploreFlags(target),
    (flags) => Effect.promise(() => import("./exploring.ts")).pipe(Effect.flatMap(({ explore }) => explore(flags))),
  ).pipe(
    Command.withDescription("Steps through a model interactively in the browser"),
    Command.withExamples([
      { command: "touchstone explore ./my-protocol.ts", description: "explore the model that a file exports" },
      {
        command: "touchstone explore commit/two-phase-commit/blocked-2",
        description: "explore a built-in configuration",
      },
    ]),
  )
