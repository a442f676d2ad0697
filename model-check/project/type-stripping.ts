/**
 * Compiles a user's TypeScript with Node's own compiler.
 *
 * @module
 */
import { sha256 } from "@noble/hashes/sha2.js"
import type * as Amaro from "amaro"
import { readFileSync, renameSync, writeFileSync } from "node:fs"
import module from "node:module"
import { join } from "node:path"
import { pathToFileURL } from "node:url"

/** Adds the location to a syntax error from Node, taken from the line number and caret at the top of its stack. */
const syntaxError = (path: string, error: unknown): unknown => {
  if (!(error instanceof Error && "code" in error)) return error
  const [, line] = /^.*:(\d+)\n/.exec(error.stack ?? "") ?? []
  const [, before] = /^( *)\^+$/m.exec(error.stack ?? "") ?? []
  const place = [path, line, line && before !== undefined && before.length + 1].filter(Boolean).join(":")
  return new SyntaxError(`${place}: ${error.message}`)
}

/** The digest of a source. */
export const hashOf = (text: string): string => Buffer.from(sha256(Buffer.from(text))).toString("hex")

/**
 * Strips types, caching the result in Node's compile cache folder. Starting the compiler would otherwise dominate the
 * time to check a small model.
 */
const stripped = (text: string): string => {
  const folder = module.getCompileCacheDir()
  if (folder === undefined) return module.stripTypeScriptTypes(text)
  const file = join(folder, `${hashOf(text)}.js`)
  try {
    return readFileSync(file, "utf8")
  } catch {
    const source = module.stripTypeScriptTypes(text)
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

/** Whether Node has rejected syntax that needs code generation, such as an `enum` or a parameter property. */
export const needsTransform = (error: unknown): boolean =>
  Error.isError(error) && "code" in error && error.code === "ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX"

/** Generates code, with an inline source map. Node has this compiler too, but offers only its mode that strips types. */
const transformed = (path: string, text: string): string => {
  const { transformSync }: typeof Amaro = module.createRequire(import.meta.url)("amaro")
  try {
    const filename = pathToFileURL(path).href
    const { code, map = "" } = transformSync(text, { mode: "transform", sourceMap: true, filename })
    return `${code}\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString("base64")}`
  } catch (error) {
    const { message, startColumn, startLine } = error as { message: string; startColumn?: number; startLine?: number }
    throw startColumn === undefined ? error : new SyntaxError(`${path}:${startLine}:${startColumn + 1}: ${message}`)
  }
}

/**
 * Compiles TypeScript to JavaScript. Types are replaced by whitespace, which preserves source positions. If that is
 * impossible, the result has an inline source map.
 */
export const compiled = (path: string, text: string): string => {
  // Suppress Node's experimental-feature warning, which is irrelevant to users.
  const { emitWarning } = process
  process.emitWarning = () => {}
  try {
    return stripped(text)
  } catch (error) {
    if (needsTransform(error)) return transformed(path, text)
    throw syntaxError(path, error)
  } finally {
    process.emitWarning = emitWarning
  }
}
