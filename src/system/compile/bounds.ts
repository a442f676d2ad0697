/**
 * Describes the bounds of a system: its network, faults, failure detector and clock. A verdict says nothing about
 * executions beyond them.
 *
 * @module
 */
import type { Assumption } from "../../model/model.ts"
import type { Blueprint } from "../blueprint.ts"
import { describeBreakable } from "../environment/breakable.ts"
import type { Ticks } from "../environment/ticks.ts"
import type { Budget } from "../faults/budget.ts"
import type { PlannedFault } from "../faults/fault.ts"

const limit = (name: string, budget: Budget): string =>
  budget === "unbounded" ? `unbounded ${name}` : `${name} ≤ ${budget}`

const span = ({ max, min }: Ticks): string => min === max ? String(min) : `${min} to ${max}`

const networkOf = ({ definition: { network } }: Blueprint): string => {
  const faults = (["loss", "duplication", "partitions", "links", "disconnects"] as const)
    .filter((fault) => network[fault] !== 0).map((fault) =>
      limit(fault, network[fault]) +
      (fault === "links" || fault === "disconnects" ? describeBreakable(network, fault) : "")
    )
  const parts = [
    ...faults,
    ...network.delay === undefined ? [] : [`delay ${span(network.delay)}`],
    ...network.ignored === "kept" ? ["ignored messages kept"] : [],
  ]
  return `${faults.length === 0 ? "reliable " : ""}${network.order} network${
    parts.length === 0 ? "" : ` with ${parts.join(", ")}`
  }`
}

const faultOf = ({ names }: Blueprint, { each, groups, kind, of, total }: PlannedFault): string => {
  const details = [
    ...of.length === names.length ? [] : [`only ${of.join(", ")}`],
    ...each === "unbounded" ? [] : [`≤ ${each} each`],
    ...groups.flatMap(({ atOnce, of, total = "unbounded" }) => [
      ...atOnce >= of.length ? [] : [`≤ ${atOnce} of ${of.join(", ")} at a time`],
      ...total === "unbounded" ? [] : [`≤ ${total} among ${of.join(", ")}`],
    ]),
  ]
  return `${limit(kind, total)}${details.length === 0 ? "" : ` (${details.join("; ")})`}`
}

const detectorOf = ({ detector }: Blueprint): ReadonlyArray<string> => {
  if (detector === undefined) return []
  const { kind, of, recovered, wrongSuspicions } = detector
  const wrong = kind === "eventuallyPerfect" ? `, ${limit("wrong suspicions", wrongSuspicions)}` : ""
  const unforgiving = recovered === "suspected" ? ", recovered processes stay suspected" : ""
  return [`${kind} failure detector for ${of.join(", ")}${wrong}${unforgiving}`]
}

const clockOf = ({ clock }: Blueprint): ReadonlyArray<string> => {
  if (clock === undefined) return []
  const { horizon, jumps, late, rate, skew } = clock
  return [[
    horizon === undefined ? "clock without a horizon" : `clock with horizon ${horizon}`,
    skew > 0 ? `skew ≤ ${skew}` : `rate ${span(rate)}`,
    late > 0 ? `timers late by ≤ ${late}` : "timers on time",
    ...jumps.total === 0 ? [] : [`${limit("jumps", jumps.total)} by ${jumps.by.join(" or ")}`],
  ].join(", ")]
}

/** The bounds of a system, as one assumption. */
export const boundsOf = (plan: Blueprint): ReadonlyArray<Assumption> => {
  const faults = plan.faults.length === 0 ? ["no process fails"] : plan.faults.map((fault) => faultOf(plan, fault))
  return [{
    kind: "bound",
    description: [networkOf(plan), ...faults, ...detectorOf(plan), ...clockOf(plan)].join("; "),
  }]
}
