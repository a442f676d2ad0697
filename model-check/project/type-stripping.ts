/**
 * Compiles a user's TypeScript with Node's own compiler.
 *
 * @module
 */
import { sha256 } from "@noble/hashes/sha2.js"
import { readFileSync, renameSync, writeFileSync } from "node:fs"
import module from "node:module"
import { join } from "node:path"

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
      return module.stripTypeScriptTypes(text, { mode: "transform", sourceMap: true, sourceUrl: path })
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
