/**
 * Bugs against the rules that the idempotency key states.
 *
 * @module
 */
import type { RuleBug } from "../../rule-bug.ts"
import { edit } from "../../source-edits.ts"

/** One bug for each rule, and those that need a rare situation. */
export const bugs: ReadonlyArray<RuleBug> = [
  {
    name: "a client's new key evicts its previous one",
    violates: "executesOldestClaim",
    foundBy: "two-keys",
    edits: [edit(
      "service/idempotency-key",
      `[...unexpired(state, context), { ...isScoped`,
      `[...unexpired(state, context).filter((d) => d.client !== client), { ...isScoped`,
    )],
  },
  {
    name: "a request is not compared with one that is in progress",
    violates: "answersKnownKeys",
    foundBy: "key-used-again",
    edits: [edit(
      "service/idempotency-key",
      `if (!isSameValue(known.request`,
      `if ("result" in known && !isSameValue(known.request`,
    )],
  },
  {
    name: "a key is still known at the tick at which it expires",
    violates: "acceptsNewKeys",
    foundBy: "key-used-again",
    edits: [edit("service/idempotency-key", `context.now < until`, `context.now <= until`)],
  },
  {
    name: "a client does not back off",
    violates: "repeatsRequest",
    foundBy: "all-faults-5",
    edits: [edit("service/idempotency-key", `wait(attempt)`, `wait(1)`)],
  },
  {
    name: "a late response replaces the final one",
    violates: "keepsFinalResponse",
    foundBy: "two-keys",
    edits: [edit("service/idempotency-key", `isAnswered(state) || answer.key !== key`, `answer.key !== key`)],
  },
  {
    name: "a client's back-off overflows after 32 attempts",
    violates: "repeatsRequest",
    foundBy: "long-outage",
    edits: [edit("service/idempotency-key", `wait(attempt)`, `wait((attempt - 1) % 32 + 1)`)],
  },
]
