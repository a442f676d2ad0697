/**
 * Steps: something is ignored that should be answered. (To consume what should be ignored changes nothing but the counts: that a
 * message comes too early and must wait is a condition, which is mutated as such.)
 *
 * @module
 */
import ts from "typescript"
import { type Operator, replaced } from "../mutant.ts"
import { isStep } from "./types.ts"

/** Whether a node is what a function, or one of its ways, comes to. */
const isResult = (node: ts.Node): boolean => {
  const { parent } = node
  if (ts.isConditionalExpression(parent)) return parent.condition !== node && isResult(parent)
  return ts.isReturnStatement(parent) || ts.isArrowFunction(parent)
}

/** See the module. */
export const step: Operator = (node, types) => {
  const isIgnoreKnown = types.resolveName("ignore", node, ts.SymbolFlags.Value, true) !== undefined
  return ts.isCallExpression(node) && isResult(node) && isIgnoreKnown && isStep(types.getTypeAtLocation(node))
    ? [replaced("step", node, "ignore")]
    : []
}
