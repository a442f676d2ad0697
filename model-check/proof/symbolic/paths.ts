/**
 * Path exploration. Code that compares symbolic values calls `branch`, and gets a plain boolean. `explore` runs the code
 * once for each sequence of answers, depth first. The code must be pure, which the rewriter enforces.
 *
 * @module
 */
import { assertInvariant } from "../../engine/assert-invariant.ts"
import {
  and,
  canonical,
  cases,
  exists,
  FALSE,
  forall,
  type Formula,
  symbolsOf,
  termsOf,
  TRUE,
  type Variable,
} from "../logic/formula.ts"
import type { Sort } from "../logic/vocabulary.ts"
import { type Place, placeIn, refuse } from "./refusal.ts"

/** Limits that end recursion on symbolic values, and explosions of paths. */
const MAX_DECISIONS = 100
const MAX_PATHS = 20_000
const MAX_NESTED_PATHS = 200_000
const MAX_ITERATIONS = 10_000

/** A merge of more paths than this is not repeated. A smaller one is, which exposes impure code. */
const MAX_REPEATED_PATHS = 12

interface Decision {
  readonly condition: Formula
  /** The canonical text of the condition. */
  readonly key: string
  readonly answer: boolean
}

/** The values of some conditions. Each decision makes a copy, which is far cheaper for an array than for a Map. */
export type Knowledge = ReadonlyArray<Decision>

interface Run {
  /** The answers so far, including those of the enclosing runs. */
  known: Knowledge
  /** The decisions to repeat. All later ones are answered `true`. */
  readonly script: ReadonlyArray<Decision>
  readonly decisions: Array<Decision>
  /** Its costly merges by their numbers, each with the number of decisions before it. Later runs share a prefix. */
  readonly merges: Map<number, readonly [decisions: number, result: Merged<unknown>]>
  mergeCount: number
  iterations: number
  /** The defining properties of the witnesses that this run has used. */
  readonly assumptions: Array<Formula>
  /** The assignments so far, including those of the enclosing runs. */
  readonly assignments: Array<{ readonly variable: Local; readonly old: unknown; readonly calledAt: number }>
}

/** Access to a local variable of rewritten code. */
export interface Local {
  readonly get: () => any
  readonly set: (value: unknown) => void
}

let run: Run | undefined
/** The paths of the outermost exploration so far, with those under its quantifiers. */
let nestedPaths = 0
/** The bound variables in scope. Naming them by their depth makes a repeated run produce the same texts. */
let bound: ReadonlyArray<Variable> = []
let facts: Map<string, Formula> | undefined
/** The number of deferred callbacks so far, and its value when the innermost running one was called. */
let deferrals = 0
let calledAt = 0

/** Whether code is being run symbolically. Otherwise rewritten code behaves as it was written. */
export const isSymbolic = (): boolean => run !== undefined

/** The innermost run. It may forget answers: asked again, it gives the same ones. */
export const currentRun = (): Pick<Run, "known"> | undefined => run

/** The innermost run, for code that only runs symbolically. */
export const activeRun = (): Run => {
  assertInvariant(run !== undefined, "a symbolic run is in progress")
  return run!
}

const keyOf = ({ operator, text }: Formula): string =>
  ["exists", "and", "or"].includes(operator) ? canonical(text) : text

const decisionOn = (key: string, decisions: Knowledge = []): Decision | undefined =>
  decisions.find((decision) => decision.key === key)

const valueOf = (key: string): boolean | undefined =>
  key === TRUE.text || key === FALSE.text ? key === TRUE.text : decisionOn(key, run?.known)?.answer

/** The value of a condition on this path, if it is known. */
export const decided = (condition: Formula): boolean | undefined => valueOf(keyOf(condition))

/** Forks the run on a condition. */
export const branch = (condition: Formula): boolean => {
  if (condition.operator === "not") return !branch(condition.operands[0])
  const key = keyOf(condition)
  const known = valueOf(key)
  if (known !== undefined) return known
  if (run === undefined) return refuse("a symbolic value outside of a proof")
  // `alternatives` may have made the run forget a decision, which must then be repeated.
  const decision = decisionOn(key, run.decisions) ?? decide(run, condition, key)
  run.known = [...run.known, decision]
  return decision.answer
}

const decide = (run: Run, condition: Formula, key: string): Decision => {
  if (run.decisions.length >= MAX_DECISIONS) {
    return refuse(
      `a path with more than ${MAX_DECISIONS} decisions`,
      "replace a loop or a recursion of unknown depth by for…of, some, every, filter or map",
    )
  }
  const { answer, condition: expected } = run.script[run.decisions.length] ?? { condition, answer: true }
  // The tree of decisions covers all executions only if each run repeats the conditions of its script.
  if (expected.text !== condition.text) return refuse("code that behaves differently when it is run again")
  const decision = { condition, key, answer }
  run.decisions.push(decision)
  return decision
}

/** The number of this run's decisions whose conditions have a quantifier. */
export const quantifiedDecisions = (): number =>
  activeRun().decisions.filter(({ condition }) => condition.text.includes("(exists ")).length

/** Counts an iteration of a `while` or `for` loop. In a state that is not reachable, even correct code may not end. */
export const countIteration = (): void => {
  if (run !== undefined && ++run.iterations > MAX_ITERATIONS) refuse("a loop that may not end", "use for…of")
}

/** Runs `body` on every path, and folds the decision tree with `join`. */
export const explore = <A>(body: () => A, join: (condition: Formula, yes: A, no: A) => A): A => {
  const outer = run
  let paths = 0
  if (outer === undefined) nestedPaths = 0
  const from = (script: ReadonlyArray<Decision>, merges: Run["merges"]): A => {
    if (++paths > MAX_PATHS || ++nestedPaths > MAX_NESTED_PATHS) {
      refuse("code with this many paths", "compute values outside of the callbacks that use them")
    }
    const decisions: Array<Decision> = []
    let result: A
    run = {
      known: outer?.known ?? [],
      script,
      decisions,
      merges,
      mergeCount: 0,
      iterations: 0,
      assumptions: [],
      assignments: [...outer?.assignments ?? []],
    }
    try {
      result = body()
    } finally {
      run = outer
    }
    if (decisions.length < script.length) refuse("code that behaves differently when it is run again")
    for (let index = decisions.length - 1; index >= script.length; index--) {
      const negated = { ...decisions[index], answer: false }
      const shared = new Map(merges.entries().filter(([, [before]]) => before <= index))
      result = join(negated.condition, result, from([...decisions.slice(0, index), negated], shared))
    }
    return result
  }
  return from([], new Map())
}

/** A path that must be impossible: the code throws there, or breaks an assumption of the translation. */
export class Failure extends Error {
  place: Place | undefined = placeIn(this)
}

/** The failure of a path on which the code throws. */
export class Thrown extends Failure {}

/** Ends this path. The proof must then show that no state which satisfies the lemmas takes it. */
export const fail = (reason: string): never => {
  throw new Failure(reason)
}

/** The end of a path that contradicts its own assumptions. The solver need not see it. */
const UNREACHABLE = new Failure("it contradicts an assumption")

/** Ends such a path. */
export const unreachable = (): never => {
  assume(FALSE)
  throw UNREACHABLE
}

/**
 * The end of an execution in a loop that never stops, so that the handler takes no step. Unlike `unreachable` it
 * assumes nothing: the real code may not run the loop, if a guess leads to it or an earlier element ends a `some`.
 */
export const DIVERGENCE = new Failure("it does not end")

/** Runs `body`, and returns the failure of this path if it has one. Refusals pass through. */
export const attempt = <A>(body: () => A): A | Failure => {
  try {
    return body()
  } catch (error) {
    if (error instanceof Failure) return error
    // These are the errors that the language itself throws. Mistaking one of the prover's for them only adds an
    // obligation.
    if (!(error instanceof TypeError || error instanceof ReferenceError || error instanceof RangeError)) throw error
    return Object.assign(new Thrown(`it throws ${String(error)}`), { place: placeIn(error) })
  }
}

/** The bound variables in scope. */
export const boundVariables = (): ReadonlyArray<Variable> => bound

const withVariables = <A>(sorts: ReadonlyArray<Sort>, body: (variables: ReadonlyArray<Variable>) => A): A => {
  const outer = bound
  bound = [...outer, ...sorts.map((sort, index) => ({ name: `x${outer.length + index}`, sort: sort.name }))]
  try {
    return body(bound.slice(outer.length))
  } finally {
    bound = outer
  }
}

type Predicate = (variables: ReadonlyArray<Formula>) => Formula

/** Quantifies existentially over new variables of these sorts. `body` must not fork on them. */
export const bind = (sorts: ReadonlyArray<Sort>, body: Predicate): Formula =>
  withVariables(sorts, (variables) => exists(variables, body(termsOf(variables))))

/** Adds a condition to this path. It must be true whenever the real code takes the path. */
export const assume = (condition: Formula): void => {
  if (condition.text !== TRUE.text) run?.assumptions.push(condition)
}

/** The conjunction of the assumptions of this run. */
export const assumed = (): Formula => and(...activeRun().assumptions)

/** A predicate that may also take notes. It must have no other side effect, since its paths may not be run again. */
type Noting<Note> = (variables: ReadonlyArray<Formula>, notes: Array<Note>) => Formula

interface Merged<Note> {
  readonly variables: ReadonlyArray<Variable>
  readonly holds: Formula
  readonly fails: Formula
  readonly given: Formula
  readonly failure: Failure | undefined
  readonly notes: ReadonlyArray<Note>
}

const mergePaths = <Note>(variables: ReadonlyArray<Variable>, test: Noting<Note>): Merged<Note> => {
  let failure: Failure | undefined
  const notes: Array<Note> = []
  const [holds, fails, given] = explore<ReadonlyArray<Formula>>(() => {
    const result = attempt(() => test(termsOf(variables), notes))
    if (!(result instanceof Failure)) return [result, FALSE, assumed()]
    if (result === UNREACHABLE) return [FALSE, FALSE, FALSE]
    // Either the real code stops before this element, or it never uses the result.
    if (result === DIVERGENCE) return [FALSE, FALSE, assumed()]
    failure ??= result
    return [FALSE, TRUE, assumed()]
  }, (condition, yes, no) => yes.map((formula, index) => cases(condition, formula, no[index])))
  return { variables, holds, fails: exists(variables, fails), given: forall(variables, given), failure, notes }
}

/**
 * A predicate as one formula in new variables: its paths are merged instead of forking the caller. If it fails for some
 * values, the caller's path fails.
 *
 * @param isReusable - whether a run that repeats this one's decisions may use its notes.
 */
export const merge = <Note>(
  sorts: ReadonlyArray<Sort>,
  test: Noting<Note>,
  isReusable = true,
): readonly [ReadonlyArray<Variable>, Formula, ReadonlyArray<Note>] => {
  const [number, before] = [run === undefined ? 0 : run.mergeCount++, nestedPaths]
  const merged = run?.merges.get(number)?.[1] as Merged<Note> | undefined ??
    withVariables(sorts, (variables) => mergePaths(variables, test))
  if (isReusable && nestedPaths - before > MAX_REPEATED_PATHS) run?.merges.set(number, [run.decisions.length, merged])
  assume(merged.given)
  // Real code may stop before the failing element, as `some` does. Failing for any element only adds an obligation.
  if (branch(merged.fails)) throw merged.failure
  return [merged.variables, merged.holds, merged.notes]
}

/** The formula "there are values for which `test` holds". */
export const quantify = (sorts: ReadonlyArray<Sort>, test: Predicate): Formula => {
  const [variables, holds] = merge(sorts, test)
  return exists(variables, holds)
}

/** Assigns to a local variable, and returns the value. */
export const assign = (variable: Local, value: unknown): unknown => {
  run?.assignments.push({ variable, old: variable.get(), calledAt })
  variable.set(value)
  return value
}

/** A callback that is run later, but sees the local variables as they are now. Its own assignments to them are undone. */
export const deferred = <Args extends ReadonlyArray<unknown>, A>(
  callback: (...args: Args) => A,
): (...args: Args) => A => {
  const assignments = run?.assignments ?? []
  const values = (): ReadonlyArray<unknown> => assignments.map(({ variable }) => variable.get())
  const restore = (saved: ReadonlyArray<unknown>): void =>
    saved.forEach((value, index) => assignments[index].variable.set(value))
  const [captured, createdAt] = [values(), ++deferrals]
  return (...args) => {
    // A handler's run does not know the definition's variables, which a callback deferred by this one must capture.
    if (assignments.length > 0 && !run?.assignments.some(({ variable }) => variable === assignments[0].variable)) {
      for (const { variable } of assignments) assign(variable, variable.get())
    }
    const [current, outer] = [values(), calledAt]
    // A deferred call made since then may have built this one's argument, so its variables keep their final values.
    const later = assignments.slice(captured.length).filter((assignment) => assignment.calledAt < createdAt)
    for (const { old, variable } of later.toReversed()) variable.set(old)
    restore(captured)
    calledAt = deferrals
    try {
      return callback(...args)
    } finally {
      calledAt = outer
      restore(current)
    }
  }
}

/**
 * Tells the solver something that is true in every state and on every path, since all paths of the handler assume it.
 * Facts about bound variables are dropped, which is sound.
 */
export const noteFact = (fact: Formula): void => {
  if (!symbolsOf([fact]).values().some((symbol) => /^x\d+$/.test(symbol))) facts?.set(fact.text, fact)
}

/** Runs `body`, and collects the facts that it notes. */
export const withFacts = <A>(body: () => A): readonly [result: A, facts: ReadonlyArray<Formula>] => {
  assertInvariant(facts === undefined, "one handler is translated at a time")
  const noted = facts = new Map()
  try {
    return [body(), [...noted.values()]]
  } finally {
    facts = undefined
  }
}
