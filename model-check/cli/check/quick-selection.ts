/**
 * `--quick`: a short run over the best-known protocols.
 *
 * @module
 */
import type { Suite } from "../../suite-definition/suite.ts"
import type { Planned, WholeSuite } from "../load/selection.ts"

const DEFAULT_SUITES = /^(commit\/two-phase-commit$|consensus\/single-decree-paxos$|lock\/|balance\/)/

/** The default targets, among all shipped suites. */
export const quickTargets = (suites: ReadonlyArray<Suite>): ReadonlyArray<string> =>
  suites.map(({ name }) => name).filter((name) => DEFAULT_SUITES.test(name))

/** The most generated states that a configuration may pin. Paxos with three acceptors is just below it. */
const MAX_GENERATED = 1_100_000

/** These are below that limit, but would add a quarter to the time of the run. */
const SLOW: ReadonlySet<string> = new Set([
  "lock/leader-election/partitioned-2",
  "lock/leader-election/restarts-after-timeout-2",
  "lock/leader-election/sabotage-accepts-late-confirmation",
  "lock/leader-election/sabotage-accepts-old-response",
])

const isQuick = ({ configuration, expected, suite }: Planned): boolean =>
  !SLOW.has(`${suite}/${configuration}`) &&
  (expected.verdict === "violated" || (expected.fuzz === undefined && (expected.generated ?? 0) <= MAX_GENERATED))

/** Keeps some configurations, by default those that are neither fuzzed nor large. If there are none, it keeps all. */
export const quickSelection = (
  planned: ReadonlyArray<Planned>,
  whole: ReadonlyArray<WholeSuite>,
  isKept = isQuick,
): { readonly planned: ReadonlyArray<Planned>; readonly whole: ReadonlyArray<WholeSuite> } => {
  if (!planned.some(isKept)) return { planned, whole }
  const partial = new Set(planned.filter((one) => !isKept(one)).map(({ suite }) => suite))
  return {
    planned: planned.filter(isKept),
    whole: whole.map((suite) => ({ ...suite, isPart: suite.isPart || partial.has(suite.name) })),
  }
}
