/**
 * Bounded liveness: finds a fair lasso in one walk that violates a liveness property.
 *
 * A walk that returns to a state can repeat the steps in between forever, and one that reaches a state without
 * obligations can stop there. Either is a counterexample only if it is fair and if no bound of the model causes it.
 * A walk that merely takes long proves nothing, and is never reported.
 *
 * The search replays the walk up to three times, with costlier tests that fewer walks reach: for repeated and idle
 * states, for the predicates, and for the fairness obligations. It only proposes; `lasso-validation.ts` decides, by the
 * definition.
 *
 * @module
 */
import type { AnyState } from "../../../src/model/action.ts"
import type { Asked } from "../../../src/model/errors.ts"
import { maximum } from "../../../src/model/extremes.ts"
import type { LivenessKind } from "../../../src/model/liveness.ts"
import type { Model } from "../../../src/model/model.ts"
import type { Trace } from "../../../src/model/trace.ts"
import { DISABLED } from "../abi.ts"
import { truthOf } from "../check/predicates.ts"
import { type Kept, NO_ROLE, Obligations } from "../liveness/obligations.ts"
import type { KeptFairness } from "../report.ts"
import { bind } from "../step/bindings.ts"
import { judgeLasso } from "./lasso-judge.ts"
import { perWalker } from "./renewing-walker.ts"
import type { Course, Junction, Violation, Walker } from "./walk.ts"

/** A fair behaviour that violates a liveness property. */
export interface FoundLasso {
  readonly violation: Violation
  /** The walk up to the end of the cycle. */
  readonly course: Course
  /** The same, with its `loop`. */
  readonly trace: Trace
  /** How the cycle meets the obligations that it has. Absent under a view, which may rename them. */
  readonly fairness?: ReadonlyArray<KeptFairness>
}

type Predicate = (junction: Junction) => boolean

/** A liveness property with its arguments bound. */
interface Goal {
  readonly property: string
  readonly kind: LivenessKind
  readonly holds: Predicate
  readonly after: Predicate | undefined
}

/** A state of the walk in which a lasso could end. Any lasso that ends there and starts at `from` or later is a violation. */
interface Candidate {
  readonly property: string
  readonly from: number
  readonly end: number
}

/** The fairness obligations of a state in the walk, and the effect of the next step on them. */
interface Account {
  readonly owes: ReadonlySet<number>
  /** The obligations that the step, or any stuttering step, fulfils. */
  readonly keeps: ReadonlyMap<number, Kept>
  readonly mayRecur: boolean
}

/** Validation is slow, so a walk is abandoned after this many rejected lassos. */
const MOST_REJECTED = 2

/** Finds lassos in the walks of one walker. */
export class LassoFinder {
  readonly #model: Model<any>
  readonly #walker: Walker
  readonly #goals: Array<Goal> = []
  readonly #obligations: Obligations
  /** Whether a bound of the model, such as the horizon of its clock, may be all that prevents progress in a state. */
  readonly #isBounded: Predicate

  /** @throws a ModelError. */
  constructor(model: Model<any>, walker: Walker) {
    this.#model = model
    this.#walker = walker
    const { layout, questions } = walker.transitions
    const predicate = (asked: Asked, holds: (state: AnyState) => boolean): Predicate => {
      const question = truthOf(questions, asked, () => holds(questions.recorder.views[0]))
      return ({ base, words }) => questions.answer(question, words, base) !== 0
    }
    for (const [property, claim] of Object.entries(model.properties)) {
      if (claim.about !== "cycles") continue
      const { after, holds, kind } = claim
      bind(layout, `property ${property}`, claim.parameters, (parameters) => {
        const asked: Asked = { kind: "property", name: property, parameters }
        this.#goals.push({
          property,
          kind,
          holds: predicate(asked, (s) => holds(s, questions.recorder.argumentsOf(parameters))),
          after: after && predicate(asked, (s) => after(s, questions.recorder.argumentsOf(parameters))),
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
   * The first lasso in a walk that violates one of the wanted properties. Steps that are not enabled are skipped.
   *
   * @throws a ModelError.
   */
  find(given: Course, isWanted: (property: string) => boolean = () => true): FoundLasso | undefined {
    const goals = this.#goals.filter(({ property }) => isWanted(property))
    const fingerprints: Array<number> = []
    const firstVisit = new Map<number, number>()
    /** Per goal: the repeated and idle states in which it does not hold. */
    const ends = new Map<Goal, Array<number>>()
    this.#walker.follow(given, (junction, at) => {
      const fingerprint = fingerprints[at] = junction.fingerprint
      const isRepeated = firstVisit.has(fingerprint)
      if (!isRepeated) firstVisit.set(fingerprint, at)
      if (!isRepeated && !this.#isIdle(junction)) return
      const missed = goals.filter(({ holds }) => !holds(junction))
      if (missed.length === 0 || this.#isBounded(junction)) return
      for (const goal of missed) {
        if (ends.has(goal)) ends.get(goal)!.push(at)
        else ends.set(goal, [at])
      }
    })
    const course = this.#walker.went
    const candidates = this.#candidates(course, ends)
      .map((one) => ({ ...one, from: fingerprints.indexOf(fingerprints[one.end]!, one.from) }))
    const accounts = this.#accounts(course, candidates)
    let rejected = 0
    for (const { end, from, property } of candidates) {
      const loop = this.#fairLoop(accounts, fingerprints, from, end)
      if (loop === undefined) continue
      const lasso = this.#judged({ start: course.start, taken: course.taken.slice(0, end) }, loop, property)
      if (lasso === undefined && ++rejected < MOST_REJECTED) continue
      return lasso && this.#model.numbers === undefined
        ? { ...lasso, fairness: this.#fairness(accounts, loop, end) }
        : lasso
    }
    return undefined
  }

  /** Whether no fair step is enabled. */
  #isIdle({ changes, isFault, open }: Junction): boolean {
    const { instances } = this.#walker.transitions
    return !open.some((instance) => instances[instance]!.isFair && changes(instance) && !isFault(instance))
  }

  /** Evaluates the predicates along the walk, and keeps the ends at which a goal is outstanding; earliest first. */
  #candidates({ start, taken }: Course, ends: ReadonlyMap<Goal, ReadonlyArray<number>>): ReadonlyArray<Candidate> {
    if (ends.size === 0) return []
    const tracked = Array.from(ends, ([goal, ends]) => ({ goal, ends, from: 0, isDue: goal.after === undefined }))
    const candidates: Array<Candidate> = []
    const last = maximum(tracked.map(({ ends }) => ends.at(-1)!))
    this.#walker.follow({ start, taken: taken.slice(0, last) }, (junction, at) => {
      const found = new Map<string, number>()
      for (const one of tracked) {
        const { after, holds, kind, property } = one.goal
        if (at > one.ends.at(-1)! || (kind === "eventually" && !one.isDue)) continue
        const mustLast = kind === "eventuallyAlways" || kind === "leadsToAlways"
        if (!mustLast && holds(junction)) [one.from, one.isDue] = [at + 1, kind === "infinitelyOften"]
        else one.isDue ||= after?.(junction) === true
        if (one.isDue && one.ends.includes(at)) found.set(property, Math.min(one.from, found.get(property) ?? at))
      }
      for (const [property, from] of found) candidates.push({ property, from, end: at })
    })
    return candidates
  }

  /** The fairness records of the states in any candidate's cycle, by position in the walk. */
  #accounts({ start, taken }: Course, candidates: ReadonlyArray<Candidate>): ReadonlyArray<Account> {
    if (candidates.length === 0) return []
    const isNeeded = new Uint8Array(candidates.at(-1)!.end + 1)
    for (const { end, from } of candidates) isNeeded.fill(1, from, end + 1)
    const { transitions } = this.#walker
    const obligations = this.#obligations
    const accounts: Array<Account> = []
    this.#walker.follow({ start, taken: taken.slice(0, isNeeded.length - 1) }, ({ base, changes, open, words }, at) => {
      if (isNeeded[at] === 0) return
      const owes = new Set(obligations.roles[obligations.pendingIn(words, base)]?.owes)
      const keeps = new Map<number, Kept>()
      let mayRecur = true
      for (const instance of open) {
        const isTaken = instance === taken[at]
        if (!isTaken && !transitions.instances[instance]!.isFair) continue
        const outcome = transitions.outcome(instance, words, base)
        if (outcome === DISABLED) continue
        const number = obligations.roleOf(instance, outcome, changes(instance), words, base)
        if (number === NO_ROLE) continue
        const role = obligations.roles[number]!
        for (const obligation of role.owes) owes.add(obligation)
        if (isTaken) mayRecur = role.mayRecur
        if (!role.mayRecur || (!isTaken && changes(instance))) continue
        for (const [obligation, kept] of obligations.keptBy(number)) keeps.set(obligation, kept)
      }
      accounts[at] = { owes, keeps, mayRecur }
    })
    return accounts
  }

  /** The start of the shortest cycle that ends at `end`, starts at `from` or later, and appears to be fair. */
  #fairLoop(
    accounts: ReadonlyArray<Account>,
    fingerprints: ReadonlyArray<number>,
    from: number,
    end: number,
  ): number | undefined {
    if (accounts[end]!.owes.size === 0) return end
    // Under a view, a step may fulfil an obligation by renaming it. Only full validation sees that, so be lenient here.
    const isStrict = this.#model.numbers === undefined
    const kept = new Set<number>()
    /** The unfulfilled obligations, each with the number of states in which it is enabled. */
    const unkept = new Map<number, number>()
    for (let loop = end - 1; loop >= from && accounts[loop]!.mayRecur; loop--) {
      const { keeps, owes } = accounts[loop]!
      for (const obligation of keeps.keys()) {
        kept.add(obligation)
        unkept.delete(obligation)
      }
      for (const one of owes) if (!kept.has(one)) unkept.set(one, (unkept.get(one) ?? 0) + 1)
      if (fingerprints[loop] !== fingerprints[end]) continue
      const isUnfair = unkept.entries().some(([obligation, states]) =>
        states === end - loop || (isStrict && this.#obligations.all[obligation]!.strength === "strong")
      )
      if (!isUnfair) return loop
    }
    return undefined
  }

  #judged(course: Course, loop: number, property: string): FoundLasso | undefined {
    const model = this.#model
    const trace = { ...this.#walker.follow(course).trace, loop }
    const { violation } = judgeLasso({ ...model, properties: { [property]: model.properties[property]! } }, trace)
    return violation && { violation, course, trace }
  }

  #fairness(accounts: ReadonlyArray<Account>, loop: number, end: number): ReadonlyArray<KeptFairness> {
    const cycle = accounts.slice(loop, end)
    return [...new Set(cycle.flatMap(({ owes }) => [...owes]))].map((number) => {
      const { purpose: _, ...obligation } = this.#obligations.all[number]!
      const at = cycle.findIndex(({ keeps }) => keeps.has(number))
      const [kept, step] = at >= 0
        ? [cycle[at]!.keeps.get(number)!, at + 1]
        : ["disabled" as const, cycle.findIndex(({ owes }) => !owes.has(number))]
      return { ...obligation, kept, step: loop + step }
    })
  }
}

/** The finder for each walker of a model; nothing if the model has no liveness property. */
export const lassoFinders = (model: Model<any>): ((walker: Walker) => LassoFinder) | undefined =>
  Object.values(model.properties).some(({ about }) => about === "cycles")
    ? perWalker((walker) => new LassoFinder(model, walker))
    : undefined
