/**
 * The declarations to which the names in a signature refer. The compiler resolves them, since one name can mean a type
 * parameter in one signature, and different types in others.
 *
 * @module
 */
import ts from "typescript"
import { namesIn } from "./markup.ts"

/** By name, our declarations. There are none for a parameter, a key, or a name from a library. */
export type References = ReadonlyMap<string, ReadonlyArray<ts.Declaration>>

/** Whether a declaration is in our sources. */
export const isOurs = (node: ts.Node): boolean => !node.getSourceFile().fileName.includes("/node_modules/")

/** Whether a declaration is a type, or a constant of a module. */
const needsEntry = (node: ts.Node): boolean =>
  ts.isVariableDeclaration(node) || ts.isBindingElement(node)
    ? ts.findAncestor(node, ts.isFunctionLike) === undefined
    : ts.isStatement(node)

/** The identifiers in a node, without those in the bodies of functions. */
const identifiersIn = (node: ts.Node): ReadonlyArray<ts.Identifier> => {
  const found: Array<ts.Identifier> = []
  const visit = (child: ts.Node): void => {
    if (ts.isIdentifier(child)) found.push(child)
    else ts.forEachChild(child, (part) => "body" in child && part === child.body ? undefined : visit(part))
  }
  visit(node)
  return found
}

/** A name in a type that the compiler has written has no place in a file, and carries its symbol instead. */
const symbolOf = (name: ts.Identifier, checker: ts.TypeChecker): ts.Symbol | undefined => {
  if ("symbol" in name && name.symbol !== undefined) return name.symbol as ts.Symbol
  if (name.parent === undefined) return undefined
  return ts.isShorthandPropertyAssignment(name.parent)
    ? checker.getShorthandAssignmentValueSymbol(name.parent)
    : checker.getSymbolAtLocation(name)
}

/** The references in a signature that was written from these nodes. A type parameter hides a declaration of its name. */
export const referencesIn = (signature: string, nodes: ReadonlyArray<ts.Node>, checker: ts.TypeChecker): References => {
  const shown = namesIn(signature)
  const names = Map.groupBy(nodes.flatMap(identifiersIn).filter(({ text }) => shown.has(text)), ({ text }) => text)
  return new Map(Array.from(names, ([name, uses]) => {
    const declarations = uses.flatMap((use) => symbolOf(use, checker) ?? [])
      .map((symbol) => symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol)
      .flatMap(({ declarations = [] }) => declarations)
    const isHidden = declarations.some(ts.isTypeParameterDeclaration)
    return [name, isHidden ? [] : [...new Set(declarations)].filter(isOurs).filter(needsEntry)]
  }))
}
