/**
 * The module loader for users' files.
 *
 * Node decides the module format from the `"type"` of the nearest package.json, and its TypeScript support varies by
 * version. This loader decides from the source on every version: a file with `import`, `export` or top-level `await` is
 * an ES module. Circular imports and top-level `await` therefore have ES module semantics. Imports resolve as in a
 * TypeScript project: without an extension, with a `.js` extension for a `.ts` file, or through the `paths` of
 * tsconfig.json or the `imports` of package.json.
 *
 * @module
 */
import { sha256 } from "@noble/hashes/sha2.js"
import { readFileSync, renameSync, statSync, writeFileSync } from "node:fs"
import {
  createRequire,
  getCompileCacheDir,
  type LoadHookSync,
  registerHooks,
  type ResolveHookSync,
  setSourceMapsSupport,
  stripTypeScriptTypes,
} from "node:module"
import { dirname, extname, join, resolve as resolvePath } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"
import { compileFunction } from "node:vm"
import { isOurs } from "./known-modules.ts"
import { fullIndexUrl, partFor } from "./partial-index.ts"
import { pathsOf } from "./type-settings.ts"

/** The packages that every model file imports. They resolve to our copies if the user has not installed them. */
const FALLBACK_PACKAGES = /^(touchstone|effect)(\/|$)/
/** Matches user files. Packages are excluded, since they are already compiled and Node can load them. */
const USER_FILE = /^file:(?!.*\/node_modules\/).*\.([cm]?[jt]s|[jt]sx|json)(?:\?|$)/

/**
 * An ES module wrapper for a CommonJS or JSON file. Before 24.12, Node's own wrapper cannot `require` a module that a
 * hook loads.
 */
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

const EXTENSIONS = [".ts", ".tsx", ".mts", ".cts", ".js", ".mjs", ".cjs", ".json"]

/** The paths that an import may mean, before extensions are tried. */
const targetsOf = (specifier: string, file: string, failure: unknown): ReadonlyArray<string> => {
  if (/^(?:\.{0,2}\/|\.{1,2}$)/.test(specifier)) return [resolvePath(dirname(file), specifier)]
  // Node has already applied the `imports` of package.json, and its error has the file that it did not find.
  const isMapped = specifier.startsWith("#") && failure instanceof Error && "url" in failure
  return [...pathsOf(specifier, file), ...isMapped ? [fileURLToPath(String(failure.url))] : []]
}

/** Resolves an import by TypeScript's rules, after Node's resolution has thrown `failure`. */
const resolveAsTypeScript = (specifier: string, from: string, failure: unknown): string | undefined => {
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

/** Adds the location to a syntax error from Node, taken from the line number and caret at the top of its stack. */
const syntaxError = (path: string, error: unknown): unknown => {
  if (!(error instanceof Error && "code" in error)) return error
  const [, line] = /^.*:(\d+)\n/.exec(error.stack ?? "") ?? []
  const [, before] = /^( *)\^+$/m.exec(error.stack ?? "") ?? []
  const place = [path, line, line && before !== undefined && before.length + 1].filter(Boolean).join(":")
  return new SyntaxError(`${place}: ${error.message}`)
}

const hashOf = (text: string): string => Buffer.from(sha256(Buffer.from(text))).toString("hex")

/**
 * Strips types, caching the result in Node's compile cache folder. Starting the compiler would otherwise dominate the
 * time to check a small model.
 */
const stripped = (text: string): string => {
  const folder = getCompileCacheDir()
  if (folder === undefined) return stripTypeScriptTypes(text)
  const file = join(folder, `${hashOf(text)}.js`)
  try {
    return readFileSync(file, "utf8")
  } catch {
    const source = stripTypeScriptTypes(text)
    try {
      // Write atomically, so that readers never see a partial file.
      writeFileSync(`${file}.${process.pid}`, source)
      renameSync(`${file}.${process.pid}`, file)
    } catch {
      // The cache is optional.
    }
    return source
  }
}

/** Compiles TypeScript to JavaScript. Types are replaced by whitespace, which preserves source positions. */
export const compiled = (path: string, text: string): string => {
  // Suppress Node's experimental-feature warning, which is irrelevant to users.
  const { emitWarning } = process
  process.emitWarning = () => {}
  try {
    return stripped(text)
  } catch (error) {
    if (!(error instanceof Error && "code" in error && error.code === "ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX")) {
      throw syntaxError(path, error)
    }
    // Syntax such as `enum` needs code generation, which Node no longer supports from version 26.
    try {
      return stripTypeScriptTypes(text, { mode: "transform", sourceMap: true, sourceUrl: path })
    } catch (cause) {
      if (!(cause instanceof Error && "code" in cause && cause.code === "ERR_INVALID_ARG_VALUE")) {
        throw syntaxError(path, cause)
      }
      error.message += `; Node ${process.versions.node} only strips types: replace enums and similar syntax ` +
        "with plain JavaScript, or use Node 24"
      throw syntaxError(path, error)
    }
  } finally {
    process.emitWarning = emitWarning
  }
}

/** Whether a source is an ES module, detected by its failure to compile as a CommonJS function body. */
const isModule = (source: string): boolean => {
  try {
    compileFunction(source, ["exports", "require", "module", "__filename", "__dirname"])
    return false
  } catch {
    return true
  }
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
  // Up to Node 24.4, `conditions` is a Set, contrary to the documentation.
  const isRequired = new Set(context.conditions).has("require")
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
