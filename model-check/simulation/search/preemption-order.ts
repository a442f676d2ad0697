/**
 * The order in which a search preempts fibers. A program has hundreds of operations, so only a part of the schedules with
 * two or three deviations can run. Three rules bring the likely races forward:
 *
 * 1. A deviation before a step that runs only Effect's own code counts as two. Most such steps lie between the same two
 *    operations of the user's. It may still release a lock or run a callback, so it is skipped only if it is inert.
 * 2. Each level starts with one schedule for each combination of points in the code. The further rounds of loops, and
 *    twin fibers, come last.
 * 3. Each preemption of the user's code gets one more schedule, in which the fiber is *parked*: it waits until the others
 *    have nothing to do. Otherwise each step of another fiber's call would cost a deviation.
 *
 * @module
 */
import { mix, mixText } from "../base/hash.ts"
import type { Execution, Strategy } from "../execution/execution.ts"
import type { Choice } from "../scheduling/agenda.ts"
import { type Branch, lastStepOf, type Parent, type Schedule } from "./schedule.ts"

/** What is known about a step with several choices. */
interface Fork {
  /** For each choice, a hash of its point in the code. */
  readonly points: ReadonlyArray<number>
  /** Whether the plain choice continues a fiber, so that any other preempts it. */
  readonly preempts: boolean
  /** Whether a preemption before that step is the same as one after it. */
  readonly isInert: boolean
  /** The choices of other isolated processes. They cannot tell how far Effect's own code has come in this one. */
  readonly unrelated: ReadonlyArray<boolean> | undefined
  /** The first choice that lets another step overtake the plain one, or -1. */
  readonly rival: number
  hasUserCode: boolean
}

/** A parked fiber continues after this many steps of others, since they may be polling for its result. */
const MAX_OVERTAKINGS = 16

const pointOf = ({ action, event }: Choice): number => {
  const place = event?.fiber?.point ?? event?.timer?.delay ?? mixText(0, event?.message?.call?.shape ?? "")
  return mix(mixText(mixText(0, action), event?.kind ?? ""), place)
}

const rivalIn = (choices: ReadonlyArray<Choice>): number =>
  choices.findIndex(({ action }, index) => index > 0 && action === "run")

const forkOf = (choices: ReadonlyArray<Choice>, { isIsolated, isPooled }: Execution): Fork => {
  const [{ actor, event }] = choices
  const isApart = isIsolated && !isPooled
  return {
    points: choices.map(pointOf),
    preempts: event?.preemptedAt !== undefined,
    isInert: event?.preemptedAt !== undefined && event.fiber?.isInert === true,
    unrelated: isApart ? choices.map((choice) => choice.actor?.history !== actor?.history) : undefined,
    rival: rivalIn(choices),
    hasUserCode: false,
  }
}

const isWithinEffect = (fork: Fork | undefined): boolean => fork !== undefined && fork.preempts && !fork.hasUserCode

/** Follows a strategy, and keeps the fiber that it preempts at a step from continuing. */
export const parking = (strategy: Strategy, step: number): Strategy => {
  let parked: Choice["event"]
  let overtakings = 0
  return (choices, execution) => {
    const [{ event }] = choices
    if (execution.step === step) parked = event
    const waits = execution.step > step && event === parked && ++overtakings < MAX_OVERTAKINGS
    return waits ? Math.max(rivalIn(choices), 0) : strategy(choices, execution)
  }
}

/** Orders the levels of one tree of schedules. */
export class PreemptionOrder {
  /** The forks of each run, by step. The key is its schedule, which all copies of the run share. */
  readonly #forks = new WeakMap<Schedule, ReadonlyArray<Fork | undefined>>()
  #latest: Array<Fork | undefined> = []

  /** The same strategy, whose execution it observes. */
  observing(strategy: Strategy, { schedule }: Branch): Strategy {
    const forks: Array<Fork | undefined> = this.#latest = []
    return (choices, execution) => {
      const index = strategy(choices, execution)
      const { operations, step } = execution
      if (operations === undefined) return index
      const isNeeded = choices.length > 1 && (index !== 0 || step > lastStepOf(schedule))
      const fork = forks[step] = isNeeded ? forkOf(choices, execution) : undefined
      // A value of `world.choose` is taken in the middle of a step.
      if (choices[0].action !== "choose") operations.onUserCode = fork && (() => fork.hasUserCode = true)
      return index
    }
  }

  /** Splits the run that it has observed last: into the branches for the next level, and those for the one after it. */
  split(run: Parent): readonly [Parent, Parent] {
    const forks = this.#latest
    this.#forks.set(run.schedule, forks)
    const widthsOf = (isLater: boolean): Array<number> =>
      run.widths.map((width, step) => isWithinEffect(forks[step]) === isLater && !forks[step]?.isInert ? width : 0)
    return [{ ...run, widths: widthsOf(false) }, { ...run, widths: widthsOf(true), surcharge: run.surcharge + 1 }]
  }

  /**
   * The branches of a level, with new combinations of points first.
   *
   * @param level - lists the branches. They may change while they run.
   */
  *ordered(level: () => Iterable<Branch>): Generator<Branch> {
    const firsts = new Map<number, Branch>()
    for (const branch of level()) {
      const key = this.#keyOf(branch)
      if (key !== undefined && firsts.getOrInsert(key, branch) === branch) yield* this.#withParking(branch)
    }
    for (const branch of level()) {
      const key = this.#keyOf(branch)
      if (key === undefined) continue
      const first = firsts.get(key)
      const hasRun = first?.parent === branch.parent && `${first!.schedule}` === `${branch.schedule}`
      if (!hasRun) yield* this.#withParking(branch)
    }
  }

  /** Identifies the points of a branch's deviations. A branch that need not run has none. */
  #keyOf({ parent, schedule }: Branch): number | undefined {
    const forks = this.#forks.get(parent!.schedule)!
    const [step, choice] = schedule.at(-1)!
    if (isWithinEffect(forks[step]) && forks[step]!.unrelated?.[choice]) return undefined
    return schedule.reduce((key, [at, taken]) => {
      const points = forks[at]?.points ?? []
      return mix(mix(key, points[0]), points[taken])
    }, 0)
  }

  *#withParking(branch: Branch): Generator<Branch> {
    yield branch
    const [step, choice] = branch.schedule.at(-1)!
    const fork = this.#forks.get(branch.parent!.schedule)![step]
    if (fork?.preempts && fork.hasUserCode && choice === fork.rival) yield { ...branch, parks: true }
  }
}
