/**
 * Classifies command-line targets by their syntax, without loading any suite.
 *
 * @module
 */
import { existsSync } from "node:fs"

const FILE = /^(.+\.(?:[cm]?[jt]s|[jt]sx))(?:[/\\](.+))?$/

/**
 * Splits a target into a file path and an optional selector after it: a model, a suite or `suite/configuration`. Both
 * are `undefined` if the target is a suite, a folder or a glob.
 */
export const fileIn = (
  argument: string,
): { readonly path: string | undefined; readonly wanted: string | undefined } => {
  const [, path, wanted] = FILE.exec(argument) ?? []
  return { path, wanted }
}

/** Whether a target is a glob pattern, and not the literal name of an existing file. */
export const isPattern = (argument: string): boolean =>
  /[*?[\]{}]/.test(argument) && !existsSync(fileIn(argument).path ?? argument)

/** Whether a target cannot be a suite name, because it is a file name, a glob or an existing path. */
export const isPathLike = (argument: string): boolean =>
  fileIn(argument).path !== undefined || isPattern(argument) ||
  (/^(?:\.{0,2}[/\\]|\.{1,2}$)/.test(argument) && existsSync(argument))
