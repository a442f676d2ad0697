/**
 * Counters in the variable `left` for fault groups that have their own `total`.
 *
 * @module
 */
import type { Fault, FaultGroup, PlannedFault } from "./fault.ts"

/** The name of a fault group's counter in the variable `left`. */
export const groupCounter = (kind: Fault, { of }: FaultGroup): string => `${kind} of ${of.join(", ")}`

/**
 * The budgets of fault groups, by counter. If two groups have the same processes, the smaller budget comes last and
 * wins.
 */
export const groupBudgets = (faults: ReadonlyArray<PlannedFault>): ReadonlyArray<readonly [string, number]> =>
  faults.flatMap(({ groups, kind }) =>
    groups.flatMap((group) =>
      group.total === undefined || group.total === "unbounded"
        ? []
        : [[groupCounter(kind, group), group.total] as const]
    )
  ).toSorted(([, one], [, other]) => other - one)
