/**
 * The folder of what takes hours to measure. Git ignores it: it may be copied from where it was measured, and the site shows what is in it.
 *
 * @module
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { ROOT } from "./root.ts"

const FOLDER = `${ROOT}measured/`

/** What a file of the folder says, if it is there. */
export const readMeasured = (name: string): string | undefined =>
  existsSync(FOLDER + name) ? readFileSync(FOLDER + name, "utf8") : undefined

/** Writes a file into the folder. */
export const writeMeasured = (name: string, text: string): void => {
  mkdirSync(FOLDER, { recursive: true })
  writeFileSync(FOLDER + name, text)
}
