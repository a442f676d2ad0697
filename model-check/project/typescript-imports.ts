/**
 * The imports that TypeScript resolves and Node does not: without an extension, with `.js` for a `.ts` file, or through
 * the `paths` of tsconfig.json.
 *
 * @module
 */
import { statSync } from "node:fs"
import { dirname, join, resolve as resolvePath } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"
import { pathsOf } from "./type-settings.ts"

const EXTENSIONS = [".ts", ".tsx", ".mts", ".cts", ".js", ".mjs", ".cjs", ".json"]

/** The paths that an import may mean, before extensions are tried. */
const targetsOf = (specifier: string, file: string, failure: unknown): ReadonlyArray<string> => {
  if (/^(?:\.{0,2}\/|\.{1,2}$)/.test(specifier)) return [resolvePath(dirname(file), specifier)]
  if (specifier.startsWith("file:")) return [fileURLToPath(specifier)]
  // Node has already applied the `imports` or `exports` of package.json, and its error has the file that it did not find.
  const isMapped = failure instanceof Error && "url" in failure && String(failure.url).startsWith("file:")
  return [...pathsOf(specifier, file), ...isMapped ? [fileURLToPath(String(failure.url))] : []]
}

/** Resolves an import by TypeScript's rules, after Node's resolution has thrown `failure`. */
export const resolveAsTypeScript = (specifier: string, from: string, failure: unknown): string | undefined => {
  // `.`, `..` and `lib/` mean a folder, even if a file has the same name.
  const isFolder = /(?:^|\/)\.{0,2}$/.test(specifier)
  const path = targetsOf(specifier, fileURLToPath(from), failure).flatMap((path) => {
    const files = [
      path,
      path.replace(/\.([cm]?)js$/, ".$1ts"),
      path.replace(/\.jsx?$/, ".tsx"),
      ...EXTENSIONS.map((extension) => path + extension),
    ]
    const indexes = EXTENSIONS.map((extension) => join(path, `index${extension}`))
    return isFolder ? [...indexes, ...files] : [...files, ...indexes]
  }).find((path) => statSync(path, { throwIfNoEntry: false })?.isFile() === true)
  return path === undefined ? undefined : pathToFileURL(path).href
}
