/**
 * Conditions: JavaScript expressions that the user types to search for a state.
 *
 * @module
 */
import type { AnyState } from "../../src/model/actions/action.ts"
import type { AnyModel } from "../../src/model/model.ts"
import type { PlainState } from "../../src/model/trace.ts"
import { typoCandidates } from "../../src/model/validation/nearest.ts"
import { evaluator } from "../engine/step/evaluator.ts"
import type { Narration } from "../report/diagram/space-time.ts"
import { showValue } from "../report/text/value.ts"
import type { Expressions } from "../suite-definition/expressions.ts"
import { FieldPaths, READ, STATE } from "./field-paths.ts"
import { shownProcesses } from "./shown-processes.ts"

/** The text is not a valid condition. The message is shown to the user. */
class InvalidCondition extends Error {}

/** Matches identifiers, including property names. A false match only costs an unnecessary read. */
const NAMES = /[\p{L}_$][\p{L}\p{N}_$]*/gu

/** The names in scope for a condition: suite expressions, variables, and the local states of processes. */
const namesInScope = (model: AnyModel, show: Expressions, parties: ReadonlyArray<string>): Expressions => ({
  // A party of a model without processes has only the fields of its row.
  ...Object.fromEntries(parties.map((name) => [name, () => undefined])),
  ...Object.fromEntries((model.processes ?? []).map((name) => [name, (s: AnyState) => s["state"][name]])),
  ...Object.fromEntries(Object.keys(model.variables).map((name) => [name, (s: AnyState) => s[name]])),
  ...show,
})

/** Suggests what an unknown name may have meant. */
const alternatives = (unknown: string, known: ReadonlyArray<string>): string => {
  const [suggestion] = typoCandidates(unknown, known)
  if (suggestion !== undefined) return `; did you mean ${suggestion}?`
  return known.length === 0 ? "" : `; expected one of: ${known.join(", ")}`
}

const messageOf = (error: unknown): string => error instanceof Error ? error.message : String(error)

/** Whether a name is a valid JavaScript parameter name, unlike `new`, for example. */
const isParameterName = (name: string): boolean => {
  try {
    return typeof new Function(name, "\"use strict\"") === "function"
  } catch {
    return false
  }
}

/** A compiled condition. */
export interface Condition {
  readonly holds: (s: AnyState) => boolean
  /**
   * Names a field that none of the states so far has had. It may be misspelt, or exist only in other states, as an
   * optional field or that of another variant does.
   */
  readonly unknownField: () => string | undefined
  /** A sentence for each text that a field was compared with, and has never had: it may be misspelt too. */
  readonly unmatched: () => ReadonlyArray<string>
}

/**
 * Compiles an expression such as `lease === "nobody" && working.w1` to a state predicate. `s` is the whole state.
 *
 * @param narration - has the fields of the summary, which the expression may name.
 * @param here - a state on which to test the expression.
 * @throws {@link InvalidCondition} if the text is not an expression, or does not evaluate to a boolean in that state.
 */
export const condition = (
  model: AnyModel,
  show: Expressions,
  narration: Narration,
  text: string,
  here: PlainState,
): Condition => {
  const processes = shownProcesses(model, narration, here)
  const names = namesInScope(model, show, [...processes.keys()])
  const isUnshadowed = ([name]: readonly [string, unknown]): boolean => !(name in model.variables || name in show)
  const paths = new FieldPaths(text, new Map([...processes].filter(isUnshadowed)))
  const words = new Set(text.match(NAMES))
  const used = Object.entries(names).filter(([name]) => words.has(name) && isParameterName(name))
  const compiled = ((): Function => {
    try {
      return new Function(
        ...used.map(([name]) => name),
        "s",
        STATE,
        READ,
        `"use strict"; return (${paths.rewritten}\n)`,
      )
    } catch (error) {
      throw new InvalidCondition(`not a JavaScript expression: ${messageOf(error)}`)
    }
  })()
  const readPath = paths.read.bind(paths)
  const of = (s: AnyState): unknown => compiled(...used.map(([, read]) => read(s)), s, s, readPath)
  const unknownField = (): string | undefined => {
    const { missing } = paths
    if (missing === undefined) return undefined
    const { name, others, parent } = missing
    return `no searched state has the field ${parent}.${name}${alternatives(name, others)}`
  }
  const unmatched = (): ReadonlyArray<string> =>
    paths.unmatched.map(({ name, seen, wanted }) =>
      `${name} is never ${wanted}; its values include ${seen.join(", ")}.`
    )
  let tried: unknown
  try {
    tried = evaluator(model)(here, text, (s) => {
      const value = of(s)
      // The condition may be a boolean in the states that have its field.
      if (value === undefined && paths.hasGaps) return false
      return typeof value === "boolean" ? value : showValue(value)
    })
  } catch (error) {
    const [, unknown] = /(\S+) is not defined/.exec(messageOf(error)) ?? []
    throw new InvalidCondition(
      unknown === undefined
        ? [messageOf(error), ...unknownField() === undefined ? [] : [unknownField()]].join("; ")
        : `unknown name ${unknown}${alternatives(unknown, Object.keys(names))}`,
    )
  }
  if (typeof tried === "boolean") return { holds: (s) => Boolean(of(s)), unknownField, unmatched }
  throw new InvalidCondition(
    unknownField() ??
      `the expression evaluates to ${String(tried)}, not to a boolean; compare it, as in ${text.trim()} === …`,
  )
}
