/**
 * Cycle checks: searches for fair cycles in a partial state graph, so that a lasso is reported even if the exploration
 * never ends. They run whenever the number of expanded states has doubled, and when a limit stops the search.
 *
 * A lasso in a partial graph is a real counterexample, because its cycle uses only expanded states. All their steps are
 * known, and so it is known which actions are enabled in them. The absence of a lasso proves nothing.
 *
 * A breadth-first search is checked between two levels. The graph that a check sees therefore depends neither on time
 * slices nor on the order within a level, which changes when a search resumes from a checkpoint.
 *
 * *Early* checks precede the first periodic one. They keep only lassos that are known to be shortest, and end the search
 * only if every property has its trace. So they never cost another property its verdict.
 *
 * @module
 */
import { InvalidDefinition, isModelError } from "../../../src/model/errors.ts"
import type { LivenessChecker } from "../liveness/liveness.ts"
import type { Stopped } from "../report.ts"
import { EARLY_LAG, FIRST_CHECK, FIRST_PREFIX, PREFIX_GROWTH } from "../thresholds.ts"
import type { Components } from "./components.ts"
import { Expanders } from "./expanders.ts"
import type { CycleSchedule } from "./parts.ts"

/** After the memory limit has stopped the search, the final cycle check may use this many additional bytes. */
const ALLOWANCE = 2 ** 22

/** After one of these limits stops a search, there is still time and memory to check all of the explored graph. */
const COUNT_LIMITS: ReadonlySet<Stopped> = new Set(["max-states", "max-depth"])
/** After one of these limits, time or memory is short. The last cycle check may then cover only part of the graph. */
const RESOURCE_LIMITS: ReadonlySet<Stopped> = new Set(["max-seconds", "memory", "interrupted"])

/** A search for fair cycles, which yields whenever its time slice may end. */
export type CycleCheck = IterableIterator<undefined, void>

/** The cycle checks of one exploration. */
export class CycleChecks {
  /** The next periodic check is due once the search has passed the state with this ID. See {@link depth}. */
  next: number

  readonly #components: Components
  readonly #liveness: LivenessChecker
  readonly #expanders: Expanders
  readonly #schedule: CycleSchedule
  readonly #keepsGoing: boolean
  /** How many expanded states the last periodic check covered. */
  #checked = 0
  /** Like {@link next}, for the next early check. */
  #early: number
  #deadline = Infinity
  #isHurried = false

  constructor(components: Components, liveness: LivenessChecker, schedule: CycleSchedule, keepsGoing: boolean) {
    this.#components = components
    this.#liveness = liveness
    this.#expanders = new Expanders(components)
    this.#schedule = schedule
    this.#keepsGoing = keepsGoing
    this.next = schedule.first ?? FIRST_CHECK
    this.#early = schedule.early ?? Infinity
  }

  /**
   * The depth at which the next check is due in a breadth-first search. The check runs before any state at that depth
   * is expanded. The depth is `Infinity` until the state with ID `next` has been found.
   */
  get depth(): number {
    return this.#liveness.depthOf(Math.min(this.next, this.#early)) + 1
  }

  /**
   * Whether a best-effort final cycle check has started. Such a check covers growing prefixes of the graph until time
   * or memory runs out.
   */
  get isHurried(): boolean {
    return this.#isHurried
  }

  /** Checks the complete graph. */
  *whole(): CycleCheck {
    this.#schedule.before?.()
    yield* this.#components.findings.checkGraph(this.#expanders.whole(this.#liveness.states))
  }

  /**
   * Checks the states that have been expanded so far. A lasso stops the search, like any other counterexample.
   *
   * @param expanded - the number of expanded states. None of their successors may still be in the batch.
   */
  *periodic(expanded: number): CycleCheck {
    const { counts, findings, visited } = this.#components
    const isEarly = expanded <= this.next
    this.#early = 2 * expanded < this.next ? 2 * expanded : Infinity
    this.#schedule.before?.()
    // Skip the check if it would exceed the memory limit. The remaining memory is better spent on more states.
    const { hasRoom } = this.#liveness
    this.#expanders.park()
    if (hasRoom) yield* isEarly ? this.#firstLevels(expanded) : this.#all()
    this.#expanders.unpark()
    if (hasRoom && !isEarly) this.#checked = expanded
    if (visited.count !== counts.distinct) {
      throw new InvalidDefinition({
        reason:
          "a state had different successors when it was expanded again; actions must be pure functions of the state",
      })
    }
    while (this.next < expanded) this.next *= 2
    const isDecided = hasRoom && findings.hasLasso && (!isEarly || findings.hasAllTraces)
    if (isDecided && !this.#keepsGoing) counts.stopped ??= "violation"
  }

  /** An early check. It covers only a fraction of the states, so that it adds little to a search that holds. */
  *#firstLevels(expanded: number): CycleCheck {
    const liveness = this.#liveness
    const levels = liveness.depthOf(Math.min(expanded, Math.floor(liveness.states / EARLY_LAG))) - 1
    try {
      // Every lasso that is no longer than the number of levels lies within them, so no later check finds a shorter one.
      yield* this.#components.findings.findShortLassos(this.#expanders.partial(liveness.firstAt(levels + 1)), levels)
    } catch (error) {
      // Only cycle checks evaluate the fairness rules. An error in these must not hide the violation of an invariant in
      // the next levels, so it is left for a later check to raise again.
      if (!isModelError(error)) throw error
      this.#expanders.abandon()
      this.#early = Infinity
    }
  }

  /**
   * The cycle check to run after the search has stopped, if any. It replaces a check in progress.
   *
   * @param grace - the milliseconds that the check may take if the search is out of time.
   * @param isBetweenPages - whether the exploration stopped between two pages of the frontier, so that no successors
   * are waiting in the batch.
   */
  after(reason: Stopped, grace: number, isBetweenPages: boolean): CycleCheck | undefined {
    if (reason === "max-depth" && this.#schedule.isDeepened === true) return undefined
    if (this.#liveness.states === 0) return undefined
    if (COUNT_LIMITS.has(reason) && isBetweenPages) return this.#all()
    if (!COUNT_LIMITS.has(reason) && !RESOURCE_LIMITS.has(reason)) return undefined
    this.#isHurried = true
    this.hurry(reason, grace)
    return this.#prefixes(reason === "memory")
  }

  /** Sets the deadline of the final check. A memory limit imposes no deadline. */
  hurry(reason: Stopped, grace: number): void {
    if (reason !== "memory") this.#deadline = Math.min(this.#deadline, performance.now() + grace)
  }

  *#all(): CycleCheck {
    yield* this.#components.findings.findLassos(this.#expanders.partial(this.#liveness.states))
  }

  /**
   * Checks ever larger prefixes of the states, in order of discovery. It stops at a lasso, or when time or memory runs
   * out.
   */
  *#prefixes(lacksMemory: boolean): CycleCheck {
    const { findings, frontier, memory } = this.#components
    if (lacksMemory) {
      const limit = Math.min(memory.limit, memory.held) + ALLOWANCE
      // Empty the frontier to free memory for the check. Its states will never be expanded.
      while (frontier.take());
      memory.lift()
      memory.limit = limit
    }
    const isOutOfTime = (): boolean => performance.now() > this.#deadline
    for (let states = Math.max(FIRST_PREFIX, 2 * this.#checked);; states *= PREFIX_GROWTH) {
      const scope = this.#expanders.isolated(Math.min(states, this.#liveness.states))
      const check = findings.findLassos({ ...scope, isOutOfTime })
      let turn = check.next()
      for (; turn.done !== true; turn = check.next()) {
        if (states > FIRST_PREFIX && isOutOfTime()) return
        yield
      }
      if (states >= this.#liveness.states || (turn.value && !this.#keepsGoing)) return
      if (isOutOfTime()) return
    }
  }
}
