import { expect, it } from "vitest"
import { outcomeOf } from "../../docs/generator/cell-outcome.ts"
import { cellName, type RoleFault } from "../fault-matrix/cells.ts"
import type { MatrixRecord } from "../fault-matrix/records.ts"

const cell = (...kinds: ReadonlyArray<RoleFault["kind"]>): string =>
  cellName({ network: "fifo", faults: kinds.map((kind) => ({ kind })) })

const cells: MatrixRecord["cells"] = {
  [cell("loss")]: ["exhaustive", "blocks", 0],
  [cell("jumps")]: ["exhaustive", "unsafe", 1],
  [cell("links")]: ["fuzzed", "safe"],
  [cell("loss", "loss")]: ["fuzzed", "unsafe", 2],
  [cell("loss", "links")]: ["exhaustive", "blocks", 2],
  [cell("loss", "jumps")]: ["fuzzed", "safe"],
}

it.each([
  ["breaks no assumption", "safe", cell("links"), []],
  ["was searched exhaustively", "blocks", cell("loss", "links"), [2]],
  ["is worse than its single faults", "unsafe", cell("loss", "loss"), [2, 0]],
  ["was sampled, and missed the violations of its single faults", "unsafe", cell("loss", "jumps"), [0, 1]],
])("labels a cell that %s as %s", (_, outcome, name, broken) => {
  expect(outcomeOf({ cells }, name)).toEqual({ outcome, broken })
})
