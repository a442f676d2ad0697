import { marked, type Tokens } from "marked"
import { spawnSync } from "node:child_process"
import { copyFileSync, existsSync, globSync, mkdirSync, readFileSync } from "node:fs"
import { basename, join } from "node:path"
import { beforeAll, describe, expect, it } from "vitest"
import type { Expected } from "../../model-check/suite-definition/suite.ts"
import { suites } from "../../model-check/suites/index.ts"
import { problemsOf } from "../compiler.ts"
import { emptyFolder, install, installNode, pack } from "../packed-package.ts"
import { transcribe } from "./transcript.ts"

const root = new URL("../..", import.meta.url).pathname
/** What `tsc --init` writes, and the types of Node. */
const AS_INITIALIZED = {
  noEmit: true,
  allowImportingTsExtensions: true,
  module: "nodenext",
  target: "esnext",
  types: ["node"],
  typeRoots: [join(root, "node_modules/@types")],
  strict: true,
  noUncheckedIndexedAccess: true,
  exactOptionalPropertyTypes: true,
  verbatimModuleSyntax: true,
  isolatedModules: true,
  noUncheckedSideEffectImports: true,
  moduleDetection: "force",
  jsx: "react-jsx",
  skipLibCheck: true,
}
const read = (document: string): string => readFileSync(join(root, document), "utf8")
/** A page for each subject. */
const tutorialsWrong = globSync("docs/tutorials-wrong-*.md", { cwd: root }).toSorted()

describe("what the documents show is true (npm run test:slow -- -u corrects them)", { timeout: 600_000 }, () => {
  const parent = emptyFolder()

  /** What readers have written whenever they run something, each time in a folder of its own, and which files of it are new. */
  const written = new Map<string, string>()
  const asked: Array<string> = []
  let moments = 0
  const onChange = (files: ReadonlyMap<string, string>, changed: ReadonlyArray<string>): void => {
    const moment = `moment-${moments++}`
    for (const [name, text] of files) written.set(`${moment}/${name}`, text)
    asked.push(...changed.filter((name) => /\.m?ts$/.test(name)).map((name) => `${moment}/${name}`))
  }

  beforeAll(async () => {
    mkdirSync(join(parent, "touchstone"))
    const { tarball } = await pack()
    copyFileSync(tarball, join(parent, "touchstone", basename(tarball)))
  })

  it("the tutorial, on the oldest Node that it promises, unless TOUCHSTONE_NODE is another version", async () => {
    const node = await installNode(process.env["TOUCHSTONE_NODE"] ?? "22.19.0")
    const told = await transcribe(read("docs/tutorial.md"), { folder: parent, node, onChange })
    await expect(told).toMatchFileSnapshot(join(root, "docs/tutorial.md"))
  })

  /** The folder in which all other pages play: that of the tutorial, if it has been played, since to install the package takes long. */
  let folder = join(parent, "cache")
  const installed = async (): Promise<string> => {
    if (!existsSync(join(folder, "node_modules/touchstone"))) {
      folder = await install((await pack()).tarball, "effect@4.1.0")
    }
    return folder
  }

  it("with the lowest effect that the package takes", async () => {
    const { peerDependencies } = JSON.parse(read("package.json")) as { peerDependencies: { effect: string } }
    const { version } = JSON.parse(
      readFileSync(join(await installed(), "node_modules/effect/package.json"), "utf8"),
    ) as { version: string }
    expect(`^${version}`).toBe(peerDependencies.effect)
  })

  it("the guide to systems", async () => {
    const told = await transcribe(read("docs/systems.md"), { folder: await installed(), onChange })
    await expect(told).toMatchFileSnapshot(join(root, "docs/systems.md"))
  })

  it("the page about fuzzing", async () => {
    const told = await transcribe(read("docs/fuzzing.md"), { folder: await installed(), onChange })
    await expect(told).toMatchFileSnapshot(join(root, "docs/fuzzing.md"))
  })

  it.each(tutorialsWrong)("what tutorials get wrong: %s", async (page) => {
    const told = await transcribe(read(page), { folder: await installed(), onChange })
    await expect(told).toMatchFileSnapshot(join(root, page))
  })

  it("the page about tests", async () => {
    const page = read("docs/in-your-tests.md")
    // What is installed in three places of the page is installed at once.
    const packages = Array.from(
      page.matchAll(/^\$ (npm install --save-dev (.*))/gm),
      ([, command = "", name]) => ({ command, name }),
    )
    const instead = new Map(packages.map(({ command }) => [command, "true"]))
    instead.set(packages[0]?.command ?? "", `npm install --save-dev ${packages.map(({ name }) => name).join(" ")}`)
    const told = await transcribe(page, { folder: await installed(), onChange, instead })
    await expect(told).toMatchFileSnapshot(join(root, "docs/in-your-tests.md"))
  })

  it("the guide to traces", async () => {
    const told = await transcribe(read("docs/traces.md"), { folder: await installed(), onChange })
    await expect(told).toMatchFileSnapshot(join(root, "docs/traces.md"))
  })

  it("the guide to running a protocol", async () => {
    const told = await transcribe(read("docs/runtime.md"), { folder: await installed(), onChange })
    await expect(told).toMatchFileSnapshot(join(root, "docs/runtime.md"))
  })

  it("the guide to simulation", async () => {
    const told = await transcribe(read("docs/simulation.md"), { folder: await installed(), onChange })
    await expect(told).toMatchFileSnapshot(join(root, "docs/simulation.md"))
  })

  it("the guide to experiments", async () => {
    const told = await transcribe(read("docs/experiment.md"), { folder: await installed(), onChange })
    await expect(told).toMatchFileSnapshot(join(root, "docs/experiment.md"))
  })

  it("the guide to transactions", async () => {
    const told = await transcribe(read("docs/transactions.md"), { folder: await installed(), onChange })
    await expect(told).toMatchFileSnapshot(join(root, "docs/transactions.md"))
  })

  it("the guide to judging", async () => {
    // What the program in Go writes, where there is no Go to run it.
    const lines = [
      "{\"_tag\":\"Invoked\",\"operation\":{\"_tag\":\"Write\",\"value\":1},\"process\":\"a\"}",
      "{\"_tag\":\"Ok\",\"process\":\"a\",\"result\":{\"_tag\":\"WriteOk\"}}",
      "{\"_tag\":\"Invoked\",\"operation\":{\"_tag\":\"Read\"},\"process\":\"b\"}",
      "{\"_tag\":\"Ok\",\"process\":\"b\",\"result\":{\"_tag\":\"ReadOk\",\"value\":0}}",
    ]
    const written = `printf '%s\\n' '${lines.join("' '")}' > stale.jsonl`
    const hasGo = spawnSync("go", ["version"]).status === 0
    const instead = new Map(hasGo ? [] : [["go run clients.go > stale.jsonl", written]])
    const told = await transcribe(read("docs/judging.md"), { folder: await installed(), onChange, instead })
    await expect(told).toMatchFileSnapshot(join(root, "docs/judging.md"))
  })

  it.each(["README.md", "docs/command-line.md", "docs/library.md", "docs/liveness.md", "docs/cluster.md"])(
    "%s",
    async (page) => {
      const told = await transcribe(read(page), { folder: await installed(), onChange })
      await expect(told).toMatchFileSnapshot(join(root, page))
    },
  )

  it("compiles whenever a reader runs something", async () => {
    const problems = problemsOf(await installed(), written, AS_INITIALIZED, asked)
    const told = Array.from(problems).flatMap(([path, found]) =>
      found.map(({ message, start }) => ({ message, in: path, at: written.get(path)?.slice(start).split("\n", 1)[0] }))
    )
    expect(told).toEqual([])
  })
})

describe("the tables", () => {
  const rows = (document: string, column: string): ReadonlyArray<ReadonlyArray<string>> =>
    marked.lexer(read(document)).filter((token): token is Tokens.Table => token.type === "table").filter(({ header }) =>
      header.some(({ text }) => text === column)
    )
      .flatMap(({ rows }) => rows.map((row) => row.map(({ text }) => text)))

  it("give the counts that the suites expect", () => {
    const expected = new Map<string, Expected>(
      suites.flatMap(({ configurations, name: suite }) =>
        configurations.map(({ expected, name }) => [`\`${suite}/${name}\``, expected] as const)
      ),
    )
    const results = rows("docs/limits.md", "configuration")
    expect(results.length).toBeGreaterThan(0)
    for (const [, , configuration = "", ...counts] of results) {
      const told = ["distinct", "generated", "depth"].flatMap((name, index) =>
        counts[index] === "" ? [] : [[name, Number(counts[index]?.replaceAll(",", ""))]]
      )
      expect(expected.get(configuration)).toMatchObject({ verdict: "holds", ...Object.fromEntries(told) })
    }
  })

  it.each([...tutorialsWrong, "docs/microservices.md"])("of %s give the lengths that the suites expect", (page) => {
    const lengths = Array.from(read(page).matchAll(/`([\w/-]+)`, (\d+) steps/g))
    expect(lengths.length).toBeGreaterThan(0)
    const expected = new Map<string, Expected>(
      suites.flatMap(({ configurations, name: suite }) =>
        configurations.map(({ expected, name }) => [`${suite}/${name}`, expected] as const)
      ),
    )
    for (const [, configuration = "", steps] of lengths) {
      expect(expected.get(configuration)).toMatchObject({ verdict: "violated", steps: Number(steps) })
    }
  })

  it("name every dependency, and no other", () => {
    const { dependencies, devDependencies } = JSON.parse(read("package.json")) as {
      readonly [kind: string]: { readonly [name: string]: string }
    }
    const named = rows("CONTRIBUTING.md", "package").flatMap(([names = ""]) =>
      Array.from(names.matchAll(/`([^`]+)`/g), ([, name]) => name)
    )
    expect(named.toSorted()).toEqual(Object.keys({ ...dependencies, ...devDependencies }).toSorted())
  })
})
