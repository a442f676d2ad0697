/** The lists from which the slow tests and the conformance tests take their protocols and seeded bugs. */
import { describe, expect, it } from "vitest"
import { isPorted } from "../../docs/generator/subject.ts"
import { kindOf } from "../../model-check/suite-definition/failure-kind.ts"
import type { Suite } from "../../model-check/suite-definition/suite.ts"
import { CORE_SUITES } from "../../model-check/suites/core-selection.ts"
import { suites } from "../../model-check/suites/index.ts"
import { schedules, unobservable } from "../conformance/whole/schedules.ts"
import { NOT_DEPLOYABLE, protocols } from "../endurance/protocols/index.ts"
import { cellName, cellsOf } from "../fault-matrix/cells.ts"
import { declaredMatrices } from "../fault-matrix/protocols.ts"
import { recordsOf } from "../fault-matrix/records.ts"
import { MISSED as MISSED_BY_FUZZER, MISSED_BY_GUIDED_WALKS } from "../fuzz/known-misses.ts"
import * as primaryBackup from "../model-check/conformance/primary-backup-bugs.ts"
import { tutorials } from "../model-check/conformance/subjects/taught-designs.ts"
import { FITS, MISSED, MISSED_BY_CORE, NOT_IN_RULES } from "../planting/exceptions.ts"
import { FURTHER_BUGS } from "../planting/further-bugs.ts"

const declared = await declaredMatrices()
const withMatrix = declared.map(({ suite }) => suite)

const hasProcesses = ({ configurations }: Suite): boolean =>
  configurations.some(({ constants, model }) => model(constants).processes !== undefined)

/** The suites that have a fault matrix, or need one. */
const systems = suites
  .filter((suite) => withMatrix.includes(suite.name) || (!isPorted(suite) && hasProcesses(suite)))
  .map(({ name }) => name)
  .toSorted()

const violatingRows = ({ configurations, name: suite }: Suite): ReadonlyArray<string> =>
  configurations.filter(({ expected }) => expected.verdict === "violated").map(({ name }) => `${suite}/${name}`)

it("every protocol with processes has a fault matrix", () => {
  expect(withMatrix, "export its `matrices` from test/fault-matrix/FAMILY/NAME.ts").toEqual(systems)
})

describe.each(
  declared.flatMap(({ matrices, suite }) => matrices.map((matrix) => [suite, matrix.title, matrix] as const)),
)("the fault matrix of %s: %s", (suite, title, matrix) => {
  const { assumptions = [], cells = {} } = recordsOf(suite).find((one) => one.title === title) ?? {}
  const command = `npm run fault-matrix -- ${suite} --pairs`

  it("has a result for every cell", () => {
    expect(Object.keys(cells), `run ${command} --missing`).toEqual(cellsOf(matrix).map(cellName))
  })

  it("needs each of its assumptions", () => {
    const needed = assumptions.filter(({ evidence }) => evidence.length > 0)
    expect(needed.map(({ text }) => text), `run ${command}, and remove any assumption that explains no failure`)
      .toEqual(matrix.assumptions.map(({ text }) => text))
  })
})

it("every protocol that can be deployed has an endurance test", () => {
  const listed = [...new Set(protocols.map(({ suite }) => suite)), ...Object.keys(NOT_DEPLOYABLE)]
  // The tutorials' protocols are flawed on purpose.
  expect(listed.toSorted(), "add a row in test/endurance/protocols, or a reason to NOT_DEPLOYABLE in its index.ts")
    .toEqual(systems.filter((name) => !name.startsWith("tutorials/")))
})

it("every violation of a system with conformance tests has a schedule, or a reason why no history reveals it", () => {
  const tested = new Set([
    "replication/raft-cluster",
    "replication/raft-reads",
    "lock/pessimistic-lock",
    "service/shop",
  ])
  const violations = suites.filter(({ name }) => tested.has(name)).flatMap(violatingRows)
  const exempt = Object.keys(unobservable).toSorted()
  expect(exempt, "list each in `schedules` or `unobservable` of test/conformance/whole/schedules.ts")
    .toEqual(violations.filter((row) => !Object.hasOwn(schedules, row)).toSorted())
})

it("each violating configuration of a tutorial has a design", () => {
  const taught = suites.filter(({ name }) => name.startsWith("tutorials/")).flatMap(({ configurations, name }) =>
    configurations.filter(({ expected, name: row }) => expected.verdict === "violated" && !row.startsWith("sabotage-"))
      .map((one) => `${name}/${one.name}`)
  )
  const designs = tutorials.flatMap(({ bugs, name }) => Object.keys(bugs).map((bug) => `${name}/${bug}`))
  expect(new Set(designs), "update `tutorials` in test/model-check/conformance/subjects/taught-designs.ts").toEqual(
    new Set(taught),
  )
})

it("every seeded bug of primary-backup is tried with its kit", () => {
  const { configurations } = suites.find(({ name }) => name === "replication/primary-backup")!
  const bugs = configurations.flatMap(({ name }) => name.match(/(?<=^sabotage-).*/) ?? [])
  const listed = [...Object.keys(primaryBackup.found), ...primaryBackup.unobservable, ...primaryBackup.missed]
  expect(listed.toSorted(), "list each once in test/model-check/conformance/primary-backup-bugs.ts").toEqual(
    bugs.toSorted(),
  )
})

const plantedBugs = ({ configurations, name: suite, page }: Suite): ReadonlyArray<string> => {
  const violating = configurations.filter(({ expected }) => expected.verdict === "violated")
  const seeded = violating.filter(({ name }) => kindOf(page, name) === "seeded")
  return [...seeded, ...FURTHER_BUGS[suite] ?? []].map(({ name }) => `${suite}/${name.replace("sabotage-", "")}`)
}

it("only existing bugs are exempt from planting", () => {
  const bugs = new Set(suites.filter(({ name }) => CORE_SUITES.includes(name)).flatMap(plantedBugs))
  const unknown = Object.keys({ ...NOT_IN_RULES, ...MISSED, ...MISSED_BY_CORE, ...FITS }).filter((key) =>
    !bugs.has(key)
  )
  expect(unknown, "rename or remove these in test/planting/exceptions.ts").toEqual([])
})

it("only existing bugs are known misses of the fuzzer", () => {
  const bugs = new Set(suites.flatMap(violatingRows))
  const unknown = [...MISSED_BY_FUZZER, ...MISSED_BY_GUIDED_WALKS].filter((name) => !bugs.has(name))
  expect(unknown, "rename or remove these in test/fuzz/known-misses.ts").toEqual([])
})
