/**
 * Decides whether the order audit was a large share of a search. It goes by counts, so that a report is reproducible.
 *
 * @module
 */
import type { AuditCost, Progress } from "../report.ts"
import type { InsertionOrders } from "../state/insertion-orders.ts"

/** Fewer trials take less than about a quarter of a second. */
const MANY_TRIALS = 2 ** 15
/** A trial costs about as much as a call, or as this many steps whose results are memoised. */
const STEPS_PER_TRIAL = 32
/** The audit is reported from this share of the search. */
const LARGE_SHARE = 1 / 3
/** A variable is named from this share of the trials of the costliest one. */
const NAMED_SHARE = 1 / 10

/** The cost of the order audit, if it is worth reporting. */
export const auditCostOf = (
  orders: InsertionOrders,
  { generated, userCalls }: Pick<Progress, "generated" | "userCalls">,
): AuditCost | undefined => {
  const { trials } = orders
  if (trials < MANY_TRIALS || trials < LARGE_SHARE * (trials + userCalls + generated / STEPS_PER_TRIAL)) {
    return undefined
  }
  const tried = orders.locations().filter((one) => one.trials > 0).toSorted((one, other) => other.trials - one.trials)
  const named = tried.filter((one) => one.trials >= NAMED_SHARE * tried[0].trials)
  return { trials, variables: [...new Set(named.map(({ name }) => name))].toSorted() }
}
