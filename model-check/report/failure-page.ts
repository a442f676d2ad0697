/**
 * Writes the HTML page that a failing test links to.
 *
 * @module
 */
import { legible } from "./string.ts"

/** `an impatient server` as the name of a file. */
const fileOf = (name: string): string =>
  name.replaceAll(/[^\p{L}\p{N}.]+/gu, "-").replaceAll(/^[-.]+|-+$/g, "").slice(0, 60)

/** Pages are kept for a day: a test that shrinks what fails writes many. */
const DAY = 24 * 60 * 60 * 1_000

/**
 * Writes the page of a failure to `node_modules/.cache/touchstone`, or to a new temporary folder if there is no
 * `node_modules`. The same failure always gets the same file name.
 *
 * @param name - the name of what failed.
 * @param said - the failure message, whose hash makes the file name unique.
 * @returns a line with the path of the page, or no line if there is no file system (in a browser) or the write fails.
 */
export const drawnIn = (name: string, said: string, page: () => string): ReadonlyArray<string> => {
  // Not imported: what a test can call can be bundled for a browser too.
  const { getBuiltinModule } = globalThis.process ?? {}
  if (getBuiltinModule === undefined) return []
  const [
    { createHash },
    { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync },
    { tmpdir },
    { dirname, join, relative },
  ] = [
    getBuiltinModule("node:crypto"),
    getBuiltinModule("node:fs"),
    getBuiltinModule("node:os"),
    getBuiltinModule("node:path"),
  ]
  const packagesFrom = (folder: string): string | undefined => {
    const packages = join(folder, "node_modules")
    if (existsSync(packages)) return packages
    return dirname(folder) === folder ? undefined : packagesFrom(dirname(folder))
  }
  try {
    const packages = packagesFrom(process.cwd())
    const folder = packages === undefined
      ? mkdtempSync(join(tmpdir(), "touchstone-"))
      : join(packages, ".cache/touchstone")
    mkdirSync(folder, { recursive: true })
    for (const name of readdirSync(folder).filter((name) => name.endsWith(".html"))) {
      const old = join(folder, name)
      if (statSync(old).mtimeMs < Date.now() - DAY) rmSync(old, { force: true })
    }
    const file = join(folder, `${fileOf(name)}-${createHash("sha256").update(said).digest("hex").slice(0, 8)}.html`)
    writeFileSync(file, page())
    return [`  diagram: ${legible(packages === undefined ? file : relative(process.cwd(), file), true)}`]
  } catch {
    // The test has failed for another reason, and that is what is to be told.
    return []
  }
}
