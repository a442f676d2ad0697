/**
 * Tells early that a search without the reduction cannot finish within `maxSeconds`. In doubt, it lets the search run.
 *
 * The executions so far form a graph, in which two of them meet if they have taken the same steps in any order, and
 * have the same choices. A few hundred executions cover most of it, and its paths are the schedules. If one choice has
 * led to different states, only the one with the fewest paths counts, so their number tends to be too low.
 *
 * @module
 */
import { cpuTime, realTime } from "../base/event-loop.ts"
import { mix, mixText } from "../base/hash.ts"
import type { Strategy } from "../execution/execution.ts"
import type { Choice } from "../scheduling/agenda.ts"
import type { Progress } from "./progress.ts"
import type { Enumeration } from "./schedule.ts"

/** The search first tries all schedules with this many deviations, which find an ordinary race on a variable. */
const DEVIATIONS = 2

/** The CPU time over which the speed is measured, in milliseconds. */
const PERIOD = 1_000

/**
 * The forecast must exceed `maxSeconds` by this factor, since the executions may still become faster. Until a further
 * level has passed, the graph may also lack the short paths, such as those on which a process finds a lock taken.
 */
const marginAt = (bound: number): number => bound > DEVIATIONS ? 1.25 : 3

/** Real time counts up to this multiple of CPU time. A server needs that much; more may be a load that will pass. */
const WAITING = 2

/** The part of `maxSeconds` that must be left for the reduction. */
const RESERVE = 1 / 4

/** Recording slows a fast execution down by a fifth. So after the `first` executions, only a sample is recorded. */
const RECORDED = { first: 256, oneIn: 8 }

/** A larger graph would slow the search down. */
const MAX_STATES = 50_000

/** The hashes of all choices of a step, and of the one that was taken. */
interface Step {
  readonly offered: number
  readonly taken: number
}

/** For each choice that has been taken in a state, the keys of the states that have followed. */
type State = Map<number, Set<number | undefined>>

const hashOf = ({ action, actor, event }: Choice): number =>
  mix(
    mix(mix(mixText(mixText(0, action), event?.kind ?? ""), actor?.id ?? 0), event?.serial ?? 0),
    event?.message?.ordinal ?? 0,
  )

/** Counts schedules without running them all. */
class ScheduleGraph {
  /** The states before each step, by their keys. */
  readonly #layers: Array<Map<number, State>> = []
  #size = 0

  /** The number of paths. */
  get schedules(): number {
    const counts = this.#layers.reduceRight((later, layer) => {
      const fewest = (keys: Set<number | undefined>): number =>
        Math.min(...keys.values().map((key) => later.get(key) ?? 1))
      const countOf = (state: State): number => state.values().reduce((sum, keys) => sum + fewest(keys), 0)
      return new Map<number | undefined, number>(layer.entries().map(([key, state]) => [key, countOf(state)]))
    }, new Map<number | undefined, number>())
    return counts.values().reduce((sum, count) => sum + count, 0)
  }

  /** @param root - keeps the schedules of different granularities apart. */
  add(steps: ReadonlyArray<Step>, root: number): void {
    if (this.#size >= MAX_STATES) return
    let past = root
    let followers: Set<number | undefined> | undefined
    for (const [index, { offered, taken }] of steps.entries()) {
      const key = mix(past, offered)
      followers?.add(key)
      const state = (this.#layers[index] ??= new Map()).getOrInsertComputed(key, () => (this.#size++, new Map()))
      followers = state.getOrInsertComputed(taken, () => new Set())
      past = past + taken | 0
    }
    followers?.add(undefined)
  }
}

const recording = (strategy: Strategy, steps: Array<Step>): Strategy => (choices, execution) => {
  const index = strategy(choices, execution)
  const offered = choices.reduce((sum, choice) => sum + hashOf(choice) | 0, 0)
  if (index !== undefined) steps[execution.step] = { offered, taken: hashOf(choices[index]) }
  return index
}

/** The CPU time at its start, and the real time of its executions, without those of the search with long delays. */
const newPeriod = (): { readonly cpuTime: number; executions: number; real: number } => ({
  cpuTime: cpuTime(),
  executions: 0,
  real: 0,
})

/** Compares the size of a search with its speed, after each period. */
export class Forecast {
  readonly #graph = new ScheduleGraph()
  readonly #progress: Progress
  #period = newPeriod()
  /** Read only after a recorded execution, since that is a system call. */
  #cpuTime = 0
  /** The first period is not enough, since it loads and compiles the code. */
  #isWarm = false
  /** The seconds of an execution in the fastest period, since a load may pass. */
  #seconds = Infinity

  constructor(progress: Progress) {
    this.#progress = progress
  }

  /** An estimate of the schedules of the search. */
  get schedules(): number {
    return this.#graph.schedules
  }

  /** The same enumeration, whose executions it records and times. */
  *observing<End>(enumeration: Enumeration<End>): Enumeration<End> {
    let next = enumeration.next()
    for (let index = 0; !next.done; index++) {
      const trial = next.value
      const isRecorded = index < RECORDED.first || index % RECORDED.oneIn === 0
      const steps: Array<Step> = []
      let since = 0
      const start = (): Strategy => {
        since = realTime()
        return isRecorded ? recording(trial.start(), steps) : trial.start()
      }
      const run = yield { ...trial, start }
      this.#period.executions++
      this.#period.real += realTime() - since
      if (isRecorded) {
        this.#cpuTime = cpuTime()
        // Whether an idle instant has other orders depends on earlier instants, which a state does not show.
        const known = steps.slice(0, Math.min(run.reached, run.idleInstants[0]?.step ?? Infinity))
        this.#graph.add(known, mixText(Number(trial.granularity.delaysAnyEvent), trial.granularity.fibers))
      }
      next = enumeration.next(run)
    }
    return next.value
  }

  /** Whether a period has ended, and shows that the search cannot finish. */
  isHopeless(): boolean {
    const { executions, real } = this.#period
    const cpu = this.#cpuTime - this.#period.cpuTime
    if (cpu < PERIOD) return false
    const { bound = 0, cut, excludesIsolation, session: { assumptions, deadline, settings } } = this.#progress
    // After a cut, the reduction could not give `holds` either. A kit has no option `isolated`.
    const mayReduce = cut === undefined && !excludesIsolation && !assumptions.isOfKit
    const hasTime = deadline.remaining / 1_000 > RESERVE * settings.maxSeconds
    const mayGiveUp = this.#isWarm && bound >= DEVIATIONS && mayReduce && hasTime
    this.#period = newPeriod()
    this.#isWarm = true
    this.#seconds = Math.min(this.#seconds, Math.min(real, WAITING * cpu) / executions / 1_000)
    return mayGiveUp && this.schedules * this.#seconds > marginAt(bound) * settings.maxSeconds
  }
}
