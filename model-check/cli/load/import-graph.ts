/**
 * Finds out whether a file imports Touchstone, directly or through other files of the project, without running any.
 *
 * @module
 */
import { readFileSync } from "node:fs"
import { createRequire } from "node:module"
import { isAbsolute, resolve } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"
import { resolveAsTypeScript } from "../../project/typescript-imports.ts"

/** Matches a string, which it captures, or else a template or a comment, whose text may look like an import. */
const STRING_OR_TEXT = /("(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*')|`(?:\\[^]|[^`\\])*`|\/\/.*|\/\*[^]*?\*\//g

/** Matches a static import, a re-export or a `require`. Without semicolons, only a keyword ends the clause. */
const IMPORT =
  /(?:(?:^|[;}])\s*(?:import|(?:import|export)\b(?<clause>(?:(?!\b(?:import|export)\b)[^;"'=])*?)\bfrom)|\brequire\()\s*["'](?<specifier>[^"'\n]+)["']/gm

/** Matches the clause of an import that binds only types. */
const ONLY_TYPES = /^\s*(?:type\s+\S|\{(?:\s*type\s+[^,}]+,?)+\s*\}\s*$)/

const TOUCHSTONE = /^touchstone(?:\/|$)/
const SOURCE = /\.(?:[cm]?[jt]s|[jt]sx)$/
const IN_PACKAGE = /[/\\]node_modules[/\\]/

interface Import {
  readonly specifier: string
  readonly isOfTypes: boolean
}

const importsIn = (text: string): ReadonlyArray<Import> =>
  Array.from(text.replace(STRING_OR_TEXT, "$1 ").matchAll(IMPORT), ({ groups }) => ({
    specifier: groups!["specifier"],
    isOfTypes: ONLY_TYPES.test(groups!["clause"] ?? ""),
  }))

/** The path that an import means, as far as it can be resolved. */
const resolved = (specifier: string, file: string): string | undefined => {
  try {
    return createRequire(file).resolve(specifier)
  } catch (failure) {
    const url = resolveAsTypeScript(specifier, pathToFileURL(file).href, failure)
    return url && fileURLToPath(url)
  }
}

const isProjectSource = (path: string | undefined): path is string =>
  path !== undefined && isAbsolute(path) && SOURCE.test(path) && !IN_PACKAGE.test(path)

/** The imports of a project's files, which are read on demand. */
export class ImportGraph {
  readonly #imports = new Map<string, ReadonlyArray<Import>>()
  /** The files from which no chain of imports leads to Touchstone. */
  readonly #unrelated = new Set<string>()

  /** Whether the file itself imports Touchstone. Its types count, since they may describe the model of a package. */
  importsTouchstone(path: string): boolean {
    return this.#importsOf(resolve(path)).some(({ specifier }) => TOUCHSTONE.test(specifier))
  }

  /** Whether running the file would load Touchstone. */
  reachesTouchstone(path: string): boolean {
    const reached = new Set([resolve(path)])
    for (const file of reached) {
      for (const { isOfTypes, specifier } of this.#unrelated.has(file) ? [] : this.#importsOf(file)) {
        if (isOfTypes) continue
        if (TOUCHSTONE.test(specifier)) return true
        const target = resolved(specifier, file)
        if (isProjectSource(target)) reached.add(target)
      }
    }
    for (const file of reached) this.#unrelated.add(file)
    return false
  }

  #importsOf(file: string): ReadonlyArray<Import> {
    return this.#imports.getOrInsertComputed(file, () => importsIn(readFileSync(file, "utf8")))
  }
}
