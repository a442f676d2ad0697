import { expect, it } from "vitest"
import { importsSimulationFirst } from "../../../../model-check/simulation/base/import-order.ts"

const SIMULATION = `import {\n  simulate,\n} from "touchstone/simulation"`
const LEASE = `import { lease } from "./lease.ts"`

it.each([
  ["it precedes the application", [SIMULATION, LEASE], true],
  ["it follows the runner and types", [`import "node:test"`, `import type { Pool } from 'pg'`, SIMULATION], true],
  ["it follows the application", [LEASE, SIMULATION], false],
  ["it follows a package", [`import "pg"`, SIMULATION], false],
  ["only its types come first", [`import type { World } from "touchstone/simulation"`, LEASE, SIMULATION], false],
  ["its import is dynamic", [`import ("touchstone/simulation")`], false],
])("knows whether the simulation is loaded first if %s", (_, lines, isFirst) => {
  expect(importsSimulationFirst(lines.join("\n"))).toBe(isFirst)
})
