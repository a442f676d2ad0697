/**
 * The replies of a coordinator, for proofs, which have no recorded history.
 *
 * @module
 */
import { Schema } from "effect"
import { ghost } from "../../src/system/process/ghost.ts"

/** The outcomes that the coordinator has reported to the client. */
export const replied = ghost({
  of: ["coordinator"],
  schema: Schema.Array(Schema.String),
  initial: [],
  next: (earlier, { reaction: { commands } }) =>
    ["aborted", "committed"].filter((outcome) =>
      earlier.includes(outcome) || commands.some((command) => command._tag === "SendReply" && command.value === outcome)
    ),
})
