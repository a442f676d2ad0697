/**
 * Arguments of the command, taken apart: what each says by itself, whichever suites there are.
 *
 * @module
 */
import { existsSync } from "node:fs"

const FILE = /^(.+\.(?:[cm]?[jt]s|[jt]sx))(?:\/(.+))?$/

/**
 * The file that an argument names, and behind a slash, as reports name it, what is wanted of that: a model, a suite, or `suite/configuration`. Both are
 * undefined where it names none: then it is a suite, a folder or a pattern.
 */
export const fileIn = (
  argument: string,
): { readonly path: string | undefined; readonly wanted: string | undefined } => {
  const [, path, wanted] = FILE.exec(argument) ?? []
  return { path, wanted }
}

/** A path with `*` and the like, unless a file has that very name. */
export const isPattern = (argument: string): boolean =>
  /[*?[\]{}]/.test(argument) && !existsSync(fileIn(argument).path ?? argument)

/** Whether an argument can mean no suite: it names a file, it is a pattern, or the path of something that there is. */
export const isPlace = (argument: string): boolean =>
  fileIn(argument).path !== undefined || isPattern(argument) ||
  (/^(?:\.{0,2}[/\\]|\.{1,2}$)/.test(argument) && existsSync(argument))
