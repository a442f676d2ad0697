/**
 * Evaluates a model's properties on the states and steps that a search finds.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { Sought } from "../../../src/model/properties/property.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { DEPTH, HEADER, HI, LO, NUMBER } from "../abi.ts"
import type { CallCache } from "../memo/call-cache.ts"
import type { MemoizedCall } from "../memo/memoized-call.ts"
import { PermutedWitness } from "../reduce/permuted-witness.ts"
import type { FairnessWitness } from "../report.ts"
import type { Frontier } from "../state/frontier.ts"
import type { Labeller } from "../step/observer.ts"
import type { Successors } from "../step/successors.ts"
import type { Transitions } from "../step/transitions.ts"
import { LOOK_BACK } from "../thresholds.ts"
import { type Predicate, Predicates } from "./predicates.ts"
import { Refinement } from "./refinement.ts"
import { StepTable } from "./step-table.ts"

/** The search options that affect property checking. */
export interface CheckOptions {
  readonly search?: "bfs" | "dfs"
  readonly keepGoing?: boolean
  readonly seed?: number
  /**
   * Whether to keep evaluating a property after it is decided. Set it if the search resets its verdicts with
   * {@link Checks.forget}.
   */
  readonly repeats?: boolean
}

/**
 * An infinite behaviour. It follows the search's path to `state`, then takes the action instances in `stem`, and then
 * repeats the action instances in `cycle` for ever.
 */
export interface Lasso {
  readonly state: number
  readonly stem: ReadonlyArray<number>
  /** The action instances that repeat for ever. Empty if the behaviour terminates. */
  readonly cycle: ReadonlyArray<number>
  /** The number of steps from an initial state to the end of the first cycle. Termination counts as one step. */
  readonly length: number
  /** How the behaviour satisfies each fairness assumption. Step indices count from the start of the cycle. */
  readonly fairness: ReadonlyArray<FairnessWitness>
}

/** The counterexample or example that decides a property. */
export interface Found {
  readonly parameters: { readonly [name: string]: unknown }
  /**
   * Set if the witness is a symmetric variant of `state`. Applying this permutation of names to `state` gives the
   * witness.
   */
  readonly renaming?: ReadonlyArray<number>
  readonly state: number
  /** The action instance of the violating step out of `state`, or -1 if no single step violates the property. */
  readonly instance: number
  /** For a liveness violation: the infinite continuation from `state`. */
  readonly lasso?: Lasso
}

/** A fast path for checking a batch of steps. It skips the steps that are already known to satisfy the properties. */
export interface StepScanner {
  /**
   * Returns the index of the first step at or after `from` that still needs checking against the step predicates.
   * Returns `undefined` if the fast path is unavailable.
   */
  firstUnknownStep(table: StepTable, from: number): number | undefined
  /** Returns the index of the next step that needs a refinement check, or `undefined` without the fast path. */
  firstUnknownRefined(refinement: Refinement, from: number): number | undefined
}

/** The arguments and permutation for which a predicate decides its property. */
type WitnessBinding = Pick<Found, "parameters" | "renaming">

/** The checks of one search. */
export class Checks {
  /** The witness of each decided property. */
  readonly found = new Map<string, Found>()
  /** States at this depth need not be expanded, because they cannot yield a shorter counterexample. */
  stopDepth = Infinity
  /**
   * If set, a property is still checked after it is violated, and all states that violate it are collected here. A
   * violating step is listed under its source state.
   */
  violators: Map<string, Array<number>> | undefined
  readonly predicates: Predicates

  readonly #options: CheckOptions
  readonly #calls: CallCache
  readonly #frontier: Frontier
  readonly #successors: Successors
  readonly #stepTable: StepTable
  /**
   * The calls that are evaluated on states but decide no property directly. These are the model's constraint, and the
   * state predicates of graph and liveness properties.
   */
  readonly #auxiliaryCalls: ReadonlyArray<MemoizedCall>
  /** The checkers of graph and liveness properties, which label each state. */
  readonly #labellers: ReadonlyArray<Labeller>
  readonly #refinements: ReadonlyArray<Refinement>
  /**
   * Whether all steps of the current batch have been checked against the step predicates. The batch is then checked
   * against each refinement in turn. If the time slice ends midway, this flag, `#refinementsDone` and `#stepsDone`
   * record where to continue.
   */
  #predicatesDone = false
  /** The number of refinements that have checked the whole batch. */
  #refinementsDone = 0
  /** The index of the next step to check, for the step predicates or for the current refinement. */
  #stepsDone = 0
  /** Whether a property has been decided and its predicates have yet to be removed. */
  #isDecided = false
  /**
   * Caches the witnesses that were found by permuting the current state, because decision trees do not store them. The
   * state's check restarts whenever a time slice ends, so without this cache it might never finish. An entry is valid
   * until the state has been checked.
   */
  readonly #permutedWitnesses = new Map<MemoizedCall, { readonly unit: number; readonly deciding: WitnessBinding }>()

  constructor(
    model: AnyModel,
    transitions: Transitions,
    frontier: Frontier,
    successors: Successors,
    labellers: ReadonlyArray<Labeller>,
    options: CheckOptions,
  ) {
    this.#options = options
    this.#calls = transitions.calls
    this.#frontier = frontier
    this.#successors = successors
    this.predicates = new Predicates(transitions, model)
    this.#stepTable = new StepTable(transitions)
    this.#labellers = labellers
    const { constraint } = this.predicates
    this.#auxiliaryCalls = [
      ...(constraint === undefined ? [] : [constraint]),
      ...labellers.flatMap(({ memoizedCalls }) => memoizedCalls),
    ]
    this.#refinements = Object.entries(model.properties).flatMap(([name, property]) =>
      property.about === "behaviours" ? [new Refinement(transitions, name, property, options.seed ?? 0)] : []
    )
  }

  /** Resets the verdicts and the progress through the batch. */
  forget(): void {
    this.found.clear()
    this.#stepTable.forget()
    this.stopDepth = Infinity
    this.#predicatesDone = false
    this.#refinementsDone = 0
    this.#stepsDone = 0
  }

  /** All calls that are evaluated on states, including the constraint. */
  get memoizedCalls(): ReadonlyArray<MemoizedCall> {
    return [...this.predicates.states.map(({ call }) => call), ...this.#auxiliaryCalls]
  }

  /** The maximum number of calls evaluated per state. */
  get work(): number {
    return this.predicates.states.length + this.#auxiliaryCalls.length
  }

  /** Whether the model's constraint holds in the state at index `record` of the frontier's current page. */
  isWithin(record: number): boolean {
    if (this.predicates.constraint === undefined) return true
    const { current, stride } = this.#frontier
    const at = record * stride
    this.#calls.about(current.words[at + NUMBER], -1)
    return this.predicates.isWithin(current.words, at + HEADER)
  }

  /** The number of calls to functions of the refinements' abstract models. */
  get userCalls(): number {
    return this.#refinements.reduce((calls, { userCalls }) => calls + userCalls, 0)
  }

  /**
   * Checks an initial state.
   *
   * @throws `Paused`, like all checks; the caller retries, and cached results are reused.
   */
  initial(words: Int32Array, number: number): void {
    for (const predicate of this.predicates.states) this.#check(predicate, words, 0, number, 1)
    for (const refinement of this.#refinements) {
      if (this.found.has(refinement.property) || refinement.initial(words)) continue
      this.#decide(refinement, { parameters: {} }, number, -1, 0)
    }
    this.#removeDecided()
    this.#label(number, words, 0)
  }

  #label(number: number, words: Int32Array, base: number): void {
    for (const labeller of this.#labellers) labeller.label(number, words, base)
  }

  /**
   * Checks the new state at `words[base]`. `outcome` identifies the writes of the step that led to it. Only the
   * predicates that these writes can affect are evaluated.
   */
  state(outcome: number, words: Int32Array, base: number, number: number, depth: number): void {
    if (this.#labellers.length > 0) this.#label(number, words, base)
    const groups = this.predicates.affected(outcome)
    for (let position = 0; position < groups.length; position++) {
      const { passed, predicates } = groups[position]
      const at = passed === undefined ? 0 : passed.at(words, base)
      if (passed !== undefined && passed.cells[at] === 1) continue
      this.#calls.about(number, -1)
      let holds = 1
      for (let index = 0; index < predicates.length; index++) {
        if (this.#check(predicates[index], words, base, number, depth)) holds = 0
      }
      if (passed !== undefined) passed.cells[at] = holds
    }
    this.#removeDecided()
  }

  /**
   * Evaluates the predicates on a state only to record which fields they read. Call it for a state that another search
   * has found and checked. In the state's successors, a predicate is skipped unless the step wrote a field that it
   * reads, so these reads must be known.
   */
  learnReads(words: Int32Array, base: number, number: number): void {
    this.#calls.about(number, -1)
    for (const { passed, predicates } of this.predicates.all) {
      const at = passed === undefined ? 0 : passed.at(words, base)
      if (passed?.cells[at] === 1) continue
      for (const predicate of predicates) this.#witnessBinding(predicate, words, base)
      // Cache a pass even if a predicate is violated. The other search, which found this state, reports the violation.
      if (passed !== undefined) passed.cells[at] = 1
    }
    for (const refinement of this.#refinements) refinement.learnReads(words, base)
    this.#calls.slice.done(this.work)
  }

  /** Checks the steps in the batch. If it throws `Paused` at the end of a time slice, the next call continues there. */
  steps(scanner?: StepScanner): void {
    if (!this.#predicatesDone) {
      if (this.predicates.steps.length > 0) this.#checkSteps(scanner)
      this.#predicatesDone = true
      this.#stepsDone = 0
    }
    while (this.#refinementsDone < this.#refinements.length) {
      const refinement = this.#refinements[this.#refinementsDone]
      if (!this.#isSettled(refinement.property)) this.#checkRefinement(refinement, scanner)
      this.#refinementsDone++
      this.#stepsDone = 0
    }
    this.#predicatesDone = false
    this.#refinementsDone = 0
  }

  /**
   * Checks the state at index `record` of the frontier's current page for deadlock. Call it only if no step other than
   * a fault changes the state.
   *
   * @param kinds - the kinds of the steps that are still enabled.
   * @returns whether the state decides a property.
   */
  end(record: number, kinds: number): boolean {
    const { current, stride } = this.#frontier
    const at = record * stride
    const number = current.words[at + NUMBER]
    this.#calls.about(number, -1)
    let decides = false
    for (const predicate of this.predicates.ends) {
      if ((kinds & predicate.progressKinds) !== 0) continue
      // Count a deadlock as one level deeper than its state. It is noticed when the state is expanded, one level after
      // the state's invariants are checked.
      const depth = current.words[at + DEPTH] + 1
      if (this.#check(predicate, current.words, at + HEADER, number, depth)) decides = true
    }
    this.#removeDecided()
    return decides
  }

  /** Like {@link end}, but it never pauses, so a reduction can call it in the middle of a batch. */
  endUninterrupted(record: number, kinds: number): void {
    const { slice } = this.#calls
    slice.uninterrupted(() => {
      slice.done(0)
      this.end(record, kinds)
      slice.done(1)
    })
  }

  /** Evaluates a predicate on a state, and returns whether that decides its property. */
  #check(predicate: Predicate, words: Int32Array, base: number, state: number, depth: number): boolean {
    const deciding = this.#witnessBinding(predicate, words, base)
    if (deciding !== undefined) this.#decide(predicate, deciding, state, -1, depth)
    return deciding !== undefined
  }

  #witnessBinding(
    { decidingResult, parameters, call }: Predicate,
    words: Int32Array,
    base: number,
  ): WitnessBinding | undefined {
    const { slice } = this.#calls
    const cached = this.#permutedWitnesses.size === 0 ? undefined : this.#permutedWitnesses.get(call)
    if (cached !== undefined && slice.isCurrent(cached.unit)) return cached.deciding
    try {
      return this.#calls.evaluate(call, words, base) === decidingResult ? { parameters } : undefined
    } catch (error) {
      if (!(error instanceof PermutedWitness)) throw error
      const deciding = { parameters: error.parameters, renaming: error.permutation }
      this.#permutedWitnesses.set(call, { unit: slice.unit, deciding })
      return deciding
    }
  }

  #checkSteps(scanner: StepScanner | undefined): void {
    const { current: { words }, stride } = this.#frontier
    const { count, outcomes, parents } = this.#successors
    for (let index = this.#stepsDone; index < count; index++) {
      if (scanner !== undefined && this.#stepTable.covers(this.predicates.steps)) {
        index = scanner.firstUnknownStep(this.#stepTable, index) ?? index
        if (index === count) return
      }
      const outcome = outcomes[index]
      const at = parents[index] * stride
      const state = words[at + NUMBER]
      if (this.#stepTable.knows(this.predicates.steps, outcome, words, at + HEADER, state)) continue
      if (this.#isRepeated(index)) continue
      this.#stepsDone = index
      this.#checkStep(index)
      this.#stepsDone = index + 1
      this.#calls.slice.done(this.predicates.steps.length)
    }
  }

  /** Whether this step repeats one of the last few steps from the same state, and so has been checked already. */
  #isRepeated(index: number): boolean {
    const { outcomes, parents } = this.#successors
    const first = Math.max(0, index - LOOK_BACK)
    for (let other = index - 1; other >= first && parents[other] === parents[index]; other--) {
      if (outcomes[other] === outcomes[index]) return true
    }
    return false
  }

  /** Evaluates all step predicates on a step in the batch. */
  #checkStep(index: number): void {
    const instance = this.#successors.instances[index]
    const { current: { words }, stride } = this.#frontier
    const at = this.#successors.parents[index] * stride
    // Skip a stuttering step, because step properties do not apply to it. A walk may take such a step.
    if (this.#successors.lo[index] === words[at + LO] && this.#successors.hi[index] === words[at + HI]) return
    const state = words[at + NUMBER]
    const depth = words[at + DEPTH] + 1
    const after = this.#successors.vector(index)
    this.#calls.about(state, instance)
    let holds = true
    for (const predicate of this.predicates.steps) {
      if (this.#calls.evaluateStep(predicate.call, words, at + HEADER, after, 0) !== predicate.decidingResult) continue
      this.#decide(predicate, { parameters: predicate.parameters }, state, instance, depth)
      holds = false
    }
    this.#removeDecided()
    if (!holds) return
    const outcome = this.#successors.outcomes[index]
    this.#stepTable.learn(this.predicates.steps, outcome, words, at + HEADER, state)
  }

  /**
   * Checks that the abstract model allows each step in the batch. It stops at the first forbidden step, unless
   * {@link violators} is set.
   */
  #checkRefinement(refinement: Refinement, scanner: StepScanner | undefined): void {
    const { current: { words }, stride } = this.#frontier
    for (;;) {
      const index = scanner?.firstUnknownRefined(refinement, this.#stepsDone) ??
        refinement.firstUnknown(this.#successors, this.#stepsDone, this.#frontier)
      if (index === this.#successors.count) return
      const at = this.#successors.parents[index] * stride
      const state = words[at + NUMBER]
      const depth = words[at + DEPTH] + 1
      const instance = this.#successors.instances[index]
      this.#calls.about(state, instance)
      this.#stepsDone = index
      if (!refinement.allows(this.#successors.outcomes[index], words, at + HEADER, false)) {
        this.#decide(refinement, { parameters: {} }, state, instance, depth)
        if (this.violators === undefined) return
      }
      this.#stepsDone = index + 1
      this.#calls.slice.done(1)
    }
  }

  /**
   * Records the state or step that decides a property. Only the first is kept, since breadth-first search finds no
   * shorter path later.
   *
   * One state or step may decide the property for several bindings of the property's arguments. The binding whose
   * encoding sorts first is kept, so that the result does not depend on the order of evaluation.
   */
  #decide(
    { property, sought = "counterexample" }: { readonly property: string; readonly sought?: Sought },
    deciding: WitnessBinding,
    state: number,
    instance: number,
    depth: number,
  ): void {
    if (this.violators !== undefined && sought === "counterexample") this.#list(this.violators, property, state)
    const known = this.found.get(property)
    const found = { ...deciding, state, instance }
    if (known !== undefined) {
      const isSame = known.state === state && known.instance === instance
      if (isSame && encode(found.parameters) < encode(known.parameters)) this.found.set(property, found)
      return
    }
    this.found.set(property, found)
    this.#isDecided = true
    this.#calls.slice.cut()
    // A counterexample ends the search, unless `keepGoing` is set. States at its depth are then no longer expanded.
    if (sought === "example" || this.#options.keepGoing === true) return
    this.stopDepth = this.#options.search === "dfs" ? 0 : Math.min(this.stopDepth, Math.max(depth, 1))
  }

  #list(violators: Map<string, Array<number>>, property: string, state: number): void {
    const states = violators.get(property) ?? []
    violators.set(property, states)
    if (states.at(-1) === state) return
    this.#calls.layout.memory.take(8)
    states.push(state)
  }

  /** Whether a property needs no more checking. */
  #isSettled(property: string): boolean {
    return this.found.has(property) && this.violators?.has(property) !== true
  }

  /** Removes the predicates of decided properties, after a state or step has been fully checked. */
  #removeDecided(): void {
    if (!this.#isDecided || this.#options.repeats === true) return
    for (const property of this.found.keys()) if (this.#isSettled(property)) this.predicates.decided(property)
    this.#isDecided = false
  }
}
