/**
 * Decides whether the order audit (the check for dependence on insertion order) took a large share of a search's time.
 * The estimate uses counts instead of a clock, so that reports are reproducible.
 *
 * @module
 */
import type { AuditCost, Progress } from "../report.ts"
import type { InsertionOrders } from "../state/insertion-orders.ts"

/** The audit's cost is reported only after this many repeated calls, which take about a quarter of a second. */
const MANY_TRIALS = 2 ** 15
/**
 * One call of a model function takes about as long as this many memoised steps. So does a trial, in which the audit
 * repeats a call.
 */
const STEPS_PER_TRIAL = 32
/** The audit's cost is reported only if it is at least this share of the search's estimated time. */
const LARGE_SHARE = 1 / 3
/**
 * The report names the variable that has caused the most repeated calls. It also names any variable that has caused at
 * least this fraction of that maximum.
 */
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
