/**
 * Compiles what Node cannot, such as decorators and JSX, with the project's own TypeScript and options.
 *
 * @module
 */
import type { TsConfigJson } from "get-tsconfig"
import { createRequire } from "node:module"

interface Diagnostic {
  readonly file?: { getLineAndCharacterOfPosition(position: number): { readonly line: number } }
  readonly start: number
  readonly messageText: unknown
}

/** The part of the compiler's API that is used here. */
interface TypeScript {
  readonly ModuleKind: object
  convertCompilerOptionsFromJson(options: object, folder: string): { readonly options: object }
  transpileModule(text: string, options: object): { outputText: string; diagnostics: ReadonlyArray<Diagnostic> }
  flattenDiagnosticMessageText(text: unknown, separator: string): string
}

/** TypeScript 7 has no `transpileModule`, so version 6 is published under a second name. */
const PACKAGES = ["typescript", "@typescript/typescript6"]

/** The options that decide what a file does. */
const EMIT_OPTIONS = /decorator|^jsx|^strict|^useDefineForClassFields$|^verbatimModuleSyntax$/i

/** The compiler that is installed for a file. */
export const typeScriptFor = (path: string): TypeScript | undefined => {
  for (const name of PACKAGES) {
    try {
      const compiler = createRequire(path)(name)
      if ("transpileModule" in compiler) return compiler
    } catch {
      // The next one may be installed.
    }
  }
  return undefined
}

/** Whether class fields are JavaScript's. Otherwise they are assignments, and one without a value does not exist. */
export const definesFields = ({ target = "esnext", useDefineForClassFields }: TsConfigJson.CompilerOptions): boolean =>
  useDefineForClassFields ?? !/^es(?:\d|201\d|202[01])$/i.test(target)

/** Returns JavaScript with an inline source map, and with imports and exports as they were written. */
export const transpile = (
  compiler: TypeScript,
  path: string,
  text: string,
  options: TsConfigJson.CompilerOptions,
): string => {
  const { options: compilerOptions } = compiler.convertCompilerOptionsFromJson({
    ...Object.fromEntries(Object.entries(options).filter(([name]) => EMIT_OPTIONS.test(name))),
    ...path.endsWith("x") && options.jsx !== "react" && { jsx: "react-jsx" },
    useDefineForClassFields: definesFields(options),
    module: "Preserve" in compiler.ModuleKind ? "preserve" : "esnext",
    target: "es2022",
    inlineSourceMap: true,
  }, ".")
  const output = compiler.transpileModule(text, { fileName: path, compilerOptions, reportDiagnostics: true })
  const problem = output.diagnostics.find(({ file }) => file !== undefined)
  if (problem === undefined) return output.outputText
  const { line } = problem.file!.getLineAndCharacterOfPosition(problem.start)
  throw new SyntaxError(`line ${line + 1}: ${compiler.flattenDiagnosticMessageText(problem.messageText, " ")}`)
}
