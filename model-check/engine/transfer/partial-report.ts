/**
 * Partial reports: the counts and findings of one thread or runner, and how they are merged.
 *
 * @module
 */
import type { Found } from "../check/checks.ts"
import type { ExplicitSearch } from "../explore/explicit-search.ts"
import type { Exploration } from "../explore/exploration.ts"
import { overallVerdict } from "../explore/findings.ts"
import type { ActionCoverage, Progress, PropertyResult, Report, Stopped } from "../report.ts"
import type { PortableOrders } from "../state/insertion-orders.ts"
import type { PartitionedTraceStore } from "./partitioned-trace-store.ts"
import { nameOf, type PortableTrace, portableTraceTo, retrace } from "./portable-trace.ts"
import { instanceCodecOf, type portable } from "./portable.ts"

/** The counts and the coverage of a search. */
export interface Counts
  extends
    Pick<Progress, "distinct" | "generated" | "depth" | "userCalls" | "seconds">,
    Pick<Exploration["counts"], "outside" | "stuttering">
{
  readonly coverage: ReadonlyArray<ActionCoverage>
  readonly milestones: ReadonlySet<string>
  readonly tested: ReadonlySet<string>
  readonly premises: ReadonlyMap<string, boolean>
  /**
   * The insertion orders that the search has seen, and its findings on which functions depend on them. Checkpoints of
   * release 0.4.0 and earlier lack this field.
   */
  readonly orders?: PortableOrders
}

/** A counterexample or witness, in a form that any thread can read. */
export interface PortableFinding extends Pick<Found, "parameters" | "renaming"> {
  readonly property: string
  readonly path: PortableTrace
  /** Set if a step, rather than a state, decides the property. It names that step, which comes after `path`. */
  readonly step?: string
}

/** The results of one thread or runner. */
export interface PartialReport extends Counts {
  readonly peakMemoryBytes: number
  readonly stopped: Stopped | undefined
  readonly found: ReadonlyArray<PortableFinding>
}

/** Collects the counts and the coverage of a search. */
export const countsOf = (exploration: Exploration, progress: Progress): Counts => {
  const { checks: { predicates: { premises, tested } }, counts: { outside, stuttering }, findings, transitions } =
    exploration
  const milestones = findings.withWarnings(transitions.milestones)
  const orders = transitions.layout.orders.portable()
  return { ...progress, stuttering, outside, coverage: exploration.coverage(), milestones, tested, premises, orders }
}

/** Collects the results of a search in portable form. */
export const partialReportOf = (
  exploration: Exploration,
  traces: PartitionedTraceStore,
  progress: Progress,
): PartialReport => ({
  ...countsOf(exploration, progress),
  peakMemoryBytes: exploration.memory.peak,
  stopped: exploration.counts.stopped,
  found: Array.from(exploration.checks.found, ([property, { instance, state, ...deciding }]) => ({
    ...deciding,
    property,
    path: portableTraceTo(exploration, traces, state),
    ...(instance >= 0 && { step: nameOf(exploration, instance) }),
  })),
})

/**
 * Converts the property arguments in the findings of a partial report. Pass `portable` as `convert` before sending the
 * report, and `revived` after receiving it.
 *
 * @throws NotPortable
 */
export const withArguments = (
  { transitions }: Exploration,
  partial: PartialReport,
  convert: typeof portable,
): PartialReport => {
  const known = instanceCodecOf(transitions.layout.slots)
  const converted = (one: PortableFinding) => ({
    ...one,
    parameters: convert(one.parameters, known) as Found["parameters"],
  })
  return { ...partial, found: partial.found.map(converted) }
}

/** Records the shortest finding for each property. All paths must start at an initial state. */
export const mergeFindings = (
  exploration: Exploration,
  traces: PartitionedTraceStore,
  found: ReadonlyArray<PortableFinding>,
): void => {
  const shortest = new Map<string, PortableFinding>()
  const lengthOf = ({ step, path }: PortableFinding): number => path.steps.length + (step === undefined ? 0 : 1)
  for (const one of found) {
    const known = shortest.get(one.property)
    if (known === undefined || lengthOf(one) < lengthOf(known)) shortest.set(one.property, one)
  }
  for (const { property, step, path: { start, steps }, ...deciding } of shortest.values()) {
    const initial = "initial" in start ? start.initial : 0
    const instances = retrace(exploration, initial, step === undefined ? steps : [...steps, step])
    const state = traces.addPath(initial, instances.slice(0, steps.length))
    exploration.checks.found.set(property, { ...deciding, state, instance: instances[steps.length] ?? -1 })
  }
}

/**
 * Reports the results of one thread or runner while the others are still searching. A finding is left out if another
 * thread or runner holds part of its path.
 */
export const interimReport = (search: ExplicitSearch, traces: PartitionedTraceStore): Report => {
  const { reached: _, vacuous: __, ...report } = search.report()
  const isKnown = (name: string): boolean => {
    const found = search.found.get(name)
    return found !== undefined && "initial" in traces.segment(found.state).start
  }
  const properties = report.properties.map(({ kind, name, ...found }): PropertyResult =>
    isKnown(name) ? { kind, name, ...found } : { kind, name, verdict: "incomplete" }
  )
  return { ...report, properties, verdict: overallVerdict(properties, false) }
}

/** Adds another search's counts and coverage to an exploration. */
export const mergeCounts = (
  exploration: Exploration,
  { coverage, depth, milestones, orders, premises, tested, ...counts }: Counts,
): void => {
  for (const count of ["distinct", "generated", "outside", "stuttering"] as const) {
    exploration.counts[count] += counts[count]
  }
  exploration.counts.depth = Math.max(exploration.counts.depth, depth)
  exploration.covered.merge(coverage)
  const { checks: { predicates }, transitions } = exploration
  for (const milestone of milestones) transitions.milestones.add(milestone)
  for (const property of tested) predicates.tested.add(property)
  for (const [property, isTrue] of premises) if (isTrue) predicates.premises.set(property, true)
  if (orders !== undefined) transitions.layout.orders.merge(orders)
}
