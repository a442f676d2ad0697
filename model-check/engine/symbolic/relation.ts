/**
 * Transition relations as decision diagrams: unions of cubes, with shared prefixes and suffixes.
 *
 * @module
 */
import { DIAGRAM_WORK } from "../thresholds.ts"
import type { Task } from "./diagrams.ts"

/** A wildcard for the value that a literal requires. */
export const ANY = -1

/** The operation that adds the operand to the value. With the operand 0, the literal is only a test. */
export const ADD = 0
/** The operation that replaces the value with the operand. */
export const SET = 1
/** The operation that keeps the value, and fails if the value equals the operand. */
export const UNLESS = 2

/** The guard and the effect of a step on one field. */
export interface Literal {
  readonly field: number
  /** The required value, or {@link ANY}. */
  readonly read: number
  readonly operation: typeof ADD | typeof SET | typeof UNLESS
  readonly operand: number
}

/** A conjunction of literals on distinct fields. All other fields keep their values. */
export type Cube = ReadonlyArray<Literal>

/**
 * An edge of a relation's diagram: an operation on the field at this level. `below` holds the remaining literals of the
 * cubes that share this operation.
 */
export interface Arc extends Pick<Literal, "operation" | "operand"> {
  readonly below: Relation
}

/**
 * A transition relation: a union of cubes (guards with writes), stored as a decision diagram. The terminal node, at
 * level 0, is the identity relation.
 */
export interface Relation {
  /** Unique among the relations of one search. */
  readonly id: number
  /** The highest level that a cube mentions. */
  readonly level: number
  /** The arcs that require a certain value at this level, indexed by that value. */
  readonly byValue: ReadonlyArray<ReadonlyArray<Arc> | undefined>
  /** The arcs that apply to any value. */
  readonly always: ReadonlyArray<Arc>
  /** The cubes that do not mention this level. */
  readonly rest: Relation | undefined
  /**
   * In a terminal node (level 0): the number of cubes whose path ends here, for counting transitions. It is 0 in all
   * other nodes.
   */
  readonly cubes: number
}

/** Whether a relation has an arc at its highest level that applies to the value 0. */
export const appliesToZero = ({ always, byValue }: Relation): boolean => always.length > 0 || byValue[0] !== undefined

/** A node of the prefix tree from which a relation is built. */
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
    // A prefix was created before its extensions, so the reverse order visits children first.
    const shared = new Map<string, Relation>()
    for (const node of prefixes.toReversed()) {
      node.relation = this.#convert(node, shared)
      if (++work % DIAGRAM_WORK === 0) yield
    }
    return root.relation
  }

  /**
   * Converts a node of the prefix tree to a relation. The node's children may be at different levels. Each of those
   * levels becomes one `Relation`, whose `rest` points to the relation for the next lower one.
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
