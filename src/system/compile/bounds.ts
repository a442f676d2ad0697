/**
 * Describes the bounds of a system: its network, faults, failure detector and clock. A verdict says nothing about
 * executions beyond them.
 *
 * @module
 */
import type { AnyModel, Assumption } from "../../model/model.ts"
import type { Blueprint } from "../blueprint.ts"
import { isLinkFault, NETWORK_FAULTS } from "../environment/breakable.ts"
import type { DetectorKind } from "../environment/detector.ts"
import type { AnyNetwork } from "../environment/network.ts"
import type { Budget } from "../faults/budget.ts"
import type { PlannedFault } from "../faults/fault.ts"
import type { Ticks } from "../process/ticks.ts"

/** A kind of fault that has a budget. */
export type BudgetKind = (typeof NETWORK_FAULTS)[number] | PlannedFault["kind"] | "jumps" | "wrongSuspicions"

/** The bounds of a system. */
export interface Bounds extends Pick<Blueprint, "clock" | "detector" | "faults" | "names"> {
  readonly network: AnyNetwork
}

/** The terms in which bounds are described. A report uses the names of the options, and the site spells them out. */
export interface Wording {
  readonly limit: (kind: BudgetKind, budget: Budget) => string
  readonly processes: (names: ReadonlyArray<string>) => string
  readonly choice: (name: AnyNetwork["order"] | DetectorKind) => string
}

const OPTION_NAMES: Wording = {
  limit: (kind, budget) => {
    const name = kind === "wrongSuspicions" ? "wrong suspicions" : kind
    return budget === "unbounded" ? `unbounded ${name}` : `${name} ≤ ${budget}`
  },
  processes: (names) => names.join(", "),
  choice: (name) => name,
}

const span = ({ max, min }: Ticks): string => min === max ? String(min) : `${min} to ${max}`

/** The faults that a network may have, each with the pairs of processes to which it is restricted, if it is. */
const networkFaults = (network: AnyNetwork) =>
  NETWORK_FAULTS.filter((kind) => network[kind] !== 0)
    .map((kind) => ({ kind, pairs: isLinkFault(kind) ? network.breakable?.[kind] : undefined }))

const networkOf = ({ network }: Bounds, { choice, limit, processes }: Wording): string => {
  const faults = networkFaults(network).map(({ kind, pairs }) => {
    const links = pairs?.map((pair) => pair.map(processes).join(kind === "links" ? " → " : " ↔ "))
    return `${limit(kind, network[kind])}${links === undefined ? "" : ` (only ${links.join("; ")})`}`
  })
  const parts = [
    ...faults,
    ...network.delay === undefined ? [] : [`delay ${span(network.delay)}`],
    ...network.ignored === "kept" ? ["ignored messages kept"] : [],
  ]
  return `${faults.length === 0 ? "reliable " : ""}${choice(network.order)} network${
    parts.length === 0 ? "" : ` with ${parts.join(", ")}`
  }`
}

const faultsOf = ({ faults, names }: Bounds, { limit, processes }: Wording): ReadonlyArray<string> =>
  faults.length === 0 ? ["no process fails"] : faults.map(({ each, groups, kind, of, total }) => {
    const details = [
      ...of.length === names.length ? [] : [`only ${processes(of)}`],
      ...each === "unbounded" ? [] : [`≤ ${each} each`],
      ...groups.flatMap(({ atOnce, of, total = "unbounded" }) => [
        ...atOnce >= of.length ? [] : [`≤ ${atOnce} of ${processes(of)} at a time`],
        ...total === "unbounded" ? [] : [`≤ ${total} among ${processes(of)}`],
      ]),
    ]
    return `${limit(kind, total)}${details.length === 0 ? "" : ` (${details.join("; ")})`}`
  })

const detectorOf = ({ detector }: Bounds, { choice, limit, processes }: Wording): ReadonlyArray<string> => {
  if (detector === undefined) return []
  const { kind, of, recovered, wrongSuspicions } = detector
  const wrong = kind === "eventuallyPerfect" ? `, ${limit("wrongSuspicions", wrongSuspicions)}` : ""
  const unforgiving = recovered === "suspected" ? ", recovered processes stay suspected" : ""
  return [`${choice(kind)} failure detector for ${processes(of)}${wrong}${unforgiving}`]
}

const clockOf = ({ clock }: Bounds, { limit }: Wording): ReadonlyArray<string> => {
  if (clock === undefined) return []
  const { horizon, jumps, late, rate, skew } = clock
  return [[
    horizon === undefined ? "clock without a horizon" : `clock with horizon ${horizon}`,
    skew > 0 ? `skew ≤ ${skew}` : `rate ${span(rate)}`,
    late > 0 ? `timers late by ≤ ${late}` : "timers on time",
    ...jumps.total === 0 ? [] : [`${limit("jumps", jumps.total)} by ${jumps.by.join(" or ")}`],
  ].join(", ")]
}

/** Describes the bounds of a system on one line. */
export const describeBounds = (bounds: Bounds, wording = OPTION_NAMES): string =>
  [networkOf, faultsOf, detectorOf, clockOf].flatMap((part) => part(bounds, wording)).join("; ")

/** The kinds of fault that the bounds allow, and whether each spares some processes or links. */
export const faultKindsIn = (
  { clock, detector, faults, names, network }: Bounds,
): ReadonlyArray<{ readonly kind: BudgetKind; readonly isPartial: boolean }> => [
  ...networkFaults(network).map(({ kind, pairs }) => ({ kind, isPartial: pairs !== undefined })),
  ...faults.map(({ kind, of }) => ({ kind, isPartial: of.length < names.length })),
  ...detector?.kind === "eventuallyPerfect" ? [{ kind: "wrongSuspicions", isPartial: false } as const] : [],
  ...(clock?.jumps.total ?? 0) === 0 ? [] : [{ kind: "jumps", isPartial: false } as const],
]

/** An assumption that keeps the bounds that it describes. Variants of the model inherit both. */
export interface BoundsAssumption extends Assumption {
  readonly bounds: Bounds
}

/** The bounds of a system, as one assumption. */
export const boundsOf = (
  { clock, definition: { network }, detector, faults, names }: Blueprint,
): ReadonlyArray<BoundsAssumption> => {
  const bounds = { clock, detector, faults, names, network }
  return [{ kind: "bound", description: describeBounds(bounds), bounds }]
}

/** The bounds of the system from which a model was compiled, if it was. */
export const boundsIn = ({ assumptions = [] }: AnyModel): Bounds | undefined =>
  assumptions.find((assumption): assumption is BoundsAssumption => "bounds" in assumption)?.bounds
