/**
 * Runs a project's tests under Jest, which needs Touchstone as JavaScript.
 *
 * @module
 */
import { build } from "esbuild"
import { spawnSync } from "node:child_process"
import { mkdirSync, symlinkSync } from "node:fs"
import { createRequire } from "node:module"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { project } from "../../model-check/simulation/project.ts"

const ROOT = join(import.meta.dirname, "../../..")

/** The path by which a test imports the simulation. */
export const SIMULATION = "./touchstone/model-check/simulation/index.js"

/** Runs the file `a.test.js`. */
export const runJest = async (
  files: Parameters<typeof project>[0],
): Promise<{ folder: string; status: number | null; stderr: string }> => {
  const manifest = { type: "module", jest: { transform: {}, testMatch: ["**/a.test.js"], testTimeout: 600_000 } }
  const folder = fileURLToPath(new URL(".", project({ "package.json": manifest, ...files })))
  mkdirSync(join(folder, "touchstone"), { recursive: true })
  symlinkSync(join(ROOT, "node_modules"), join(folder, "touchstone/node_modules"))
  await build({
    entryPoints: [join(ROOT, "model-check/simulation/index.ts")],
    outfile: join(folder, SIMULATION),
    bundle: true,
    format: "esm",
    platform: "node",
    packages: "external",
  })
  const jest = ["--experimental-vm-modules", createRequire(import.meta.url).resolve("jest/bin/jest"), "--no-watchman"]
  const { status, stderr } = spawnSync(process.execPath, jest, { cwd: folder, encoding: "utf8", timeout: 500_000 })
  return { folder, status, stderr }
}
