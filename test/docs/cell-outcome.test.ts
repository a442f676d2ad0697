import { expect, it } from "vitest"
import { outcomeOf } from "../../docs/generator/cell-outcome.ts"
import { cellName, type RoleFault } from "../fault-matrix/cells.ts"
import type { Evidence, MatrixRecord } from "../fault-matrix/records.ts"

const cell = (...kinds: ReadonlyArray<RoleFault["kind"]>): string =>
  cellName({ network: "fifo", faults: kinds.map((kind) => ({ kind })) })

const first = (property: string, cell: string): Evidence => ({ cell, property, kind: "violated", sentences: [] })

const record: MatrixRecord = {
  title: "",
  properties: ["exclusive", "ends"],
  safety: ["exclusive"],
  walks: { single: 1, pair: 1 },
  assumptions: [
    { text: "both", evidence: [first("ends", cell("loss")), first("exclusive", cell("duplication"))] },
    { text: "safety", evidence: [first("exclusive", cell("jumps"))] },
  ],
  cells: {
    [cell()]: ["exhaustive"],
    [cell("loss")]: ["exhaustive", 0],
    [cell("duplication")]: ["exhaustive", 0],
    [cell("jumps")]: ["exhaustive", 1],
    [cell("links")]: ["exhaustive", 1],
    [cell("loss", "loss")]: ["exhaustive", 0],
    [cell("loss", "duplication")]: ["exhaustive", 0],
    [cell("loss", "jumps")]: ["fuzzed"],
  },
}

it.each([
  ["breaks no assumption", "safe", cell(), []],
  ["precedes the first violation of safety", "blocks", cell("loss"), [0]],
  ["has that violation", "unsafe", cell("duplication"), [0]],
  ["includes the fault of that violation", "unsafe", cell("loss", "duplication"), [0]],
  ["breaks an assumption that protects only safety", "unsafe", cell("links"), [1]],
  ["may violate either kind of property", "fails", cell("loss", "loss"), [0]],
  ["was sampled, and missed the violations of its single faults", "unsafe", cell("loss", "jumps"), [0, 1]],
])("labels a cell that %s as %s", (_, outcome, name, broken) => {
  expect(outcomeOf(record, name)).toEqual({ outcome, broken })
})
