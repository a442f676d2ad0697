/**
 * A user's project with the files that an earlier version wrote. 0.3.0 ran in the folder `/project`, and wrote a
 * checkpoint at the end of each level. Later ones ran in `/tmp/project`; the checkpoints `safe` and `live` of 0.4.0 end
 * within a level. Never regenerate or reformat the files: later versions must open them as they are.
 *
 * @module
 */
import { cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { afterAll } from "vitest"
import { root } from "../model-check/touchstone.ts"

const ENTRY_POINTS = {
  index: "src/index.ts",
  balance: "src/balance/index.ts",
  commit: "src/commit/index.ts",
  consensus: "src/consensus/index.ts",
  lock: "src/lock/index.ts",
  oracle: "model-check/oracle/index.ts",
  proof: "model-check/proof/index.ts",
  replication: "src/replication/index.ts",
  service: "src/service/index.ts",
}

/** Copies the files to a new folder, in which `touchstone` means the sources. It is removed after the tests. */
export const releasedProject = (version = "0.3.0"): string => {
  const project = realpathSync(mkdtempSync(join(tmpdir(), "touchstone-release-")))
  afterAll(() => rmSync(project, { recursive: true }))
  cpSync(join(import.meta.dirname, version), project, { recursive: true })
  const installed = join(project, "node_modules/touchstone")
  mkdirSync(installed, { recursive: true })
  const exports = { ".": "./index.js", "./*": "./*.js" }
  writeFileSync(join(installed, "package.json"), JSON.stringify({ type: "module", exports }))
  for (const [name, source] of Object.entries(ENTRY_POINTS)) {
    writeFileSync(join(installed, `${name}.js`), `export * from "${pathToFileURL(join(root, source)).href}"`)
  }
  symlinkSync(join(root, "node_modules/effect"), join(project, "node_modules/effect"), "junction")
  return project
}

/** The results of 0.3.0 for the models of `models.mjs`, without a checkpoint. */
export const RELEASED = {
  lossy: { verdict: "holds", distinct: 174, generated: 379, depth: 13 },
  timed: { verdict: "holds", distinct: 32, generated: 58, depth: 9 },
  workers: { verdict: "violated", distinct: 49, generated: 169, depth: 10 },
}
