/**
 * Finds the file that an import means, by the rules of Node and of TypeScript.
 *
 * @module
 */
import { moduleResolve } from "import-meta-resolve"
import { realpathSync } from "node:fs"
import { createRequire, isBuiltin } from "node:module"
import { relative } from "node:path"
import { fileURLToPath } from "node:url"
import { resolveAsTypeScript } from "../../project/typescript-imports.ts"

/** Selects among the `exports` of a package. */
export type Condition = "import" | "require"

/** Keeps Node's code, since programs test it when they try an optional package. */
export class ModuleNotFound extends Error {
  readonly code: string

  constructor(specifier: string, from: string, condition: Condition, cause: unknown) {
    super(`cannot find "${specifier}", which ${relative(process.cwd(), fileURLToPath(from))} imports`, { cause })
    this.code = condition === "import" ? "ERR_MODULE_NOT_FOUND" : "MODULE_NOT_FOUND"
  }
}

/** A linked copy of Touchstone is outside `node_modules`. */
const OWN_FOLDERS = ["model-check", "src", "spec"].map((name) =>
  fileURLToPath(new URL(`../../../${name}/`, import.meta.url))
)

/** Whether a module can be evaluated only once: one of Node's, an addon, or one of Touchstone's. */
export const isSingleton = (path: string): boolean =>
  /^node:|\.node$/.test(path) || OWN_FOLDERS.some((folder) => path.startsWith(folder))

/** Whether a module is no file of the project. */
export const isExternal = (path: string): boolean => /[\\/]node_modules[\\/]/.test(path) || isSingleton(path)

const search = (specifier: string, from: string, condition: Condition): string => {
  let failure: unknown
  const asImport = (): string | undefined => {
    try {
      return fileURLToPath(moduleResolve(specifier, new URL(from), new Set(["node", "import", "module-sync"])))
    } catch (error) {
      return void (failure = error)
    }
  }
  const asRequire = (): string | undefined => {
    try {
      return createRequire(from).resolve(specifier)
    } catch {
      return undefined
    }
  }
  const asTypeScript = (): string | undefined => {
    const url = resolveAsTypeScript(specifier, from, failure)
    return url && realpathSync(fileURLToPath(url))
  }
  // An alias hides a package of the same name, and `./config` is config.ts before it is config.json.
  const own = /\.(?:[cm]?ts|tsx)$/.test(from) ? asTypeScript() : undefined
  if (own !== undefined && !isExternal(own)) return own
  const path = (condition === "import" ? asImport() ?? asRequire() : asRequire() ?? asImport()) ?? asTypeScript()
  if (path === undefined) throw new ModuleNotFound(specifier, from, condition, failure)
  return path
}

const cache = new Map<string, string>()

/**
 * Returns a real path, or the `node:` name of a built-in module.
 *
 * @param from - the URL of the importing file.
 */
export const resolve = (specifier: string, from: string, condition: Condition): string => {
  if (isBuiltin(specifier)) return specifier.replace(/^(?:node:)?/, "node:")
  const key = `${condition} ${from} ${specifier}`
  if (!cache.has(key)) cache.set(key, search(specifier, from, condition))
  return cache.get(key)!
}
