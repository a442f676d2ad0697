/**
 * Mutates durability: makes a durable field volatile, so that a crash loses it, or unforced if the machine has such
 * fields, so that a crash may lose it.
 *
 * @module
 */
import ts from "typescript"
import { type Operator, replaced } from "../mutant.ts"
import { calledName } from "./types.ts"

const named = (name: string) => (property: ts.ObjectLiteralElementLike): boolean => property.name?.getText() === name

/** The mutation operator for durability. */
export const durability: Operator = (node, types) => {
  const [declaration] = ts.isCallExpression(node) && calledName(node) === "machine" ? node.arguments : []
  if (declaration === undefined || !ts.isObjectLiteralExpression(declaration)) return []
  const { properties } = declaration
  const valueOf = (name: string): ts.Expression | undefined => {
    const property = properties.find(named(name))
    return property !== undefined && ts.isPropertyAssignment(property) ? property.initializer : undefined
  }
  const durable = valueOf("durable")
  if (durable === undefined) return []
  const kinds = ["volatile", ...(valueOf("unforced") === undefined ? [] : ["unforced"])]
  // The fields may be declared elsewhere, so list them from the type, and remove each by destructuring.
  return types.getTypeAtLocation(durable).getProperties().flatMap(({ name }) =>
    kinds.map((kind) => {
      const others = properties.filter((property) => !named("durable")(property) && !named(kind)(property))
      const rest = `(({ ${name}: _, ...rest }) => rest)(${durable.getText()})`
      const more = `{ ...${valueOf(kind)?.getText() ?? "{}"}, ${name}: (${durable.getText()}).${name} }`
      const parts = [`durable: ${rest}`, `${kind}: ${more}`, ...others.map((other) => other.getText())]
      return replaced("durability", declaration, `{ ${parts.join(", ")} }`, `${name} is ${kind}`)
    })
  )
}
