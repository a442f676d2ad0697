import { realpathSync } from "node:fs"
import { expect, it } from "vitest"
import { ImportGraph } from "../../../../model-check/cli/load/import-graph.ts"
import { ModelDeclarations } from "../../../../model-check/cli/load/model-declarations.ts"
import { scratchFolder } from "../../../support/scratch-folder.ts"

const unusedIn = (text: string): ReadonlyArray<string> => {
  const folder = scratchFolder({
    "lamp.ts": "export const lamp = (watts: number) => model({ watts })\nexport const label = () => `lamp`",
    "index.ts": `export * from "./lamp.ts"\nexport { lamp as bulb } from "./lamp.ts"`,
    "main.ts": text,
  })
  return new ModelDeclarations(new ImportGraph()).unusedIn(realpathSync(`${folder}/main.ts`)).map(({ name }) => name)
}

it.each([
  ["one", "const one: AnyModel = model({ one: (s) => s.one })"],
  ["one", "const one = () => bank.model({})\nexport { one }"],
  ["one", "export function one(size) { if (size > 0) return model({}) }"],
  ["one", "export function one(size) { const built = model({ size }); return built }"],
  ["one", "const one = [1, 2].map((size) => model({ size }))"],
  ["one", `import { variant as changed } from "touchstone"\nconst one = changed(base, {})`],
  ["one", `import { lamp } from "./index.ts"\nconst one = lamp(60)`],
  ["one", `import { bulb } from "./index.ts"\nconst one = [60].flatMap((watts) => [bulb(watts)])`],
  ["one", `import * as lamps from "./index.ts"\nconst one = lamps.bulb(60)`],
  ["one", `import * as T from "touchstone"\nconst one = T.variant(base, {})`],
  ["line 2", "const size = 1\nbank(size).model({})"],
  ["default", "const one = model({})\nexport default { one }"],
])("finds %s in %j", (name, text) => {
  expect(unusedIn(text)).toEqual([name])
})

it.each([
  "const one = model({})\nawait holds(one)",
  "export const run = () => check(model({}))",
  `export const user = mongoose.model("User", schema)`,
  `import { view } from "./missing.ts"\nexport const page = () => view(state)`,
  `import { label } from "./index.ts"\nconst one = label()`,
  `import * as lamps from "./index.ts"\nconst one = lamps.label()`,
  `import * as lamps from "./index.ts"\nconst bulb = "label"\nconst one = lamps[bulb]()`,
  "export const loop = () => loop()",
  "export default function one() { return model({}) }\nawait holds(one())",
  "// const one = model({})",
])("finds nothing in %j", (text) => {
  expect(unusedIn(text)).toEqual([])
})
