/**
 * Weak mutation (Howden 1982): instruments a file so that every mutant is evaluated alongside the original expression,
 * and differences are recorded.
 *
 * A mutant whose expression never differs cannot be killed, because protocols are pure. One run of a configuration
 * therefore determines, for all mutants, which ones need a run of their own.
 *
 * @module
 */
import ts from "typescript"
import type { Mutant } from "./mutant.ts"

/** The global name through which instrumented code calls {@link beside}. */
const BESIDE = "$besideMutants"

const MUTATING = new Set([
  "push",
  "pop",
  "shift",
  "unshift",
  "splice",
  "sort",
  "reverse",
  "fill",
  "set",
  "add",
  "delete",
  "clear",
])

const { SyntaxKind } = ts

/** Whether a node has a side effect, and so must not be evaluated twice. */
const hasEffect = (node: ts.Node): boolean =>
  ts.isBinaryExpression(node) && node.operatorToken.kind >= SyntaxKind.FirstAssignment &&
    node.operatorToken.kind <= SyntaxKind.LastAssignment ||
  ts.isPostfixUnaryExpression(node) || ts.isDeleteExpression(node) ||
  ts.isPrefixUnaryExpression(node) && [SyntaxKind.PlusPlusToken, SyntaxKind.MinusMinusToken].includes(node.operator) ||
  ts.isCallExpression(node) && ts.isPropertyAccessExpression(node.expression) &&
    MUTATING.has(node.expression.name.text) ||
  (ts.forEachChild(node, hasEffect) ?? false)

/** Whether a node can be evaluated in isolation, unlike a name, a callee, or a link of `a?.b.c`. */
const isValue = (node: ts.Node): boolean => {
  const { parent } = node
  if (!ts.isExpression(node) || ts.isSpreadElement(node) || ts.isExpressionWithTypeArguments(parent)) return false
  if (ts.isFunctionLike(node) || ts.isClassLike(node)) return false
  if (ts.isPropertyAccessExpression(parent) || ts.isElementAccessExpression(parent) && parent.expression === node) {
    return !ts.isOptionalChain(parent) && !ts.isPropertyAccessExpression(node) && parent.expression === node
  }
  if (ts.isCallExpression(parent) && parent.expression === node) return false
  return !ts.isIdentifier(node) || !("name" in parent && parent.name === node)
}

/** Whether a function is a callback, as for `every`. The enclosing call is then the value to compare. */
const isCallback = ({ parent }: ts.Node): boolean => ts.isCallExpression(parent)

/**
 * The largest side-effect-free expression around a mutation. A difference that does not change its value cannot
 * propagate further.
 */
const valueOf = (source: ts.SourceFile, { end, start }: Mutant): ts.Expression | undefined => {
  const around: Array<ts.Node> = []
  const visit = (node: ts.Node): void => {
    if (node.getStart(source) > start || node.getEnd() < end) return
    around.unshift(node)
    ts.forEachChild(node, visit)
  }
  visit(source)
  const outside = around.findIndex((node) => ts.isFunctionLike(node) && !isCallback(node))
  const within = outside < 0 ? around : around.slice(0, outside)
  return within.findLast((node): node is ts.Expression => isValue(node) && !hasEffect(node))
}

/** A source instrumented for weak mutation. */
export interface InstrumentedSource {
  readonly text: string
  /** The mutants that cannot be instrumented, and so may differ anywhere. */
  readonly unknown: ReadonlySet<string>
}

/**
 * Instruments a file to evaluate its mutants alongside the original expressions.
 *
 * @param source - the file.
 * @param mutants - of this file.
 */
export const instrument = (source: ts.SourceFile, mutants: ReadonlyArray<Mutant>): InstrumentedSource => {
  const values = new Map<ts.Expression, Array<Mutant>>()
  const unknown = new Set<string>()
  for (const mutant of mutants) {
    const value = valueOf(source, mutant)
    if (value === undefined) unknown.add(mutant.name)
    else values.set(value, [...values.get(value) ?? [], mutant])
  }
  const { text } = source
  const inserted = [...values].flatMap(([value, changes]) => {
    const [start, end] = [value.getStart(source), value.getEnd()]
    const others = changes.map((mutant) => {
      const changed = text.slice(start, mutant.start) + mutant.replacement + text.slice(mutant.end, end)
      return `[${JSON.stringify(`${mutant.file} ${mutant.name}`)}, () => (${changed})]`
    })
    const length = end - start
    return [
      // An outer expression opens before its inner ones, and closes after them.
      { at: start, order: -length, piece: `${BESIDE}(() => (` },
      { at: end, order: length, piece: `), [${others.join(", ")}])` },
    ]
  }).toSorted((one, other) => one.at - other.at || one.order - other.order)
  let [result, done] = ["", 0]
  for (const { at, piece } of inserted) {
    result += text.slice(done, at) + piece
    done = at
  }
  return { text: result + text.slice(done), unknown }
}
