/**
 * The vocabulary of a proof: its sorts, and its rigid symbols, whose value is the same in every state. Each symbol has
 * axioms for the solver, and a meaning in every finite instance. The axioms must be true of that meaning.
 *
 * @module
 */
import { range, subsets } from "../../../src/model/variables/domain.ts"
import {
  and,
  apply,
  equal,
  exists,
  forall,
  type Formula,
  implies,
  less,
  not,
  numeral,
  or,
  symbolsOf,
  type Variable,
  within,
} from "./formula.ts"
import type { Tuple, Value } from "./structure.ts"

/** The values of a proof's unknowns in a finite instance. */
export type Values = { readonly [unknown: string]: unknown }

export interface Sort {
  readonly name: string
}

export const INT: Sort = { name: "Int" }
export const BOOL: Sort = { name: "Bool" }

/** An uninterpreted sort. */
export interface FiniteSort extends Sort {
  readonly elements: (values: Values) => Tuple
}

/** The sort of the names `p1`, `p2`, …. */
export interface NameSort extends FiniteSort {
  readonly prefix: string
  readonly count: Formula
  /** The position of a name in the list, from 0, and its inverse. */
  readonly index: (name: Formula) => Formula
  readonly member: (index: Formula) => Formula
  /** JavaScript's `<` on strings. */
  readonly precedes: (one: Formula, other: Formula) => Formula
  /** The sets of more than half of the names. */
  readonly majorities: FiniteSort
  readonly isInMajority: (majority: Formula, name: Formula) => Formula
  /** The pairs of one of these names and one of `second`. The first call declares them. */
  readonly pairsWith: (second: NameSort) => PairSort
}

/** The ordered pairs of names of two sorts. In a finite instance, the pair of `p1` and `q2` is `p1.q2`. */
export interface PairSort extends FiniteSort {
  readonly first: NameSort
  readonly second: NameSort
  readonly pair: (first: Formula, second: Formula) => Formula
}

/** The strings with a name, an integer or a pair between two texts. To the solver it is the sort `base`. */
export interface TextSort extends Sort {
  readonly base: Sort
  readonly before: string
  /** The text between the names of a pair. */
  readonly between: string
  readonly after: string
}

export const isTextSort = (sort: Sort): sort is TextSort => "base" in sort

export const isNameSort = (sort: Sort): sort is NameSort => "prefix" in sort

export const isPairSort = (sort: Sort): sort is PairSort => "pair" in sort

/** The element of a {@link PairSort} with these names. */
export const pairOf = (first: Value, second: Value): string => `${first}.${second}`

/** The inverse of {@link pairOf}. */
export const namesOfPair = (pair: Value): ReadonlyArray<string> => String(pair).split(".")

/** Whether a string is one of the names of a sort, in some instance. */
export const mayBeMember = ({ prefix }: NameSort, name: string): boolean =>
  name.startsWith(prefix) && /^\d+$/.test(name.slice(prefix.length))

/** The term for the number of names of a sort. */
export interface NameCount extends Formula {
  readonly counts: NameSort
}

/** Whether a term is the `count` of a sort of names. */
export const isNameCount = (formula: Formula): formula is NameCount => "counts" in formula

/** A function symbol. */
export interface Signature {
  readonly name: string
  readonly parameters: ReadonlyArray<Sort>
  readonly result: Sort
}

export interface Rigid extends Signature {
  readonly meaning: (values: Values, args: Tuple) => Value
  readonly axioms: ReadonlyArray<Formula>
  /** Whether the sizes alone determine the meaning. Otherwise the solver chooses it in a counterexample. */
  readonly isStructural: boolean
}

/** A Skolem function: one of `variables`, in a tuple that satisfies `property` if any does. */
export interface Witness extends Signature {
  /** The free variables of the property, which are the function's parameters. */
  readonly free: ReadonlyArray<Variable>
  readonly variables: ReadonlyArray<Variable>
  readonly variable: Variable
  readonly property: Formula
  /** Whether it is the address of a collection that a handler builds. */
  readonly isAddress: boolean
}

/** A name for a formula about the state before a step. It may use earlier abbreviations. */
export interface Abbreviation extends Signature {
  readonly variables: ReadonlyArray<Variable>
  readonly body: Formula
}

export type Application = (...args: ReadonlyArray<Formula>) => Formula

/**
 * The arithmetic of ballots, `x % n` and `Math.ceil(x / n) * n`, for a positive `n` that is unknown. It is not linear, so
 * a proof leaves both functions uninterpreted, and learns a fact about each use. Counterexamples use the definitions.
 */
export const NONLINEAR = {
  remainder: {
    meaning: (x: number, n: number): number => x % n + 0,
    definition: "(ite (< x 0) (- (mod (- x) n)) (mod x n))",
  },
  roundUp: {
    meaning: (x: number, n: number): number => Math.ceil(x / n) * n + 0,
    definition: "(+ x (mod (- x) n))",
  },
} as const

export class Vocabulary {
  readonly sorts: Array<FiniteSort> = []
  readonly rigid = new Map<string, Rigid>()
  readonly witnesses = new Map<string, Witness>()
  readonly abbreviations = new Map<string, Abbreviation>()
  #symbols = 0

  /** A new symbol. The number makes it unique, whatever the user has named the thing that it stands for. */
  fresh(hint: string): string {
    return `${hint.replaceAll(/[^A-Za-z\d.]+/g, "_").replace(/^(?![A-Za-z])/, "s")}!${this.#symbols++}`
  }

  /** The abbreviations that some formulas need, in the order of their definitions. */
  abbreviationsIn(formulas: ReadonlyArray<Formula>): ReadonlyArray<Abbreviation> {
    const [all, used] = [[...this.abbreviations.values()], new Set(symbolsOf(formulas))]
    for (const { body, name } of all.toReversed()) if (used.has(name)) symbolsOf([body], used)
    return all.filter(({ name }) => used.has(name))
  }

  get nameSorts(): ReadonlyArray<NameSort> {
    return this.sorts.filter(isNameSort)
  }

  sort(hint: string, elements: FiniteSort["elements"]): FiniteSort {
    const sort = { name: this.fresh(hint), elements }
    this.sorts.push(sort)
    return sort
  }

  declare(
    hint: string,
    { axioms = () => [], ...symbol }: Omit<Rigid, "name" | "axioms"> & {
      readonly axioms?: (symbol: Application) => ReadonlyArray<Formula>
    },
  ): Application {
    const name = this.fresh(hint)
    const application: Application = (...args) => apply(name, ...args)
    this.rigid.set(name, { ...symbol, name, axioms: axioms(application) })
    return application
  }

  names(prefix: string): NameSort {
    const size = (values: Values): number => values[prefix] as number
    const elements = (values: Values): Tuple => range(1, size(values)).map((number) => `${prefix}${number}`)
    const allMajorities = (values: Values) => subsets(elements(values), Math.floor(size(values) / 2) + 1)
    const sort = this.sort(prefix, elements)
    const majorities = this.sort(`majority.${prefix}`, (values) => range(0, allMajorities(values).length - 1))
    const structural = (
      hint: string,
      parameters: ReadonlyArray<Sort>,
      result: Sort,
      meaning: Rigid["meaning"],
      axioms: (symbol: Application) => ReadonlyArray<Formula> = () => [],
    ): Application => this.declare(`${hint}.${prefix}`, { parameters, result, meaning, axioms, isStructural: true })
    const [i, j, k] = [apply("i"), apply("j"), apply("k")]
    const over = (...names: ReadonlyArray<string>) => names.map((name) => ({ name, sort: sort.name }))

    const count = { ...structural("count", [], INT, size, (count) => [less(numeral(0), count())])(), counts: sort }
    const index = structural("index", [sort], INT, (values, [name]) => elements(values).indexOf(name), (index) => [
      forall(over("i"), within(index(i), numeral(0), count)),
      forall(over("i", "j"), implies(equal(index(i), index(j)), equal(i, j))),
    ])
    // It has no axiom, which is sound. `elementAt` notes for each use that it inverts `index`.
    const member = structural("member", [INT], sort, (values, [at]) => elements(values)[at as number] ?? `${prefix}1`)
    // Any total order, unrelated to the positions: `p10` precedes `p2`.
    const precedes = structural("precedes", [sort, sort], BOOL, (_, [one, other]) => one < other, (precedes) => [
      forall(over("i"), not(precedes(i, i))),
      forall(over("i", "j"), or(precedes(i, j), equal(i, j), precedes(j, i))),
      forall(over("i", "j", "k"), implies(and(precedes(i, j), precedes(j, k)), precedes(i, k))),
    ])
    const isInMajority = structural(
      "in.majority",
      [majorities, sort],
      BOOL,
      (values, [number, name]) => allMajorities(values)[number as number].includes(name),
      (has) => [intersection(sort, [majorities, has], [majorities, has])],
    )
    const pairs = new Map<NameSort, PairSort>()
    const pairsWith = (second: NameSort): PairSort => pairs.getOrInsertComputed(second, () => this.#pairs(made, second))
    const made: NameSort = Object.assign(sort, {
      prefix,
      count,
      index,
      member,
      precedes,
      majorities,
      isInMajority,
      pairsWith,
    })
    return made
  }

  /** The only axiom says that `pair` has two inverses, and so is injective. */
  #pairs(first: NameSort, second: NameSort): PairSort {
    const hint = `pair.${first.prefix}.${second.prefix}`
    const sort = this.sort(
      hint,
      (values) => first.elements(values).flatMap((one) => second.elements(values).map((other) => pairOf(one, other))),
    )
    const [firstOf, secondOf] = [first, second].map((result, position) =>
      this.declare(`${hint}.${position}`, {
        parameters: [sort],
        result,
        isStructural: true,
        meaning: (_, [pair]) => namesOfPair(pair)[position],
      })
    )
    const [i, j] = [apply("i"), apply("j")]
    const pair = this.declare(hint, {
      parameters: [first, second],
      result: sort,
      isStructural: true,
      meaning: (_, [one, other]) => pairOf(one, other),
      axioms: (pair) => [forall(
        [{ name: "i", sort: first.name }, { name: "j", sort: second.name }],
        and(equal(firstOf(pair(i, j)), i), equal(secondOf(pair(i, j)), j)),
      )],
    })
    return Object.assign(sort, { first, second, pair })
  }
}

/** The axiom that each set of one family shares a member with each set of another. */
export const intersection = (
  members: Sort,
  [first, isInFirst]: readonly [Sort, Application],
  [second, isInSecond]: readonly [Sort, Application],
): Formula =>
  forall(
    [{ name: "q", sort: first.name }, { name: "r", sort: second.name }],
    exists(
      [{ name: "i", sort: members.name }],
      and(isInFirst(apply("q"), apply("i")), isInSecond(apply("r"), apply("i"))),
    ),
  )
