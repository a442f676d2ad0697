/**
 * Liveness checking: decides whether some fair behaviour never reaches its goal.
 *
 * Such a behaviour ends by stuttering or cycling in states where the goal is unmet. The search records a few bits per
 * state, its *labels* (`labels.ts`), which usually rule out both endings. If they do not, the states with an unmet goal
 * are expanded again and searched for fair components.
 *
 * The check also runs before the graph is complete, and then treats an unexpanded state as part of no cycle. Such an
 * early check is conclusive only if it finds a lasso.
 *
 * @module
 */
import type { AnyState } from "../../../src/model/actions/action.ts"
import type { ModelCall } from "../../../src/model/errors.ts"
import { InvalidDefinition } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import type { Liveness, LivenessKind } from "../../../src/model/properties/liveness.ts"
import { FAIR_STEP, STUTTER } from "../abi.ts"
import type { Lasso } from "../check/checks.ts"
import { memoizePredicate } from "../check/predicates.ts"
import type { MemoizedCall } from "../memo/memoized-call.ts"
import { bind } from "../step/bindings.ts"
import type { Labeller, Observer } from "../step/observer.ts"
import { faulty } from "../step/step-kind.ts"
import type { Transitions } from "../step/transitions.ts"
import type { Expander } from "./expander.ts"
import { bytesFor, type CutOff, FairCycleSearch, isLasso, lengthOf } from "./fair-cycle-search.ts"
import { Labels } from "./labels.ts"
import { Obligations } from "./obligations.ts"
import { type AbstractGuarantee, RefinedLiveness } from "./refined-liveness.ts"

/** A liveness property with its arguments bound. */
interface BoundProperty {
  readonly name: string
  readonly kind: LivenessKind
  readonly parameters: { readonly [name: string]: unknown }
  /** The position of the label that says whether the property's goal holds in a state. */
  readonly holds: number
  /** The position of the label for the property's trigger, such as `p` in `leadsTo(p, q)`; -1 if there is none. */
  readonly after: number
}

/**
 * The evidence against a liveness property. It is either a lasso, or a *cut-off*: a state at which a bound of the model
 * ends a behaviour that might be a counterexample.
 */
export interface LivenessFinding {
  readonly property: string
  readonly parameters: { readonly [name: string]: unknown }
  readonly found: Lasso | CutOff
}

/** The states that one search for fair cycles covers. */
export interface Scope {
  /** The scope contains the states with IDs from 0 to `states - 1`. */
  readonly states: number
  /** Whether the scope is the complete graph: it has all reachable states, and the exploration is over. */
  readonly isWhole: boolean
  /** Whether time is up. The first lasso found is then reported as it is, without looking for a shorter one. */
  readonly isOutOfTime?: () => boolean
  readonly expander: (obligations: Obligations) => Expander
}

/** The position of a label that is false in every state. A *position* is an index among the labels of a state. */
const NEVER = 0
/** The position of the label "this state has been expanded". */
const EXPANDED = 1
/** The position of the label "fairness forces a step out of this state". */
const MUST_LEAVE = 2
/** The labels of the model's predicates start at this position. */
const FIRST = 3

/** The memory that each refinement needs per state to store its abstract state, in bytes. */
const ABSTRACT = 8

const withoutRules = (model: AnyModel): AnyModel => {
  const { fairnessRules: _, ...plain } = model
  return plain
}

/** Observes a search, and decides the liveness properties of its model. */
export class LivenessChecker implements Observer, Labeller {
  readonly #transitions: Transitions
  readonly #properties: Array<BoundProperty> = []
  readonly #labelCalls: Array<MemoizedCall> = []
  readonly #labels: Labels
  /** Whether states are found level by level, as in breadth-first search. */
  readonly #isLevelled: boolean
  /** The ID of the first state of each breadth-first level. */
  readonly #levels: Array<number> = [0]
  /**
   * The position of the label "this state has successors beyond a bound of the model", such as the clock's horizon. It
   * is `NEVER` if the model has no such bound.
   */
  readonly #isTruncated: number
  /**
   * The position of the label "a behaviour ends here only because of a bound", such as the clock's horizon or a
   * process's budget.
   */
  readonly #isBounded: number
  /** The position of the label "a bound excludes some, but not all, of the behaviours from this state". */
  readonly #isPartial: number
  /** Whether stuttering steps can fulfil an obligation. */
  readonly countsStutters: boolean

  readonly #obligations: Obligations
  readonly #counts: { readonly generated: number }
  /** The refinements that check liveness. */
  readonly #abstract: ReadonlyArray<RefinedLiveness>
  /** For each refinement in `#abstract`, an array that maps each state to the ID of its abstract state. */
  readonly #abstractStates: ReadonlyArray<Array<number>>

  /**
   * @param order - the search order.
   * @param counts - the running totals of the search.
   * @throws a ModelError.
   */
  constructor(
    model: AnyModel,
    transitions: Transitions,
    order: "bfs" | "dfs",
    counts: { readonly generated: number },
  ) {
    this.#transitions = transitions
    this.#counts = counts
    this.#isLevelled = order === "bfs"
    for (const [name, property] of Object.entries(model.properties)) {
      if (property.about === "cycles") this.#addProperty(name, property)
    }
    this.#abstract = Object.entries(model.properties).flatMap(([name, property]) =>
      property.about === "behaviours" && property.liveness === true
        ? [new RefinedLiveness(transitions.calls, name, property)]
        : []
    )
    this.#abstractStates = this.#abstract.map(() => [])
    const { boundOf, goesOn } = model
    this.#isTruncated = this.#addBoundLabel(model, goesOn)
    this.#isBounded = this.#addBoundLabel(model, boundOf && ((state) => boundOf(state) !== undefined))
    // Drop the fairness rules if the model has no liveness property. They are not needed then, and might throw an error
    // for a model that they do not support.
    const obligations = this.#obligations = new Obligations(this.isEmpty ? withoutRules(model) : model, transitions)
    const hiddenBy = obligations.rules?.hiddenBy
    this.#isPartial = this.#addBoundLabel(model, hiddenBy && ((state) => hiddenBy(state) !== undefined))
    this.countsStutters = !this.isEmpty && obligations.countsStutters
    this.#labels = new Labels(transitions.layout.memory, FIRST + this.#labelCalls.length)
  }

  /** The number of labelled states. */
  get states(): number {
    return this.#labels.states
  }

  /** Whether the memory suffices to search all states for fair cycles. */
  get hasRoom(): boolean {
    return this.#transitions.layout.memory.fits(bytesFor(this.states, this.#counts.generated))
  }

  /**
   * The depth of a state in a breadth-first search. It is infinite in other searches, and for a state that is not found
   * yet.
   */
  depthOf(state: number): number {
    if (!this.#isLevelled || state >= this.states) return Infinity
    let [low, high] = [1, this.#levels.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if (this.#levels[middle] <= state) low = middle + 1
      else high = middle
    }
    return low
  }

  /** The ID of the first state at a depth. The initial states have depth 1. */
  firstAt(depth: number): number {
    return this.#levels[depth - 1] ?? this.states
  }

  /** Whether the model has no liveness properties. */
  get isEmpty(): boolean {
    return this.#properties.length + this.#abstract.length === 0
  }

  /** The calls that are evaluated on each state. */
  get memoizedCalls(): ReadonlyArray<MemoizedCall> {
    return [...this.#labelCalls, ...this.#abstract.map(({ call }) => call)]
  }

  /**
   * Computes the labels and abstract states of a new state.
   *
   * @throws `Paused`; the caller retries.
   */
  label(state: number, words: Int32Array, base: number): void {
    if (state < this.#labels.states) return
    const { layout, calls } = this.#transitions
    const seen = this.#abstract.map(({ call }) => calls.evaluate(call, words, base))
    this.#labels.push((position) =>
      position >= FIRST && calls.evaluate(this.#labelCalls[position - FIRST], words, base) !== 0
    )
    layout.memory.take(ABSTRACT * seen.length)
    seen.forEach((number, refinement) => this.#abstractStates[refinement]?.push(number))
  }

  /**
   * Stores the labels and abstract states that the kernel has computed for a new state. `results` is a matrix with one
   * column for each of {@link memoizedCalls}, and `row` selects this state's results.
   */
  labelled(results: Int32Array, row: number): void {
    const [labels, refinements] = [this.#labelCalls.length, this.#abstractStates.length]
    const at = row * (labels + refinements)
    this.#labels.push((position) => position >= FIRST && results[at + position - FIRST] !== 0)
    if (refinements === 0) return
    this.#transitions.layout.memory.take(ABSTRACT * refinements)
    this.#abstractStates.forEach((states, refinement) => states.push(results[at + labels + refinement]))
  }

  found(state: number, from: number): void {
    if (from >= (this.#levels.at(-1) as number)) this.#levels.push(state)
  }

  /** Records that a state was expanded, and the kinds of its steps. */
  hasSteps(state: number, kinds: number): void {
    this.#labels.set(state, EXPANDED)
    // Do not set `MUST_LEAVE` if a behaviour might satisfy fairness while it stays here. That can happen under a view,
    // where a step may lead to an equivalent state. It can also happen if the fairness rules count a stuttering step as
    // taking an action.
    const mayLoop = this.#transitions.hasView || (this.countsStutters && (kinds & (STUTTER | faulty(STUTTER))) !== 0)
    if ((kinds & FAIR_STEP) !== 0 && !mayLoop) this.#labels.set(state, MUST_LEAVE)
  }

  /**
   * Records a step to a known state. Two steps to the same state are interchangeable if their sources have the same
   * depth and the same labels (see {@link classOf}). The caller needs to report only one of them.
   */
  addEdge(from: number, to: number): void {
    // Ignore a target that has no labels. This happens after the state limit is reached: new states still enter the
    // visited set, but the search drops them.
    if (to >= this.#labels.states) return
    const last = this.#levels.at(-1) as number
    if (this.#isLevelled ? from >= last || to < last : to <= from) this.#labels.addBackEdge(from, to)
  }

  /** Returns an ID that two states share exactly if their labels are equal. See {@link addEdge} for its use. */
  classOf(state: number): number {
    return this.#labels.classOf(state)
  }

  /** Explains why a property is vacuous, if it is. For example, the `p` of a `leadsTo(p, q)` was never true. */
  vacuity(name: string): string | undefined {
    const of = this.#properties.filter((bound) => bound.name === name)
    if (of.length === 0) return "its parameters never had a value"
    if (of.some(({ after }) => after < 0 || this.#labels.isEver(after))) return undefined
    return "its premise was never true"
  }

  /**
   * Searches for fair cycles, yielding periodically.
   *
   * @param isWanted - selects the properties.
   * @param report - receives the first finding for each property, and then every finding with a shorter lasso.
   */
  *check(
    scope: Scope,
    isWanted: (property: string) => boolean,
    report: (finding: LivenessFinding) => void,
  ): Generator<undefined, void> {
    const cycleSearch = this.#cycleSearchIn(scope)
    const shortest = new Map<string, number>()
    const note = (
      property: string,
      parameters: LivenessFinding["parameters"],
      found: LivenessFinding["found"] | undefined,
    ): void => {
      if (found === undefined || (!scope.isWhole && !isLasso(found))) return
      const known = shortest.get(property)
      if (known !== undefined && known <= lengthOf(found)) return
      shortest.set(property, lengthOf(found))
      report({ property, parameters, found })
    }
    function* search(
      property: string,
      parameters: LivenessFinding["parameters"],
      deciding: Generator<undefined, LivenessFinding["found"] | undefined>,
    ): Generator<undefined, void> {
      if (shortest.has(property) && scope.isOutOfTime?.() === true) return
      cycleSearch.onLasso = (lasso) => note(property, parameters, lasso)
      note(property, parameters, yield* deciding)
    }
    for (const bound of this.#properties) {
      if (!isWanted(bound.name)) continue
      yield* search(bound.name, bound.parameters, this.#decide(bound, cycleSearch, scope))
    }
    for (const [refinement, refined] of this.#abstract.entries()) {
      if (!isWanted(refined.property)) continue
      const states = this.#abstractStates[refinement] as ReadonlyArray<number>
      for (const guarantee of refined.all()) {
        yield* search(
          refined.property,
          { promise: guarantee.description },
          this.#decideAbstract(guarantee, states, cycleSearch),
        )
      }
    }
    cycleSearch.free()
  }

  /** The per-state data, for a checkpoint. */
  get recorded() {
    return { labels: this.#labels, levels: this.#levels, abstractStates: this.#abstractStates }
  }

  /**
   * Restores the per-state data from a checkpoint.
   *
   * @param chunks - the labels, followed by the abstract states of each refinement.
   * @throws a ModelError; LimitReached.
   */
  restore(
    states: number,
    levels: ReadonlyArray<number>,
    chunks: Iterator<Int32Array>,
    vector: (state: number) => Int32Array,
  ): void {
    const labelled = this.states
    this.#labels.restore(states, () => chunks.next().value)
    // Do not count the restored states until the end of this method. If the code below throws, a final cycle check must
    // not see states that lack their levels or abstract states.
    this.#labels.states = labelled
    this.#levels.length = 0
    for (const first of levels) this.#levels.push(first)
    this.#transitions.layout.memory.take(ABSTRACT * this.#abstract.length * (states - labelled))
    this.#abstract.forEach(({ call }, refinement) => {
      const abstractStates = this.#abstractStates[refinement]
      // The checkpoint's IDs of abstract states may not be valid in this run, because IDs are assigned in order of
      // discovery. Translate each ID by evaluating the refinement mapping on the first state that has it.
      const numbers: Array<number> = []
      for (let state = 0; state < states;) {
        for (const stored of chunks.next().value as Int32Array) {
          abstractStates[state] = numbers[stored] ??= this.#evaluate(call, vector(state))
          state++
        }
      }
    })
    this.#labels.states = states
  }

  /**
   * Evaluates the predicates and refinement mappings on a state again. Returns the first function whose result differs
   * from the recorded result.
   */
  firstChanged(state: number, words: Int32Array): ModelCall | undefined {
    const predicate = this.#labelCalls.find((call, at) =>
      (this.#evaluate(call, words) !== 0) !== this.#labels.is(state, FIRST + at)
    )
    const refinement = this.#abstract.find(({ call }, at) =>
      this.#evaluate(call, words) !== this.#abstractStates[at]?.[state]
    )
    return (predicate ?? refinement?.call)?.callee
  }

  /**
   * Compares this checker's labels with those of another search, which has explored some of the same states.
   *
   * @param numbers - maps the other search's state IDs to this search's.
   * @returns the first function whose result differs. Returns "steps" if the searches disagree on whether a state was
   * expanded, or on whether it has a fair step.
   */
  firstDifference(other: LivenessChecker, numbers: ReadonlyArray<number>): ModelCall | "steps" | undefined {
    const differs = (position: number): boolean =>
      numbers.some((state, there) => this.#labels.is(state, position) !== other.#labels.is(there, position))
    const predicate = this.#labelCalls.find((_, at) => differs(FIRST + at))
    // If two states shared an abstract state in the checkpoint, check that they still do. `restore` evaluated the
    // mapping on only one of them.
    const refinement = this.#abstract.find((_, at) => {
      const [own, others, images] = [this.#abstractStates[at], other.#abstractStates[at], new Array<number>()]
      return numbers.some((state, there) => (images[own[state]] ??= others[there]) !== others[there])
    })
    return (predicate ?? refinement?.call)?.callee ??
      (differs(EXPANDED) || differs(MUST_LEAVE) ? "steps" : undefined)
  }

  /**
   * Whether the labels of a breadth-first search are consistent with a step. A step that leads no deeper is a *back
   * edge*, and the labels must have recorded it.
   */
  accountsFor(from: number, to: number): boolean {
    if (from === to || this.depthOf(to) > this.depthOf(from)) return true
    const labels = this.#labels
    const isNoted = (at: number): boolean => labels.is(from, at) || labels.is(to, at) || labels.hasBackEdge(to, at)
    return isNoted(NEVER) && this.#labelCalls.every((_, at) => isNoted(FIRST + at))
  }

  /**
   * Evaluates a call on a state, in a new unit of work (see `slice.ts`). Within one unit, a direct call would reuse its
   * last result, which may belong to another state.
   */
  #evaluate(call: MemoizedCall, words: Int32Array): number {
    const { calls } = this.#transitions
    calls.slice.done(1)
    return calls.evaluate(call, words, 0)
  }

  #cycleSearchIn(scope: Scope): FairCycleSearch {
    const [labels, { states }] = [this.#labels, scope]
    return new FairCycleSearch(this.#obligations, this.#transitions, {
      states,
      steps: this.#counts.generated * states / labels.states,
      expander: scope.expander,
      isOutOfTime: () => scope.isOutOfTime?.() === true,
      isExpanded: (state) => labels.is(state, EXPANDED),
      isCutOff: (state) => this.#isCutOff(state),
      isPartial: (state) => labels.is(state, this.#isPartial),
      isSpent: (state) => labels.is(state, this.#isBounded),
      level: (depth) => Math.min(this.#levels[depth] ?? states, states),
    })
  }

  /** Like `#decide`, for a guarantee of an abstract model. `states` maps each state to its abstract state. */
  #decideAbstract(
    guarantee: AbstractGuarantee,
    states: ReadonlyArray<number>,
    cycleSearch: FairCycleSearch,
  ): Generator<undefined, Lasso | CutOff | undefined> {
    const seen = (is: (state: number) => boolean) => (state: number) => is(states[state])
    if ("holds" in guarantee) return cycleSearch.decide(guarantee.kind, seen(guarantee.holds), seen(guarantee.after))
    return cycleSearch.unfair(
      guarantee.kind,
      seen(guarantee.isEnabled),
      (from, to) => guarantee.isTaken(states[from], states[to]),
    )
  }

  /** Adds a label computed by a call, and returns its position. */
  #addLabel(call: MemoizedCall): number {
    return FIRST + this.#labelCalls.push(call) - 1
  }

  /**
   * Adds a label that marks the states at a bound of the model, and returns its position. Adds nothing and returns
   * `NEVER` if no predicate is given, or if the model has no liveness properties.
   */
  #addBoundLabel(model: AnyModel, is: ((state: AnyState) => boolean) | undefined): number {
    if (this.isEmpty || is === undefined) return NEVER
    const { calls } = this.#transitions
    const callee: ModelCall = { kind: "constraint", name: model.name, parameters: {} }
    return this.#addLabel(memoizePredicate(calls, callee, () => is(calls.recorder.views[0])))
  }

  #addProperty(name: string, { after, holds, kind, parameters }: Liveness): void {
    const { layout, calls } = this.#transitions
    const addLabel = (of: Liveness["holds"], args: BoundProperty["parameters"]): number => {
      const callee: ModelCall = { kind: "property", name, parameters: args }
      return this.#addLabel(
        memoizePredicate(calls, callee, () => of(calls.recorder.views[0], calls.recorder.argumentsOf(args))),
      )
    }
    bind(layout, `property ${name}`, parameters, (args, elementFields) => {
      if (elementFields.length > 0) {
        const reason =
          `a parameter of the property ${name} ranges over the members of a set, which change over time; use a fixed list of all values`
        throw new InvalidDefinition({ reason })
      }
      this.#properties.push({
        name,
        kind,
        parameters: args,
        holds: addLabel(holds, args),
        after: after ? addLabel(after, args) : -1,
      })
    })
  }

  /**
   * Finds a shortest lasso that violates a property. If there is none, it looks for a *cut-off*: a state at a bound of
   * the model, beyond which such a lasso might exist.
   */
  *#decide(
    { after, holds, kind }: BoundProperty,
    cycleSearch: FairCycleSearch,
    scope: Scope,
  ): Generator<undefined, Lasso | CutOff | undefined> {
    const isDone = (state: number) => this.#labels.is(state, holds)
    const mustLast = kind === "eventuallyAlways" || kind === "leadsToAlways"
    // For `leadsToAlways`, run the full search whenever some state is at a bound of the model. Such a state leaves the
    // property undecided only if it is reachable after the trigger, and the labels do not record reachability.
    const mayViolate = this.#mayViolate(mustLast ? NEVER : holds, (state) => !isDone(state), scope) ||
      (kind === "leadsToAlways" && scope.isWhole && cycleSearch.cutOff() !== undefined)
    if (mayViolate) return yield* cycleSearch.decide(kind, isDone, (state) => this.#labels.is(state, after))
    return kind === "eventually" || kind === "leadsTo" ? undefined : cycleSearch.cutOff()
  }

  /**
   * Whether a behaviour might stay forever in states where the label at `position` is false. The test uses only the
   * labels, so it is cheap but conservative: only the result `false` is certain.
   *
   * @param isVisited - the states in which stopping would be a violation.
   */
  #mayViolate(position: number, isVisited: (state: number) => boolean, { isWhole, states }: Scope): boolean {
    const labels = this.#labels
    for (let state = 0; state < states; state++) {
      if (labels.hasBackEdge(state, position)) return true
      // While the graph is incomplete, only a lasso counts as a finding. A lasso cannot stop in a state with unexplored
      // successors, so skip such a state.
      if (!isWhole && this.#isCutOff(state)) continue
      if (isVisited(state) && (!labels.is(state, MUST_LEAVE) || this.#isCutOff(state))) return true
      if (isWhole && labels.is(state, this.#isPartial)) return true
    }
    return false
  }

  /**
   * Whether a state has unexplored successors: it is still queued, outside the model's constraint, or at a clock's
   * bound.
   */
  #isCutOff(state: number): boolean {
    return !this.#labels.is(state, EXPANDED) || this.#labels.is(state, this.#isTruncated)
  }
}
