/**
 * The code with which "This path as a test" obtains the explored model.
 *
 * @module
 */
import { Effect } from "effect"
import { isAbsolute, relative, sep } from "node:path"
import { sourceOf } from "../../explorer/explorer.ts"
import { fileIn } from "../load/argument.ts"
import { loadFile } from "../load/model-file.ts"
import type { Selected } from "../load/selection.ts"

/** The specifier with which a test in the working directory imports a file. */
const specifierOf = (file: string): string => {
  const path = relative(".", file).replaceAll(sep, "/")
  return path.startsWith("../") || isAbsolute(path) ? path : `./${path}`
}

/** The source of a selected configuration. */
export const testSource = Effect.fnUntraced(function*(selected: Selected) {
  const file = fileIn(selected.target).path
  if (file === undefined) return sourceOf(selected)
  const { exportNames, models, suites } = yield* loadFile(file)
  // A namespace also reaches a default export or an item of an array, and cannot clash with the names of the test.
  const line = `import * as file from ${JSON.stringify(specifierOf(file))}`
  const suite = suites.find(({ name }) => name === selected.suite)
  const exported = `file.${exportNames.get(suite ?? models.find(({ name }) => name === selected.configuration)?.model)}`
  return suite === undefined ? { lines: [line], model: exported } : sourceOf(selected, line, exported)
})
