/**
 * Finds out what a file imports, directly or through other files of the project, without running any.
 *
 * @module
 */
import { type Export, parse, type StaticImport } from "es-module-lexer"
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

/** Stands for all names that a module exports. */
const ALL = "*"

interface Request {
  readonly specifier: string
  /** The names that the file takes for its own use, if they are known. A re-export takes none. */
  readonly names?: ReadonlyArray<string>
  readonly kind: Condition | "dynamic" | "types"
}

interface Import extends Request {
  /** The imported file, if it is one of the project's sources. */
  readonly source: string | undefined
  readonly isOfTouchstone: boolean
}

const matching = (pattern: RegExp, text: string, kind: Condition): ReadonlyArray<Request> =>
  Array.from(text.replace(STRING_OR_TEXT, "$1 ").matchAll(pattern), ([, specifier]) => ({ specifier, kind }))

/** Matches a variable, and captures the member that follows it. */
const useOf = (variable: string): RegExp =>
  new RegExp(String.raw`(?<![\w$])${RegExp.escape(variable)}(?![\w$])(?:\.([\w$]+))?`, "g")

const isOnlyExported = (variable: string, code: string): boolean =>
  useOf(variable).test(code) && !useOf(variable).test(code.replaceAll(/\bexport\s*\{[^}]*\}/g, " "))

/** The names that an import takes. Those of a namespace are its members that the file reads, or else all. */
const namesOf = ({ importEnd, importStart, start }: StaticImport, text: string): ReadonlyArray<string> => {
  const clause = text.slice(importStart, start).replace(STRING_OR_TEXT, " ")
  if (clause.startsWith("export")) return []
  const rest = text.slice(importEnd).replace(STRING_OR_TEXT, " ")
  const names = clause.matchAll(/[{,]\s*([^\s,{}*]+)(?:\s+as\s+([^\s,}]+))?/g)
    .flatMap(([, name, local = name]) => isOnlyExported(local, text.slice(importEnd)) ? [] : [name]).toArray()
  if (/^import\s+[^\s{*"']/.test(clause)) names.push("default")
  const namespace = /\*\s*as\s+(\S+)/.exec(clause)?.[1]
  if (namespace === undefined) return names
  return [...names, ...rest.matchAll(useOf(namespace)).map(([, member]) => member ?? ALL)]
}

const exportsIn = (file: string): ReadonlyArray<Export> => {
  try {
    return parse(readFileSync(file, "utf8"))[1]
  } catch {
    return []
  }
}

const moduleRequests = (text: string): ReadonlyArray<Request> => {
  try {
    return parse(text)[0].flatMap((one): ReadonlyArray<Request> => {
      if (typeof one.specifier !== "string") return []
      const { specifier } = one
      if (one.type === "dynamic") return one.glob || one.probablyTypeOnly ? [] : [{ specifier, kind: "dynamic" }]
      const isOfTypes = one.typeOnly || ONLY_TYPES.test(text.slice(one.importStart, one.importEnd))
      return [{ specifier, kind: isOfTypes ? "types" : "import", names: namesOf(one, text) }]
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
  readonly #exports = new Map<string, ReadonlyArray<Export>>()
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

  /** Whether one file imports an export of another, which is given by its real path. Passing it on does not count. */
  uses(path: string, other: string, name: string): boolean {
    const file = realpathSync(path)
    return this.#valueImportsOf(file).some(({ names = [ALL], specifier }) =>
      names.flatMap((taken) => this.behind(file, specifier, taken))
        .some((one) => one.file === other && (one.name === name || one.name === ALL))
    )
  }

  /** The exports that an imported name may mean: that of the file which is named, and those behind its re-exports. */
  behind(
    importer: string,
    specifier: string,
    name: string,
    chain: ReadonlyArray<string> = [],
  ): ReadonlyArray<{ readonly file: string; readonly name: string }> {
    const file = this.#importsOf(importer).find((one) => one.specifier === specifier)?.source
    if (file === undefined || chain.includes(file)) return []
    const passedOn = this.#exports.getOrInsertComputed(file, exportsIn).flatMap((one) => {
      if (one.type === "direct") return []
      const isMeant = one.type === "reexport" ? name === one.name || name === ALL : name !== "default"
      const original = one.type === "reexport" ? one.importName ?? ALL : name
      return isMeant ? this.behind(file, one.from, original, [...chain, file]) : []
    })
    return [{ file, name }, ...passedOn]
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
