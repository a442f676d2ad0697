/**
 * Evaluates a proof's definition on symbolic unknowns. Each unknown becomes a sort or a rigid symbol.
 *
 * @module
 */
import { range } from "../../../src/model/variables/domain.ts"
import type { Budget } from "../../../src/system/faults/budget.ts"
import {
  type ProofDefinition,
  type ProofSystem,
  type Statement,
  statementConstructors,
} from "../../../src/system/proof/language.ts"
import { apply, forall, type Formula, less, not, numeral, termsOf, TRUE } from "../logic/formula.ts"
import type { Structure, Tuple, Value } from "../logic/structure.ts"
import { BOOL, INT, intersection, type NameSort, type Sort, type Values, Vocabulary } from "../logic/vocabulary.ts"
import { call, trust, trustAll } from "../symbolic/calls.ts"
import { allNames, interval, list, nameSortOf, subset } from "../symbolic/list.ts"
import { attempt, branch, explore, Failure } from "../symbolic/paths.ts"
import { Refusal, refuse } from "../symbolic/refusal.ts"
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

const keyIn = (keys: NameSort, key: unknown, of: string): Formula => {
  const given = termOf(key)
  return given?.sort === keys ? given.formula : refuse(`${of} of another name`)
}

const bounded = (value: Formula, least: number | undefined): Formula =>
  least === undefined ? TRUE : not(less(value, numeral(least)))

export const evaluateDefinition = (define: ProofDefinition, vocabulary: Vocabulary): SymbolicDefinition => {
  const readers = new Map<string, (model: Structure) => unknown>()
  const systems: Array<ProofSystem> = []

  const table = (name: string, keys: NameSort, result: Sort, least?: number) => {
    const symbol = vocabulary.declare(name, {
      parameters: [keys],
      result,
      isStructural: false,
      meaning: (values, [key]) => (values[name] as { readonly [key: string]: Value })[key as string],
      axioms: (symbol) => [forall([{ name: "i", sort: keys.name }], bounded(symbol(apply("i")), least))],
    })
    readers.set(
      name,
      (model) =>
        Object.fromEntries(model.elements(keys.name).map((key) => [key, model.value(symbol().operator, [key])])),
    )
    return trust((key: unknown) => term(result, symbol(keyIn(keys, key, name)), least))
  }

  /** One budget, or one for each name of `keys`: a flag for `unbounded`, and otherwise a limit. */
  const budgets = (name: string, keys?: NameSort) => {
    const parameters = keys === undefined ? [] : [keys]
    const variables = parameters.map((sort) => ({ name: "i", sort: sort.name }))
    const given = (values: Values, [key]: Tuple): Budget =>
      key === undefined ? values[name] as Budget : Reflect.get(values[name] as object, key as string)
    const isUnbounded = vocabulary.declare(`${name}.unbounded`, {
      parameters,
      result: BOOL,
      isStructural: false,
      meaning: (values, key) => given(values, key) === "unbounded",
    })
    const limit = vocabulary.declare(name, {
      parameters,
      result: INT,
      isStructural: false,
      meaning: (values, key) => given(values, key) === "unbounded" ? 0 : given(values, key),
      axioms: (limit) => [forall(variables, bounded(limit(...termsOf(variables)), 0))],
    })
    readers.set(name, (model) => {
      const at = (...key: Tuple): Value =>
        model.value(isUnbounded().operator, key) ? "unbounded" : model.value(limit().operator, key)
      return keys === undefined ? at() : Object.fromEntries(model.elements(keys.name).map((key) => [key, at(key)]))
    })
    return trust((key?: unknown) => {
      const at = parameters.map((sort) => keyIn(sort, key, name))
      return opaque({
        kind: "budget",
        resolve: () => branch(isUnbounded(...at)) ? "unbounded" : term(INT, limit(...at), 0),
      })
    })
  }

  const quorums = (name: string, names: unknown) => {
    const members = nameSortOf(names, "any.quorums")
    const phaseOf = (phase: "phase1" | "phase2") => {
      const given = (values: Values) =>
        (values[name] as { readonly [phase: string]: ReadonlyArray<Tuple> } | undefined)?.[phase]
      // While the solver still chooses the quorums, each phase has as many as there are members.
      const sort = vocabulary.sort(
        `${name}.${phase}`,
        (values) => range(0, (given(values) ?? members.elements(values)).length - 1),
      )
      const meaning = (values: Values, [number, member]: Tuple) => given(values)![number as number].includes(member)
      return { sort, signature: { parameters: [sort, members], result: BOOL, isStructural: false, meaning } }
    }
    const [first, second] = [phaseOf("phase1"), phaseOf("phase2")]
    const isInFirst = vocabulary.declare(`in.${name}.phase1`, first.signature)
    const isInSecond = vocabulary.declare(`in.${name}.phase2`, {
      ...second.signature,
      axioms: (isInSecond) => [intersection(members, [first.sort, isInFirst], [second.sort, isInSecond])],
    })
    const phases = [[first.sort, isInFirst], [second.sort, isInSecond]] as const
    readers.set(name, (model) => {
      const [phase1, phase2] = phases.map(([sort, has]) =>
        model.elements(sort.name).map((quorum) =>
          model.elements(members.name).filter((member) => model.value(has().operator, [quorum, member]))
        )
      )
      return { phase1, phase2 }
    })
    const [phase1, phase2] = phases.map(([sort, has]) =>
      list([{ sorts: [sort], pick: ([quorum]) => list([subset(members, (member) => has(quorum, member))]) }])
    )
    return { members: names, phase1, phase2 }
  }

  const any = trustAll({
    names: (prefix: string) => list([allNames(vocabulary.names(prefix))]),
    integer: (name: string, least?: number) => {
      const constant = vocabulary.declare(name, {
        parameters: [],
        result: INT,
        isStructural: false,
        meaning: (values) => values[name] as number,
        axioms: (constant) => [bounded(constant(), least)],
      })()
      readers.set(name, (model) => model.value(constant.operator, []))
      return term(INT, constant, least)
    },
    integers: (name: string, keys: unknown, least?: number) =>
      table(name, nameSortOf(keys, "any.integers"), INT, least),
    budget: (name: string) => budgets(name)(),
    budgets: (name: string, keys: unknown) => budgets(name, nameSortOf(keys, "any.budgets")),
    fixed: (_: string, value: unknown) => value,
    choice: (name: string, keys: unknown, values: unknown) =>
      table(name, nameSortOf(keys, "any.choice"), nameSortOf(values, "any.choice")),
    quorums,
    below: (limit: unknown) => interval(0, limit),
    system: (system: ProofSystem) => {
      systems.push(system)
      return trustAll(statementConstructors)
    },
  })
  const statements = onEveryPath("a definition", () => call(define, [any])) as SymbolicDefinition["statements"]
  return {
    system: systems.length === 1 ? systems[0] : refuse("a definition that does not call system exactly once"),
    statements,
    valuesIn: (model) => Object.fromEntries(Array.from(readers, ([name, read]) => [name, read(model)])),
  }
}
