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
import { rewritten, RUNTIME, Unsupported } from "./condition-rewriter.ts"
import { ConditionRuntime } from "./condition-runtime.ts"
import { shownProcesses } from "./shown-processes.ts"

/** The text is not a valid condition. The message is shown to the user. */
class InvalidCondition extends Error {}

/** Matches identifiers, including property names. A false match only costs an unnecessary read. */
const NAMES = /[\p{L}_$][\p{L}\p{N}_$]*/gu

/** The names in scope for a condition: suite expressions, variables, and the local states of processes. */
const namesInScope = (
  model: AnyModel,
  show: Expressions,
  parties: ReadonlyArray<string>,
  runtime: ConditionRuntime,
): Expressions => ({
  ...Object.fromEntries(parties.map((name) => [
    name,
    (s: AnyState) => runtime.process(name, model.processes?.includes(name) ? s["state"][name] : undefined),
  ])),
  ...Object.fromEntries(Object.keys(model.variables).map((name) => [name, (s: AnyState) => s[name]])),
  ...show,
})

/** Suggests what an unknown name may have meant. */
const alternatives = (unknown: string, known: ReadonlyArray<string>, last = ""): string => {
  const [suggestion] = typoCandidates(unknown, known)
  if (suggestion !== undefined) return `; did you mean ${suggestion}?`
  return known.length === 0 ? "" : `; expected one of: ${known.join(", ")}${last}`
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
  /** A sentence for each comparison that has never matched: the tables may write its value differently. */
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
  const runtime = new ConditionRuntime(processes)
  const names = namesInScope(model, show, [...processes.keys()], runtime)
  const words = new Set(text.match(NAMES))
  const used = Object.entries(names).filter(([name]) => words.has(name) && isParameterName(name))
  const compiled = ((): Function => {
    try {
      // The text is checked as it was typed, so that a syntax error does not quote the rewritten code.
      void new Function(`"use strict"; return (${text}\n)`)
      return new Function(
        ...used.map(([name]) => name),
        "s",
        RUNTIME,
        `"use strict"; return ${rewritten(text, runtime)}`,
      )
    } catch (error) {
      const message = messageOf(error)
      throw new InvalidCondition(error instanceof Unsupported ? message : `not a JavaScript expression: ${message}`)
    }
  })()
  const of = (s: AnyState): unknown => {
    runtime.enter(s)
    try {
      return compiled(...used.map(([, read]) => read(s)), s, runtime)
    } catch (error) {
      // The JavaScript engine quotes the rewritten code when it cannot call or iterate a value.
      if (!messageOf(error).includes(RUNTIME)) throw error
      throw new TypeError("it calls a value that is not a function, or iterates over one that is not a list", {
        cause: error,
      })
    }
  }
  const unknownField = (): string | undefined => {
    const { missing } = runtime
    return missing && `no searched state has the field ${missing.path}${alternatives(missing.name, missing.others)}`
  }
  const unmatched = (): ReadonlyArray<string> =>
    // The other operand of an `&&` may have hidden some values.
    runtime.unmatched.map(({ never, seen }) => `Where it was tested, ${never}; its values include ${seen.join(", ")}.`)
  let tried: unknown
  try {
    tried = evaluator(model)(here, text, (s) => {
      const value = of(s)
      // The condition may be a boolean in the states that have its field.
      if (value === undefined && runtime.hasGaps) return false
      return typeof value === "boolean" ? value : showValue(value)
    })
  } catch (error) {
    const [, unknown] = /(\S+) is not defined/.exec(messageOf(error)) ?? []
    throw new InvalidCondition(
      unknown === undefined
        ? [messageOf(error), ...unknownField() === undefined ? [] : [unknownField()]].join("; ")
        : `unknown name ${unknown}${alternatives(unknown, Object.keys(names), `, or the text "${unknown}"`)}`,
    )
  }
  if (typeof tried === "boolean") return { holds: (s) => Boolean(of(s)), unknownField, unmatched }
  throw new InvalidCondition(
    unknownField() ??
      `the expression evaluates to ${String(tried)}, not to a boolean; compare it, as in ${text.trim()} === …`,
  )
}
