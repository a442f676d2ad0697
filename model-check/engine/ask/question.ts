/**
 * Questions: a user's function with its arguments bound, called once per distinct sequence of reads.
 *
 * A question is answered from its decision tree. On a miss, the function runs and the tree learns the new path. A
 * function that reads too much to benefit from its tree is evaluated *directly* from then on.
 *
 * @module
 */
import type { DependentParameters } from "../../../src/model/action.ts"
import { ToldApart, Unowned } from "../../../src/model/counter-scope.ts"
import {
  type Asked,
  FunctionThrew,
  ImpureFunction,
  InputMutated,
  InvalidDefinition,
  LostUpdate,
  MissingVariable,
  NeverEqual,
  NotSymmetric,
  OrderDependent,
  SpreadSequence,
  StatesToldApart,
  UndeclaredRead,
  UnencodableValue,
  UnknownVariable,
  ValueOutsideDomain,
} from "../../../src/model/errors.ts"
import type { Trace } from "../../../src/model/trace.ts"
import { placeOf } from "../../../src/model/user-code.ts"
import { LimitReached } from "../memory.ts"
import { Slice } from "../slice.ts"
import type { InsertionOrders } from "../state/insertion-orders.ts"
import { type Layout, OutsideDomain } from "../state/layout.ts"
import { holdsInstance, isUnchanged } from "../state/snapshot.ts"
import type { SymmetricNames } from "../state/symmetric-names.ts"
import {
  ALL_TREES_BYTES,
  ALL_TREES_SHARE,
  FEW_BYTES,
  FEW_WHOLES,
  LONG_PATH,
  LONG_PATHS,
  MAX_TREE_BYTES,
  TREE_ALLOWANCE,
  WORTHWHILE,
  YOUNG_PATHS,
} from "../thresholds.ts"
import { DecisionTrees, Inconsistent } from "./decision-tree.ts"
import { OrderAudit } from "./order-audit.ts"
import { PartsGiven } from "./parts-given.ts"
import { ComparedWhole, Recorder, Sought } from "./recorder.ts"
import { ReorderedCall } from "./reordered-call.ts"
import { Undeclared } from "./views.ts"

/** The answers that are asked for twice at once, per function. */
const ASKED_TWICE = 8

/** The errors that name everything already. */
const COMPLETE = [UnknownVariable, MissingVariable, LostUpdate, SpreadSequence, OrderDependent, NotSymmetric]

const MUTATION = /read only|only a getter|not extensible|Cannot (add|delete|redefine|assign)/

/** A set has grown, and something that ranges over it is wrong: not the function that was being asked is to blame. */
export class BindingFailed extends Error {
  readonly reason: unknown
  constructor(reason: unknown) {
    super()
    this.reason = reason
  }
}

/** What an answer says about states: what it writes there. Two that write the same may be told apart by their kinds. */
export interface Says {
  readonly layout: Layout
  readonly kind: (answer: number) => number
  readonly writes: (answer: number) => ReadonlyArray<number>
}

/** Actions or properties, by name. */
export type Parameterised = { readonly [name: string]: { readonly parameters: DependentParameters } }

/** Vouches for answers before they are learned. */
export interface Prover {
  readonly names: SymmetricNames
  /** A question may be asked from now on. */
  add(question: Question): void
  /**
   * Checks the instances that may never be asked. Call it once the parameters are bound.
   *
   * @throws a ModelError.
   */
  assertClosed(kind: "action" | "property", definitions: Parameterised): void
  /**
   * Answers a question about the loaded states, and proves the answer. Unless the question is direct, the recorder's log
   * then has everything that was read for both.
   *
   * @throws a ModelError; `PermutedWitness`, where an example is sought.
   */
  answer(question: Question): number
}

/** What is known of the calls of one function, whatever its arguments. */
interface Calls {
  /** How many of them were repeated as a purity check. */
  askedTwice: number
  hasRead: boolean
  /** The parts of the state that it took and did not look into, in the first call that left any. */
  unread: string | undefined
}

/** One user's function with its arguments bound. */
export interface Question {
  readonly asked: Asked
  readonly tree: number
  /** Whether it reads the states before and after a step. */
  readonly steps: boolean
  /** Runs the function on the recorder's views and turns what it returns into a number from 0. */
  readonly answer: () => number
  /** Says in words what an answer means. */
  readonly show: (answer: number) => string
  /** Of questions with one name, which part of something it is for: it stands at the end of that name. */
  readonly part?: string | undefined
  /** The answer that makes a state an example, if one is sought. */
  readonly example?: number | undefined
  /** What it says about states, if that is more than its number. */
  readonly says?: Says | undefined
  /** Whether an answer comes from a call that was cut short, and so does not count as a purity check. */
  readonly isPartial?: ((answer: number) => boolean) | undefined
  /** Whether it only repeats a call that another question makes, and so needs no order audit. */
  readonly isDerived?: boolean | undefined
  /** What it shares with the other questions of its function. */
  readonly calls: Calls
  /** Whether its arguments hold an instance of a class. */
  readonly hasInstances: boolean
  /** Set when the tree was given up. */
  direct: boolean
  /** How many of its answers took the whole state: no other state has any use of them. */
  wholes: number
  /** The unit of work in which it was last asked directly, and the answer: a unit that is taken up again does not ask again. */
  keptIn: number
  kept: number
}

/** What came of calling a function: its answer, and what it has read. */
interface Run {
  readonly answer: number
  readonly log: ReadonlyArray<number>
}

const partsOf = (names: ReadonlyMap<number, string>): string => [...new Set(names.values())].join(" or ")

/** Who asks. */
export interface Asker {
  /** The slice in which it asks. */
  readonly slice?: Slice
  /** Called before each call of a user's function; what it returns, if that is a function, is called behind it. */
  readonly onCall?: ((asked: Asked, caller: Questions) => void) | undefined
  /** Whether the model is the abstract model of a refinement. */
  readonly isAbstract?: boolean
  /** For an abstract model: the insertion orders of the model that refines it, since a mapping carries them over. */
  readonly refinedBy?: InsertionOrders
  /** The path to what it asks about, for errors: see {@link Questions.about}. */
  readonly trace?: (state: number, instance: number) => Trace
}

/** What is asked of a model, and what is known of the answers. */
export class Questions {
  readonly layout: Layout
  readonly recorder: Recorder
  readonly trees: DecisionTrees
  readonly orderAudit: OrderAudit
  /** The slice in which they are asked. */
  readonly slice: Slice
  /** Who vouches for the answers; nobody need, unless given before anything is asked. */
  prover: Prover | undefined
  /** Receives the reads of every call, including direct ones. The soundness of `obsolete-readers.ts` depends on that. */
  onReads: ((asked: Asked, log: ReadonlyArray<number>) => void) | undefined
  /** Calls of the user's functions. */
  userCalls = 0
  /** States that the questions have been asked about; set by the search. */
  states = 0

  readonly #asker: Asker
  /** By the kind and name of the function. */
  readonly #calls = new Map<string, Calls>()
  /** The trees that have learned reads of trials. */
  readonly #extended = new Set<number>()
  #state = -1
  #instance = 0

  constructor(layout: Layout, asker: Asker = {}) {
    this.layout = layout
    this.slice = asker.slice ?? new Slice()
    this.#asker = asker
    this.recorder = new Recorder(layout)
    this.trees = new DecisionTrees(layout, this.recorder)
    this.orderAudit = new OrderAudit(layout.orders)
  }

  /** Whether the current call is a trial of the order audit, which must leave no mark on the report. */
  get isTrial(): boolean {
    return this.layout.orders.reordered !== undefined
  }

  /** Those that are asked on behalf of these, about another model. */
  onBehalf(): Asker {
    return {
      ...this.#asker,
      slice: this.slice,
      trace: () => this.trace(),
      isAbstract: true,
      refinedBy: this.layout.orders,
    }
  }

  /** Whether these are asked about the abstract model of a refinement. */
  get isAbstract(): boolean {
    return this.#asker.isAbstract === true
  }

  /**
   * Says what is asked about from now on: the state of this number, or unless `instance` is -1 the step that this instance makes from
   * there. A `state` of -1 means initial state `instance`.
   */
  about(state: number, instance: number): void {
    this.#state = state
    this.#instance = instance
  }

  /** What is asked about: see {@link about}. */
  get subject(): readonly [state: number, instance: number] {
    return [this.#state, this.#instance]
  }

  /** The path to what is asked about. */
  trace(): Trace {
    // The error of a trial is discarded, and building a trace would load other states.
    return (this.isTrial ? undefined : this.#asker.trace?.(this.#state, this.#instance)) ?? { steps: [] }
  }

  /** The parts of the state that a property took, if it has looked neither into these nor at anything else. */
  blind(property: string): string | undefined {
    const calls = this.#calls.get(`property ${property}`)
    return calls?.hasRead === false ? calls.unread : undefined
  }

  /** Makes a question. `answer` must call the user's function through {@link run}. */
  add(
    definition: Omit<Question, "tree" | "calls" | "hasInstances" | "direct" | "wholes" | "keptIn" | "kept">,
  ): Question {
    const { answer, asked, example, isDerived, isPartial, part, says, show, steps } = definition
    const name = `${asked.kind} ${asked.name}`
    const calls = this.#calls.get(name) ?? { askedTwice: 0, hasRead: false, unread: undefined }
    this.#calls.set(name, calls)
    // One literal gives all questions one hidden class.
    const question: Question = {
      asked,
      tree: this.trees.add(),
      steps,
      answer,
      show,
      part,
      example,
      says,
      isPartial,
      isDerived,
      calls,
      hasInstances: holdsInstance(asked.parameters),
      direct: false,
      wholes: 0,
      keptIn: -1,
      kept: -1,
    }
    this.prover?.add(question)
    return question
  }

  /**
   * The answer about a state. What is asked directly, a unit of work asks about one state only.
   *
   * @throws `Paused` when the function would have to be called, and the slice is over.
   */
  answer(question: Question, words: Int32Array, base: number): number {
    const known = question.direct ? this.#kept(question) : this.trees.walk(question.tree, words, base)
    if (known >= 0) return known
    this.slice.beforeCall()
    this.recorder.load(0, words, base)
    return this.#ask(question)
  }

  /** The answer about a step; the same holds. */
  answerStep(
    question: Question,
    before: Int32Array,
    beforeBase: number,
    after: Int32Array,
    afterBase: number,
  ): number {
    const known = question.direct
      ? this.#kept(question)
      : this.trees.walkStep(question.tree, before, beforeBase, after, afterBase)
    if (known >= 0) return known
    this.slice.beforeCall()
    this.recorder.load(0, before, beforeBase)
    this.recorder.load(1, after, afterBase)
    return this.#ask(question)
  }

  /**
   * The answer about a state that was asked about before, without regard to slices; a function that is called logs its reads. Such a
   * call does not count: whether there is one depends on when somebody asks for what was found.
   */
  recall(question: Question, words: Int32Array, base: number): number {
    const known = question.direct ? -1 : this.trees.walk(question.tree, words, base)
    if (known >= 0) return known
    const { userCalls } = this
    this.recorder.load(0, words, base)
    const answer = this.#run(question)
    this.userCalls = userCalls
    return answer
  }

  /**
   * Asks the function again about a state whose answer is known.
   *
   * @throws {@link ImpureFunction} when it answers differently.
   */
  crossCheck(question: Question, words: Int32Array, base: number): void {
    if (question.direct || question.steps) return
    const known = this.trees.walk(question.tree, words, base)
    if (known < 0) return
    this.recorder.load(0, words, base)
    const answer = this.#run(question)
    if (answer !== known) throw this.#impure(question, known, answer)
  }

  /** Calls a user's function; what it throws becomes a typed error that names it. */
  run<A>(asked: Asked, call: () => A): A {
    if (this.isTrial) return call()
    this.userCalls++
    const over: unknown = this.#asker.onCall?.(asked, this)
    try {
      return call()
    } catch (cause) {
      throw this.error(asked, cause)
    } finally {
      if (typeof over === "function") over()
    }
  }

  /** The typed error for what went wrong while a function was being asked. */
  error(asked: Asked, cause: unknown): unknown {
    if (cause instanceof LimitReached || COMPLETE.some((error) => cause instanceof error)) return cause
    if (cause instanceof BindingFailed) return cause.reason
    if (cause instanceof Unowned) return new InvalidDefinition({ reason: cause.message })
    if (cause instanceof ToldApart) return new StatesToldApart({ asked, reason: cause.message, trace: this.trace() })
    const isSought = cause instanceof Sought
    const reason = isSought ? cause.reason : cause
    const place = placeOf(cause)
    const at = place === undefined ? {} : { at: place }
    if (reason instanceof OutsideDomain) {
      const { slot, value } = reason
      const expected = slot.expected(value)
      return new ValueOutsideDomain({
        asked,
        variable: slot.name,
        value,
        isSought,
        expected,
        ...at,
        trace: this.trace(),
      })
    }
    if (reason instanceof UnencodableValue) {
      const { reason: why, value, variable } = reason
      return new UnencodableValue({
        value,
        ...(why !== undefined && { reason: why }),
        ...(variable !== undefined && { variable }),
        asked,
        isSought,
        ...at,
        trace: this.trace(),
      })
    }
    if (cause instanceof Undeclared) {
      const { known, variable } = cause
      return new UndeclaredRead({ asked, variable, known, ...at, trace: this.trace() })
    }
    if (cause instanceof ComparedWhole) {
      const { kind, variable } = cause
      const members = kind === "set" ? `new Set(s.${variable})` : `[...s.${variable}]`
      const reason =
        `as a whole, but a ${kind} in the state never equals another value; compare its members: ${members}`
      return new NeverEqual({ asked, variable, reason, ...at, trace: this.trace() })
    }
    if (cause instanceof TypeError && MUTATION.test(cause.message)) {
      return new InputMutated({ asked, reason: cause.message, ...at, trace: this.trace() })
    }
    return new FunctionThrew({ asked, cause, ...at, trace: this.trace() })
  }

  /** What this unit of work was answered when it asked directly, or -1. */
  #kept({ kept, keptIn }: Question): number {
    return this.slice.isCurrent(keptIn) ? kept : -1
  }

  #keep(question: Question, answer: number): number {
    question.keptIn = this.slice.unit
    question.kept = answer
    return answer
  }

  #ask(question: Question): number {
    if (question.direct) {
      const answer = this.prover?.answer(question) ?? this.call(question)
      return this.#keep(question, this.layout.orders.isWatching ? this.#audited(question, answer) : answer)
    }
    const { calls } = question
    const checked = calls.askedTwice < ASKED_TWICE ? this.#askTwice(question) : undefined
    if (checked !== undefined && question.isPartial?.(checked) !== true) calls.askedTwice++
    const answer = this.#audited(question, this.prover?.answer(question) ?? checked ?? this.#run(question))
    if (this.recorder.log.length > 0) calls.hasRead = true
    try {
      this.trees.learn(question.tree, answer, question.steps)
    } catch (cause) {
      if (cause instanceof Inconsistent) throw this.#impure(question, answer, answer)
      throw cause
    }
    const { fieldCount, slots } = this.layout
    if (!question.steps && this.recorder.log.length >= 2 * Math.max(fieldCount, slots.length)) question.wholes++
    if (this.#isWorthless(question)) {
      question.direct = true
      this.trees.forget(question.tree)
      this.#keep(question, answer)
    }
    return answer
  }

  /**
   * Submits the call that was just logged to the order audit, and adds the reads of its trials to the log.
   *
   * @returns the answer, or a partial one if a trial was cut short.
   * @throws OrderDependent
   */
  #audited(question: Question, answer: number): number {
    const { layout, recorder } = this
    const { asked, direct, isDerived, isPartial, steps, tree } = question
    let partial: number | undefined
    let further: ReadonlyArray<number> = []
    if (isDerived !== true && isPartial?.(answer) !== true && this.orderAudit.isDue()) {
      const call = new ReorderedCall(layout, recorder, asked, answer, () => {
        const again = this.call(question)
        if (isPartial?.(again) !== true) return again
        partial = again
        return answer
      })
      this.orderAudit.check(call)
      further = call.finish()
    }
    if (direct) return partial ?? answer
    if (further.length > 0) this.#extended.add(tree)
    if (this.#extended.has(tree)) {
      // Trials differ from call to call, so the log must first follow what the tree has learned from earlier ones.
      recorder.replay([...this.trees.path(tree, steps), ...recorder.log.filter((_, at) => at % 2 === 0), ...further])
    }
    return partial ?? answer
  }

  /**
   * Asks a function twice, the second time with one object in place of all parts of the state that it has not looked into.
   *
   * @throws {@link ImpureFunction} when it answers differently, or {@link NeverEqual} if it does so only because of that object.
   */
  #askTwice(question: Question): number {
    const given = this.recorder.given = new PartsGiven()
    const isLike = (one: Run, other: Run) => one.answer === other.answer && one.log.join() === other.log.join()
    try {
      const first = this.#logged(question)
      if (given.unread.size > 0) question.calls.unread ??= partsOf(given.unread)
      let replaced = given.unread
      // The checker looks into a part that is written more often while its value is new. So the first run may have been given parts at other places than all later ones.
      for (let tries = 0; tries < 2; tries++) {
        replaced = given.replaced = given.unread
        const second = this.#runReplaced(question, given)
        if (second !== undefined && isLike(first, second)) return first.answer
        given.replaced = new Map()
        const third = second !== undefined && replaced.size === 0 ? second : this.#logged(question)
        if (!isLike(first, third)) throw this.#impure(question, first.answer, third.answer)
      }
      const reason = "with ===, which is always false for two objects in the state; " +
        "compare their contents, for example with isDeepStrictEqual from node:util"
      throw new NeverEqual({ asked: question.asked, variable: partsOf(replaced), reason, trace: this.trace() })
    } finally {
      this.recorder.given = undefined
    }
  }

  /** A run with other objects in place of some parts; nothing where it does not come to its end because of these. */
  #runReplaced(question: Question, { replaced }: PartsGiven): Run | undefined {
    try {
      return this.#logged(question)
    } catch (cause) {
      if (replaced.size === 0 || cause instanceof LimitReached) throw cause
      return undefined
    }
  }

  /** Whether a tree takes more than it saves; it has just learned what the recorder has logged. */
  #isWorthless({ tree, wholes }: Question): boolean {
    if (wholes > FEW_WHOLES && wholes > WORTHWHILE * this.states) return true
    const bytes = this.trees.bytesOf(tree)
    if (bytes > MAX_TREE_BYTES) return true
    const paths = this.trees.paths(tree)
    if (paths <= WORTHWHILE * this.states) return false
    if (bytes > FEW_BYTES || (paths > LONG_PATHS && this.recorder.log.length > 2 * LONG_PATH)) return true
    if (paths <= YOUNG_PATHS && bytes <= TREE_ALLOWANCE) return false
    const allowed = Math.max(ALL_TREES_BYTES, TREE_ALLOWANCE * this.trees.count)
    const most = Math.min(allowed, ALL_TREES_SHARE * this.layout.memory.limit)
    return this.trees.bytes > most && bytes * this.trees.count > most
  }

  /**
   * Runs a question's function. Where it searched a set and an element of a set turned up in the same run, it is run again,
   * so that its log knows of all elements.
   */
  #run(question: Question): number {
    for (;;) {
      const fields = this.layout.fieldCount
      const answer = this.call(question)
      const { log } = this.recorder
      if (fields === this.layout.fieldCount || !log.some((read, at) => at % 2 === 0 && read < 0)) return answer
    }
  }

  /** The same, with a copy of the log. */
  #logged(question: Question): Run {
    return { answer: this.#run(question), log: [...this.recorder.log] }
  }

  /** Calls the function of a question once, on what the recorder shows. */
  call(question: Question): number {
    // What a direct question reads is of no use, except for checking class instances and insertion orders.
    const isLogged = this.layout.holdsInstances || this.layout.orders.isWatching || this.onReads !== undefined
    this.recorder.begin(!question.direct || isLogged || this.recorder.shown !== undefined)
    const answer = question.answer()
    this.onReads?.(question.asked, this.recorder.log)
    // A function may have caught these, and answered all the same.
    if (this.layout.memory.exceeded) throw new LimitReached()
    if (this.recorder.compared !== undefined) throw this.error(question.asked, this.recorder.compared)
    if (this.layout.holdsInstances || question.hasInstances) this.#verify(question.asked)
    return answer
  }

  /** Looks after the instances of classes that a function was given: nothing hinders it from changing them. */
  #verify(asked: Asked): void {
    const changed = this.recorder.changed()
    const parameter = Object.keys(asked.parameters).find((name) => !isUnchanged(asked.parameters[name]))
    const name = changed ?? (parameter === undefined ? undefined : `its parameter ${parameter}`)
    if (name === undefined) return
    const reason = `a class instance in ${name} was modified`
    throw new InputMutated({ asked, reason, trace: this.trace() })
  }

  #impure(question: Question, first: number, second: number): ImpureFunction {
    return new ImpureFunction({
      asked: question.asked,
      first: question.show(first),
      second: first === second ? "the same after different reads" : question.show(second),
      trace: this.trace(),
    })
  }
}
