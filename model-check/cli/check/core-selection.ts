/**
 * `--core`: a short run over the protocols of the README's table, which searches and fuzzes each of them.
 *
 * @module
 */
import { isFuzzed } from "../../suite-definition/expected.ts"
import { CORE_PROTOCOLS } from "../../suites/core-protocols.ts"
import { measuredCounts } from "../../suites/measured-counts.ts"
import type { Planned } from "../load/selection.ts"

const MAX_GENERATED = 100_000

/** The suites that `--core` checks. */
export const CORE_SUITES: ReadonlyArray<string> = Object.keys(CORE_PROTOCOLS)

/** Whether `--core` checks a configuration of one of these suites. */
export const isCore = ({ configuration, expected, suite }: Planned): boolean => {
  const { maxGenerated = MAX_GENERATED, minus = [], plus } = CORE_PROTOCOLS[suite].share
  const [, generated = Infinity] = measuredCounts[suite][configuration] ?? []
  const isSmall = !isFuzzed(expected) && generated <= maxGenerated
  return plus.includes(configuration) || (isSmall && !minus.includes(configuration))
}
