/**
 * The actions that advance time.
 *
 * @module
 */
import type { Actions, AnyState } from "../../model/actions/action.ts"
import { merged, type Update } from "../../model/actions/update.ts"
import { equivariantGiven } from "../../model/reduction/equivariant.ts"
import { markGenerated } from "../../model/reduction/generated.ts"
import { byName, functions, range } from "../../model/variables/domain.ts"
import type { Blueprint } from "../blueprint.ts"
import { isWholeRate } from "../environment/clock-rate.ts"
import type { PlannedClock, Timer } from "../environment/clock.ts"
import { ageMessages } from "../environment/in-flight.ts"
import type { SystemGuards } from "./guards.ts"
import type { SystemLanguage } from "./system-language.ts"

/** The number of local ticks that pass for each process. */
type Elapsed = { readonly [process: string]: number }

/** Builds the actions that advance time in one system. */
export class TimeActions {
  readonly #blueprint: Blueprint
  readonly #guards: SystemGuards

  constructor(blueprint: Blueprint, guards: SystemGuards) {
    this.#blueprint = blueprint
    this.#guards = guards
  }

  all({ action }: SystemLanguage): Actions<any> {
    const { clock, names } = this.#blueprint
    // A system with a fractional rate can be deployed, so only the request for its model is rejected.
    if (clock === undefined || !isWholeRate(clock.rate)) return {}
    const { jumps, rate: { max, min }, skew } = clock
    const evenly: Elapsed = byName(names, () => min)
    // Time is symmetric in the processes. Only a receiver's handler, which may defer an overdue message, can
    // distinguish them.
    const tick = equivariantGiven(
      (s) => this.#isAnyMessageOverdue(s),
      (s: AnyState, { by = evenly }: { readonly by?: Elapsed } = {}) =>
        this.#mayAdvance(s, clock) && this.#tickUpdate(s, clock, by),
    )
    markGenerated(tick)
    const moved = (s: AnyState, process: string, by: number) => ({ offset: { [process]: s.offset[process] + by } })
    return {
      tick: min === max ? action(tick) : action({ by: functions(names, range(min, max)) }, tick),
      ...(skew > 0 && {
        drift: action({ process: names, by: [-1, 1] }, (s, { by, process }) => {
          // Like a tick, drift must not carry a clock past a timer that is overdue. Only a jump may.
          const isOverdue = by > 0 && this.isAnyTimerOverdue(s, s.timers.where({ _tag: "Timer", process }))
          return Math.abs(s.offset[process] + by) <= skew && !isOverdue && moved(s, process, by)
        }),
      }),
      ...(jumps.total !== 0 && {
        jump: action({ process: names, by: jumps.by }, (s, { by, process }) => {
          const spent = this.#guards.budgets.spend(s, "jumps")
          return spent && merged(spent, moved(s, process, by))
        }),
      }),
    }
  }

  /** Whether time waits for one of these timers to fire. */
  isAnyTimerOverdue(s: AnyState, timers: Iterable<Timer> = s.timers): boolean {
    return Array.from(timers).some((timer) => this.#guards.isOverdue(s, timer))
  }

  /**
   * Whether time may advance: the horizon is not reached, and no timer or deliverable message is overdue. Undeliverable
   * messages do not count, or they would stop time forever.
   */
  #mayAdvance(s: AnyState, { horizon }: PlannedClock): boolean {
    if (horizon !== undefined && s.clock >= horizon) return false
    return !this.isAnyTimerOverdue(s) && !this.#isAnyMessageOverdue(s)
  }

  /** Whether a message that can be delivered has reached the maximum delay. */
  #isAnyMessageOverdue(s: AnyState): boolean {
    const { delay } = this.#blueprint.definition.network
    return delay !== undefined && this.#guards.hasDeliverable(s, (age) => age >= delay.max)
  }

  /** Whether something is due after the horizon: a timer, or a message that has not reached its minimum delay. */
  continuesPastHorizon(s: AnyState): boolean {
    const { clock, definition: { network: { delay } } } = this.#blueprint
    if (clock?.horizon === undefined || s.clock < clock.horizon) return false
    return Array.from<Timer>(s.timers).some(({ at, process }) =>
      this.#guards.isUp(s, process) && this.#guards.now(s, process) < at!
    ) || (delay !== undefined && this.#guards.hasDeliverable(s, (age) => age < delay.min))
  }

  /** The update for one tick of the global clock. */
  #tickUpdate(s: AnyState, clock: PlannedClock, elapsed: Elapsed): Update {
    return { ...this.#clocks(s, clock, elapsed), ...ageMessages(this.#blueprint.definition.network, s) }
  }

  #clocks(s: AnyState, { horizon, late }: PlannedClock, elapsed: Elapsed): Update {
    if (horizon === undefined) {
      // The timer of a paused process stops counting down here, which keeps the states finite. `-late` could be -0.
      const earliest = 0 - late
      const sooner = (timer: Timer): Timer => ({
        ...timer,
        at: Math.max(timer.at! - elapsed[timer.process], earliest),
      })
      return { timers: Array.from<Timer>(s.timers).map(sooner) }
    }
    // A local clock is the global one plus an offset, so one that keeps pace needs no write.
    const drifted = Object.entries(elapsed).filter(([, by]) => by !== 1)
    return {
      clock: s.clock + 1,
      ...(drifted.length > 0 && {
        offset: Object.fromEntries(drifted.map(([process, by]) => [process, s.offset[process] + by - 1])),
      }),
    }
  }
}
