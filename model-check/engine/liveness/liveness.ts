/**
 * Liveness checking: decides whether some fair behaviour never reaches its goal.
 *
 * Such a behaviour eventually stays in states where the goal has not been reached, and there it either stutters or
 * cycles. The labels that the search records usually rule out both. Otherwise, these states are expanded again and
 * searched for fair components.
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
import { type Cut, Escapes, type Explored, lengthOf } from "./escapes.ts"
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

/** What labels say besides the answers: nothing, which is never true; whether the state was expanded; whether a step out of it is owed. */
const [NOTHING, EXPANDED, OWES, FIRST] = [0, 1, 2, 3]

/** What is kept of a state for each refinement, in bytes. */
const ABSTRACT = 8

const withoutRules = (model: Model<any>): Model<any> => {
  const { fairnessRules: _, ...plain } = model
  return plain
}

/** Follows a search, and decides the liveness properties of its model when everything is explored. */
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

  readonly #escapes: Escapes
  /** What refinements carry over of liveness, and per state of the search, the numbers of their abstract states. */
  readonly #abstract: ReadonlyArray<AbstractPromises>
  readonly #abstractStates: ReadonlyArray<Array<number>>

  /**
   * @param order - that in which states are found.
   * @param search - gives the steps out of them again when everything is explored.
   * @throws a ModelError.
   */
  constructor(
    model: Model<any>,
    transitions: Transitions,
    order: "bfs" | "dfs",
    search: Pick<Explored, "expander" | "steps">,
  ) {
    this.#transitions = transitions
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
    const obligations = new Obligations(this.isEmpty ? withoutRules(model) : model, transitions)
    const hiddenBy = obligations.rules?.hiddenBy
    this.#isPartial = this.#askModel(model, hiddenBy && ((state) => hiddenBy(state) !== undefined))
    this.countsStutters = !this.isEmpty && obligations.countsStutters
    const labels = this.#labels = new Labels(transitions.layout.memory, FIRST + this.#questions.length)
    this.#escapes = new Escapes(obligations, transitions, {
      get states() {
        return labels.states
      },
      get steps() {
        return search.steps
      },
      expander: search.expander,
      isExpanded: (state) => labels.is(state, EXPANDED),
      isCutOff: (state) => this.#isCutOff(state),
      isPartial: (state) => labels.is(state, this.#isPartial),
      isSpent: (state) => labels.is(state, this.#isBounded),
      level: (depth) => this.#levels[depth] ?? labels.states,
    })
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

  /** Decides all properties, in turns. A search that explored everything has told what is needed. */
  *judge(): Generator<undefined, ReadonlyArray<Broken>> {
    const broken = new Map<string, Broken>()
    const note = (property: string, parameters: Broken["parameters"], found: Broken["found"] | undefined): void => {
      const known = broken.get(property)?.found
      if (found === undefined || (known !== undefined && lengthOf(known) <= lengthOf(found))) return
      broken.set(property, { property, parameters, found })
    }
    for (const promised of this.#promised) {
      note(promised.name, promised.parameters, yield* this.#decide(promised))
    }
    for (const [refinement, promises] of this.#abstract.entries()) {
      const states = this.#abstractStates[refinement] as ReadonlyArray<number>
      for (const promise of promises.all()) {
        note(promises.property, { promise: promise.words }, yield* this.#decideAbstract(promise, states))
      }
    }
    this.#escapes.free()
    return [...broken.values()]
  }

  /** The same of what an abstract model promises, where this is the abstract state of each state. */
  #decideAbstract(
    promise: AbstractPromise,
    states: ReadonlyArray<number>,
  ): Generator<undefined, Lasso | Cut | undefined> {
    const seen = (is: (state: number) => boolean) => (state: number) => is(states[state] as number)
    if ("holds" in promise) return this.#escapes.decide(promise.kind, seen(promise.holds), seen(promise.after))
    return this.#escapes.unfair(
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
      return this.#ask(truthOf(questions, asked, () => of(questions.recorder.views[0], args)))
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
  *#decide({ after, holds, kind }: Promised): Generator<undefined, Lasso | Cut | undefined> {
    const isDone = (state: number) => this.#labels.is(state, holds)
    const mustLast = kind === "eventuallyAlways" || kind === "leadsToAlways"
    // A state that is cut off leaves `leadsToAlways` open only if it follows the trigger, which the labels do not tell.
    const mayEscape = this.#mayEscape(mustLast ? NOTHING : holds, (state) => !isDone(state)) ||
      (kind === "leadsToAlways" && this.#escapes.cutOff() !== undefined)
    if (mayEscape) return yield* this.#escapes.decide(kind, isDone, (state) => this.#labels.is(state, after))
    return kind === "eventually" || kind === "leadsTo" ? undefined : this.#escapes.cutOff()
  }

  /**
   * Whether a behaviour may stay for ever in states without an answer, as far as their labels tell.
   *
   * @param isVisited - where it can stop.
   */
  #mayEscape(position: number, isVisited: (state: number) => boolean): boolean {
    const labels = this.#labels
    for (let state = 0; state < labels.states; state++) {
      if (labels.isReturn(state, position)) return true
      if (isVisited(state) && (!labels.is(state, OWES) || this.#isCutOff(state))) return true
      if (labels.is(state, this.#isPartial)) return true
    }
    return false
  }

  /** Whether something follows on a state that is not explored: it is outside of the model's constraint, or at the end of a clock. */
  #isCutOff(state: number): boolean {
    return !this.#labels.is(state, EXPANDED) || this.#labels.is(state, this.#goesOn)
  }
}
