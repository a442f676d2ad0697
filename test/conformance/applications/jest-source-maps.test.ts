/**
 * Jest applies the source maps of all files to every stack. Reports must still cite the user's own lines.
 *
 * @module
 */
import { transform } from "esbuild"
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { runJest, SIMULATION } from "./jest-project.ts"

const TEST = `import { writeFileSync } from "node:fs"
  import { wait } from "orm"
  import { simulate } from "${SIMULATION}"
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
    await simulate((world) => {
      const db = world.remote("db", { find: async () => ({ id: 1 }) })
      world.process("a", () => db.find())
      return () => expect(db.find()).toBeDefined()
    }).catch(({ message }) => reports.push(message))
    writeFileSync("reports.json", JSON.stringify(reports))
  })`

const compiled = async (source: string, sourcefile: string): Promise<string> =>
  (await transform(source, { sourcefile, sourcemap: "inline", banner: "\n\n\n" })).code

it("cites the test's line, and not the source of a package, before and after world.load has compiled a file", async () => {
  const { folder, status, stderr } = await runJest({
    "a.test.js": await compiled(TEST, "a.test.ts"),
    "a.test.ts": TEST,
    "touchstone/app.ts": "export enum Kind { one }",
    "node_modules/orm/package.json": { type: "module", main: "index.js" },
    // As in TypeORM, the source map points out of the package.
    "node_modules/orm/index.js": await compiled(
      "export const wait = () => new Promise((resolve) => setTimeout(resolve, 5))",
      "../../src/orm.ts",
    ),
  })
  expect({ status, stderr }).toMatchObject({ status: 0 })
  const cited = expect.stringMatching(/a: timer.* {2}a\.test\.ts:9\n/)
  const dropped = expect.stringContaining("drops the promise of a condition at a.test.ts:17,")
  expect(JSON.parse(readFileSync(join(folder, "reports.json"), "utf8"))).toEqual([cited, cited, dropped])
})
