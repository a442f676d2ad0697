/**
 * Symbolic reachability with a transition relation that is learned on the fly.
 *
 * The search works in *rounds*. A round first finds all states that the known steps can reach, by saturation. It then
 * evaluates the actions on those states, which may reveal new steps. If it reveals none, the search has found exactly
 * the reachable states.
 *
 * A round starts only from the states that the new steps add. The states of earlier rounds are already closed under the
 * earlier steps.
 *
 * Traces come from a breadth-first search over *layers*, because saturation does not know the depth of a state. That
 * search also replaces saturation under a constraint or a depth limit.
 *
 * Expensive properties are postponed until the others are decided. They are also retried at growing intervals, in case
 * the exploration never ends.
 *
 * @module
 */
import { isModelError, NoInitialState } from "../../../src/model/errors.ts"
import type { AnyModel, Property } from "../../../src/model/model.ts"
import type { Trace } from "../../../src/model/trace.ts"
import { CHANGE, STUTTER } from "../abi.ts"
import type { Faults } from "../explore/minimal-faults.ts"
import type { SearchOptions } from "../explore/search-options.ts"
import { Memory } from "../memory.ts"
import type { Stopped } from "../report.ts"
import { faulty } from "../step/step-kind.ts"
import { compile, type Transitions } from "../step/transitions.ts"
import { ALLOWANCE_GROWTH, FIRST_FULL_ROUND, FIRST_RETRY_DEPTH, REORDER_GROWTH } from "../thresholds.ts"
import { cardinality, matches, rounded } from "./counting.ts"
import { Cubes } from "./cubes.ts"
import { type Diagrams, EMPTY, type Task } from "./diagrams.ts"
import { Examiner, TreeAbandoned } from "./examiner.ts"
import { Layers } from "./layers.ts"
import { type Cube, labelOfCube, type Relation, Relations } from "./relation.ts"
import { image, saturate } from "./saturation.ts"
import { type State, StateSets } from "./state-sets.ts"
import { extendedOrder, variableOrder } from "./variable-order.ts"
import { WarmUp } from "./warm-up.ts"

/** A counterexample or witness, with a trace that has been confirmed by replaying it. */
export interface Evidence {
  readonly parameters: { readonly [name: string]: unknown }
  readonly trace: Trace
  readonly faults: Faults
}

/** The counts of a symbolic search. */
class Totals {
  distinct = 0n
  /** For each action, how often its instances are enabled in the expanded states. It is computed after the search. */
  enabled: ReadonlyArray<number> = []
  /** Counts the expanded states that have steps, but only stuttering ones. It is computed after the search. */
  stuttering = 0
  /** The number of states that were found outside the constraint. */
  outside = 0
  /** The number of breadth-first layers. It is 0 if the states were found by saturation. */
  depth = 0
  stopped: Stopped | undefined
}

/** One symbolic exploration of a model. */
export class Reachability {
  readonly memory = new Memory()
  readonly transitions: Transitions
  readonly diagrams: Diagrams
  readonly examiner: Examiner
  readonly evidence = new Map<string, Evidence>()
  readonly totals = new Totals()
  /**
   * The properties that were checked on the whole state space without finding a counterexample or witness. Their
   * verdicts stay valid if a limit is hit later.
   */
  readonly cleared = new Set<string>()

  readonly #model: AnyModel
  readonly #options: SearchOptions
  readonly #sets: StateSets
  readonly #cubes: Cubes
  readonly #layers: Layers
  readonly #warmUp: WarmUp
  readonly #relations = new Relations()
  readonly #initial: Array<State> = []
  /** The number of fields that the layout had when the variable order was last computed from scratch. */
  #ordered = 0
  /** Caches transition relations by name. An entry is rebuilt if the version of its cubes changes. */
  readonly #built = new Map<string, { readonly version: number; readonly relation: Relation | undefined }>()
  /** The set of states found so far. */
  #reached = EMPTY
  /** The states whose outgoing steps are counted, a subset of `#reached`. Saturation sets it only when it is done. */
  #expanded = EMPTY
  /**
   * Whether the search knows the depth of the states that it is examining. It does for the initial states and during
   * breadth-first search.
   */
  #isInLayer = true

  /** @throws a ModelError. */
  constructor(model: AnyModel, options: SearchOptions) {
    if (model.initial.length === 0) throw new NoInitialState({ model: model.name })
    this.#model = model
    this.#options = options
    const transitions = this.transitions = compile(model, {
      memory: this.memory,
      onCall: options.onCall,
      varying: options.varying,
      trace: () => this.#errorTrace(),
    })
    // Never abandon a decision tree for too many cache misses: here the trees are the transition relation. The limit on
    // misses grows with the state count, so an infinite count removes the limit.
    transitions.calls.states = Infinity
    const sets = this.#sets = new StateSets(transitions.layout)
    this.diagrams = sets.diagrams
    this.examiner = new Examiner(model, transitions, sets)
    this.#cubes = new Cubes(transitions, sets)
    this.#layers = new Layers(transitions, sets, this.#cubes)
    this.#warmUp = new WarmUp(transitions, this.examiner.predicates, sets)
    this.diagrams.protect(() => [this.#reached, this.#expanded])
  }

  /**
   * Whether an error that is thrown now would get a shortest trace. That is so while a breadth-first layer is being
   * examined and no property is postponed. A postponed property could have a violation at a smaller depth.
   */
  get hasTraces(): boolean {
    return this.#isInLayer && this.examiner.postponed.size === 0
  }

  /**
   * Explores the model.
   *
   * @param seeksError - true if an earlier exploration met an error for which it had no trace. This exploration then
   * searches only by layers.
   * @throws a ModelError; LimitReached; {@link TreeAbandoned}.
   */
  *run(seeksError: boolean): Task {
    const { examiner } = this
    const { constraint, initial, properties } = this.#model
    for (const index of initial.keys()) {
      this.#initial.push(this.#sets.unpack(this.transitions.initial(this.#model, index)))
    }
    yield* this.#examineInitial()
    this.memory.limit = this.#options.memory ?? Infinity
    this.memory.ensure(0)

    if (seeksError) { for (const name of Object.keys(properties)) examiner.urgent.add(name) }
    this.#isInLayer = false
    try {
      yield* this.#warmUp.run(() => this.#initial[this.#warmUp.draw(initial.length)])
    } catch (error) {
      if (!seeksError || !isModelError(error)) throw error
    }
    const saturates = !seeksError && constraint === undefined && this.#options.maxDepth === undefined
    if (saturates && (yield* this.#saturate())) {
      this.#expanded = this.#reached
      this.#clear(({ about }) => about === "states")
      yield* this.#count(this.#expanded)
      yield* this.#examineSteps(this.#expanded)
    } else if (this.totals.stopped === undefined || this.#isViolated) yield* this.#searchLayers(false)
    else return
    for (;;) {
      this.#clear(() => true)
      if (this.#untraced.length > 0) yield* this.#searchLayers(!this.#isViolated)
      else if (!(yield* this.#retry())) return
    }
  }

  /**
   * Stops evaluating the fully examined properties that have no counterexample or witness. If the whole state space is
   * known to have none, the property is added to `cleared`, which makes its verdict final.
   */
  #clear(isExamined: (property: Property) => boolean): void {
    const { examiner, totals: { outside, stopped } } = this
    for (const [name, property] of Object.entries(this.#model.properties)) {
      if (!isExamined(property) || !examiner.isOpen(name)) continue
      examiner.skipped.add(name)
      // If the constraint has excluded any state, a missing witness is not final: the witness may lie outside.
      if (stopped === undefined && (property.sought === "counterexample" || outside === 0)) this.cleared.add(name)
    }
  }

  /** Examines the postponed properties on all explored states. Returns false if there are none. */
  *#retry(): Task<boolean> {
    if (!this.examiner.retry()) return false
    this.#isInLayer = false
    yield* this.examiner.states(this.#reached)
    yield* this.#examineSteps(this.#expanded)
    return true
  }

  /** The properties whose counterexample or witness has been found, but has no trace yet. */
  get #untraced(): ReadonlyArray<string> {
    return [...this.examiner.findings.keys()].filter((name) => !this.evidence.has(name))
  }

  *#examineInitial(): Task {
    for (const [index, state] of this.#initial.entries()) {
      this.examiner.initial(state, index)
      yield
    }
  }

  *#initialSet(): Task<number> {
    let set = EMPTY
    const release = this.diagrams.protect(() => [set])
    for (const state of this.#initial) {
      set = this.diagrams.union(set, this.#sets.singleton(state))
      yield
    }
    release()
    return set
  }

  /** Whether the search must stop because of a counterexample. */
  get #isViolated(): boolean {
    return this.#options.keepGoing !== true &&
      this.examiner.findings.keys().some((name) => this.#model.properties[name].sought === "counterexample")
  }

  /** Recomputes the order of all fields, which invalidates all sets. */
  #reorder(): void {
    this.#reached = EMPTY
    this.examiner.forgetSets()
    this.#built.clear()
    this.#sets.arrange(variableOrder(this.transitions), false)
    this.#ordered = this.transitions.layout.fieldCount
  }

  /** Adds newly discovered fields to the variable order. Existing sets stay valid. */
  #extend(): void {
    const { fieldAt, levelOf } = this.#sets
    if (levelOf.length === this.transitions.layout.fieldCount) return
    this.#built.clear()
    this.#sets.arrange(extendedOrder(this.transitions, fieldAt.slice(1)), true)
  }

  /**
   * Builds the relation for some cubes, and caches it under `name` until `version` changes. The result is valid until
   * the next call, which may renumber the levels.
   */
  *#relation(name: string, cubes: () => Iterable<Cube>, version = this.#cubes.version): Task<Relation | undefined> {
    this.#extend()
    const known = this.#built.get(name)
    if (known?.version === version) return known.relation
    const relation = yield* this.#relations.of(cubes(), this.#sets.levelOf)
    this.#built.set(name, { version, relation })
    return relation
  }

  *#moves(): Task<Relation | undefined> {
    // The random walks may have abandoned an action's decision tree. Its paths are then lost, so the relation cannot be
    // built.
    const abandoned = this.transitions.instances.find(({ call }) => call.direct)
    if (abandoned !== undefined) throw new TreeAbandoned(abandoned.call)
    return yield* this.#relation("moves", () => Iterator.from(this.#cubes.moves()).map(({ cube }) => cube))
  }

  /** Removes from `set` the states that have a step of these kinds. `set` must be protected from garbage collection. */
  *#without(set: number, kinds: number): Task<number> {
    const guards = yield* this.#relation(`guards ${kinds}`, () => this.#cubes.guards(kinds))
    return this.diagrams.difference(set, yield* image(this.diagrams, set, guards))
  }

  /**
   * Evaluates the step properties and deadlock properties on a set. The set must be protected from garbage collection,
   * and the actions' decision trees must have a result for each of its states.
   */
  *#examineSteps(set: number): Task {
    yield* this.examiner.steps(set)
    for (const predicate of this.examiner.ends) {
      yield* this.examiner.end(yield* this.#without(set, predicate.progressKinds), predicate)
    }
  }

  /** Counts the states found so far, and stores the count in `totals`. Returns false if it exceeds `maxStates`. */
  *#isWithinLimit(): Task<boolean> {
    this.totals.distinct = yield* cardinality(this.diagrams, this.#reached)
    if (this.totals.distinct > (this.#options.maxStates ?? Infinity)) this.totals.stopped = "max-states"
    return this.totals.stopped === undefined
  }

  /** Fires these cubes once on the states found so far, and returns the successors that are new. */
  *#frontier(cubes: Iterable<Cube>): Task<number> {
    const relation = yield* this.#relations.of(cubes, this.#sets.levelOf)
    return this.diagrams.difference(yield* image(this.diagrams, this.#reached, relation), this.#reached)
  }

  /**
   * Alternates saturation with learning new steps, until no new state appears. Returns true when all reachable states
   * are found, and false at a violation or a limit.
   */
  *#saturate(): Task<boolean> {
    const { diagrams, examiner } = this
    const { layout } = this.transitions
    const sets = this.#sets
    /**
     * Caps the count of each bag element, so that every round of saturation ends. The key is the element's field. A cap
     * is doubled whenever a step exceeds it. Only doubled caps are stored here; `boundOf` supplies the default.
     */
    const bounds = new Map<number, number>()
    const boundOf = (field: number): number => Math.max(bounds.get(field) ?? 1, sets.greatest[field] ?? 0)
    /**
     * The cubes that the last round fired to a fixed point, as keys from `labelOfCube`. Those cubes cannot add a state,
     * so the next round starts from the states that other cubes add.
     *
     * It is undefined before the first round, and after a round in which a bag count exceeded its bound.
     */
    let fired: ReadonlySet<string> | undefined
    let added = EMPTY
    diagrams.protect(() => [added])
    for (let round = 1, fullRound = FIRST_FULL_ROUND; !this.#isViolated; round++) {
      added = EMPTY
      if (round === 1 || layout.fieldCount > REORDER_GROWTH * this.#ordered) this.#reorder()
      const examined = this.#reached
      if (examined === EMPTY) this.#reached = yield* this.#initialSet()
      const moves = yield* this.#moves()
      const version = this.#cubes.version
      const cubes = new Map(Iterator.from(this.#cubes.moves()).map(({ cube }) => [labelOfCube(cube), cube]))
      const start = examined === EMPTY || fired === undefined
        ? this.#reached
        : yield* this.#frontier(cubes.entries().filter(([label]) => !fired!.has(label)).map(([, cube]) => cube))
      const { overflowed, set: found } = yield* saturate(diagrams, start, moves, sets.fieldAt.map(boundOf))
      for (const field of overflowed.map((level) => sets.fieldAt[level])) bounds.set(field, 2 * boundOf(field))
      fired = overflowed.length > 0 ? undefined : new Set(cubes.keys())
      const set = this.#reached = diagrams.union(found, examined)
      if (set !== examined) {
        sets.admit(set)
        // Examine only the new states, unless postponed properties are retried or the whole set's diagram is no larger.
        added = diagrams.difference(set, examined)
        const isRetried = Number.isInteger(Math.log2(round)) && examiner.retry()
        if (isRetried || diagrams.nodesOf(added).length >= diagrams.nodesOf(set).length) added = set
        yield* examiner.states(added)
        if (this.#isViolated) return false
        if (!(yield* this.#isWithinLimit())) {
          if (examiner.retry(Infinity)) yield* examiner.states(set)
          return false
        }
        yield* examiner.actions(added)
      }
      const isClosed = overflowed.length === 0 && (set === examined || version === this.#cubes.version)
      if (isClosed) return true
      if (round === fullRound) {
        fullRound *= 2
        yield* this.#examineSteps(set)
      }
      yield* this.#warmUp.run(() => sets.pick(set, new Int32Array(layout.fieldCount), this.#warmUp.draw))
    }
    return false
  }

  /**
   * Searches breadth-first, and stops after the first layer that has a violation.
   *
   * @param onlyTraces - true if an earlier pass has already explored and counted the states, so that only traces are
   * missing. The search then ends as soon as every counterexample and witness has its trace.
   */
  *#searchLayers(onlyTraces: boolean): Task {
    const { diagrams, examiner, totals } = this
    const { maxDepth = Infinity } = this.#options
    const untraced = this.#untraced
    const isTraced = (): boolean => onlyTraces && !untraced.some((name) => examiner.isOpen(name))
    for (const name of onlyTraces ? untraced : [...examiner.findings.keys()]) {
      examiner.findings.delete(name)
      examiner.urgent.add(name)
    }
    if (!onlyTraces) [totals.stopped, totals.outside, this.#expanded] = [undefined, 0, EMPTY]
    this.#layers.expanded.length = 0
    this.#isInLayer = true
    if (this.#reached === EMPTY) this.#reorder()
    yield* this.#examineInitial()
    this.#extend()
    let layer = yield* this.#initialSet()
    let [reached, within] = [layer, EMPTY]
    const release = diagrams.protect(() => [layer, reached, within])
    for (let depth = 1, retryDepth = FIRST_RETRY_DEPTH; layer !== EMPTY; depth++) {
      this.#sets.admit(layer)
      yield* examiner.states(layer)
      this.#gatherEvidence()
      if (isTraced()) return release()
      if (!onlyTraces) {
        this.#reached = reached
        totals.depth = depth
        const isWithinLimit = yield* this.#isWithinLimit()
        if (this.#isViolated) totals.stopped = "violation"
        else if (isWithinLimit && depth >= maxDepth) totals.stopped = "max-depth"
        if (totals.stopped !== undefined) break
      }
      within = yield* this.#withinConstraint(layer)
      if (!onlyTraces) {
        totals.outside = rounded(totals.outside + rounded(yield* this.#size(diagrams.difference(layer, within))))
        yield* examiner.actions(within)
        this.#expanded = diagrams.union(this.#expanded, within)
      }
      yield* this.#examineSteps(within)
      this.#gatherEvidence()
      if (isTraced()) return release()
      if (!onlyTraces && depth === retryDepth) {
        retryDepth *= ALLOWANCE_GROWTH
        yield* this.#retry()
        this.#isInLayer = true
        if (this.#untraced.length > 0) {
          // A postponed property now has a counterexample or witness, which may lie in an earlier layer. Restart from
          // the initial states to find its shortest trace.
          release()
          return yield* this.#searchLayers(false)
        }
      }
      this.#layers.expanded.push(within)
      layer = diagrams.difference(yield* image(diagrams, within, yield* this.#moves()), reached)
      reached = diagrams.union(reached, layer)
    }
    release()
    if (onlyTraces) throw new Error("internal error: the layers do not contain a state that saturation found")
    // Drop the traces of earlier findings that this pass did not reach. This pass can stop at a smaller depth, if it
    // finds a violation of a property that the earlier pass had postponed.
    for (const name of this.evidence.keys()) if (!examiner.findings.has(name)) this.evidence.delete(name)
    yield* this.#count(this.#expanded)
  }

  *#withinConstraint(set: number): Task<number> {
    const { constraint } = this.examiner.predicates
    if (constraint === undefined) return set
    yield* this.examiner.constraint(set, constraint)
    const paths = this.#cubes.paths(constraint)
    // The path count is enough as a cache version. Only a new field can change the paths without changing their count,
    // and a new field discards all cached relations anyway.
    const relation = yield* this.#relation("constraint", () => paths.map(({ guard }) => guard), paths.length)
    return yield* image(this.diagrams, set, relation)
  }

  *#size(set: number): Task<bigint> {
    const release = this.diagrams.protect(() => [set])
    const size = yield* cardinality(this.diagrams, set)
    release()
    return size
  }

  /**
   * Computes two totals for the expanded states: the number of steps per action, and the number of states whose steps
   * all stutter. The caller must protect the set from garbage collection.
   */
  *#count(expanded: number): Task {
    const { diagrams, totals } = this
    const { actions, instances } = this.transitions
    totals.enabled = []
    totals.stuttering = 0
    if (expanded === EMPTY) return
    this.#extend()
    const byAction = Map.groupBy(instances, ({ action }) => action)
    const enabling: Array<Relation | undefined> = []
    for (const action of actions.keys()) {
      const paths = (byAction.get(action) ?? []).flatMap(({ call }) => this.#cubes.paths(call))
      enabling.push(yield* this.#relations.of(paths.map(({ guard }) => guard), this.#sets.levelOf))
    }
    totals.enabled = yield* matches(diagrams, expanded, enabling)

    const changes = CHANGE | faulty(CHANGE)
    const still = yield* this.#without(expanded, changes)
    if (still === EMPTY) return
    const release = diagrams.protect(() => [still])
    const disabled = yield* this.#without(still, changes | STUTTER | faulty(STUTTER))
    totals.stuttering = rounded(yield* this.#size(diagrams.difference(still, disabled)))
    release()
  }

  /** Builds and replays the traces of the findings in the current layer. */
  #gatherEvidence(): void {
    const { actions, faults, instances } = this.transitions
    for (const [property, finding] of this.examiner.findings) {
      if (this.evidence.has(property)) continue
      this.#sets.settled(finding.state)
      const behaviour = this.#layers.behaviourTo(finding)
      const outcomes = this.#layers.replay(this.examiner, property, finding, behaviour)
      const faulted = behaviour.instances.filter((_, step) => faults[outcomes[step]])
      const inSteps = faulted.some((one) => this.#model.actions[actions[instances[one].action]].fault === "in a step")
      this.evidence.set(property, {
        parameters: finding.predicate?.parameters ?? {},
        trace: this.#layers.trace(behaviour),
        faults: { count: faulted.length, inSteps },
      })
    }
  }

  #errorTrace(): Trace {
    const place = this.hasTraces ? this.examiner.place : undefined
    return place === undefined ? { steps: [] } : this.#layers.trace(this.#layers.behaviourTo(place))
  }
}
