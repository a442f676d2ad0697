/**
 * Bugs against the rules that the retrier states.
 *
 * @module
 */
import type { RuleBug } from "../../rule-bug.ts"
import { edit } from "../../source-edits.ts"

/** One bug for each rule, and those that need a rare situation. */
export const bugs: ReadonlyArray<RuleBug> = [
  {
    name: "it gives up with one attempt left",
    violates: "retriesWhenItMay",
    foundBy: "three-services",
    edits: [edit("service/retry-budget", `tried.attempt === attempts`, `tried.attempt >= attempts - 1`)],
  },
  {
    name: "the budget grows beyond its reserve",
    violates: "keepsBudget",
    foundBy: "any-message",
    edits: [edit("service/retry-budget", `Math.min(maxCredit, credit + 1)`, `budget === undefined ? 0 : credit + 1`)],
  },
  {
    name: "a call inherits the attempts of the one that it replaces",
    violates: "countsAttempts",
    foundBy: "any-message",
    edits: [edit("service/retry-budget", `attempt: 1 } }`, `attempt: earlier?.attempt ?? 1 } }`)],
  },
  {
    name: "a retry loses the request",
    violates: "sendsEachAttempt",
    foundBy: "any-message",
    edits: [edit(
      "service/retry-budget",
      `send(service, tried.call)`,
      `send(service, { ...tried.call, request: null })`,
    )],
  },
  {
    name: "a retrier's back-off overflows after 32 attempts",
    violates: "backsOff",
    foundBy: "long-outage",
    edits: [edit("service/retry-budget", `wait(tried.attempt)`, `wait((tried.attempt - 1) % 32 + 1)`)],
  },
]
