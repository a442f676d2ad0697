import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"
import { partFor, partOf } from "../../../../model-check/cli/load/partial-index.ts"

const INDEX = import.meta.resolve("effect")
const indexFor = (text: string, url: string): string => partFor("effect", url, () => text)

/** The exports of the partial index that a module with this source receives. */
const exportsFor = async (text: string): Promise<object> => {
  const part = partOf(readFileSync(fileURLToPath(INDEX), "utf8"), indexFor(text, INDEX))
  const source = part.replaceAll(`"./`, `"${new URL(".", INDEX)}`)
  return await import(`data:text/javascript,${encodeURIComponent(source)}`) as object
}

it.each([
  `import { Match, pipe, Schema } from "effect"`,
  `import{Schema as S,Match,pipe}from'effect'`,
  `import {\n  Schema, // { a comment\n  pipe,\n} from "effect"\nexport { Match } from "effect"`,
  `import { "Schema" as S, Match, pipe } from "effect"\nimport * as Trie from "effect/Trie"`,
])("exports only the imported modules, preserving their identity, for %j", async (text) => {
  const [part, { Match, pipe, Schema }] = await Promise.all([exportsFor(text), import("effect")])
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
])("uses the full index if a module also contains %j", (line) => {
  expect(indexFor(`import { Schema } from "effect"\n${line}`, INDEX)).toBe(INDEX)
})

it("uses the full index for a computed specifier", () => {
  expect(indexFor("await import(name)", INDEX)).toBe(INDEX)
})

it("recomputes the part when the resolved URL is already a partial index", () => {
  const [named, all] = [`import { Schema } from "effect"`, `import * as E from "effect"`]
  const part = `${INDEX}?only=Trie`
  expect([indexFor(named, part), indexFor(all, part)]).toEqual([`${INDEX}?only=Schema`, INDEX])
})

it("omits checkStream from Touchstone's index unless it is imported", () => {
  const entryPoint = new URL("../../../../model-check/touchstone.ts", import.meta.url)
  const exported = (names: string) =>
    partOf(
      readFileSync(entryPoint, "utf8"),
      partFor("touchstone", entryPoint.href, () => `import { ${names} } from "touchstone"`),
    )
  expect(exported("variables")).toContain("../src/index.ts")
  expect(exported("variables")).not.toContain("check-stream")
  expect(exported("variables, checkStream")).toContain("check-stream")
})
