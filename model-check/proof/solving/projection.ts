/**
 * Projections: "some message with these fields was sent" becomes a relation of its own. The solver then needs no witness
 * for the other fields, which keeps it from instantiating quantifiers in circles.
 *
 * This is sound because the new relation can be interpreted as the true projection, of which everything asserted here
 * holds. It needs relations that only grow.
 *
 * @module
 */
import {
  and,
  apply,
  binders,
  exists,
  FALSE,
  forall,
  type Formula,
  implies,
  occurrences,
  or,
  partsOf,
  rebuild,
  termsOf,
} from "../logic/formula.ts"
import type { Cell } from "../translation/layout.ts"
import { primed } from "../translation/local-state.ts"
import { parametersOf, type Step } from "../translation/step.ts"

interface Projection {
  readonly name: string
  readonly cell: Cell
  /** For each parameter of the cell, whether the projection has it. */
  readonly mask: ReadonlyArray<boolean>
}

const select = <A>({ mask }: Projection, all: ReadonlyArray<A>): ReadonlyArray<A> =>
  all.filter((_, index) => mask[index])

const atomOf = (projection: Projection): Formula =>
  apply(projection.name, ...termsOf(select(projection, parametersOf(projection.cell))))

export class Projections {
  readonly #relations: ReadonlyMap<string, Cell>
  readonly #used = new Map<string, Projection>()

  constructor(relations: ReadonlyArray<Cell>) {
    this.#relations = new Map(relations.flatMap((cell) => [[cell.name, cell], [primed(cell), cell]]))
  }

  /** The formula with projections in the place of variables that occur in one atom only. */
  apply(formula: Formula): Formula {
    if (formula.operands.length === 0) return formula
    const operands = formula.operands.map((operand) => this.apply(operand))
    if (formula.operator !== "exists") return rebuild(formula, operands)
    const body = operands[0]
    // `∃x. R(x, t) ∧ φ` means `(∃x. R(x, t)) ∧ φ` only if `x` occurs nowhere else.
    const isLoose = ({ text }: Formula): boolean =>
      formula.bound.some(({ name }) => name === text) && occurrences(body, text) === 1
    const conjuncts = partsOf("and", body).map((atom) => {
      const cell = this.#relations.get(atom.operator)
      if (cell === undefined || !atom.operands.some(isLoose)) return atom
      const mask = atom.operands.map((operand) => !isLoose(operand))
      const name = `${cell.name}/${mask.map(Number).join("")}`
      const projection = { name, cell, mask }
      this.#used.set(name, projection)
      return apply(atom.operator === cell.name ? name : `${name}@`, ...select(projection, atom.operands))
    })
    return exists(formula.bound, and(...conjuncts))
  }

  /** Declares the projections that were used, before and after a step. */
  declarations(step: Step): ReadonlyArray<string> {
    const used = [...this.#used.values()]
    const symbols = used.flatMap((projection) => {
      const { cell, mask, name } = projection
      const own = select(projection, parametersOf(cell))
      const added = exists(parametersOf(cell).filter((_, index) => !mask[index]), step.added(cell))
      return [
        `(declare-fun ${name} (${own.map(({ sort }) => sort).join(" ")}) Bool)`,
        `(define-fun ${name}@ ${binders(own)} Bool ${or(step.isInitial ? FALSE : atomOf(projection), added).text})`,
      ]
    })
    // The converse, that a projection has a witness, is left out: it is the axiom that the solver would circle on.
    const inclusions = used.flatMap((coarse) => {
      const { cell } = coarse
      const isFiner = (fine: Projection): boolean =>
        fine !== coarse && fine.cell === cell &&
        coarse.mask.every((isIncluded, index) => !isIncluded || fine.mask[index])
      return [{ name: cell.name, cell, mask: coarse.mask.map(() => true) }, ...used].filter(isFiner)
        .map((fine) => forall(select(fine, parametersOf(cell)), implies(atomOf(fine), atomOf(coarse))))
    })
    return [...symbols, ...inclusions.map(({ text }) => `(assert ${text})`)]
  }
}
