/**
 * Liveness checking: decides whether some fair behaviour never reaches its goal.
 *
 * Such a behaviour eventually stays in states where the goal has not been reached, and there it either stutters or
 * cycles. The labels that the search records usually rule out both. Otherwise, these states are expanded again and
 * searched for fair components.
 *
 * The same works on a partial graph, in which a state that is not expanded yet is in no cycle. Only a lasso is a result
 * there.
 *
 * @module
 */
import type { AnyState } from "../../../src/model/action.ts"
import type { Asked } from "../../../src/model/errors.ts"
import { InvalidDefinition } from "../../../src/model/errors.ts"
import type { Liveness, LivenessKind } from "../../../src/model/liveness.ts"
import type { Model } from "../../../src/model/model.ts"
import { OWED, STUTTER } from "../abi.ts"
import type { Question } from "../ask/question.ts"
import type { Lasso } from "../check/checks.ts"
import { truthOf } from "../check/predicates.ts"
import { bind } from "../step/bindings.ts"
import type { Labeller, Observer } from "../step/observer.ts"
import { faulty } from "../step/step-kind.ts"
import type { Transitions } from "../step/transitions.ts"
import { type AbstractPromise, AbstractPromises } from "./abstract-promises.ts"
import { bytesFor, type Cut, Escapes, isLasso, lengthOf } from "./escapes.ts"
import type { Expander } from "./expander.ts"
import { Labels } from "./labels.ts"
import { Obligations } from "./obligations.ts"

/** A liveness property for some arguments. */
interface Promised {
  readonly name: string
  readonly kind: LivenessKind
  readonly parameters: { readonly [name: string]: unknown }
  /** The positions of the answers to what must happen, and for `leadsTo` to what comes before. */
  readonly holds: number
  readonly after: number
}

/** What came of a liveness property that is not known to hold: a lasso, or that what might be one is cut off. */
export interface Broken {
  readonly property: string
  readonly parameters: { readonly [name: string]: unknown }
  readonly found: Lasso | Cut
}

/** The states that one search for fair cycles looks at. */
export interface Scope {
  /** Those with lower numbers than this. */
  readonly states: number
  /** Whether they are all reachable states, and the exploration is over. */
  readonly isWhole: boolean
  /** Whether the time is up, so that any lasso will do. */
  readonly isOutOfTime?: () => boolean
  readonly expander: (obligations: Obligations) => Expander
}

/** What labels say besides the answers: nothing, which is never true; whether the state was expanded; whether a step out of it is owed. */
const [NOTHING, EXPANDED, OWES, FIRST] = [0, 1, 2, 3]

/** What is kept of a state for each refinement, in bytes. */
const ABSTRACT = 8

const withoutRules = (model: Model<any>): Model<any> => {
  const { fairnessRules: _, ...plain } = model
  return plain
}

/** Follows a search, and decides the liveness properties of its model. */
export class LivenessChecker implements Observer, Labeller {
  readonly #transitions: Transitions
  readonly #promised: Array<Promised> = []
  readonly #questions: Array<Question> = []
  readonly #labels: Labels
  /** Whether states are found level by level, and the first one of each level. */
  readonly #isLevelled: boolean
  readonly #levels: Array<number> = [0]
  /** Where among the labels it is said that something follows on a state which the model does not say; never, where it always does. */
  readonly #goesOn: number
  /** The same of states where a bound ends a behaviour: that, or the budget of a process. */
  readonly #isBounded: number
  /** The same of states from which a bound hides some behaviours. */
  readonly #isPartial: number
  /** Whether steps that change nothing matter. */
  readonly countsStutters: boolean

  readonly #obligations: Obligations
  readonly #counts: { readonly generated: number }
  /** What refinements carry over of liveness, and per state of the search, the numbers of their abstract states. */
  readonly #abstract: ReadonlyArray<AbstractPromises>
  readonly #abstractStates: ReadonlyArray<Array<number>>

  /**
   * @param order - that in which states are found.
   * @param counts - the running totals of the search.
   * @throws a ModelError.
   */
  constructor(
    model: Model<any>,
    transitions: Transitions,
    order: "bfs" | "dfs",
    counts: { readonly generated: number },
  ) {
    this.#transitions = transitions
    this.#counts = counts
    this.#isLevelled = order === "bfs"
    for (const [name, property] of Object.entries(model.properties)) {
      if (property.about === "cycles") this.#promise(name, property)
    }
    this.#abstract = Object.entries(model.properties).flatMap(([name, property]) =>
      property.about === "behaviours" && property.liveness === true
        ? [new AbstractPromises(transitions.questions, name, property)]
        : []
    )
    this.#abstractStates = this.#abstract.map(() => [])
    const { boundOf, goesOn } = model
    this.#goesOn = this.#askModel(model, goesOn)
    this.#isBounded = this.#askModel(model, boundOf && ((state) => boundOf(state) !== undefined))
    // Without a liveness property, the rules of the model are neither needed nor allowed to reject it.
    const obligations = this.#obligations = new Obligations(this.isEmpty ? withoutRules(model) : model, transitions)
    const hiddenBy = obligations.rules?.hiddenBy
    this.#isPartial = this.#askModel(model, hiddenBy && ((state) => hiddenBy(state) !== undefined))
    this.countsStutters = !this.isEmpty && obligations.countsStutters
    this.#labels = new Labels(transitions.layout.memory, FIRST + this.#questions.length)
  }

  /** The number of labelled states. */
  get states(): number {
    return this.#labels.states
  }

  /** Whether the memory suffices to search all states for fair cycles. */
  get hasRoom(): boolean {
    return this.#transitions.layout.memory.fits(bytesFor(this.states, this.#counts.generated))
  }

  /** The depth of a state in a breadth-first search. Infinite in any other, and if the state is not found yet. */
  depthOf(state: number): number {
    if (!this.#isLevelled || state >= this.states) return Infinity
    let [low, high] = [1, this.#levels.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.#levels[middle] as number) <= state) low = middle + 1
      else high = middle
    }
    return low
  }

  /** The number of the first state at a depth. */
  firstAt(depth: number): number {
    return this.#levels[depth - 1] ?? this.states
  }

  /** Whether there is nothing to decide, so that nobody need be told of steps. */
  get isEmpty(): boolean {
    return this.#promised.length + this.#abstract.length === 0
  }

  /** What is asked about states. */
  get asked(): ReadonlyArray<Question> {
    return [...this.#questions, ...this.#abstract.map(({ question }) => question)]
  }

  /**
   * Asks for all that the properties want to know of a new state.
   *
   * @throws `Paused`; then it is asked again.
   */
  label(state: number, words: Int32Array, base: number): void {
    if (state < this.#labels.states) return
    const { layout, questions } = this.#transitions
    const seen = this.#abstract.map(({ question }) => questions.answer(question, words, base))
    this.#labels.push((position) =>
      position >= FIRST && questions.answer(this.#questions[position - FIRST] as Question, words, base) !== 0
    )
    layout.memory.take(ABSTRACT * seen.length)
    seen.forEach((number, refinement) => this.#abstractStates[refinement]?.push(number))
  }

  /** Labels the next state, given the answers to {@link asked} in one row of a table. */
  labelled(answers: Int32Array, row: number): void {
    const [asked, refinements] = [this.#questions.length, this.#abstractStates.length]
    const at = row * (asked + refinements)
    this.#labels.push((position) => position >= FIRST && answers[at + position - FIRST] !== 0)
    if (refinements === 0) return
    this.#transitions.layout.memory.take(ABSTRACT * refinements)
    this.#abstractStates.forEach((states, refinement) => states.push(answers[at + asked + refinement] as number))
  }

  found(state: number, from: number): void {
    if (from >= (this.#levels.at(-1) as number)) this.#levels.push(state)
  }

  /** A state was expanded, out of which there are steps of these kinds. */
  hasSteps(state: number, kinds: number): void {
    this.#labels.set(state, EXPANDED)
    // A behaviour may keep what it owes without leaving: by a step that the view hides, or by a stutter that counts.
    const mayLoop = this.#transitions.hasView || (this.countsStutters && (kinds & (STUTTER | faulty(STUTTER))) !== 0)
    if ((kinds & OWED) !== 0 && !mayLoop) this.#labels.set(state, OWES)
  }

  /** A step leads to a state that was known. Of states of one class that lie equally deep, one need say so. */
  leads(from: number, to: number): void {
    // At the state limit, the visited set has states that the search has dropped.
    if (to >= this.#labels.states) return
    const last = this.#levels.at(-1) as number
    if (this.#isLevelled ? from >= last || to < last : to <= from) this.#labels.returns(from, to)
  }

  /** See {@link leads}. */
  classOf(state: number): number {
    return this.#labels.classOf(state)
  }

  /** Why a property says nothing, if it does: `p` of a `leadsTo(p, q)` was never true. */
  vacuity(name: string): string | undefined {
    const of = this.#promised.filter((promised) => promised.name === name)
    if (of.length === 0) return "its parameters never had a value"
    if (of.some(({ after }) => after < 0 || this.#isEver(after))) return undefined
    return "its premise was never true"
  }

  /**
   * Searches for fair cycles, in turns.
   *
   * @param isWanted - selects the properties.
   * @param report - receives each result that is shorter than the last one for its property.
   */
  *judge(
    scope: Scope,
    isWanted: (property: string) => boolean,
    report: (broken: Broken) => void,
  ): Generator<undefined, void> {
    const escapes = this.#escapesIn(scope)
    const shortest = new Map<string, number>()
    const note = (property: string, parameters: Broken["parameters"], found: Broken["found"] | undefined): void => {
      if (found === undefined || (!scope.isWhole && !isLasso(found))) return
      const known = shortest.get(property)
      if (known !== undefined && known <= lengthOf(found)) return
      shortest.set(property, lengthOf(found))
      report({ property, parameters, found })
    }
    function* search(
      property: string,
      parameters: Broken["parameters"],
      deciding: Generator<undefined, Broken["found"] | undefined>,
    ): Generator<undefined, void> {
      if (shortest.has(property) && scope.isOutOfTime?.() === true) return
      escapes.onLasso = (lasso) => note(property, parameters, lasso)
      note(property, parameters, yield* deciding)
    }
    for (const promised of this.#promised) {
      if (!isWanted(promised.name)) continue
      yield* search(promised.name, promised.parameters, this.#decide(promised, escapes, scope))
    }
    for (const [refinement, promises] of this.#abstract.entries()) {
      if (!isWanted(promises.property)) continue
      const states = this.#abstractStates[refinement] as ReadonlyArray<number>
      for (const promise of promises.all()) {
        yield* search(promises.property, { promise: promise.words }, this.#decideAbstract(promise, states, escapes))
      }
    }
    escapes.free()
  }

  /** What the checker has recorded of the states, for a checkpoint. */
  get recorded() {
    return { labels: this.#labels, levels: this.#levels, abstractStates: this.#abstractStates }
  }

  /**
   * Restores that from a checkpoint.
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
    // If the rest fails, a last cycle check must not see states without levels or abstract states.
    this.#labels.states = labelled
    this.#levels.length = 0
    for (const first of levels) this.#levels.push(first)
    this.#transitions.layout.memory.take(ABSTRACT * this.#abstract.length * (states - labelled))
    this.#abstract.forEach(({ question }, refinement) => {
      const abstractStates = this.#abstractStates[refinement] as Array<number>
      // Abstract states are numbered as they turn up, so each is computed again from the first state that has it.
      const numbers: Array<number> = []
      for (let state = 0; state < states;) {
        for (const stored of chunks.next().value as Int32Array) {
          abstractStates[state] = numbers[stored] ??= this.#answer(question, vector(state))
          state++
        }
      }
    })
    this.#labels.states = states
  }

  /** The first function whose answer in a state differs from its label. */
  firstChanged(state: number, words: Int32Array): Asked | undefined {
    const predicate = this.#questions.find((question, at) =>
      (this.#answer(question, words) !== 0) !== this.#labels.is(state, FIRST + at)
    )
    const refinement = this.#abstract.find(({ question }, at) =>
      this.#answer(question, words) !== this.#abstractStates[at]?.[state]
    )
    return (predicate ?? refinement?.question)?.asked
  }

  /**
   * Compares the labels with those of another search of some of these states.
   *
   * @param numbers - for each state of the other search, its number here.
   * @returns a function whose answer differs, or "steps" if only one of the searches has a fair step out of a state.
   */
  firstDifference(other: LivenessChecker, numbers: ReadonlyArray<number>): Asked | "steps" | undefined {
    const differs = (position: number): boolean =>
      numbers.some((state, there) => this.#labels.is(state, position) !== other.#labels.is(there, position))
    const predicate = this.#questions.find((_, at) => differs(FIRST + at))
    // `restore` has recomputed each abstract state from one state, so it remains to check that the others share it.
    const refinement = this.#abstract.find((_, at) => {
      const [own, others, images] = [this.#abstractStates[at]!, other.#abstractStates[at]!, new Array<number>()]
      return numbers.some((state, there) => (images[own[state]!] ??= others[there]!) !== others[there])
    })
    return (predicate ?? refinement?.question)?.asked ?? (differs(EXPANDED) || differs(OWES) ? "steps" : undefined)
  }

  /** Whether the labels of a breadth-first search allow for a step: if it is a return, they must say so. */
  accountsFor(from: number, to: number): boolean {
    if (from === to || this.depthOf(to) > this.depthOf(from)) return true
    const labels = this.#labels
    const isNoted = (at: number): boolean => labels.is(from, at) || labels.is(to, at) || labels.isReturn(to, at)
    return isNoted(NOTHING) && this.#questions.every((_, at) => isNoted(FIRST + at))
  }

  /** Asks about a state in a unit of work of its own: within a unit, direct answers are reused. */
  #answer(question: Question, words: Int32Array): number {
    const { questions } = this.#transitions
    questions.slice.done(1)
    return questions.answer(question, words, 0)
  }

  #escapesIn(scope: Scope): Escapes {
    const [labels, { states }] = [this.#labels, scope]
    return new Escapes(this.#obligations, this.#transitions, {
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

  /** The same of what an abstract model promises, where this is the abstract state of each state. */
  #decideAbstract(
    promise: AbstractPromise,
    states: ReadonlyArray<number>,
    escapes: Escapes,
  ): Generator<undefined, Lasso | Cut | undefined> {
    const seen = (is: (state: number) => boolean) => (state: number) => is(states[state] as number)
    if ("holds" in promise) return escapes.decide(promise.kind, seen(promise.holds), seen(promise.after))
    return escapes.unfair(
      promise.kind,
      seen(promise.isEnabled),
      (from, to) => promise.isTaken(states[from] as number, states[to] as number),
    )
  }

  #isEver(position: number): boolean {
    for (let state = 0; state < this.#labels.states; state++) if (this.#labels.is(state, position)) return true
    return false
  }

  /** The position of the answers to a question. */
  #ask(question: Question): number {
    return FIRST + this.#questions.push(question) - 1
  }

  /** The same of a question about the bounds of the model, if it has any. */
  #askModel(model: Model<any>, is: ((state: AnyState) => boolean) | undefined): number {
    if (this.isEmpty || is === undefined) return NOTHING
    const { questions } = this.#transitions
    const asked: Asked = { kind: "constraint", name: model.name, parameters: {} }
    return this.#ask(truthOf(questions, asked, () => is(questions.recorder.views[0])))
  }

  #promise(name: string, { after, holds, kind, parameters }: Liveness): void {
    const { layout, questions } = this.#transitions
    const ask = (of: Liveness["holds"], args: Promised["parameters"]): number => {
      const asked: Asked = { kind: "property", name, parameters: args }
      return this.#ask(
        truthOf(questions, asked, () => of(questions.recorder.views[0], questions.recorder.argumentsOf(args))),
      )
    }
    bind(layout, `property ${name}`, parameters, (args, members) => {
      if (members.length > 0) {
        const reason =
          `a parameter of the property ${name} ranges over the members of a set, which change over time; use a fixed list of all values`
        throw new InvalidDefinition({ reason })
      }
      this.#promised.push({
        name,
        kind,
        parameters: args,
        holds: ask(holds, args),
        after: after ? ask(after, args) : -1,
      })
    })
  }

  /** A shortest lasso that breaks a promise; or that what might be one is cut off. */
  *#decide(
    { after, holds, kind }: Promised,
    escapes: Escapes,
    scope: Scope,
  ): Generator<undefined, Lasso | Cut | undefined> {
    const isDone = (state: number) => this.#labels.is(state, holds)
    const mustLast = kind === "eventuallyAlways" || kind === "leadsToAlways"
    // A state that is cut off leaves `leadsToAlways` open only if it follows the trigger, which the labels do not tell.
    const mayEscape = this.#mayEscape(mustLast ? NOTHING : holds, (state) => !isDone(state), scope) ||
      (kind === "leadsToAlways" && scope.isWhole && escapes.cutOff() !== undefined)
    if (mayEscape) return yield* escapes.decide(kind, isDone, (state) => this.#labels.is(state, after))
    return kind === "eventually" || kind === "leadsTo" ? undefined : escapes.cutOff()
  }

  /**
   * Whether a behaviour may stay for ever in states without an answer, as far as their labels tell.
   *
   * @param isVisited - where it can stop.
   */
  #mayEscape(position: number, isVisited: (state: number) => boolean, { isWhole, states }: Scope): boolean {
    const labels = this.#labels
    for (let state = 0; state < states; state++) {
      if (labels.isReturn(state, position)) return true
      // In a partial graph only lassos count, and none stops in a state that is cut off.
      if (!isWhole && this.#isCutOff(state)) continue
      if (isVisited(state) && (!labels.is(state, OWES) || this.#isCutOff(state))) return true
      if (isWhole && labels.is(state, this.#isPartial)) return true
    }
    return false
  }

  /** Whether something follows on a state that is not explored: it is outside of the model's constraint, or at the end of a clock. */
  #isCutOff(state: number): boolean {
    return !this.#labels.is(state, EXPANDED) || this.#labels.is(state, this.#goesOn)
  }
}
