/**
 * Bugs against the rules that the optimistic lock states.
 *
 * @module
 */
import type { RuleBug } from "../../rule-bug.ts"
import { edit } from "../../source-edits.ts"

/** At least one bug for each property. */
export const bugs: ReadonlyArray<RuleBug> = [
  {
    name: "a rejected write changes the version",
    violates: "storeDuties",
    foundBy: "value-compared-3",
    edits: [
      edit(
        "lock/optimistic-lock",
        `next(record, send(from, { _tag: "Refused"`,
        `next({ ...record, version: record.version + 1 }, send(from, { _tag: "Refused"`,
      ),
    ],
  },
  {
    name: "a client makes one attempt too many",
    violates: "clientDuties",
    foundBy: "message-repeated-3",
    edits: [edit("lock/optimistic-lock", `refusals < maxAttempts`, `refusals <= maxAttempts`)],
  },
  {
    name: "the store rejects only a version that is older than its own",
    violates: "storeDuties",
    foundBy: "message-repeated-3",
    edits: [
      edit(
        "lock/optimistic-lock",
        "read[compares] === record[compares]",
        "read[compares] === record[compares] || read.version > record.version",
      ),
    ],
  },
]
