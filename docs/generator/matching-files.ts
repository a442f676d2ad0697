/**
 * Lists files of the repository.
 *
 * @module
 */
import { globSync } from "node:fs"
import { sep } from "node:path"

/** The matching paths, sorted. They become keys and links, so they have forward slashes even on Windows. */
export const matchingFiles = (
  patterns: string | ReadonlyArray<string>,
  options: { readonly exclude?: ReadonlyArray<string> } = {},
): ReadonlyArray<string> => globSync(patterns, options).map((path) => path.replaceAll(sep, "/")).toSorted()
