/**
 * Decides whether the order audit (the check for dependence on insertion order) took a large share of a search's time.
 * The estimate uses counts instead of a clock, so that reports are reproducible.
 *
 * @module
 */
import type { AuditCost, Progress } from "../report.ts"
import type { InsertionOrders } from "../state/insertion-orders.ts"

/**
 * An audit that has repeated fewer calls than this is not reported, because it took less than about a quarter of a
 * second.
 */
const MANY_TRIALS = 2 ** 15
/**
 * The cost of one trial (a call that the audit repeats), as a number of steps whose results are memoised. A trial costs
 * about as much as any other call of a model function.
 */
const STEPS_PER_TRIAL = 32
/** The audit is reported if it takes at least this share of the search. */
const LARGE_SHARE = 1 / 3
/**
 * Selects the variables that the report blames for the audit's cost. A variable is named if it has caused at least this
 * fraction of the trials (repeated calls) of the most costly variable.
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
