/**
 * Path exploration. Code that compares symbolic values calls `branch`, and gets a plain boolean. `explore` runs the code
 * once for each sequence of answers, depth first. The code must be pure, which the rewriter enforces.
 *
 * @module
 */
import { apply, cases, exists, FALSE, type Formula, symbolsOf, TRUE } from "../logic/formula.ts"
import type { Sort } from "../logic/vocabulary.ts"
import { type Place, placeIn, refuse } from "./refusal.ts"

/** Limits that end recursion on symbolic values, and explosions of paths. */
const MOST_DECISIONS = 100
const MOST_PATHS = 20_000

interface Decision {
  readonly condition: Formula
  readonly answer: boolean
}

interface Run {
  /** The answers so far by condition, including those of the enclosing runs. */
  readonly known: Map<string, boolean>
  /** The decisions to repeat. All later ones are answered `true`. */
  readonly script: ReadonlyArray<Decision>
  readonly decisions: Array<Decision>
}

let run: Run | undefined
/** The number of bound variables in scope. Naming them by it makes a repeated run produce the same texts. */
let depth = 0
let facts: Map<string, Formula> | undefined

/** Whether code is being run symbolically. Otherwise rewritten code behaves as it was written. */
export const isSymbolic = (): boolean => run !== undefined

/** The value of a condition on this path, if it is known. */
export const decided = (condition: Formula): boolean | undefined => {
  if (condition.text === TRUE.text || condition.text === FALSE.text) return condition.text === TRUE.text
  return run?.known.get(condition.text)
}

/** Forks the run on a condition. */
export const branch = (condition: Formula): boolean => {
  if (condition.operator === "not") return !branch(condition.operands[0]!)
  const known = decided(condition)
  if (known !== undefined) return known
  if (run === undefined) return refuse("a symbolic value outside of a proof")
  if (run.decisions.length >= MOST_DECISIONS) return refuse(`a path with more than ${MOST_DECISIONS} decisions`)
  const { answer, condition: expected } = run.script[run.decisions.length] ?? { condition, answer: true }
  if (expected.text !== condition.text) return refuse("code that behaves differently when it is run again")
  run.decisions.push({ condition, answer })
  run.known.set(condition.text, answer)
  return answer
}

/** Runs `body` on every path, and folds the decision tree with `join`. */
export const explore = <A>(body: () => A, join: (condition: Formula, yes: A, no: A) => A): A => {
  const outer = run
  let paths = 0
  const from = (script: ReadonlyArray<Decision>): A => {
    if (++paths > MOST_PATHS) refuse(`code with more than ${MOST_PATHS} paths`)
    const decisions: Array<Decision> = []
    let result: A
    run = { known: new Map(outer?.known), script, decisions }
    try {
      result = body()
    } finally {
      run = outer
    }
    if (decisions.length < script.length) refuse("code that behaves differently when it is run again")
    for (let index = decisions.length - 1; index >= script.length; index--) {
      const { condition } = decisions[index]!
      result = join(condition, result, from([...decisions.slice(0, index), { condition, answer: false }]))
    }
    return result
  }
  return from([])
}

/** A path that must be impossible: the code throws there, or breaks an assumption of the translation. */
export class Failure extends Error {
  place: Place | undefined = placeIn(this)
}

/** Ends this path. The proof must then show that no state which satisfies the lemmas takes it. */
export const fail = (reason: string): never => {
  throw new Failure(reason)
}

/** Runs `body`, and returns the failure of this path if it has one. Refusals pass through. */
export const attempt = <A>(body: () => A): A | Failure => {
  try {
    return body()
  } catch (error) {
    if (error instanceof Failure) return error
    if (!(error instanceof TypeError || error instanceof ReferenceError || error instanceof RangeError)) throw error
    return Object.assign(new Failure(`it throws ${String(error)}`), { place: placeIn(error) })
  }
}

/** Quantifies existentially over new variables of these sorts. */
export const bind = (sorts: ReadonlyArray<Sort>, body: (variables: ReadonlyArray<Formula>) => Formula): Formula => {
  const variables = sorts.map((sort, index) => ({ name: `x${depth + index}`, sort: sort.name }))
  depth += sorts.length
  try {
    return exists(variables, body(variables.map(({ name }) => apply(name))))
  } finally {
    depth -= sorts.length
  }
}

/**
 * The formula "there are values for which `test` holds": the paths of `test` are merged instead of forking the caller.
 * If `test` fails for some values, the caller's path fails.
 */
export const quantify = (sorts: ReadonlyArray<Sort>, test: (variables: ReadonlyArray<Formula>) => Formula): Formula => {
  const failures: Array<Failure> = []
  const merged = (outcome: (result: Formula | Failure) => Formula): Formula =>
    bind(sorts, (variables) => explore(() => outcome(attempt(() => test(variables))), cases))
  const holds = merged((result) => {
    if (!(result instanceof Failure)) return result
    failures.push(result)
    return FALSE
  })
  if (failures.length > 0 && branch(merged((result) => result instanceof Failure ? TRUE : FALSE))) throw failures[0]
  return holds
}

/** Tells the solver something that is true in every state. Facts about bound variables are dropped, which is sound. */
export const noteFact = (fact: Formula): void => {
  if (!symbolsOf([fact]).values().some((symbol) => /^x\d+$/.test(symbol))) facts?.set(fact.text, fact)
}

/** Runs `body`, and collects the facts that it notes. */
export const withFacts = <A>(body: () => A): readonly [result: A, facts: ReadonlyArray<Formula>] => {
  const noted = facts = new Map()
  try {
    return [body(), [...noted.values()]]
  } finally {
    facts = undefined
  }
}
