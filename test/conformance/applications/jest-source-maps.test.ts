/**
 * Jest applies the source maps of all files to every stack. Reports must still cite the user's own lines.
 *
 * @module
 */
import { build, transform } from "esbuild"
import { spawnSync } from "node:child_process"
import { readFileSync, symlinkSync } from "node:fs"
import { createRequire } from "node:module"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"
import { project } from "../../model-check/simulation/project.ts"

const ROOT = join(import.meta.dirname, "../../..")

const TEST = `import { writeFileSync } from "node:fs"
  import { wait } from "orm"
  import { simulate } from "./touchstone/model-check/simulation/index.js"
  test("reports", async () => {
    const reports = []
    for (const isLoaded of [false, true]) {
      const { report } = await simulate(async (world) => {
        if (isLoaded) await world.load(new URL("./touchstone/app.ts", import.meta.url))
        world.process("a", () => wait())
        return () => false
      })
      reports.push(report)
    }
    writeFileSync("reports.json", JSON.stringify(reports))
  })`

const compiled = async (source: string, sourcefile: string): Promise<string> =>
  (await transform(source, { sourcefile, sourcemap: "inline", banner: "\n\n\n" })).code

it("cites the test's line, and not the source of a package, before and after world.load has compiled a file", async () => {
  const folder = fileURLToPath(
    new URL(
      ".",
      project({
        "package.json": { type: "module", jest: { transform: {}, testMatch: ["**/a.test.js"], testTimeout: 600_000 } },
        "a.test.js": await compiled(TEST, "a.test.ts"),
        "a.test.ts": TEST,
        "touchstone/app.ts": "export enum Kind { one }",
        "node_modules/orm/package.json": { type: "module", main: "index.js" },
        // As in TypeORM, the source map points out of the package.
        "node_modules/orm/index.js": await compiled(
          "export const wait = () => new Promise((resolve) => setTimeout(resolve, 5))",
          "../../src/orm.ts",
        ),
      }),
    ),
  )
  symlinkSync(join(ROOT, "node_modules"), join(folder, "touchstone/node_modules"))
  await build({
    entryPoints: [join(ROOT, "model-check/simulation/index.ts")],
    outdir: join(folder, "touchstone/model-check/simulation"),
    bundle: true,
    format: "esm",
    platform: "node",
    packages: "external",
  })
  const jest = ["--experimental-vm-modules", createRequire(import.meta.url).resolve("jest/bin/jest"), "--no-watchman"]
  const { status, stderr } = spawnSync(process.execPath, jest, { cwd: folder, encoding: "utf8", timeout: 500_000 })
  expect({ status, stderr }).toMatchObject({ status: 0 })
  const cited = expect.stringMatching(/a: timer.* {2}a\.test\.ts:9\n/)
  expect(JSON.parse(readFileSync(join(folder, "reports.json"), "utf8"))).toEqual([cited, cited])
})
