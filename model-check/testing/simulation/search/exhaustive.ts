/**
 * Stateless exhaustive search, by increasing number of deviations from the plain schedule. After iterative context
 * bounding (Musuvathi and Qadeer, PLDI 2007) and delay bounding (Emmi, Qadeer and Rakamarić, POPL 2011).
 *
 * A schedule with n + 1 deviations extends exactly one with n, by a deviation after its last. So each schedule runs
 * once, and the first violation has the fewest deviations.
 *
 * @module
 */
import type { Progress, SearchEnd } from "./progress.ts"
import { following, type Run, type Schedule, unrepeatable } from "./schedule.ts"

/** A `Set` holds at most 2^24 elements. Beyond this size new states are not cached, which only costs time. */
const CACHED_STATES = 2 ** 23

/** A schedule to run, and the signatures that its execution must repeat up to its last deviation. */
interface Branch {
  readonly schedule: Schedule
  readonly expected: ReadonlyArray<number>
}

const firstNewStep = (schedule: Schedule): number => (schedule.at(-1)?.[0] ?? -1) + 1

function* branchesOf(runs: ReadonlyArray<Run>): Generator<Branch> {
  for (const { schedule, signatures, widths } of runs) {
    for (let step = firstNewStep(schedule); step < widths.length; step++) {
      for (let choice = 1; choice < widths[step]!; choice++) {
        yield { schedule: [...schedule, [step, choice]], expected: signatures }
      }
    }
  }
}

/** Runs every schedule, those with fewer deviations first, until a violation or a limit. */
export const searchExhaustively = async (progress: Progress): Promise<SearchEnd> => {
  const { session } = progress
  const { isolated, maxDeviations } = session.settings
  // A state is first reached with the fewest deviations, so a later visit can add nothing within any bound.
  const visited = new Set<string>()
  let level: Iterable<Branch> = [{ schedule: [], expected: [] }]
  for (let deviations = 0;; deviations++) {
    const parents: Array<Run> = []
    for (const { expected, schedule } of level) {
      const { limit } = progress
      if (limit !== undefined) return { limit }
      const known = firstNewStep(schedule)
      const follow = following(schedule, expected, known)
      const run = await progress.execute((choices, execution) => {
        if (isolated && execution.step >= known && choices.length > 1) {
          const state = execution.stateKey()
          if (visited.has(state)) return undefined
          if (visited.size < CACHED_STATES) visited.add(state)
        }
        return follow(choices, execution)
      })
      if (run.widths.length < known) throw await unrepeatable(session, run)
      if (run.ending.type === "violated") return { violation: run }
      // At the last level one parent is enough to know that schedules remain.
      const isNeeded = deviations < maxDeviations || parents.length === 0
      if (isNeeded && run.widths.some((width, step) => step >= known && width > 1)) parents.push(run)
    }
    if (progress.cut === undefined) progress.bound = deviations
    if (parents.length === 0) return {}
    if (deviations === maxDeviations) return { limit: `schedules with more deviations remain (maxDeviations)` }
    level = branchesOf(parents)
  }
}
