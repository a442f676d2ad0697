import { expect, it } from "vitest"
import { withExportHints } from "../../../../model-check/cli/load/missing-export.ts"

const fromNode = (name: string, module = "touchstone") =>
  `The requested module '${module}' does not provide an export named '${name}'`
const ALWAYS = "always is returned by variables(…): const { always } = variables({ … })"

it.each([
  [fromNode("always"), `; ${ALWAYS}`],
  [fromNode("leadsTo"), "; leadsTo is returned by variables(…): const { leadsTo } = variables({ … })"],
  [fromNode("send"), "; send is returned by machine(…): const { send } = machine({ … })"],
  [fromNode("Report"), "; if it is a type, write `import type`"],
  [fromNode("toString"), "; if it is a type, write `import type`"],
  [fromNode("always", "./mine.ts"), "; if it is a type, write `import type`"],
  [`a.ts(1,10): error TS2305: Module '"touchstone"' has no exported member 'always'.`, ` ${ALWAYS}`],
  [
    `a.ts(1,10): error TS2724: '"touchstone"' has no exported member named 'always'. Did you mean 'Always'?`,
    ` ${ALWAYS}`,
  ],
  [`a.ts(1,10): error TS2305: Module '"touchstone"' has no exported member 'nonsense'.`, ""],
  [`a.ts(1,10): error TS2305: Module '"effect"' has no exported member 'always'.`, ""],
])("extends %s", (message, hint) => {
  expect(withExportHints(message)).toBe(message + hint)
})
