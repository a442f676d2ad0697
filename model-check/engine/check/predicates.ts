/**
 * Predicates: the properties of a single state (invariants) or a single step.
 *
 * A step cannot change the value of a predicate that reads none of the fields it writes, so only the other predicates
 * are evaluated in a new state.
 *
 * @module
 */
import { type Asked, InitialStateOutside, InvalidDefinition, NotBoolean } from "../../../src/model/errors.ts"
import type { Model, Property } from "../../../src/model/model.ts"
import {
  type DeadlockFree,
  PREMISE,
  type Sought,
  type StateProperty,
  type StepProperty,
} from "../../../src/model/property.ts"
import { abandonIfPromise } from "../../../src/model/user-code.ts"
import { CHANGE, STUTTER, TRUE } from "../abi.ts"
import type { Question, Questions } from "../ask/question.ts"
import { type Address, type Heap, type KnownByOutcome, NONE } from "../heap.ts"
import { bind } from "../step/bindings.ts"
import { denseBits, LookUpTable } from "../step/look-up-table.ts"
import { ByOutcome, type Written } from "../step/outcomes.ts"
import { faulty } from "../step/step-kind.ts"
import type { Transitions } from "../step/transitions.ts"
import { GROUP_BITS, GROUPING_COST, MANY_PREDICATES, MAX_FIELD_SETS } from "../thresholds.ts"

/** What one group takes besides its table, in bytes. */
const GROUP = 500
/** In place of a tree: the constraint, an end predicate or the set of predicates has changed. */
const OTHER = -1
const show = (answer: number): string => (answer === TRUE ? "true" : "false")

/** What a question of truth is about, where that is not a state as it is. */
interface Truth {
  /** Whether it is about steps. */
  readonly steps?: boolean
  /** The fields of elements without which the answer is `vacuous`. */
  readonly members?: ReadonlyArray<number>
  readonly vacuous?: number
  /** Whether a state is sought of which it is true. */
  readonly isSought?: boolean
}

/** A question to which the answer is true or false, as 1 or 0. */
export const truthOf = (
  questions: Questions,
  asked: Asked,
  holds: () => unknown,
  { isSought = false, members = [], steps = false, vacuous = TRUE }: Truth = {},
): Question => {
  const answer = (): number => {
    for (const field of members) if (questions.recorder.read(0, field) === 0) return vacuous
    const truth = questions.run(asked, holds)
    // A promise or a generator would count as true whatever it comes to.
    if (typeof truth === "boolean") return truth ? TRUE : 0
    abandonIfPromise(truth)
    throw new NotBoolean({ asked, value: truth, trace: questions.trace() })
  }
  return questions.add({ asked, steps, answer, show, example: isSought ? TRUE : undefined })
}

/** A property's predicate with its arguments bound. */
export interface Predicate {
  /** The name of the property. */
  readonly property: string
  readonly kind: string
  readonly sought: Sought
  readonly parameters: { readonly [name: string]: unknown }
  readonly question: Question
  /** The answer that decides the property: false for a counterexample, true for an example. */
  readonly decisive: number
}

/** A predicate that is asked about states that may be the last. */
export interface EndPredicate extends Predicate {
  /** The kinds of steps by which a behaviour goes on: it is asked only where there are none. */
  readonly waysOut: number
}

/** The kinds of steps by which a behaviour goes on, as a property has it. */
const waysOut = ({ faults, stutters }: DeadlockFree): number => {
  const kinds = stutters === "allowed" ? CHANGE | STUTTER : CHANGE
  return faults === "allowed" ? kinds | faulty(kinds) : kinds
}

/** State predicates that are asked together. */
export interface PredicateGroup {
  readonly predicates: ReadonlyArray<Predicate>
  /** Where the cell is 1, none of them is decisive; absent if they depend on too much. */
  readonly hold: LookUpTable<Uint8Array<ArrayBuffer>> | undefined
}

/** The predicates of one model. */
export class Predicates implements KnownByOutcome {
  /** Asked about states. */
  states: ReadonlyArray<Predicate> = []
  /** Asked about steps. */
  steps: ReadonlyArray<Predicate> = []
  /** Asked about states in which nothing can change any more. */
  ends: ReadonlyArray<EndPredicate> = []
  /** The constraint of the model, if it has one. */
  readonly constraint: Question | undefined

  /** The properties whose functions have run. */
  readonly tested = new Set<string>()
  /** Those of them that are an implication, and whether its left side was true at some time. */
  readonly premises = new Map<string, boolean>()

  readonly #model: string
  readonly #questions: Questions
  readonly #outcomes: ReadonlyArray<Written>
  #indexed = 0
  readonly #decided = new Set<string>()
  /** The open state predicates, by their trees. */
  readonly #byTree = new Map<number, Predicate>()
  /** The trees of those that have changed shape since they were indexed; {@link OTHER} for any other change. */
  readonly #changed = new Set([OTHER])
  /** Per field: the trees that read it. Decided predicates may still be among them. */
  readonly #dependents: Array<Set<number>> = []
  readonly #everywhere = new Set<number>()
  readonly #affected = new ByOutcome<ReadonlyArray<PredicateGroup>>()
  #all: ReadonlyArray<PredicateGroup> | undefined
  #groups = new Map<string, ReadonlyArray<PredicateGroup>>()
  /** All state predicates without tables, until {@link #groupAt} states have been expanded without a change. */
  #ungrouped: ReadonlyArray<PredicateGroup> | undefined
  #groupAt = Infinity
  #isStable = false
  /** The same groups, by the written fields on which a predicate depends. */
  readonly #groupsByFields = new Map<string, ReadonlyArray<PredicateGroup>>()
  /** The bytes that these take. */
  #bytes = 0

  constructor({ outcomes, questions }: Pick<Transitions, "outcomes" | "questions">, model: Model<any>) {
    this.#outcomes = outcomes
    this.#model = model.name
    this.#questions = questions
    const { constraint } = model
    if (constraint !== undefined) {
      const asked: Asked = { kind: "constraint", name: model.name, parameters: {} }
      this.constraint = truthOf(questions, asked, () => constraint(questions.recorder.view(0)))
    }
    for (const [name, property] of Object.entries(model.properties)) {
      switch (property.about) {
        case "states":
        case "steps":
          this.#add(name, property)
          break
        case "ends": {
          const { kind, mayEnd, sought } = property
          const asked: Asked = { kind: "property", name, parameters: {} }
          const question = truthOf(questions, asked, () => {
            const state = questions.recorder.view(0)
            if (model.goesOn?.(state) === true) return true
            this.tested.add(name)
            return mayEnd(state)
          })
          const end = {
            property: name,
            kind,
            sought,
            parameters: {},
            question,
            decisive: 0,
            waysOut: waysOut(property),
          }
          this.ends = [end, ...this.ends]
          break
        }
        // These are not judged by predicates.
        case "behaviours":
        case "graph":
        case "cycles":
          break
        default:
          // Whatever is not judged would be said to hold. A model of another version of Touchstone can have such a property.
          throw new InvalidDefinition({
            reason:
              `this version of Touchstone cannot check the property ${name} of the model ${model.name}; build and check the model with the same version of Touchstone`,
          })
      }
    }
    const others = new Set([this.constraint?.tree, ...this.ends.map(({ question }) => question.tree)])
    questions.trees.onReshape((tree) => {
      if (this.#byTree.has(tree)) this.#changed.add(tree)
      else if (others.has(tree)) this.#changed.add(OTHER)
    })
  }

  /**
   * Whether a state is within the constraint, so that steps out of it are taken.
   *
   * @throws `Paused`.
   */
  isWithin(words: Int32Array, base: number): boolean {
    return this.constraint === undefined || this.#questions.answer(this.constraint, words, base) === TRUE
  }

  /** @throws InitialStateOutside when an initial state is not within the constraint. */
  refuseOutside(words: Int32Array, index: number): void {
    if (this.isWithin(words, 0)) return
    throw new InitialStateOutside({ model: this.#model, number: index + 1, trace: this.#questions.trace() })
  }

  /** The reason why a property is vacuous, if it was never exercised. */
  vacuity(name: string, property: Property): string | undefined {
    if (property.about === "behaviours" || property.about === "graph") return undefined
    if (this.tested.has(name)) {
      const blind = this.#questions.blind(name)
      return this.premises.get(name) === false
        ? "its premise was never true"
        : blind === undefined
        ? undefined
        : `it accesses ${blind} but never reads its contents; === is always false for two objects in the state`
    }
    if (property.about === "ends") return "no behaviour terminates"
    if (property.about === "states") return "its parameters never had a value"
    return Object.keys(property.parameters).length === 0
      ? "no step changes the state"
      : "its parameters had no value in any step"
  }

  /** Stops asking for a property: it is decided. */
  decided(property: string): void {
    if (this.#decided.has(property)) return
    this.#decided.add(property)
    for (const { property: name, question } of this.states) if (name === property) this.#byTree.delete(question.tree)
    const isOpen = (predicate: Predicate): boolean => predicate.property !== property
    this.states = this.states.filter(isOpen)
    this.steps = this.steps.filter(isOpen)
    this.ends = this.ends.filter(isOpen)
    this.#changed.add(OTHER)
  }

  /** Whether what {@link affected} has said holds no longer. */
  get stale(): boolean {
    return this.#changed.size > 0 || this.#questions.states >= this.#groupAt
  }

  /** The state predicates whose answer may differ after an outcome. */
  affected(outcome: number): ReadonlyArray<PredicateGroup> {
    if (this.stale) this.#index()
    return this.#affected.get(outcome) ?? this.#find(outcome, this.#outcomes[outcome] as Written)
  }

  /** Grows whenever the predicates are others, or are grouped anew. */
  get version(): number {
    if (this.stale) this.#index()
    return this.#indexed
  }

  /** The groups that an outcome affects, as the kernel sees them. */
  imageOf(heap: Heap, outcome: number): Address {
    const { trees } = this.#questions
    const imageOf = ({ hold, predicates }: PredicateGroup) =>
      heap.struct("PredicateGroup", {
        predicates: heap.list(predicates.flatMap(({ decisive, question }) => [trees.root(question.tree), decisive])),
        ...hold?.addresses(heap) ?? { runs: NONE, cells: NONE },
      })
    const groups = this.affected(outcome)
    return heap.once(groups, () => heap.list(groups.map(imageOf)))
  }

  /** What is asked about a state when it is expanded, as the kernel sees it. */
  endsImage(heap: Heap): Address {
    const { trees } = this.#questions
    return heap.struct("Ends", {
      constraint: heap.list(this.constraint === undefined ? [] : [trees.root(this.constraint.tree)]),
      ends: heap.list(this.ends.flatMap(({ question, waysOut }) => [waysOut, trees.root(question.tree)])),
    })
  }

  /** All state predicates. */
  get all(): ReadonlyArray<PredicateGroup> {
    if (this.stale) this.#index()
    return this.#all ??= this.#group(this.#byTree.keys())
  }

  #find(outcome: number, writes: Written): ReadonlyArray<PredicateGroup> {
    // There may be an outcome for each state, but few sets of fields that they write.
    let written = ""
    for (let at = 0; at < writes.length; at += 2) if (this.#dependents[writes[at]!]) written += `${writes[at]},`
    const known = this.#groupsByFields.get(written)
    if (known !== undefined) return this.#affected.set(outcome, known)
    let most = this.#everywhere.size
    for (let at = 0; at < writes.length; at += 2) most += this.#dependents[writes[at] as number]?.size ?? 0
    if (!this.#isStable && most >= Math.max(MANY_PREDICATES, this.states.length / 4)) {
      this.#groupAt = Math.min(this.#groupAt, this.#questions.states + GROUPING_COST)
      return this.#affected.set(outcome, this.#ungrouped ??= [{ predicates: [...this.states], hold: undefined }])
    }
    const found = new Set(this.#everywhere)
    for (let at = 0; at < writes.length; at += 2) {
      for (const predicate of this.#dependents[writes[at] as number] ?? []) found.add(predicate)
    }
    const name = [...found].toSorted((one, other) => one - other).join()
    const groups = this.#groups.get(name) ?? this.#group(found)
    this.#groups.set(name, groups)
    if (this.#groupsByFields.size < MAX_FIELD_SETS) this.#groupsByFields.set(written, groups)
    return this.#affected.set(outcome, groups)
  }

  /** Groups predicates that depend on few bits between them. */
  #group(found: Iterable<number>): ReadonlyArray<PredicateGroup> {
    const { layout, trees } = this.#questions
    const groups: Array<{ readonly fields: Set<number>; readonly predicates: Array<Predicate> }> = []
    const alone: Array<Predicate> = []
    for (const number of found) {
      const predicate = this.#byTree.get(number)
      if (predicate === undefined) continue
      const { direct, tree } = predicate.question
      const fields = new Set([...trees.reads(tree)].map((read) => read >> 1))
      if (direct || trees.paths(tree) === 0 || denseBits(layout, fields) > GROUP_BITS) {
        alone.push(predicate)
        continue
      }
      const fitting = groups.find((group) => denseBits(layout, group.fields.union(fields)) <= GROUP_BITS)
      if (fitting === undefined) groups.push({ fields, predicates: [predicate] })
      else {
        fitting.predicates.push(predicate)
        for (const field of fields) fitting.fields.add(field)
      }
    }
    const grouped = groups.map(({ fields, predicates }): PredicateGroup => {
      const make = (size: number) => {
        layout.memory.take(GROUP + size)
        this.#bytes += GROUP + size
        return new Uint8Array(size)
      }
      return { predicates, hold: new LookUpTable(layout, fields, make) }
    })
    if (alone.length === 0) return grouped
    return [...grouped, { predicates: alone, hold: undefined }]
  }

  #index(): void {
    const { layout, trees } = this.#questions
    this.#indexed++
    layout.memory.give(this.#bytes)
    this.#bytes = 0
    this.#affected.clear()
    this.#all = this.#ungrouped = undefined
    this.#isStable = this.#changed.size === 0
    this.#groupAt = Infinity
    this.#groups = new Map()
    this.#groupsByFields.clear()
    for (const tree of this.#changed) {
      const question = this.#byTree.get(tree)?.question
      if (question === undefined) continue
      this.#everywhere.delete(tree)
      if (question.direct || trees.paths(tree) === 0) this.#everywhere.add(tree)
      for (const read of trees.reads(tree)) (this.#dependents[read >> 1] ??= new Set()).add(tree)
    }
    this.#changed.clear()
  }

  /** Has a state predicate indexed now, and again whenever its tree changes shape. */
  #watch(predicate: Predicate): void {
    this.#byTree.set(predicate.question.tree, predicate)
    this.#changed.add(predicate.question.tree)
  }

  #add(name: string, property: StateProperty | StepProperty): void {
    const { recorder } = this.#questions
    const { about, kind, sought } = property
    const decisive = sought === "example" ? TRUE : 0
    const claim = property.holds as ((...given: ReadonlyArray<unknown>) => boolean) & {
      readonly [PREMISE]?: (...given: ReadonlyArray<unknown>) => unknown
    }
    const premise = claim[PREMISE]
    if (premise !== undefined) this.premises.set(name, false)
    let isTested = false
    bind(this.#questions.layout, `property ${name}`, property.parameters, (parameters, members) => {
      if (this.#decided.has(name)) return
      const asked: Asked = { kind: "property", name, parameters }
      const apply = <A>(predicate: (...given: ReadonlyArray<unknown>) => A, state: object, second: object): A =>
        about === "steps" ? predicate(state, second, recorder.argumentsOf(parameters)) : predicate(state, second)
      const holds = (): boolean => {
        const state = recorder.view(0)
        const second = about === "steps" ? recorder.view(1) : recorder.argumentsOf(parameters)
        if (!isTested) this.tested.add(name)
        isTested = true
        // It is asked first by the property itself too, so this reads nothing more.
        if (premise !== undefined && this.premises.get(name) === false && apply(premise, state, second) === true) {
          this.premises.set(name, true)
        }
        return apply(claim, state, second)
      }
      // Without its element, nothing is claimed.
      const question = truthOf(this.#questions, asked, holds, {
        steps: about === "steps",
        members,
        vacuous: TRUE - decisive,
        isSought: about === "states" && sought === "example",
      })
      const predicate = { property: name, kind, sought, parameters, question, decisive }
      ;(this[about] as Array<Predicate>).push(predicate)
      if (about === "states") this.#watch(predicate)
    })
    this.#questions.prover?.assertClosed("property", { [name]: property })
  }
}
