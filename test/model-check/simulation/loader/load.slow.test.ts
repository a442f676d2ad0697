import { spawnSync } from "node:child_process"
import { mkdirSync, symlinkSync } from "node:fs"
import { setImmediate as nextTurn } from "node:timers/promises"
import { fileURLToPath } from "node:url"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { simulate } from "../../../../model-check/simulation/index.ts"
import { collectGarbage } from "../../../support/garbage.ts"
import { type Files, project, resultsOf } from "../project.ts"

const ROOT = new URL("../../../../", import.meta.url)
const SIMULATION = JSON.stringify(new URL("model-check/simulation/index.ts", ROOT))

const withTypeScript = (compilerOptions: object, files: Files): URL => {
  const url = project({ ...files, "tsconfig.json": { compilerOptions } })
  mkdirSync(new URL("node_modules", url))
  symlinkSync(new URL("node_modules/typescript", ROOT), new URL("node_modules/typescript", url), "junction")
  return url
}

const node = (url: URL, ...args: Array<string>): string => {
  const { stderr, stdout } = spawnSync(process.execPath, args, { cwd: new URL(".", url), encoding: "utf8" })
  return stdout + stderr
}

const VITEST = [fileURLToPath(new URL("node_modules/vitest/vitest.mjs", ROOT)), "run", "--reporter=verbose"]
const VITEST_OPTIONS = "{ globals: true, testTimeout: 0, server: { deps: { external: [/model-check/] } } }"

describe("the conditions of an import", () => {
  const CONDITIONS = ["node-addons", "development", "short", "long", "joined", "two words", "browser"]
  /** Prints the conditions that apply: first to the test's own import, then in the loader. */
  const conditional = (): URL =>
    project({
      "app.js": CONDITIONS.map((_, at) => `import is${at} from "#${at}"`).join("\n") +
        `\nexport default ${JSON.stringify(CONDITIONS)}.filter((_, at) => [${
          CONDITIONS.map((_, at) => `is${at}`)
        }][at])`,
      "yes.js": "export default true",
      "no.js": "export default false",
      "package.json": {
        type: "module",
        imports: Object.fromEntries(
          CONDITIONS.map((name, at) => [`#${at}`, { [name]: "./yes.js", default: "./no.js" }]),
        ),
      },
      "main.js": `import { simulate } from ${SIMULATION}; import own from "./app.js"
        await simulate(async (world) => {
          console.log(\`test: \${own}; loader: \${(await world.load(new URL("./app.js", import.meta.url))).default}.\`)
          world.process("a", () => {})
        })`,
      "main.test.js": `test("main", () => import("./main.js"))`,
      "vitest.config.js":
        `export default { ssr: { resolve: { conditions: ["development", "long"] } }, test: ${VITEST_OPTIONS} }`,
    })

  it("are those of Node's flags and of NODE_OPTIONS", () => {
    vi.stubEnv("NODE_OPTIONS", `--conditions=joined  -C "two words"`)
    onTestFinished(() => void vi.unstubAllEnvs())
    const expected = "node-addons,short,long,joined,two words"
    expect(node(conditional(), "-C", "short", "--conditions", "long", "main.js"))
      .toContain(`test: ${expected}; loader: ${expected}.`)
  })

  it("are those that Vitest gives its workers", () => {
    expect(node(conditional(), ...VITEST)).toMatch(/test: .*development,long; loader: node-addons,development,long\./)
  })
})

describe("world.load", () => {
  it.each<[string, object, Files, unknown]>([
    [
      "decorator metadata, also in a cycle",
      { experimentalDecorators: true, emitDecoratorMetadata: true },
      {
        "a.ts": `import { B, Options } from "./b"
        export const result: Array<string> = []
        const Reflect = { metadata: (_, types) => void result.push(...types.map(({ name }) => name)) }
        @((it) => it) export class A { constructor(private b: B, options: Options, size: number) {} }`,
        "b.ts": `import { A } from "./a"; export interface Options {}; export class B { @(() => {}) a: A }`,
      },
      ["B", "Object", "Number"],
    ],
    [
      "a decorator of a declared field",
      { experimentalDecorators: true },
      {
        "a.ts": `export let result
        const column = (_, name) => void (result = name)
        class User {
          @column
          declare id: number
        }`,
      },
      "id",
    ],
    [
      "standard decorators",
      {},
      { "a.ts": "export let result; class A { @((_, { kind }) => void (result = kind)) run() {} }" },
      "method",
    ],
    [
      "class fields of an older target",
      { target: "es2020" },
      { "a.ts": "class Row { id = 1 }; class User extends Row { id!: number }; export const result = new User().id" },
      1,
    ],
    [
      "CommonJS in TypeScript",
      {},
      {
        "a.cts": `import b = require("./b"); export const result = b`,
        "b.cts": "enum Size { One = 1 }; export = Size.One",
      },
      1,
    ],
  ])("compiles as the project does: %s", async (_, options, files, expected) => {
    expect(await resultsOf(withTypeScript(options, files))).toEqual([expected, expected])
  })

  it("names source lines under Vitest, which has also imported the file", () => {
    const url = withTypeScript(
      { experimentalDecorators: true },
      {
        "app.ts": `interface Store {
          read(): Promise<void>
        }
        @((it) => it) export class App {
          static async run(store: Store) {
            await store.read()
            throw new Error("oops")
          }
        }`,
        "app.test.js": `import { simulate } from ${SIMULATION}; import "./app.ts"
        test("app", async () => console.log((await simulate(async (world) => {
          const { App } = await world.load(new URL("./app.ts", import.meta.url))
          const store = world.remote("store", { read: () => {} })
          world.process("a", () => App.run(store))
        })).report))`,
        "vitest.config.js": `export default { test: ${VITEST_OPTIONS} }`,
      },
    )
    expect(node(url, ...VITEST)).toMatch(/store\.read\(\) {2}app\.ts:6\n[^]*a throws at app\.ts:7/)
  })

  it("frees the modules of past executions, even if a package keeps one of them", async () => {
    const url = project({
      "a.js": `export const state = {}; process.on("SIGTERM", () => state); globalThis.kept = state
        import "./entity.js"`,
      "entity.js": `import registry from "registry"; registry.push(class { load = () => import("./a.js") })`,
      "node_modules/registry/index.js": "module.exports = []",
    })
    const states: Array<WeakRef<object>> = []
    await simulate(async (world) => {
      states.push(new WeakRef((await world.load(url)).state))
      const call = world.remote("db", () => {})
      for (const name of ["a", "b"]) world.process(name, () => call())
    }, { search: "random", seed: 1, maxExecutions: 40 })
    await nextTurn()
    collectGarbage()
    expect(states).toHaveLength(40)
    expect(states.filter((state) => state.deref() !== undefined).length).toBeLessThan(5)
  })

  it("ends as incomplete before a package's registry fills the heap", () => {
    const url = project({
      "main.js": `import { simulate } from ${SIMULATION}
        console.log((await simulate(async (world) => {
          await world.load(new URL("./app.js", import.meta.url))
          const call = world.remote("db", () => {})
          for (const name of "abcdef") world.process(name, () => call())
        }, { maxSeconds: 500 })).report)`,
      "app.js": `import registry from "registry"; registry.push(new Array(100_000).fill(0))`,
      "node_modules/registry/index.js": "module.exports = []",
    })
    expect(node(url, "--max-old-space-size=200", "main.js")).toMatch(/^incomplete: .* but the heap is nearly full/)
  })
})
