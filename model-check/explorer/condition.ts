/**
 * Conditions: JavaScript expressions that the user types to search for a state.
 *
 * @module
 */
import { Struct } from "effect"
import type { AnyState } from "../../src/model/actions/action.ts"
import type { AnyModel } from "../../src/model/model.ts"
import type { PlainState } from "../../src/model/trace.ts"
import { typoCandidates } from "../../src/model/validation/nearest.ts"
import { evaluator } from "../engine/step/evaluator.ts"
import type { Narration } from "../report/diagram/space-time.ts"
import { showValue } from "../report/text/value.ts"
import type { Expressions } from "../suite-definition/expressions.ts"
import { ASSIGNS, rewritten, RUNTIME, Unsupported } from "./condition-rewriter.ts"
import { ConditionRuntime } from "./condition-runtime.ts"
import { type ShownNames, shownNames, shownProcesses } from "./shown-processes.ts"

/** The text is not a valid condition. The message is shown to the user. */
class InvalidCondition extends Error {}

/** Matches identifiers, including property names. A false match only costs an unnecessary read. */
const NAMES = /[\p{L}_$][\p{L}\p{N}_$]*/gu

/** The names that the tables show besides the variables: processes, labels and columns. */
const tableNames = (
  model: AnyModel,
  parties: ReadonlyArray<string>,
  shown: ShownNames,
  runtime: ConditionRuntime,
): Expressions => ({
  ...Object.fromEntries(
    parties.filter((name) => !Object.hasOwn(model.variables, name)).map((name) => [
      name,
      (s: AnyState) => runtime.process(name, model.processes?.includes(name) ? s["state"][name] : undefined),
    ]),
  ),
  ...Object.fromEntries(Array.from(shown, ([name, read]) => [name, (s: AnyState) => runtime.bind(name, read(s))])),
})

/** The names in scope for a condition. A column comes last, since its readings include those of its namesakes. */
const namesInScope = (model: AnyModel, show: Expressions, tables: Expressions, shown: ShownNames): Expressions => ({
  ...tables,
  ...Object.fromEntries(Object.keys(model.variables).map((name) => [name, (s: AnyState) => s[name]])),
  ...show,
  ...Struct.pick(tables, [...shown.keys()]),
})

/** Suggests what an unknown name may have meant. */
const alternatives = (unknown: string, known: ReadonlyArray<string>, last = ""): string => {
  const [suggestion] = typoCandidates(unknown, known)
  if (suggestion !== undefined) return `; did you mean ${suggestion}?`
  return known.length === 0 ? "" : `; expected one of: ${known.join(", ")}${last}`
}

const messageOf = (error: unknown): string => error instanceof Error ? error.message : String(error)

/** Whether this is the source of a valid function. */
const compiles = (...source: ReadonlyArray<string>): boolean => {
  try {
    return typeof new Function(...source) === "function"
  } catch {
    return false
  }
}

/** Whether a condition can write a name as it is, unlike `new` or `last vote`. */
export const isIdentifier = (name: string): boolean => name.match(NAMES)?.[0] === name && compiles(name, `"use strict"`)

/** The body of a function that returns an expression, which may end in a comment. */
const returning = (code: string): string => `"use strict"; return (${code}\n)`

/** Matches a `=` that is not part of another operator. */
const LONE_EQUALS = /(?<![=!<>])=(?![=>])/g

const needsQuotes = (name: string): string => `${name} is not a JavaScript name; write s[${JSON.stringify(name)}]`

/** Explains a syntax error. JavaScript's message does not help with `a && b = 1`, or a name of several words. */
const syntaxError = (text: string, message: string, names: ReadonlyArray<string>): string => {
  if (compiles(returning(text.replaceAll(LONE_EQUALS, "===")))) return ASSIGNS
  const name = names.find((name) => !isIdentifier(name) && compiles(returning(text.replaceAll(name, "s"))))
  return name === undefined ? `not a JavaScript expression: ${message}` : needsQuotes(name)
}

/** A compiled condition. */
export interface Condition {
  readonly holds: (s: AnyState) => boolean
  /**
   * Names a field that none of the states so far has had. It may be misspelt, or exist only in other states, as an
   * optional field or that of another variant does.
   */
  readonly unknownField: () => string | undefined
  /** Says that two records counted as different, although a table shows the same tag for both. */
  readonly sameTag: () => string | undefined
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
  const shown = shownNames(model, show, narration, processes.size > 0)
  const runtime = new ConditionRuntime(processes)
  const tables = tableNames(model, [...processes.keys()], shown, runtime)
  const names = namesInScope(model, show, tables, shown)
  const words = new Set(text.match(NAMES))
  const used = Object.entries<Expressions[string]>({ s: (s) => s, ...names })
    .filter(([name]) => words.has(name) && isIdentifier(name))
  const compiled = ((): Function => {
    try {
      // The text is checked as it was typed, so that a syntax error does not quote the rewritten code.
      void new Function(returning(text))
      return new Function(...used.map(([name]) => name), RUNTIME, returning(rewritten(text, runtime)))
    } catch (error) {
      const message = messageOf(error)
      throw new InvalidCondition(
        error instanceof Unsupported ? message : syntaxError(text, message, Object.keys(names)),
      )
    }
  })()
  const of = (s: AnyState): unknown => {
    runtime.enter(s, tables)
    try {
      return compiled(...used.map(([, read]) => read(s)), runtime)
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
  const sameTag = (): string | undefined => {
    if (runtime.sameTag === undefined) return undefined
    const { operands, tag } = runtime.sameTag
    const subject = operands?.join(" and ") ?? "two records"
    const tags = operands?.map((operand) => `${operand}._tag`).join(" with ") ?? "their ._tag"
    return `${subject} counted as different in a state where both were ${tag}, since their other fields differed; ` +
      `to ignore those, compare ${tags}.`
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
    // A process such as `inventory.server` reads as a field of something else.
    const unquoted = text.replaceAll(/(["'`]).*?\1/g, "")
    const dotted = Object.keys(tables).find((name) => name.includes(".") && unquoted.includes(name))
    if (dotted !== undefined) throw new InvalidCondition(needsQuotes(dotted))
    const [, unknown] = /(\S+) is not defined/.exec(messageOf(error)) ?? []
    throw new InvalidCondition(
      unknown === undefined
        ? [messageOf(error), ...unknownField() === undefined ? [] : [unknownField()]].join("; ")
        : `unknown name ${unknown}${alternatives(unknown, Object.keys(names), `, or the text "${unknown}"`)}`,
    )
  }
  if (typeof tried === "boolean") return { holds: (s) => Boolean(of(s)), sameTag, unknownField, unmatched }
  throw new InvalidCondition(
    unknownField() ??
      `the expression evaluates to ${String(tried)}, not to a boolean; compare it, as in ${text.trim()} === …`,
  )
}
