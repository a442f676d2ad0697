/**
 * The module loader for users' files.
 *
 * Node decides the module format from the `"type"` of the nearest package.json. This loader decides from the source: a
 * file with `import`, `export` or top-level `await` is an ES module. Circular imports and top-level `await` therefore
 * have ES module semantics. Imports resolve as in a TypeScript project: without an extension, with a `.js` extension
 * for a `.ts` file, or through the `paths` of tsconfig.json or the `imports` of package.json.
 *
 * @module
 */
import { readFileSync } from "node:fs"
import {
  createRequire,
  type LoadHookSync,
  registerHooks,
  type ResolveHookSync,
  setSourceMapsSupport,
} from "node:module"
import { extname } from "node:path"
import { fileURLToPath } from "node:url"
import { isModule } from "../../project/module-format.ts"
import { compiled, hashOf } from "../../project/type-stripping.ts"
import { resolveAsTypeScript } from "../../project/typescript-imports.ts"
import { isOurs } from "./known-modules.ts"
import { fullIndexUrl, partFor } from "./partial-index.ts"

/** The packages that every model file imports. They resolve to our copies if the user has not installed them. */
const FALLBACK_PACKAGES = /^(touchstone|effect)(\/|$)/
/** Matches user files. Packages are excluded, since they are already compiled and Node can load them. */
const USER_FILE = /^file:(?!.*\/node_modules\/).*\.([cm]?[jt]s|[jt]sx|json)(?:\?|$)/

/** An ES module wrapper for a CommonJS or JSON file. Node's own has only the exports that it can see in the source. */
const asModule = (path: string): string => {
  const names = Object.keys(createRequire(path)(path) as object).filter((name) => name !== "default")
  return [
    `import { createRequire } from "node:module"`,
    `const whole = createRequire(import.meta.url)(${JSON.stringify(path)})`,
    "export default whole",
    ...names.flatMap((name, index) => [
      `const name${index} = whole[${JSON.stringify(name)}]`,
      `export { name${index} as ${JSON.stringify(name)} }`,
    ]),
  ].join("\n")
}

const located: ResolveHookSync = (specifier, context, next) => {
  try {
    return next(specifier, context)
  } catch (error) {
    const { parentURL } = context
    // Checking the parent avoids infinite recursion if this package is not built and cannot resolve itself.
    if (FALLBACK_PACKAGES.test(specifier) && parentURL !== import.meta.url) {
      return { url: import.meta.resolve(specifier), shortCircuit: true }
    }
    const url = parentURL !== undefined && USER_FILE.test(parentURL)
      ? resolveAsTypeScript(specifier, parentURL, error)
      : undefined
    if (url === undefined) throw error
    return next(url, context)
  }
}

/** The sources of the user's loaded ES modules, by URL. */
const sources = new Map<string, string>()

const resolve: ResolveHookSync = (specifier, context, next) => {
  const resolved = located(specifier, context, next)
  const source = sources.get(context.parentURL ?? "")
  return source === undefined ? resolved : { ...resolved, url: partFor(specifier, resolved.url, () => source) }
}

/** The user's files that were loaded, or failed to load. */
export const loadedFiles = new Set<string>()

/** The digest of each loaded file's contents at load time. */
export const loadedTexts = new Map<string, string>()

const load: LoadHookSync = (url, context, next) => {
  // A built or linked checkout counts as a package, although it is outside `node_modules`.
  if (!USER_FILE.test(url) || (isOurs(url) && fullIndexUrl(url).endsWith(".js"))) return next(url, context)
  const path = fileURLToPath(url)
  loadedFiles.add(path)
  const text = readFileSync(path, "utf8")
  loadedTexts.set(path, hashOf(text))
  const extension = extname(path)
  const isRequired = context.conditions.includes("require")
  if (extension === ".json") {
    if (isRequired || "type" in context.importAttributes) return next(url, context)
    return { format: "module", source: asModule(path), shortCircuit: true }
  }
  const isTypeScript = extension.includes("ts")
  const source = isTypeScript ? compiled(path, text) : text
  if (isModule(source)) {
    // Compile JavaScript only to locate syntax errors, since import errors have no location.
    if (!isTypeScript) compiled(path, text)
    sources.set(url, source)
    return { format: "module", source, shortCircuit: true }
  }
  if (isRequired) return { format: "commonjs", source, shortCircuit: true }
  return { format: "module", source: asModule(path), shortCircuit: true }
}

let isRegistered = false

/**
 * Loads a TypeScript or JavaScript module. The loader then stays registered for all modules outside `node_modules`,
 * because the module may import others later.
 */
export const loadModule = async (url: URL): Promise<object> => {
  if (!isRegistered) {
    registerHooks({ resolve, load })
    // Skip the source maps of packages: they are large, and locations in packages are never shown.
    setSourceMapsSupport(true, { generatedCode: true, nodeModules: false })
  }
  isRegistered = true
  const module: object = await import(url.href).catch(async (error: unknown) => {
    if (!(error instanceof SyntaxError && error.message.includes("does not provide an export named"))) throw error
    const { withExportHints } = await import("./missing-export.ts")
    throw new SyntaxError(withExportHints(error.message))
  })
  // A default export of TypeScript that is compiled to CommonJS.
  const whole: unknown = "default" in module ? module.default : undefined
  return typeof whole === "object" && whole !== null && "__esModule" in whole ? whole : module
}
