/**
 * Evaluates a model's actions and properties on sets of states.
 *
 * A property whose function has many distinct sequences of reads is *postponed*, so that cheaper ones are decided
 * first. A property with too many is abandoned: it is reported as *undecided*, and the search continues without it.
 *
 * @module
 */
import { ImpureFunction, InputMutated, isModelError, NeverEqual, OrderDependent } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { ALLOWED, DISABLED } from "../abi.ts"
import { type EndPredicate, type Predicate, Predicates } from "../check/predicates.ts"
import { Refinement } from "../check/refinement.ts"
import type { MemoizedCall } from "../memo/memoized-call.ts"
import type { Written } from "../step/outcomes.ts"
import type { Transitions } from "../step/transitions.ts"
import { ALLOWANCE_GROWTH, FIRST_ALLOWANCE, PROPERTY_CALLS, PROPERTY_CASES } from "../thresholds.ts"
import { CaseAnalysis, type Check } from "./case-analysis.ts"
import { EMPTY, type Task } from "./diagrams.ts"
import type { State, StateSets } from "./state-sets.ts"

/** A state, or a step. For a step, `instance` is the action instance taken from `state`; otherwise it is -1. */
export interface StateOrStep {
  readonly state: State
  readonly instance: number
}

/** A counterexample or witness. It has no predicate if the property is a refinement. */
export interface Finding extends StateOrStep {
  readonly predicate?: Predicate
}

/** Thrown if the decision tree of an action or the constraint grows too large. Symbolic search cannot continue. */
export class TreeAbandoned extends Error {
  constructor({ callee }: MemoizedCall) {
    super(`the ${callee.kind} ${callee.name} reads too much of the state for symbolic search`)
  }
}

/**
 * Whether calling the model's function again would throw the same error. An error that was found by a spot check, such
 * as an impure function, might not recur.
 */
export const isRepeatable = (error: unknown): boolean =>
  isModelError(error) && "asked" in error &&
  ![ImpureFunction, NeverEqual, InputMutated, OrderDependent].some((kind) => error instanceof kind)

const NEEDS_GRAPH = "symbolic search does not build the state graph"
const READS_TOO_MUCH = "it reads too much of the state for symbolic search"

const STUTTER: Written = []

/** Evaluates a model's actions and properties on sets of states, for one symbolic search. */
export class Examiner {
  readonly predicates: Predicates
  /** The counterexample or witness of each property that has one. Such a property is not evaluated further. */
  readonly findings = new Map<string, Finding>()
  /** The properties that cannot be shown to hold, with the reason. */
  readonly undecided = new Map<string, string>()
  /** The properties that are no longer evaluated. */
  readonly skipped = new Set<string>()
  /** The properties that are too costly for now. They miss all new states and steps until {@link retry} is called. */
  readonly postponed = new Set<string>()
  /** The properties that must not be postponed, however many cases they take to evaluate. */
  readonly urgent = new Set<string>()

  readonly #transitions: Transitions
  readonly #sets: StateSets
  readonly #cases: CaseAnalysis
  readonly #refinements: ReadonlyArray<Refinement>
  /**
   * Caches the check for each memoised function. A check remembers the cases on which it has passed, so reusing it for
   * a later set of states skips those cases.
   */
  readonly #checks = new Map<MemoizedCall, Check>()
  /** Counts the decision tree paths that each property has learned so far. */
  readonly #calls = new Map<string, number>()
  /** Counts the cases that each property has evaluated in the current case analysis. */
  readonly #caseCounts = new Map<string, number>()
  /** Counts the cases that each check has evaluated in the current case analysis. */
  readonly #checkCases = new Map<Check, number>()
  /** A property is postponed if one of its checks evaluates more cases than this. */
  #allowance = FIRST_ALLOWANCE
  readonly #properties: number
  /**
   * The initial state that is being examined, if any. If a model function throws, the error's trace shows this state.
   */
  #initial: State | undefined
  /**
   * The action instance whose step is being examined, or -1. If a model function throws, the error's trace ends with
   * this step.
   */
  #instance = -1

  /** @throws a ModelError. */
  constructor(model: AnyModel, transitions: Transitions, sets: StateSets) {
    this.#transitions = transitions
    this.#sets = sets
    this.#cases = new CaseAnalysis(transitions, sets)
    this.predicates = new Predicates(transitions, model)
    const properties = Object.entries(model.properties)
    this.#properties = properties.length
    this.#refinements = properties.flatMap(([name, property]) =>
      property.about === "behaviours" ? [new Refinement(transitions, name, property, 0)] : []
    )
    for (const [name, property] of properties) {
      if (property.about === "cycles" || property.about === "graph") {
        this.undecided.set(name, NEEDS_GRAPH)
        this.skipped.add(name)
      }
      if (property.about === "behaviours" && property.liveness === true) {
        this.undecided.set(name, `${NEEDS_GRAPH}, so it checks only the safety part of the refinement`)
      }
    }
    sets.diagrams.protect(() => this.#checks.values().map(({ passed = EMPTY }) => passed))
  }

  /** How often user functions have been called, including those of the abstract models of refinements. */
  get userCalls(): number {
    return this.#refinements.reduce((sum, { userCalls }) => sum + userCalls, this.#transitions.calls.userCalls)
  }

  /** The state or step that is being examined, for the trace of an error; `undefined` if none is. */
  get place(): StateOrStep | undefined {
    if (this.#initial !== undefined) return { state: this.#initial, instance: -1 }
    return this.#cases.isRunning ? { state: this.#cases.state(), instance: this.#instance } : undefined
  }

  /** Drops the cached sets of states. Call it before changing the variable order, which invalidates them. */
  forgetSets(): void {
    this.#checks.clear()
  }

  /**
   * Resumes the evaluation of the postponed properties, and allows them more cases. Returns whether there were any. If
   * so, the caller must examine all states again.
   */
  retry(growth = ALLOWANCE_GROWTH): boolean {
    if (this.postponed.size === 0) return false
    this.postponed.clear()
    this.#allowance *= growth
    return true
  }

  /** Checks an initial state against the constraint and the refinements. */
  initial(state: State, index: number): void {
    this.#initial = state
    this.predicates.validateInitial(this.#sets.settled(state), index)
    for (const refinement of this.#refinements) {
      if (!this.isOpen(refinement.property) || refinement.initial(this.#sets.settled(state))) continue
      this.findings.set(refinement.property, { state, instance: -1 })
    }
    this.#initial = undefined
  }

  /** Extends the constraint's decision tree until it has a result for every state of a set. */
  *constraint(set: number, constraint: MemoizedCall): Task {
    yield* this.#run(set, [this.#complete(constraint)])
  }

  /** Completes the trees of all actions, so that they have a result for every state of a set. */
  *actions(set: number): Task {
    const { instances } = this.#transitions
    // Evaluating an action can discover a set element, which adds instances. So repeat until none are added.
    for (let done = 0; done < instances.length;) {
      const added = instances.slice(done)
      done = instances.length
      yield* this.#run(set, added.map(({ call }) => this.#complete(call)))
    }
  }

  /** Evaluates the state predicates on a set. */
  *states(set: number): Task {
    const { states } = this.predicates
    for (let done = 0; done < states.length;) {
      const added = states.slice(done)
      done = states.length
      yield* this.#run(set, added.map((predicate) => this.#stateCheck(predicate)))
    }
  }

  /** The deadlock properties that are still evaluated. */
  get ends(): ReadonlyArray<EndPredicate> {
    return this.predicates.ends.filter(({ property }) => this.isOpen(property))
  }

  /** Evaluates a deadlock property on `stuck`, the set of states that cannot make progress. */
  *end(stuck: number, predicate: EndPredicate): Task {
    yield* this.#run(stuck, [this.#stateCheck(predicate)])
  }

  /**
   * Evaluates the step predicates and refinements on all steps from a set. The actions' decision trees must already
   * have a result for every state of the set: see {@link actions}.
   */
  *steps(set: number): Task {
    const { trees } = this.#transitions.calls
    // Take a snapshot of the instances. Any instance or predicate that is added later belongs to a newly discovered set
    // element. No state of `set` contains that element, so the addition can be ignored.
    const instances = [...this.#transitions.instances.entries()].filter(([, { writes }]) => writes.size > 0)
    const writing = (reads: (field: number) => boolean): ReadonlyArray<number> =>
      instances.filter(([, { writes }]) => writes.values().some(reads)).map(([instance]) => instance)

    // Evaluate each predicate on a real step, before the hypothetical stuttering steps below. A property counts as
    // non-vacuous once its function has run, so that first run must be on a real step.
    const { steps, tested } = this.predicates
    for (const predicate of [...steps]) {
      const isOver = (): boolean => tested.has(predicate.property) || !this.isOpen(predicate.property)
      if (!isOver()) {
        yield* this.#run(set, instances.map(([instance]) => ({ ...this.#stepCheck(predicate, instance), isOver })))
      }
    }

    // Find the predicates that accept stuttering in every state of the set. For those, examine only the steps that
    // write a field that the predicate reads. Any other step looks like stuttering to the predicate.
    const predicates = steps.filter(({ property }) => tested.has(property) && this.isOpen(property))
    const rejectStutter = new Set<Predicate>()
    yield* this.#run(set, predicates.map((predicate) => this.#stutterCheck(predicate, rejectStutter)))
    yield* this.#run(
      set,
      predicates.flatMap((predicate) => {
        const reads = trees.reads(predicate.call.tree)
        const isVisible = (field: number): boolean => rejectStutter.has(predicate) || reads.has(2 * field + 1)
        return writing(isVisible).map((instance) => this.#stepCheck(predicate, instance))
      }),
    )

    for (const refinement of this.#refinements) {
      const { mappings, property } = refinement
      // Learn all fields that the refinement mapping reads on this set. A step that writes none of them leaves the
      // abstract state unchanged, so it need not be examined.
      yield* this.#run(set, mappings.map((call) => this.#complete(call, property)))
      // If a decision tree of the mapping was abandoned, its read set is lost. It is then unknown which steps can
      // change the abstract state, so give up on the property.
      if (mappings.some(({ direct }) => direct)) this.#abandon(property)
      const isVisible = (field: number): boolean => mappings.some(({ tree }) => trees.reads(tree).has(2 * field))
      yield* this.#run(set, writing(isVisible).map((instance) => this.#refinementCheck(refinement, instance)))
    }
  }

  /** Confirms a refinement violation: evaluates the initial state or step again, and returns true if it is rejected. */
  refutes(property: string, words: Int32Array, outcome: number | undefined): boolean {
    const refinement = this.#refinements.find((one) => one.property === property)!
    for (const call of refinement.mappings) this.#transitions.calls.crossCheck(call, words, 0)
    return !(outcome === undefined ? refinement.initial(words) : refinement.allows(outcome, words, 0))
  }

  *#run(set: number, checks: ReadonlyArray<Check>): Task {
    this.#caseCounts.clear()
    this.#checkCases.clear()
    yield* this.#cases.run(set, checks)
  }

  /** Whether a property is being evaluated. */
  isOpen(property: string): boolean {
    return !this.findings.has(property) && !this.skipped.has(property) && !this.postponed.has(property)
  }

  #abandon(property: string): void {
    this.skipped.add(property)
    this.undecided.set(property, READS_TOO_MUCH)
  }

  /** Adds 1 to a property's count in `spent`. If the count exceeds `budget`, the property is abandoned as undecided. */
  #charge(property: string, spent: Map<string, number>, budget: number): void {
    const total = (spent.get(property) ?? 0) + 1
    spent.set(property, total)
    if (total > budget) this.#abandon(property)
  }

  /**
   * Counts one evaluated case, and postpones the property if this check has had too many. The limit is per check, and
   * each binding of a property's parameters has its own checks. Having many cheap bindings thus postpones nothing.
   */
  #countCase(check: Check, property: string): void {
    this.#charge(property, this.#caseCounts, PROPERTY_CASES)
    const cases = (this.#checkCases.get(check) ?? 0) + 1
    this.#checkCases.set(check, cases)
    if (cases <= this.#allowance || this.urgent.has(property) || !this.isOpen(property)) return
    const isLast = this.skipped.size === this.#properties - 1
    if (!isLast) this.postponed.add(property)
  }

  /**
   * Wraps `run` as a check for the case analysis. The check starts with the fields that the decision trees of `calls`
   * read. If `property` is given, each case counts against its budget.
   */
  #check(calls: ReadonlyArray<MemoizedCall>, property: string | undefined, run: () => void, instance = -1): Check {
    const { trees } = this.#transitions.calls
    const fields = new Set<number>()
    const check: Check = {
      fields,
      refresh: () => {
        for (const { tree } of calls) for (const read of trees.reads(tree)) fields.add(read >> 1)
      },
      run: () => {
        this.#instance = instance
        run()
        if (property !== undefined) this.#countCase(check, property)
      },
      isOver: () => property !== undefined && !this.isOpen(property),
    }
    return check
  }

  #persistent(call: MemoizedCall, property: string | undefined, run: () => void): Check {
    let check = this.#checks.get(call)
    if (check === undefined) {
      this.#checks.set(call, check = { ...this.#check([call], property, run), passed: EMPTY })
    }
    return check
  }

  /**
   * The result of a memoised state function in the current case. If the function's decision tree has been abandoned,
   * its property becomes undecided, and the result is -1.
   *
   * @throws {@link TreeAbandoned} if the tree has been abandoned and no property is given, as for an action.
   */
  #evaluate(call: MemoizedCall, property?: string): number {
    for (;;) {
      if (call.direct) {
        if (property === undefined) throw new TreeAbandoned(call)
        this.#abandon(property)
        return -1
      }
      const known = this.#cases.lookUp(this.#transitions.calls.trees, call.tree)
      if (known >= 0) return known
      this.#cases.learn(call)
      if (property !== undefined) this.#charge(property, this.#calls, PROPERTY_CALLS)
    }
  }

  #complete(call: MemoizedCall, property?: string): Check {
    return this.#persistent(call, property, () => void this.#evaluate(call, property))
  }

  #stateCheck(predicate: Predicate): Check {
    const { decidingResult, property, call } = predicate
    return this.#persistent(call, property, () => {
      if (this.#evaluate(call, property) !== decidingResult) return
      this.findings.set(property, { state: this.#cases.state(), instance: -1, predicate })
    })
  }

  /**
   * Evaluates a step predicate in the current case. Returns -1 if the property was abandoned. It also returns -1 if the
   * decision tree has no result and `mayLearn` forbids calling the predicate.
   */
  #evaluateStep({ property, call }: Predicate, writes: Written, mayLearn: () => boolean): number {
    for (;;) {
      if (call.direct) {
        this.#abandon(property)
        return -1
      }
      const known = this.#cases.lookUp(this.#transitions.calls.trees, call.tree, writes)
      if (known >= 0 || !mayLearn()) return known
      this.#cases.learn(call, writes)
      this.#charge(property, this.#calls, PROPERTY_CALLS)
    }
  }

  /**
   * Creates a check that tries a predicate on a stuttering step from each state. The check adds the predicate to
   * `rejecting` unless it accepts all these steps. A rejected step is not a violation, because it is hypothetical.
   */
  #stutterCheck(predicate: Predicate, rejecting: Set<Predicate>): Check {
    const { decidingResult, property, call } = predicate
    const check = this.#check([call], property, () => {
      try {
        const result = this.#evaluateStep(predicate, STUTTER, () => !this.#satisfiesPremise(predicate))
        if (result < 0 || result === decidingResult) rejecting.add(predicate)
      } catch (error) {
        if (!isRepeatable(error)) throw error
        rejecting.add(predicate)
      }
    })
    return { ...check, isOver: () => check.isOver() || rejecting.has(predicate) }
  }

  /**
   * Whether a stuttering step would be the first step to satisfy the premise of an implication. The caller must then
   * skip this hypothetical step, because it would make a vacuous property look exercised.
   */
  #satisfiesPremise({ property, call }: Predicate): boolean {
    const { premises } = this.predicates
    if (premises.get(property) !== false) return false
    const { recorder } = this.#transitions.calls
    try {
      this.#cases.call(STUTTER, (before, next) => {
        recorder.load(0, before, 0)
        recorder.load(1, next, 0)
        recorder.begin()
        call.compute()
      })
      return premises.get(property) === true
    } finally {
      premises.set(property, false)
    }
  }

  #stepCheck(predicate: Predicate, instance: number): Check {
    const { instances, outcomes } = this.#transitions
    const { call } = instances[instance]
    return this.#check([call, predicate.call], predicate.property, () => {
      const outcome = this.#evaluate(call)
      if (outcome === DISABLED) return
      const changes = (): boolean => this.#cases.changes(outcomes[outcome])
      if (this.#evaluateStep(predicate, outcomes[outcome], changes) !== predicate.decidingResult || !changes()) return
      this.findings.set(predicate.property, { state: this.#cases.state(), instance, predicate })
    }, instance)
  }

  #refinementCheck(refinement: Refinement, instance: number): Check {
    const { instances, outcomes } = this.#transitions
    const { call } = instances[instance]
    const { mappings, property, stepTrees } = refinement
    const visited = new Set<number>()
    const check = this.#check([call], property, () => {
      const outcome = this.#evaluate(call)
      if (outcome === DISABLED) return
      while (this.isOpen(property)) {
        if (mappings.some(({ direct }) => direct)) return this.#abandon(property)
        const tree = refinement.stepTree(outcome)
        if (tree === undefined) return
        visited.add(tree)
        if (this.#cases.lookUp(stepTrees, tree) === ALLOWED) return
        // The refinement mapping may read any field, so it needs a full state, not only the projected fields.
        const state = this.#cases.state()
        this.#sets.admitStep(outcomes[outcome])
        if (!refinement.allows(outcome, this.#sets.settled(state), 0)) this.findings.set(property, { state, instance })
        else this.#charge(property, this.#calls, PROPERTY_CALLS)
      }
    }, instance)
    const refresh = (): void => {
      check.refresh()
      for (const tree of visited) for (const read of stepTrees.reads(tree)) check.fields.add(read >> 1)
    }
    return { ...check, refresh }
  }
}
