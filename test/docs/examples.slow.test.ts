import { readFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { problemsOf } from "../compiler.ts"
import { doors } from "../doors.ts"
import { examples, tested } from "./examples.ts"

const root = new URL("../../", import.meta.url).pathname

describe("the examples in doc comments, and on the pages about limits and state explosion", () => {
  it.each(examples)("$name", async ({ name }) => {
    await expect(import(`example:${name}`)).resolves.toBeDefined()
  })
})

describe("an example", () => {
  it("has its comments turned into tests", () => {
    const code =
      "import { a } from \"a\"\n\nconst b = a // 1\nb // => 2\nb.text\n// => `x\n//  y`\n\n// Then:\nb.c() // => { d: 3 }\n"
    expect(tested({ name: "a", code }).split("\n")).toEqual([
      "import { expect } from \"vitest\"",
      "import { a } from \"a\"",
      "const b = a",
      "expect(b).toStrictEqual(( 2",
      "))",
      "expect(b.text).toStrictEqual(( `x",
      " y`",
      "))",
      "expect(b.c()).toStrictEqual(( { d: 3 }",
      "))",
      "",
    ])
  })

  it("that tests nothing is refused", () => {
    expect(() => tested({ name: "a", code: "f(1)\n" })).toThrow("without a value")
    expect(() => tested({ name: "a", code: "const a = 1 // => 1\n" })).toThrow("no expression")
  })
})

it("the compiler accepts the examples as a reader would write them", () => {
  const { compilerOptions } = JSON.parse(readFileSync(join(root, "tsconfig.json"), "utf8")) as {
    readonly compilerOptions: object
  }
  const paths = Object.fromEntries(Array.from(doors, ([name, file]) => [name, [`./${file}`]]))
  const codes = new Map(examples.map(({ code }, index) => [`example-${index}.ts`, code]))
  const problems = Array.from(problemsOf(root.slice(0, -1), codes, { ...compilerOptions, paths }).values())
    .flatMap((found, index) => found.map(({ message }) => `${examples[index]?.name}: ${message}`))
  expect(problems).toEqual([])
})
