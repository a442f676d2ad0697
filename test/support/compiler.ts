/**
 * Type-checks in-memory modules with TypeScript 7, the version that users have.
 *
 * Most of the time goes into our sources and package declarations, which all modules share. A batch therefore takes
 * hardly longer than one module.
 *
 * @module
 */
import { createFileSystemLayer } from "@typescript/native/fs"
import { API, type Diagnostic } from "@typescript/native/sync"

/** A compiler diagnostic. */
export interface Problem {
  readonly start: number
  readonly end: number
  readonly message: string
}

const flat = ({ messageChain = [], text }: Diagnostic): string =>
  [text, ...messageChain.flatMap((link) => flat(link).split("\n").map((line) => `  ${line}`))].join("\n")

/**
 * Returns the diagnostics of in-memory modules.
 *
 * @param folder - their virtual location, which determines the files and packages that they can import.
 * @param modules - their sources, by relative path. A module shadows a real file with the same path.
 * @param compilerOptions - as in a `tsconfig.json`.
 * @param roots - the modules to check, by default all. The others can still be imported.
 * @returns the diagnostics of each root.
 */
export const problemsOf = (
  folder: string,
  modules: ReadonlyMap<string, string>,
  compilerOptions: object,
  roots: ReadonlyArray<string> = [...modules.keys()],
): ReadonlyMap<string, ReadonlyArray<Problem>> => {
  const config = `${folder}/tsconfig.asked.json`
  const texts = new Map(Array.from(modules, ([path, text]) => [`${folder}/${path}`, text]))
  texts.set(config, JSON.stringify({ compilerOptions, files: roots }))
  const compiler = new API({ cwd: folder })
  try {
    const snapshot = compiler.createSnapshot({ openProjects: [config], fileSystem: createFileSystemLayer([...texts]) })
    const program = snapshot.getConfiguredProject(config)?.program
    if (program === undefined) throw new Error(`there is nothing to compile in ${folder}`)
    const wrong = program.getConfigFileParsingDiagnostics()
    if (wrong.length > 0) throw new Error(wrong.map(flat).join("\n"))
    return new Map(roots.map((path) => {
      const file = `${folder}/${path}`
      const found = [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)]
      return [path, found.map((problem) => ({ start: problem.pos, end: problem.end, message: flat(problem) }))]
    }))
  } finally {
    compiler.close()
  }
}
