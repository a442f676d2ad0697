/**
 * Turns a module into the body of a function, by blanking its `import` and `export` keywords. All other code keeps its
 * line and column.
 *
 * @module
 */
import { type AnyNode, type Identifier, type Literal, parse, type Program } from "acorn"

/** Replaces the keyword in `import()` and `import.meta`, and has the same length. */
export const IMPORT = "$mport"
const DEFAULT = "$default"

/** A name, and the export that it stands for. Without an export, it is the namespace. */
type Binding = readonly [name: string, exported?: string]

/** A declaration that names another module. */
interface ModuleRequest {
  readonly specifier: string
  readonly imports?: ReadonlyArray<Binding>
  readonly exports?: ReadonlyArray<Binding>
  readonly exportsAll?: boolean
}

/** A module without its declarations, and what these said. */
export interface ModuleSyntax {
  readonly body: string
  readonly requests: ReadonlyArray<ModuleRequest>
  /** The exported name of each variable. */
  readonly exports: ReadonlyArray<readonly [name: string, variable: string]>
  /** Whether it has syntax that CommonJS lacks. */
  readonly isModule: boolean
  readonly hasExports: boolean
  readonly hasTopLevelAwait: boolean
  readonly hasClassFields: boolean
}

const parsed = (source: string): Program => {
  try {
    return parse(source, { ecmaVersion: "latest", sourceType: "module" })
  } catch (error) {
    try {
      return parse(source, { ecmaVersion: "latest", sourceType: "commonjs" })
    } catch {
      throw error
    }
  }
}

const nameOf = (node: Identifier | Literal): string => node.type === "Identifier" ? node.name : String(node.value)

const variablesOf = (node: AnyNode | null | undefined): ReadonlyArray<string> => {
  switch (node?.type) {
    case "Identifier":
      return [node.name]
    case "ClassDeclaration":
    case "FunctionDeclaration":
    case "VariableDeclarator":
      return variablesOf(node.id)
    case "VariableDeclaration":
      return node.declarations.flatMap(variablesOf)
    case "ObjectPattern":
      return node.properties.flatMap(variablesOf)
    case "ArrayPattern":
      return node.elements.flatMap(variablesOf)
    case "Property":
      return variablesOf(node.value)
    case "AssignmentPattern":
      return variablesOf(node.left)
    case "RestElement":
      return variablesOf(node.argument)
    default:
      return []
  }
}

const awaits = (node: AnyNode): boolean =>
  node.type === "AwaitExpression" || (node.type === "ForOfStatement" && node.await) ||
  (node.type === "VariableDeclaration" && node.kind === "await using")

/** Visits all nodes but import declarations and the names of properties. */
const walk = (node: AnyNode, visit: (node: AnyNode, isTopLevel: boolean) => void, isTopLevel = true): void => {
  if (node.type === "ImportDeclaration") return
  visit(node, isTopLevel)
  for (const [key, children] of Object.entries(node)) {
    if ((key === "key" || key === "property") && "computed" in node && !node.computed) continue
    for (const child of Array.isArray(children) ? children : [children]) {
      if (typeof child?.type === "string") walk(child, visit, isTopLevel && !node.type.includes("Function"))
    }
  }
}

/** The syntax of CommonJS that is known to have no `import()`. */
export const scriptSyntax = (source: string): ModuleSyntax => ({
  body: source.replace(/^#!/, "//"),
  requests: [],
  exports: [],
  isModule: false,
  hasExports: false,
  hasTopLevelAwait: false,
  hasClassFields: false,
})

/**
 * @param elidesImports - drops an import whose names are all unused, as TypeScript does: they may be types.
 * @throws a `SyntaxError` unless the source is JavaScript.
 */
export const moduleSyntax = (source: string, elidesImports: boolean): ModuleSyntax => {
  const program = parsed(source)
  const edits: Array<readonly [start: number, end: number, text: string]> = []
  const blank = (start: number, end: number, text = ";"): void => {
    const spaces = source.slice(start, end).replaceAll(/./g, " ")
    edits.push([start, end, spaces.replace(/^ */, ({ length }) => text.padEnd(length))])
  }
  if (source.startsWith("#!")) blank(0, 2, "//")

  const used = new Set<string>()
  let isModule = false
  let hasTopLevelAwait = false
  let hasClassFields = false
  walk(program, (node, isTopLevel) => {
    if (node.type === "Identifier") used.add(node.name)
    const isMeta = node.type === "MetaProperty" && node.meta.name === "import"
    if (isMeta || node.type === "ImportExpression") blank(node.start, node.start + IMPORT.length, IMPORT)
    hasTopLevelAwait ||= isTopLevel && awaits(node)
    hasClassFields ||= node.type === "PropertyDefinition"
    isModule ||= isMeta || hasTopLevelAwait
  })

  const requests: Array<ModuleRequest> = []
  const exports: Array<readonly [string, string]> = []
  for (const node of program.body) {
    if (node.type === "ImportDeclaration") {
      const imports = node.specifiers.map((one): Binding =>
        one.type === "ImportNamespaceSpecifier"
          ? [one.local.name]
          : [one.local.name, one.type === "ImportSpecifier" ? nameOf(one.imported) : "default"]
      )
      const isElided = elidesImports && !imports.some(([name]) => used.has(name)) &&
        /\bfrom\s*$/.test(source.slice(node.start, node.source.start))
      if (!isElided) requests.push({ specifier: nameOf(node.source), imports })
      blank(node.start, node.end)
    } else if (node.type === "ExportAllDeclaration") {
      const specifier = nameOf(node.source)
      requests.push(node.exported ? { specifier, exports: [[nameOf(node.exported)]] } : { specifier, exportsAll: true })
      blank(node.start, node.end)
    } else if (node.type === "ExportNamedDeclaration") {
      const listed = node.specifiers.map(({ exported, local }) => [nameOf(exported), nameOf(local)] as const)
      if (node.source) requests.push({ specifier: nameOf(node.source), exports: listed })
      else exports.push(...listed, ...variablesOf(node.declaration).map((name) => [name, name] as const))
      blank(node.start, node.declaration?.start ?? node.end)
    } else if (node.type === "ExportDefaultDeclaration") {
      const [name] = node.declaration.type.endsWith("Declaration") ? variablesOf(node.declaration) : []
      // The node of an expression starts after its parentheses.
      const [keywords] = /^export(?:\s|\/\/.*|\/\*[^]*?\*\/)+default/.exec(source.slice(node.start))!
      blank(node.start, node.start + keywords.length, name === undefined ? `;let ${DEFAULT}=` : ";")
      blank(node.end, node.end)
      exports.push(["default", name ?? DEFAULT])
    } else continue
    isModule = true
  }

  let body = ""
  let position = 0
  for (const [start, end, text] of edits.toSorted((one, other) => one[0] - other[0] || one[1] - other[1])) {
    body += source.slice(position, start) + text
    position = end
  }
  body += source.slice(position)
  const hasExports = program.body.some(({ type }) => type.startsWith("Export"))
  return { body, requests, exports, isModule, hasExports, hasTopLevelAwait, hasClassFields }
}
