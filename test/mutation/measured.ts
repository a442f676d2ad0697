/**
 * The folder of measurements that take hours. Git ignores it; it can be copied from the measuring machine, and the site
 * shows its contents.
 *
 * @module
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { ROOT } from "./root.ts"

const FOLDER = `${ROOT}measured/`

/** The contents of a file in the folder, if it exists. */
export const readMeasured = (name: string): string | undefined =>
  existsSync(FOLDER + name) ? readFileSync(FOLDER + name, "utf8") : undefined

/** Writes a file into the folder. */
export const writeMeasured = (name: string, text: string): void => {
  mkdirSync(FOLDER, { recursive: true })
  writeFileSync(FOLDER + name, text)
}
