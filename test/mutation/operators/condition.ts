/**
 * Mutates conditions: forces them to true or false (removing a guard), drops an operand, or removes a negation.
 *
 * @module
 */
import ts from "typescript"
import { type Operator, replaced } from "../mutant.ts"

const { SyntaxKind } = ts

/** The condition of an `if` or a conditional expression. */
const conditionOf = (node: ts.Node): ts.Expression | undefined =>
  ts.isIfStatement(node) ? node.expression : ts.isConditionalExpression(node) ? node.condition : undefined

const LOGICAL: ReadonlySet<ts.SyntaxKind> = new Set([
  SyntaxKind.AmpersandAmpersandToken,
  SyntaxKind.BarBarToken,
  SyntaxKind.QuestionQuestionToken,
])

/** The mutation operator for conditions. */
export const condition: Operator = (node) => {
  const decisive = conditionOf(node)
  if (decisive !== undefined) return ["true", "false"].map((always) => replaced("condition", decisive, always))
  // Loop conditions are not forced to true, since an infinite loop would not go unnoticed.
  if (ts.isForStatement(node) && node.condition) return [replaced("condition", node.condition, "false")]
  if (ts.isWhileStatement(node)) return [replaced("condition", node.expression, "false")]
  if (ts.isBinaryExpression(node) && LOGICAL.has(node.operatorToken.kind)) {
    return [node.left, node.right].map((operand) => replaced("condition", node, operand.getText()))
  }
  if (ts.isPrefixUnaryExpression(node) && node.operator === SyntaxKind.ExclamationToken) {
    return [replaced("condition", node, node.operand.getText())]
  }
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return []
  const { expression, name } = node.expression
  if (name.text === "some") return [replaced("condition", name, "every", `${node.getText()}: every`)]
  if (name.text === "every") return [replaced("condition", name, "some", `${node.getText()}: some`)]
  return name.text === "filter" ? [replaced("condition", node, expression.getText())] : []
}
