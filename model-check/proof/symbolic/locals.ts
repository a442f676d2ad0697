/**
 * Finds the assignments and mutations that no code outside a call of a function can observe.
 *
 * A function may assign to its own variables. It may also change an array, a set or an object that it has created, as
 * long as there is no second reference to it: the change is then equivalent to assigning a changed copy.
 *
 * @module
 */
import type { AnyNode } from "acorn"
import { childrenOf, descendantsOf, isFunction, isLoop, unwrapped } from "./syntax.ts"

/** The methods that change an array or a set. */
export const MUTATORS: ReadonlySet<string> = new Set(["push", "unshift", "shift", "pop", "sort", "add", "delete"])

/** The built-in methods and static functions that return a new collection. */
export const CREATORS: ReadonlySet<unknown> = new Set(
  ["filter", "map", "flatMap", "slice", "concat", "toSorted", "from", "keys", "values", "entries", "fromEntries"],
)

/** The advice for a mutation of shared data. */
export const COPY_FIRST = "change a copy in a local variable, such as const copy = [...list], before you pass it on"

/** The built-in methods that cannot return their receiver. The runtime checks a user's method of such a name. */
export const READERS: ReadonlySet<unknown> = new Set(
  ["includes", "has", "indexOf", "at", "slice", "some", "every", "find", "filter"],
)

/** The mutators that return their receiver. */
const CHAINABLE: ReadonlySet<unknown> = new Set(["sort", "add"])

/** The name of the method that a node calls. */
export const methodOf = (node: AnyNode): string | undefined =>
  node.type === "CallExpression" && node.callee.type === "MemberExpression" && !node.callee.computed &&
    node.callee.property.type === "Identifier"
    ? node.callee.property.name
    : undefined

/** Whether an expression creates the collection that it evaluates to. */
export const isFresh = (given: AnyNode): boolean => {
  const node = unwrapped(given)
  if (node.type === "ObjectExpression") {
    return node.properties.every((part) => !("kind" in part) || part.kind === "init")
  }
  if (node.type === "ArrayExpression" || node.type === "NewExpression" || CREATORS.has(methodOf(node))) return true
  return CHAINABLE.has(methodOf(node)) && isFresh(childrenOf(childrenOf(node)[0])[0])
}

/** The expression that a node assigns to or deletes; for a mutating call, the method. */
export const targetOf = (node: AnyNode): AnyNode | undefined => {
  if (node.type === "AssignmentExpression") return unwrapped(node.left)
  if (node.type === "UpdateExpression" || (node.type === "UnaryExpression" && node.operator === "delete")) {
    return unwrapped(node.argument)
  }
  return node.type === "CallExpression" && MUTATORS.has(methodOf(node) ?? "") ? node.callee : undefined
}

/** The object that a node changes through a built-in function that has no translation. */
const objectChangedBy = (node: AnyNode): AnyNode | undefined => {
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return undefined
  const [{ object }, method] = [node.callee, methodOf(node) ?? ""]
  if (object.type === "Identifier" && (object.name === "Object" || object.name === "Reflect")) {
    return /^(?:assign$|define|delete|set)/.test(method) ? node.arguments[0] : undefined
  }
  return ["splice", "reverse", "fill", "copyWithin", "clear"].includes(method) ? object : undefined
}

/** Whether a declaration gives a name to a function, or to something that may hold one. */
const holdsCode = (declaration: AnyNode): boolean => {
  const value = declaration.type === "VariableDeclarator" && declaration.init ? unwrapped(declaration.init) : undefined
  if (value === undefined) return isFunction(declaration)
  return isFunction(value) || /^(?:Identifier|(?:Object|Array|Member|Conditional|Logical)Expression)$/.test(value.type)
}

/** Whether an identifier is the name of a property, and not a variable. */
const isKey = (node: AnyNode, parent: AnyNode): boolean =>
  parent.type === "MemberExpression"
    ? parent.property === node && !parent.computed
    : parent.type === "Property" && parent.key === node && !parent.computed && !parent.shorthand

/** The variables that a pattern binds. */
export const namesIn = (pattern: AnyNode): ReadonlyArray<string> => {
  if (pattern.type === "Identifier") return [pattern.name]
  if (pattern.type === "Property") return namesIn(pattern.value)
  return pattern.type === "AssignmentPattern" ? namesIn(pattern.left) : childrenOf(pattern).flatMap(namesIn)
}

const contains = (outer: AnyNode, inner: AnyNode): boolean => outer.start <= inner.start && inner.end <= outer.end

/** The declaration of a name directly in a scope: a declarator, a parameter, a function or a class. */
const declarationIn = (scope: AnyNode, name: string): AnyNode | undefined => {
  if ("params" in scope) return scope.params.find((parameter) => namesIn(parameter).includes(name))
  if (scope.type === "CatchClause" && scope.param && namesIn(scope.param).includes(name)) return scope.param
  if (scope.type === "SwitchCase") return undefined
  return (scope.type === "SwitchStatement" ? scope.cases.flatMap(childrenOf) : childrenOf(scope))
    .map((child) => child.type === "ExportNamedDeclaration" ? child.declaration ?? child : child)
    .flatMap((child): ReadonlyArray<AnyNode> => child.type === "VariableDeclaration" ? child.declarations : [child])
    .find((child) =>
      /Declarat(?:ion|or)$/.test(child.type) && "id" in child && child.id && namesIn(child.id).includes(name)
    )
}

/** A variable of a function, with the nodes that assign to it or change its value in place. */
interface Binding {
  readonly name: string
  readonly scope: AnyNode
  readonly changes: Array<AnyNode>
}

/** The local changes of a module. */
export class Locals {
  /** The name of the variable, for each change that can be translated. */
  readonly changes = new Map<AnyNode, string>()
  /** The names of those variables that an inner function uses. */
  readonly captured = new Set<string>()
  /** The `const` declarations that must become `let`. */
  readonly reassigned = new Set<AnyNode>()
  readonly #parents = new Map<AnyNode, AnyNode>()
  readonly #bindings = new Map<AnyNode, Map<string, Binding>>()
  readonly #accepted: Array<Binding> = []

  constructor(program: AnyNode) {
    this.#visit(program)
    for (const [declaration, bindings] of this.#bindings) {
      for (const binding of bindings.values()) this.#accept(declaration, binding)
    }
  }

  /** Whether code, or a function of this module that it names, changes something that the code has not created. */
  hasEffect(code: AnyNode): boolean {
    const reached = new Set([code])
    // Iteration includes the elements that it adds.
    for (const current of reached) {
      for (const node of descendantsOf(current)) {
        if (!this.changes.has(node) && this.#changesOutside(node, current)) return true
        const declaration = this.#declarationOf(node)
        if (declaration && holdsCode(declaration) && !contains(current, declaration)) reached.add(declaration)
      }
    }
    return false
  }

  /** The declaration of a variable that a node uses. */
  #declarationOf(node: AnyNode): AnyNode | undefined {
    if (node.type !== "Identifier" || isKey(node, this.#parents.get(node)!)) return undefined
    return this.ancestors(node).values().map((scope) => declarationIn(scope, node.name)).find(Boolean)
  }

  /** Like {@link isFresh}, but also for the ways to make an array that have no translation: `Array(3).fill(0)`. */
  #isNew(given: AnyNode): boolean {
    const node = unwrapped(given)
    if (isFresh(node) || node.type !== "CallExpression") return isFresh(node)
    const [{ callee }, method] = [node, methodOf(node) ?? ""]
    if (callee.type === "Identifier") return callee.name === "Array" && this.#declarationOf(callee) === undefined
    return ["split", "toReversed", "toSpliced"].includes(method) ||
      (["fill", "reverse", "copyWithin", "sort"].includes(method) && this.#isNew(childrenOf(callee)[0]))
  }

  #changesOutside(node: AnyNode, code: AnyNode): boolean {
    const target = targetOf(node)
    const object = target?.type === "MemberExpression" ? target.object : objectChangedBy(node)
    const changed = object ?? target
    if (changed === undefined || (object !== undefined && this.#isNew(object))) return false
    const declaration = this.#declarationOf(changed)
    if (declaration === undefined || !contains(code, declaration)) return true
    if (object === undefined) return false
    // The variable is the code's own, but its object may not be.
    const statement = this.#parents.get(declaration)!
    return !(statement.type === "VariableDeclaration" && statement.kind === "const" &&
      declaration.type === "VariableDeclarator" && declaration.id.type === "Identifier" &&
      this.#isNew(declaration.init ?? changed))
  }

  /** The nodes around a node, innermost first. */
  ancestors(node: AnyNode): ReadonlyArray<AnyNode> {
    const parent = this.#parents.get(node)
    return parent === undefined ? [] : [parent, ...this.ancestors(parent)]
  }

  #visit(node: AnyNode): void {
    const target = targetOf(node)
    const variable = target?.type === "MemberExpression" && !target.optional ? target.object : target
    if (variable?.type === "Identifier") this.#record(node, variable.name)
    for (const child of childrenOf(node)) {
      this.#parents.set(child, node)
      this.#visit(child)
    }
  }

  #record(change: AnyNode, name: string): void {
    const around = this.ancestors(change)
    // The search ends at the innermost function: a callback may run many times, or later than it is written.
    for (const scope of around.slice(0, around.findIndex(isFunction) + 1)) {
      const declaration = declarationIn(scope, name)
      if (declaration === undefined) continue
      const bindings = this.#bindings.get(declaration) ?? new Map<string, Binding>()
      const changes = [...bindings.get(name)?.changes ?? [], change]
      this.#bindings.set(declaration, bindings.set(name, { name, scope, changes }))
      return
    }
  }

  #accept(declaration: AnyNode, binding: Binding): void {
    const statement = this.#parents.get(declaration)!
    const isConstant = statement.type === "VariableDeclaration" && statement.kind === "const"
    const assignments = binding.changes.filter((change) => targetOf(change)?.type === "Identifier")
    const isOwned = assignments.length === 0 && this.#isUnshared(declaration, binding)
    // A change that is left out here is refused when it runs. An assignment to a constant must not start to work.
    const allowed = isConstant ? [] : assignments
    const changes = (isOwned ? binding.changes : allowed).filter((change) => !this.#isOptional(change))
    if (isOwned && isConstant) this.reassigned.add(statement)
    for (const change of changes) this.changes.set(change, binding.name)
    const own = this.ancestors(declaration).find(isFunction)
    if (
      this.#usesBefore({ ...binding, changes }, Infinity).some((use) => this.ancestors(use).find(isFunction) !== own)
    ) {
      this.captured.add(binding.name)
    }
    this.#accepted.push({ ...binding, changes })
  }

  #isResultUsed(change: AnyNode): boolean {
    return this.#parents.get(change)?.type !== "ExpressionStatement"
  }

  /** Whether a node runs only if some value is, or is not, nullish. An arbitrary value would take just one branch. */
  #isOptional(node: AnyNode): boolean {
    const path = [node, ...this.ancestors(node)]
    return path.slice(1, path.findIndex(isFunction)).some((outer, index) =>
      outer.type === "ChainExpression"
        ? outer.start < node.start
        : (outer.type === "AssignmentPattern" || (outer.type === "LogicalExpression" && outer.operator === "??")) &&
          outer.right === path[index]
    )
  }

  /** The uses of a variable that may run before a position. Shadowing is ignored, which only adds some. */
  #usesBefore({ changes, name, scope }: Binding, end: number): ReadonlyArray<AnyNode> {
    const targets = changes.flatMap((change) => targetOf(change) ?? [])
    return descendantsOf(scope).filter((node) => {
      if (node.type !== "Identifier" || node.name !== name || targets.some(({ start }) => start === node.start)) {
        return false
      }
      const around = this.ancestors(node)
      const parent = around[0]
      if (parent.type === "VariableDeclarator" && parent.id === node) return false
      if (isKey(node, parent)) return false
      // A function declaration is hoisted, so it may run before its position.
      return node.start < end ||
        around.slice(0, around.indexOf(scope)).some(({ type }) => type === "FunctionDeclaration")
    })
  }

  /** The end of the outermost loop that repeats a node within a scope, or of the node itself. */
  #lastPosition(node: AnyNode, scope: AnyNode): number {
    return (this.ancestors(node).findLast((outer) => isLoop(outer) && contains(scope, outer)) ?? node).end
  }

  /** Whether a variable holds the only reference to a new collection until its last change. */
  #isUnshared(declaration: AnyNode, binding: Binding): boolean {
    if (declaration.type !== "VariableDeclarator" || declaration.id.type !== "Identifier") return false
    if (!declaration.init || !isFresh(declaration.init)) return false
    const { changes, scope } = binding
    const end = Math.max(...changes.map((change) => this.#lastPosition(change, scope)))
    // `sort` and `add` return their receiver, which is a second reference if a change can follow.
    const leaks = (change: AnyNode): boolean =>
      CHAINABLE.has(methodOf(change)) && this.#isResultUsed(change) &&
      (change.end < end || this.ancestors(change).some((outer) => isLoop(outer) || changes.includes(outer)))
    const isRead = (use: AnyNode): boolean => {
      const [parent, outer] = this.ancestors(use) as readonly [AnyNode, AnyNode]
      const isCall = outer.type === "CallExpression" && outer.callee === parent
      const reads = parent.type === "MemberExpression"
        ? outer.type !== "ParenthesizedExpression" && (!isCall || READERS.has(methodOf(outer)))
        : parent.type === "SpreadElement" || parent.type === "BinaryExpression"
      // In `list.includes(list.pop())` the receiver is evaluated before the change, and would miss it.
      return reads && !changes.some((change) => contains(isCall ? outer : parent, change))
    }
    return !changes.some(leaks) && this.#usesBefore(binding, end).every(isRead)
  }

  /** The outer variables that a loop changes, and for an accumulator what it accumulates. */
  variablesOf(loop: AnyNode): ReadonlyArray<readonly [name: string, accumulates: string | undefined]> {
    return this.#accepted.flatMap((binding) => {
      const changes = binding.changes.filter((change) => contains(loop, change))
      if (changes.length === 0 || contains(loop, binding.scope)) return []
      const own = this.ancestors(loop).find(isFunction)
      const isRead = changes.some((change) => this.#isResultUsed(change)) ||
        this.#usesBefore(binding, this.#lastPosition(loop, binding.scope))
          .some((use) => contains(loop, use) || this.ancestors(use).find(isFunction) !== own)
      const kinds = new Set(changes.map(accumulationOf))
      return [[binding.name, isRead || kinds.size > 1 ? undefined : accumulationOf(changes[0])] as const]
    })
  }
}

/** The kind of accumulator that a change is compatible with. */
export const accumulationOf = (change: AnyNode): string | undefined => {
  if (methodOf(change) === "push") return "elements"
  const addsOne = change.type === "AssignmentExpression"
    ? change.operator === "+=" && change.right.type === "Literal" && change.right.value === 1
    : change.type === "UpdateExpression" && change.operator === "++"
  return addsOne && targetOf(change)?.type === "Identifier" ? "count" : undefined
}
