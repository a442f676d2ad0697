import { checkPackage, createPackageFromTarballData } from "@arethetypeswrong/core"
import { parse } from "acorn"
import { execFile } from "node:child_process"
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs"
import { dirname, join, sep } from "node:path"
import { fileURLToPath } from "node:url"
import { publint } from "publint"
import ts from "typescript"
import { beforeAll, describe, expect, it } from "vitest"
import { proofsOfSuite } from "../../model-check/suites/proofs.ts"
import { examples as documented, moduleOf } from "../docs/examples.ts"
import { all } from "../support/replay.ts"
import { entryPointSources } from "./entry-points.ts"
import { emptyFolder, install, pack } from "./packed-package.ts"

const root = fileURLToPath(new URL("../..", import.meta.url))
const execute = (file: string, args: ReadonlyArray<string>, cwd: string) =>
  new Promise<{ readonly status: number; readonly output: string }>((resolve) => {
    execFile(file, args, { cwd }, (error, stdout, stderr) => {
      resolve({ status: error === null ? 0 : Number(error.code), output: stdout + stderr })
    })
  })

const model = `import { Schema } from "effect"
import { range, variables } from "touchstone"

const { action, always, model } = variables({ n: Schema.Literals(range(0, 3)) })
export const counter = model({
  name: "counter",
  initial: { n: 0 },
  actions: { increment: action((s) => s.n < 3 && { n: s.n + 1 }) },
  properties: { low: always((s) => s.n <= 3) },
})
`
const consumer = `${model}
import { Effect } from "effect"
import { check } from "touchstone"
import { suites } from "touchstone/model-check"
import { TwoPhase } from "touchstone/spec/tla"

const results = [counter, TwoPhase({ rms: 3 })].map((model) => Effect.runSync(check(model)))
console.log(suites.length > 0, ...results.map(({ distinct, verdict }) => \`\${verdict} \${distinct}\`))
`

/** The model as CommonJS. */
const required = model.replaceAll(/import (.*) from (.*)/g, "const $1 = require($2)")
  .replace("export const counter", "exports.counter")
/** Files of every kind, by name. */
const kinds = {
  "module.ts": model,
  "module.mts": model,
  "module.tsx": model,
  "module.js": model,
  "module.mjs": model,
  "compiled.cts": model,
  "required.ts": required,
  "required.js": required,
  "required.cjs": required,
  "awaits.ts": `${model}enum Size { One = 1 }\nexport const one = await Promise.resolve(Size.One)\n`,
  "circle.ts": `import { limit } from "./other"\n${
    model.replace("s.n <= 3", "s.n <= limit()")
  }export const three = 3\n`,
  "other.ts": `import { three } from "./circle.js"\nexport const limit = (): number => three\n`,
  "star.cts": `export * from "./module.mts"\n`,
  "imports.mts": `export { counter } from "./compiled.cts"\n`,
  "limit.json": `{ "limit": 3 }`,
  "tsconfig.json": `{ "compilerOptions": { "paths": { "@/*": ["./*"] } } }`,
  "paths.ts": `export { counter } from "@/module"`,
  "json.ts": `import { limit } from "./limit.json"\n${model.replace("s.n <= 3", "s.n <= limit")}`,
}
const checked = Object.keys(kinds).filter((name) => name !== "other.ts" && !name.endsWith(".json"))

/** A test file for either runner. It includes types so that Vitest's transform shifts the line numbers. */
const simulated = (runner: string): string => `import { test } from "${runner}"
import assert from "node:assert"
import { setTimeout } from "node:timers/promises"
import { assertSimulation, type Scenario, simulate } from "touchstone/simulation"
interface Store {
  take(): Promise<number>
}
const scenario: Scenario = (world) => {
  let tickets = 0
  const db = world.remote<Store>("db", { take: async () => ++tickets })
  world.process("a", () => void setTimeout(3_600_000).then(() => db.take()))
}
test("simulates", async () => {
  await assertSimulation(scenario)
  const lost = /FAULT lost: a → db.take\\(\\) .*test.ts:11[^]*a has an unhandled rejection/
  await assert.rejects(assertSimulation(scenario, { faults: { lost: 1 } }), lost)
  await assert.rejects(simulate(scenario, { search: "random" }), /needs fast-check/)
})
`

/** The first release of a peer that the package accepts, as an argument of `npm install`. */
const oldest = (peer: string): string =>
  `${peer}@${/[\d.]+/.exec(JSON.parse(readFileSync(join(root, "package.json"), "utf8")).peerDependencies[peer])![0]}`

let tarball: string
let files: ReadonlyArray<string>
let folder: string
const write = (name: string, text: string): void => writeFileSync(join(folder, name), text)

beforeAll(async () => {
  const packed = await pack()
  tarball = packed.tarball
  files = packed.files
  folder = await install(tarball)
})

describe("the packed package", () => {
  it("contains only the build, its types, the sources and the documentation", () => {
    const superfluous = files.filter((file) =>
      !/^(LICENSE|(model-check\/)?README\.md|CHANGELOG\.md|CONTRIBUTING\.md|package\.json)$/.test(file) &&
      !/^docs\/(internals\/|protocols\/)?[\w-]+\.(md|png|py|schema\.json)$/.test(file) &&
      !/^(dist\/)?(src|spec|model-check)\/.*\.(ts|js)$/.test(file)
    )
    expect(superfluous).toEqual([])
    const sources = files.filter((file) => /^(src|spec|model-check)\/.*\.ts$/.test(file))
    const made = (extension: string) => sources.map((source) => `dist/${source.replace(/\.ts$/, extension)}`)
    const protocols = globSync("src/*/**/*.ts", { cwd: root, exclude: ["src/{model,history,system,runtime}/**"] })
      .map((path) => path.replaceAll(sep, "/"))
    expect(protocols).toContain("src/replication/raft-cluster/election.ts")
    expect(protocols.filter((source) => !sources.includes(source))).toEqual([])
    // A module of types alone has no script.
    const hasCode = (source: string): boolean =>
      /^export (?!type |interface )/m.test(readFileSync(join(root, source), "utf8"))
    expect(files).toEqual(expect.arrayContaining(made(".js").filter((_, index) => hasCode(sources[index]))))
    const declarations = files.filter((file) => file.endsWith(".d.ts"))
    expect(declarations.toSorted()).toEqual(
      made(".d.ts").filter((file, index) => declarations.includes(file) || !protocols.includes(sources[index]))
        .toSorted(),
    )
    expect(files.filter((file) => /\.test\.|(^|\/)(test|fixtures?)\//.test(file))).toEqual([])
  })

  it("has the declarations that the types of its entry points reach, and no others", async () => {
    write(
      "all.ts",
      Array.from(entryPointSources.keys(), (entryPoint, index) => `export * as door${index} from "${entryPoint}"\n`)
        .join(""),
    )
    const options = ["--ignoreConfig", "--listFilesOnly", "--module", "nodenext", "all.ts"]
    const { output } = await execute(join(root, "node_modules/.bin/tsc"), options, folder)
    const read = Array.from(output.matchAll(/node_modules\/touchstone\/(dist\/.*)/g), ([, file]) => file)
    expect(read.toSorted()).toEqual(files.filter((file) => file.endsWith(".d.ts")).toSorted())
    // The compiler is silent about an import that it cannot resolve.
    const missing = read.flatMap((file = "") =>
      ts.preProcessFile(readFileSync(join(folder, "node_modules/touchstone", file), "utf8")).importedFiles
        .filter(({ fileName }) => fileName.startsWith("."))
        .map(({ fileName }) => join(dirname(file), fileName.replace(/\.[jt]s$/, ".d.ts")))
        .filter((imported) => !files.includes(imported))
    )
    expect(missing).toEqual([])
  })

  it("maps a declaration to its source for go to definition", () => {
    const pathOf = (file: string) => join(folder, "node_modules/touchstone", file)
    const declaration = pathOf("dist/src/commit/two-phase-commit/constructors.d.ts")
    const service = ts.createLanguageService({
      ...ts.sys,
      useCaseSensitiveFileNames: () => true,
      getCompilationSettings: () => ({ noLib: true, noResolve: true }),
      getDefaultLibFileName: ts.getDefaultLibFilePath,
      getScriptFileNames: () => [declaration],
      getScriptSnapshot: (file) => ts.ScriptSnapshot.fromString(readFileSync(file, "utf8")),
      getScriptVersion: () => "1",
    })
    service.getProgram()
    // This is what tsserver calls for "go to definition". It has no public type.
    const mapper = Reflect.get(service, "getSourceMapper")()
    const pos = readFileSync(declaration, "utf8").indexOf("const twoPhaseCommit:") + "const ".length
    const found = mapper.tryGetSourcePosition({ fileName: declaration, pos })
    expect(found.fileName).toBe(pathOf("src/commit/two-phase-commit/constructors.ts"))
    expect(readFileSync(found.fileName, "utf8").slice(found.pos)).toMatch(/^twoPhaseCommit = /)
  })

  it("contains every file that the README links to", () => {
    const links = Array.from(
      readFileSync(join(root, "README.md"), "utf8").matchAll(/\]\((?!https?:)([^)#]+)/g),
      ([, link = ""]) => link,
    )
    expect(links.length).toBeGreaterThan(20)
    expect(links.filter((link) => !files.includes(link))).toEqual([])
  })

  it("has an executable command", async () => {
    expect(statSync(join((await pack()).checkout, "dist/model-check/main.js")).mode & 0o111).toBe(0o111)
  })

  it("passes publint and Are The Types Wrong", async () => {
    const packed = readFileSync(tarball)
    const { messages } = await publint({
      pack: { tarball: packed.buffer.slice(packed.byteOffset, packed.byteOffset + packed.length) },
    })
    expect(messages).toEqual([])
    // This analysis is slow per entry point. The compiler checks all of them below.
    const analysis = await checkPackage(createPackageFromTarballData(packed), { entrypoints: ["."] })
    const problems = "problems" in analysis ? analysis.problems : []
    // The package has only ES modules, which Node can `require`, and resolves only through `exports`.
    const others = problems.filter((problem) =>
      !("resolutionKind" in problem && ["node10", "node16-cjs"].includes(problem.resolutionKind))
    )
    expect(others).toEqual([])
  })

  it("is a download of less than 6 MB, and its dependencies unpack to less than 9.2 MB", () => {
    expect(statSync(tarball).size).toBeLessThan(6e6)
    const sizeOf = (path: string): number => {
      const stat = statSync(path)
      return stat.isDirectory() ? readdirSync(path).reduce((sum, name) => sum + sizeOf(join(path, name)), 0) : stat.size
    }
    const modules = join(folder, "node_modules")
    // `effect` is the user's own. Six of the megabytes are `amaro`.
    expect(sizeOf(modules) - sizeOf(join(modules, "touchstone")) - sizeOf(join(modules, "effect"))).toBeLessThan(9.2e6)
  })

  it("installs no development dependencies or optional peers", () => {
    const { dependencies, peerDependencies, peerDependenciesMeta } = JSON.parse(
      readFileSync(join(root, "package.json"), "utf8"),
    ) as { readonly [kind: string]: { readonly [name: string]: unknown } }
    const wanted = Object.keys({ ...dependencies, ...peerDependencies })
      .filter((name) => !Object.hasOwn(peerDependenciesMeta ?? {}, name))
    for (const name of wanted) expect(existsSync(join(folder, "node_modules", name))).toBe(true)
    for (const name of ["vitest", "fast-check", "typescript", "effect-other", "z3-solver"]) {
      expect(existsSync(join(folder, "node_modules", name))).toBe(false)
    }
  })
})

// This uses the latest supported effect. The documentation's examples run with the oldest.
describe("installed into an empty folder", () => {
  it("can be imported from JavaScript", async () => {
    write("consumer.js", consumer)
    expect(await execute(process.execPath, ["consumer.js"], folder)).toEqual({
      status: 0,
      output: "true holds 4 holds 288\n",
    })
  })

  it("can be required from CommonJS", async () => {
    write(
      "consumer.cjs",
      `console.log(Object.keys(require("touchstone/spec/tla").TwoPhase({ rms: 1 }).actions).length)`,
    )
    expect(await execute(process.execPath, ["consumer.cjs"], folder)).toEqual({ status: 0, output: "7\n" })
  })

  it("rejects deep imports", async () => {
    write("deep.js", `import "touchstone/dist/model-check/engine/search.js"`)
    expect((await execute(process.execPath, ["deep.js"], folder)).output).toContain("ERR_PACKAGE_PATH_NOT_EXPORTED")
  })

  it.each([
    ["nodenext", ["--module", "nodenext"]],
    ["bundler", ["--module", "esnext", "--moduleResolution", "bundler"]],
  ])("has types under %s module resolution", async (_, moduleFlags) => {
    const tsc = join(root, "node_modules/.bin/tsc")
    const options = [
      ...["--noEmit", "--strict", "--exactOptionalPropertyTypes", "--target", "es2024", "--skipLibCheck"],
      ...["--types", "node", "--typeRoots", join(root, "node_modules/@types")],
      ...moduleFlags,
    ]
    write("consumer.ts", consumer)
    write("wrong.ts", consumer.replace("s.n < 3", "s.m < 3"))
    write(
      "entry-points.ts",
      Array.from(entryPointSources.keys(), (entryPoint, index) => `export * as door${index} from "${entryPoint}"\n`)
        .join(""),
    )
    const { output, status } = await execute(tsc, [...options, "consumer.ts", "entry-points.ts", "wrong.ts"], folder)
    expect(status).not.toBe(0)
    expect(output).toMatch(
      /^wrong\.ts\(8,41\): error TS2339: Property 'm' does not exist on type '{ readonly n: number; }'\.\n$/,
    )
  })

  it("checks a user's file from the command line", async () => {
    write("model.ts", model)
    const { output, status } = await execute("npx", ["--no-install", "touchstone", "check", "./model.ts"], folder)
    expect(output).toMatch(/^\.\/model\.ts\/counter\n {2}holds {6}low \(always\)\n {2}4 distinct states, 4 generated/)
    expect(status).toBe(0)
    const command = join(folder, "node_modules/.bin/touchstone")
    expect((await execute(command, ["check", "two-phase/3-rms"], folder)).status).toBe(0)
    expect((await execute(command, ["--version"], folder)).output).toMatch(/\d+\.\d+\.\d+/)
  })

  it("starts a check without loading unused modules", async () => {
    write("model.ts", model)
    // Each thread logs the modules that pass through the command's load hook.
    write(
      "note.cjs",
      `const node = require("node:module"), { registerHooks } = node, { appendFileSync } = require("node:fs")
      const note = (url) => appendFileSync("loaded.txt", url + "\\n")
      node.registerHooks = ({ load, resolve }) => registerHooks({ resolve, load: (url, ...rest) => (note(url), load(url, ...rest)) })`,
    )
    const args = ["--require", "./note.cjs", "node_modules/touchstone/dist/model-check/main.js", "check", "./model.ts"]
    expect((await execute(process.execPath, args, folder)).status).toBe(0)
    const loaded = readFileSync(join(folder, "loaded.txt"), "utf8")
    const used = ["effect/dist/Schema", "cli/check/checking"]
    const unused = [
      "effect/dist/index",
      "effect/dist/Stream",
      "effect/dist/cli/Command",
      "cli/judge/judge",
      "report/page",
    ]
    expect([...used, ...unused].filter((name) => loaded.includes(`/${name}.js\n`))).toEqual(used)
  })

  it("names the packages that proofs need, and with them proves core protocols", async () => {
    // The slow tests prove all of them from the sources.
    const core = [
      "lock/fenced-lease",
      ...all ? ["commit/two-phase-commit", "consensus/single-decree-paxos", "lock/optimistic-lock"] : [],
    ]
    const main = "node_modules/touchstone/dist/model-check/main.js"
    expect(await execute(process.execPath, [main, "prove", ...core], folder)).toEqual({
      status: 2,
      output: "touchstone: proofs need the package z3-solver; install it with: " +
        "npm install --save-dev z3-solver@5.5.0\n",
    })
    // A copy, so that the other tests still run without the solver.
    const project = join(folder, "proved")
    cpSync(join(folder, "node_modules/touchstone"), join(project, "node_modules/touchstone"), { recursive: true })
    symlinkSync(join(root, "node_modules/z3-solver"), join(project, "node_modules/z3-solver"))
    const { output, status } = await execute(process.execPath, [main, "prove", ...core], project)
    const names = core.flatMap(proofsOfSuite).map(({ name }) => name)
    expect(output.match(/^\S.*/gm)).toEqual([...names, `${names.length} of ${names.length} proved`])
    expect(output).toMatch(/^ +proved {2}\w+: \w/m)
    expect(status).toBe(0)
  })

  it("simulates code under node:test and under vitest, without fast-check", async () => {
    const project = join(folder, "simulated")
    mkdirSync(join(project, "node_modules"), { recursive: true })
    symlinkSync(join(root, "node_modules/vitest"), join(project, "node_modules/vitest"))
    writeFileSync(join(project, "node.test.ts"), simulated("node:test"))
    writeFileSync(join(project, "vitest.test.ts"), simulated("vitest"))
    expect(await execute(process.execPath, ["--test", "node.test.ts"], project))
      .toMatchObject({ status: 0, output: expect.stringContaining("pass 1") })
    expect(await execute(join(root, "node_modules/.bin/vitest"), ["run", "vitest.test.ts"], project))
      .toMatchObject({ status: 0, output: expect.stringContaining("1 passed") })
  })

  it("installs beside the oldest Vitest that it accepts, and simulates code under it", async () => {
    const project = await install((await pack()).tarball, oldest("effect"), oldest("vitest"))
    writeFileSync(
      join(project, "vitest.test.ts"),
      `${simulated("vitest")}import "touchstone/vitest"
import { expect } from "vitest"
test("matches", () => expect(scenario).toHoldInSimulation())
let attempts = 0
test("is retried after a timeout", { retry: 1 }, () => attempts++ === 0 ? new Promise(() => {}) : assertSimulation(scenario))`,
    )
    expect(await execute(join(project, "node_modules/.bin/vitest"), ["run"], project))
      .toMatchObject({ status: 0, output: expect.stringContaining("3 passed") })
  })

  it("runs a check, a simulation and the README's kit under tsx", async () => {
    const project = await install(tarball, oldest("effect"), oldest("fast-check"), "tsx@4.23.18")
    const tsx = (name: string, code: string) => {
      writeFileSync(join(project, name), code)
      return execute(join(project, "node_modules/.bin/tsx"), [name], project)
    }
    // Node alone rejects an enum. tsx compiles the second file to CommonJS.
    for (const name of ["check.mts", "check.cts"]) {
      expect(await tsx(name, `${consumer}enum Size { One }`)).toEqual({ status: 0, output: "true holds 4 holds 288\n" })
    }
    // A module that imports CommonJS gets a second instance of effect. The error's advice avoids that.
    const importing = (file: string) => {
      writeFileSync(join(project, file), model)
      return tsx("mixed.mts", consumer.replace(model, `import { counter } from "./${file}"\n`))
    }
    expect(await importing("counter.cts"))
      .toMatchObject({ status: 1, output: expect.stringContaining("give your files the extension .mts") })
    expect(await importing("counter.mts")).toEqual({ status: 0, output: "true holds 4 holds 288\n" })
    const withFastCheck = simulated("node:test").replace(/.*needs fast-check.*/, "")
    expect(await tsx("node.test.ts", withFastCheck))
      .toMatchObject({ status: 0, output: expect.stringContaining("pass 1") })
    const [, lock] = /```ts my-lock\.mts\n([^]*?)```/.exec(readFileSync(join(root, "README.md"), "utf8"))!
    const line = lock.split("\n").findIndex((text) => text.includes("redis.del()")) + 1
    expect(await tsx("my-lock.mts", lock))
      .toMatchObject({ status: 1, output: expect.stringContaining(`a → store.del()  my-lock.mts:${line}\n`) })
  })

  it("generates and shrinks behaviours, commands, schedules and workloads with fast-check 5", async () => {
    const project = await install((await pack()).tarball, oldest("effect"), oldest("fast-check"))
    const examples = Array.from(
      readFileSync(join(root, "docs/state-explosion.md"), "utf8").matchAll(/```ts\n(import \* as fc[^]*?)```/g),
      ([, code]) => code.replaceAll(/^(.*) \/\/ => (.*)$/gm, "assert.deepEqual($1, $2)"),
    )
    expect(examples).toHaveLength(1)
    const commands = `
      import * as fc from "fast-check"
      import { range, variables } from "touchstone"
      import { commands } from "touchstone/fast-check"
      const { action, model } = variables({ free: range(0, 2) })
      const book = action((s) => ({ free: Math.max(0, s.free - 1) }))
      const seats = model({ name: "seats", initial: { free: 2 }, actions: { book } })
      const sequences = commands(seats, { book: (hall) => ({ free: --hall.free }) })
      const conforms = fc.property(sequences, (sequence) =>
        fc.asyncModelRun(() => ({ model: {}, real: { ...sequence.initial } }), sequence))
      const failure = await fc.assert(conforms, { seed: 1 }).catch(({ message }) => message)
      assert.deepEqual(failure.match(/book/g), ["book", "book", "book"])`
    const searches = `
      import { checkConsensus, checkOptimisticLock } from "touchstone/conformance"
      import { simulate } from "touchstone/simulation"
      assert.equal((await checkConsensus({ node: () => ({ propose: (value) => value }) })).property, "agreement")
      const store = (value = 0) => ({ get: async () => value, add: async (amount) => value += amount })
      const client = (db) => ({ read: () => db.get(), update: (change) => db.add(change(0)) })
      assert.match((await checkOptimisticLock({ store, client }, { effort: 0.05 })).report, /passed[^]*generated/)
      const scenario = (world) => {
        const db = world.remote("db", store())
        for (const name of ["a", "b"]) world.process(name, async () => await db.get() || db.add(1))
        return async () => await db.get() === 1
      }
      assert.equal((await simulate(scenario, { search: "random" })).verdict, "violated")`
    const saga = documented.find(({ name }) => name.endsWith(" assertSaga"))!.code
    const plugins = `
      import * as fc from "fast-check"
      fc.installGlobalPlugin(fc.beforeEach(() => assert.fail("a kit has run the user's plugin")))
      ${saga}`
    for (const code of [...examples, commands, searches, plugins]) {
      writeFileSync(join(project, "main.ts"), `import assert from "node:assert/strict"\n${code}`)
      expect(await execute(process.execPath, ["main.ts"], project)).toEqual({ status: 0, output: "" })
    }
  })

  it("runs the examples of every kit and arbitrary with fast-check 5", async () => {
    const project = await install((await pack()).tarball, oldest("effect"), oldest("fast-check"), "vitest@5.1.2")
    const examples = documented.filter(({ code }) => /from "(touchstone\/conformance|fast-check)"/.test(code))
    expect(examples.map(({ name }) => name).join()).toMatch(/assertOutbox.*assertSaga.*stepsOf/)
    const tests = examples.map((example, index) => {
      writeFileSync(join(project, `example-${index}.mjs`), moduleOf(example))
      return `test(${JSON.stringify(example.name)}, () => import("./example-${index}.mjs"), 0)`
    })
    writeFileSync(join(project, "examples.test.mjs"), [`import { test } from "vitest"`, ...tests].join("\n"))
    expect(await execute(join(project, "node_modules/.bin/vitest"), ["run"], project))
      .toMatchObject({ status: 0, output: expect.stringContaining(`${examples.length} passed`) })
  })

  it("creates a project in which the printed steps work", async () => {
    const command = join(folder, "node_modules/.bin/touchstone")
    const created = await execute(command, ["init", "my-protocol"], folder)
    expect(created.output).toBe([
      "Created an example model, my-protocol/lease.ts, and example tests.",
      "To check the model and run the tests:",
      ...["cd my-protocol", "npm install", "npx touchstone check .", "npm test"].map((step) => `  ${step}`),
      "",
    ].join("\n"))
    const project = join(folder, "my-protocol")
    // Instead of running npm install, link the packages that are already installed.
    const installed = join(folder, "node_modules")
    const modules = join(project, "node_modules")
    cpSync(join(installed, "touchstone"), join(modules, "touchstone"), { recursive: true })
    for (const name of readdirSync(installed).filter((name) => !["touchstone", ".bin"].includes(name))) {
      symlinkSync(join(installed, name), join(modules, name))
    }
    for (const name of ["vitest", "fast-check", "@types"].filter((name) => !existsSync(join(modules, name)))) {
      symlinkSync(join(root, "node_modules", name), join(modules, name))
    }
    expect(readFileSync(join(project, ".gitignore"), "utf8")).toBe("node_modules\n")
    // The oldest supported compiler. The documentation tests cover others.
    symlinkSync(join(await install("typescript@5.9.3"), "node_modules/typescript"), join(modules, "typescript"))

    const checked = await execute(command, ["check", "--typecheck", "."], project)
    expect(checked).toMatchObject({ status: 0, output: expect.stringMatching(/holds +alone[^]*holds +turn/) })
    const tested = await execute(join(root, "node_modules/.bin/vitest"), ["run"], project)
    expect(tested).toMatchObject({ status: 0, output: expect.stringContaining("2 passed") })
    const kitTest = readFileSync(join(project, "lock.test.ts"), "utf8")
    writeFileSync(join(project, "lock.test.ts"), kitTest.replace("if (this.entry.owner === owner) ", ""))
    const broken = await execute(join(root, "node_modules/.bin/vitest"), ["run", "lock"], project)
    expect(broken).toMatchObject({ status: 1, output: expect.stringContaining("mutualExclusion is violated") })
    const model = readFileSync(join(project, "lease.ts"), "utf8")
    writeFileSync(join(project, "lease.ts"), model.replace("// expire:", "expire:"))
    const tried = await execute(command, ["check", "./lease.ts"], project)
    expect(tried).toMatchObject({ status: 1, output: expect.stringContaining("violated   alone (always, 3 steps)") })

    expect(await execute(command, ["init", "my-protocol"], folder)).toMatchObject({
      status: 2,
      output: expect.stringMatching(
        /^touchstone: my-protocol\/package\.json already exists, so nothing was written/,
      ),
    })
  })

  it("names the required Node from each entry point, on a runtime that lacks its built-ins", async () => {
    const project = await install(tarball, "fast-check", "vitest")
    for (const entryPoint of entryPointSources.keys()) {
      const script = `delete Map.prototype.getOrInsertComputed
        await import("${entryPoint}").catch((error) => console.log(error.message))`
      const { output } = await execute(process.execPath, ["--input-type=module", "--eval", script], project)
      expect(output, `the entry point ${entryPoint}`).toMatch(/^Touchstone needs Node 26\.1 or later, .*\n$/)
    }
  })

  // A SyntaxError would come before the sentence that names the required Node.
  it("has only syntax that Node 22 can parse", () => {
    for (const file of files.filter((file) => file.endsWith(".js"))) {
      const text = readFileSync(join(folder, "node_modules/touchstone", file), "utf8")
      expect(() => parse(text, { ecmaVersion: 2024, sourceType: "module" }), `the file ${file}`).not.toThrow()
    }
  })

  it.each(["commonjs", "none", "module"])("loads every kind of file, in a package of type %s", async (type) => {
    const project = join(folder, `kinds-${type}`)
    mkdirSync(project)
    writeFileSync(join(project, "package.json"), JSON.stringify(type === "none" ? {} : { type }))
    for (const [name, text] of Object.entries(kinds)) writeFileSync(join(project, name), text)
    const command = join(folder, "node_modules/.bin/touchstone")
    const { output, status } = await execute(command, ["check", "--json", ...checked], project)
    expect(output.trimEnd().split("\n").map((line) => (JSON.parse(line) as { suite: string }).suite)).toEqual(checked)
    expect(status).toBe(0)
  })

  it("rejects a Schema from another copy of effect, naming its variable", async () => {
    const project = join(folder, "project")
    mkdirSync(join(project, "node_modules"), { recursive: true })
    symlinkSync(join(root, "node_modules/effect-other"), join(project, "node_modules/effect"))
    writeFileSync(join(project, "model.js"), model)
    const command = join(folder, "node_modules/.bin/touchstone")
    const { output, status } = await execute(command, ["check", "model.js"], project)
    expect(output).toMatch(/the variable n cannot be used: its Schema comes from a different copy of effect/)
    expect(status).toBe(2)
  })

  it("falls back to its own packages for a folder without node_modules", async () => {
    const elsewhere = emptyFolder()
    const command = join(folder, "node_modules/.bin/touchstone")
    for (const name of ["model.ts", "model.mts", "model.js"]) {
      writeFileSync(join(elsewhere, name), model)
      expect(await execute(command, ["check", name], elsewhere)).toMatchObject({ status: 0 })
    }
    writeFileSync(join(elsewhere, "other.ts"), `import "nonsense"\n${model}`)
    const { output, status } = await execute(command, ["check", "other.ts"], elsewhere)
    expect(output).toMatch(/^touchstone: other\.ts: failed to load: Cannot find (package|module) 'nonsense'/)
    expect(status).toBe(2)
  })
})
