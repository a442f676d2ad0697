/**
 * Steps: the next value of every cell, for some paths of a transition or for the start of all processes. The solver and
 * the comparison with the engine use the same definitions.
 *
 * @module
 */
import {
  and,
  apply,
  equal,
  FALSE,
  forall,
  type Formula,
  ifThenElse,
  not,
  numeral,
  or,
  substitute,
  termsOf,
  TRUE,
  type Variable,
} from "../logic/formula.ts"
import { INT } from "../logic/vocabulary.ts"
import { allEqual } from "../symbolic/list.ts"
import type { Cell } from "./layout.ts"
import { tupleVariables } from "./local-state.ts"
import { SELF } from "./role.ts"
import type { Path, Transition } from "./transition.ts"

/** The constant that selects a path. */
export const PATH = apply("path")

/** The parameter of a cell that selects a process. */
const OWNER = apply("who")

export interface Step {
  /** The constants that the solver chooses. */
  readonly constants: ReadonlyArray<Variable>
  /** The conditions under which the step is taken. */
  readonly given: ReadonlyArray<Formula>
  /** The next value of a cell in terms of `parametersOf(cell)`; nothing if the step leaves it alone. */
  readonly next: (cell: Cell) => Formula | undefined
  /** The tuples that the step adds to a relation of messages, in the same terms. */
  readonly added: (cell: Cell) => Formula
  readonly isInitial: boolean
}

export const parametersOf = (cell: Cell): ReadonlyArray<Variable> => [
  ...cell.parameters.slice(0, cell.keyLength).map((sort) => ({ name: OWNER.text, sort: sort.name })),
  ...tupleVariables(cell),
]

export const oldValue = (cell: Cell): Formula => apply(cell.name, ...termsOf(parametersOf(cell)))

/** The step that changes nothing. */
export const STUTTER: Step = { constants: [], given: [], next: () => undefined, added: () => FALSE, isInitial: false }

/** The step along one of `paths`. */
export const stepAlong = ({ facts, guard, parameters }: Transition, paths: ReadonlyArray<Path>): Step => {
  const isTaken = (index: number): Formula => paths.length === 1 ? TRUE : equal(PATH, numeral(index))
  // A handler changes only the cells of its own process.
  const isOwn = ({ keyLength }: Cell): Formula => keyLength === 0 ? TRUE : equal(OWNER, SELF)
  const added = (cell: Cell): Formula =>
    and(isOwn(cell), or(...paths.map(({ sends }, index) => and(isTaken(index), sends.get(cell) ?? FALSE))))
  /** The guard of a delivery is the tuple of its message. */
  const consumed = (cell: Cell): Formula =>
    cell.name !== guard.operator ? FALSE : and(
      or(...paths.map(({ consumes }, index) => consumes ? isTaken(index) : FALSE)),
      allEqual(termsOf(parametersOf(cell)), guard.operands),
    )
  return {
    constants: [...parameters, { name: PATH.text, sort: INT.name }],
    given: [guard, ...facts, or(...paths.map(({ when }, index) => and(isTaken(index), when)))],
    added,
    next: (cell) => {
      const old = oldValue(cell)
      const own = paths.reduce(
        (rest, { writes }, index) => ifThenElse(isTaken(index), writes.get(cell) ?? rest, rest),
        old,
      )
      const written = ifThenElse(isOwn(cell), own, old)
      const [gained, lost] = [added(cell), consumed(cell)]
      // A message that is consumed and sent again in one step stays in flight.
      const next = gained.text === FALSE.text && lost.text === FALSE.text
        ? written
        : or(and(written, not(lost)), gained)
      return next.text === old.text ? undefined : next
    },
    isInitial: false,
  }
}

/** The start of all processes. A cell that no start writes, such as a field of another variant, stays arbitrary. */
export const initialStep = (starts: ReadonlyArray<Transition>): Step => {
  const pathsOf = (cell: Cell): ReadonlyArray<Path> => starts.find(({ role }) => role.name === cell.owner)!.paths
  const added = (cell: Cell): Formula =>
    substitute(or(...pathsOf(cell).map(({ sends, when }) => and(when, sends.get(cell) ?? FALSE))), SELF.text, OWNER)
  return {
    constants: [],
    given: starts.flatMap(({ facts, parameters, paths }) =>
      // The conditions of the paths include the properties of their witnesses.
      [...facts, or(...paths.map(({ when }) => when))].map((fact) => forall(parameters, fact))
    ),
    added,
    next: (cell) => {
      // No step changes a heap.
      if (cell.owner === undefined) return undefined
      const paths = pathsOf(cell)
      const valueOn = ({ writes }: Path): Formula => writes.get(cell) ?? oldValue(cell)
      // The conditions are exhaustive, so the last path needs none.
      const own = paths.slice(0, -1).reduce(
        (rest, path) => ifThenElse(path.when, valueOn(path), rest),
        valueOn(paths.at(-1)!),
      )
      const [written, gained] = [substitute(own, SELF.text, OWNER), added(cell)]
      return gained.text === FALSE.text ? written : or(written, gained)
    },
    isInitial: true,
  }
}
