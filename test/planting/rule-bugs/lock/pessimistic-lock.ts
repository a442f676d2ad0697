/**
 * Bugs against the rules that the pessimistic lock states.
 *
 * @module
 */
import type { RuleBug } from "../../rule-bug.ts"
import { edit } from "../../source-edits.ts"

/** At least one bug for each property. */
export const bugs: ReadonlyArray<RuleBug> = [
  {
    name: "a rejected request restarts the owner's lease",
    violates: "serverDuties",
    foundBy: "extended-twice-2",
    edits: [
      edit("lock/pessimistic-lock", `"Refused", request }))`, `"Refused", request }), setTimer("expire", lease))`),
    ],
  },
  {
    name: "a client gives up its lock on a response to an earlier request",
    violates: "clientDuties",
    foundBy: "extends-again-1",
    edits: [
      edit(
        "lock/pessimistic-lock",
        `state.phase === "holding" && request === state.requests ?`,
        `state.phase === "holding" ?`,
      ),
    ],
  },
  {
    name: "a client takes the extension of another request for its own",
    violates: "clientDuties",
    foundBy: "extended-twice-2",
    edits: [edit("lock/pessimistic-lock", "request !== state.requests || extension <=", "extension <=")],
  },
  {
    name: "the server grants a lock that another client owns",
    violates: "exclusive",
    foundBy: "extended-2",
    edits: [edit("lock/pessimistic-lock", "if (state.owner === null) {", "if (state.owner !== from) {")],
  },
]
