/**
 * Tallies: what several searches of one model have counted and found out, each for itself. They are added up.
 *
 * @module
 */
import type { Found } from "../check/checks.ts"
import type { Exploration } from "../explore/exploration.ts"
import type { ActionCoverage, Progress, Stopped } from "../report.ts"
import type { NamedWay } from "./named-way.ts"

/** What a search has counted, and what it has put to the test. */
export interface Counts
  extends
    Pick<Progress, "distinct" | "generated" | "depth" | "userCalls" | "seconds">,
    Pick<Exploration, "outside" | "stuttering">
{
  readonly coverage: ReadonlyArray<ActionCoverage>
  readonly milestones: ReadonlySet<string>
  readonly tested: ReadonlySet<string>
  readonly premises: ReadonlyMap<string, boolean>
}

/** What decides a property, as every thread understands it. */
export interface FarFound extends Pick<Found, "parameters" | "renaming"> {
  readonly property: string
  readonly way: NamedWay
  /** The step out of the last state, where that decides it. */
  readonly step?: string
}

/** What one thread has found out. */
export interface Tally extends Counts {
  readonly peakMemoryBytes: number
  readonly stopped: Stopped | undefined
  readonly found: ReadonlyArray<FarFound>
}

/** Enters what another search has counted, as if this one had. */
export const enter = (
  exploration: Exploration,
  { coverage, depth, milestones, premises, tested, ...counts }: Counts,
): void => {
  for (const count of ["distinct", "generated", "outside", "stuttering"] as const) exploration[count] += counts[count]
  exploration.depth = Math.max(exploration.depth, depth)
  exploration.covered.enter(coverage)
  const { checks: { put }, transitions } = exploration
  for (const milestone of milestones) transitions.milestones.add(milestone)
  for (const property of tested) put.tested.add(property)
  for (const [property, isTrue] of premises) if (isTrue) put.premises.set(property, true)
}
