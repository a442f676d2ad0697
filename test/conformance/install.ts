/**
 * Installs the third-party packages of the conformance tests, unless they are up to date. They have folders of their
 * own, so that `npm ci` does not install them.
 *
 * @module
 */
import { spawnSync } from "node:child_process"
import { readFileSync } from "node:fs"
import { join } from "node:path"

/** The dependencies in a lock file. Optional ones depend on the platform. */
const packagesIn = (file: string): string => {
  try {
    const { "": _, ...packages } = JSON.parse(readFileSync(file, "utf8")).packages
    return JSON.stringify(Object.entries(packages).filter(([, entry]) => !Object(entry).optional))
  } catch {
    return ""
  }
}

for (const name of ["packages", "applications"]) {
  const cwd = join(import.meta.dirname, name)
  if (packagesIn(join(cwd, "node_modules/.package-lock.json")) === packagesIn(join(cwd, "package-lock.json"))) continue
  console.log(`Installing the packages that test/conformance/${name}/package.json lists.`)
  const { status } = spawnSync("npm", ["ci", "--ignore-scripts", "--loglevel=error"], { cwd, stdio: "inherit" })
  if (status !== 0) process.exitCode = 1
}
