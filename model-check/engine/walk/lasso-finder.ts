/**
 * Bounded liveness checking: searches a single walk for a fair lasso that violates a liveness property.
 *
 * A walk that returns to a state can repeat the steps in between forever. A walk that reaches an *idle* state, in which
 * no fair step is enabled, can stop there. Either is a counterexample only if it is fair, and is not caused by a bound
 * of the model. A walk that merely takes long proves nothing, and is never reported.
 *
 * The finder replays the walk up to three times. The first pass finds repeated and idle states, the second evaluates
 * the properties' predicates, and the third collects the fairness obligations. Each pass costs more than the previous
 * pass, so it runs only if that pass found something.
 *
 * The finder only proposes lassos. `lasso-validation.ts` checks each against the definitions of fairness and liveness.
 *
 * @module
 */
import type { AnyState } from "../../../src/model/actions/action.ts"
import type { ModelCall } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import type { Trace } from "../../../src/model/trace.ts"
import { maximum } from "../../../src/model/values/extremes.ts"
import { DISABLED } from "../abi.ts"
import { memoizePredicate } from "../check/predicates.ts"
import { type Fulfilment, NO_EFFECT, Obligations } from "../liveness/obligations.ts"
import type { FairnessWitness } from "../report.ts"
import { bind } from "../step/bindings.ts"
import type { Goal, GoalCoverage, Predicate } from "./goal-coverage.ts"
import { validateLasso } from "./lasso-validation.ts"
import { perWalker } from "./renewing-walker.ts"
import type { ChoicePoint } from "./scheduler.ts"
import type { Violation, WalkPath } from "./walk.ts"
import type { Walker } from "./walker.ts"

/** A fair behaviour that violates a liveness property. */
export interface FoundLasso {
  readonly violation: Violation
  /** The walk up to the end of the cycle. */
  readonly path: WalkPath
  /** The same walk as a trace, with its `loop`. */
  readonly trace: Trace
  /**
   * Shows that the cycle is fair: for each obligation that it enables, a step that fulfils or disables it. Absent if
   * the model has a view, because a view may rename obligations.
   */
  readonly fairness?: ReadonlyArray<FairnessWitness>
}

/**
 * A part of a walk that may contain the cycle of a counterexample. The cycle must start at position `from` or later,
 * and end at `end`. If such a cycle is fair, it violates `property`.
 */
interface Candidate {
  readonly property: string
  readonly from: number
  readonly end: number
}

/** The fairness obligations that are enabled in one state of the walk, and those that are fulfilled there. */
interface FairnessRecord {
  readonly enabled: ReadonlySet<number>
  /** The obligations that are fulfilled by the walk's next step, or by any stuttering step from this state. */
  readonly fulfilled: ReadonlyMap<number, Fulfilment>
  readonly mayRecur: boolean
}

/** The finder gives up on a walk after this many of its lassos fail validation, because validation is slow. */
const MAX_REJECTED = 2

/** Finds lassos in the walks of one walker. */
export class LassoFinder {
  readonly #model: AnyModel
  readonly #walker: Walker
  readonly #goals: Array<Goal> = []
  readonly #obligations: Obligations
  /** Whether a state may be stuck only because the model has hit a bound, such as the horizon of its clock. */
  readonly #isBounded: Predicate

  /** @throws a ModelError. */
  constructor(model: AnyModel, walker: Walker) {
    this.#model = model
    this.#walker = walker
    const { layout, calls } = walker.transitions
    const predicate = (callee: ModelCall, holds: (state: AnyState) => boolean): Predicate => {
      const call = memoizePredicate(calls, callee, () => holds(calls.recorder.views[0]))
      return ({ base, words }) => calls.evaluate(call, words, base) !== 0
    }
    for (const [property, definition] of Object.entries(model.properties)) {
      if (definition.about !== "cycles") continue
      const { after, holds, kind } = definition
      bind(layout, `property ${property}`, definition.parameters, (parameters) => {
        const callee: ModelCall = { kind: "property", name: property, parameters }
        this.#goals.push({
          property,
          kind,
          holds: predicate(callee, (s) => holds(s, calls.recorder.argumentsOf(parameters))),
          after: after && predicate(callee, (s) => after(s, calls.recorder.argumentsOf(parameters))),
        })
      })
    }
    this.#obligations = new Obligations(model, walker.transitions)
    this.#isBounded = predicate(
      { kind: "constraint", name: model.name, parameters: {} },
      (s) => model.goesOn?.(s) === true || model.boundOf?.(s) !== undefined,
    )
  }

  /**
   * Searches a walk for a lasso that violates a wanted property, and returns the first. Disabled steps are skipped.
   *
   * @param coverage - records the goals that the walk meets.
   * @throws a ModelError.
   */
  find(
    given: WalkPath,
    isWanted: (property: string) => boolean = () => true,
    coverage?: GoalCoverage,
  ): FoundLasso | undefined {
    const goals = this.#goals.filter(({ property }) => isWanted(property))
    const observe = coverage?.observer(goals)
    const fingerprints: Array<number> = []
    const firstVisit = new Map<number, number>()
    /** For each goal, the positions where a lasso could end: the state is repeated or idle, and the goal is false. */
    const ends = new Map<Goal, Array<number>>()
    this.#walker.follow(given, (point, at) => {
      observe?.(point)
      const fingerprint = fingerprints[at] = point.fingerprint
      const isRepeated = firstVisit.has(fingerprint)
      if (!isRepeated) firstVisit.set(fingerprint, at)
      if (!isRepeated && !this.#isIdle(point)) return
      const missed = goals.filter(({ holds }) => !holds(point))
      if (missed.length === 0 || this.#isBounded(point)) return
      for (const goal of missed) {
        if (ends.has(goal)) ends.get(goal)!.push(at)
        else ends.set(goal, [at])
      }
    })
    const path = this.#walker.lastPath
    const candidates = this.#candidates(path, ends)
      .map((one) => ({ ...one, from: fingerprints.indexOf(fingerprints[one.end], one.from) }))
    const records = this.#records(path, candidates)
    let rejected = 0
    for (const { end, from, property } of candidates) {
      const loop = this.#fairLoop(records, fingerprints, from, end)
      if (loop === undefined) continue
      const lasso = this.#validated({ start: path.start, taken: path.taken.slice(0, end) }, loop, property)
      if (lasso === undefined && ++rejected < MAX_REJECTED) continue
      return lasso && this.#model.numbers === undefined
        ? { ...lasso, fairness: this.#fairness(records, loop, end) }
        : lasso
    }
    return undefined
  }

  /**
   * Searches a walk for lassos, and returns the first one for each violated property.
   *
   * @throws a ModelError.
   */
  findEach(given: WalkPath): ReadonlyArray<FoundLasso> {
    return [...new Set(this.#goals.map(({ property }) => property))]
      .flatMap((property) => this.find(given, (name) => name === property) ?? [])
  }

  /** Whether no fair step is enabled. */
  #isIdle({ changes, isFault, open }: ChoicePoint): boolean {
    const { instances } = this.#walker.transitions
    return !open.some((instance) => instances[instance].isFair && changes(instance) && !isFault(instance))
  }

  /**
   * Replays the walk, and keeps those positions in `ends` at which a property is still waiting for its goal. Only there
   * can a lasso violate the property. The result is in the order of the walk.
   */
  #candidates({ start, taken }: WalkPath, ends: ReadonlyMap<Goal, ReadonlyArray<number>>): ReadonlyArray<Candidate> {
    if (ends.size === 0) return []
    const tracked = Array.from(ends, ([goal, ends]) => ({ goal, ends, from: 0, isDue: goal.after === undefined }))
    const candidates: Array<Candidate> = []
    const last = maximum(tracked.map(({ ends }) => ends.at(-1)!))
    this.#walker.follow({ start, taken: taken.slice(0, last) }, (point, at) => {
      const found = new Map<string, number>()
      for (const one of tracked) {
        const { after, holds, kind, property } = one.goal
        if (at > one.ends.at(-1)! || (kind === "eventually" && !one.isDue)) continue
        const mustLast = kind === "eventuallyAlways" || kind === "leadsToAlways"
        if (!mustLast && holds(point)) [one.from, one.isDue] = [at + 1, kind === "infinitelyOften"]
        else one.isDue ||= after?.(point) === true
        if (one.isDue && one.ends.includes(at)) found.set(property, Math.min(one.from, found.get(property) ?? at))
      }
      for (const [property, from] of found) candidates.push({ property, from, end: at })
    })
    return candidates
  }

  /** Replays the walk, and records the fairness obligations at each position that some candidate's cycle covers. */
  #records({ start, taken }: WalkPath, candidates: ReadonlyArray<Candidate>): ReadonlyArray<FairnessRecord> {
    if (candidates.length === 0) return []
    const isNeeded = new Uint8Array(candidates.at(-1)!.end + 1)
    for (const { end, from } of candidates) isNeeded.fill(1, from, end + 1)
    const { transitions } = this.#walker
    const obligations = this.#obligations
    const records: Array<FairnessRecord> = []
    this.#walker.follow({ start, taken: taken.slice(0, isNeeded.length - 1) }, ({ base, changes, open, words }, at) => {
      if (isNeeded[at] === 0) return
      const enabled = new Set(obligations.effects[obligations.pendingIn(words, base)]?.enables)
      const fulfilled = new Map<number, Fulfilment>()
      let mayRecur = true
      for (const instance of open) {
        const isTaken = instance === taken[at]
        if (!isTaken && !transitions.instances[instance].isFair) continue
        const outcome = transitions.outcome(instance, words, base)
        if (outcome === DISABLED) continue
        const number = obligations.effectOf(instance, outcome, changes(instance), words, base)
        if (number === NO_EFFECT) continue
        const effect = obligations.effects[number]
        for (const obligation of effect.enables) enabled.add(obligation)
        if (isTaken) mayRecur = effect.mayRecur
        if (!effect.mayRecur || (!isTaken && changes(instance))) continue
        for (const [obligation, how] of obligations.fulfilledBy(number)) fulfilled.set(obligation, how)
      }
      records[at] = { enabled, fulfilled, mayRecur }
    })
    return records
  }

  /**
   * Returns the start of the shortest cycle that ends at position `end` and seems fair. It starts at `from` or later.
   */
  #fairLoop(
    records: ReadonlyArray<FairnessRecord>,
    fingerprints: ReadonlyArray<number>,
    from: number,
    end: number,
  ): number | undefined {
    if (records[end].enabled.size === 0) return end
    // If the model has a view, treat strong fairness as weak, and leave the decision to `validateLasso`. A view can
    // rename an obligation between two states, which may count as fulfilling it. This quick filter cannot see such a
    // renaming.
    const isStrict = this.#model.numbers === undefined
    const met = new Set<number>()
    /** Counts how many states of the cycle enable each obligation. Fulfilled obligations are removed. */
    const unfulfilled = new Map<number, number>()
    for (let loop = end - 1; loop >= from && records[loop].mayRecur; loop--) {
      const { fulfilled, enabled } = records[loop]
      for (const obligation of fulfilled.keys()) {
        met.add(obligation)
        unfulfilled.delete(obligation)
      }
      for (const one of enabled) if (!met.has(one)) unfulfilled.set(one, (unfulfilled.get(one) ?? 0) + 1)
      if (fingerprints[loop] !== fingerprints[end]) continue
      const isUnfair = unfulfilled.entries().some(([obligation, states]) =>
        states === end - loop || (isStrict && this.#obligations.all[obligation].strength === "strong")
      )
      if (!isUnfair) return loop
    }
    return undefined
  }

  #validated(path: WalkPath, loop: number, property: string): FoundLasso | undefined {
    const model = this.#model
    const trace = { ...this.#walker.follow(path).trace, loop }
    const { violation } = validateLasso({ ...model, properties: { [property]: model.properties[property] } }, trace)
    return violation && { violation, path, trace }
  }

  #fairness(records: ReadonlyArray<FairnessRecord>, loop: number, end: number): ReadonlyArray<FairnessWitness> {
    const cycle = records.slice(loop, end)
    return [...new Set(cycle.flatMap(({ enabled }) => [...enabled]))].map((number) => {
      const { purpose: _, ...obligation } = this.#obligations.all[number]
      const at = cycle.findIndex(({ fulfilled }) => fulfilled.has(number))
      const [kept, step] = at >= 0
        ? [cycle[at].fulfilled.get(number)!, at + 1]
        : ["disabled" as const, cycle.findIndex(({ enabled }) => !enabled.has(number))]
      return { ...obligation, kept, step: loop + step }
    })
  }
}

/** Returns a function that gives the lasso finder of a walker, or `undefined` if the model has no liveness property. */
export const lassoFinders = (model: AnyModel): ((walker: Walker) => LassoFinder) | undefined =>
  Object.values(model.properties).some(({ about }) => about === "cycles")
    ? perWalker((walker) => new LassoFinder(model, walker))
    : undefined
