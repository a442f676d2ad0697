import { execFileSync } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterAll, expect, it } from "vitest"
import { indexFor, partOf } from "../../../model-check/cli/effect-index.ts"

const INDEX = import.meta.resolve("effect")

/** What a module can import of the part that it is given. */
const given = async (text: string): Promise<object> => {
  const part = partOf(readFileSync(fileURLToPath(INDEX), "utf8"), indexFor(text, INDEX))
  const source = part.replaceAll(`"./`, `"${new URL(".", INDEX)}`)
  return await import(`data:text/javascript,${encodeURIComponent(source)}`) as object
}

it.each([
  `import { Match, pipe, Schema } from "effect"`,
  `import{Schema as S,Match,pipe}from'effect'`,
  `import {\n  Schema, // { a comment\n  pipe,\n} from "effect"\nexport { Match } from "effect"`,
  `import { "Schema" as S, Match, pipe } from "effect"\nimport * as Trie from "effect/Trie"`,
])("gives the very same modules, and no others, for %j", async (text) => {
  const [part, { Match, pipe, Schema }] = await Promise.all([given(text), import("effect")])
  expect(Object.entries({ Match, pipe, Schema }).map(([name, value]) => Reflect.get(part, name) === value))
    .toEqual([true, true, true])
  expect(part).not.toHaveProperty("Trie")
})

it.each([
  `import * as E from "effect"`,
  `export * from "effect"`,
  `const E = await import("effect")`,
  "const E = await import(`effect`)",
  `const E = require('effect')`,
  `import { Trie /* } */ } from "effect"`,
])("gives all where a module also says %j", (line) => {
  expect(indexFor(`import { Schema } from "effect"\n${line}`, INDEX)).toBe(INDEX)
})

it("gives all where the text does not say what is asked for", () => {
  expect(indexFor("await import(name)", INDEX)).toBe(INDEX)
})

const folder = mkdtempSync(join(tmpdir(), "touchstone-start-"))
afterAll(() => rmSync(folder, { recursive: true }))

it("lets a check start without what it does not use", () => {
  const [main, language] = ["model-check/main.ts", "src/index.ts"].map((path) =>
    fileURLToPath(new URL(`../../../${path}`, import.meta.url))
  )
  writeFileSync(
    join(folder, "clock.ts"),
    `import { Match, Schema } from "effect"
    import { variables } from ${JSON.stringify(language)}
    const { action, model } = variables({ on: Schema.Boolean })
    const flip = action((s) => ({ on: Match.value(s.on).pipe(Match.when(true, () => false), Match.orElse(() => true)) }))
    export default model({ name: "lamp", initial: { on: false }, actions: { flip }, properties: {} })`,
  )
  // Each thread notes what it resolves, behind the hooks of the command.
  writeFileSync(
    join(folder, "note.cjs"),
    `const node = require("node:module"), { registerHooks } = node
    const { appendFileSync } = require("node:fs")
    const note = (url) => appendFileSync(__dirname + "/loaded", url + "\\n")
    node.registerHooks = ({ load, resolve }) =>
      registerHooks({ resolve, load: (url, ...rest) => (note(url), load(url, ...rest)) })`,
  )
  const args = ["--require", join(folder, "note.cjs"), main!, "check", join(folder, "clock.ts")]
  expect(execFileSync(process.execPath, args, { encoding: "utf8" })).toContain("2 distinct states")
  const loaded = readFileSync(join(folder, "loaded"), "utf8").split("\n")
  const among = (...ends: ReadonlyArray<string>) => ends.filter((end) => loaded.some((url) => url.endsWith(end)))
  expect(among("/effect/dist/Match.js", "/cli/checking.ts")).toHaveLength(2)
  expect(among("/effect/dist/index.js", "/effect/dist/Trie.js", "/cli/judge.ts", "/report/page.ts", "/report/dot.ts"))
    .toEqual([])
})
