/**
 * Finds out what a file imports, directly or through other files of the project, without running any.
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
const RUNTIME = "touchstone/runtime"

/** Matches the imports that give a file no means of I/O: relative ones, Effect's core, and Node's assertions. */
const HARMLESS = /^(?:\.|(?:effect(?:\/[A-Z]\w*)?|(?:node:)?(?:assert|util)(?:\/\w+)?)$)/

const SOURCE = /\.(?:[cm]?[jt]s|[jt]sx)$/
const IN_PACKAGE = /[/\\]node_modules[/\\]/

interface Import {
  readonly specifier: string
  readonly isOfTypes: boolean
  /** The imported file, if it is one of the project's sources. */
  readonly source: string | undefined
}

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

const importsIn = (file: string): ReadonlyArray<Import> =>
  Array.from(readFileSync(file, "utf8").replace(STRING_OR_TEXT, "$1 ").matchAll(IMPORT), ({ groups }) => {
    const { clause = "", specifier } = groups!
    const path = TOUCHSTONE.test(specifier) ? undefined : resolved(specifier, file)
    return { specifier, isOfTypes: ONLY_TYPES.test(clause), source: isProjectSource(path) ? path : undefined }
  })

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
    const files = this.#loadedBy(path, (file) => !this.#unrelated.has(file))
    if (files.some((file) => this.#valueImportsOf(file).some(({ specifier }) => TOUCHSTONE.test(specifier)))) {
      return true
    }
    for (const file of files) this.#unrelated.add(file)
    return false
  }

  /**
   * Whether running the file could start an application: it would load Touchstone's runtime, or another package that may
   * do I/O. The packages behind a file that imports Touchstone itself do not count, since that file runs anyway.
   */
  mayBeApplication(path: string): boolean {
    const deploys = (file: string) => this.#valueImportsOf(file).some(({ specifier }) => specifier === RUNTIME)
    const usesPackage = (file: string) =>
      this.#valueImportsOf(file).some(({ source, specifier }) => source === undefined && !HARMLESS.test(specifier))
    return this.#loadedBy(path, (file) => !this.importsTouchstone(file)).some(usesPackage) ||
      this.#loadedBy(path, () => true).some(deploys)
  }

  /** The file and the project's files that it loads, as far as the chain of imports stays within `isIncluded`. */
  #loadedBy(path: string, isIncluded: (file: string) => boolean): ReadonlyArray<string> {
    const reached = new Set([resolve(path)])
    for (const file of reached) {
      for (const { source } of this.#valueImportsOf(file)) {
        if (source !== undefined && isIncluded(source)) reached.add(source)
      }
    }
    return [...reached]
  }

  #valueImportsOf(file: string): ReadonlyArray<Import> {
    return this.#importsOf(file).filter(({ isOfTypes }) => !isOfTypes)
  }

  #importsOf(file: string): ReadonlyArray<Import> {
    return this.#imports.getOrInsertComputed(file, importsIn)
  }
}
