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
import { showValue } from "../report/text/value.ts"
import type { Expressions } from "../suite-definition/expressions.ts"

/** The text is not a valid condition. The message is shown to the user. */
class InvalidCondition extends Error {}

/** Matches identifiers, including property names. A false match only costs an unnecessary read. */
const NAMES = /[\p{L}_$][\p{L}\p{N}_$]*/gu

/** The names in scope for a condition: suite expressions, variables, and the local states of processes. */
const namesInScope = (model: AnyModel, show: Expressions): Expressions => ({
  ...Object.fromEntries((model.processes ?? []).map((name) => [name, (s: AnyState) => s["state"][name]])),
  ...Object.fromEntries(Object.keys(model.variables).map((name) => [name, (s: AnyState) => s[name]])),
  ...show,
})

const messageOf = (error: unknown): string => error instanceof Error ? error.message : String(error)

/** Whether a name is a valid JavaScript parameter name, unlike `new`, for example. */
const isParameterName = (name: string): boolean => {
  try {
    return typeof new Function(name, "\"use strict\"") === "function"
  } catch {
    return false
  }
}

/**
 * Compiles an expression such as `lease === "nobody" && working.w1` to a state predicate. `s` is the whole state.
 *
 * @param here - a state on which to test the expression.
 * @throws {@link InvalidCondition} if the text is not an expression, or does not evaluate to a boolean in that state.
 */
export const condition = (
  model: AnyModel,
  show: Expressions,
  text: string,
  here: PlainState,
): (s: AnyState) => boolean => {
  const names = namesInScope(model, show)
  const words = new Set(text.match(NAMES))
  const used = Object.entries(names).filter(([name]) => words.has(name) && isParameterName(name))
  const compiled = ((): Function => {
    try {
      return new Function(...used.map(([name]) => name), "s", `"use strict"; return (${text}\n)`)
    } catch (error) {
      throw new InvalidCondition(`not a JavaScript expression: ${messageOf(error)}`)
    }
  })()
  const of = (s: AnyState): unknown => compiled(...used.map(([, read]) => read(s)), s)
  let tried: unknown
  try {
    tried = evaluator(model)(here, text, (s) => {
      const value = of(s)
      return typeof value === "boolean" ? value : showValue(value)
    })
  } catch (error) {
    const [, unknown] = /(\S+) is not defined/.exec(messageOf(error)) ?? []
    if (unknown === undefined) throw new InvalidCondition(messageOf(error))
    const [suggestion] = typoCandidates(unknown, Object.keys(names))
    throw new InvalidCondition(
      `unknown name ${unknown}; ${
        suggestion === undefined ? `expected one of: ${Object.keys(names).join(", ")}` : `did you mean ${suggestion}?`
      }`,
    )
  }
  if (typeof tried === "boolean") return of as (s: AnyState) => boolean
  throw new InvalidCondition(
    `the expression evaluates to ${String(tried)}, not to a boolean; compare it, as in ${text.trim()} === …`,
  )
}
