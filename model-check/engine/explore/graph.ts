/**
 * Collects the state graph of a small model as plain data, by observing a search.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { PlainState } from "../../../src/model/trace.ts"
import { LimitReached, type Memory } from "../memory.ts"
import type { StateGraph } from "../report.ts"
import type { Observer } from "../step/observer.ts"
import type { Transitions } from "../step/transitions.ts"
import { ExplicitSearch } from "./explicit-search.ts"

/** The model has more states than the limit. */
export class TooLarge extends Error {}

/** The memory per field of a stored state, in bytes. */
const PER_FIELD = 40
/** The memory per stored step, in bytes. */
const STEP = 150

/** A step out of a state. */
interface Edge {
  readonly instance: number
  readonly to: number
}

/** Records all states and steps. */
class Graph implements Observer {
  readonly #transitions: Transitions
  readonly #limit: number
  readonly #states: Array<PlainState> = []
  /** The outgoing steps of each state, indexed by state ID. */
  readonly #edges: Array<Array<Edge>> = []
  readonly #initial: Array<number> = []

  constructor(transitions: Transitions, limit: number) {
    this.#transitions = transitions
    this.#limit = limit
  }

  found(state: number, from: number, _instance: number, words: Int32Array, base: number): void {
    if (state >= this.#limit) throw new TooLarge()
    const { layout } = this.#transitions
    layout.memory.take(PER_FIELD * layout.fieldCount)
    this.#states.push(layout.plain(words, base))
    this.#edges.push([])
    if (from < 0) this.#initial.push(state)
  }

  step(from: number, instance: number, to: number): void {
    this.#transitions.layout.memory.take(STEP)
    this.#edges[from]?.push({ instance, to })
  }

  /** The graph, renumbered breadth-first in action order, because the search's own order depends on its caches. */
  get graph(): StateGraph {
    const order = [...this.#initial]
    const numbers = new Map(order.map((state, number) => [state, number]))
    const edges: Array<StateGraph["edges"][number]> = []
    for (const state of order) {
      const steps = this.#edges[state].toSorted((one, other) => one.instance - other.instance)
      for (const { instance, to } of steps) {
        if (!numbers.has(to)) numbers.set(to, order.push(to) - 1)
        const { name, parameters } = this.#transitions.instances[instance].call.callee
        const [from, reached] = [numbers.get(state) as number, numbers.get(to) as number]
        edges.push({ from, to: reached, action: name, parameters })
      }
    }
    const states = order.map((state) => this.#states[state])
    return { states, initial: this.#initial.map((_, number) => number), edges }
  }
}

/** A listing of all reachable states and steps. */
export class GraphSearch {
  readonly #search: ExplicitSearch
  #graph: Graph | undefined

  /**
   * @param memory - the memory budget to charge.
   * @throws a ModelError.
   */
  constructor(model: AnyModel, limit: number, memory: Memory) {
    const observe = (transitions: Transitions) => this.#graph = new Graph(transitions, limit)
    // Search without the model's properties, because only its states and steps are wanted.
    const options = { memory: memory.limit, symmetry: false }
    this.#search = new ExplicitSearch({ ...model, properties: {} }, options, { memory, observe })
  }

  /**
   * Lists states and steps until all are listed, or until `milliseconds` have passed.
   *
   * @returns whether all are listed.
   * @throws {@link TooLarge}, LimitReached, or a ModelError.
   */
  run(milliseconds: number): boolean {
    const over = this.#search.run(milliseconds)
    if (over && this.#search.report().stopped === "memory") throw new LimitReached()
    return over
  }

  /** The graph listed so far. */
  get graph(): StateGraph {
    return (this.#graph as Graph).graph
  }
}
