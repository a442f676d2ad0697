/**
 * `--core`: a short run over the protocols of the README's table, which searches and fuzzes each of them.
 *
 * @module
 */
import { type Expected, isFuzzed } from "../suite-definition/expected.ts"
import { CORE_PROTOCOLS } from "./core-protocols.ts"
import { measuredCounts } from "./measured-counts.ts"

/** A configuration of a shipped suite. */
interface NamedRow {
  readonly suite: string
  readonly configuration: string
  readonly expected: Expected
}

const MAX_GENERATED = 100_000

/** The suites that `--core` checks. */
export const CORE_SUITES: ReadonlyArray<string> = Object.keys(CORE_PROTOCOLS)

/** Whether a configuration is searched, and generates at most this many states. */
export const isSmall = ({ configuration, expected, suite }: NamedRow, maxGenerated = MAX_GENERATED): boolean => {
  const [, generated = Infinity] = measuredCounts[suite][configuration] ?? []
  return !isFuzzed(expected) && generated <= maxGenerated
}

/** Whether `--core` checks a configuration. */
export const isCore = (row: NamedRow): boolean => {
  if (!CORE_SUITES.includes(row.suite)) return false
  const { maxGenerated, minus = [], plus } = CORE_PROTOCOLS[row.suite].share
  return plus.includes(row.configuration) || (isSmall(row, maxGenerated) && !minus.includes(row.configuration))
}
