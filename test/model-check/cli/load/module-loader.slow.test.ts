import { execFileSync } from "node:child_process"
import { expect, it } from "vitest"
import { scratchFolder } from "../../../support/scratch-folder.ts"

const LOADER = new URL("../../../../model-check/cli/load/module-loader.ts", import.meta.url)

it("resolves folders and subpath imports as TypeScript does", () => {
  const expected = {
    ".": "lib/inner/index.ts",
    "./": "lib/inner/index.ts",
    "..": "lib/index.ts",
    "../inner": "lib/inner.ts",
    "#lib/inner.js": "lib/inner.ts",
    "#main": "lib/index.ts",
    "#lib/absent.js": "ERR_MODULE_NOT_FOUND",
    "#undeclared": "ERR_PACKAGE_IMPORT_NOT_DEFINED",
  }
  const modules = ["lib.ts", "lib/index.ts", "lib/inner.ts", "lib/inner/index.ts"]
  const cwd = scratchFolder({
    ...Object.fromEntries(modules.map((path) => [path, `export const path = "${path}"`])),
    "package.json": JSON.stringify({ imports: { "#lib/*": "./lib/*", "#main": { import: "./lib/index.js" } } }),
    "lib/inner/importer.ts": "export const find = (name) => import(name).then(({ path }) => path, ({ code }) => code)",
    "main.mjs": `
      import { loadModule } from "${LOADER.href}"
      const { find } = await loadModule(new URL("lib/inner/importer.ts", import.meta.url))
      for (const name of process.argv.slice(2)) console.log(await find(name))`,
  })
  const printed = execFileSync(process.execPath, ["main.mjs", ...Object.keys(expected)], { cwd, encoding: "utf8" })
  expect(printed.trim().split("\n")).toEqual(Object.values(expected))
})
