/**
 * Builds the verdicts of a search, and its list of vacuous properties, actions and milestones.
 *
 * @module
 */
import type { AnyModel, Milestone, Property } from "../../../src/model/model.ts"
import { assumptionsOf } from "../../../src/model/properties/assumption.ts"
import { isLiveness } from "../../../src/model/properties/liveness.ts"
import { systemPartsOf } from "../../../src/model/system-parts.ts"
import type { Trace } from "../../../src/model/trace.ts"
import type { Checks, Found } from "../check/checks.ts"
import type { GraphProperties } from "../check/graph-properties.ts"
import { type CutOff, isLasso, lengthOf } from "../liveness/fair-cycle-search.ts"
import type { LivenessChecker, LivenessFinding, Scope } from "../liveness/liveness.ts"
import { caughtRemark, remarkFields } from "../remarks.ts"
import type { ActionCoverage, PropertyResult, Remark, Report, Vacuous, Verdict } from "../report.ts"
import type { SymmetricNames } from "../state/symmetric-names.ts"
import { callbackCoverage } from "../step/callback-coverage.ts"
import { caughtIn } from "../step/caught-errors.ts"
import { evaluator } from "../step/evaluator.ts"

/**
 * The prefix that marks a warning in the set of reached milestones. Checkpoints store that set, so the prefix must not
 * change.
 */
const WARNING = "warning: "

const withWarnings = (model: AnyModel, milestones: ReadonlySet<string>): ReadonlySet<string> =>
  milestones.union(new Set(systemPartsOf(model).warnings?.().map((text) => WARNING + text)))

/**
 * Collects the remarks and assumptions for a report. The remarks include the model's warnings, and each remark of the
 * model that some step has triggered. `own` holds further remarks, made by the search itself.
 */
export const remarksOn = (
  model: AnyModel,
  milestones: ReadonlySet<string>,
  own: ReadonlyArray<Remark> = [],
): Pick<Report, "assumptions" | "caught" | "remarks" | "typedRemarks"> => {
  const warnings = [...withWarnings(model, milestones)].filter((milestone) => milestone.startsWith(WARNING)).toSorted()
    .map((milestone) => `warning: ${milestone.slice(WARNING.length)}`)
  const triggered = (model.remarks ?? []).filter((remark) => milestones.has(remark))
  const { obligations = [] } = systemPartsOf(model)
  const remarks = [
    ...[...triggered, ...warnings].map((text): Remark => ({ kind: "model", text })),
    // The verdict may rely on separate checks of other models. Add a remark of kind `obligation` for each check, in
    // place of the model's plain remark about that check. (These obligations are unrelated to fairness.)
    ...obligations.map(({ assumed }, index): Remark => ({ kind: "obligation", text: assumed, index })),
  ]
  const assumptions = assumptionsOf(model)
  return {
    ...remarkFields([...own, ...remarks, ...caughtIn(milestones).map(caughtRemark)]),
    ...(assumptions.length > 0 && { assumptions }),
  }
}

/**
 * Reports the coverage of a complete search. It lists the milestones that were reached, and the properties, actions and
 * milestones that were never exercised.
 *
 * @param vacuity - explains why a property is vacuous, if it is.
 * @param anonymize - replaces symmetric names with a common placeholder.
 */
export const exercised = (
  model: AnyModel,
  coverage: ReadonlyArray<ActionCoverage>,
  milestones: ReadonlySet<string>,
  vacuity: (name: string, property: Property) => string | undefined,
  anonymize = (text: string): string => text,
): Required<Pick<Report, "reached" | "vacuous">> => {
  const reached = new Set(Array.from(milestones, anonymize))
  const isReached = ({ name }: Milestone) => reached.has(anonymize(name))
  const enabled = new Set(coverage.flatMap(({ enabled, name }) => enabled > 0 ? [anonymize(name)] : []))
  const all = model.milestones ?? []
  const optional = new Set(systemPartsOf(model).mayBeUnexercised)
  const callbacks = callbackCoverage(milestones)
  return {
    reached: [...all.filter(isReached).map(({ name }) => name), ...callbacks.reached],
    vacuous: [
      ...Object.entries(model.properties).flatMap(([name, property]): ReadonlyArray<Vacuous> => {
        const reason = vacuity(name, property)
        return reason === undefined
          ? []
          : [{ kind: "property", name, reason, ...(property.about === "ends" && { mayBe: true }) }]
      }),
      ...coverage.filter(({ name }) => !enabled.has(anonymize(name))).map(({ name }): Vacuous => ({
        kind: "action",
        name,
        reason: "it was never enabled",
        ...((model.actions[name]?.fault === "in a step" || optional.has(name)) && { mayBe: true }),
      })),
      ...all.filter((milestone) => !isReached(milestone)).map(({ name, needs, otherwise }): Vacuous => ({
        kind: "milestone",
        name,
        reason: otherwise,
        ...(needs !== undefined && { needs }),
        ...(optional.has(name) && { mayBe: true }),
      })),
      ...callbacks.vacuous,
    ],
  }
}

/** Returns a property's verdict after a complete search. `isFound` says whether the search found what was `sought`. */
export const verdictOn = (sought: Property["sought"], isFound: boolean): Verdict =>
  isFound === (sought === "example") ? "holds" : "violated"

/** The verdict on a model. It holds only if the search is complete and every property holds. */
export const overallVerdict = (properties: ReadonlyArray<PropertyResult>, isComplete: boolean): Verdict => {
  if (properties.some(({ verdict }) => verdict === "violated")) return "violated"
  return isComplete && properties.every(({ verdict }) => verdict === "holds") ? "holds" : "incomplete"
}

/** Rebuilds traces. */
export interface Tracer {
  readonly trace: (found: Found) => Trace
  /** Ensures that the path to a state can be rebuilt later. This may move fields, and so repack the stored states. */
  readonly prepare: (state: number) => void
}

/**
 * How far a search has got. It is `partial` until all states are explored, and then `explored`. It is `complete` once
 * the search for fair cycles has finished too.
 */
export type Extent = "partial" | "explored" | "complete"

/** The results of a search. */
export class Findings {
  readonly #model: AnyModel
  readonly #checks: Checks
  readonly #graphProperties: GraphProperties
  readonly #liveness: LivenessChecker
  /** Absent without symmetry reduction. */
  readonly #names: SymmetricNames | undefined
  readonly #tracer: Tracer
  /** The lassos, by property. Checkpoints do not store them, because the last cycle check finds them again. */
  readonly #lassos = new Map<string, Found>()
  #isSafetyChecked = false
  /** The liveness properties that a bound of the model leaves undecided. Each maps to a state at that bound. */
  readonly #undecided = new Map<string, CutOff>()
  /** The traces that have been rebuilt so far, keyed by the finding that each leads to. */
  readonly #traces = new Map<Found, Trace>()

  constructor(
    model: AnyModel,
    checks: Checks,
    graphProperties: GraphProperties,
    liveness: LivenessChecker,
    tracer: Tracer,
    names?: SymmetricNames,
  ) {
    this.#names = names
    this.#model = model
    this.#checks = checks
    this.#graphProperties = graphProperties
    this.#liveness = liveness
    this.#tracer = tracer
  }

  /** Invalidates the cached traces, after a state's path has changed. */
  forgetTraces(): void {
    this.#traces.clear()
  }

  /**
   * Returns the verdict on each property, and on the model.
   *
   * @param outside - the number of states outside the constraint. If there are any, a missing example is `incomplete`
   * rather than `violated`, because the example may lie beyond the constraint.
   */
  verdicts(extent: Extent, outside: number): Pick<Report, "properties" | "verdict"> {
    const properties = Object.entries(this.#model.properties).map(([name, property]): PropertyResult => {
      const { kind, sought } = property
      // A refinement that includes liveness can be violated by a single step as well as by a lasso. The step takes
      // precedence.
      const found = this.#checks.found.get(name) ?? this.#lassos.get(name)
      if (found === undefined) {
        const isChecked = extent === "complete" || (extent === "explored" && !isLiveness(property))
        const isDecided = isChecked && !this.#undecided.has(name) && (sought === "counterexample" || outside === 0)
        return { name, kind, verdict: isDecided ? verdictOn(sought, false) : "incomplete" }
      }
      const trace = this.#traces.get(found) ?? this.#tracer.trace(found)
      this.#traces.set(found, trace)
      const verdict = verdictOn(sought, true)
      const fairness = found.lasso?.fairness.map(({ step, ...witness }) => ({
        ...witness,
        ...(step !== undefined && { step: (trace.loop ?? 0) + step }),
      }))
      return { name, kind, verdict, parameters: found.parameters, trace, ...(fairness !== undefined && { fairness }) }
    })
    return { properties, verdict: overallVerdict(properties, extent === "complete") }
  }

  /** The report's remarks and assumptions, including the bounds that leave properties undecided. */
  remarks(milestones: ReadonlySet<string>): ReturnType<typeof remarksOn> {
    const open = Array.from(this.#undecided, ([property, { isOutside, state }]) => {
      const { boundOf } = this.#model
      const hiddenBy = this.#model.fairnessRules?.(this.#model).hiddenBy
      const { steps } = this.#tracer.trace({ parameters: {}, state, instance: -1 })
      const bound = isOutside || boundOf === undefined
        ? "the constraint"
        : evaluator(this.#model)(steps.at(-1)?.state ?? {}, property, (s) => hiddenBy?.(s) ?? boundOf(s))
      return `${property} is undecided: ${bound} cuts off a behaviour that could still satisfy it; relax that bound`
    })
    return remarksOn(this.#model, milestones, open.map((text) => ({ kind: "undecided", text })))
  }

  /**
   * Adds the model's warnings to a set of milestones. Milestones already travel between threads and into checkpoints,
   * so the warnings can travel with them.
   */
  withWarnings(milestones: ReadonlySet<string>): ReadonlySet<string> {
    return withWarnings(this.#model, milestones)
  }

  /**
   * Reports the coverage of a complete exploration. It lists the milestones that were reached, and the properties,
   * actions and milestones that were never exercised.
   */
  tested(
    coverage: ReadonlyArray<ActionCoverage>,
    milestones: ReadonlySet<string>,
  ): Required<Pick<Report, "reached" | "vacuous">> {
    // Under symmetry reduction, coverage of one name implies coverage of all symmetric names.
    const anonymize = (text: string): string => this.#names?.anonymized(text) ?? text
    const vacuity = (name: string, property: Property): string | undefined =>
      property.about === "cycles" ? this.#liveness.vacuity(name) : this.#checks.predicates.vacuity(name, property)
    return exercised(this.#model, coverage, milestones, vacuity, anonymize)
  }

  /** Whether the exploration is complete and all properties except liveness are checked. */
  get isSafetyChecked(): boolean {
    return this.#isSafetyChecked
  }

  /**
   * Checks graph and liveness properties after a complete exploration, yielding periodically.
   *
   * @param scope - absent without liveness properties.
   * @throws a ModelError.
   */
  *checkGraph(scope?: Scope): Generator<undefined, void> {
    for (const [name, state] of this.#graphProperties.violated()) {
      this.#checks.found.set(name, { parameters: {}, state, instance: -1 })
    }
    this.#isSafetyChecked = true
    if (scope === undefined) return
    // Pause, so that the verdicts of the non-liveness properties can be reported before the cycle search starts.
    yield
    // Check a property again even if a partial graph already gave a lasso for it. The whole graph may have a shorter
    // one.
    const isWanted = (property: string) => !this.#checks.found.has(property)
    yield* this.#liveness.check(scope, isWanted, (violation) => this.#record(violation))
  }

  /**
   * Searches a partial graph for lassos, yielding periodically.
   *
   * @returns whether it has found a lasso for a property that had none.
   * @throws a ModelError.
   */
  *findLassos(scope: Scope): Generator<undefined, boolean> {
    const known = new Set([...this.#checks.found.keys(), ...this.#lassos.keys()])
    const { size } = this.#lassos
    const isWanted = (property: string) => !known.has(property)
    yield* this.#liveness.check(scope, isWanted, (violation) => this.#record(violation))
    return this.#lassos.size > size
  }

  /** Like {@link findLassos}, but only up to a length, and not for refinements, which a wrong step may yet decide. */
  *findShortLassos(scope: Scope, longest: number): Generator<undefined, void> {
    const isWanted = (name: string) => this.#model.properties[name].about === "cycles" && !this.#lassos.has(name)
    yield* this.#liveness.check(scope, isWanted, (violation) => {
      if (lengthOf(violation.found) <= longest) this.#record(violation)
    })
  }

  get hasLasso(): boolean {
    return this.#lassos.size > 0
  }

  /** Whether every property has its counterexample or example. */
  get hasAllTraces(): boolean {
    return Object.keys(this.#model.properties).every((name) => this.#checks.found.has(name) || this.#lassos.has(name))
  }

  #record({ found, parameters, property }: LivenessFinding): void {
    this.#tracer.prepare(found.state)
    if (isLasso(found)) {
      this.#undecided.delete(property)
      this.#lassos.set(property, { parameters, state: found.state, instance: -1, lasso: found })
    } else if (!this.#lassos.has(property)) this.#undecided.set(property, found)
  }
}
