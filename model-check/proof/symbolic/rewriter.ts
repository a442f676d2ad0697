/**
 * Rewrites a module so that its operators and calls go through the runtime. Control flow, closures and destructuring stay
 * Node's own. Syntax that is not on the allow-list still runs while the module loads, and is refused as soon as a
 * symbolic run reaches it. Every token stays on its line, so a stack trace gives the line of the source.
 *
 * @module
 */
import { type AnyNode, type ArrayExpression, type Expression, type ObjectExpression, parse } from "acorn"

/** Marks the source text of every rewritten function. */
export const FUNCTION_MARK = "/*touchstone:symbolic*/"

const RUNTIME = "$touchstone"

/** The syntax that means the same on symbolic values, once its children are rewritten. */
const TRANSPARENT: ReadonlySet<string> = new Set([
  ...["Program", "Identifier", "Literal", "TemplateLiteral", "TemplateElement", "ThisExpression", "MetaProperty"],
  ...["ArrayExpression", "ObjectExpression", "Property", "SpreadElement", "ParenthesizedExpression"],
  ...["ConditionalExpression", "LogicalExpression", "SequenceExpression", "UnaryExpression"],
  ...["ArrowFunctionExpression", "FunctionExpression", "FunctionDeclaration"],
  ...["ObjectPattern", "ArrayPattern", "AssignmentPattern", "RestElement", "VariableDeclaration", "VariableDeclarator"],
  ...["BlockStatement", "ExpressionStatement", "EmptyStatement", "ReturnStatement", "IfStatement", "ThrowStatement"],
  ...["SwitchStatement", "SwitchCase", "BreakStatement", "ContinueStatement", "ForOfStatement", "CatchClause"],
  ...["ClassDeclaration", "ClassBody", "MethodDefinition", "PropertyDefinition", "PrivateIdentifier", "StaticBlock"],
  ...["ImportDeclaration", "ImportSpecifier", "ImportDefaultSpecifier", "ImportNamespaceSpecifier", "ImportAttribute"],
  ...["ExportNamedDeclaration", "ExportDefaultDeclaration", "ExportAllDeclaration", "ExportSpecifier"],
])

const CONSTRUCTS: { readonly [type: string]: string } = {
  AssignmentExpression: "an assignment",
  UpdateExpression: "an assignment",
  NewExpression: "new",
  ForOfStatement: "this form of for…of",
  UnaryExpression: "delete",
  ArrayExpression: "an array with holes",
  ObjectExpression: "an object literal with __proto__",
  CallExpression: "this form of call",
  ChainExpression: "this optional chain",
  MemberExpression: "super or a private field",
  BinaryExpression: "a private field",
}

/** `TryStatement` as `a try statement`. */
const constructOf = ({ type }: AnyNode): string => {
  const words = type.replaceAll(/(?<=.)(?=[A-Z])/g, " ").toLowerCase()
  return CONSTRUCTS[type] ?? `${/^[aeiou]/.test(words) ? "an" : "a"} ${words}`
}

const isNode = (value: unknown): value is AnyNode =>
  typeof value === "object" && value !== null && "type" in value && "start" in value

/** The children in source order. Of two that overlap, as in a shorthand property, the larger comes first. */
const childrenOf = (node: AnyNode): ReadonlyArray<AnyNode> =>
  Object.values(node).flat().filter(isNode).toSorted((one, other) => one.start - other.start || other.end - one.end)

const unwrapped = (node: AnyNode): AnyNode =>
  node.type === "ParenthesizedExpression" ? unwrapped(node.expression) : node

/** Whether a chain of accesses and calls has a link that the runtime cannot imitate. */
const isExoticChain = (node: AnyNode): boolean => {
  switch (node.type) {
    case "Super":
      return true
    case "ChainExpression":
      return isExoticChain(node.expression)
    case "MemberExpression":
      return node.property.type === "PrivateIdentifier" || isExoticChain(node.object)
    case "CallExpression":
      return unwrapped(node.callee).type === "ChainExpression" || isExoticChain(unwrapped(node.callee))
    default:
      return false
  }
}

/** The expressions that are copied as they are. Functions inside them get no mark, so no symbolic run calls them. */
const isVerbatim = (node: AnyNode): boolean => {
  switch (node.type) {
    case "UpdateExpression":
    case "TaggedTemplateExpression":
      return true
    case "UnaryExpression":
      return node.operator === "delete"
    case "BinaryExpression":
      return node.left.type === "PrivateIdentifier"
    case "ArrayExpression":
      return node.elements.includes(null)
    case "ObjectExpression":
      return node.properties.some((property) =>
        property.type === "Property" && !property.computed &&
        (property.key.type === "Identifier" ? property.key.name : (property.key as { value?: unknown }).value) ===
          "__proto__"
      )
    default:
      return node.type !== "Super" && isExoticChain(node)
  }
}

/** Whether a declaration binds each name once, and runs nothing at the end of its block. */
const isConstant = (node: AnyNode): boolean =>
  node.type === "VariableDeclaration" && (node.kind === "const" || node.kind === "let")

const isSupported = (node: AnyNode): boolean =>
  node.type === "ForOfStatement" ? !node.await && isConstant(node.left) : TRANSPARENT.has(node.type)

/** The target of an assignment, or the class after `new`: a call in its place would be a syntax error or change it. */
const isReference = (parent: AnyNode, child: AnyNode): boolean => {
  if (parent.type === "NewExpression") return child === parent.callee
  if (parent.type === "AssignmentExpression") return child === parent.left
  const isLoop = parent.type === "ForInStatement" || parent.type === "ForOfStatement"
  return isLoop && child === parent.left && child.type !== "VariableDeclaration"
}

/** The function of the runtime through which a child passes, because its parent would look at it natively. */
const interceptorOf = (parent: AnyNode, child: AnyNode): string | undefined => {
  switch (parent.type) {
    case "IfStatement":
    case "ConditionalExpression":
      return child === parent.test ? "test" : undefined
    case "UnaryExpression":
      return parent.operator === "!" ? "test" : undefined
    case "SwitchStatement":
      return child === parent.discriminant ? "label" : undefined
    case "SwitchCase":
      return child === parent.test ? "label" : undefined
    case "SpreadElement":
      return "elements"
    case "ForOfStatement":
      return child === parent.right ? "elements" : undefined
    default:
      return undefined
  }
}

/** One link of a chain such as `a?.b[c](d)`. Its text is `open`, then the links before it, then `close`. */
type Link = "optional" | { readonly open: string; readonly close: () => void }

class Rewriter {
  readonly #source: string
  readonly #output: Array<string> = []
  /** The source is consumed up to here. */
  #cursor = 0

  constructor(source: string) {
    this.#source = source
  }

  run(): string {
    this.#node(parse(this.#source, { ecmaVersion: "latest", sourceType: "module", preserveParens: true }))
    return this.#output.join("")
  }

  #write(text: string): void {
    this.#output.push(text)
  }

  #copyTo(position: number): void {
    this.#write(this.#source.slice(this.#cursor, position))
    this.#cursor = position
  }

  /** Drops source text, except its line breaks. Only safe inside parentheses of our own. */
  #skipTo(position: number): void {
    this.#write(this.#source.slice(this.#cursor, position).replaceAll(/[^\n]/g, ""))
    this.#cursor = position
  }

  #operand(node: AnyNode): void {
    this.#skipTo(node.start)
    this.#node(node)
  }

  /** Writes a call of the runtime in the place of a node. */
  #replace(node: AnyNode, name: string, ...pieces: ReadonlyArray<string | AnyNode | (() => void)>): void {
    this.#write(` ${RUNTIME}.${name}(`)
    for (const piece of pieces) {
      if (typeof piece === "string") this.#write(piece)
      else if (typeof piece === "function") piece()
      else this.#operand(piece)
    }
    this.#skipTo(node.end)
    this.#write(")")
  }

  /** Writes an expression that first calls a guard of the runtime. */
  #guarded(node: AnyNode, guard: string, body: () => void): void {
    this.#replace(node, "pass", `(${RUNTIME}.${guard}, `, body, ")")
  }

  #node(node: AnyNode, isLabelled = false): void {
    const unsupported = `unsupported(${JSON.stringify(constructOf(node))})`
    if (isVerbatim(node)) return this.#guarded(node, unsupported, () => this.#copyTo(node.end))
    if (this.#intercepted(node)) return
    // A label must stay next to its loop, and is refused itself.
    if (isSupported(node) || isLabelled) return this.#children(node)
    if (!node.type.endsWith("Statement")) return this.#guarded(node, unsupported, () => this.#children(node))
    this.#write(`{${RUNTIME}.${unsupported};`)
    this.#children(node)
    this.#write("}")
  }

  #children(node: AnyNode): void {
    for (const child of childrenOf(node)) {
      if (child.start < this.#cursor) continue
      this.#copyTo(child.start)
      const interceptor = interceptorOf(node, child)
      if (isReference(node, child)) this.#copyTo(child.end)
      else if (interceptor !== undefined) this.#replace(child, interceptor, "(", child, ")")
      else if (node.type === "ThrowStatement") this.#guarded(child, "throwing()", () => this.#node(child))
      else if (node.type === "VariableDeclaration" && !isConstant(node)) this.#variable(child, node.kind)
      else {
        if ("params" in node && child === node.body) this.#write(FUNCTION_MARK)
        this.#node(child, node.type === "LabeledStatement")
      }
    }
    this.#copyTo(node.end)
  }

  /** A declarator of `var`, which can assign to an existing variable, or of `using`. */
  #variable(declarator: AnyNode, kind: string): void {
    const init = declarator.type === "VariableDeclarator" ? declarator.init : undefined
    if (init === null || init === undefined) return this.#copyTo(declarator.end)
    this.#copyTo(init.start)
    this.#guarded(init, `unsupported("a ${kind} declaration")`, () => this.#node(init))
  }

  /** Writes a node that the runtime evaluates, and returns whether it is one. */
  #intercepted(node: AnyNode): boolean {
    const held = `${RUNTIME}.held()`
    if (node.type === "BinaryExpression") {
      this.#replace(node, "operate", `"${node.operator}", `, node.left, ", ", node.right)
    } else if (node.type === "LogicalExpression" && node.operator !== "??") {
      const branches = node.operator === "&&" ? [node.right, ` : ${held}`] : [`${held} : `, node.right]
      this.#replace(node, "pass", `${RUNTIME}.test(`, node.left, ") ? ", ...branches)
    } else if (node.type === "UnaryExpression" && node.operator === "-") {
      this.#replace(node, "negate", node.argument)
    } else if (node.type === "UnaryExpression" && node.operator === "typeof") {
      // `typeof` does not throw for an undeclared variable.
      const operand = unwrapped(node.argument)
      const guard = operand.type === "Identifier" ? `typeof ${operand.name} === "undefined" ? undefined : ` : ""
      this.#replace(node, "typeOf", guard, node.argument)
    } else if (node.type === "ArrayExpression" && node.elements.some((element) => element?.type === "SpreadElement")) {
      this.#array(node)
    } else if (node.type === "ObjectExpression" && node.properties.some(({ type }) => type === "SpreadElement")) {
      this.#object(node)
    } else if (["ChainExpression", "CallExpression", "MemberExpression"].includes(node.type)) {
      const { head, links } = this.#linksOf(node.type === "ChainExpression" ? node.expression : node)
      this.#replace(node, "pass", () => this.#chain(() => this.#operand(head), links))
    } else {
      return false
    }
    return true
  }

  #array(node: ArrayExpression): void {
    const pieces = node.elements.flatMap((element) =>
      element!.type === "SpreadElement" ? [element.argument, ", "] : ["[", element!, "], "]
    )
    this.#replace(node, "array", ...pieces)
  }

  #object(node: ObjectExpression): void {
    const pieces = node.properties.flatMap((property): ReadonlyArray<string | AnyNode> =>
      property.type === "SpreadElement" ? ["}, ", property.argument, ", {"] : [property, ", "]
    )
    this.#replace(node, "object", "{", ...pieces, "}")
  }

  #linksOf(node: AnyNode): { readonly head: AnyNode; readonly links: ReadonlyArray<Link> } {
    const extended = (before: AnyNode, ...more: ReadonlyArray<Link | false>) => {
      const { head, links } = this.#linksOf(before)
      return { head, links: [...links, ...more.filter((link) => link !== false)] }
    }
    const access = (name: "member" | "method", property: AnyNode, isComputed: boolean): Link => ({
      open: `${RUNTIME}.${name}(`,
      close: () => {
        this.#write(", ")
        if (isComputed) {
          this.#write("(")
          this.#operand(property)
          this.#write(")")
        } else {
          this.#skipTo(property.end)
          this.#write(JSON.stringify((property as { name: string }).name))
        }
        this.#write(")")
      },
    })
    if (node.type === "MemberExpression") {
      const { computed, object, optional, property } = node
      const dot = (): void => {
        this.#skipTo(property.start)
        this.#write(" .")
        this.#copyTo(property.end)
      }
      return extended(
        object,
        optional && "optional",
        computed ? access("member", property, true) : { open: "", close: dot },
      )
    }
    if (node.type !== "CallExpression") return { head: node, links: [] }
    const callee = unwrapped(node.callee)
    const calling = [node.optional && "optional", { open: "", close: () => this.#arguments(node.arguments) }] as const
    return callee.type === "MemberExpression"
      ? extended(
        callee.object,
        callee.optional && "optional",
        access("method", callee.property, callee.computed),
        ...calling,
      )
      : extended(node.callee, { open: `${RUNTIME}.callee(`, close: () => this.#write(")") }, ...calling)
  }

  #arguments(args: ReadonlyArray<Expression | AnyNode>): void {
    this.#write("(")
    for (const argument of args) {
      this.#operand(argument)
      this.#write(", ")
    }
    this.#write(")")
  }

  #chain(head: () => void, links: ReadonlyArray<Link>): void {
    const optional = links.indexOf("optional")
    if (optional >= 0) {
      this.#write(`${RUNTIME}.isNullish(`)
      this.#chain(head, links.slice(0, optional))
      this.#write(") ? undefined : ")
      return this.#chain(() => this.#write(`${RUNTIME}.held()`), links.slice(optional + 1))
    }
    const plain = links.filter((link) => link !== "optional")
    for (const { open } of plain.toReversed()) this.#write(open)
    head()
    for (const { close } of plain) close()
  }
}

/**
 * Rewrites the JavaScript source of an ES module.
 *
 * @param runtimeUrl - the module that exports `runtime`.
 */
export const rewrite = (source: string, runtimeUrl: string): string =>
  `import { runtime as ${RUNTIME} } from ${JSON.stringify(runtimeUrl)};${
    new Rewriter(source.replace(/^#!/, "//")).run()
  }`
