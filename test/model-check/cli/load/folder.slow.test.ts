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
