/**
 * Finds the models of a file in its syntax, including those that are not exported and those that a function returns.
 *
 * A top-level declaration *yields* a model if its value is one, contains one, or is a function that returns one.
 *
 * @module
 */
import { type AnyNode, type Identifier, type Literal, parse } from "acorn"
import { readFileSync } from "node:fs"
import { compiled } from "../../project/type-stripping.ts"
import { type ImportGraph, isTouchstone } from "./import-graph.ts"

/** Touchstone's functions that return a model or a suite. `model` is not among them: it comes from `variables`. */
const CONSTRUCTORS =
  /^(?:variant|view|suite|longTimeouts|timersWhen|faultsEnd|eventuallySynchronous|expectingFailures)$/

const isNode = (value: unknown): value is AnyNode => typeof (value as AnyNode | null)?.type === "string"

/** A node and its descendants, except for the names of properties. */
const nodesOf = (node: AnyNode, enters: (child: AnyNode) => boolean = () => true): ReadonlyArray<AnyNode> => [
  node,
  ...Object.entries(node)
    .filter(([field]) => !(field === "key" || field === "property") || ("computed" in node && node.computed))
    .flatMap(([, value]) => value).filter(isNode).filter(enters).flatMap((child) => nodesOf(child, enters)),
]

const nameOf = (node: Identifier | Literal): string => node.type === "Identifier" ? node.name : String(node.value)

/** The top-level statements of a file. One that does not compile has none: loading it reports the error. */
const statementsOf = (file: string): ReadonlyArray<AnyNode> => {
  try {
    const text = readFileSync(file, "utf8")
    const code = file.endsWith("ts") ? compiled(file, text) : text
    return parse(code, { ecmaVersion: "latest", sourceType: "module", locations: true }).body
  } catch {
    return []
  }
}

/**
 * The names that a statement declares, with their values. An anonymous default export is named `default`, and a value
 * that is dropped is named after its line.
 */
const declarationsOf = (node: AnyNode): ReadonlyArray<readonly [name: string, value: AnyNode]> => {
  if (node.type === "ExpressionStatement") return [[`line ${node.loc!.start.line}`, node.expression]]
  if (node.type === "ExportNamedDeclaration") return node.declaration ? declarationsOf(node.declaration) : []
  if (node.type === "ExportDefaultDeclaration") {
    const { declaration } = node
    return declaration.type === "FunctionDeclaration" ? declarationsOf(declaration) : [["default", declaration]]
  }
  if (node.type === "FunctionDeclaration") return [[node.id?.name ?? "default", node]]
  if (node.type !== "VariableDeclaration") return []
  return node.declarations.flatMap(({ id, init }) => id.type === "Identifier" && init ? [[id.name, init]] : [])
}

/** A declaration that yields a model. */
interface Yielding {
  readonly name: string
  readonly exportedAs: string | undefined
  /** Whether other code in its file mentions it. */
  readonly isUsed: boolean
}

/** The declarations of a project's files that yield models, which are read on demand. */
export class ModelDeclarations {
  readonly #imports: ImportGraph
  readonly #files = new Map<string, ReadonlyArray<Yielding>>()

  constructor(imports: ImportGraph) {
    this.#imports = imports
  }

  /** The declarations that yield a model, and that the rest of their file does not mention. */
  unusedIn(file: string): ReadonlyArray<Yielding> {
    return this.#in(file).filter(({ isUsed }) => !isUsed)
  }

  #in(file: string): ReadonlyArray<Yielding> {
    if (!this.#files.has(file)) {
      // The empty entry ends a cycle of imports.
      this.#files.set(file, [])
      this.#files.set(file, this.#read(file))
    }
    return this.#files.get(file)!
  }

  /** Whether a file's import of this name yields a model. The name is looked for behind re-exports too. */
  #isImported(file: string, specifier: string, name: string): boolean {
    if (isTouchstone(specifier)) return CONSTRUCTORS.test(name)
    return this.#imports.behind(file, specifier, name)
      .some((origin) => this.#in(origin.file).some(({ exportedAs }) => exportedAs === origin.name))
  }

  #read(file: string): ReadonlyArray<Yielding> {
    const statements = statementsOf(file)
    const values = new Map(statements.flatMap(declarationsOf))
    const exported = new Map<string, string>()
    const imported = new Map<string, () => boolean>()
    /** The specifier of each namespace import. */
    const namespaces = new Map<string, string>()
    for (const node of statements) {
      for (const [name] of declarationsOf(node)) {
        if (node.type === "ExportNamedDeclaration") exported.set(name, name)
        if (node.type === "ExportDefaultDeclaration") exported.set(name, "default")
      }
      if (!("specifiers" in node)) continue
      for (const one of node.specifiers) {
        if (one.type === "ExportSpecifier") exported.set(nameOf(one.local), nameOf(one.exported))
        else if (one.type === "ImportNamespaceSpecifier") namespaces.set(one.local.name, String(node.source?.value))
        else {
          const name = one.type === "ImportSpecifier" ? nameOf(one.imported) : "default"
          imported.set(one.local.name, () => this.#isImported(file, String(node.source?.value), name))
        }
      }
    }
    const answers = new Map<string, boolean>()
    const nameYields = (name: string): boolean => {
      if (!answers.has(name)) {
        // The first answer ends a recursion.
        answers.set(name, false)
        answers.set(name, imported.get(name)?.() ?? yields(values.get(name)))
      }
      return answers.get(name)!
    }
    const yields = (node: AnyNode | null | undefined): boolean => {
      switch (node?.type) {
        case "CallExpression": {
          const callee = node.callee.type === "MemberExpression" ? node.callee.property : node.callee
          const name = callee.type === "Identifier" ? callee.name : ""
          // Other libraries have a function `model` too, which takes a name first.
          if (name === "model") return node.arguments[0]?.type !== "Literal"
          if (node.callee.type !== "MemberExpression") return nameYields(name)
          if (/^(?:map|flatMap)$/.test(name)) return node.arguments.some(yields)
          const { computed, object } = node.callee
          const specifier = object.type === "Identifier" && !computed ? namespaces.get(object.name) : undefined
          return specifier !== undefined && this.#isImported(file, specifier, name)
        }
        case "Identifier":
          // A model that is exported under its own name is judged under that name.
          return values.has(node.name) && !exported.has(node.name) && nameYields(node.name)
        case "ArrowFunctionExpression":
        case "FunctionExpression":
        case "FunctionDeclaration":
          return yields(node.body)
        case "BlockStatement": {
          const own = nodesOf(node, ({ type }) => !type.includes("Function"))
          const locals = new Map(own.flatMap(declarationsOf))
          const valueOf = (one?: AnyNode | null) => one?.type === "Identifier" ? locals.get(one.name) ?? one : one
          return own.some((one) => one.type === "ReturnStatement" && yields(valueOf(one.argument)))
        }
        case "ConditionalExpression":
          return yields(node.consequent) || yields(node.alternate)
        case "ArrayExpression":
          return node.elements.some(yields)
        case "ObjectExpression":
          return node.properties.some((one) => one.type === "Property" && yields(one.value))
        default:
          return false
      }
    }
    // A declaration mentions its own name once.
    const mentions = statements.flatMap((statement) => nodesOf(statement, ({ type }) => !type.endsWith("Specifier")))
      .flatMap((node) => node.type === "Identifier" ? [node.name] : [])
    return [...values.keys()].filter(nameYields).map((name) => ({
      name,
      exportedAs: exported.get(name),
      isUsed: mentions.indexOf(name) !== mentions.lastIndexOf(name),
    }))
  }
}
