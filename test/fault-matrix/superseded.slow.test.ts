import { expect, it } from "vitest"
import { system } from "../../src/index.ts"
import type { Processes } from "../../src/system/blueprint.ts"
import { withSubjects } from "../../src/system/process/subjects.ts"
import { all } from "../support/replay.ts"
import { type Cell, cellName, cellNamed, cellsOf, environmentOf } from "./cells.ts"
import { checkCell } from "./check-cell.ts"
import type { FaultMatrix } from "./declaration.ts"
import { declaredMatrices } from "./protocols.ts"
import { losingSuperseded } from "./superseded.ts"

const [THOROUGH, BRIEF] = [{ maxStates: 5_000, walks: 30 }, { maxStates: 500, walks: 5 }]

const hasSubjects = (matrix: FaultMatrix): boolean => {
  const { definition } = matrix.system(environmentOf(matrix, { network: matrix.networks[0], faults: [] }))
  return (definition.processes as Processes).some(({ process }) => process.subjectOf !== undefined)
}

/** The cells in which a peer may be absent. Without timing assumptions, it needs no fault for that. */
const outagesOf = (matrix: FaultMatrix): ReadonlyArray<Cell> => {
  const order = matrix.networks.includes("fifo") ? "fifo" : "unordered"
  const cells = cellsOf(matrix).filter(({ faults, network }) => network === order && faults.length < 2)
  const partitions = cells.filter(({ faults }) => faults[0]?.kind === "partitions")
  if (partitions.length > 0) return partitions
  return cells.filter(({ faults }) => faults.every(({ kind }) => all && kind === "crashRecovery"))
}

/** The violations that no assumption of the matrix explains. Its own test checks its witnesses. */
const checked = async (matrix: FaultMatrix, cell: Cell, limit = all ? THOROUGH : BRIEF) => {
  let losses = 0
  const losing = {
    ...losingSuperseded(matrix, () => losses++),
    limits: { safety: limit, progress: limit },
    retries: [],
  }
  const { failures } = await checkCell(losing, cell)
  const violations = failures.filter(({ assumption, kind }) => kind !== "unreached" && assumption === undefined)
  return { losses, violations: violations.map(({ property, sentences }) => ({ property, sentences })) }
}

const rows = (await declaredMatrices()).flatMap(({ matrices, suite }) =>
  matrices.filter(hasSubjects).flatMap((matrix) =>
    outagesOf(matrix).map((cell) => [suite, matrix.title, cellName(cell), matrix] as const)
  )
)

it.each(rows)("%s tolerates the loss of superseded messages (%s; %s)", async (_suite, _title, cell, matrix) => {
  const { losses, violations } = await checked(matrix, cellNamed(cell))
  expect(violations).toEqual([])
  expect(losses).toBeGreaterThan(0)
})

it("the check of safety loses messages: a watcher suspects a connected server whose heartbeats are dropped", async () => {
  const [, , , matrix] = rows.find(([suite]) => suite === "replication/heartbeat")!
  expect((await checked(matrix, cellNamed("fifo"))).violations).toMatchObject([{ property: "accurate" }])
})

it("the check finds a wrong subject: primary-backup blocks if every message supersedes all earlier ones", async () => {
  const [, , cell, matrix] = rows.find(([suite]) => suite === "replication/primary-backup")!
  const wrong: FaultMatrix["system"] = (environment) => {
    const { definition } = matrix.system(environment)
    const processes: Processes = definition.processes
    return system({
      ...definition,
      processes: processes.map(({ name, process }) => ({ name, process: withSubjects(process, () => "any") })),
    })
  }
  expect((await checked({ ...matrix, system: wrong }, cellNamed(cell), THOROUGH)).violations).not.toEqual([])
})
