/**
 * Drops commands: a send, one recipient of a broadcast, setting or cancelling a timer, a reply, or an `andThen`
 * continuation.
 *
 * @module
 */
import ts from "typescript"
import { type Operator, replaced, shortened, withoutMember } from "../mutant.ts"
import { calledName } from "./types.ts"

/** The command constructors. */
const COMMANDS = new Set(["send", "broadcast", "setTimer", "cancelTimer", "reply"])

/** Whether a node makes a command, or several. */
export const isCommand = (node: ts.Node): boolean => COMMANDS.has(calledName(node) ?? "")

/** Whether the other branch of a conditional is `[]`. Mutating the condition then already drops the command. */
const hasEmptyAlternative = ({ parent }: ts.Node): boolean =>
  ts.isConditionalExpression(parent) && [parent.whenTrue, parent.whenFalse].some((branch) => branch.getText() === "[]")

/** The mutation operator for commands. */
export const command: Operator = (node) => {
  if (!ts.isCallExpression(node)) return []
  if (calledName(node) === "next" || calledName(node) === "andThen") {
    return node.arguments.slice(1).map((given) => withoutMember("command", node.arguments, given))
  }
  if (!isCommand(node)) return []
  const [to] = node.arguments
  const notToAll = calledName(node) === "broadcast" && to !== undefined
    ? [replaced("command", to, `${to.getText()}.slice(1)`, `${shortened(node.getText())} not to the first`)]
    : []
  const { parent } = node
  // The arguments of `next` are mutated at that call.
  if (calledName(parent) === "next" || hasEmptyAlternative(node)) return notToAll
  if (ts.isArrayLiteralExpression(parent)) return [...notToAll, withoutMember("command", parent.elements, node)]
  return [...notToAll, replaced("command", ts.isSpreadElement(parent) ? parent.expression : node, "[]")]
}
