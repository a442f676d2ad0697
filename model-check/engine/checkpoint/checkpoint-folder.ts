/**
 * The checkpoint folder: `search.json` identifies the search, `lock` names the process that is using the folder, and
 * each `run-N` holds the checkpoints of one process.
 *
 * An older release rejects an entry of `search.json` that it does not know, instead of misreading it. When an older
 * checkpoint is resumed, the missing entries are added.
 *
 * @module
 */
import { isRecord } from "../../../src/model/validation/definition.ts"
import { difference, differenceInOptions, fromFormat2, type SearchIdentity } from "../transfer/identity.ts"
import { CheckpointFailed, DifferentSearch } from "./checkpoint-failed.ts"
import {
  damaged,
  hadCheckpoint,
  latestCheckpoint,
  node,
  type Part,
  type PartHeader,
  PRIVATE_FILE,
  PRIVATE_FOLDER,
  removeOtherRuns,
  replaceFile,
  type RunFolder,
  runsIn,
  syncFolder,
  withFileErrors,
} from "./checkpoint.ts"
import { isOutdated, LATEST_RELEASE, RELEASE, RULES, SEARCHED_AGAIN } from "./stored-rules.ts"

/**
 * The oldest format that can be read. It is migrated to {@link FORMAT}. Format 1 is rejected, because in that format a
 * thread's part may lack frontier states.
 */
const OLDEST_FORMAT = 2

/**
 * The format that a search without liveness properties writes. Unlike format 2, it can hold a half-expanded level, and
 * it identifies the search without Touchstone's own source text.
 */
const FORMAT = 3

/**
 * Format 4 adds the labels of a search with liveness properties, at least 4 bytes per state, and stores its safety phase
 * in a subfolder. Other searches still write format 3.
 */
export const LIVENESS_FORMAT = 4

const SAFETY = "safety"

/** If the search has to start over, an earlier release's checkpoints are moved to this subfolder. */
export const SET_ASIDE = `before-${LATEST_RELEASE}`

/** The subfolder in which a search with liveness properties keeps the checkpoints of its safety phase. */
export const safetyFolderIn = (folder: string): string => node().join(folder, SAFETY)

const UNFINISHED = "search.json.unfinished"

/** The entries that an unused folder may contain. A fresh volume has `lost+found`. */
const HARMLESS: ReadonlySet<string> = new Set([UNFINISHED, "lost+found"])

/**
 * A locked checkpoint folder. This process writes to `runFolder`, and resumes from `parts` if there is a checkpoint.
 */
export interface OpenFolder {
  readonly runFolder: RunFolder
  readonly parts: ReadonlyArray<Part> | undefined
  /** Upgrades `search.json` to the current format: see {@link takeFolder} for when to call it. */
  readonly upgrade: () => void
}

/** The search identity stored in a folder; `undefined` if it has no `search.json`. */
export const readIdentity = (folder: string): SearchIdentity | undefined => descriptionIn(folder)?.search

const descriptionIn = (folder: string): { readonly format: number; readonly search: SearchIdentity } | undefined =>
  withFileErrors({ folder }, () => {
    const { fs, join } = node()
    const path = join(folder, "search.json")
    if (!fs.existsSync(path)) return undefined
    const { format, search } = parsed(fs.readFileSync(path, "utf8"))
    const isKnown = format === OLDEST_FORMAT || format === FORMAT || format === LIVENESS_FORMAT
    const isIdentity = isRecord(search) && Object.values(search).every((text) => typeof text === "string")
    if (isKnown && isIdentity) return { format, search: search as SearchIdentity }
    const reason = format === undefined || isKnown
      ? "has an unrecognised search.json"
      : `has format ${String(format)}, but this version reads ${OLDEST_FORMAT} to ${LIVENESS_FORMAT}`
    throw new CheckpointFailed(folder, `${reason}; use a different folder`)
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

/**
 * Locks the folder against other processes, which would delete this process's checkpoints. An existing lock is taken
 * over if its owner has exited. It is also taken over if its owner is on another host, where it cannot be checked.
 */
const lock = (folder: string): void => {
  const { fs, hostname, join } = node()
  const [path, own] = [join(folder, "lock"), { host: hostname(), pid: globalThis.process.pid }]
  const { host, pid } = fs.existsSync(path) ? parsed(fs.readFileSync(path, "utf8")) : {}
  if (host === own.host && typeof pid === "number" && pid > 0 && pid !== own.pid && isRunning(pid)) {
    throw new CheckpointFailed(
      folder,
      `is in use by process ${pid}; stop it first, or delete ${path} if that process is not a search`,
    )
  }
  fs.writeFileSync(path, JSON.stringify(own), { mode: PRIVATE_FILE })
}

/** Unlocks the folder. */
export const release = (folder: string): void => {
  const { fs, join } = node()
  try {
    fs.rmSync(join(folder, "lock"))
  } catch {
    // Failing to delete the lock is harmless: another process can take it over once this process has exited.
  }
}

const writeDescription = (folder: string, search: SearchIdentity, format: number): void =>
  withFileErrors({ folder }, () => {
    const { join } = node()
    const bytes = new TextEncoder().encode(`${JSON.stringify({ format, search }, undefined, 2)}\n`)
    replaceFile(join(folder, "search.json"), join(folder, UNFINISHED), (file) => file.write(bytes))
  })

/**
 * Moves the files of a search into the subfolder {@link SET_ASIDE}. `search.json` is copied instead of moved, so that
 * after a crash the next run still finds the old search, and completes the move.
 */
const setAside = (folder: string): void => {
  const { fs, join } = node()
  const target = join(folder, SET_ASIDE)
  fs.mkdirSync(target, { mode: PRIVATE_FOLDER, recursive: true })
  const description = fs.readFileSync(join(folder, "search.json"))
  replaceFile(join(target, "search.json"), join(target, UNFINISHED), (file) => file.write(description))
  for (const name of [...runsIn(folder), SAFETY]) {
    if (fs.existsSync(join(folder, name))) fs.renameSync(join(folder, name), join(target, name))
  }
  syncFolder(target)
  syncFolder(folder)
}

/** Whether any files of an earlier release's search have been moved to the subfolder {@link SET_ASIDE}. */
export const isSetAside = (folder: string): boolean => node().fs.existsSync(node().join(folder, SET_ASIDE))

/**
 * Locks a folder for a search, and creates it and its parents if necessary.
 *
 * @returns a function that upgrades `search.json` to the current format. Call it before writing a checkpoint, but only
 * after the existing one has passed its audit. A failed audit then leaves the folder usable by the earlier release.
 * @throws CheckpointFailed if the folder is unwritable, is in use, or belongs to another search; the error then names
 * the difference.
 */
export const takeFolder = (folder: string, search: SearchIdentity, format = FORMAT): () => void => {
  const stored = descriptionIn(folder)
  const migrated = stored?.format === OLDEST_FORMAT ? fromFormat2(stored.search, search) : stored?.search
  const gainsRules = migrated !== undefined && isOutdated(migrated) && RELEASE in search
  const startsAgain = gainsRules && search[RULES] === SEARCHED_AGAIN
  let isOld = stored?.format === OLDEST_FORMAT || gainsRules
  const before = gainsRules ? { ...migrated, [RULES]: search[RULES], [RELEASE]: search[RELEASE] } : migrated
  const different = before && (startsAgain ? differenceInOptions : difference)(before, search)
  if (different !== undefined) {
    throw new DifferentSearch(
      folder,
      `belongs to a different search: ${different}; use a different folder, or delete this one to start over`,
    )
  }
  withFileErrors({ folder }, () => {
    const { dirname, fs } = node()
    if (!fs.existsSync(folder)) {
      fs.mkdirSync(dirname(folder), { recursive: true })
      fs.mkdirSync(folder, { mode: PRIVATE_FOLDER, recursive: true })
      syncFolder(dirname(folder))
    }
    if (stored === undefined) {
      if (!fs.readdirSync(folder).every((name) => HARMLESS.has(name))) {
        throw new CheckpointFailed(
          folder,
          "needs its own folder, but this one contains other files; use a different folder",
        )
      }
      writeDescription(folder, search, format)
    }
    lock(folder)
    if (startsAgain) {
      setAside(folder)
      writeDescription(folder, search, format)
    }
  })
  return () => {
    if (isOld) writeDescription(folder, search, format)
    isOld = false
  }
}

/**
 * Whether a complete checkpoint was ever written to a folder. If so, and none can be read now, the folder is damaged.
 * The search must then not start over, because that would delete the damaged files before anyone could inspect them.
 */
export const hadAnyCheckpoint = (folder: string): boolean =>
  withFileErrors({ folder }, () => runsIn(folder).some((run) => hadCheckpoint({ folder, run })))

/**
 * Creates the `run-N` folder of this process, and deletes all earlier runs except the one that contains `from`.
 *
 * @param from - the checkpoint from which this process resumes, if any.
 */
export const createRunFolder = (folder: string, from: Part | undefined): RunFolder =>
  withFileErrors({ folder }, () => {
    const { fs, join } = node()
    const runFolder = { folder, run: `run-${1 + Number(runsIn(folder)[0]?.slice(4) ?? 0)}` }
    removeOtherRuns(folder, from?.runFolder.run)
    fs.mkdirSync(join(folder, runFolder.run), PRIVATE_FOLDER)
    syncFolder(folder)
    return runFolder
  })

const latestIn = (folder: string): ReadonlyArray<Part> | undefined =>
  withFileErrors(
    { folder },
    () => runsIn(folder).values().map((run) => latestCheckpoint({ folder, run })).find(Boolean),
  )

/** The headers of the latest checkpoint in a folder, one per thread; none if it has no checkpoint. */
export const latestHeaders = (folder: string): ReadonlyArray<PartHeader> => {
  const parts = descriptionIn(folder) === undefined ? [] : latestIn(folder) ?? []
  for (const part of parts) part.close()
  return parts.map(({ header }) => header)
}

/** Locks a folder and opens its latest checkpoint; see {@link takeFolder}. */
export const openFolder = (folder: string, search: SearchIdentity, format = FORMAT): OpenFolder => {
  const upgrade = takeFolder(folder, search, format)
  const parts = latestIn(folder)
  if (parts === undefined && hadAnyCheckpoint(folder)) {
    release(folder)
    throw damaged(folder)
  }
  return { runFolder: createRunFolder(folder, parts?.[0]), parts, upgrade }
}
