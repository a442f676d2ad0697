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
import { parseArgs } from "node:util"
import { resolveAsTypeScript } from "./typescript-imports.ts"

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
  fileURLToPath(new URL(`../../${name}/`, import.meta.url))
)

/** Whether a module can be evaluated only once: one of Node's, an addon, or one of Touchstone's. */
export const isSingleton = (path: string): boolean =>
  /^node:|\.node$/.test(path) || OWN_FOLDERS.some((folder) => path.startsWith(folder))

/** Whether a module is no file of the project. */
export const isExternal = (path: string): boolean => /[\\/]node_modules[\\/]/.test(path) || isSingleton(path)

const builtIn = (name: string): string => name.replace(/^(?:node:)?/, "node:")

/** Node splits this variable at the spaces outside of double quotes. */
const NODE_OPTIONS = process.env["NODE_OPTIONS"]?.match(/(?:"(?:\\.|[^"])*"|[^ ])+/g) ?? []

/** Vitest starts its workers with the conditions of its configuration, so that they apply to packages too. */
const { values: { conditions = [], "no-addons": hasNoAddons } } = parseArgs({
  args: [...NODE_OPTIONS.map((option) => option.replaceAll("\"", "")), ...process.execArgv],
  options: { conditions: { type: "string", short: "C", multiple: true } },
  strict: false,
})

/** The conditions of an import in this process, which Node does not expose. `require.resolve` has its own. */
const CONDITIONS = new Set(
  ["node", "import", "module-sync", hasNoAddons ? [] : "node-addons", conditions].flat().map(String),
)

const search = (specifier: string, from: string, condition: Condition): string => {
  let failure: unknown
  const asImport = (): string | undefined => {
    try {
      const url = moduleResolve(specifier, new URL(from), CONDITIONS)
      return url.protocol === "node:" ? url.href : fileURLToPath(url)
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
  // The `imports` of a package may name a module of Node.
  return isBuiltin(path) ? builtIn(path) : path
}

const cache = new Map<string, string>()

/**
 * Returns a real path, or the `node:` name of a built-in module.
 *
 * @param from - the URL of the importing file.
 */
export const resolve = (specifier: string, from: string, condition: Condition): string =>
  isBuiltin(specifier)
    ? builtIn(specifier)
    : cache.getOrInsertComputed(`${condition} ${from} ${specifier}`, () => search(specifier, from, condition))
