/**
 * The warnings of a search without a violation, some of which show that it has not tested what its scenario says.
 *
 * @module
 */
import { Struct } from "effect"
import type { SimulationWarning } from "../base/simulation-warning.ts"
import { splitsWrites } from "../scheduling/facts.ts"
import { FAULTS } from "../scheduling/options.ts"
import type { Progress } from "../search/progress.ts"

/**
 * Whether a limit may have ended the search before it has tried a fault. An exhaustive search without a bound has seen
 * little beyond the plain schedule, so it cannot tell that a fault is impossible.
 */
const isUntried = ({ bound, offered, session: { settings } }: Progress, fault: typeof FAULTS[number]): boolean =>
  // A failover is offered from the first step on.
  offered.has(fault) || (settings.search !== "random" && !bound && fault !== "failover")

const NEEDS_REDIS = "It needs a Redis server of world.server or world.redis."
const NEEDS_CALL = "It spares reliable processes, and needs a call or a timer to act on."
const NEEDS_DATE =
  "It affects only a process, node or handler that reads the date and is not reliable. A date that a module has saved earlier is not seen."

const unusedBudgets = (progress: Progress, limit: string | undefined): ReadonlyArray<SimulationWarning> => {
  const { faults, session: { settings } } = progress
  return FAULTS.filter((fault) => settings.faults[fault] > 0 && faults[fault] === undefined).map((target) => {
    const warning = (remedy: string): SimulationWarning => ({
      kind: "unusedBudget",
      target,
      message: `the fault of faults.${target} happened in no execution. ${remedy}`,
    })
    const isEarly = limit !== undefined && isUntried(progress, target)
    if (isEarly) return warning("The search may need a higher limit to reach it.")
    // Not to read the date is the usual repair, and the budget then guards against a regression.
    if (target === "skew" || target === "jump") return warning(NEEDS_DATE)
    const need = target === "failover" ? NEEDS_REDIS : NEEDS_CALL
    return { ...warning(`${need} If none applies, pass { faults: { ${target}: 0 } }.`), prevents: "pass" }
  })
}

/**
 * Lists them with causes before their effects: a handler that would keep its memory may leave a crash budget unused.
 *
 * @param limit - the limit that has ended the search, if any.
 */
export const warningsOfSearch = (progress: Progress, limit: string | undefined): ReadonlyArray<SimulationWarning> => {
  const { facts, hasFibers, passed, session: { assumptions, warnings } } = progress
  // A scenario with fibers needs no remote, but one that has remotes must call them.
  const vacuity = passed > 0 && (assumptions.isDisconnected || !hasFibers) ? assumptions.warning : undefined
  const all = [...vacuity ? [vacuity] : [], ...warnings.list(true), ...unusedBudgets(progress, limit)]
  // A kit judges the coverage of all its searches together, and the second search is only a sample.
  const isJudged = passed > 0 && !assumptions.isOfKit && !splitsWrites(facts)
  return isJudged ? all : all.map((warning) => Struct.omit(warning, ["prevents"]))
}
