/**
 * The command `touchstone explore`: steps through a model by hand, in the browser.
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
    Command.withDescription("Steps through a model by hand: opens a page that says what may happen next"),
    Command.withExamples([
      { command: "touchstone explore ./my-protocol.ts", description: "a model that a file of your own exports" },
      { command: "touchstone explore commit/two-phase-commit/blocked-2", description: "a configuration of a suite" },
    ]),
  )
