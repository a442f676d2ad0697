/**
 * Expands folders and glob patterns on the command line into model files.
 *
 * Finding the exports of a file means running it, which might start a server or a test. So only files that import
 * Touchstone and export a value are selected. Test files, packages and build output are skipped.
 *
 * @module
 */
import { Effect } from "effect"
import { globSync, readdirSync, readFileSync, statSync } from "node:fs"
import { basename } from "node:path"
import type { Suite } from "../../suite-definition/suite.ts"
import { UsageError } from "../usage-error.ts"
import { isPattern } from "./argument.ts"
import { declaredSuite, familyNamed } from "./suite-names.ts"

/** The error for a folder or pattern that contains nothing to check. */
export const nothingIn = (place: string): UsageError =>
  new UsageError(
    `${place}: found no file that imports Touchstone and exports a model or suite (test files are skipped)`,
  )

/** A folder with more entries than this is unlikely to be a project. */
const MAX_ENTRIES = 100_000

const SOURCE = /(?<!\.d)\.(?:[cm]?[jt]s|[jt]sx)$/
const TEST = /\.(?:test|spec)\.(?:[cm]?[jt]s|[jt]sx)$/
const SKIPPED_FOLDERS = /^(?:\..+|node_modules|dist|build|out|coverage)$/

/** Matches an import of Touchstone. Anchoring it to the start of a line excludes comments. */
const IMPORTS = /^\s*(?:import|export)\b[^;"'`]*["']touchstone(?:\/[\w/-]+)?["']|\brequire\(\s*["']touchstone\b/m

/** Matches an `export` statement, unless it is empty or exports only types. */
const EXPORTS = /(?:^|[;}]|\*\/)\s*export\b(?!\s+(?:type|interface)\b|\s*\{\s*\})/m

/** Matches a use of CommonJS's `exports`, which is also the top-level `this`. */
const COMMONJS_EXPORTS =
  /\bmodule\s*(?:\.\s*|\[["'])exports\b|\bexports\s*(?:\.\s*[^\s/*]|[[,)=])|=\s*exports\b|^this[.[]/m

/** Whether a file is a test, by its name. */
const isTest = (path: string): boolean => TEST.test(path)

const isModelFile = (path: string): boolean => {
  if (!SOURCE.test(path) || isTest(path)) return false
  const text = readFileSync(path, "utf8")
  return IMPORTS.test(text) && (EXPORTS.test(text) || COMMONJS_EXPORTS.test(text))
}

/** The files under a folder, sorted by name. Symbolic links are not followed, since they may form cycles. */
const filesBelow = (folder: string, maxEntries: number): ReadonlyArray<string> => {
  let count = 0
  const below = (folder: string): ReadonlyArray<string> => {
    const entries = readdirSync(folder, { withFileTypes: true })
    count += entries.length
    if (count > maxEntries) {
      throw new Error(`there are more than ${maxEntries.toLocaleString("en")} files and folders; name a smaller folder`)
    }
    return entries.toSorted((one, other) => one.name < other.name ? -1 : 1).flatMap((entry) => {
      const path = `${folder.replace(/[/\\]$/, "")}/${entry.name}`
      if (!entry.isDirectory()) return entry.isFile() ? [path] : []
      return SKIPPED_FOLDERS.test(entry.name) ? [] : below(path)
    })
  }
  return below(folder)
}

const isFolder = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true

/**
 * The model files in a folder or matching a pattern; `undefined` if the argument is neither.
 *
 * @throws if a file cannot be read, or the folder has more than `maxEntries` entries.
 */
export const filesIn = (argument: string, maxEntries = MAX_ENTRIES): ReadonlyArray<string> | undefined => {
  if (isFolder(argument)) return filesBelow(argument, maxEntries).filter(isModelFile)
  if (!isPattern(argument)) return undefined
  const exclude = (path: string): boolean => SKIPPED_FOLDERS.test(basename(path))
  return globSync(argument, { exclude }).filter((path) => statSync(path).isFile() && isModelFile(path)).toSorted()
}

/** The arguments of a command, with files in place of folders and patterns. */
interface Arguments {
  readonly targets: ReadonlyArray<string>
  /** The targets that came from a folder or pattern and were not named explicitly. */
  readonly unnamed: ReadonlySet<string>
}

/**
 * Replaces folders and patterns with their model files, and families with their suites. A suite's name or alias takes
 * precedence over a folder (write `./consensus` for the folder), and a folder over a family.
 * Test files are skipped if other files are given too, as after shell expansion.
 *
 * @returns the expanded arguments. Fails with {@link UsageError} if a folder or pattern has no model file.
 */
export const withFiles = Effect.fnUntraced(function*(suites: ReadonlyArray<Suite>, given: ReadonlyArray<string>) {
  const unnamed = new Set<string>()
  const named = given.every(isTest) ? given : given.filter((argument) => !isTest(argument))
  const targets: Array<string> = []
  for (const argument of named) {
    const family = familyNamed(suites, argument)
    if (family.length > 0 && !isFolder(argument)) {
      for (const { name } of family) targets.push(name)
      continue
    }
    const files = yield* Effect.try({
      try: () => declaredSuite(suites, argument) === undefined ? filesIn(argument) : undefined,
      catch: (error) => new UsageError(`${argument}: ${error instanceof Error ? error.message : String(error)}`),
    })
    if (files?.length === 0) return yield* nothingIn(argument)
    for (const file of files ?? []) if (!named.includes(file)) unnamed.add(file)
    targets.push(...files ?? [argument])
  }
  const result: Arguments = { targets, unnamed }
  return result
})
