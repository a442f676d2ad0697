/**
 * Finds out what a file imports, directly or through other files of the project, without running any.
 *
 * @module
 */
import { parse } from "es-module-lexer"
import { readFileSync, realpathSync } from "node:fs"
import { pathToFileURL } from "node:url"
import { type Condition, isExternal, isSingleton, resolve } from "../../project/resolution.ts"

/** Matches a string, which it captures, or else a template or a comment, whose text may look like an import. */
const STRING_OR_TEXT = /("(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*')|`(?:\\[^]|[^`\\])*`|\/\/.*|\/\*[^]*?\*\//g

/** Matches a `require`, which the lexer does not report. */
const REQUIRE = /\brequire\(\s*["']([^"'\n]+)["']/g

/** Matches anything that looks like an import. */
const LOOSE_IMPORT = /\b(?:from|import)\s*["']([^"'\n]+)["']/g

/** Matches an import of which each name is marked as a type. The lexer reports it as an import of values. */
const ONLY_TYPES = /^\w+\s*\{(?:\s*type\s+[^,}]+,?)+\s*\}/

/** Whether an import names one of Touchstone's entry points. */
export const isTouchstone = (specifier: string): boolean => /^touchstone(?:\/|$)/.test(specifier)

const RUNTIME = "touchstone/runtime"

/** Matches the imports that give a file no means of I/O: relative ones, Effect's core, and Node's assertions. */
const HARMLESS = /^(?:\.|(?:effect(?:\/[A-Z]\w*)?|(?:node:)?(?:assert|util)(?:\/\w+)?)$)/

const SOURCE = /\.(?:[cm]?[jt]s|[jt]sx)$/

interface Request {
  readonly specifier: string
  readonly kind: Condition | "dynamic" | "types"
}

interface Import extends Request {
  /** The imported file, if it is one of the project's sources. */
  readonly source: string | undefined
  readonly isOfTouchstone: boolean
}

const matching = (pattern: RegExp, text: string, kind: Condition): ReadonlyArray<Request> =>
  Array.from(text.replace(STRING_OR_TEXT, "$1 ").matchAll(pattern), ([, specifier]) => ({ specifier, kind }))

const moduleRequests = (text: string): ReadonlyArray<Request> => {
  try {
    return parse(text)[0].flatMap((one): ReadonlyArray<Request> => {
      if (typeof one.specifier !== "string") return []
      const { specifier } = one
      if (one.type === "dynamic") return one.glob || one.probablyTypeOnly ? [] : [{ specifier, kind: "dynamic" }]
      const isOfTypes = one.typeOnly || ONLY_TYPES.test(text.slice(one.importStart, one.importEnd))
      return [{ specifier, kind: isOfTypes ? "types" : "import" }]
    })
  } catch {
    // The file has JSX or a syntax error. That is no reason to skip a model.
    return matching(LOOSE_IMPORT, text, "import")
  }
}

const resolved = ({ kind, specifier }: Request, file: string): string | undefined => {
  try {
    return resolve(specifier, pathToFileURL(file).href, kind === "require" ? kind : "import")
  } catch {
    return undefined
  }
}

const importsIn = (file: string): ReadonlyArray<Import> => {
  const text = readFileSync(file, "utf8")
  return [...moduleRequests(text), ...matching(REQUIRE, text, "require")].map((request) => {
    const path = isTouchstone(request.specifier) ? "" : resolved(request, file) ?? ""
    // The `imports` of package.json may give Touchstone another name.
    const isAlias = request.specifier.startsWith("#") && SOURCE.test(path) && isSingleton(path)
    const source = SOURCE.test(path) && !isExternal(path) ? path : undefined
    return { ...request, source, isOfTouchstone: isAlias || isTouchstone(request.specifier) }
  })
}

/** The imports of a project's files, which are read on demand. */
export class ImportGraph {
  readonly #imports = new Map<string, ReadonlyArray<Import>>()
  /** The files from which no chain of imports leads to Touchstone. */
  readonly #unrelated = new Set<string>()

  /** Whether the file itself imports Touchstone. Its types count, since they may describe the model of a package. */
  importsTouchstone(path: string): boolean {
    return this.#importsOf(realpathSync(path)).some(({ isOfTouchstone, kind }) => isOfTouchstone && kind !== "dynamic")
  }

  /** Whether running the file would load Touchstone. */
  reachesTouchstone(path: string): boolean {
    const files = this.#loadedBy(path, (file) => !this.#unrelated.has(file))
    if (files.some((file) => this.#valueImportsOf(file).some(({ isOfTouchstone }) => isOfTouchstone))) {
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

  /** Whether running one file would load another, which is given by its real path. */
  loads(path: string, other: string): boolean {
    return this.#loadedBy(path, () => true).indexOf(other) > 0
  }

  /** The project's file that an import names, and then those that it loads. */
  behind(file: string, specifier: string): ReadonlyArray<string> {
    const source = this.#importsOf(file).find((one) => one.specifier === specifier)?.source
    return source === undefined ? [] : this.#loadedBy(source, () => true)
  }

  /** The file and the project's files that it loads, as far as the chain of imports stays within `isIncluded`. */
  #loadedBy(path: string, isIncluded: (file: string) => boolean): ReadonlyArray<string> {
    const reached = new Set([realpathSync(path)])
    for (const file of reached) {
      for (const { source } of this.#valueImportsOf(file)) {
        if (source !== undefined && isIncluded(source)) reached.add(source)
      }
    }
    return [...reached]
  }

  #valueImportsOf(file: string): ReadonlyArray<Import> {
    return this.#importsOf(file).filter(({ kind }) => kind !== "types")
  }

  #importsOf(file: string): ReadonlyArray<Import> {
    return this.#imports.getOrInsertComputed(file, importsIn)
  }
}
