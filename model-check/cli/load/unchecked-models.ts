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

/** Whether an export leaves nothing unchecked: the command checks it, or a condition has left it without a model. */
const isCovered = (exported: unknown): boolean => {
  const values = [exported].flat()
  return values.some((value) => isModel(value) || isSuite(value)) || values.every((value) => !value)
}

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
  const isImported = (file: string, name: string): boolean => {
    const all = sources.getOrInsertComputed(projectOf(file), sourcesBelow)
    // Resolving the imports of a large project takes seconds, so the likely users come first.
    const likely = all.filter((other) => readFileSync(other, "utf8").includes(name))
    return [...likely, ...all].some((other) => imports.uses(other, file, name))
  }
  const unchecked: Array<string> = []
  for (const path of [...checked, ...skipped]) {
    const file = realpathSync(path)
    const module = checked.has(path) ? yield* Effect.promise(() => loadModule(pathToFileURL(file))) : undefined
    for (const { exportedAs, name } of declarations.unusedIn(file)) {
      const isChecked = exportedAs !== undefined &&
        (module !== undefined && isCovered(Reflect.get(module, exportedAs)) || isImported(file, exportedAs))
      if (!isChecked) unchecked.push(`${name} in ${path}`)
    }
  }
  if (unchecked.length === 0) return
  return yield* new UsageError(
    `nothing checks the model of ${unchecked.join(", ")}; export each model itself, or check it in a test. ` +
      "Name a file that was skipped to run it, or pass a narrower pattern to leave a file out",
  )
})
