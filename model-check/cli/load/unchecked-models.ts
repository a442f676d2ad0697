/**
 * Rejects a folder with a model that nothing checks, since the command's success would seem to include that model.
 *
 * @module
 */
import { Effect } from "effect"
import { readFileSync, realpathSync } from "node:fs"
import { findPackageJSON } from "node:module"
import { dirname, sep } from "node:path"
import { pathToFileURL } from "node:url"
import { isModel } from "../../../src/model/model.ts"
import { isSuite } from "../../suite-definition/suite.ts"
import { UsageError } from "../usage-error.ts"
import { sourcesBelow } from "./found-files.ts"
import { ImportGraph } from "./import-graph.ts"
import { ModelDeclarations } from "./model-declarations.ts"
import { loadModule } from "./module-loader.ts"

/** Passing a name on is no use of it. */
const RE_EXPORT = /\bexport\s*\{[^}]*\}\s*from\b/g

/** The folder in which a file's tests may be: its package, or the working directory if that contains the package. */
const projectOf = (file: string): string => {
  const own = dirname(findPackageJSON(pathToFileURL(file)) ?? file)
  const cwd = realpathSync(".")
  return own.startsWith(cwd + sep) ? cwd : own
}

/**
 * Fails with a {@link UsageError} if a declaration in one of the files yields a model, but is neither an export that the
 * command checks, nor used by other code of the project, such as a test.
 *
 * @param checked - the files whose exports are checked. They have been loaded.
 * @param skipped - the files that reach Touchstone, but are not run.
 */
export const rejectUncheckedModels = Effect.fnUntraced(function*(
  checked: ReadonlySet<string>,
  skipped: ReadonlyArray<string>,
) {
  const imports = new ImportGraph()
  const declarations = new ModelDeclarations(imports)
  const sources = new Map<string, ReadonlyArray<string>>()
  const isImported = (file: string, name: string): boolean =>
    sources.getOrInsertComputed(projectOf(file), sourcesBelow).some((other) => {
      const words = readFileSync(other, "utf8").replace(RE_EXPORT, "").split(/[^\p{ID_Continue}$]+/u)
      return (name === "default" || words.includes(name)) && imports.loads(other, file)
    })
  const unchecked: Array<string> = []
  for (const path of [...checked, ...skipped]) {
    const file = realpathSync(path)
    const module = checked.has(path) ? yield* Effect.promise(() => loadModule(pathToFileURL(file))) : {}
    for (const { exportedAs, name } of declarations.unusedIn(file)) {
      const values = exportedAs === undefined ? [] : [Reflect.get(module, exportedAs)].flat()
      if (values.some((value) => isModel(value) || isSuite(value))) continue
      if (exportedAs === undefined || !isImported(file, exportedAs)) unchecked.push(`${name} in ${path}`)
    }
  }
  if (unchecked.length === 0) return
  return yield* new UsageError(
    `nothing checks the model of ${unchecked.join(", ")}; export each model itself, or check it in a test. ` +
      "Name a file that was skipped to run it, or pass a narrower pattern to leave a file out",
  )
})
