/**
 * Rewrites a search condition, so that its fields, methods and comparisons go through a {@link ConditionRuntime}.
 *
 * @module
 */
import { type AnyNode, type BinaryExpression, type CallExpression, type MemberExpression, parse } from "acorn"
import type { ConditionRuntime } from "./condition-runtime.ts"

/** The name under which the rewritten condition expects its runtime. */
export const RUNTIME = "$runtime"

const EQUALITIES: ReadonlySet<string> = new Set(["===", "!==", "==", "!="])

/** These take an object as their right operand. */
const OBJECT_OPERATORS: ReadonlySet<string> = new Set(["in", "instanceof"])

const isNode = (value: unknown): value is AnyNode =>
  typeof value === "object" && value !== null && "type" in value && "start" in value

const isText = (node: AnyNode): boolean => node.type === "Literal" && typeof node.value === "string"

/**
 * The code of a condition. Each place that may need an explanation is registered with the runtime as a *site*.
 *
 * @throws a SyntaxError if the text is not an expression.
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
    const children = Object.values(node).flat().filter(isNode).toSorted((a, b) => a.start - b.start || b.end - a.end)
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
    if (OBJECT_OPERATORS.has(operator)) return around(node)
    if (!EQUALITIES.has(operator)) {
      return [left, right].map((side) => call("operand", `(${valueOf(side)})`, siteOf(side))).join(` ${operator} `)
    }
    const [subject, other] = isText(left) ? [right, left] : [left, right]
    const site = isText(other) ? [siteOf(subject)] : []
    const isEqual = call("equals", readingsOf(subject), readingsOf(other), String(operator.length === 2), ...site)
    return operator.startsWith("!") ? `!${isEqual}` : isEqual
  }

  const methodCall = (node: CallExpression, callee: MemberExpression): string => {
    const args = `[${node.arguments.map(readingsOf).join(", ")}]`
    return call("invoke", readingsOf(callee.object), keyOf(callee), args, siteOf(callee.object))
  }

  /** The sites of the fields that a parameter such as `{ term }` takes apart, by name. */
  const fieldsIn = (parameter: AnyNode): { readonly [field: string]: number } | null => {
    if (parameter.type !== "ObjectPattern") return null
    const names = parameter.properties.flatMap((property) =>
      property.type === "Property" && !property.computed && property.key.type === "Identifier"
        ? [property.key.name]
        : []
    )
    if (names.length < parameter.properties.length) return null
    return Object.fromEntries(names.map((name) => [name, runtime.site("")]))
  }

  /** Code that evaluates to the value of an expression. */
  const valueOf = (node: AnyNode): string => {
    switch (node.type) {
      case "MemberExpression":
        return `(${call("value", readingsOf(node))})`
      case "BinaryExpression":
        return binary(node)
      case "UnaryExpression":
        return node.operator === "!" && node.argument.type === "MemberExpression"
          ? call("not", readingsOf(node.argument), siteOf(node.argument))
          : around(node)
      case "CallExpression":
        return node.callee.type === "MemberExpression" ? methodCall(node, node.callee) : around(node)
      case "SpreadElement":
        return `...${call("items", `(${valueOf(node.argument)})`, siteOf(node.argument))}`
      case "ObjectExpression":
        // Unlike a list, a record can spread any value.
        return `{${
          node.properties.map((one) => one.type === "Property" ? around(one) : `...(${valueOf(one.argument)})`).join()
        }}`
      case "NewExpression":
        return textOf(node.callee) === "Set" ? call("set", ...node.arguments.map(valueOf)) : around(node)
      case "ArrowFunctionExpression":
        return call("callback", around(node), JSON.stringify(node.params.map(fieldsIn)))
      case "AssignmentExpression":
        if (node.left.type === "MemberExpression") throw new SyntaxError("= assigns a value; write === to compare")
        return around(node)
      default:
        return around(node)
    }
  }

  return valueOf(parse(source, { ecmaVersion: "latest" }))
}
