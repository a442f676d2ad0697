/**
 * Decides whether the order audit took a large share of a search's time. The estimate uses counts instead of a clock,
 * so that reports are reproducible.
 *
 * @module
 */
import type { AuditCost, Progress } from "../report.ts"
import type { InsertionOrders } from "../state/insertion-orders.ts"

/** Audits with fewer trials are not reported, because they take less than about a quarter of a second. */
const MANY_TRIALS = 2 ** 15
/** The cost of a trial, measured in memoised steps. A trial costs about as much as one call of the model. */
const STEPS_PER_TRIAL = 32
/** The audit is reported if it takes at least this share of the search. */
const LARGE_SHARE = 1 / 3
/** The report names a variable if its trial count is at least this fraction of the highest count of any variable. */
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
