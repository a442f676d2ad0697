/**
 * The configurations that a suite must have. These tests build every model, but search none.
 *
 * @module
 */
import { expect, it } from "vitest"
import { checking, evidenceFor, strongest } from "../../docs/generator/evidence.ts"
import { violationsOf } from "../../docs/generator/large-enough.ts"
import { isPorted } from "../../docs/generator/subject.ts"
import { pairwiseMatrix } from "../../model-check/suite-definition/pairwise.ts"
import type { Suite } from "../../model-check/suite-definition/suite.ts"
import { budgetsOf, FAULT_KINDS, namesIn } from "../../model-check/suite-definition/witness.ts"
import { CORE_PROTOCOLS } from "../../model-check/suites/core-protocols.ts"
import { isCore, isCoreSuite } from "../../model-check/suites/core-selection.ts"
import { suites } from "../../model-check/suites/index.ts"
import type { AnyModel, Property } from "../../src/index.ts"
import { markOf } from "../../src/model/properties/mark.ts"
import { smallSymmetricRows, SYMMETRIC_SUITES } from "../model-check/suites/symmetric-rows.ts"
import { GUARANTEES } from "./guarantees.ts"
import { coversFive } from "./node-count.ts"

/** Load balancers are not distributed, and published specifications and tutorials are not our protocols. */
const DISTRIBUTED = /^(commit|consensus|lock|replication|service)\//

/** The suites in which every property that the page explains needs a violation. */
const REFERENCES = /^(commit|consensus|lock|balance|service)\/|redundant-workers|failover/

/** `nobodyElseVotes` checks how a system is built. No bug in a process can add a participant. */
const UNSEEDED: { readonly [suite: string]: ReadonlyArray<string> } = {
  "commit/presumed-abort": ["nobodyElseVotes"],
  "commit/three-phase-commit": ["nobodyElseVotes"],
}

/** A copy in which each model is built only once. The models are collected with it, so they slow no later test down. */
const withBuiltModels = (suite: Suite): Suite => ({
  ...suite,
  configurations: suite.configurations.map((row) => {
    const model = row.model(row.constants)
    return { ...row, model: () => model }
  }),
})

/** Every pair of features and fault kinds is covered by a witness, or excluded for a reason. */
const expectPairs = (suite: Suite): void => {
  const wrong = pairwiseMatrix(suite)
    .filter(({ coveredBy, excluded }) => (coveredBy.length > 0) === (excluded !== undefined))
    .map(({ excluded, names }) => `${names.join(" + ")} is ${excluded ? "covered but excluded" : "not covered"}`)
  expect.soft(wrong, "name each pair either in a row's `covers`, or in the suite's `pairwise.excluded`").toEqual([])

  for (const [names, why] of Object.entries(suite.pairwise?.excluded ?? {})) {
    if (typeof why === "string") continue
    const { constants, model } = suite.configurations.find(({ name }) => name === why.violated)!
    const faults = namesIn(names).filter((name) => FAULT_KINDS.includes(name))
    const missing = faults.filter((fault) => !budgetsOf(model(constants)).has(fault))
    expect.soft(missing, `give ${why.violated} a budget for these faults, since it excludes ${names}`).toEqual([])
  }
}

/** `--core` alone witnesses every pair, because most bugs of real implementations need two features to meet. */
const expectCorePairs = (suite: Suite): void => {
  const core = suite.configurations
    .filter(({ expected, name }) => isCore({ suite: suite.name, configuration: name, expected }))
  const lacking = pairwiseMatrix(suite)
    .filter(({ coveredBy, excluded }) => excluded === undefined && !core.some(({ name }) => coveredBy.includes(name)))
    .map(({ names }) => names.join(" + "))
  expect.soft(lacking, "name each pair in the `covers` of a row that core-protocols.ts selects").toEqual([])
}

/** A property can fail, and passes at a size at which it could have failed. */
const expectEvidence = (suite: Suite): void => {
  const declared = suite.configurations.flatMap(({ constants, model }) => Object.keys(model(constants).properties))
  const checked = [...new Set(declared)].filter((property) => checking(suite, property).length > 0)
  const isViolated = (property: string): boolean => violationsOf(suite, property).length > 0

  const tooSmall = checked.filter(isViolated).filter((property) => {
    const isExplored = strongest(suite, checking(suite, property)).some(({ isFuzzed }) => !isFuzzed)
    return evidenceFor(suite, property).every(({ isFuzzed }) => isFuzzed && isExplored)
  })
  expect.soft(tooSmall, "for each property, add an exhaustive row that holds and is as large as a violating one")
    .toEqual([])

  if (!REFERENCES.test(suite.name)) return
  const unseeded = checked.filter((property) => suite.page?.claims?.[property] !== undefined && !isViolated(property))
  expect.soft(unseeded, "add a seeded bug for each property, or a reason to UNSEEDED in this file").toEqual(
    UNSEEDED[suite.name] ?? [],
  )
}

const isMonitored = ({ processes = [], variables }: AnyModel): boolean =>
  processes.some((name) => "neglected" in variables.state.fields[name].fields)

/** A step rule can be a duty too, but it reads no monitor, and has no parameter. */
const isDutyOfProcess = (property: Property): boolean =>
  markOf(property) === "duty" && "parameters" in property && "process" in property.parameters

/** A system that is built again from its definition keeps its monitors, but loses the invariants that read them. */
const expectDuties = ({ configurations }: Suite): void => {
  const unread = configurations.filter(({ constants, expected, model }) => {
    const built = model(constants)
    return expected.verdict === "holds" && isMonitored(built) && !Object.values(built.properties).some(isDutyOfProcess)
  })
  expect.soft(unread.map(({ name }) => name), "give each of these rows the invariants of its duties").toEqual([])
}

/** A report says that a change is unsafe if it violates a property that has no mark. */
const expectGuarantees = ({ configurations, name: suite }: Suite): void => {
  const unmarked = configurations.flatMap(({ constants, model }) => Object.entries(model(constants).properties))
    .filter(([, property]) => property.sought === "counterexample" && markOf(property) === undefined)
  const remedy =
    "mark each property that a safe change could violate with asLemma, and list the others in guarantees.ts"
  expect.soft(new Set(unmarked.map(([name]) => name)), remedy).toEqual(new Set(GUARANTEES[suite].split(/\s+/)))
}

const expectFiveNodes = ({ configurations }: Suite): void => {
  const hasFive = configurations.some(coversFive)
  expect.soft(hasFive, "add a row with five nodes; a fuzzed one needs `covers` or a `reachable` property").toBe(true)
}

const named = suites.map((suite) => [suite.name, suite] as const)

it.each(named)("model-check/suites/%s.ts has all the rows that it needs", (name, shipped) => {
  const suite = withBuiltModels(shipped)
  if (DISTRIBUTED.test(name)) expectFiveNodes(suite)
  // Ports of public specifications and the code of tutorials are fixed by their sources.
  if (!isPorted(suite) && !name.startsWith("tutorials/")) expectPairs(suite)
  if (name in CORE_PROTOCOLS) expectCorePairs(suite)
  expectEvidence(suite)
  if (name in CORE_PROTOCOLS) expectDuties(suite)
  if (isCoreSuite(name)) expectGuarantees(suite)
  const isSymmetric = smallSymmetricRows(suite).length > 0
  const remedy = isSymmetric ? "add it to" : "unless it has lost its symmetry by mistake, remove it from"
  expect(isSymmetric, `${remedy} SYMMETRIC_SUITES in test/model-check/suites/symmetric-rows.ts`)
    .toBe(SYMMETRIC_SUITES.has(name))
})

it("only existing suites are listed as symmetric", () => {
  const unknown = [...SYMMETRIC_SUITES].filter((listed) => !suites.some(({ name }) => name === listed))
  expect(unknown, "rename or remove these in test/model-check/suites/symmetric-rows.ts").toEqual([])
})

it("the core protocols and the token lock have a size", () => {
  const sized = suites.filter(({ size }) => size !== undefined).map(({ name }) => name)
  expect(sized.toSorted(), "give each core suite a `size`, and name any other suite with one in this test")
    .toEqual([...Object.keys(CORE_PROTOCOLS), "lock/token-lock"].toSorted())
})
