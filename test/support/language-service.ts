/**
 * Tests the editor experience of code snippets: diagnostics, hovers and completions.
 *
 * `«` and `»` mark a position in a snippet, and are removed before compilation.
 *
 * @module
 */
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import ts from "typescript"
import { type Problem, problemsOf } from "./compiler.ts"

const root = fileURLToPath(new URL("../../", import.meta.url))
const { config } = ts.readConfigFile(`${root}tsconfig.json`, (path) => readFileSync(path, "utf8")) as {
  readonly config: { readonly compilerOptions: object }
}
const compilerOptions = {
  ...config.compilerOptions,
  noUncheckedIndexedAccess: true,
  noUnusedLocals: false,
  noUnusedParameters: false,
}
const { options } = ts.convertCompilerOptionsFromJson(compilerOptions, root)

/** The snippets, by virtual path. Nothing is written to disk. */
const files = new Map<string, string>()

/**
 * The snippets used for hovers and completions. They use the older compiler, which has an in-process language service.
 */
const shown = new Set<string>()

/** The diagnostics of the snippets compiled so far. */
const problems = new Map<string, ReadonlyArray<Problem>>()
const problemsIn = (path: string): ReadonlyArray<Problem> => {
  if (!problems.has(path)) {
    const fresh = Array.from(files).filter(([path]) => !problems.has(path) && !shown.has(path))
    const found = problemsOf(
      root.slice(0, -1),
      new Map(fresh.map(([path, text]) => [path.slice(root.length), text])),
      compilerOptions,
    )
    for (const [path, of] of found) problems.set(root + path, of)
  }
  return problems.get(path) ?? []
}

const read = (path: string): string | undefined => files.get(path) ?? ts.sys.readFile(path)
const service = ts.createLanguageService({
  getCompilationSettings: () => options,
  getScriptFileNames: () => [...shown],
  getProjectVersion: () => String(shown.size),
  getScriptVersion: () => "",
  getScriptSnapshot: (path) => {
    const found = read(path)
    return found === undefined ? undefined : ts.ScriptSnapshot.fromString(found)
  },
  getCurrentDirectory: () => root,
  getDefaultLibFileName: ts.getDefaultLibFilePath,
  fileExists: (path) => files.has(path) || ts.sys.fileExists(path),
  readFile: read,
  directoryExists: (path) => ts.sys.directoryExists(path),
  getDirectories: (path) => ts.sys.getDirectories(path),
})

/** Registers a snippet as a virtual module in `test`. */
const placed = (code: string): { readonly path: string; readonly text: string } => {
  const path = `${root}test/code-${files.size}.ts`
  const text = code.replaceAll(/[«»]/g, "")
  files.set(path, text)
  return { path, text }
}

/**
 * Registers a snippet for diagnostics. All snippets registered before the first query are compiled in one batch.
 *
 * @returns a function that returns the code with its errors marked, and the messages.
 */
export const open = (code: string) => {
  const { path, text } = placed(code)
  return (): { readonly marked: string; readonly messages: ReadonlyArray<string> } => {
    const found = problemsIn(path)
    const marks = found
      .flatMap(({ end, start }) => [[start, "«"], [end, "»"]] as const)
      .toSorted(([one], [other]) => other - one)
    return {
      marked: marks.reduce((marked, [at, mark]) => marked.slice(0, at) + mark + marked.slice(at), text),
      messages: found.map(({ message }) => message),
    }
  }
}

/** Opens a snippet for editor queries at the marked position. */
export const edit = (code: string) => {
  const { path } = placed(code)
  shown.add(path)
  const place = code.indexOf("«")
  return {
    /** The hover text. */
    hover: (): string => ts.displayPartsToString(service.getQuickInfoAtPosition(path, place)?.displayParts),
    /** The names of the completions, sorted. */
    completions: (): ReadonlyArray<string> =>
      (service.getCompletionsAtPosition(path, place, {})?.entries ?? []).map(({ name }) => name).toSorted(),
  }
}
