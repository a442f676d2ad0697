import { execFileSync } from "node:child_process"
import { existsSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs"
import { delimiter, join } from "node:path"
import { expect, it } from "vitest"
import { root } from "../model-check/touchstone.ts"
import { scratchFolder } from "../support/scratch-folder.ts"

/** A small project with our build script, and a function that runs the script and says whether it compiled. */
const project = () => {
  const cwd = scratchFolder({
    "build.ts": readFileSync(join(root, "build.ts"), "utf8"),
    "package.json": JSON.stringify({
      type: "module",
      bin: { touchstone: "dist/model-check/main.js" },
      exports: { ".": { types: "./dist/model-check/main.d.ts" } },
    }),
    "tsconfig.build.json": JSON.stringify({
      compilerOptions: { declaration: true, declarationMap: true, lib: ["es5"], outDir: "dist", rootDir: "." },
      include: ["src", "spec", "model-check"],
    }),
    "model-check/main.ts": "export const status = 0",
    "node_modules/@typescript/native/package.json": "{}",
    "spec/lock.ts": "export {}",
    "src/lock.ts": "export {}",
  })
  const env = { ...process.env, PATH: [join(root, "node_modules/.bin"), process.env["PATH"]].join(delimiter) }
  const main = join(cwd, "dist/model-check/main.js")
  const compiles = (command = "run", ...flags: Array<string>): boolean => {
    if (existsSync(main)) utimesSync(main, 0, 0)
    execFileSync(process.execPath, ["build.ts", ...flags], { cwd, env: { ...env, npm_command: command } })
    return statSync(main).mtimeMs > 0
  }
  return { compiles, cwd }
}

it("builds again only if an input or an output has changed", () => {
  const { compiles, cwd } = project()
  expect([compiles(), compiles()]).toEqual([true, false])
  expect(existsSync(join(cwd, "dist/spec/lock.js")), "a module without code is omitted").toBe(false)
  writeFileSync(join(cwd, "src/lock.ts"), "export const holders = 1")
  expect(compiles()).toBe(true)
  writeFileSync(join(cwd, "node_modules/@typescript/native/package.json"), JSON.stringify({ version: "8.0.0" }))
  expect(compiles()).toBe(true)
  for (const output of ["dist/src/lock.js", "spec/.npmignore"]) {
    rmSync(join(cwd, output))
    expect(compiles()).toBe(true)
  }
})

it.each(["ci", "run --without-types"])("emits no declarations for %s, until a build needs them", (command) => {
  const { compiles, cwd } = project()
  const words = command.split(" ")
  const hasTypes = (): boolean => existsSync(join(cwd, "dist/model-check/main.d.ts"))
  expect([compiles(...words), compiles(...words), hasTypes()]).toEqual([true, false, false])
  expect([compiles("install"), hasTypes()]).toEqual([true, true])
  expect([compiles(...words), hasTypes()], "a current build keeps its declarations").toEqual([false, true])
})

it("imports Effect's modules by their own paths", () => {
  const { compiles, cwd } = project()
  const source = `import { Array as Arrays, pipe, Schema, type Stream } from "effect"
    export const used = [Arrays.isArray, pipe, Schema.String]
    export const template = \`\nimport { Schema } from "effect"\n\``
  writeFileSync(join(cwd, "src/lock.ts"), source)
  compiles("ci")
  expect(readFileSync(join(cwd, "dist/src/lock.js"), "utf8").match(/import .*?from ".*?"/g)).toEqual([
    `import * as Arrays from "effect/Array"`,
    `import { pipe } from "effect/Function"`,
    `import * as Schema from "effect/Schema"`,
    `import { Schema } from "effect"`,
  ])
})
