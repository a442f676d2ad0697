/**
 * The fault budgets of a system: their initial values, and how steps spend them. The variable `left` has the remainder
 * of each, and `leftOf` that of each process.
 *
 * @module
 */
import type { AnyState } from "../../model/actions/action.ts"
import type { Update } from "../../model/actions/update.ts"
import { byName } from "../../model/variables/domain.ts"
import type { Blueprint } from "../blueprint.ts"
import { NETWORK_FAULTS } from "../environment/breakable.ts"
import type { Budget } from "../faults/budget.ts"
import { groupBudgets, groupCounter } from "../faults/fault-group.ts"
import { type BudgetName, type Fault, FAULTS, type PlannedFault, STATUS_AFTER } from "../faults/fault.ts"

/** The initial value of `left`. */
export const initialBudgets = (
  { clock, definition: { network }, detector, faults }: Blueprint,
): { readonly [budget in BudgetName]: Budget } => ({
  ...byName(NETWORK_FAULTS, (kind) => network[kind]),
  ...byName(FAULTS, (kind) => faults.find((fault) => fault.kind === kind)?.total ?? 0),
  jumps: clock?.jumps.total ?? 0,
  wrongSuspicions: detector?.wrongSuspicions ?? 0,
  ...Object.fromEntries(groupBudgets(faults)),
})

/** The initial value of `leftOf`. */
export const perProcessBudgets = (
  { faults, names }: Blueprint,
): { readonly [kind in Fault]: { readonly [process: string]: Budget } } =>
  byName(FAULTS, (kind) => {
    const fault = faults.find((fault) => fault.kind === kind)
    return byName(names, (name) => fault?.of.includes(name) === true ? fault.each : 0)
  })

/** Spends the budgets of one system. */
export class Budgets {
  readonly #faults: ReadonlyArray<PlannedFault>
  /** The counters that can change. An unbounded one is never read, and a fault with a budget of 0 has no step. */
  readonly #finite: ReadonlySet<string>

  constructor(blueprint: Blueprint) {
    this.#faults = blueprint.faults
    this.#finite = new Set(
      Object.entries(initialBudgets(blueprint)).flatMap(([name, left]) =>
        left === "unbounded" || left === 0 ? [] : name
      ),
    )
  }

  /** Spends one unit of a budget that concerns no single process, or returns false if none is left. */
  spend(s: AnyState, kind: Exclude<BudgetName, Fault>): Update | false {
    if (!this.#finite.has(kind)) return {}
    return s.left[kind] !== 0 && { left: { [kind]: s.left[kind] - 1 } }
  }

  /** Spends one unit of each budget that limits a fault of this process, or returns false if the fault cannot occur. */
  spendOn(s: AnyState, kind: Fault, process: string): Update | false {
    const fault = this.#faults.find((fault) => fault.kind === kind)!
    const groups = fault.groups.filter(({ of }) => of.includes(process))
    const isAtLimit = groups.some(({ atOnce, of, total }) =>
      total === 0 || of.filter((name) => s.status[name] === STATUS_AFTER[kind]).length >= atOnce
    )
    if (isAtLimit) return false
    const counters = [kind, ...groups.map((group) => groupCounter(kind, group))].filter((one) => this.#finite.has(one))
    if (counters.some((counter) => s.left[counter] === 0)) return false
    const isCounted = fault.each !== "unbounded"
    if (isCounted && s.leftOf[kind][process] === 0) return false
    return {
      ...(counters.length > 0 && { left: byName(counters, (counter) => s.left[counter] - 1) }),
      ...(isCounted && { leftOf: { [kind]: { [process]: s.leftOf[kind][process] - 1 } } }),
    }
  }

  /** Whether a process has ever crashed. The state records that only in its remaining budgets. */
  hasFailed(s: AnyState, process: string): boolean {
    return this.#faults.some(({ each, kind, of }) =>
      kind !== "pause" && of.includes(process) && each !== "unbounded" && s.leftOf[kind][process] < each
    )
  }
}
