/**
 * The replies of a coordinator, for proofs, which have no recorded history.
 *
 * @module
 */
import { Schema } from "effect"
import { type Ghost, ghost } from "../../src/system/process/ghost.ts"
import type { AnyProcess, Next } from "../../src/system/process/process.ts"

const Outcomes = Schema.Array(Schema.String)

const withReplies = (earlier: ReadonlyArray<string>, { commands }: Next<unknown>): ReadonlyArray<string> =>
  ["aborted", "committed"].filter((outcome) =>
    earlier.includes(outcome) || commands.some((command) => command._tag === "SendReply" && command.value === outcome)
  )

/** The outcomes that the coordinator has reported to the client. */
export const repliesOf = (coordinator: AnyProcess): Ghost<unknown, typeof Outcomes, "coordinator"> =>
  ghost({
    of: ["coordinator"],
    schema: Outcomes,
    // The start is no step, so `next` does not see its replies.
    initial: withReplies([], coordinator.start),
    next: (earlier, { reaction }) => withReplies(earlier, reaction),
  })
