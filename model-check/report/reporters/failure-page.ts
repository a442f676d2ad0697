/**
 * Writes the HTML page that a failing test links to.
 *
 * @module
 */
import { legible } from "../text/string.ts"

/** Converts a name such as `an impatient server` to a file name. */
const fileOf = (name: string): string =>
  name.replaceAll(/[^\p{L}\p{N}.]+/gu, "-").replaceAll(/^[-.]+|-+$/g, "").slice(0, 60)

/** Pages are deleted after a day, since shrinking a failure writes many. */
const DAY = 24 * 60 * 60 * 1_000

/**
 * Writes the page of a failure to `node_modules/.cache/touchstone`, or to a new temporary folder if there is no
 * `node_modules`. The same failure always gets the same file name.
 *
 * @param name - the name of the failing model or check.
 * @param message - the failure message, whose hash makes the file name unique.
 * @returns a line with the path of the page, or no line if there is no file system (in a browser) or the write fails.
 */
export const writeFailurePage = (name: string, message: string, page: () => string): ReadonlyArray<string> => {
  // No static imports, so that the testing API can be bundled for a browser.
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
    const file = join(folder, `${fileOf(name)}-${createHash("sha256").update(message).digest("hex").slice(0, 8)}.html`)
    writeFileSync(file, page())
    return [`  diagram: ${legible(packages === undefined ? file : relative(process.cwd(), file), true)}`]
  } catch {
    // A write error must not mask the test's own failure.
    return []
  }
}
