/**
 * Rewrites a search condition, so that its fields, methods and comparisons go through a {@link ConditionRuntime}.
 *
 * @module
 */
import {
  type AnyNode,
  type AssignmentExpression,
  type BinaryExpression,
  type CallExpression,
  type ExpressionStatement,
  type MemberExpression,
  parse,
  type UpdateExpression,
} from "acorn"
import type { Comparison, ConditionRuntime } from "./condition-runtime.ts"

/** The name under which the rewritten condition expects its runtime. */
export const RUNTIME = "$runtime"

const EQUALITIES: ReadonlySet<string> = new Set(["===", "!==", "==", "!="])

/** A `Map` or a `switch` would bypass the runtime, and so miss states that the tables show. */
const BY_IDENTITY = "would compare records by identity; use ===, filter or new Set"

/** The explanation of a `=` that was probably meant as a comparison. */
export const ASSIGNS = "= assigns a value; write === to compare"

/** Valid JavaScript that a condition cannot use. The message says what to write instead. */
export class Unsupported extends Error {}

const isNode = (value: unknown): value is AnyNode =>
  typeof value === "object" && value !== null && "type" in value && "start" in value

const childrenOf = (node: AnyNode): ReadonlyArray<AnyNode> => Object.values(node).flat().filter(isNode)

/** The identifiers in a pattern. */
const namesIn = (node: AnyNode): ReadonlyArray<string> =>
  node.type === "Identifier" ? [node.name] : childrenOf(node).flatMap(namesIn)

/** The names that are declared with `let`, `var` or `const` in a function's body, but not in a nested function. */
const declaredIn = (node: AnyNode): ReadonlyArray<string> => {
  if ("params" in node) return []
  return node.type === "VariableDeclarator" ? namesIn(node.id) : childrenOf(node).flatMap(declaredIn)
}

/** The names that belong to the enclosing functions of a condition, rather than to the state. */
interface Locals {
  readonly variables: ReadonlyArray<string>
  readonly parameters: ReadonlyArray<string>
}

/** Whether an assignment changes only a local name. A parameter may accumulate, but `(p) => p = "a"` is a typo. */
const isLocal = (node: AssignmentExpression | UpdateExpression, { parameters, variables }: Locals): boolean => {
  const target = node.type === "UpdateExpression" ? node.argument : node.left
  const allowed = node.operator === "=" ? variables : [...variables, ...parameters]
  return target.type !== "MemberExpression" && namesIn(target).every((name) => allowed.includes(name))
}

/** @throws {@link Unsupported} if the code assigns to anything but a local name. */
const rejectAssignments = (node: AnyNode, outer: Locals = { variables: [], parameters: [] }): void => {
  if ((node.type === "AssignmentExpression" || node.type === "UpdateExpression") && !isLocal(node, outer)) {
    throw new Unsupported(
      node.operator === "=" ? ASSIGNS : `a condition cannot change the state; remove ${node.operator}`,
    )
  }
  const locals = "params" in node
    ? {
      variables: [...outer.variables, ...declaredIn(node.body)],
      parameters: [...outer.parameters, ...node.params.flatMap(namesIn)],
    }
    : outer
  for (const child of childrenOf(node)) rejectAssignments(child, locals)
}

const isText = (node: AnyNode): boolean => node.type === "Literal" && typeof node.value === "string"

/**
 * The code of a condition. Each place that may need an explanation is registered with the runtime as a *site*.
 *
 * @throws a SyntaxError if the text is not an expression, or {@link Unsupported}.
 */
export const rewritten = (text: string, runtime: ConditionRuntime): string => {
  const source = `(${text}\n)`
  const textOf = ({ end, start }: AnyNode): string => source.slice(start, end)
  const siteOf = (node: AnyNode): number => runtime.site(textOf(node))
  const call = (method: keyof ConditionRuntime, ...args: ReadonlyArray<string | number>): string =>
    `${RUNTIME}.${method}(${args.join(", ")})`
  const keyOf = ({ computed, property }: MemberExpression): string =>
    computed ? `(${valueOf(property)})` : JSON.stringify(textOf(property))

  /** The code of a node, with that of its children rewritten. */
  const around = (node: AnyNode): string => {
    let [code, at] = ["", node.start]
    // In a shorthand property, the key and the value overlap.
    const children = childrenOf(node).toSorted((a, b) => a.start - b.start || b.end - a.end)
    for (const child of children) {
      if (child.start < at) continue
      code += source.slice(at, child.start) + valueOf(child)
      at = child.end
    }
    return code + source.slice(at, node.end)
  }

  /** Code that evaluates to all readings of an expression. */
  const readingsOf = (node: AnyNode): string => {
    if (node.type === "ChainExpression") return readingsOf(node.expression)
    if (node.type === "SpreadElement") return `${valueOf(node)}.map((item) => ${call("readings", "item")})`
    return node.type === "MemberExpression"
      ? call("field", readingsOf(node.object), keyOf(node), siteOf(node.object))
      : call("readings", `(${valueOf(node)})`, ...node.type === "Identifier" ? [JSON.stringify(node.name)] : [])
  }

  const binary = (node: BinaryExpression): string => {
    const { left, operator, right } = node
    if (operator === "instanceof") return around(node)
    if (operator === "in") return `(${valueOf(left)}) in ${call("keyed", `(${valueOf(right)})`, siteOf(right))}`
    if (!EQUALITIES.has(operator)) {
      const operand = (side: AnyNode): string =>
        call("operand", `(${valueOf(side)})`, siteOf(side), String(operator !== "+" && ![left, right].some(isText)))
      return `${operand(left)} ${operator} ${operand(right)}`
    }
    const [subject, other] = left.type === "Literal" ? [right, left] : [left, right]
    const site = runtime.site(textOf(subject), textOf(other))
    const comparison: Comparison = {
      isLoose: operator.length === 2,
      needsMatch: isText(other) || !operator.startsWith("!"),
      spellsFields: [left, right].some((side) => side.type === "ObjectExpression" && side.properties.length > 1),
    }
    const isEqual = call("compare", readingsOf(subject), readingsOf(other), site, JSON.stringify(comparison))
    return operator.startsWith("!") ? `!${isEqual}` : isEqual
  }

  const methodCall = (node: CallExpression, callee: MemberExpression): string => {
    const args = `[${node.arguments.map(readingsOf).join(", ")}]`
    if (textOf(callee.property) === "groupBy") throw new Unsupported(`groupBy ${BY_IDENTITY}`)
    const site = runtime.site(textOf(callee.object), node.arguments.map(textOf).join(", "))
    return call("invoke", readingsOf(callee.object), keyOf(callee), args, site)
  }

  /** The patterns whose fields the runtime reads. */
  const resolved = new Set<AnyNode>()

  /** The sites of the fields that a parameter such as `{ term }` takes apart, by name. */
  const fieldsIn = (parameter: AnyNode): { readonly [field: string]: number } | null => {
    if (parameter.type !== "ObjectPattern") return null
    const names = parameter.properties.flatMap((property) =>
      property.type === "Property" && !property.computed && property.key.type === "Identifier"
        ? [property.key.name]
        : []
    )
    if (names.length < parameter.properties.length) return null
    resolved.add(parameter)
    return Object.fromEntries(names.map((name) => [name, runtime.site("")]))
  }

  /** Code that evaluates to the value of an expression whose truth is tested. */
  const tested = (node: AnyNode): string =>
    node.type === "LogicalExpression" && node.operator !== "??"
      ? `(${tested(node.left)} ${node.operator} ${tested(node.right)})`
      : call("truth", `(${valueOf(node)})`, siteOf(node))

  /** Code that evaluates to the value of an expression. */
  const valueOf = (node: AnyNode): string => {
    switch (node.type) {
      case "MemberExpression":
        return `(${call("value", readingsOf(node))})`
      case "BinaryExpression":
        return binary(node)
      case "LogicalExpression":
        return node.operator === "??"
          ? around(node)
          : `(${tested(node.left)} ${node.operator} (${valueOf(node.right)}))`
      case "ConditionalExpression":
        return `(${tested(node.test)} ? (${valueOf(node.consequent)}) : (${valueOf(node.alternate)}))`
      case "UnaryExpression":
        if (node.operator === "delete") throw new Unsupported("a condition cannot change the state; remove delete")
        if (node.operator !== "!") return around(node)
        return node.argument.type === "MemberExpression"
          ? call("not", readingsOf(node.argument), siteOf(node.argument))
          : `!${tested(node.argument)}`
      case "CallExpression":
        if (node.callee.type === "MemberExpression") return methodCall(node, node.callee)
        if (textOf(node.callee) === "Boolean" && node.arguments.length === 1) return `(!!${tested(node.arguments[0])})`
        return textOf(node.callee) === "String" ? call("text", ...node.arguments.map(valueOf)) : around(node)
      case "TemplateLiteral":
        return `\`${
          node.quasis.map(({ tail, value }, at) =>
            tail ? value.raw : `${value.raw}\${${call("text", `(${valueOf(node.expressions[at])})`)}}`
          ).join("")
        }\``
      case "SpreadElement":
        return `...${call("items", `(${valueOf(node.argument)})`, siteOf(node.argument))}`
      case "ObjectExpression":
        // Unlike a list, a record can spread any value.
        return `{${
          node.properties.map((one) => one.type === "Property" ? around(one) : `...(${valueOf(one.argument)})`).join()
        }}`
      case "NewExpression":
        if (textOf(node.callee) === "Map") throw new Unsupported(`a Map ${BY_IDENTITY}`)
        return textOf(node.callee) === "Set" ? call("set", ...node.arguments.map(valueOf)) : around(node)
      case "ArrowFunctionExpression": {
        const parameters = JSON.stringify(node.params.map(fieldsIn))
        return call("callback", around(node), parameters)
      }
      case "ObjectPattern":
        if (resolved.has(node)) return around(node)
        throw new Unsupported(`${textOf(node)} cannot be destructured here; read each field with a dot`)
      case "SwitchStatement":
        throw new Unsupported(`switch ${BY_IDENTITY}`)
      default:
        return around(node)
    }
  }

  const [statement] = parse(source, { ecmaVersion: "latest" }).body
  rejectAssignments(statement)
  return tested((statement as ExpressionStatement).expression)
}
