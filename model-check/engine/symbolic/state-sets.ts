/**
 * Sets of a model's states as decision diagrams, with one level per field of the layout, and conversions between these
 * sets and single states.
 *
 * @module
 */
import type { Layout } from "../state/layout.ts"
import { after, type Written } from "../step/outcomes.ts"
import { Diagrams, EMPTY, ZEROS } from "./diagrams.ts"
import { ANY } from "./relation.ts"

/** A state: a value ID or count per field. Missing trailing fields are 0. In a *pattern*, a field may be `ANY`. */
export type State = Int32Array

/** The state after a step. */
export const successor = (layout: Layout, state: State, writes: Written): State => {
  const next = new Int32Array(layout.fieldCount)
  next.set(state)
  for (let at = 0; at < writes.length; at += 2) next[writes[at]] = after(next[writes[at]], writes[at + 1])
  return next
}

/** Stores sets of a model's states as decision diagrams. A field that has no level yet is 0 in every state. */
export class StateSets {
  readonly diagrams: Diagrams
  /** The field of each level. Level 0 has none. */
  fieldAt: ReadonlyArray<number> = [-1]
  /** The level of each field. */
  levelOf: ReadonlyArray<number> = []
  /** The greatest value of each field in the states that were passed to {@link admit} or {@link settled}. */
  readonly greatest: Array<number> = []

  readonly #layout: Layout

  constructor(layout: Layout) {
    this.#layout = layout
    this.diagrams = new Diagrams(layout.memory)
  }

  /**
   * Sets the variable order, by assigning a diagram level to each field.
   *
   * @param order - all fields, from the bottom level up.
   * @param keepsSets - true if `order` only inserts new fields. Otherwise all existing sets become invalid.
   */
  arrange(order: ReadonlyArray<number>, keepsSets: boolean): void {
    const before = this.fieldAt
    const levelOf = Array<number>(order.length).fill(0)
    order.forEach((field, index) => levelOf[field] = index + 1)
    this.fieldAt = [-1, ...order]
    this.levelOf = levelOf
    if (keepsSets) this.diagrams.relevel((level) => levelOf[before[level]])
    else this.diagrams.collect()
  }

  /** Builds the set that contains only this state. */
  singleton(state: State): number {
    const { diagrams, fieldAt } = this
    let node = ZEROS
    for (let level = 1; level < fieldAt.length; level++) {
      const base = diagrams.open()
      diagrams.edge(state[fieldAt[level]] ?? 0, node)
      node = diagrams.close(level, base)
    }
    return node
  }

  /**
   * Picks a member of a non-empty set, and writes its non-zero fields into `state`. At each node, `choose` receives the
   * number of edges, and returns the index of the edge to follow.
   */
  pick(set: number, state: State, choose: (edges: number) => number = () => 0): State {
    const { diagrams } = this
    for (let node = set; node !== ZEROS;) {
      const first = diagrams.first(node)
      const at = first + 2 * choose((diagrams.end(node) - first) / 2)
      state[this.fieldAt[diagrams.level(node)]] = diagrams.edges[at]
      node = diagrams.edges[at + 1]
    }
    return state
  }

  /** Finds a state in a set that matches a pattern. It visits each node at most once. */
  find(set: number, pattern: State): State | undefined {
    const { diagrams, fieldAt } = this
    if (set === EMPTY || pattern.subarray(this.levelOf.length).some((value) => value > 0)) return undefined
    /**
     * For each level, the next lower level at which the pattern needs a non-zero value. An edge that skips that level
     * gives it the value 0. Such an edge cannot match, so the traversal does not follow it.
     */
    const required = [0]
    for (let level = 0; level < fieldAt.length; level++) {
      required.push(level > 0 && pattern[fieldAt[level]] > 0 ? level : required[level])
    }
    if (diagrams.level(set) < required[fieldAt.length]) return undefined
    const { edges } = diagrams
    diagrams.startTraversal()
    /** The depth-first stack, as flat pairs of a node and the position of its next edge to try. */
    const path = [set, diagrams.first(set)]
    while (path[path.length - 2] !== ZEROS) {
      const node = path[path.length - 2]
      const level = diagrams.level(node)
      const wanted = pattern[fieldAt[level]] ?? 0
      const end = diagrams.end(node)
      let at = path[path.length - 1]
      for (; at < end; at += 2) {
        if (wanted !== ANY && wanted !== edges[at]) continue
        if (diagrams.level(edges[at + 1]) >= required[level] && diagrams.visit(edges[at + 1])) break
      }
      if (at < end) {
        path[path.length - 1] = at + 2
        path.push(edges[at + 1], diagrams.first(edges[at + 1]))
      } else if ((path.length -= 2) === 0) return undefined
    }
    const state = new Int32Array(this.#layout.fieldCount)
    for (let at = 0; at < path.length - 2; at += 2) state[fieldAt[diagrams.level(path[at])]] = edges[path[at + 1] - 2]
    return state
  }

  /**
   * Widens the layout's fields, so that every state of the set can be packed into a vector. Saturation adds to bags
   * without calling the model, so it can produce counts that the layout has not seen.
   */
  admit(set: number): void {
    const { diagrams } = this
    for (const node of diagrams.nodesOf(set)) {
      this.#admit(this.fieldAt[diagrams.level(node)], diagrams.edges[diagrams.end(node) - 2])
    }
  }

  /** Widens the fields of the bag elements that these writes add to, so that any known state's successor fits. */
  admitStep(writes: Written): void {
    for (let at = 0; at < writes.length; at += 2) {
      if (writes[at + 1] < 0) this.#layout.count(writes[at], after(this.greatest[writes[at]] ?? 0, writes[at + 1]))
    }
  }

  /**
   * Packs a state into a vector, after widening and repositioning the layout's fields as needed. Fields may move, so no
   * model function may be running.
   */
  settled(state: State): Int32Array {
    for (let field = 0; field < state.length; field++) if (state[field] > 0) this.#admit(field, state[field])
    this.#layout.settle()
    return this.pack(state)
  }

  /** Packs a state into a vector, writing 0 for `ANY`. The layout's fields must already be wide enough. */
  pack(state: State): Int32Array {
    const layout = this.#layout
    const words = new Int32Array(layout.stride)
    for (let field = 0; field < state.length; field++) if (state[field] > 0) layout.set(words, 0, field, state[field])
    return words
  }

  unpack(words: Int32Array): State {
    return Int32Array.from({ length: this.#layout.fieldCount }, (_, field) => this.#layout.get(words, 0, field))
  }

  #admit(field: number, value: number): void {
    const { greatest } = this
    while (greatest.length <= field) greatest.push(0)
    if (value <= greatest[field]) return
    greatest[field] = value
    if (this.#layout.slots[this.#layout.slotOf[field]].kind === "bag") this.#layout.count(field, value)
  }
}
