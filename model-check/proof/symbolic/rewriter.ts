/**
 * Rewrites a module so that its operators and calls go through the runtime. Control flow, closures and destructuring stay
 * Node's own. Syntax that is not on the allow-list still runs while the module loads, and is rejected as soon as a
 * symbolic run reaches it. Every token stays on its line, so a stack trace gives the line of the source.
 *
 * @module
 */
import {
  type AnyNode,
  type ArrayExpression,
  type CallExpression,
  type ForOfStatement,
  type LogicalExpression,
  type MemberExpression,
  type NewExpression,
  type ObjectExpression,
  parse,
  type UnaryExpression,
  type VariableDeclarator,
  type WhileStatement,
} from "acorn"
import { accumulationOf, isFresh, Locals, methodOf, MUTATORS, namesIn, targetOf } from "./locals.ts"
import { placeMark } from "./refusal.ts"
import { childrenOf, descendantsOf, isFunction, isLoop, unwrapped } from "./syntax.ts"

/** Marks the source text of every rewritten function. */
export const FUNCTION_MARK = "/*touchstone:symbolic*/"

/** Marks the source text of every function that assigns to a variable of a closure. */
export const ASSIGNMENT_MARK = "/*touchstone:assigns*/"

/** Marks the source text of every function that is known to change something that other code can see. */
export const EFFECT_MARK = "/*touchstone:effect*/"

/** Marks the source text of every function that calls or assigns. One without it has no side effects. */
export const CALL_MARK = "/*touchstone:calls*/"

/** Marks a default value that may have side effects. An arbitrary value, which is never `undefined`, would skip it. */
export const DEFAULT_MARK = "/*touchstone:default*/"

/** Marks a default value that names a function with a side effect. A trusted result in its place would skip it. */
export const FALLBACK_MARK = "/*touchstone:fallback*/"

const RUNTIME = "$touchstone"

/** The syntax that means the same on symbolic values, once its children are rewritten. */
const TRANSPARENT: ReadonlySet<string> = new Set([
  ...["Program", "Identifier", "Literal", "TemplateLiteral", "TemplateElement", "ThisExpression", "MetaProperty"],
  ...["ArrayExpression", "ObjectExpression", "Property", "SpreadElement", "ParenthesizedExpression"],
  ...["ConditionalExpression", "LogicalExpression", "SequenceExpression", "UnaryExpression"],
  ...["ArrowFunctionExpression", "FunctionExpression", "FunctionDeclaration"],
  ...["ObjectPattern", "ArrayPattern", "AssignmentPattern", "RestElement", "VariableDeclaration", "VariableDeclarator"],
  ...["BlockStatement", "ExpressionStatement", "EmptyStatement", "ReturnStatement", "IfStatement", "ThrowStatement"],
  ...["SwitchStatement", "SwitchCase", "BreakStatement", "ContinueStatement", "CatchClause"],
  ...["ForStatement", "WhileStatement", "DoWhileStatement"],
  ...["ClassDeclaration", "ClassBody", "MethodDefinition", "PropertyDefinition", "PrivateIdentifier", "StaticBlock"],
  ...["ImportDeclaration", "ImportSpecifier", "ImportDefaultSpecifier", "ImportNamespaceSpecifier", "ImportAttribute"],
  ...["ExportNamedDeclaration", "ExportDefaultDeclaration", "ExportAllDeclaration", "ExportSpecifier"],
])

const ASSIGNMENT = [
  "an assignment to something that other code can see",
  "assign only to a variable of the same function (use for…of, not a callback), or build a copy: { ...object, field }",
] as const

/** The names of unsupported constructs, each with a rewrite. */
const CONSTRUCTS: { readonly [type: string]: readonly [construct: string, advice: string] } = {
  AssignmentExpression: ASSIGNMENT,
  UpdateExpression: ASSIGNMENT,
  NewExpression: ["new", "use an array, a Set, or a plain object in the place of a Map"],
  ForOfStatement: ["this form of for…of", "declare its variable with const, and use no labels"],
  ForInStatement: ["for…in", "use for…of with Object.keys"],
  TryStatement: ["a try statement", "test the condition with if"],
  UnaryExpression: ["delete", "use const { [key]: _, ...rest } = object"],
  ArrayExpression: ["an array with holes", "write undefined"],
  ObjectExpression: ["an object literal with __proto__", "use a spread"],
  CallExpression: ["this form of call", "put the function into a constant first"],
  ChainExpression: ["this optional chain", "split it into several constants"],
  MemberExpression: ["super or a private field", "use plain objects"],
  BinaryExpression: ["a private field", "use plain objects"],
}

/** The call of the runtime that reports a node. By default `LabeledStatement` is named `a labeled statement`. */
const guardOf = ({ type }: AnyNode): string => {
  const words = type.replaceAll(/(?<=.)(?=[A-Z])/g, " ").toLowerCase()
  const texts = CONSTRUCTS[type] ?? [`${/^[aeiou]/.test(words) ? "an" : "a"} ${words}`, "use plain functions"]
  return `unsupported(...${JSON.stringify(texts)})`
}

/** The text of a `Local`, or of a `LoopVariable`. */
const accessor = (name: string, accumulates?: string): string =>
  `{ get: () => ${name}, set: (${RUNTIME}) => { ${name} = ${RUNTIME} }, accumulates: ${JSON.stringify(accumulates)} }`

/** Whether code means the same inside an arrow function, apart from `return`, `break` and `continue`. */
const isMovable = (code: AnyNode): boolean =>
  !descendantsOf(code).some((node) =>
    node.type === "AwaitExpression" || node.type === "YieldExpression" || ("label" in node && node.label !== null) ||
    (node.type === "ForOfStatement" && node.await) || (node.type === "VariableDeclaration" && !isConstant(node))
  )

const mayHaveEffects = (code: AnyNode): boolean =>
  descendantsOf(code).some((node) => {
    if (node.type !== "CallExpression") return targetOf(node) !== undefined || /^(?:New|Tagged)/.test(node.type)
    const [receiver] = childrenOf(node.callee)
    return receiver?.type !== "Identifier" || receiver.name !== "Math"
  })

const isComputed = (node: AnyNode): boolean =>
  node.type === "Property" && node.computed && node.kind === "init" && !node.method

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
    case "ForStatement":
    case "WhileStatement":
    case "DoWhileStatement":
      return child === parent.test ? "repeats" : undefined
    default:
      return undefined
  }
}

/** One link of a chain such as `a?.b[c](d)`. Its text is `open`, then the links before it, then `close`. */
type Link = "optional" | { readonly open: string; readonly close: () => void; readonly isField?: true }

/** A rewritten module. */
interface Rewritten {
  readonly source: string
  /** Its numeric literals. */
  readonly literals: ReadonlyArray<number>
}

class Rewriter {
  readonly #source: string
  readonly #url: string
  readonly #literals: Array<number> = []
  readonly #output: Array<string> = []
  /** The source is consumed up to here. */
  #cursor = 0

  readonly #program: AnyNode
  readonly #locals: Locals
  /** The loops whose bodies have become functions. */
  readonly #loops = new Set<AnyNode | undefined>()

  constructor(source: string, url: string) {
    this.#url = url
    this.#source = source
    this.#program = parse(source, {
      ecmaVersion: "latest",
      sourceType: "module",
      preserveParens: true,
      locations: true,
    })
    this.#locals = new Locals(this.#program)
  }

  run(): Rewritten {
    this.#node(this.#program)
    return { source: this.#output.join(""), literals: this.#literals }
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
    if (node.type === "Literal" && typeof node.value === "number") this.#literals.push(node.value)
    if (node.type === "AssignmentPattern" && mayHaveEffects(node.right)) this.#write(DEFAULT_MARK)
    if (node.type === "AssignmentPattern" && this.#locals.hasEffect(node.right)) this.#write(FALLBACK_MARK)
    if (this.#changed(node) || this.#jumped(node)) return
    if ((node.type === "ForOfStatement" || node.type === "WhileStatement") && !isLabelled && this.#looped(node)) return
    if (node.type === "VariableDeclarator" && this.#destructured(node)) return
    if (this.#locals.reassigned.has(node)) {
      this.#skipTo(node.start + "const".length)
      this.#write("let")
    }
    if (isVerbatim(node)) return this.#guarded(node, guardOf(node), () => this.#copyTo(node.end))
    if (this.#intercepted(node)) return
    // A label must stay next to its loop, and has a guard itself. A loop without a test could not be interrupted.
    const isEndless = node.type === "ForStatement" && !node.test
    if ((TRANSPARENT.has(node.type) && !isEndless) || isLabelled) return this.#children(node)
    const unsupported = guardOf(node)
    if (!node.type.endsWith("Statement")) return this.#guarded(node, unsupported, () => this.#children(node))
    this.#write(`{${RUNTIME}.${unsupported};`)
    this.#children(node)
    this.#write("}")
  }

  #children(node: AnyNode): void {
    for (const child of childrenOf(node)) {
      // The key and the value of a shorthand property are one token.
      if (child.start < this.#cursor) continue
      this.#copyTo(child.start)
      const interceptor = interceptorOf(node, child)
      if (isReference(node, child)) this.#copyTo(child.end)
      else if (interceptor !== undefined) this.#replace(child, interceptor, "(", child, ")")
      else if (node.type === "ThrowStatement") this.#guarded(child, "throwing()", () => this.#node(child))
      else if (node.type === "VariableDeclaration" && !isConstant(node)) this.#variable(child, node.kind)
      else {
        if ("params" in node && child === node.body) this.#marks(node)
        this.#node(child, node.type === "LabeledStatement")
      }
    }
    this.#copyTo(node.end)
  }

  /** Writes the marks of a function. They are also in the source text of the functions around it. */
  #marks(node: AnyNode): void {
    this.#write(FUNCTION_MARK + placeMark(this.#url, node.loc!.start.line))
    if (mayHaveEffects(node)) this.#write(CALL_MARK)
    // The callback of `forEach` runs only within the function around it, which may own the variables that it changes.
    if (methodOf(this.#locals.ancestors(node)[0]) !== "forEach" && this.#locals.hasEffect(node)) {
      this.#write(EFFECT_MARK)
    }
  }

  /** Writes a change of a local variable, and returns whether the node is one. */
  #changed(node: AnyNode): boolean {
    const name = this.#locals.changes.get(node)
    if (name === undefined) return false
    if (this.#locals.captured.has(name)) this.#write(` ${ASSIGNMENT_MARK}`)
    const [local, target] = [accessor(name), targetOf(node)!]
    if (target.type === "MemberExpression" && isExoticChain(target)) return false
    const key = target.type === "MemberExpression" ? this.#key(target) : []
    const place = key.length === 0 ? [local] : [`${RUNTIME}.field(${local}, `, ...key, ")"]
    if (node.type === "CallExpression") {
      this.#replace(node, "pass", `${RUNTIME}.mutator(${local}, `, ...key, ")", () => this.#arguments(node))
    } else if (node.type === "UpdateExpression") {
      this.#replace(node, "increment", ...place, `, "${node.operator[0]}", ${node.prefix}`)
    } else if (node.type === "AssignmentExpression") {
      if (!isMovable(node.right)) return false
      this.#replace(node, "assign", ...place, `, "${node.operator.slice(0, -1)}", () => (`, node.right, ")")
    } else {
      this.#replace(node, "remove", `${local}, `, ...key)
    }
    return true
  }

  /** The pieces of the key of an access, as an expression. */
  #key({ computed, property }: MemberExpression): ReadonlyArray<string | AnyNode> {
    return computed ? ["(", property, ")"] : [this.#quoted(property)]
  }

  /** The text of a key that is not computed, as an expression. */
  #quoted(key: AnyNode): string {
    return key.type === "Identifier" ? JSON.stringify(key.name) : this.#source.slice(key.start, key.end)
  }

  /** The text that returns from the function of the source. In the body of a loop, that takes an `Exit`. */
  #returning(node: AnyNode): readonly [open: string, close: string] {
    const outer = this.#locals.ancestors(node).find((outer) => isFunction(outer) || this.#loops.has(outer))
    return this.#loops.has(outer) ? ["return { returned: [(", ")] };"] : ["return (", ");"]
  }

  /** Writes a loop with its body as a function, and returns whether that is possible. */
  #looped(node: ForOfStatement | WhileStatement): boolean {
    const outer = this.#locals.ancestors(node).find((outer) => isFunction(outer) || outer.type === "StaticBlock")
    if (outer === undefined || !isFunction(outer) || !isMovable(node)) return false
    if ("left" in node && node.left.type !== "VariableDeclaration") return false
    const variables = this.#locals.variablesOf(node).map((variable) => accessor(...variable))
    this.#write(`{ const ${RUNTIME}Exit = ${RUNTIME}.${"left" in node ? "loop(" : "repeat(() => "}(`)
    this.#operand("left" in node ? node.right : node.test)
    this.#write(`), [${variables.join()}], (`)
    if ("left" in node) this.#loopPattern(childrenOf(childrenOf(node.left)[0])[0])
    this.#write(") => {")
    this.#loops.add(node)
    this.#operand(node.body)
    const [only, ...others] = node.body.type === "BlockStatement" ? node.body.body : [node.body]
    const isCounting = only?.type === "ExpressionStatement" && accumulationOf(only.expression) === "count" &&
      others.length === 0 && variables.length === 1 && descendantsOf(node).filter(targetOf).length === 1
    this.#write(
      `}, ${isCounting}); if (${RUNTIME}Exit?.returned) ${this.#returning(node).join(`${RUNTIME}Exit.returned[0]`)} }`,
    )
    return true
  }

  #loopPattern(id: AnyNode): void {
    // The pattern precedes the list in the source, and its line breaks are already written.
    const [resume, written] = [this.#cursor, this.#output.length]
    this.#cursor = id.start
    this.#node(id)
    const pattern = this.#output.splice(written).join("")
    this.#write(pattern.includes("//") ? pattern : pattern.replaceAll("\n", " "))
    this.#cursor = resume
  }

  /** Writes a statement that leaves the body of such a loop, and returns whether the node is one. */
  #jumped(node: AnyNode): boolean {
    if (node.type !== "ReturnStatement" && node.type !== "BreakStatement" && node.type !== "ContinueStatement") {
      return false
    }
    const target = this.#locals.ancestors(node).find((outer) =>
      node.type === "ReturnStatement"
        ? isFunction(outer) || this.#loops.has(outer)
        : isLoop(outer) || (node.type === "BreakStatement" && outer.type === "SwitchStatement")
    )
    if (!this.#loops.has(target)) return false
    if (node.type === "ReturnStatement") {
      const [open, close] = this.#returning(node)
      this.#write(open)
      if (node.argument) this.#operand(node.argument)
      this.#write(node.argument ? close : `undefined${close}`)
    } else {
      this.#write(node.type === "BreakStatement" ? "return {};" : "return;")
    }
    this.#skipTo(node.end)
    return true
  }

  /**
   * Writes a declarator whose pattern a proxy cannot serve, and returns whether the node is one. The runtime takes the
   * value apart, and an array pattern without a rest binds the pieces.
   */
  #destructured({ id, init }: VariableDeclarator): boolean {
    if (!init || (id.type !== "ArrayPattern" && id.type !== "ObjectPattern")) return false
    const pieces = id.type === "ArrayPattern" ? id.elements : id.properties
    const hasRest = pieces.at(-1)?.type === "RestElement"
    const properties = pieces.filter((piece) => piece?.type === "Property")
    const keys = properties.map(({ computed, key }) =>
      computed ? this.#source.slice(key.start, key.end) : this.#quoted(key)
    )
    // The keys move behind the value, so they must be simple, and must not use the variables of the pattern.
    const isStuck = properties.some(({ computed }, index) =>
      computed && (!/^[\w$.\s]+$/.test(keys[index]) || namesIn(id).includes(keys[index].split(".")[0].trim()))
    )
    if (isStuck || (id.type === "ObjectPattern" && !hasRest && !properties.some(isComputed))) return false
    this.#write("[")
    for (const piece of pieces) {
      if (piece?.type === "RestElement") this.#operand(piece.argument)
      else if (piece !== null) this.#operand(piece.type === "Property" ? piece.value : piece)
      this.#write(", ")
    }
    this.#write("] =")
    if (id.type === "ArrayPattern") {
      this.#replace(init, "leading", init, `, ${pieces.length - Number(hasRest)}, ${hasRest}`)
    } else this.#replace(init, "properties", init, `, [${keys.join()}], ${hasRest}`)
    return true
  }

  /** A declarator of `var`, which can assign to an existing variable, or of `using`. */
  #variable(declarator: AnyNode, kind: string): void {
    const init = declarator.type === "VariableDeclarator" ? declarator.init : undefined
    if (init === null || init === undefined) return this.#copyTo(declarator.end)
    this.#copyTo(init.start)
    this.#guarded(init, `unsupported("a ${kind} declaration", "use const or let")`, () => this.#node(init))
  }

  /** Writes a node that the runtime evaluates, and returns whether it is one. */
  #intercepted(node: AnyNode): boolean {
    switch (node.type) {
      case "BinaryExpression":
        this.#replace(node, "operate", `"${node.operator}", `, node.left, ", ", node.right)
        return true
      case "LogicalExpression":
        return this.#logical(node)
      case "UnaryExpression":
        return this.#unary(node)
      case "ArrayExpression":
        return this.#array(node)
      case "TemplateLiteral": {
        const [first, ...texts] = node.quasis.map(({ value }) => JSON.stringify(value.cooked))
        if (texts.length === 0) return false
        const rest = node.expressions.flatMap((expression, index) => [", (", expression, `), ${texts[index]}`])
        this.#replace(node, "interpolate", first, ...rest)
        return true
      }
      case "ObjectExpression":
        return this.#object(node)
      case "NewExpression":
        if (node.callee.type !== "Identifier" || node.callee.name !== "Set") return false
        this.#replace(node, "pass", `${RUNTIME}.set(Set)`, () => this.#arguments(node))
        return true
      case "ChainExpression":
      case "CallExpression":
      case "MemberExpression": {
        const { head, links } = this.#linksOf(node.type === "ChainExpression" ? node.expression : node)
        this.#replace(node, "pass", () => this.#chain(() => this.#operand(head), links))
        return true
      }
      default:
        return false
    }
  }

  #logical(node: LogicalExpression): boolean {
    const { left, operator, right } = node
    // No proxy is nullish, and an arbitrary value covers a literal.
    if (operator === "??" && right.type === "Literal") return false
    const held = `${RUNTIME}.held()`
    const nullishTest = mayHaveEffects(right) ? "mayBeNullish" : "needsFallback"
    const branches = operator === "||" ? [`${held} : `, right] : [right, ` : ${held}`]
    this.#replace(node, "pass", `${RUNTIME}.${operator === "??" ? nullishTest : "test"}(`, left, ") ? ", ...branches)
    return true
  }

  /** `!` has an interceptor. `+` and `~` convert their operand, which a proxy refuses. */
  #unary(node: UnaryExpression): boolean {
    if (node.operator !== "-" && node.operator !== "typeof") return false
    const operand = unwrapped(node.argument)
    // `typeof` does not throw for an undeclared variable.
    const guard = operand.type === "Identifier" ? `typeof ${operand.name} === "undefined" ? undefined : ` : ""
    if (node.operator === "-") this.#replace(node, "negate", node.argument)
    else this.#replace(node, "typeOf", guard, node.argument)
    return true
  }

  #array(node: ArrayExpression): boolean {
    // An array with holes is copied verbatim, and does not get here.
    const elements = node.elements.filter((element) => element !== null)
    if (!elements.some(({ type }) => type === "SpreadElement")) return false
    const pieces = elements.flatMap((element) =>
      element.type === "SpreadElement" ? [element.argument, ", "] : ["[", element, "], "]
    )
    this.#replace(node, "array", ...pieces)
    return true
  }

  #object(node: ObjectExpression): boolean {
    if (!node.properties.some((property) => property.type === "SpreadElement" || isComputed(property))) return false
    const pieces = node.properties.flatMap((property): ReadonlyArray<string | AnyNode> => {
      if (property.type === "SpreadElement") return ["}, ", property.argument, ", {"]
      return isComputed(property)
        ? [`}, ${RUNTIME}.singleton(`, property.key, ", ", property.value, "), {"]
        : [property, ", "]
    })
    this.#replace(node, "object", "{", ...pieces, "}")
    return true
  }

  #linksOf(node: AnyNode): { readonly head: AnyNode; readonly links: ReadonlyArray<Link> } {
    const extended = (before: AnyNode, ...more: ReadonlyArray<Link | false>) => {
      const { head, links } = this.#linksOf(before)
      return { head, links: [...links, ...more.filter((link) => link !== false)] }
    }
    const access = (name: "member" | "method" | "freshMethod", property: AnyNode, isComputed: boolean): Link => ({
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
        computed ? access("member", property, true) : { open: "", close: dot, isField: true },
      )
    }
    if (node.type !== "CallExpression") return { head: node, links: [] }
    const callee = unwrapped(node.callee)
    const calling = [node.optional && "optional", { open: "", close: () => this.#arguments(node) }] as const
    return callee.type === "MemberExpression"
      ? extended(
        callee.object,
        callee.optional && "optional",
        access(
          MUTATORS.has(methodOf(node) ?? "") && isFresh(callee.object) ? "freshMethod" : "method",
          callee.property,
          callee.computed,
        ),
        ...calling,
      )
      : extended(node.callee, { open: `${RUNTIME}.callee(`, close: () => this.#write(")") }, ...calling)
  }

  #arguments(node: CallExpression | NewExpression): void {
    const isTimer = (node.callee.type === "Identifier" ? node.callee.name : methodOf(node)) === "setTimer"
    this.#write("(")
    for (const [index, argument] of node.arguments.entries()) {
      const isDelay = isTimer && index === 1 && argument.type !== "SpreadElement" && isMovable(argument) &&
        !descendantsOf(argument).some(targetOf) && !this.#locals.hasEffect(argument)
      if (isDelay) this.#replace(argument, "delay", "() => (", argument, ")")
      else this.#operand(argument)
      this.#write(", ")
    }
    this.#write(")")
  }

  #chain(head: () => void, links: ReadonlyArray<Link>): void {
    const optional = links.indexOf("optional")
    if (optional >= 0) {
      // A field of an arbitrary value is arbitrary, which covers `undefined`. The result of a call need not be.
      const readsOnly = links.slice(optional).every((link) => link === "optional" || link.isField)
      this.#write(`${RUNTIME}.${readsOnly ? "isNullish" : "mayBeNullish"}(`)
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
export const rewrite = (source: string, url: string, runtimeUrl: string): Rewritten => {
  const { literals, source: body } = new Rewriter(source.replace(/^#!/, "//"), url).run()
  return { source: `import { runtime as ${RUNTIME} } from ${JSON.stringify(runtimeUrl)};${body}`, literals }
}
