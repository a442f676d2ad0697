/**
 * Builds the verdicts of a search, and its list of vacuous properties, actions and milestones.
 *
 * @module
 */
import { assumptionsOf } from "../../../src/model/assumption.ts"
import type { Milestone, Model, Property } from "../../../src/model/model.ts"
import type { Trace } from "../../../src/model/trace.ts"
import type { Checks, Found } from "../check/checks.ts"
import type { Followers } from "../check/followers.ts"
import { type Cut, isLasso } from "../liveness/escapes.ts"
import type { Broken, LivenessChecker } from "../liveness/liveness.ts"
import type { ActionCoverage, PropertyResult, Report, Vacuous, Verdict } from "../report.ts"
import type { SymmetricNames } from "../state/symmetric-names.ts"
import { evaluator } from "../step/evaluator.ts"

/** The model's remarks about what has happened, and its assumptions. */
export const remarksOn = (
  model: Model<any>,
  milestones: ReadonlySet<string>,
): Pick<Report, "assumptions" | "remarks"> => {
  const remarks = (model.remarks ?? []).filter((remark) => milestones.has(remark))
  const assumptions = assumptionsOf(model)
  return { ...(remarks.length > 0 && { remarks }), ...(assumptions.length > 0 && { assumptions }) }
}

/**
 * After a complete search: the properties, actions and milestones that were never exercised, and the milestones reached.
 *
 * @param vacuity - returns the reason why a property is vacuous, if it is.
 * @param anybody - maps the names that symmetry reduction does not distinguish to one text.
 */
export const exercised = (
  model: Model<any>,
  coverage: ReadonlyArray<ActionCoverage>,
  milestones: ReadonlySet<string>,
  vacuity: (name: string, property: Property) => string | undefined,
  anybody = (text: string): string => text,
): Required<Pick<Report, "reached" | "vacuous">> => {
  const reached = new Set(Array.from(milestones, anybody))
  const isReached = ({ name }: Milestone) => reached.has(anybody(name))
  const enabled = new Set(coverage.flatMap(({ enabled, name }) => enabled > 0 ? [anybody(name)] : []))
  const all = model.milestones ?? []
  return {
    reached: all.filter(isReached).map(({ name }) => name),
    vacuous: [
      ...Object.entries(model.properties).flatMap(([name, property]): ReadonlyArray<Vacuous> => {
        const reason = vacuity(name, property)
        return reason === undefined
          ? []
          : [{ kind: "property", name, reason, ...(property.about === "ends" && { mayBe: true }) }]
      }),
      ...coverage.filter(({ name }) => !enabled.has(anybody(name))).map(({ name }): Vacuous => ({
        kind: "action",
        name,
        reason: "it was never enabled",
        ...(model.actions[name]?.fault === "in a step" && { mayBe: true }),
      })),
      ...all.filter((milestone) => !isReached(milestone)).map(({ name, needs, otherwise }): Vacuous => ({
        kind: "milestone",
        name,
        reason: otherwise,
        ...(needs !== undefined && { needs }),
      })),
    ],
  }
}

/** The names up to which states were counted, if there are any, and what is to be said of that. */
export interface Alike {
  readonly names?: SymmetricNames | undefined
  readonly remarks: ReadonlyArray<string>
}

/** What a search has found. */
export class Findings {
  readonly #model: Model<any>
  readonly #checks: Checks
  readonly #followers: Followers
  readonly #liveness: LivenessChecker
  readonly #alike: Alike
  readonly #trace: (found: Found) => Trace
  /** What is being found out about liveness, once everything is explored. */
  #judging: Iterator<undefined, ReadonlyArray<Broken>> | undefined
  /** Liveness properties of which a bound of the model leaves open whether they hold: where. */
  readonly #open = new Map<string, Cut>()
  /** The traces that have been rebuilt, by what they show. */
  readonly #traces = new Map<Found, Trace>()

  constructor(
    model: Model<any>,
    checks: Checks,
    followers: Followers,
    liveness: LivenessChecker,
    trace: (found: Found) => Trace,
    alike: Alike = { remarks: [] },
  ) {
    this.#alike = alike
    this.#model = model
    this.#checks = checks
    this.#followers = followers
    this.#liveness = liveness
    this.#trace = trace
  }

  /** States are reached in other ways than before: traces are rebuilt. */
  forgetTraces(): void {
    this.#traces.clear()
  }

  /**
   * The verdict on each property, and on the model.
   *
   * @param complete - whether everything was explored.
   * @param outside - the number of states outside of the constraint: what is not reached within it may be reached beyond.
   */
  verdicts(complete: boolean, outside: number): Pick<Report, "properties" | "verdict"> {
    const properties = Object.entries(this.#model.properties).map(([name, { kind, sought }]): PropertyResult => {
      const found = this.#checks.found.get(name)
      if (found === undefined) {
        const isDecided = complete && !this.#open.has(name) && (sought === "counterexample" || outside === 0)
        const verdict: Verdict = !isDecided ? "incomplete" : sought === "example" ? "violated" : "holds"
        return { name, kind, verdict }
      }
      const trace = this.#traces.get(found) ?? this.#trace(found)
      this.#traces.set(found, trace)
      const verdict = sought === "example" ? "holds" : "violated"
      const fairness = found.lasso?.fairness.map(({ step, ...kept }) => ({
        ...kept,
        ...(step !== undefined && { step: (trace.loop ?? 0) + step }),
      }))
      return { name, kind, verdict, parameters: found.parameters, trace, ...(fairness !== undefined && { fairness }) }
    })
    const isHeld = complete && properties.every(({ verdict }) => verdict === "holds")
    const isViolated = properties.some(({ verdict }) => verdict === "violated")
    return { properties, verdict: isViolated ? "violated" : isHeld ? "holds" : "incomplete" }
  }

  /** What the model wants to be said, and by which of its bounds something is left open. */
  remarks(milestones: ReadonlySet<string>): Pick<Report, "assumptions" | "remarks"> {
    const open = Array.from(this.#open, ([property, { isOutside, state }]) => {
      const { boundOf } = this.#model
      const hiddenBy = this.#model.fairnessRules?.(this.#model).hiddenBy
      const { steps } = this.#trace({ parameters: {}, state, instance: -1 })
      const bound = isOutside || boundOf === undefined
        ? "the constraint"
        : evaluator(this.#model)(steps.at(-1)?.state ?? {}, property, (s) => hiddenBy?.(s) ?? boundOf(s))
      return `${property} is undecided: ${bound} cuts off a behaviour that could still satisfy it`
    })
    const { remarks = [], ...assumed } = remarksOn(this.#model, milestones)
    const all = [...open, ...this.#alike.remarks, ...remarks]
    return all.length === 0 ? assumed : { remarks: all, ...assumed }
  }

  /** Of what was explored completely: what was never put to the test, and the milestones that were reached. */
  tested(
    coverage: ReadonlyArray<ActionCoverage>,
    milestones: ReadonlySet<string>,
  ): Required<Pick<Report, "reached" | "vacuous">> {
    // What one of some alike names does, the others do in states that count as the same.
    const { names } = this.#alike
    const anybody = (text: string): string => names?.anonymized(text) ?? text
    const vacuity = (name: string, property: Property): string | undefined =>
      property.about === "cycles" ? this.#liveness.vacuity(name) : this.#checks.predicates.vacuity(name, property)
    return exercised(this.#model, coverage, milestones, vacuity, anybody)
  }

  /**
   * Everything is explored: judges the properties of the whole state graph, until that is done or the time is over.
   *
   * @returns whether it is done.
   * @throws a ModelError.
   */
  judge(until: number): boolean {
    if (this.#judging === undefined) {
      for (const [name, state] of this.#followers.violated()) {
        this.#checks.found.set(name, { parameters: {}, state, instance: -1 })
      }
    }
    const judging = this.#judging ??= this.#liveness.judge()
    for (;;) {
      const turn = judging.next()
      if (turn.done === true) {
        this.#judging = undefined
        for (const { found, parameters, property } of turn.value) {
          // A refinement may have been refuted by a step.
          if (this.#checks.found.has(property)) continue
          if (!isLasso(found)) this.#open.set(property, found)
          else this.#checks.found.set(property, { parameters, state: found.state, instance: -1, lasso: found })
        }
        return true
      }
      if (performance.now() > until) return false
    }
  }
}
