/**
 * Stores the command of a search with its checkpoints, and reconstructs it for `touchstone resume`.
 *
 * @module
 */
import { Effect, Option } from "effect"
import { readFileSync, statSync } from "node:fs"
import { basename, dirname, relative, resolve } from "node:path"
import { pathToFileURL } from "node:url"
import type { AppliedRules } from "../../../src/model/shipped-rules.ts"
import { readIdentity } from "../../engine/checkpoint/checkpoint-folder.ts"
import { RUNNER } from "../../engine/cluster/cluster-search.ts"
import { digest, optionsIn, PROPERTY, type SearchIdentity } from "../../engine/transfer/identity.ts"
import type { CheckFlags } from "../check/check-flags.ts"
import { plainCheck } from "../check/plain-check.ts"
import { fileIn } from "../load/argument.ts"
import { isOurs } from "../load/known-modules.ts"
import { loadedFiles } from "../load/module-loader.ts"
import type { Selected } from "../load/selection.ts"
import { shellWord } from "../shell-word.ts"
import { UsageError } from "../usage-error.ts"
import type { ResumeFlags } from "./resume-flags.ts"

const CONFIGURATION = "the configuration"
const FOLDER = "the working directory"
const SET = "--set "
const FILE = "the file "

const digestOf = (path: string): string => digest(readFileSync(path, "utf8"))

const ownFiles = (): ReadonlyArray<string> => [...loadedFiles].filter((path) => !isOurs(pathToFileURL(path).href))

/** The inputs of a search that only the command line knows: the configuration, constants and the user's files. */
export const commandIdentity = ({ configuration, suite }: Selected, set: CheckFlags["set"]): SearchIdentity => ({
  [CONFIGURATION]: `${suite}/${configuration}`,
  ...Object.fromEntries(Object.entries(set).map(([name, value]) => [SET + name, value])),
  ...Object.fromEntries(ownFiles().map((path) => [FILE + relative("", path), digestOf(path)])),
})

/** The search identity stored in a folder. Read errors are left for the search to report. */
const storedIn = (folder: string): SearchIdentity | undefined => {
  try {
    return readIdentity(folder)
  } catch {
    return undefined
  }
}

/**
 * The command's identity as a checkpoint stores it. Paths depend on the working directory and must not affect it, so if
 * the folder already has a search, files and the configuration keep their stored names.
 */
export const identityForCheckpoint = (folder: string, given: SearchIdentity): SearchIdentity => {
  const stored = storedIn(folder)
  if (stored === undefined) return { ...(ownFiles().length > 0 && { [FOLDER]: process.cwd() }), ...given }
  const storedFiles = Object.keys(stored).filter((name) => name.startsWith(FILE))
  const storedName = (name: string, text: string): string => {
    const namesake = storedFiles.find((file) => basename(file.slice(FILE.length)) === basename(name.slice(FILE.length)))
    return storedFiles.find((file) => stored[file] === text) ?? (name in stored ? name : namesake ?? name)
  }
  const files = Object.entries(given).filter(([name]) => name.startsWith(FILE))
    .map(([name, text]) => [storedName(name, text), text] as const)
  const [before = "", now = ""] = [stored[CONFIGURATION], given[CONFIGURATION]]
  const isSame = before === now || (fileIn(now).wanted !== undefined && fileIn(before).wanted === fileIn(now).wanted)
  return {
    // A file that is no longer loaded does not matter if all others are unchanged.
    ...Object.fromEntries(Object.entries(stored).filter(([name]) => name === FOLDER || name.startsWith(FILE))),
    ...Object.fromEntries(Object.entries(given).filter(([name]) => !name.startsWith(FILE))),
    ...Object.fromEntries(files.filter(([name, text]) => stored[name] !== text)),
    [CONFIGURATION]: isSame ? before : now,
  }
}

/**
 * The properties that a shipped configuration has gained since a checkpoint was written. The search resumes without
 * them, because they may be decided only by steps that are already explored.
 */
export const propertiesAddedSince = (folder: string, { model }: Selected): ReadonlyArray<string> => {
  const stored = storedIn(folder)
  if (stored === undefined || ownFiles().length > 0) return []
  return Object.keys(model.properties).filter((name) => !(PROPERTY + name in stored))
}

/** Whether a shipped configuration was checked with earlier settings, to which its pinned counts do not apply. */
export const hasEarlierCounts = ({ release }: AppliedRules): boolean => ownFiles().length === 0 && release !== undefined

/** A folder and its ancestors. */
const upwards = (folder: string): ReadonlyArray<string> =>
  dirname(folder) === folder ? [folder] : [folder, ...upwards(dirname(folder))]

/**
 * The stored configuration, as an argument for this working directory. Its file is looked for here, where the search was
 * started, and above the checkpoint, with which a project may have moved. Only an unchanged file is loaded from elsewhere.
 */
const located = (folder: string, search: SearchIdentity, configuration: string): Effect.Effect<string, UsageError> => {
  // A user's suite is stored by name; its file is the first one that was loaded.
  const entry = Object.keys(search).find((name) => name.startsWith(FILE))?.slice(FILE.length)
  const isOfOwnSuite = entry !== undefined && fileIn(configuration).path === undefined
  const argument = isOfOwnSuite ? `${entry}/${configuration}` : configuration
  const { path, wanted } = fileIn(argument)
  if (path === undefined) return Effect.succeed(configuration)
  const started = search[FOLDER] ?? process.cwd()
  const inProject = relative(started, resolve(started, path))
  const candidates = [process.cwd(), started, ...upwards(resolve(folder))].map((base) => resolve(base, inProject))
    .filter((file) => statSync(file, { throwIfNoEntry: false })?.isFile() === true)
  const digests = new Set(Object.values(search))
  const found = candidates.find((file) => digests.has(digestOf(file))) ??
    candidates.find((file) => [resolve(path), resolve(started, path)].includes(file))
  if (found === undefined) {
    return new UsageError(
      `the checkpoint in ${folder} belongs to ${path}, which was found neither here nor in ${started}; ` +
        `resume from its project folder, or pass its path: touchstone check … --checkpoint ${shellWord(folder)}`,
    )
  }
  return Effect.succeed(found === resolve(path) ? argument : `${found}/${wanted}`)
}

/**
 * The `touchstone check` flags that resume a search. Fails with {@link UsageError} if there is no checkpoint or its model
 * file is not found.
 */
export const storedCommand = Effect.fnUntraced(function*({ folder, ...flags }: ResumeFlags) {
  const search = yield* Effect.try({
    try: () => readIdentity(folder),
    catch: (cause) => new UsageError(cause instanceof Error ? cause.message : String(cause)),
  })
  const configuration = search?.[CONFIGURATION]
  if (search === undefined || configuration === undefined) {
    return yield* new UsageError(
      `${folder} has no checkpoint written by the CLI; create one with touchstone check … --checkpoint ${
        shellWord(folder)
      }`,
    )
  }
  if (RUNNER in search) {
    return yield* new UsageError(
      `${folder} holds the checkpoint of one cluster runner; rerun touchstone cluster on each machine`,
    )
  }
  const set = Object.entries(search).filter(([name]) => name.startsWith(SET)).map((
    [name, value],
  ) => [name.slice(SET.length), value])
  const { keepGoing = false, seed = 0, symmetry } = optionsIn(search)
  const command: CheckFlags = {
    ...plainCheck([yield* located(folder, search, configuration)]),
    ...flags,
    ...{
      set: Object.fromEntries(set) as CheckFlags["set"],
      seed,
      keepGoing,
      symmetry: Option.fromUndefinedOr(symmetry),
    },
    checkpoint: Option.some(folder),
  }
  return command
})
