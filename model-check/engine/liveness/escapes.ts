/**
 * Escapes: searches for a fair behaviour that stays forever in states where a liveness guarantee is unmet. Those states
 * are expanded a second time.
 *
 * @module
 */
import type { Fairness } from "../../../src/model/action.ts"
import type { LivenessKind } from "../../../src/model/liveness.ts"
import type { Lasso } from "../check/checks.ts"
import type { Transitions } from "../step/transitions.ts"
import { ENTRY_BATCH, MAX_SUBGRAPHS, STEM_WORK } from "../thresholds.ts"
import { type Expander, type Follow, NOWHERE, UNKNOWN } from "./expander.ts"
import { FairComponents } from "./fair-components.ts"
import { Cycles } from "./lasso.ts"
import type { Obligations, Role } from "./obligations.ts"
import { StepGraph } from "./step-graph.ts"

/** A behaviour that might be a lasso is cut off in a state: by the constraint of the model, or by another of its bounds. */
export interface Cut {
  readonly state: number
  readonly isOutside: boolean
}

/** Whether it is a lasso. */
export const isLasso = (found: Lasso | Cut): found is Lasso => "cycle" in found

/** How long it is: what is cut off is longer than any lasso. */
export const lengthOf = (found: Lasso | Cut): number => isLasso(found) ? found.length : Infinity

/** How a behaviour breaks a promise: from an entry on it stays within some states for ever, and comes to a visited one again and again. States have their numbers in the search. */
export interface Escape {
  readonly isWithin: (state: number) => boolean
  readonly isEntry: (state: number) => boolean
  readonly isVisited: (state: number) => boolean
  /** A second kind of state that it visits infinitely often. With it, only the lasso that is found is meaningful. */
  readonly isAlsoVisited?: (state: number) => boolean
  /** Whether it takes a step only so many times; none, unless given. */
  readonly avoids?: (from: number, to: number) => boolean
}

/** What these take at most while they are put together, in bytes. */
const PER_STATE = 64
const PER_STEP = 24

/** The bytes that a search for escapes may need in a graph of this size. */
export const bytesFor = (states: number, steps: number): number => PER_STATE * states + PER_STEP * steps

const always = () => true

const NOT_REACHED = 0
const ENTERED = -1

/** A breadth-first search of its own: where a behaviour can stay. */
interface Tail {
  /** The states, the nearest to an initial one first; and where those of each distance end. */
  readonly states: Int32Array
  readonly ends: ReadonlyArray<number>
  /** Per state: the step by which it is reached, counted from 1; and the state before. */
  readonly step: Int32Array<ArrayBuffer>
  readonly before: Int32Array<ArrayBuffer>
}

/** What a search says of its states, or of the first ones among them. */
export interface Explored {
  readonly states: number
  /** How many steps out of these there are at most. */
  readonly steps: number
  readonly expander: (obligations: Obligations) => Expander
  /** Whether a state was expanded: not if it is outside the model's constraint, or still waits. */
  readonly isExpanded: (state: number) => boolean
  /** Whether something follows on a state that is not explored: it is outside of the constraint, or at another bound. */
  readonly isCutOff: (state: number) => boolean
  /** Whether a bound hides some behaviours from a state, while a lasso through it remains valid. */
  readonly isPartial: (state: number) => boolean
  /** Whether only the budget of a process, or time that stands still, keeps something from following on a state. */
  readonly isSpent: (state: number) => boolean
  /** The number of the first state that lies as many levels deep, from 0; behind the last level, of the one behind the last. */
  readonly level: (depth: number) => number
  /** Whether a lasso is no longer worth shortening. */
  readonly isOutOfTime: () => boolean
}

/** Looks for escapes among the states of a search. */
export class Escapes {
  /** Receives each lasso as soon as it is known, since a limit may end the search for a shorter one. */
  onLasso: (lasso: Lasso) => void = () => {}

  readonly #obligations: Obligations
  readonly #transitions: Transitions
  readonly #explored: Explored
  /** How often somebody has looked, and from some time on, all states and steps. */
  #looked = 0
  #all: StepGraph | undefined
  /** Whether the search knows all states to which these lead. */
  #isWhole = true

  constructor(obligations: Obligations, transitions: Transitions, explored: Explored) {
    this.#obligations = obligations
    this.#transitions = transitions
    this.#explored = explored
  }

  /** A shortest lasso that breaks such a promise; or that what might be one is cut off. */
  *decide(
    kind: LivenessKind,
    isDone: (state: number) => boolean,
    isAsked: (state: number) => boolean,
  ): Generator<undefined, Lasso | Cut | undefined> {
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
        const found = yield* this.#find({ isWithin: isMissing, isEntry: isAsked, isVisited: always })
        if (found === undefined || !isLasso(found)) return found
        // It may be shorter if it is asked for within the cycle.
        const other = yield* this.#find({ isWithin: isMissing, isEntry: always, isVisited: isAsked })
        return other !== undefined && lengthOf(other) < found.length ? other : found
      }
      case "leadsToAlways": {
        const escape = { isWithin: always, isEntry: isAsked, isVisited: isMissing }
        const found = yield* this.#find(escape)
        if (found === undefined || !isLasso(found)) return found
        // A lasso may be shorter if the trigger lies within its cycle.
        const inCycle = yield* this.#find({ ...escape, isEntry: always, isAlsoVisited: isAsked })
        return inCycle !== undefined && lengthOf(inCycle) < found.length ? inCycle : found
      }
    }
  }

  /** The same of the promise that something is not put off for ever, which is enabled in some states. */
  *unfair(
    strength: Fairness,
    isEnabled: (state: number) => boolean,
    isTaken: (from: number, to: number) => boolean,
  ): Generator<undefined, Lasso | Cut | undefined> {
    const [isWithin, isVisited] = strength === "weak" ? [isEnabled, always] : [always, isEnabled]
    return (yield* this.#find({ isWithin, isEntry: always, isVisited, avoids: isTaken })) ?? this.cutOff()
  }

  /** Where anything is cut off, nobody knows what is true again and again behind it. */
  cutOff(): Cut | undefined {
    for (let state = 0; state < this.#explored.states; state++) {
      if (this.#isOpen(state)) return { state, isOutside: !this.#explored.isExpanded(state) }
    }
    return undefined
  }

  #isOpen(state: number): boolean {
    return this.#explored.isCutOff(state) || this.#explored.isPartial(state)
  }

  #role(graph: StepGraph, step: number): Role {
    return this.#obligations.roles[graph.role(step)] as Role
  }

  /** A shortest lasso that escapes. */
  *#find(escape: Escape): Generator<undefined, Lasso | Cut | undefined> {
    const { memory } = this.#transitions.layout
    const graph = yield* this.#graph(escape)
    const { avoids = () => false } = escape
    graph.mayRecur = (from, step) =>
      this.#role(graph, step).mayRecur &&
      !avoids(graph.number(from), graph.number(graph.to[step] as number))
    const tail = yield* this.#stay(escape, graph)
    const open = tail.states.filter((state) => this.#explored.isExpanded(graph.number(state)))
    const isCutOff = (state: number) => this.#explored.isCutOff(graph.number(state))
    const isSpent = (state: number) => this.#explored.isSpent(graph.number(state))
    const isVisited = (state: number) => escape.isVisited(graph.number(state))
    const obligations = this.#obligations
    const components = new FairComponents(graph, obligations, memory)
    const isPossible = yield* components.find(open, isVisited, (state) => isCutOff(state) || isSpent(state))
    const { isAlsoVisited = always } = escape
    const cycles = new Cycles(graph, obligations, components, isVisited, (state) => isAlsoVisited(graph.number(state)))
    const lasso = isPossible ? yield* this.#shortest(graph, tail, components, cycles) : undefined
    let end = lasso === undefined ? tail.states.find((state) => this.#isOpen(graph.number(state))) : undefined
    if (lasso === undefined && end === undefined && tail.states.some(isSpent)) {
      // A budget leaves a promise open only if a behaviour breaks it by staying where the budget is used up.
      // Pending obligations do not count: where time stands still they could never be kept, and hide that behaviour.
      const spent = open.filter(isSpent)
      yield* components.find(spent, isVisited, () => false, false)
      end = spent.find((state) => components.of(state) !== undefined)
    }
    const cut = end !== undefined
      ? { state: graph.number(end), isOutside: !this.#explored.isExpanded(graph.number(end)) }
      : this.#isWhole
      ? undefined
      : { state: 0, isOutside: true }
    components.free()
    memory.free(tail.step)
    memory.free(tail.before)
    if (graph !== this.#all) graph.free()
    return lasso ?? cut
  }

  /** Gives the memory back. */
  free(): void {
    this.#all?.free()
    this.#all = undefined
  }

  /** The states in which a behaviour can stay, and perhaps others. Who looks often is given all of them, if there is room: they are expanded once. */
  *#graph(escape: Escape): Generator<undefined, StepGraph> {
    if (this.#all !== undefined) return this.#all
    const { states, steps } = this.#explored
    const isOften = ++this.#looked > MAX_SUBGRAPHS && this.#transitions.layout.memory.fits(bytesFor(states, steps))
    const everything: Escape = {
      isWithin: always,
      isEntry: (state) => state < this.#explored.level(1),
      isVisited: always,
    }
    const graph = yield* this.#explore(isOften ? everything : escape)
    if (isOften) this.#all = graph
    return graph
  }

  /** The states in which a behaviour can stay, and the steps that it can take there, or that are owed. */
  *#explore({ isEntry, isWithin }: Escape): Generator<undefined, StepGraph> {
    const graph = new StepGraph(this.#transitions.layout.memory, this.#explored.states)
    const expander = this.#explored.expander(this.#obligations)
    const isNew = (state: number) => graph.add(state) && this.#explored.isExpanded(state)
    const follow: Follow = (from, role, to) => {
      if (to === UNKNOWN) this.#isWhole = false
      const stays = to >= 0 && isWithin(to)
      if (stays || (this.#obligations.roles[role] as Role).owes.length > 0) graph.step(from, role, stays ? to : NOWHERE)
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

  /** Finds the shortest ways by which a behaviour comes to where it can stay for ever without doing what it must. */
  *#stay({ isEntry, isWithin }: Escape, graph: StepGraph): Generator<undefined, Tail> {
    const { memory } = this.#transitions.layout
    const queue = memory.words(graph.states)
    const [step, before] = [memory.words(graph.states), memory.words(graph.states)]
    const ends: Array<number> = []
    let [count, at, entry] = [0, 0, 0]
    while (at < count || entry < graph.states) {
      // Those at which it may begin to stay, as near to an initial state as those that were reached last.
      for (const end = graph.below(this.#explored.level(ends.length + 1)); entry < end; entry++) {
        const number = graph.number(entry)
        if (step[entry] !== NOT_REACHED || !isWithin(number) || !isEntry(number)) continue
        step[entry] = ENTERED
        queue[count++] = entry
      }
      const end = count
      for (; at < end; at++) {
        const state = queue[at] as number
        for (let next = graph.begin(state); next < graph.end(state); next++) {
          const to = graph.to[next] as number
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

  /** The shortest lasso into the fair components. It pauses only after it has reported some lasso. */
  *#shortest(
    graph: StepGraph,
    tail: Tail,
    components: FairComponents,
    cycles: Cycles,
  ): Generator<undefined, Lasso | undefined> {
    const { ends, states } = tail
    let best: Lasso | undefined
    let distance = 0
    const report = (state: number, cycle: ReadonlyArray<number>): Lasso => {
      const lasso = this.#lasso(graph, tail, cycles, state, cycle, distance + Math.max(1, cycle.length))
      this.onLasso(lasso)
      return lasso
    }
    for (let index = 0; index < states.length && (best === undefined || cycles.mayLook); index++) {
      while (index >= (ends[distance] as number)) distance++
      if (best !== undefined && distance + 1 >= best.length) break
      const state = states[index] as number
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
    { before, step }: Tail,
    cycles: Cycles,
    state: number,
    cycle: ReadonlyArray<number>,
    length: number,
  ): Lasso {
    const way: Array<number> = []
    let entry = state
    for (; step[entry] !== ENTERED; entry = before[entry] as number) way.push((step[entry] as number) - 1)
    const instances = (steps: ReadonlyArray<number>) => steps.map((step) => this.#role(graph, step).instance)
    return {
      state: graph.number(entry),
      way: instances(way.toReversed()),
      cycle: instances(cycle),
      length,
      fairness: cycles.fairness(state, cycle),
    }
  }
}
