/**
 * The flags of `touchstone resume`: limits, threads and output options.
 *
 * @module
 */
import { Argument, type Command } from "effect/cli"
import { checkFlags } from "../check/check-flags.ts"

const {
  full,
  html,
  json,
  maxDepth,
  maxSeconds,
  maxStates,
  memory,
  reporter,
  sequence,
  show,
  strict,
  threads,
  verbose,
} = checkFlags(Argument.String("target"))

export const resumeFlags = {
  folder: Argument.String("folder").pipe(Argument.withDescription("the folder that was passed to --checkpoint")),
  ...{ maxDepth, maxStates, maxSeconds, memory, threads },
  ...{ verbose, full, reporter, json, html, show, sequence, strict },
}

/** The parsed flags of `touchstone resume`. */
export type ResumeFlags = Command.Command.Config.Infer<typeof resumeFlags>
