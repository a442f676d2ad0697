/**
 * Converts decision trees to cubes. Each path of an action's tree is a guard, and its leaf lists the writes, so the trees
 * are a partitioned transition relation, as in LTSmin (Kant et al., TACAS 2015). The relation is partial: it covers only
 * the paths learned so far.
 *
 * @module
 */
import { DISABLED } from "../abi.ts"
import type { MemoizedCall } from "../memo/memoized-call.ts"
import { after } from "../step/outcomes.ts"
import { kindOf } from "../step/step-kind.ts"
import type { Transitions } from "../step/transitions.ts"
import { ADD, ANY, type Cube, type Literal, SET, UNLESS } from "./relation.ts"
import type { StateSets } from "./state-sets.ts"

/** A decision tree path on which an action is enabled, or a predicate is true. In other words, its result is not 0. */
export interface Path {
  readonly outcome: number
  /** A test for each field that the path reads. */
  readonly guard: Cube
}

/**
 * A step that may change the state: one path of an action instance's decision tree. The cube holds the path's guard and
 * its writes.
 */
export interface Move {
  readonly instance: number
  readonly cube: Cube
}

/** The estimated bytes for each field test in a guard, including its copies in the transition relation. */
const LITERAL_BYTES = 200

interface Converted {
  /** A version that increases whenever the tree learns a path or reads a newly discovered element. */
  readonly version: number
  readonly paths: ReadonlyArray<Path>
  readonly bytes: number
  moves?: ReadonlyArray<Move>
}

/**
 * Converts a model's decision trees to cubes (guards with writes). Each tree is converted again only if it has changed.
 */
export class Cubes {
  readonly #transitions: Transitions
  readonly #sets: StateSets
  readonly #converted = new Map<MemoizedCall, Converted>()

  constructor(transitions: Transitions, sets: StateSets) {
    this.#transitions = transitions
    this.#sets = sets
  }

  /** A version that increases whenever the cubes of an action may have changed, or a field is added. */
  get version(): number {
    const { instances, layout } = this.#transitions
    return instances.reduce((sum, { call }) => sum + this.#versionOf(call), layout.fieldCount)
  }

  /** Returns the paths that a state function's decision tree has learned, except those with the result 0. */
  paths(call: MemoizedCall): ReadonlyArray<Path> {
    return this.#convert(call).paths
  }

  /** Lists the learned steps of all action instances, except those that never change the state. */
  *moves(): Iterable<Move> {
    for (const [instance, { call }] of this.#transitions.instances.entries()) {
      const converted = this.#convert(call)
      yield* converted.moves ??= converted.paths.flatMap((path) => {
        const cube = this.#effect(path)
        return cube.some(({ operand, operation }) => operation === SET || operand > 0) ? [{ instance, cube }] : []
      })
    }
  }

  /**
   * Yields the guards of the steps of these kinds. A state has such a step if it satisfies one of the guards.
   *
   * @param kinds - a bit mask (`step-kind.ts`). If it includes `STUTTER`, it must include `CHANGE`. Likewise,
   * `faulty(STUTTER)` requires `faulty(CHANGE)`.
   */
  *guards(kinds: number): Iterable<Cube> {
    const { faults, instances } = this.#transitions
    for (const { call } of instances) {
      for (const path of this.paths(call)) {
        if ((kinds & kindOf(true, faults[path.outcome])) === 0) continue
        const effect = this.#effect(path)
        const alwaysChanges = effect.some(({ operand, operation, read }) =>
          operation === SET ? read !== ANY : operand > 0
        )
        if (alwaysChanges || (kinds & kindOf(false, faults[path.outcome])) !== 0) yield path.guard
        else {
          // The path writes a field without reading it. That write changes the state only if the field held a different
          // value, so add this condition to the guard.
          for (const literal of effect) {
            if (literal.operation === SET) yield [...path.guard, { ...literal, operation: UNLESS }]
          }
        }
      }
    }
  }

  /** Combines the guard and the writes of a decision tree path into one cube. */
  #effect({ outcome, guard }: Path): Cube {
    const literals = new Map(guard.map((literal) => [literal.field, literal]))
    const writes = this.#transitions.outcomes[outcome]
    for (let at = 0; at < writes.length; at += 2) {
      const [field, written] = [writes[at], writes[at + 1]]
      const read = literals.get(field)?.read ?? ANY
      if (written < 0) literals.set(field, { field, read, operation: ADD, operand: after(0, written) })
      else if (written !== read) literals.set(field, { field, read, operation: SET, operand: written })
    }
    return [...literals.values()]
  }

  #versionOf({ tree }: MemoizedCall): number {
    const { trees } = this.#transitions.calls
    return trees.paths(tree) + trees.reads(tree).size
  }

  #convert(call: MemoizedCall): Converted {
    const known = this.#converted.get(call)
    const version = this.#versionOf(call)
    if (known?.version === version) return known
    const paths = this.#list(call.tree)
    const bytes = LITERAL_BYTES * paths.reduce((sum, { guard }) => sum + guard.length, 0)
    this.#transitions.layout.memory.take(bytes - (known?.bytes ?? 0))
    const converted = { version, paths, bytes }
    this.#converted.set(call, converted)
    return converted
  }

  #list(tree: number): ReadonlyArray<Path> {
    const { trees } = this.#transitions.calls
    const paths: Array<Path> = []
    const guard: Array<Literal> = []
    /** The depth-first stack. `depth` is the guard's length at the node's parent, and `test` leads to the node. */
    const open: Array<readonly [node: number, depth: number, test?: Literal]> = [[trees.next(tree, 0, 0), 0]]
    for (let branch = open.pop(); branch !== undefined; branch = open.pop()) {
      const [node, depth, test] = branch
      guard.length = depth
      if (test !== undefined) guard.push(test)
      if (node <= 0) {
        if (-1 - node > DISABLED) paths.push({ outcome: -1 - node, guard: [...guard] })
        continue
      }
      const field = trees.fieldAt(node)
      // A path can read a field twice: if a function makes two queries of one set, each reads a newly discovered element.
      // The second read must find the same value, so follow only that branch.
      const earlier = guard.find((literal) => literal.field === field)
      if (earlier !== undefined) open.push([trees.next(tree, node, earlier.read), guard.length])
      else {
        for (let read = this.#sets.greatest[field] ?? 0; read >= 0; read--) {
          const child = trees.next(tree, node, read)
          if (child > 0 || -1 - child > DISABLED) {
            open.push([child, guard.length, { field, read, operation: ADD, operand: 0 }])
          }
        }
      }
    }
    return paths
  }
}
