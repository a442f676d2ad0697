import { Effect } from "effect"
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { filesIn, withFiles } from "../../../../model-check/cli/load/found-files.ts"
import { suites } from "../../../../model-check/suites/index.ts"
import { scratchFolder } from "../../../support/scratch-folder.ts"

const model = `import {
  variables,
} from "touchstone"
export const lease = variables({}).model({})
`

/** A project, by path. */
const project = {
  "lease.ts": model,
  "lease.test.ts": `import "touchstone/vitest"\n`,
  "server.ts": "throw new Error('a server would start here')\n",
  "types.d.ts": model,
  "note.ts": "/**\n * import { check } from \"touchstone\"\n */\n",
  "consensus/old.cjs": "const { variables } = require(\"touchstone\")\nmodule.exports = {}\n",
  "consensus/deep/paxos.mts": `import { TwoPhase } from "touchstone/spec/tla"; export default TwoPhase()\n`,
  "script.ts": `import { roundRobin } from "touchstone/balance"\n// This exports metrics.\nlisten()\nexport {}\n`,
  "typed-script.ts": `import { roundRobin } from "touchstone/balance"\nexport type Port = number\nlisten()\n`,
  "dist/lease.js": model,
  "node_modules/other/lease.js": model,
  ".cache/lease.js": model,
}

describe("model file discovery", () => {
  const before = process.cwd()
  beforeAll(() => {
    const folder = mkdtempSync(join(tmpdir(), "touchstone-"))
    for (const [path, text] of Object.entries(project)) {
      mkdirSync(join(folder, dirname(path)), { recursive: true })
      writeFileSync(join(folder, path), text)
    }
    process.chdir(folder)
  })
  afterAll(() => process.chdir(before))

  const found = (...given: ReadonlyArray<string>): Promise<ReadonlyArray<string>> =>
    Effect.runPromise(Effect.map(withFiles(suites, given), ({ targets }) => targets))

  it.each(["const all = exports\nall.lease = lease", "this.lease = lease"])("finds a file with %j", async (text) => {
    expect(await found(scratchFolder({ "lease.cjs": `require("touchstone")\n${text}` }))).toHaveLength(1)
  })

  it("finds files that import Touchstone, skipping scripts, tests, packages and build output", async () => {
    expect(await found(".")).toEqual(["./consensus/deep/paxos.mts", "./consensus/old.cjs", "./lease.ts"])
    expect(await found("./consensus/")).toEqual(["./consensus/deep/paxos.mts", "./consensus/old.cjs"])
    expect(await found("dist")).toEqual(["dist/lease.js"])
  })

  const below = async (files: { readonly [path: string]: string }) => {
    const folder = scratchFolder({ "lease.ts": model, ...files })
    return (await filesIn(folder))!.files.map((path) => path.slice(folder.length + 1))
  }

  it.each([
    `import { lease } from "./lease.ts"`,
    `import { lease } from './lease.js'`,
    `import {\n  type Lease, // the lease's type\n  lease,\n} from "./lease"`,
    `import type { Lease } from "./other.ts"\nimport * as all from "./lease.ts"`,
    `export * from "./lease.ts"`,
    `const { lease } = require("./lease.ts")`,
    `import { lease } from "@/lease"`,
    `import { lease } from "#lease"`,
    `import { lease } from "#spec/lease"`,
    `import { lease } from "#module"`,
    `const { lease } = await import("./lease.ts")`,
    `const quote = /\`/; import { lease } from "./lease.ts"; const again = /\`/`,
    `import { lease } from "./lease.ts"\nconst page = <p>It's JSX.</p>`,
  ])("follows the import %j", async (text) => {
    expect(
      await below({
        "tsconfig.json": JSON.stringify({ compilerOptions: { paths: { "@/*": ["./*"] } } }),
        "package.json": JSON.stringify({
          imports: { "#lease": "./lease.ts", "#spec/*": "./*.js", "#module": { import: "./lease.ts" } },
        }),
        "hasty.ts": `${text}\nexport const hasty = 1`,
      }),
    ).toEqual(["lease.ts", "hasty.ts"])
  })

  it.each([
    `import type { Lease } from "./lease.ts"`,
    `import { type Lease, type Term } from "./lease.ts"`,
    `export type * from "./lease.ts"`,
    `/*\nimport { lease } from "./lease.ts"\n*/`,
    "const source = `\nimport { lease } from \"touchstone\"`",
    `export const name = "touchstone"`,
    `import { listen } from "./missing.ts"\nimport "node:http"\nimport "./server.ts"`,
  ])("does not run a file for %j", async (text) => {
    expect(await below({ "server.ts": `${text}\nexport const port = 1` })).toEqual(["lease.ts"])
  })

  it.each([
    `import express from "express"`,
    `import { createServer } from "node:http"`,
    `import "./database.ts"`,
    `import { node } from "./node.ts"`,
  ])("names, and does not run, an application that imports a model's file and has %j", async (text) => {
    const folder = scratchFolder({
      "lease.ts": model,
      "database.ts": `import pg from "pg"`,
      "node.ts": `import { run } from "touchstone/runtime"`,
      "server.ts": `import { lease } from "./lease.ts"\n${text}\nexport const port = 1`,
    })
    expect((await filesIn(folder))!.skipped).toContainEqual({ path: `${folder}/server.ts`, reason: "application" })
  })

  it("under --strict, rejects a file that may be a model or an application, until it is named or left out", async () => {
    const folder = scratchFolder({
      "lease.ts": model,
      "lease.test.ts": `import "vitest"\nimport "./lease.ts"`,
      "server.ts": `import "express"\nexport const port = 1`,
      "sized.ts": `import "node:fs"\nexport { lease } from "./lease.ts"`,
    })
    const strictly = (...given: Array<string>) => Effect.runPromise(withFiles(suites, given, { strict: true }))
    await expect(strictly(folder)).rejects.toThrow(/^--strict does not skip .*sized\.ts, which may/)
    expect((await strictly(folder, `${folder}/sized.ts`)).targets).toHaveLength(2)
    expect((await strictly(`${folder}/!(sized).ts`)).targets).toHaveLength(1)
    expect(await found(folder)).toHaveLength(1)
  })

  it("finds a model that uses Effect and assertions, whichever packages the file of its variables uses", async () => {
    expect(
      await below({
        "lease.ts": `import "lodash"\nimport "./settings.ts"\n${model}`,
        "settings.ts": `import "node:fs"`,
        "hasty.ts": `import { Schema } from "effect"
        import assert from "node:assert/strict"
        import type { Pool } from "pg"
        import sizes from "./sizes.json"
        export * from "./lease.ts"`,
      }),
    ).toEqual(["lease.ts", "hasty.ts"])
  })

  it("follows an import into a workspace package that is only an ES module", async () => {
    const folder = scratchFolder({
      "shared/package.json": JSON.stringify({ exports: { import: "./lease.ts" } }),
      "shared/lease.ts": model,
      "models/hasty.ts": `export { lease } from "shared"`,
    })
    mkdirSync(join(folder, "node_modules"))
    symlinkSync(join(folder, "shared"), join(folder, "node_modules/shared"), "junction")
    expect(await found(`${folder}/models`)).toEqual([`${folder}/models/hasty.ts`])
  })

  it("follows a chain of imports through a cycle", async () => {
    expect(
      await below({
        "a.ts": `export * from "./b.ts"\nexport * from "./c"`,
        "b.ts": `export * from "./a.ts"`,
        "c/index.ts": `export * from "../lease.ts"`,
      }),
    ).toEqual(["lease.ts", "a.ts", "b.ts", "c/index.ts"])
  })

  it("names each file that it skips, unless that is a target too", async () => {
    expect((await Effect.runPromise(withFiles(suites, [".", "script.ts"]))).notes).toEqual([
      "skipped build output and linked folders: ./dist",
      "skipped tests: ./lease.test.ts",
      "skipped files whose imports do not lead to Touchstone: ./note.ts, ./server.ts",
      "skipped files that export no value: ./typed-script.ts",
    ])
  })

  it("names a linked folder, which it does not enter", async () => {
    const folder = scratchFolder({ "lease.ts": model })
    symlinkSync(folder, join(folder, "loop"), "junction")
    expect((await filesIn(folder))!.skipped).toEqual([{ path: `${folder}/loop`, reason: "folder" }])
  })

  it("expands glob patterns", async () => {
    expect(await found("**/*.{ts,mts}")).toEqual([join("consensus/deep/paxos.mts"), "lease.ts"])
  })

  it("keeps named files, but drops tests from a mixed list", async () => {
    expect(await found("lease.ts", "lease.test.ts", "server.ts")).toEqual(["lease.ts", "server.ts"])
    expect(await found("lease.test.ts")).toEqual(["lease.test.ts"])
    expect(await found("lease.ts/models[0]")).toEqual(["lease.ts/models[0]"])
  })

  it("rejects a folder with too many entries", async () => {
    await expect(filesIn(".", 5)).rejects.toThrow("there are more than 5 files and folders; name a smaller folder")
  })

  it("fails if no model file matches", async () => {
    await expect(found("server*")).rejects.toThrow(
      "server*: found no file that imports Touchstone and exports a model or suite (test files are skipped)",
    )
  })
})
