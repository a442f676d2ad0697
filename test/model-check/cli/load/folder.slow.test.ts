import { expect, it } from "vitest"
import { scratchFolder } from "../../../support/scratch-folder.ts"
import { touchstone } from "../../touchstone.ts"

const SOURCES = new URL("../../../../src/index.ts", import.meta.url).href

it("checks each model of a folder once, and names the files that it skips", async () => {
  const folder = scratchFolder({
    // The package may not be built, so this file never runs its import of it.
    "language.ts": `
      import { variables } from "${SOURCES}"
      export const { action, always, model } = variables({ on: [false, true] })
      export const load = () => require("touchstone")`,
    "lamp.ts": `import { action, always, model } from "./language.ts"
      export const lamp = model({
        name: "lamp",
        initial: { on: false },
        actions: { turnOn: action(() => ({ on: true })) },
        properties: { dark: always((s) => !s.on) },
      })`,
    "reexports.ts": `export * from "./lamp.ts"`,
    "server.ts": `export const port = 1\nthrow new Error("a server would start here")`,
  })
  const { status, stderr, stdout } = await touchstone("check", folder, "--strict")
  expect(stdout.match(/violated +dark/g)).toHaveLength(1)
  expect(stderr).toMatch(/skipped files whose imports do not lead to Touchstone: .*server\.ts\n/)
  expect(stderr).toMatch(/skipped files that export no model: .*language\.ts\n/)
  expect(status).toBe(1)
})

const LAMP = `import { variables } from "${SOURCES}"
  export const load = () => require("touchstone")
  const { action, always, model } = variables({ on: [false, true] })
  const lamp = (isDark) => model({
    name: "lamp",
    initial: { on: false },
    actions: { toggle: action((s) => ({ on: !s.on })) },
    properties: { dark: always((s) => !isDark || !s.on) },
  })
  export const lit = lamp(false)
`

it("rejects a folder with models that nothing checks, and names only those", async () => {
  const folder = scratchFolder({
    "package.json": JSON.stringify({ type: "module" }),
    "models/hidden.ts": `${LAMP}const dark = lamp(true)`,
    "models/index.ts": `export { unused } from "./made.ts"\nexport * from "./shade.ts"`,
    "models/made.ts": `${LAMP}export const unused = () => lamp(true)\nexport const tested = () => lamp(true)`,
    "models/nightly.ts": `${LAMP}export const large = process.env.LAMPS ? lamp(true) : undefined`,
    "models/script.ts": `import { tested } from "./made.ts"\nconst forgotten = tested()`,
    "models/shade.ts": `${LAMP}export const shade = () => lamp(true)`,
    "models/spare.ts": `${LAMP}export const spare = () => lamp(true)`,
    "test/spare.test.ts": `import { spare } from "../models/spare.ts"`,
  })
  const { status, stderr } = await touchstone("check", `${folder}/models`)
  expect(stderr.replaceAll(`${folder}/models/`, "")).toContain(
    "nothing checks the model of dark in hidden.ts, unused in made.ts, shade in shade.ts, forgotten in script.ts;",
  )
  expect(status).toBe(2)
})
