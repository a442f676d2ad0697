import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"
import { partFor, partOf } from "../../../../model-check/cli/load/partial-index.ts"

const INDEX = import.meta.resolve("effect")
const indexFor = (text: string, url: string): string => partFor("effect", url, () => text)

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

it("gives as much of the index as is needed where another part has led there", () => {
  const [named, all] = [`import { Schema } from "effect"`, `import * as E from "effect"`]
  const part = `${INDEX}?only=Trie`
  expect([indexFor(named, part), indexFor(all, part)]).toEqual([`${INDEX}?only=Schema`, INDEX])
})

it("leaves out of our own index the stream of a check, unless it is named", () => {
  const door = new URL("../../../../model-check/touchstone.ts", import.meta.url)
  const exported = (names: string) =>
    partOf(readFileSync(door, "utf8"), partFor("touchstone", door.href, () => `import { ${names} } from "touchstone"`))
  expect(exported("variables")).toContain("../src/index.ts")
  expect(exported("variables")).not.toContain("check-stream")
  expect(exported("variables, checkStream")).toContain("check-stream")
})
