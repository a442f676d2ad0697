/**
 * What `touchstone resume` can be asked for: limits, threads, and how to tell what is found.
 *
 * @module
 */
import { Argument, type Command } from "effect/cli"
import { checkFlags } from "../check/check-flags.ts"

const { full, html, json, maxDepth, maxSeconds, maxStates, memory, reporter, sequence, show, threads, verbose } =
  checkFlags(Argument.String("target"))

export const resumeFlags = {
  folder: Argument.String("folder").pipe(Argument.withDescription("the folder that was passed to --checkpoint")),
  ...{ maxDepth, maxStates, maxSeconds, memory, threads },
  ...{ verbose, full, reporter, json, html, show, sequence },
}

/** What was asked for. */
export type ResumeFlags = Command.Command.Config.Infer<typeof resumeFlags>
