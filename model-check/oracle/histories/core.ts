/**
 * Shrinks an inconsistent history to a core of conflicting results.
 *
 * @module
 */
import type { Transitions } from "../../../src/history/transitions.ts"
import { shrinkList } from "../../../src/model/values/shrink.ts"
import type { Criterion } from "./consistency.ts"
import { quickVerdict } from "./quick-verdict.ts"
import { completedAt, isCompleted, type Operations } from "./recorded-operation.ts"

/** One subproblem of a check: some operations, and the process whose results are checked. */
export interface Subproblem {
  readonly operations: Operations
  readonly process: string | undefined
  readonly transitions: Transitions
}

/** Operations whose results conflict, whatever the other results were. */
export interface Core {
  readonly operations: Operations
  /** Whether no operation can be removed. */
  readonly isMinimal: boolean
}

/** The step limits for one shrinking attempt, and for all attempts together. */
const MAX_TRIAL_STEPS = 20_000
const MAX_SHRINK_STEPS = 1_000_000

/**
 * The core of an inconsistent history, shrunk for at most a million steps. It first finds the shortest inconsistent
 * prefix in real time, since no later result is at fault.
 *
 * @param suspects - the operations to try first.
 */
export const coreOf = (
  criterion: Criterion,
  { operations, process, transitions }: Subproblem,
  suspects: Operations,
): Core => {
  let left = MAX_SHRINK_STEPS
  const blamable = criterion.suspectsOf(operations, process)
  const all = criterion.threadsOf(operations, new Set(blamable), process)
  // If a fast path has blamed one or two results, a single impossible result is not worth a long search.
  const steps = Math.min(suspects.length <= 2 ? MAX_TRIAL_STEPS : MAX_SHRINK_STEPS, 4 * operations.length ** 2)
  const impossible = transitions.impossible(all.threads.flat(), steps)
  if (impossible !== undefined) {
    return { operations: [all.recorded[impossible]], isMinimal: true }
  }
  /** Whether these results alone are inconsistent; `undefined` if the step limit is reached. */
  const isInconsistent = (answers: Operations, among: Operations): boolean | undefined => {
    if (left <= 0) return undefined
    const threads = criterion.threadsOf(among, new Set(answers), process)
    const quick = quickVerdict(criterion, transitions, threads)
    left -= answers.length
    if (quick !== undefined) return "wrong" in quick
    const search = criterion.search(transitions, threads)
    search.run(Math.min(MAX_TRIAL_STEPS, left))
    left -= search.steps
    return search.ending === undefined ? undefined : search.ending === "none"
  }
  // The suspects may conflict only together with other results, or their check may hit the step limit.
  const known = suspects.filter(isCompleted)
  const answered = (isInconsistent(known, operations) === true ? known : blamable).toSorted((one, other) =>
    completedAt(one) - completedAt(other)
  )
  /**
   * The first `count` results, and the operations that can affect them: under real-time order, those invoked by then.
   */
  const until = (count: number) => {
    const last = criterion.isRealTime ? completedAt(answered[count - 1]) : Infinity
    return { answers: answered.slice(0, count), among: operations.filter(({ invoked }) => invoked <= last) }
  }
  // Bisect. A prefix whose check hits the step limit counts as right, so that `wrong` stays certain.
  let [right, wrong] = [0, answered.length]
  while (wrong - right > 1) {
    const middle = (right + wrong) >> 1
    const { among, answers } = until(middle)
    if (isInconsistent(answers, among) === true) wrong = middle
    else right = middle
  }
  const { among, answers } = until(wrong)
  /** Candidate cores whose check hit the step limit. */
  const undecided: Array<Operations> = []
  const trials = shrinkList(answers, (candidate) => {
    const isEnough = isInconsistent(candidate, among)
    if (isEnough === undefined) undecided.push(candidate)
    return isEnough === true ? candidate : undefined
  })
  let trial = trials.next()
  while (trial.done !== true) trial = trials.next()
  const core = trial.value
  return {
    operations: core,
    // The core is minimal only if the removal of each operation was refuted.
    isMinimal: !undecided.some((candidate) =>
      candidate.length === core.length - 1 && candidate.every((one) => core.includes(one))
    ),
  }
}
