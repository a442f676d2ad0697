/**
 * Transition relations as decision diagrams: unions of cubes, with shared prefixes and suffixes.
 *
 * @module
 */
import { DIAGRAM_WORK } from "../thresholds.ts"
import type { Task } from "./diagrams.ts"

/** Marks a field whose value does not matter, in a guard or a state pattern. */
export const ANY = -1

/** Adds the operand to the field's value. A literal that only tests a field is an `ADD` of 0. */
export const ADD = 0
/** Replaces the field's value with the operand. */
export const SET = 1
/** Keeps the field's value, but disables the step if that value equals the operand. */
export const UNLESS = 2

/** The guard and the effect of a step on one field. */
export interface Literal {
  readonly field: number
  /** The value that the field must have before the step, or {@link ANY}. */
  readonly read: number
  readonly operation: typeof ADD | typeof SET | typeof UNLESS
  readonly operand: number
}

/** A guard with its writes, given as one literal per field. Fields without a literal keep their values. */
export type Cube = ReadonlyArray<Literal>

/**
 * An edge in a relation's diagram. It applies one operation to the field at this level. `below` is the relation to
 * apply to the lower levels afterwards.
 */
export interface Arc extends Pick<Literal, "operation" | "operand"> {
  readonly below: Relation
}

/**
 * A transition relation: a union of cubes (guards with writes), stored as a decision diagram. The terminal node, at
 * level 0, is the identity relation.
 */
export interface Relation {
  /** An ID that is unique among the relations of one search. */
  readonly id: number
  /** The level of this node: the highest level that any of its cubes reads or writes. */
  readonly level: number
  /** The arcs that apply only if this level's field has a certain value, indexed by that value. */
  readonly byValue: ReadonlyArray<ReadonlyArray<Arc> | undefined>
  /** The arcs that apply to any value. */
  readonly always: ReadonlyArray<Arc>
  /** The cubes that neither read nor write this level's field. */
  readonly rest: Relation | undefined
  /** Used for counting transitions. In a terminal node, it says how many cubes end there. Elsewhere it is 0. */
  readonly cubes: number
}

/** Whether any arc of a relation's top node can fire when that node's field is 0. */
export const appliesToZero = ({ always, byValue }: Relation): boolean => always.length > 0 || byValue[0] !== undefined

/** A node of a trie of cubes, from which a relation is built. */
interface Prefix {
  readonly literal: Literal | undefined
  readonly level: number
  children: Map<string, Prefix> | undefined
  ending: number
  relation: Relation | undefined
}

const NO_ARCS: Relation["byValue"] = []

/**
 * A special identity relation, with which saturation starts. Firing an ordinary identity relation returns the set
 * immediately, since the set is assumed to be saturated already. Firing this relation traverses the set, and so
 * saturates it.
 */
export const UNSATURATED: Relation = { id: 0, level: 0, byValue: NO_ARCS, always: [], rest: undefined, cubes: 1 }

const labelOf = ({ field, operand, operation, read }: Literal): string => `${field} ${read} ${operation} ${operand}`

/** A map key that is equal only for equal cubes. */
export const labelOfCube = (cube: Cube): string => cube.map(labelOf).join()

/** Builds the relations of one search. */
export class Relations {
  #count = 0;

  /** The union of some cubes, or `undefined` if there are none. It is valid until the levels are renumbered. */
  *of(cubes: Iterable<Cube>, levelOf: ReadonlyArray<number>): Task<Relation | undefined> {
    const prefixes: Array<Prefix> = []
    const prefix = (literal: Literal | undefined): Prefix => {
      const level = literal === undefined ? 0 : levelOf[literal.field]
      return prefixes[prefixes.length] = { literal, level, children: undefined, ending: 0, relation: undefined }
    }
    const root = prefix(undefined)
    let work = 0
    for (const cube of cubes) {
      let node = root
      for (const literal of cube.toSorted((one, other) => levelOf[other.field] - levelOf[one.field])) {
        const children = node.children ??= new Map<string, Prefix>()
        const label = labelOf(literal)
        const known = children.get(label)
        node = known ?? prefix(literal)
        if (known === undefined) children.set(label, node)
      }
      node.ending++
      if (++work % DIAGRAM_WORK === 0) yield
    }
    // Convert the trie bottom-up. Parents were created before their children, so reverse order visits children first.
    const shared = new Map<string, Relation>()
    for (const node of prefixes.toReversed()) {
      node.relation = this.#convert(node, shared)
      if (++work % DIAGRAM_WORK === 0) yield
    }
    return root.relation
  }

  /**
   * Converts a trie node to a relation. The node's children may be at different levels, so the result is a chain with
   * one `Relation` per level. The chain is linked by `rest`, from the highest level down.
   */
  #convert({ children, ending }: Prefix, shared: Map<string, Relation>): Relation | undefined {
    const unique = (key: string, make: () => Omit<Relation, "id">): Relation => {
      const known = shared.get(key)
      if (known !== undefined) return known
      const { always, byValue, cubes, level, rest } = make()
      const relation = { id: ++this.#count, level, byValue, always, rest, cubes }
      shared.set(key, relation)
      return relation
    }
    let chain = ending === 0 ? undefined : unique(String(ending), () => ({ ...UNSATURATED, cubes: ending }))
    if (children === undefined) return chain
    const byLevel = Map.groupBy(children, ([, { level }]) => level)
    for (const [level, group] of [...byLevel].toSorted(([one], [other]) => one - other)) {
      const rest = chain
      const key = `${rest?.id}/${group.map(([label, { relation }]) => `${label} ${relation!.id}`).toSorted().join()}`
      chain = unique(key, () => {
        const byValue: Array<Array<Arc> | undefined> = []
        const always: Array<Arc> = []
        for (const [, { literal, relation }] of group) {
          const { operand, operation, read } = literal!
          const arcs = read === ANY ? always : byValue[read] ??= []
          arcs.push({ operation, operand, below: relation! })
        }
        return { level, byValue, always, rest, cubes: 0 }
      })
    }
    return chain
  }
}
