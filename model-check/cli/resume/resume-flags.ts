/**
 * The flags of `touchstone resume`: limits, threads and output options.
 *
 * @module
 */
import { Argument, type Command } from "effect/cli"
import { optionsWith } from "../../check/options.ts"
import { sharedFlags } from "../check/check-flags.ts"

export const resumeFlags = {
  folder: Argument.String("folder").pipe(Argument.withDescription("the folder that was passed to --checkpoint")),
  ...sharedFlags(...optionsWith("resume"), "threads"),
  ...sharedFlags("verbose", "full", "reporter", "json", "html", "show", "sequence", "strict"),
}

/** The parsed flags of `touchstone resume`. */
export type ResumeFlags = Command.Command.Config.Infer<typeof resumeFlags>
