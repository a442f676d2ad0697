/**
 * Verification conditions for one size, with the quantifiers written out. The solver can decide these, and they prove
 * nothing: `sat` suggests a counterexample, and `unsat` suggests which lemmas matter.
 *
 * @module
 */
import { range } from "../../../src/model/variables/domain.ts"
import { binders, type Formula, not, numeral } from "../logic/formula.ts"
import { type Environment, product, type Structure, type Tuple, type Value } from "../logic/structure.ts"
import { BOOL, INT, NONLINEAR, type Sort } from "../logic/vocabulary.ts"
import type { Cell } from "../translation/layout.ts"
import { primed } from "../translation/local-state.ts"
import { parametersOf, PATH, type Step } from "../translation/step.ts"
import type { Translation } from "../translation/translation.ts"
import {
  abbreviationsOf,
  type Condition,
  constantsOf,
  declaration,
  formulasOf,
  nextState,
  UNINTERPRETED_ARITHMETIC,
} from "./query.ts"
import type { Session } from "./solver.ts"

export interface Bounds {
  /** The number of names by prefix. */
  readonly sizes: { readonly [prefix: string]: number }
  /** The integers that states and messages may hold: these, or this many of the solver's choice. */
  readonly integers: ReadonlyArray<number> | number
  /** Whether sizes, positions and arithmetic have their real meaning, and not only their axioms. */
  readonly isExact: boolean
}

/** The name of an assumption in an unsatisfiable core. */
export const assumptionName = (index: number): string => `assumption${index}`

const call = (symbol: string, args: ReadonlyArray<string>): string =>
  args.length === 0 ? symbol : `(${symbol} ${args.join(" ")})`

const literal = (sort: Sort, value: Value): string => {
  if (sort === INT) return numeral(value as number).text
  return sort === BOOL ? String(value) : `${sort.name}.${value}`
}

export class FiniteQuery {
  readonly #translation: Translation
  readonly #bounds: Bounds
  /** The terms for the elements of each sort. */
  readonly #domains: ReadonlyMap<string, ReadonlyArray<string>>

  constructor(translation: Translation, bounds: Bounds) {
    const { integers, sizes } = bounds
    const points = typeof integers === "number"
      ? range(1, integers).map((index) => `point${index}`)
      : integers.map((value) => literal(INT, value))
    this.#translation = translation
    this.#bounds = bounds
    this.#domains = new Map([
      [INT.name, points],
      ...translation.space.vocabulary.sorts.map((sort) =>
        [sort.name, sort.elements(sizes).map((element) => literal(sort, element))] as const
      ),
    ])
  }

  #domain(sort: string): ReadonlyArray<string> {
    return this.#domains.get(sort)!
  }

  #tuples(sorts: ReadonlyArray<string>): ReadonlyArray<ReadonlyArray<string>> {
    return product(sorts.map((sort) => this.#domain(sort)))
  }

  #ground(formula: Formula, values: { readonly [variable: string]: string } = {}): string {
    const { bound, operands, operator } = formula
    if (Object.hasOwn(values, operator)) return values[operator]
    if (operator !== "exists") return call(operator, operands.map((operand) => this.#ground(operand, values)))
    const instances = this.#tuples(bound.map(({ sort }) => sort)).map((tuple) =>
      this.#ground(operands[0], {
        ...values,
        ...Object.fromEntries(bound.map(({ name }, index) => [name, tuple[index]])),
      })
    )
    return call("or", instances)
  }

  /** The number of symbols in the formulas of a condition, once their quantifiers are written out. */
  symbols({ assumptions, conclusion, step }: Condition): number {
    const total = (formulas: ReadonlyArray<Formula>): number =>
      formulas.reduce((sum, { bound, operands }) => {
        const instances = bound.reduce((count, { sort }) => count * this.#domain(sort).length, 1)
        return sum + 1 + instances * total(operands)
      }, 0)
    const { abbreviations, formulas } = formulasOf(this.#translation, step)
    return total([...assumptions, ...formulas, ...abbreviations.map(({ body }) => body), conclusion])
  }

  #isInRange(term: string): string {
    return call("or", this.#domain(INT.name).map((point) => `(= ${term} ${point})`))
  }

  /** In an exact query, a relation holds only of integers in range, so that the decoded state has all of its tuples. */
  #declare(cell: Cell): string {
    const parameters = parametersOf(cell)
    const integers = parameters.filter(({ sort }) => sort === INT.name)
    if (!this.#bounds.isExact || integers.length === 0 || cell.result !== BOOL) return declaration(cell)
    const raw = `${cell.name}.raw`
    const body = call("and", [
      call(raw, parameters.map(({ name }) => name)),
      ...integers.map(({ name }) => this.#isInRange(name)),
    ])
    return `${declaration({ ...cell, name: raw })}(define-fun ${cell.name} ${binders(parameters)} Bool ${body})`
  }

  /** Fixes the symbols that the sizes determine. */
  #meanings(): ReadonlyArray<string> {
    const { sizes } = this.#bounds
    const { rigid, space: { vocabulary } } = this.#translation
    const positions = range(0, Math.max(0, ...Object.values(sizes)) - 1)
    const elements = (sort: Sort): Tuple =>
      vocabulary.sorts.find((finite) => finite === sort)?.elements(sizes) ?? positions
    return rigid.filter(({ isStructural }) => isStructural).flatMap(({ meaning, name, parameters, result }) =>
      product(parameters.map(elements)).map((args) => {
        const application = call(name, args.map((arg, index) => literal(parameters[index], arg)))
        return `(= ${application} ${literal(result, meaning(sizes, args))})`
      })
    )
  }

  text({ assumptions, conclusion, step }: Condition): string {
    const { integers, isExact } = this.#bounds
    const { rigid, space } = this.#translation
    const numbers = space.cells.filter(({ result }) => result.name === INT.name).flatMap((cell) =>
      this.#tuples(cell.parameters.map(({ name }) => name)).flatMap((
        key,
      ) => [call(cell.name, key), call(primed(cell), key)])
    )
    const constants = step.constants.filter(({ name, sort }) => sort === INT.name && name !== PATH.text)
    const assertions = [
      ...[...rigid.flatMap(({ axioms }) => axioms), ...step.given, not(conclusion)].map((formula) =>
        this.#ground(formula)
      ),
      ...assumptions.map((formula, index) => `(! ${this.#ground(formula)} :named ${assumptionName(index)})`),
      // Quantifiers are written out over the range only, so every stored integer must lie in it.
      ...[...numbers, ...constants.map(({ name }) => name)].map((term) => this.#isInRange(term)),
      ...isExact ? this.#meanings() : [],
    ]
    const constructors = (sort: string): string => this.#domain(sort).map((element) => `(${element})`).join(" ")
    return [
      ...space.vocabulary.sorts.map(({ name }) => `(declare-datatypes ((${name} 0)) ((${constructors(name)})))`),
      ...typeof integers === "number"
        ? this.#domain(INT.name).map((point) => `(declare-const ${point} Int)`)
        : [],
      ...isExact
        ? Object.entries(NONLINEAR).map(([name, { definition }]) =>
          `(define-fun ${name} ((x Int) (n Int)) Int ${definition})`
        )
        : [UNINTERPRETED_ARITHMETIC],
      ...[...rigid, ...this.#translation.witnesses].map(declaration),
      ...space.cells.map((cell) => this.#declare(cell)),
      ...constantsOf(step),
      ...abbreviationsOf(this.#translation, step, (formula) => this.#ground(formula)),
      ...nextState(this.#translation, step, () => true, (formula) => this.#ground(formula)),
      ...assertions.map((assertion) => `(assert ${assertion})`),
    ].join("\n")
  }

  /** The solver's model: the cells before the step, the unknowns, and the constants of the step. */
  model(session: Session, step: Step): { readonly structure: Structure; readonly constants: Environment } {
    const { rigid, space } = this.#translation
    const constructors = new Map(
      space.vocabulary.sorts.flatMap((sort) =>
        sort.elements(this.#bounds.sizes).map((element) => [literal(sort, element), element] as const)
      ),
    )
    const valuesOf = (terms: ReadonlyArray<string>): Tuple =>
      session.values(terms).map((text) =>
        constructors.get(text) ?? JSON.parse(text.replace(/^\(- (\d+)\)$/, "-$1")) as Value
      )
    const elements = new Map(Array.from(this.#domains, ([sort, terms]) => [sort, valuesOf(terms)]))
    const tables = new Map([...rigid, ...space.cells].map(({ name, parameters }) => {
      const sorts = parameters.map((sort) => sort.name)
      const values = valuesOf(this.#tuples(sorts).map((args) => call(name, args)))
      const rows = product(sorts.map((sort) => elements.get(sort)!))
      return [name, new Map(rows.map((args, index) => [args.join(), values[index]]))]
    }))
    const constants = valuesOf(step.constants.map(({ name }) => name))
    return {
      structure: {
        elements: (sort) => [...new Set(elements.get(sort))],
        value: (symbol, args) => tables.get(symbol)!.get(args.join())!,
        tuples: () => undefined,
      },
      constants: Object.fromEntries(step.constants.map(({ name }, index) => [name, constants[index]])),
    }
  }
}
