/**
 * The checkpoint folder: `search.json` identifies the search, `lock` names the process that is using the folder, and
 * each `run-N` holds the checkpoints of one process.
 *
 * @module
 */
import { CheckpointFailed, lastOf, node, type Part, type Place, removeOthers, runsIn, working } from "./checkpoint.ts"
import { difference, type Searched } from "./identity.ts"

/** It changes whenever older files can no longer be read, or trusted: in format 1, the part of a thread may lack states that were waiting. */
const FORMAT = 2

/** A locked folder: where this process writes, and the checkpoint from which it resumes, if there is one. */
export interface OpenFolder {
  readonly place: Place
  readonly parts: ReadonlyArray<Part> | undefined
}

/** What is searched in a folder; nothing where that has no checkpoint. */
export const searchedIn = (folder: string): Searched | undefined =>
  working({ folder }, () => {
    const { fs, join } = node()
    const path = join(folder, "search.json")
    if (!fs.existsSync(path)) return undefined
    const { format, search } = parsed(fs.readFileSync(path, "utf8"))
    if (format === FORMAT && typeof search === "object") return search as Searched
    const reason = format === undefined
      ? "has another search.json"
      : `is of format ${String(format)}, and this version reads ${FORMAT}`
    throw new CheckpointFailed(folder, `${reason}; name another folder`)
  })

const parsed = (text: string): { readonly [name: string]: unknown } => {
  try {
    return Object(JSON.parse(text)) as { readonly [name: string]: unknown }
  } catch {
    return {}
  }
}

const isRunning = (pid: number): boolean => {
  try {
    return globalThis.process.kill(pid, 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM"
  }
}

/** Keeps other processes out, which would remove the checkpoints of this one. The lock of one that has ended, or of which nothing can be known here, is taken over. */
const lock = (folder: string): void => {
  const { fs, hostname, join } = node()
  const [path, own] = [join(folder, "lock"), { host: hostname(), pid: globalThis.process.pid }]
  const { host, pid } = fs.existsSync(path) ? parsed(fs.readFileSync(path, "utf8")) : {}
  if (host === own.host && typeof pid === "number" && pid > 0 && pid !== own.pid && isRunning(pid)) {
    throw new CheckpointFailed(
      folder,
      `is in use by process ${pid}; end that first, or delete ${path} if it is no search`,
    )
  }
  fs.writeFileSync(path, JSON.stringify(own))
}

/** Lets other processes in. */
export const release = (folder: string): void => {
  const { fs, join } = node()
  try {
    fs.rmSync(join(folder, "lock"))
  } catch {
    // A lock that stays is taken over once this process has ended.
  }
}

/**
 * Takes a folder for a search, and makes it if it is not there.
 *
 * @throws CheckpointFailed where it cannot be written, is in use, or is of another search: that names what is different.
 */
export const takeFolder = (folder: string, search: Searched): void => {
  const then = searchedIn(folder)
  const different = then && difference(then, search)
  if (different !== undefined) {
    throw new CheckpointFailed(
      folder,
      `is of another search: ${different}; name another folder, or delete this one to begin anew`,
    )
  }
  working({ folder }, () => {
    const { fs, join } = node()
    if (!fs.existsSync(folder)) fs.mkdirSync(folder)
    if (then === undefined) {
      const unfinished = "search.json.unfinished"
      if (fs.readdirSync(folder).some((name) => name !== unfinished)) {
        throw new CheckpointFailed(folder, "needs a folder of its own, and there are other files; name another one")
      }
      fs.writeFileSync(join(folder, unfinished), `${JSON.stringify({ format: FORMAT, search }, undefined, 2)}\n`)
      fs.renameSync(join(folder, unfinished), join(folder, "search.json"))
    }
    lock(folder)
  })
}

/**
 * Makes the place where this process writes.
 *
 * @param from - the checkpoint from which it goes on: those of other processes are removed.
 */
export const placeIn = (folder: string, from: Part | undefined): Place =>
  working({ folder }, () => {
    const { fs, join } = node()
    const place = { folder, run: `run-${1 + Number(runsIn(folder)[0]?.slice(4) ?? 0)}` }
    removeOthers(folder, from?.place.run)
    fs.mkdirSync(join(folder, place.run))
    return place
  })

/** Takes a folder, to go on from its last checkpoint: see {@link takeFolder}. */
export const openFolder = (folder: string, search: Searched): OpenFolder => {
  takeFolder(folder, search)
  const parts = working({ folder }, () => runsIn(folder).values().map((run) => lastOf({ folder, run })).find(Boolean))
  return { place: placeIn(folder, parts?.[0]), parts }
}
