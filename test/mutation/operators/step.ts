/**
 * Replaces a step with `ignore`. The converse changes only state counts: deferring an early message is a condition, and
 * is mutated as one.
 *
 * @module
 */
import ts from "typescript"
import { type Operator, replaced } from "../mutant.ts"
import { isStep } from "./types.ts"

/** Whether a node is the result of a function, or of one of its branches. */
const isResult = (node: ts.Node): boolean => {
  const { parent } = node
  if (ts.isConditionalExpression(parent)) return parent.condition !== node && isResult(parent)
  return ts.isReturnStatement(parent) || ts.isArrowFunction(parent)
}

/** The mutation operator for steps. */
export const step: Operator = (node, types) => {
  const isIgnoreKnown = types.resolveName("ignore", node, ts.SymbolFlags.Value, true) !== undefined
  return ts.isCallExpression(node) && isResult(node) && isIgnoreKnown && isStep(types.getTypeAtLocation(node))
    ? [replaced("step", node, "ignore")]
    : []
}
