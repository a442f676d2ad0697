/**
 * The command of a search that is kept: what is written of it beside the checkpoints, and the command by which the search goes on.
 *
 * @module
 */
import { Effect, Option } from "effect"
import { readFileSync } from "node:fs"
import { relative } from "node:path"
import { RUNNER } from "../../engine/cluster/cluster-search.ts"
import { searchedIn } from "../../engine/threads/checkpoint-folder.ts"
import { digest, optionsIn, type Searched } from "../../engine/threads/identity.ts"
import type { CheckFlags } from "../check/check-flags.ts"
import { plainCheck } from "../check/plain-check.ts"
import { loadedFiles } from "../load/module-loader.ts"
import type { Selected } from "../load/selection.ts"
import { Refused } from "../refusal.ts"
import type { ResumeFlags } from "./resume-flags.ts"

const CONFIGURATION = "the configuration"
const FOLDER = "the working directory"
const SET = "--set "

/** What a search depends on that the command line alone knows: constants, and the files of a user's own. */
export const givenOf = ({ configuration, suite }: Selected, set: CheckFlags["set"]): Searched => ({
  [CONFIGURATION]: `${suite}/${configuration}`,
  ...Object.fromEntries(Object.entries(set).map(([name, value]) => [SET + name, value])),
  ...Object.fromEntries(
    Array.from(loadedFiles, (path) => [`the file ${relative("", path)}`, digest(readFileSync(path, "utf8"))]),
  ),
})

/** The same, and where `touchstone resume` finds these files. */
export const resumable = (given: Searched): Searched => ({
  ...(loadedFiles.size > 0 && { [FOLDER]: process.cwd() }),
  ...given,
})

/** The flags by which `touchstone check` goes on with a search; fails with {@link Refused} where there is none, or it was begun elsewhere. */
export const keptCommand = Effect.fnUntraced(function*({ folder, ...flags }: ResumeFlags) {
  const search = yield* Effect.try({
    try: () => searchedIn(folder),
    catch: (cause) => new Refused(cause instanceof Error ? cause.message : String(cause)),
  })
  const configuration = search?.[CONFIGURATION]
  if (search === undefined || configuration === undefined) {
    return yield* new Refused(
      `there is no checkpoint of a command in ${folder}; touchstone check … --checkpoint ${folder} keeps a search there`,
    )
  }
  if (RUNNER in search) {
    return yield* new Refused(`${folder} has the part of one runner; give touchstone cluster again, on each machine`)
  }
  const begun = search[FOLDER] ?? process.cwd()
  if (begun !== process.cwd()) return yield* new Refused(`this search was begun in ${begun}; go on with it there`)
  const set = Object.entries(search).filter(([name]) => name.startsWith(SET)).map((
    [name, value],
  ) => [name.slice(SET.length), value])
  const { keepGoing = false, seed = 0, symmetry } = optionsIn(search)
  const command: CheckFlags = {
    ...plainCheck([configuration]),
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
