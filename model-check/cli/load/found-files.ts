/**
 * Expands folders and glob patterns on the command line into model files.
 *
 * Finding the exports of a file means running it, which might start a server or a test. So only files that export a
 * value, and whose imports lead to Touchstone, are selected. Much of an application reaches Touchstone through some other
 * file, so such a file must also have no means of I/O. A skipped file may hold a model all the same, so each gets a note,
 * unless it is a package's or in a hidden folder.
 *
 * @module
 */
import { Effect } from "effect"
import { globSync, readdirSync, readFileSync, statSync } from "node:fs"
import { basename, resolve } from "node:path"
import type { Suite } from "../../suite-definition/suite.ts"
import { UsageError } from "../usage-error.ts"
import { isPattern } from "./argument.ts"
import type { ImportGraph } from "./import-graph.ts"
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
const FOREIGN_FOLDERS = /^(?:\..+|node_modules)$/
const OUTPUT_FOLDERS = /^(?:dist|build|out|coverage)$/

/** Matches an `export` statement, unless it is empty or exports only types. */
const EXPORTS = /(?:^|[;}]|\*\/)\s*export\b(?!\s+(?:type|interface)\b|\s*\{\s*\})/m

/** Matches a use of CommonJS's `exports`, which is also the top-level `this`. */
const COMMONJS_EXPORTS =
  /\bmodule\s*(?:\.\s*|\[["'])exports\b|\bexports\s*(?:\.\s*[^\s/*]|[[,)=])|=\s*exports\b|^this[.[]/m

/** Whether a file is a test, by its name. */
const isTest = (path: string): boolean => TEST.test(path)

const isFolder = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true

/** The reasons to skip a file or folder. Each continues "skipped …". */
const SKIPPED = {
  unrelated: "files whose imports do not lead to Touchstone",
  script: "files that export no value",
  application: "files that may start an application (name one to check it)",
  test: "tests",
  folder: "build output and linked folders",
}

type Reason = keyof typeof SKIPPED

const reasonToSkip = (path: string, imports: ImportGraph): Reason | undefined => {
  if (isFolder(path)) return "folder"
  if (isTest(path)) return "test"
  const isDirect = imports.importsTouchstone(path)
  if (!isDirect && !imports.reachesTouchstone(path)) return "unrelated"
  const text = readFileSync(path, "utf8")
  if (!EXPORTS.test(text) && !COMMONJS_EXPORTS.test(text)) return "script"
  return !isDirect && imports.mayBeApplication(path) ? "application" : undefined
}

const isSourceFile = (path: string): boolean =>
  SOURCE.test(path) && statSync(path, { throwIfNoEntry: false })?.isFile() === true

/**
 * The source files under a folder, sorted by name, and the folders that it does not enter: build output, and symbolic
 * links, which may form cycles.
 */
const pathsBelow = (folder: string, maxEntries: number): ReadonlyArray<string> => {
  let count = 0
  const below = (folder: string): ReadonlyArray<string> => {
    const entries = readdirSync(folder, { withFileTypes: true })
    count += entries.length
    if (count > maxEntries) {
      throw new Error(`there are more than ${maxEntries.toLocaleString("en")} files and folders; name a smaller folder`)
    }
    return entries.toSorted((one, other) => one.name < other.name ? -1 : 1).flatMap((entry) => {
      const path = `${folder.replace(/[/\\]$/, "")}/${entry.name}`
      const isLinkedFolder = entry.isSymbolicLink() && isFolder(path)
      if (!entry.isDirectory() && !isLinkedFolder) return isSourceFile(path) ? [path] : []
      if (FOREIGN_FOLDERS.test(entry.name)) return []
      return isLinkedFolder || OUTPUT_FOLDERS.test(entry.name) ? [path] : below(path)
    })
  }
  return below(folder)
}

/** The source files of a project. There are none if it is too large or cannot be read. */
export const sourcesBelow = (folder: string): ReadonlyArray<string> => {
  try {
    return pathsBelow(folder, MAX_ENTRIES).filter(isSourceFile)
  } catch {
    return []
  }
}

const pathsMatching = (pattern: string): ReadonlyArray<string> => {
  const exclude = (path: string): boolean => [FOREIGN_FOLDERS, OUTPUT_FOLDERS].some((name) => name.test(basename(path)))
  return globSync(pattern, { exclude }).filter(isSourceFile).toSorted()
}

interface Skipped {
  readonly path: string
  readonly reason: Reason
}

/**
 * The model files in a folder or matching a pattern, and the rest; `undefined` if the argument is neither. The files that
 * import Touchstone themselves come first, so that a model has the name of its file, and not of an index.
 *
 * @throws if a file cannot be read, or the folder has more than `maxEntries` entries.
 */
export const filesIn = async (
  argument: string,
  maxEntries = MAX_ENTRIES,
): Promise<{ readonly files: ReadonlyArray<string>; readonly skipped: ReadonlyArray<Skipped> } | undefined> => {
  if (!isFolder(argument) && !isPattern(argument)) return undefined
  // The lexer and the resolver would slow the start of every other command.
  const imports = new (await import("./import-graph.ts")).ImportGraph()
  const [direct, indirect, skipped]: [Array<string>, Array<string>, Array<Skipped>] = [[], [], []]
  for (const path of isFolder(argument) ? pathsBelow(argument, maxEntries) : pathsMatching(argument)) {
    const reason = reasonToSkip(path, imports)
    if (reason !== undefined) skipped.push({ path, reason })
    else (imports.importsTouchstone(path) ? direct : indirect).push(path)
  }
  return { files: [...direct, ...indirect], skipped }
}

const listOf = (skipped: ReadonlyArray<Skipped>): string => [...new Set(skipped.map(({ path }) => path))].join(", ")

const notesOn = (skipped: ReadonlyArray<Skipped>): ReadonlyArray<string> =>
  Array.from(
    Map.groupBy(skipped, ({ reason }) => reason),
    ([reason, group]) => `skipped ${SKIPPED[reason]}: ${listOf(group)}`,
  )

/** The arguments of a command, with files in place of folders and patterns. */
interface Arguments {
  readonly targets: ReadonlyArray<string>
  /** The targets that came from a folder or pattern and were not named explicitly. */
  readonly unnamed: ReadonlySet<string>
  /** The files that reach Touchstone, but are skipped because running them might start a program. */
  readonly programs: ReadonlyArray<string>
  /** Names the files that were skipped, one sentence for each reason. */
  readonly notes: ReadonlyArray<string>
}

/**
 * Replaces folders and patterns with their model files, and families with their suites. A suite's full or common name
 * takes precedence over a folder (write `./raft` for the folder), and a folder over a short name or a family.
 * Test files are skipped if other files are given too, as after shell expansion.
 *
 * @returns the expanded arguments. Fails with {@link UsageError} if a folder or pattern has no model file, or, under
 *   `strict`, a file of which only the user knows whether it is a model or an application.
 */
export const withFiles = Effect.fnUntraced(function*(
  suites: ReadonlyArray<Suite>,
  given: ReadonlyArray<string>,
  { strict }: { readonly strict: boolean } = { strict: false },
) {
  const unnamed = new Set<string>()
  const named = given.every(isTest) ? given : given.filter((argument) => !isTest(argument))
  const targets: Array<string> = []
  const skipped = given.filter((path) => !named.includes(path)).map((path): Skipped => ({ path, reason: "test" }))
  for (const argument of named) {
    const family = familyNamed(suites, argument)
    if (family.length > 0 && !isFolder(argument)) {
      for (const { name } of family) targets.push(name)
      continue
    }
    const found = yield* Effect.tryPromise({
      try: async () => declaredSuite(suites, argument) === undefined ? filesIn(argument) : undefined,
      catch: (error) => new UsageError(`${argument}: ${error instanceof Error ? error.message : String(error)}`),
    })
    if (found?.files.length === 0) return yield* nothingIn(argument)
    for (const file of found?.files ?? []) if (!named.includes(file)) unnamed.add(file)
    targets.push(...found?.files ?? [argument])
    skipped.push(...found?.skipped ?? [])
  }
  const absolute = new Set(targets.map((target) => resolve(target)))
  const unchecked = skipped.filter(({ path }) => !absolute.has(resolve(path)))
  const doubtful = unchecked.filter(({ reason }) => reason === "application")
  if (strict && doubtful.length > 0) {
    return yield* new UsageError(
      `--strict does not skip ${listOf(doubtful)}, which may export a model, or else start an application; ` +
        "name each model's file too, and pass a narrower folder or pattern to leave an application out",
    )
  }
  const programs = unchecked.filter(({ reason }) => reason === "script" || reason === "application")
  const result: Arguments = { targets, unnamed, programs: programs.map(({ path }) => path), notes: notesOn(unchecked) }
  return result
})
