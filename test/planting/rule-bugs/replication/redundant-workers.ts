/**
 * Bugs against the rules that redundant workers state.
 *
 * @module
 */
import type { RuleBug } from "../../rule-bug.ts"
import { edit } from "../../source-edits.ts"

/** One bug for each property, and those that need a rare situation. */
export const bugs: ReadonlyArray<RuleBug> = [
  {
    name: "the service remembers only the latest key",
    violates: "serviceDuties",
    foundBy: "several-keys",
    edits: [edit("replication/redundant-workers", `[...state.keys, key].toSorted()`, `[key]`)],
  },
  {
    name: "a worker forgets in a crash that it is done",
    violates: "workerDuties",
    foundBy: "one-crash",
    edits: [edit("replication/redundant-workers", `isDone: Schema.Boolean,`, `}, volatile: { isDone: Schema.Boolean,`)],
  },
  {
    name: "a worker's back-off overflows after 32 attempts",
    violates: "backsOff",
    foundBy: "long-outage",
    edits: [edit("replication/redundant-workers", `wait(attempt)`, `wait((attempt - 1) % 32 + 1)`)],
  },
]
