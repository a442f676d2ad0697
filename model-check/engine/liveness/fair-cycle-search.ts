/**
 * Fair-cycle search: looks for a fair behaviour that stays forever in states where a liveness guarantee is unmet. Those
 * states are expanded a second time.
 *
 * @module
 */
import type { Fairness } from "../../../src/model/actions/action.ts"
import type { LivenessKind } from "../../../src/model/properties/liveness.ts"
import type { Lasso } from "../check/checks.ts"
import type { Transitions } from "../step/transitions.ts"
import { ENTRY_BATCH, MAX_SUBGRAPHS, STEM_WORK } from "../thresholds.ts"
import { type Expander, type Follow, NOWHERE, UNKNOWN } from "./expander.ts"
import { FairComponents } from "./fair-components.ts"
import { Cycles } from "./lasso.ts"
import type { FairnessEffect, Obligations } from "./obligations.ts"
import { StepGraph } from "./step-graph.ts"

/** A state beyond which a counterexample might lie. The constraint or another bound stops the search there. */
export interface CutOff {
  readonly state: number
  readonly isOutside: boolean
}

/** Whether the search found a lasso, rather than a {@link CutOff}. */
export const isLasso = (found: Lasso | CutOff): found is Lasso => "cycle" in found

/** Returns the length of a lasso. A {@link CutOff} counts as infinitely long, so that any lasso is preferred to it. */
export const lengthOf = (found: Lasso | CutOff): number => isLasso(found) ? found.length : Infinity

/**
 * Describes the behaviours that violate a liveness property. After reaching an `isEntry` state, the behaviour stays in
 * `isWithin` states forever, and visits an `isVisited` state infinitely often. The predicates receive the state IDs of
 * the main search.
 */
export interface ViolationPattern {
  readonly isWithin: (state: number) => boolean
  readonly isEntry: (state: number) => boolean
  readonly isVisited: (state: number) => boolean
  /**
   * A second predicate that must also hold infinitely often. If it is given, only a lasso is a valid result, and the
   * caller must ignore a {@link CutOff}.
   */
  readonly isAlsoVisited?: (state: number) => boolean
  /** Selects the steps that the behaviour may take only finitely often. Default: none. */
  readonly avoids?: (from: number, to: number) => boolean
}

/** The peak memory per state while the graph is built, in bytes. */
const PER_STATE = 64
/** The peak memory per step while the graph is built, in bytes. */
const PER_STEP = 24

/** The bytes that a fair-cycle search may need in a graph of this size. */
export const bytesFor = (states: number, steps: number): number => PER_STATE * states + PER_STEP * steps

const always = () => true

const NOT_REACHED = 0
const ENTERED = -1

/**
 * A breadth-first tree that gives the shortest *stem* to each state. A stem is the part of a lasso before its cycle.
 * The tree covers only the states in which a violating behaviour can stay.
 */
interface StemTree {
  /** The states, sorted by their distance from an initial state. */
  readonly states: Int32Array
  /** `ends[d]` is the index in `states` at which the states at distance `d` end. */
  readonly ends: ReadonlyArray<number>
  /**
   * The index of the step that reaches each state. It is stored plus 1, because 0 means `NOT_REACHED`. A root of the
   * tree has `ENTERED`.
   */
  readonly step: Int32Array<ArrayBuffer>
  /** The parent of each state in the tree. */
  readonly before: Int32Array<ArrayBuffer>
}

/** The explored states among which to look for fair cycles. Their IDs run from 0 to `states - 1`. */
export interface Explored {
  readonly states: number
  /** An upper bound on the number of steps out of these states. */
  readonly steps: number
  readonly expander: (obligations: Obligations) => Expander
  /** Whether a state was expanded: false if it is outside the constraint or still queued. */
  readonly isExpanded: (state: number) => boolean
  /** Whether a state has unexplored successors, because it is outside the constraint or at another bound. */
  readonly isCutOff: (state: number) => boolean
  /** Whether a bound excludes some of the behaviours from a state. A lasso through the state is still valid. */
  readonly isPartial: (state: number) => boolean
  /**
   * Whether a state has no further steps only because a process has exhausted its budget, or because time has stopped.
   */
  readonly isSpent: (state: number) => boolean
  /** Returns the first state at a depth, counting depths from 0. Returns `states` if no state is that deep. */
  readonly level: (depth: number) => number
  /** Whether time is up. The first lasso found is then reported as it is, without looking for a shorter one. */
  readonly isOutOfTime: () => boolean
}

/** Finds fair lassos among the states of a search. */
export class FairCycleSearch {
  /** Receives each lasso as soon as it is known, since a limit may end the search for a shorter one. */
  onLasso: (lasso: Lasso) => void = () => {}

  readonly #obligations: Obligations
  readonly #transitions: Transitions
  readonly #explored: Explored
  /** The number of times that `#graph` was asked to build a subgraph. */
  #subgraphs = 0
  /** The graph of all states. It is built and cached only after more than `MAX_SUBGRAPHS` subgraphs were requested. */
  #all: StepGraph | undefined
  /** Becomes false once a step leads to a state that the main search has not found. */
  #isWhole = true

  constructor(obligations: Obligations, transitions: Transitions, explored: Explored) {
    this.#obligations = obligations
    this.#transitions = transitions
    this.#explored = explored
  }

  /**
   * Finds a shortest lasso that violates a liveness property. If there is none, it looks for a *cut-off*: a state at a
   * bound of the model, beyond which such a lasso might exist.
   */
  *decide(
    kind: LivenessKind,
    isDone: (state: number) => boolean,
    isTriggered: (state: number) => boolean,
  ): Generator<undefined, Lasso | CutOff | undefined> {
    const isMissing = (state: number) => !isDone(state)
    switch (kind) {
      case "eventually": {
        const isEntry = (state: number) => state < this.#explored.level(1)
        return yield* this.#find({ isWithin: isMissing, isEntry, isVisited: always })
      }
      case "infinitelyOften":
        return (yield* this.#find({ isWithin: isMissing, isEntry: always, isVisited: always })) ?? this.cutOff()
      case "eventuallyAlways":
        return (yield* this.#find({ isWithin: always, isEntry: always, isVisited: isMissing })) ?? this.cutOff()
      case "leadsTo": {
        const found = yield* this.#find({ isWithin: isMissing, isEntry: isTriggered, isVisited: always })
        if (found === undefined || !isLasso(found)) return found
        // The lasso just found is triggered before its cycle. Also look for one that is triggered within its cycle,
        // which may be shorter.
        const other = yield* this.#find({ isWithin: isMissing, isEntry: always, isVisited: isTriggered })
        return other !== undefined && lengthOf(other) < found.length ? other : found
      }
      case "leadsToAlways": {
        const pattern = { isWithin: always, isEntry: isTriggered, isVisited: isMissing }
        const found = yield* this.#find(pattern)
        if (found === undefined || !isLasso(found)) return found
        // The lasso just found is triggered before its cycle. Also look for one that is triggered within its cycle,
        // which may be shorter.
        const inCycle = yield* this.#find({ ...pattern, isEntry: always, isAlsoVisited: isTriggered })
        return inCycle !== undefined && lengthOf(inCycle) < found.length ? inCycle : found
      }
    }
  }

  /** Like {@link decide}, but looks for a behaviour that violates a weak or strong fairness condition. */
  *unfair(
    strength: Fairness,
    isEnabled: (state: number) => boolean,
    isTaken: (from: number, to: number) => boolean,
  ): Generator<undefined, Lasso | CutOff | undefined> {
    const [isWithin, isVisited] = strength === "weak" ? [isEnabled, always] : [always, isEnabled]
    return (yield* this.#find({ isWithin, isEntry: always, isVisited, avoids: isTaken })) ?? this.cutOff()
  }

  /**
   * Finds any state at which a bound of the model cuts behaviours off. Such a state leaves "infinitely often" and
   * "eventually always" undecided, because they could fail beyond it.
   */
  cutOff(): CutOff | undefined {
    for (let state = 0; state < this.#explored.states; state++) {
      if (this.#isOpen(state)) return this.#cutOffAt(state)
    }
    return undefined
  }

  #cutOffAt(state: number): CutOff {
    return { state, isOutside: !this.#explored.isExpanded(state) }
  }

  /**
   * Returns a cut-off if some step led to a state that the main search has not found. The property is then undecided.
   * The cut-off is always reported at state 0.
   */
  #unknownCutOff(): CutOff | undefined {
    return this.#isWhole ? undefined : { state: 0, isOutside: true }
  }

  #isOpen(state: number): boolean {
    return this.#explored.isCutOff(state) || this.#explored.isPartial(state)
  }

  #effect(graph: StepGraph, step: number): FairnessEffect {
    return this.#obligations.effects[graph.effect(step)]
  }

  /**
   * Finds a shortest fair lasso that matches the pattern. If there is none, it looks for a state at a bound of the
   * model, beyond which such a lasso might exist.
   */
  *#find(pattern: ViolationPattern): Generator<undefined, Lasso | CutOff | undefined> {
    const { memory } = this.#transitions.layout
    const graph = yield* this.#graph(pattern)
    const { avoids = () => false } = pattern
    graph.mayRecur = (from, step) =>
      this.#effect(graph, step).mayRecur &&
      !avoids(graph.number(from), graph.number(graph.to[step]))
    const stems = yield* this.#stems(pattern, graph)
    const open = stems.states.filter((state) => this.#explored.isExpanded(graph.number(state)))
    const isCutOff = (state: number) => this.#explored.isCutOff(graph.number(state))
    const isSpent = (state: number) => this.#explored.isSpent(graph.number(state))
    const isVisited = (state: number) => pattern.isVisited(graph.number(state))
    const obligations = this.#obligations
    const components = new FairComponents(graph, obligations, memory)
    const isPossible = yield* components.find(open, isVisited, (state) => isCutOff(state) || isSpent(state))
    const { isAlsoVisited = always } = pattern
    const cycles = new Cycles(graph, obligations, components, isVisited, (state) => isAlsoVisited(graph.number(state)))
    const lasso = isPossible ? yield* this.#shortest(graph, stems, components, cycles) : undefined
    let end = lasso === undefined ? stems.states.find((state) => this.#isOpen(graph.number(state))) : undefined
    if (lasso === undefined && end === undefined && stems.states.some(isSpent)) {
      // Look for fair components among the *spent* states, where a process has exhausted its budget or the clock has
      // reached its horizon. The property is undecided only if staying in spent states would violate it. Ignore the
      // obligations of disabled actions here. They cannot be fulfilled once time has stopped, so they would make every
      // behaviour unfair.
      const spent = open.filter(isSpent)
      yield* components.find(spent, isVisited, () => false, false)
      end = spent.find((state) => components.of(state) !== undefined)
    }
    const cut = end === undefined ? this.#unknownCutOff() : this.#cutOffAt(graph.number(end))
    components.free()
    memory.free(stems.step)
    memory.free(stems.before)
    if (graph !== this.#all) graph.free()
    return lasso ?? cut
  }

  free(): void {
    this.#all?.free()
    this.#all = undefined
  }

  /**
   * Returns a graph that covers the states of a pattern. The first `MAX_SUBGRAPHS` calls each build a subgraph. After
   * that, the whole graph is built once and reused, if it fits in memory.
   */
  *#graph(pattern: ViolationPattern): Generator<undefined, StepGraph> {
    if (this.#all !== undefined) return this.#all
    const { states, steps } = this.#explored
    const buildsWhole = ++this.#subgraphs > MAX_SUBGRAPHS &&
      this.#transitions.layout.memory.fits(bytesFor(states, steps))
    const everything: ViolationPattern = {
      isWithin: always,
      isEntry: (state) => state < this.#explored.level(1),
      isVisited: always,
    }
    const graph = yield* this.#explore(buildsWhole ? everything : pattern)
    if (buildsWhole) this.#all = graph
    return graph
  }

  /**
   * Builds the subgraph for a pattern. It starts at the `isEntry` states, and follows steps through `isWithin` states
   * only. A step that leaves the subgraph is recorded only if it enables a fairness obligation.
   */
  *#explore({ isEntry, isWithin }: ViolationPattern): Generator<undefined, StepGraph> {
    const graph = new StepGraph(this.#transitions.layout.memory, this.#explored.states)
    const expander = this.#explored.expander(this.#obligations)
    const isNew = (state: number) => graph.add(state) && this.#explored.isExpanded(state)
    const follow: Follow = (from, effect, to) => {
      if (to === UNKNOWN) this.#isWhole = false
      const stays = to >= 0 && isWithin(to)
      if (stays || this.#obligations.effects[effect].enables.length > 0) {
        graph.step(from, effect, stays ? to : NOWHERE)
      }
      return stays && isNew(to)
    }
    let waiting = 0
    for (let state = 0; state < this.#explored.states; state++) {
      if (!isEntry(state) || !isWithin(state) || !isNew(state)) continue
      expander.add(state)
      if (++waiting % ENTRY_BATCH === 0) yield* expander.run(follow)
    }
    yield* expander.run(follow)
    graph.order()
    return graph
  }

  /** Finds the shortest path to each state at which a violating cycle could start, by breadth-first search. */
  *#stems({ isEntry, isWithin }: ViolationPattern, graph: StepGraph): Generator<undefined, StemTree> {
    const { memory } = this.#transitions.layout
    const queue = memory.words(graph.states)
    const [step, before] = [memory.words(graph.states), memory.words(graph.states)]
    const ends: Array<number> = []
    let [count, at, entry] = [0, 0, 0]
    while (at < count || entry < graph.states) {
      // Queue each entry state only when this search reaches that state's depth. This way, all distances count from the
      // initial states.
      for (const end = graph.below(this.#explored.level(ends.length + 1)); entry < end; entry++) {
        const number = graph.number(entry)
        if (step[entry] !== NOT_REACHED || !isWithin(number) || !isEntry(number)) continue
        step[entry] = ENTERED
        queue[count++] = entry
      }
      const end = count
      for (; at < end; at++) {
        const state = queue[at]
        for (let next = graph.begin(state); next < graph.end(state); next++) {
          const to = graph.to[next]
          if (to < 0 || step[to] !== NOT_REACHED || !isWithin(graph.number(to))) continue
          step[to] = next + 1
          before[to] = state
          queue[count++] = to
        }
        if (at % STEM_WORK === 0) yield
      }
      ends.push(end)
    }
    const states = queue.slice(0, count)
    memory.free(queue)
    return { states, ends, step, before }
  }

  /**
   * Finds the shortest lasso that ends in a fair component. A limit may end the search at any `yield`. So some lasso is
   * passed to `onLasso` before the first `yield`, even if it is not the shortest.
   */
  *#shortest(
    graph: StepGraph,
    stems: StemTree,
    components: FairComponents,
    cycles: Cycles,
  ): Generator<undefined, Lasso | undefined> {
    const { ends, states } = stems
    let best: Lasso | undefined
    let distance = 0
    const report = (state: number, cycle: ReadonlyArray<number>): Lasso => {
      const lasso = this.#lasso(graph, stems, cycles, state, cycle, distance + Math.max(1, cycle.length))
      this.onLasso(lasso)
      return lasso
    }
    for (let index = 0; index < states.length && (best === undefined || cycles.hasBudget); index++) {
      while (index >= ends[distance]) distance++
      if (best !== undefined && distance + 1 >= best.length) break
      const state = states[index]
      const component = components.of(state)
      if (component === undefined || !cycles.isPossibleIn(component)) continue
      const search = cycles.shortest(state, (best?.length ?? Infinity) - distance)
      let turn = search.next()
      for (; turn.done !== true; turn = search.next()) {
        best ??= report(state, cycles.greedy(state))
        if (this.#explored.isOutOfTime()) return best
        yield
      }
      if (turn.value !== undefined) best = report(state, turn.value)
      best ??= report(state, cycles.greedy(state))
    }
    return best
  }

  #lasso(
    graph: StepGraph,
    { before, step }: StemTree,
    cycles: Cycles,
    state: number,
    cycle: ReadonlyArray<number>,
    length: number,
  ): Lasso {
    const stem: Array<number> = []
    let entry = state
    for (; step[entry] !== ENTERED; entry = before[entry]) stem.push(step[entry] - 1)
    const instances = (steps: ReadonlyArray<number>) => steps.map((step) => this.#effect(graph, step).instance)
    return {
      state: graph.number(entry),
      stem: instances(stem.toReversed()),
      cycle: instances(cycle),
      length,
      fairness: cycles.fairness(state, cycle),
    }
  }
}
