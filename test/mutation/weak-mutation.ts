/**
 * Weak mutation (Howden 1982): all mutants of a file in one text, each evaluated beside what stands there, to see where it comes to
 * something else.
 *
 * A mutant whose expression is never anything else cannot be noticed: protocols are pure, so all that follows is the same. One run
 * of a configuration tells for all mutants at once whether it need be tried with them.
 *
 * @module
 */
import ts from "typescript"
import type { Mutant } from "./mutant.ts"

/** The name by which the text calls {@link beside}. */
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

/** Whether something is changed by evaluating a node, which so must not be done twice. */
const hasEffect = (node: ts.Node): boolean =>
  ts.isBinaryExpression(node) && node.operatorToken.kind >= SyntaxKind.FirstAssignment &&
    node.operatorToken.kind <= SyntaxKind.LastAssignment ||
  ts.isPostfixUnaryExpression(node) || ts.isDeleteExpression(node) ||
  ts.isPrefixUnaryExpression(node) && [SyntaxKind.PlusPlusToken, SyntaxKind.MinusMinusToken].includes(node.operator) ||
  ts.isCallExpression(node) && ts.isPropertyAccessExpression(node.expression) &&
    MUTATING.has(node.expression.name.text) ||
  (ts.forEachChild(node, hasEffect) ?? false)

/** Whether a node is a value of its own: not a name, not what a method is called on, not a link of `a?.b.c`. */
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

/** Whether a function is one that is called on the spot, as by `every`: then what it is called for is the value. */
const isCallback = ({ parent }: ts.Node): boolean => ts.isCallExpression(parent)

/**
 * The largest value that a mutant changes, if it can be evaluated twice: a difference that is of no consequence there is of none
 * elsewhere.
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

/** A text in which mutants are evaluated beside what stands there. */
export interface Besides {
  readonly text: string
  /** The names of those that cannot be: they may make a difference anywhere. */
  readonly unknown: ReadonlySet<string>
}

/**
 * Writes mutants of a file beside what stands there.
 *
 * @param source - the file.
 * @param mutants - of this file.
 */
export const withMutantsBeside = (source: ts.SourceFile, mutants: ReadonlyArray<Mutant>): Besides => {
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
      // What is longer begins before what is in it, and ends after it.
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
