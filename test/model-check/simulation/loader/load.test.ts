import * as fc from "fast-check"
import { writeFileSync } from "node:fs"
import { createRequire } from "node:module"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { simulate } from "../../../../model-check/simulation/index.ts"
import { models, replay } from "../../../support/replay.ts"
import { type Files, project, resultsOf } from "../project.ts"

const COUNTER = "export let count = 0; export const next = () => ++count"

const DUAL = {
  "node_modules/dual/package.json": { exports: { import: "./a.mjs", require: "./a.cjs" } },
  "node_modules/dual/a.mjs": `export default "import"`,
  "node_modules/dual/a.cjs": `exports.__esModule = true; exports.default = "require"`,
}

describe("world.load", () => {
  it.each<[string, Files, unknown]>([
    ["live bindings", {
      "a.js":
        `#!/usr/bin/env node\nnext(); import { count, next } from "./b.js"; export const result = [count, next(), count]`,
      "b.js": COUNTER,
    }, [1, 2, 2]],
    [
      "every form of export",
      {
        "a.js": `import * as b from "./b.js"; export const result = { ...b, c: b.c.default(), D: b.D.name }`,
        "b.js": `export const { x = 1, y: [z], ...rest } = { y: [2] }, w = 3; export { w as "a b" }
        export default (4, 5)
        export * as c from "./c.js"; export { default as D } from "./d.js"; export * from "./d.js"`,
        "c.js": "export\ndefault function () { return 6 }\n[0].at(0)",
        "d.js": "export default class D {}; export const x = 0, d = 7",
      },
      { x: 1, z: 2, rest: {}, w: 3, "a b": 3, default: 5, c: 6, D: "D", d: 7 },
    ],
    ["CommonJS and JSON", {
      "a.cjs": `const package = require("./b"); package.list.push(require("./c.mjs").next())
        try { require("absent") } catch ({ code }) { this.result = [require("./b.json").list, code, require.main === module] }
        return`,
      "b.json": { list: [] },
      "c.mjs": COUNTER,
    }, [[1], "MODULE_NOT_FOUND", false]],
    ["import(), import.meta and createRequire", {
      "a.js": `import { createRequire } from "node:module"; const require = createRequire(import.meta.url)
        export const result = [await require("./b.cjs")(), (await import(import.meta.resolve("./c.js"))).next()]`,
      "b.cjs": `module.exports = async () => (await import("./c.js")).next()`,
      "c.js": COUNTER,
    }, [1, 2]],
    ["aliases, and imports of types", {
      "a.ts": `import { next, Count } from "@/b"; import { Absent } from "types"; import { count } from "#lib/b.js"
        export const result: Absent<Count> = [next(), count]`,
      "lib/b.ts": `${COUNTER}; export type Count = number`,
      "package.json": { type: "module", imports: { "#lib/*": "./lib/*" } },
      "tsconfig.json": { compilerOptions: { paths: { "@/*": ["./lib/*"] } } },
    }, [1, 1]],
    ["an alias for a module of Node", {
      "a.js": `import { sep } from "#path"; import b from "./b.cjs"
        export const result = [sep, b.sep, (await import("#path")).sep, import.meta.resolve("#path")]`,
      "b.cjs": `module.exports = require("#path")`,
      "package.json": { type: "module", imports: { "#path": { node: "path/posix", default: "./absent.js" } } },
    }, ["/", "/", "/", "node:path/posix"]],
    ["packages as an ES module sees them", {
      "a.ts": `import dual from "dual"; import marked from "marked"; export const result = [dual, marked.default]`,
      "node_modules/marked/index.js": "exports.__esModule = true; exports.default = 1",
      ...DUAL,
    }, ["import", 1]],
    ["packages as compiled CommonJS sees them", {
      "a.ts": `import dual from "dual"; import * as call from "call"; export const result = [dual, call()]`,
      "node_modules/call/index.js": "module.exports = () => 1",
      "package.json": {},
      ...DUAL,
    }, ["require", 1]],
    ["a singleton in a global variable", {
      "a.js": "globalThis.singleton ??= []; export const result = global.singleton.push(0)",
    }, 1],
  ])("gives each program its own modules: %s", async (_, files, expected) => {
    expect(await resultsOf(project(files))).toEqual([expected, expected])
  })

  it("evaluates random cyclic modules as Node does", async () => {
    const request = fc.tuple(fc.constantFrom("import", "export * from"), fc.nat(3))
    const graphs = fc.array(fc.array(request, { maxLength: 3 }), { minLength: 4, maxLength: 4 })
    await fc.assert(
      fc.property(graphs, async (graph) => {
        const url = project({
          "a.js": `import * as all from "./0.js"; import log from "./log.js"
            export const result = [log, Object.values(all).map((f) => f()).sort()]`,
          "log.js": "export default []",
          ...Object.fromEntries(graph.map((requests, own) => [
            `${own}.js`,
            `import log from "./log.js"; export function f${own}() { return ${own} }\n` +
            requests.map(([keywords, to], at) =>
              `${keywords} "./${to}.js"\nimport { f${to} as g${at} } from "./${to}.js"\nlog.push([${own}, g${at}()])\n`
            ).join(""),
          ])),
        })
        const { result } = createRequire(url)(fileURLToPath(url))
        expect(await resultsOf(url)).toEqual([result, result])
      }),
      { numRuns: models(60), ...replay },
    )
  })

  it("runs the siblings of a module that awaits, and then its importers", async () => {
    const [result] = await resultsOf(project({
      "a.js": `import "./b.js"; import "./c.js"; import log from "./log.js"; export const result = [...log]`,
      "b.js": `import "./a.js"; import log from "./log.js"; log.push(1); await new Promise(setImmediate); log.push(3)`,
      "c.js": `import log from "./log.js"; log.push(2)`,
      "log.js": "export default []",
    }))
    expect(result).toEqual([1, 2, 3])
  })

  it("loads in a process, evaluates a package once, and names the line of a race", async () => {
    const url = project({
      "a.ts": `import { id } from "slow"
        export const add = async (db: any) => {
          const count = await db.read(id, crypto.randomUUID())
          await db.write(count + 1)
        }`,
      "node_modules/slow/package.json": { exports: "./a.mjs" },
      "node_modules/slow/a.mjs": "export const id = await crypto.randomUUID()",
    })
    const { report, verdict } = await simulate((world) => {
      let count = 0
      const db = world.remote("db", { read: () => count, write: (next: number) => count = next })
      for (const name of ["a", "b"]) world.process(name, async () => (await world.load(url)).add(db))
      return () => count === 2
    })
    expect(verdict).toBe("violated")
    expect(report).toMatch(/db\.write\(1\) .*a\.ts:4$/m)
  })

  it("removes a program's listeners from the process", async () => {
    const before = process.listenerCount("SIGTERM")
    const url = project({ "a.js": `export const result = process.on("SIGTERM", () => {}).listenerCount("SIGTERM")` })
    expect(await resultsOf(url)).toEqual([before + 1, before + 2])
    expect(process.listenerCount("SIGTERM")).toBe(before)
  })

  it("sees a file change between simulations", async () => {
    const url = project({ "a.js": "export const result = 1" })
    await resultsOf(url)
    writeFileSync(url, "export const result = 20")
    expect(await resultsOf(url)).toEqual([20, 20])
  })

  it.each([
    ["b.ts", "", /^world.load cannot find .*b\.ts$/],
    ["a.ts", `import "~/b"`, /cannot find "~\/b", which .*a\.ts imports; install it, or declare the alias/],
    ["a.ts", "\nconst = 1", /cannot compile .*a\.ts:.*2/],
    ["a.ts", "@sealed class A {}", /npm install --save-dev @typescript\/typescript6/],
  ])("blames no process for what it cannot load: %s with %j", async (name, text, message) => {
    const url = new URL(name, project({ "a.ts": text }))
    await expect(simulate((world) => world.process("a", () => world.load(url))))
      .rejects.toMatchObject({ reason: "invalid", message: expect.stringMatching(message) })
  })
})
