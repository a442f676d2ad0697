/**
 * The names that a page's argument cites: `[[agreement]]` is a property or a lemma, and `[words](bug:NAME)` is a
 * configuration that violates a property. A name that no longer exists is an error, so the prose cannot outlive its checks.
 *
 * @module
 */
import { isFuzzed } from "../../model-check/suite-definition/expected.ts"
import type { Configuration, Suite } from "../../model-check/suite-definition/suite.ts"
import { CORE_PROTOCOLS } from "../../model-check/suites/core-protocols.ts"
import { suites } from "../../model-check/suites/index.ts"
import { proofsOfSuite } from "../../model-check/suites/proofs.ts"
import type { Property } from "../../src/index.ts"
import { markOf } from "../../src/model/properties/mark.ts"
import type { ProofSummary } from "../../src/system/proof/summary.ts"
import { checking } from "./evidence.ts"
import { modelOf } from "./subject.ts"

/** Matches the citation of a property or a lemma, and captures its name. */
export const PROPERTY = /\[\[([^\]]+)\]\]/g

/** Matches the end of a link to a bug, and captures its name. */
export const BUG = /\]\(bug:([^)]+)\)/g

/** A property of a configuration that holds, a statement of a proof, or both. */
export interface CitedProperty {
  readonly name: string
  readonly checked: { readonly property: Property; readonly isOnlyFuzzed: boolean } | undefined
  readonly statement: ProofSummary["statements"][number] | undefined
}

/** A configuration that violates a property. */
export interface CitedBug {
  /** The name in the citation. That of another suite's configuration starts with the suite's name. */
  readonly name: string
  readonly suite: Suite
  readonly configuration: Configuration
  readonly property: string
  readonly steps: number | undefined
}

const citedProperty = (suite: Suite, statements: ProofSummary["statements"], name: string): CitedProperty => {
  const companions = suites.filter((other) => Object.hasOwn(CORE_PROTOCOLS[suite.name]?.companions ?? {}, other.name))
  const rows = [suite, ...companions].flatMap((one) => checking(one, name))
  const statement = statements.find((one) => one.name === name)
  if (rows.length === 0 && statement === undefined) {
    throw new Error(
      `the page of ${suite.name} cites ${name}, which no passing configuration checks and no proof states`,
    )
  }
  const isOnlyFuzzed = rows.every(({ expected }) => isFuzzed(expected))
  // A guarantee may be a mere lemma in a restricted configuration.
  const row = rows.find((one) => markOf(modelOf(one).properties[name]) === undefined) ?? rows[0]
  return { name, statement, checked: row && { property: modelOf(row).properties[name], isOnlyFuzzed } }
}

const citedBug = (own: Suite, name: string): CitedBug => {
  const suite = suites.find((other) => name.startsWith(`${other.name}/`)) ?? own
  const configuration = suite.configurations.find((one) => [one.name, `${suite.name}/${one.name}`].includes(name))
  if (configuration?.expected.verdict !== "violated") {
    throw new Error(`the page of ${own.name} cites the bug ${name}, which is no configuration that violates a property`)
  }
  return { name, suite, configuration, property: configuration.expected.property, steps: configuration.expected.steps }
}

/**
 * The properties and the bugs that a suite's page cites, in the order of their first citations.
 *
 * @throws if one of them does not exist.
 */
export const citationsOf = (
  suite: Suite,
): { readonly properties: ReadonlyArray<CitedProperty>; readonly bugs: ReadonlyArray<CitedBug> } => {
  const { departures = "", whyItWorks = [] } = suite.page ?? {}
  const namesOf = (citation: RegExp): ReadonlyArray<string> => [
    ...new Set(Array.from([...whyItWorks, departures].join(" ").matchAll(citation), ([, name]) => name)),
  ]
  const statements = proofsOfSuite(suite.name).flatMap(({ summary }) => summary().statements)
  return {
    properties: namesOf(PROPERTY).map((name) => citedProperty(suite, statements, name)),
    bugs: namesOf(BUG).map((name) => citedBug(suite, name)),
  }
}
