/**
 * The examples in doc comments and on some pages, as modules that can be run.
 *
 * In an example `expression // => value` asserts the expression's value. The value may be written below the expression,
 * and span several lines.
 *
 * @module
 */
import { marked } from "marked"
import { readdirSync, readFileSync } from "node:fs"
import { join, relative } from "node:path"
import { fileURLToPath } from "node:url"
import ts from "typescript"

const root = fileURLToPath(new URL("../..", import.meta.url))

/** A block of code in the doc comment of a declaration, or on a page. */
export interface Example {
  /** The file, the declaration if any, and the example's number if there are several. */
  readonly name: string
  readonly code: string
}

const documented = (statement: ts.Statement): string =>
  ts.isVariableStatement(statement)
    ? statement.declarationList.declarations.map(({ name }) => name.getText()).join()
    : ts.isFunctionDeclaration(statement) || ts.isClassDeclaration(statement) ||
        ts.isInterfaceDeclaration(statement) || ts.isTypeAliasDeclaration(statement)
    ? statement.name?.text ?? ""
    : ""

const codeBlocks = (markdown: string): ReadonlyArray<string> =>
  marked.lexer(markdown).flatMap((token) =>
    token.type === "code" && token["lang"] === "ts" ? [`${token["text"]}\n`] : []
  )

/** A statement with its name, followed by its members if it is an interface. */
const declarations = (statement: ts.Statement): ReadonlyArray<readonly [name: string, node: ts.Node]> => [
  [documented(statement), statement],
  ...(ts.isInterfaceDeclaration(statement) ? statement.members : [])
    .map((member) => [`${documented(statement)}.${member.name?.getText()}`, member] as const),
]

const examplesOf = (file: string): ReadonlyArray<Example> => {
  const text = readFileSync(join(root, file), "utf8")
  if (!text.includes("@example")) return []
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true)
  return source.statements.flatMap(declarations).flatMap(([name, node]) =>
    ts.getJSDocTags(node)
      .filter(({ tagName }) => tagName.text === "example")
      .flatMap(({ comment }) => codeBlocks(ts.getTextOfJSDocComment(comment) ?? ""))
      .map((code, index) => ({ name: `${file} ${name}${index === 0 ? "" : ` ${index + 1}`}`, code }))
  )
}

const examplesOnPage = (page: string): ReadonlyArray<Example> =>
  codeBlocks(readFileSync(join(root, page), "utf8"))
    // A block without imports is a fragment.
    .filter((code) => code.startsWith("import "))
    .map((code, index) => ({ name: `${page} ${index + 1}`, code }))

/** The examples of all doc comments, and of the pages on protocols and state explosion. */
export const examples: ReadonlyArray<Example> = [
  ...["src", "spec", "model-check"].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile() && entry.name.endsWith(".ts"))
      .map((entry) => relative(root, join(entry.parentPath, entry.name)))
      .toSorted()
      .flatMap(examplesOf)
  ),
  ...["docs/protocols.md", "docs/state-explosion.md"].flatMap(examplesOnPage),
]

/** The expected value in the comment after a statement, if any. */
const expectedValue = (code: string, statement: ts.Statement): string | undefined => {
  const [, comment] = /^\s*((?:\/\/.*\n[^\S\n]*)+)/.exec(code.slice(statement.end)) ?? []
  const lines = (comment ?? "").trimEnd().split("\n").map((line) => line.trimStart())
  const first = lines.findIndex((line) => line.startsWith("// =>"))
  if (first < 0) return undefined
  return [lines[first]?.slice("// =>".length), ...lines.slice(first + 1).map((line) => line.slice("// ".length))].join(
    "\n",
  )
}

/**
 * Converts an example to a module in which its value comments are assertions.
 *
 * @throws if it asserts nothing, or a value comment follows a statement that is not an expression.
 */
export const tested = ({ code, name }: Example): string => {
  const source = ts.createSourceFile(`${name}.ts`, code, ts.ScriptTarget.Latest, true)
  let tests = 0
  const statements = source.statements.map((statement) => {
    const value = expectedValue(code, statement)
    if (value === undefined) return statement.getText()
    if (!ts.isExpressionStatement(statement)) throw new Error(`${name}: no expression: ${statement.getText()}`)
    tests++
    return `expect(${statement.expression.getText()}).toStrictEqual((${value}\n))`
  })
  if (tests === 0 && !code.includes("node:assert")) throw new Error(`${name}: an example without a value`)
  return ["import { expect } from \"vitest\"", ...statements, ""].join("\n")
}

/** The JavaScript of an example, with its tests. */
export const moduleOf = (example: Example): string => {
  const compilerOptions = { target: ts.ScriptTarget.ESNext, module: ts.ModuleKind.ESNext, verbatimModuleSyntax: true }
  return ts.transpileModule(tested(example), { compilerOptions }).outputText
}
