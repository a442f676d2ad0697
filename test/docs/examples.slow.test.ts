import { readFileSync } from "node:fs"
import { registerHooks } from "node:module"
import { join } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"
import { afterAll, describe, expect, it } from "vitest"
import { starterOf } from "../../docs/generator/kit-section.ts"
import { PLANS } from "../fuzz/references.ts"
import { entryPointSources } from "../package/entry-points.ts"
import { problemsOf } from "../support/compiler.ts"
import { examples, moduleOf, tested } from "./examples.ts"

const root = fileURLToPath(new URL("../../", import.meta.url))

/** Each example runs as a module in the root folder, from which it imports the sources by the package's name. */
const modules = new Map(examples.map((example, at) => [pathToFileURL(join(root, `example-${at}.js`)).href, example]))

const hooks = registerHooks({
  resolve: (specifier, context, next) => {
    if (modules.has(specifier)) return { url: specifier, shortCircuit: true }
    const entryPoint = modules.has(context.parentURL ?? "") ? entryPointSources.get(specifier) : undefined
    return next(entryPoint === undefined ? specifier : `./${entryPoint}`, context)
  },
  load: (url, context, next) => {
    const example = modules.get(url)
    return example ? { format: "module", source: moduleOf(example), shortCircuit: true } : next(url, context)
  },
})
afterAll(() => hooks.deregister())

describe("the examples in doc comments, and on the pages about protocols and state explosion", () => {
  it.each(Array.from(modules, ([url, { name }]) => ({ name, url })))("$name", async ({ url }) => {
    await expect(import(url)).resolves.toBeDefined()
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

  it("is rejected if it asserts nothing", () => {
    expect(() => tested({ name: "a", code: "f(1)\n" })).toThrow("without a value")
    expect(() => tested({ name: "a", code: "const a = 1 // => 1\n" })).toThrow("no expression")
  })
})

it("the compiler accepts the examples and the starters as a reader would write them", () => {
  const { compilerOptions } = JSON.parse(readFileSync(join(root, "tsconfig.json"), "utf8")) as {
    readonly compilerOptions: object
  }
  const paths = Object.fromEntries(Array.from(entryPointSources, ([name, file]) => [name, [`./${file}`]]))
  const all = [...examples, ...Object.keys(PLANS).map((name) => ({ name, code: starterOf(name) }))]
  const codes = new Map(all.map(({ code }, index) => [`example-${index}.ts`, code]))
  codes.set("port.ts", "export declare const createPort: any, createBalancer: any")
  const problems = Array.from(problemsOf(root.slice(0, -1), codes, { ...compilerOptions, paths }).values())
    .flatMap((found, index) => found.map(({ message }) => `${all[index]?.name}: ${message}`))
  expect(problems).toEqual([])
})
