/**
 * The table of the core protocols, in the README and on the home page. Each cell is derived from its evidence: the
 * proofs and the kits' guides. Every protocol is checked and fuzzed, so these have no columns.
 *
 * @module
 */
import { isFuzzed } from "../../model-check/suite-definition/expected.ts"
import type { Suite } from "../../model-check/suite-definition/suite.ts"
import { CORE_PROTOCOLS, type CoreProtocol } from "../../model-check/suites/core-protocols.ts"
import { suites } from "../../model-check/suites/index.ts"
import { proofsOfSuite } from "../../model-check/suites/proofs.ts"
import { fuzzedProperties } from "../../test/fuzz/references.ts"
import { largeEnough } from "./evidence.ts"
import { kitOf } from "./kit-section.ts"

/** Where the table's links lead, which differs between the repository and the site. */
export interface Urls {
  readonly ofSuite: (name: string) => string
  readonly ofGuide: (file: string) => string
}

const [YES, NO] = ["✓", "–"]

/**
 * @throws unless each main property has an exhaustive configuration that checks it and is large enough for it to fail,
 *   and fast-check fuzzes one of them.
 */
const assertCheckedAndFuzzed = (suite: Suite, { properties }: CoreProtocol): void => {
  const unchecked = properties.find((name) => largeEnough(suite, name).every(({ expected }) => isFuzzed(expected)))
  if (unchecked !== undefined) {
    throw new Error(
      `the reference table names ${unchecked}, but ${suite.name} has no exhaustive configuration that checks it and is as large as one that violates it`,
    )
  }
  if (!fuzzedProperties(suite).some((name) => properties.includes(name))) {
    throw new Error(`the reference table names ${suite.name}, but fast-check fuzzes none of its main properties`)
  }
}

const provedCell = (suite: Suite, { provedOnly }: CoreProtocol, { ofGuide }: Urls): string => {
  if (proofsOfSuite(suite.name).length === 0) return NO
  return provedOnly === undefined ? YES : `[${provedOnly}](${ofGuide("docs/proofs.md")}#shipped-proofs)`
}

const kitCell = (suite: Suite, { ofGuide }: Urls): string => {
  const kit = kitOf(suite)
  return kit === undefined ? NO : `[${YES}](${ofGuide(kit.guide)}#${kit.anchor})`
}

/**
 * The table, as Markdown.
 *
 * @throws if a row names a suite or a property for which there is no evidence.
 */
export const referenceTable = (urls: Urls, protocols = CORE_PROTOCOLS): string => {
  const rows = Object.entries(protocols).map(([name, protocol]) => {
    const suite = suites.find((suite) => suite.name === name)
    if (suite === undefined) throw new Error(`the reference table names ${name}, which is not a suite`)
    assertCheckedAndFuzzed(suite, protocol)
    const cells = [
      `[${protocol.label}](${urls.ofSuite(name)})`,
      provedCell(suite, protocol, urls),
      kitCell(suite, urls),
    ]
    return `| ${cells.join(" | ")} |`
  })
  return ["| protocol | proved | kit |", "|---|:-:|:-:|", ...rows].join("\n")
}
