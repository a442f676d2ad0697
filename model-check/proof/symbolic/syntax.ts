/**
 * Traversal of syntax trees.
 *
 * @module
 */
import type { AnyNode } from "acorn"

const isNode = (value: unknown): value is AnyNode =>
  typeof value === "object" && value !== null && "type" in value && "start" in value

/** The children in source order. Of two that overlap, as in a shorthand property, the larger comes first. */
export const childrenOf = (node: AnyNode): ReadonlyArray<AnyNode> =>
  Object.values(node).flat().filter(isNode).toSorted((one, other) => one.start - other.start || other.end - one.end)

/** An expression without its parentheses. */
export const unwrapped = (node: AnyNode): AnyNode =>
  node.type === "ParenthesizedExpression" ? unwrapped(node.expression) : node

/** A node and all nodes inside it. */
export const descendantsOf = (
  node: AnyNode,
): ReadonlyArray<AnyNode> => [node, ...childrenOf(node).flatMap(descendantsOf)]

/** Whether a node has code that runs when it is called. */
export const isFunction = (node: AnyNode): boolean => "params" in node || node.type === "PropertyDefinition"

/** Whether a node is a loop of any kind. */
export const isLoop = ({ type }: AnyNode): boolean => /^(?:For|While|DoWhile)/.test(type)
