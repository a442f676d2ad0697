import { Effect } from "effect"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { afterAll, beforeAll, expect, it } from "vitest"
import { testSource } from "../../../model-check/cli/explore/test-source.ts"
import { select } from "../../../model-check/cli/load/selection.ts"

const folder = mkdtempSync(join(tmpdir(), "touchstone-test-source-"))
const before = process.cwd()
beforeAll(() => process.chdir(folder))
afterAll(() => {
  process.chdir(before)
  rmSync(folder, { recursive: true })
})

const urlOf = (specifier: string): string => JSON.stringify(import.meta.resolve(specifier))
const DEFINITIONS = `import { Schema } from ${urlOf("effect")}
import { variables } from ${urlOf("../../../src/index.ts")}
import { suite } from ${urlOf("../../../model-check/suite-definition/suite.ts")}
const { action, model } = variables({ on: [false, true] })
const lamp = ({ size }) => model({ name: "lamp " + size, initial: { on: false }, actions: { light: action(() => ({ on: true })) } })
const lamps = suite({
  name: "lamps", description: "", source: "", constants: { size: Schema.Int },
  configurations: [{ name: "small", constants: { size: 1 }, model: lamp, expected: { verdict: "holds" } }],
})
`

it.each([
  ["default-suite", "export default lamps", { size: "2" }],
  ["named-suite", "export { lamps as suite }", { size: "2" }],
  ["listed-suite", "export const all = [0, lamps]", { size: "2" }],
  ["default-model", "export default lamp({ size: 2 })", {}],
  ["named-model", "export const test = lamp({ size: 2 })", {}],
  ["listed-model", "export default [lamp({ size: 2 })]", {}],
])("the explorer's test imports the model of %s.mts", async (name, exports, settings) => {
  writeFileSync(`${name}.mts`, DEFINITIONS + exports)
  const { selected } = await Effect.runPromise(select([], [`${name}.mts`], settings, true))
  const { lines, model } = await Effect.runPromise(testSource(selected[0]))
  writeFileSync(`${name}.test.mts`, [...lines, `export default ${model}`].join("\n"))
  expect((await import(pathToFileURL(`${name}.test.mts`).href)).default.name).toBe("lamp 2")
})
