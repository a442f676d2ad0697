import { realpathSync } from "node:fs"
import { expect, it } from "vitest"
import { ImportGraph } from "../../../../model-check/cli/load/import-graph.ts"
import { scratchFolder } from "../../../support/scratch-folder.ts"

const usedBy = (text: string): ReadonlyArray<string> => {
  const folder = scratchFolder({
    "lamp.ts": "export const lamp = 1, watts = 2\nexport default 3",
    "index.ts": `export * from "./lamp.ts"
      export * from "./index.ts"
      export * as lamps from "./lamp.ts"
      export { lamp as bulb, default as first } from "./lamp.ts"`,
    "room.ts": `import { watts } from "./lamp.ts"\nexport const lamp = watts`,
    "shelf.ts": `import { lamp as one } from "./lamp.ts"\nexport { one }`,
    "main.ts": text,
  })
  const imports = new ImportGraph()
  const file = realpathSync(`${folder}/lamp.ts`)
  return ["lamp", "watts", "default"].filter((name) => imports.uses(`${folder}/main.ts`, file, name))
}

it.each([
  [`import { watts } from "./lamp.ts" // lamp`, ["watts"]],
  [`import one, { lamp as two } from "./lamp.js"`, ["lamp", "default"]],
  [`import { watts, bulb, first } from "./index.ts"`, ["lamp", "watts", "default"]],
  [`import { bulb } from "./index.ts"`, ["lamp"]],
  [`import { lamps } from "./index.ts"`, ["lamp", "watts", "default"]],
  [`import * as lamp from "./lamp.ts"\ntest("a lamp", () => lamp.watts)`, ["watts"]],
  [`import * as all from "./lamp.ts"\nObject.values({ ...all })`, ["lamp", "watts", "default"]],
  [`await import("./lamp.ts")`, ["lamp", "watts", "default"]],
  [`import { lamp } from "./room.ts"`, []],
  [`import { lamp, watts as w } from "./lamp.ts"\nexport { lamp, w }\nconsole.log(w)`, ["watts"]],
  ["import { lamp } from './lamp.ts'\nconsole.log(`${lamp}`)\nexport { lamp }", ["lamp"]],
  [`import { one } from "./shelf.ts"`, ["lamp"]],
  [`import type { lamp } from "./lamp.ts"`, []],
  [`export * from "./lamp.ts"\nexport { default as lamp } from "./lamp.ts"`, []],
])("%j uses the exports %j", (text, names) => {
  expect(usedBy(text)).toEqual(names)
})
