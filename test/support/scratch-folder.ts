/**
 * Temporary folders for one test.
 *
 * @module
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { onTestFinished } from "vitest"

/** Creates a folder with these files, and deletes it after the current test. Its name has a space. */
export const scratchFolder = (files: { readonly [path: string]: string }): string => {
  const folder = mkdtempSync(join(tmpdir(), "touchstone scratch-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), text)
  }
  return folder
}
