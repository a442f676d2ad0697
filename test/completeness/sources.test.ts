/** The lists that repeat a part of the manifests or the sources. */
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { SUBSET } from "../model-check/proof/subset.ts"
import { engineMutants } from "../mutation/engine-mutants.ts"
import { entryPointSources } from "../package/entry-points.ts"

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8")

it("every dependency has a documented purpose", () => {
  const { dependencies, devDependencies } = JSON.parse(read("package.json"))
  const tools: object = JSON.parse(read("tools/package.json")).devDependencies
  const [table] = /^\| package \|.*\n(?:\|.*\n)+/m.exec(read("docs/internals/extending.md"))!
  const named = table.match(/^\|[^|]*/gm)!.flatMap((cell) =>
    Array.from(cell.matchAll(/`([^`]+)`/g), ([, name]) => name)
  )
  expect(named.toSorted(), "update the table of dependencies in docs/internals/extending.md")
    .toEqual(Object.keys({ ...dependencies, ...devDependencies, ...tools }).toSorted())
})

it("the API reference has every entry point", () => {
  expect(JSON.parse(read("typedoc.json")).entryPoints, "list them in typedoc.json, in the order of package.json")
    .toEqual([...entryPointSources.values()])
})

it("every row of the prover's documented subset has examples", () => {
  const [table] = /\| supported \|\n(?: \* \|.*\n)+/.exec(read("src/system/proof/language.ts"))!
  expect(Object.keys(SUBSET), "give test/model-check/proof/subset.ts the rows of src/system/proof/language.ts")
    .toEqual(table.match(/(?<=^ \* \| )\w[^|]*(?= \|)/gm))
})

it("every mutant of the engine matches one place in its file", () => {
  const outdated = engineMutants.filter(({ file, from }) => read(`model-check/engine/${file}`).split(from).length !== 2)
  expect(outdated, "adapt `from` and `to` in test/mutation/*-mutants.ts to the changed code").toEqual([])
})
