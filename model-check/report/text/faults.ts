/**
 * Formats fault budgets.
 *
 * @module
 */
import type { Budget } from "../../../src/system/faults/budget.ts"
import type { BudgetName } from "../../../src/system/faults/fault.ts"
import { counted } from "./count.ts"

const NOUNS: { readonly [kind: string]: readonly [one: string, many: string] } = {
  loss: ["loss", "losses"],
  duplication: ["duplicate", "duplicates"],
  partitions: ["partition", "partitions"],
  links: ["link failure", "link failures"],
  disconnects: ["disconnect", "disconnects"],
  crashStop: ["permanent crash", "permanent crashes"],
  crashRecovery: ["crash", "crashes"],
  replacement: ["lost disk", "lost disks"],
  pause: ["pause", "pauses"],
  jumps: ["clock jump", "clock jumps"],
  wrongSuspicions: ["wrong suspicion", "wrong suspicions"],
} satisfies Record<BudgetName, readonly [string, string]>

/**
 * The faults that some budgets allow: `a loss, unbounded duplicates, 2 crashes`.
 *
 * @param only - the processes to name, by fault kind.
 */
export const faultsText = (
  budgets: ReadonlyMap<string, Budget>,
  only: { readonly [kind: string]: ReadonlyArray<string> | undefined } = {},
): string =>
  Array.from(budgets, ([kind, budget]) => {
    const where = only[kind]?.length ? ` (only ${only[kind].join(", ")})` : ""
    const [one, many] = NOUNS[kind].map((noun) => noun + where)
    if (typeof budget !== "number") return `unbounded ${many}`
    return budget === 1 ? `a ${one}` : counted(budget, one, many)
  }).join(", ") || "none"
