/**
 * `--core`: a short run over the protocols of the README's table, which searches and fuzzes each of them.
 *
 * @module
 */
import { type Expected, isFuzzed } from "../suite-definition/expected.ts"
import { CORE_PROTOCOLS, type Share } from "./core-protocols.ts"
import { measuredCounts } from "./measured-counts.ts"

/** A configuration of a shipped suite. */
export interface NamedRow {
  readonly suite: string
  readonly configuration: string
  readonly expected: Expected
}

const MAX_GENERATED = 100_000

/** The suites of the core protocols. */
export const CORE_SUITES: ReadonlyArray<string> = Object.keys(CORE_PROTOCOLS)

/** The further suites that `--core` and `--size` check with that of a core protocol. */
export const companionsOf = (suite: string): ReadonlyArray<string> =>
  CORE_SUITES.includes(suite) ? Object.keys(CORE_PROTOCOLS[suite].companions ?? {}) : []

const SHARES: ReadonlyMap<string, Share> = new Map(
  Object.entries(CORE_PROTOCOLS).flatMap(([suite, { companions, share }]) =>
    Object.entries({ [suite]: share, ...companions })
  ),
)

/** Whether a suite is that of a core protocol, or one of its companions. */
export const isCoreSuite = (suite: string): boolean => SHARES.has(suite)

/** Whether a configuration is searched, and generates at most this many states. */
export const isSmall = ({ configuration, expected, suite }: NamedRow, maxGenerated = MAX_GENERATED): boolean => {
  const [, generated = Infinity] = measuredCounts[suite][configuration] ?? []
  return !isFuzzed(expected) && generated <= maxGenerated
}

/** Whether `--core` checks a configuration. */
export const isCore = (row: NamedRow): boolean => {
  const share = SHARES.get(row.suite)
  if (share === undefined) return false
  const { maxGenerated, minus = [], plus } = share
  return plus.includes(row.configuration) || (isSmall(row, maxGenerated) && !minus.includes(row.configuration))
}
