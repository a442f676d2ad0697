/**
 * Recognises the files to which loggers write. A log has no effect on the code under test, unless that reads it.
 *
 * @module
 */
import { constants, fstatSync } from "node:fs"
import { type Actor, outside } from "../base/actor.ts"
import { programOf } from "../remote/program.ts"

/** Such as `error.log`, `app.log.1` or `logs/today.txt`. A logger creates that folder too. */
const LOG_PATH = /\.log(?:[.-][^\\/]*)?$|(?:^|[\\/])logs?(?:[\\/][^\\/]*)?$/

/** The logs that were opened, by descriptor. A package may keep its logger for all executions. */
const descriptors = new Map<number, { readonly path: string; readonly identity: string | undefined }>()

/** Identifies the file behind a descriptor, if that is open. */
const identityOf = (descriptor: number): string | undefined => {
  try {
    const { dev, ino } = outside(() => fstatSync(descriptor, { bigint: true }))
    return `${dev} ${ino}`
  } catch {
    return undefined
  }
}

/** Code outside the simulation may have closed the log, and opened another file under its number. */
const isOpenLog = (descriptor: number): boolean =>
  descriptors.has(descriptor) && descriptors.get(descriptor)!.identity === identityOf(descriptor)

/** The logs that each execution has written in its steps. */
const written = new WeakMap<object, Set<string>>()

/** Whether a path or descriptor is that of a log. */
export const isLogFile = (file: unknown): boolean =>
  typeof file === "number" ? isOpenLog(file) : typeof file === "string" && LOG_PATH.test(file)

/** Whether a file is opened as a log. At the start of a program, it suffices that it is appended to, or so named. */
export const opensLog = (actor: Actor, path: unknown, flags: number): boolean => {
  if ((flags & constants.O_WRONLY) === 0) return false
  const appends = (flags & constants.O_APPEND) !== 0
  const isAtStart = programOf(actor) !== undefined && !actor.environment.isScheduling
  return isAtStart ? appends || isLogFile(path) : appends && isLogFile(path)
}

/** Notes what a new descriptor refers to. The number may have been that of a log before. */
export const noteDescriptor = (descriptor: number, log: string | undefined): void => {
  if (log === undefined) descriptors.delete(descriptor)
  else descriptors.set(descriptor, { path: log, identity: identityOf(descriptor) })
}

/** Notes a write to a log. */
export const noteLogging = ({ environment }: Actor, file: string | number): void => {
  const path = typeof file === "number" ? descriptors.get(file)?.path : file
  if (path === undefined || !environment.isScheduling) return
  written.set(environment, (written.get(environment) ?? new Set<string>()).add(path))
}

/** Whether a step would read what a step has logged. Then the file is shared state, such as a write-ahead log. */
export const readsLog = ({ environment }: Actor, path: unknown): boolean =>
  environment.isScheduling && written.get(environment)?.has(path as string) === true
