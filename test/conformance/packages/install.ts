/**
 * Installs the packages that `docs/case-studies.md` is about, unless they are there. They are in a folder of their own, so that nobody gets them who installs
 * touchstone.
 *
 * @module
 */
import { spawnSync } from "node:child_process"
import { readFileSync } from "node:fs"
import { join } from "node:path"

const folder = import.meta.dirname

/** What npm has installed, or was told to; without the package itself, which only the latter names. */
const packagesIn = (file: string): string => {
  try {
    const { "": _, ...packages } = JSON.parse(readFileSync(join(folder, file), "utf8")).packages
    return JSON.stringify(packages)
  } catch {
    return ""
  }
}

if (packagesIn("node_modules/.package-lock.json") !== packagesIn("package-lock.json")) {
  const { status } = spawnSync("npm", ["ci", "--ignore-scripts", "--loglevel=error"], { cwd: folder, stdio: "inherit" })
  process.exitCode = status ?? 1
}
