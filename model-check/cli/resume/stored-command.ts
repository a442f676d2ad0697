/**
 * Reconstructs the command of a search from its checkpoint, for `touchstone resume`.
 *
 * @module
 */
import { Effect, Option } from "effect"
import { statSync } from "node:fs"
import { dirname, relative, resolve } from "node:path"
import { readIdentity } from "../../engine/checkpoint/checkpoint-folder.ts"
import { RUNNER } from "../../engine/cluster/cluster-search.ts"
import { optionsIn, type SearchIdentity } from "../../engine/transfer/identity.ts"
import { shellWord } from "../../report/text/shell-word.ts"
import type { CheckFlags } from "../check/check-flags.ts"
import { CONFIGURATION, digestOf, FILE, FOLDER, REDUCE, REDUCE_ALL, SET } from "../check/command-identity.ts"
import { plainCheck } from "../check/plain-check.ts"
import { fileIn } from "../load/argument.ts"
import { UsageError } from "../usage-error.ts"
import type { ResumeFlags } from "./resume-flags.ts"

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
  const { auditAll = false, keepGoing = false, seed = 0, symmetry } = optionsIn(search)
  const command: CheckFlags = {
    ...plainCheck([yield* located(folder, search, configuration)]),
    ...flags,
    set: Object.fromEntries(set) as CheckFlags["set"],
    seed,
    keepGoing,
    auditAll,
    reduce: REDUCE in search,
    reduceAll: REDUCE_ALL in search,
    symmetry: Option.fromUndefinedOr(symmetry),
    checkpoint: Option.some(folder),
  }
  return command
})
