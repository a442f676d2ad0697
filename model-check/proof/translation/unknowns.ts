/**
 * Evaluates a proof's definition on symbolic unknowns. Each unknown becomes a sort or a rigid symbol.
 *
 * @module
 */
import { range } from "../../../src/model/variables/domain.ts"
import {
  type ProofDefinition,
  type ProofSystem,
  type Statement,
  statementConstructors,
} from "../../../src/system/proof/language.ts"
import { forall, type Formula, less, not, numeral, termsOf, TRUE } from "../logic/formula.ts"
import type { Structure, Tuple, Value } from "../logic/structure.ts"
import {
  type Application,
  BOOL,
  INT,
  intersection,
  type NameSort,
  type Sort,
  type Values,
  Vocabulary,
} from "../logic/vocabulary.ts"
import { call, trust, trustAll } from "../symbolic/calls.ts"
import { allNames, interval, list, nameSortOf, subset } from "../symbolic/list.ts"
import { attempt, branch, explore, Failure } from "../symbolic/paths.ts"
import { Refusal, refuse } from "../symbolic/refusal.ts"
import { whileBuilding } from "../symbolic/saga-validators.ts"
import { opaque, term, termOf } from "../symbolic/value.ts"

/** A definition, evaluated symbolically. Its system and its statements hold symbolic values. */
export interface SymbolicDefinition {
  readonly system: ProofSystem
  readonly statements: { readonly [name: string]: Statement }
  /** The values that a model of the solver gives to the unknowns, apart from the sizes. */
  readonly valuesIn: (model: Structure) => Values
}

/** Runs code that must take a single path, which does not fail. */
export const onEveryPath = <A>(what: string, body: () => A): A => {
  const forked = (): never => refuse(`${what} that branches on an unknown, or may throw,`, "do that inside a handler")
  // A second run would declare the unknowns again.
  let runs = 0
  const result = explore(() => runs++ === 0 ? attempt(body) : forked(), forked)
  if (!(result instanceof Failure)) return result
  throw new Refusal(`${what} cannot be translated, since ${result.message}`, result.place)
}

/** The arguments of an unknown's symbol: the key, if it has keys. */
const argumentsOf = (keys: NameSort | undefined, key: unknown, of: string): ReadonlyArray<Formula> => {
  if (keys === undefined) return []
  const given = termOf(key)
  return given?.sort === keys ? [given.formula] : refuse(`${of} of another name`)
}

const atLeast = (min: number | undefined) => (value: Formula): Formula =>
  min === undefined ? TRUE : not(less(value, numeral(min)))

/** Declares the symbols for the unknowns. An unknown with `keys` has one value for each of these names. */
class Declarations {
  /** For each unknown, the function that reads its value from a model of the solver. */
  readonly readers = new Map<string, (model: Structure) => unknown>()
  readonly #vocabulary: Vocabulary

  constructor(vocabulary: Vocabulary) {
    this.#vocabulary = vocabulary
  }

  /** @param select - the symbol's value, given that of the unknown `name`. */
  #symbol(
    hint: string,
    name: string,
    keys: NameSort | undefined,
    result: Sort,
    select: (given: Value) => Value,
    axiom?: (value: Formula) => Formula,
  ): Application {
    const parameters = keys === undefined ? [] : [keys]
    const variables = parameters.map((sort) => ({ name: "i", sort: sort.name }))
    return this.#vocabulary.declare(hint, {
      parameters,
      result,
      isStructural: false,
      meaning: (values, [key]) => select(keys ? Reflect.get(values[name] as object, key as string) : values[name]),
      axioms: (symbol) => axiom ? [forall(variables, axiom(symbol(...termsOf(variables))))] : [],
    })
  }

  #addReader(name: string, keys: NameSort | undefined, at: (model: Structure, key: Tuple) => Value): void {
    this.readers.set(
      name,
      (model) =>
        keys ? Object.fromEntries(model.elements(keys.name).map((key) => [key, at(model, [key])])) : at(model, []),
    )
  }

  /** An integer or a name. */
  scalar(name: string, keys: NameSort | undefined, result: Sort, min?: number): (key?: unknown) => object {
    const symbol = this.#symbol(name, name, keys, result, (given) => given, atLeast(min))
    this.#addReader(name, keys, (model, key) => model.value(symbol().operator, key))
    return trust((key) => term(result, symbol(...argumentsOf(keys, key, name)), min))
  }

  /** A flag for `unbounded`, and otherwise a limit. */
  budget(name: string, keys?: NameSort): (key?: unknown) => object {
    const isUnbounded = this.#symbol(`${name}.unbounded`, name, keys, BOOL, (given) => given === "unbounded")
    const limit = this.#symbol(name, name, keys, INT, (given) => given === "unbounded" ? 0 : given, atLeast(0))
    this.#addReader(
      name,
      keys,
      (model, key) => model.value(isUnbounded().operator, key) ? "unbounded" : model.value(limit().operator, key),
    )
    return trust((key) => {
      const at = argumentsOf(keys, key, name)
      return opaque({
        kind: "budget",
        resolve: () => branch(isUnbounded(...at)) ? "unbounded" : term(INT, limit(...at), 0),
      })
    })
  }

  /** For each phase, a sort of quorums with a relation of membership. The only axiom is that the phases intersect. */
  quorums(name: string, members: NameSort): { readonly phase1: object; readonly phase2: object } {
    const phaseOf = (phase: "phase1" | "phase2") => {
      const given = (values: Values) =>
        (values[name] as { readonly [phase: string]: ReadonlyArray<Tuple> } | undefined)?.[phase]
      // While the solver still chooses the quorums, each phase has as many as there are members.
      const sort = this.#vocabulary.sort(
        `${name}.${phase}`,
        (values) => range(0, (given(values) ?? members.elements(values)).length - 1),
      )
      const meaning = (values: Values, [number, member]: Tuple) => given(values)![number as number].includes(member)
      return { sort, signature: { parameters: [sort, members], result: BOOL, isStructural: false, meaning } }
    }
    const [first, second] = [phaseOf("phase1"), phaseOf("phase2")]
    const isInFirst = this.#vocabulary.declare(`in.${name}.phase1`, first.signature)
    const isInSecond = this.#vocabulary.declare(`in.${name}.phase2`, {
      ...second.signature,
      axioms: (isInSecond) => [intersection(members, [first.sort, isInFirst], [second.sort, isInSecond])],
    })
    const byPhase = <A>(of: (sort: Sort, has: Application) => A) => ({
      phase1: of(first.sort, isInFirst),
      phase2: of(second.sort, isInSecond),
    })
    this.readers.set(
      name,
      (model) =>
        byPhase((sort, has) =>
          model.elements(sort.name).map((quorum) =>
            model.elements(members.name).filter((member) => model.value(has().operator, [quorum, member]))
          )
        ),
    )
    return byPhase((sort, has) =>
      list([{ sorts: [sort], pick: ([quorum]) => list([subset(members, (member) => has(quorum, member))]) }])
    )
  }
}

/** Runs the rewritten copy of a definition. */
export const evaluateDefinition = (define: ProofDefinition, vocabulary: Vocabulary): SymbolicDefinition => {
  const declarations = new Declarations(vocabulary)
  const systems: Array<ProofSystem> = []
  const any = trustAll({
    names: (prefix: string) => list([allNames(vocabulary.names(prefix))]),
    integer: (name: string, min?: number) => declarations.scalar(name, undefined, INT, min)(),
    integers: (name: string, keys: unknown, min?: number) =>
      declarations.scalar(name, nameSortOf(keys, "any.integers"), INT, min),
    budget: (name: string) => declarations.budget(name)(),
    budgets: (name: string, keys: unknown) => declarations.budget(name, nameSortOf(keys, "any.budgets")),
    fixed: (_: string, value: unknown) => value,
    choice: (name: string, keys: unknown, values: unknown) =>
      declarations.scalar(name, nameSortOf(keys, "any.choice"), nameSortOf(values, "any.choice")),
    quorums: (name: string, members: unknown) => ({
      members,
      ...declarations.quorums(name, nameSortOf(members, "any.quorums")),
    }),
    below: (limit: unknown) => interval(0, limit),
    system: (system: ProofSystem) => {
      systems.push(system)
      return trustAll(statementConstructors)
    },
  })
  const run = () => whileBuilding(() => call(define, [any]))
  const statements = onEveryPath("a definition", run) as SymbolicDefinition["statements"]
  return {
    system: systems.length === 1 ? systems[0] : refuse("a definition that does not call system exactly once"),
    statements,
    valuesIn: (model) => Object.fromEntries(Array.from(declarations.readers, ([name, read]) => [name, read(model)])),
  }
}
