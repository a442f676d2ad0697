/**
 * The actions that advance time.
 *
 * @module
 */
import type { Actions, AnyState } from "../../model/actions/action.ts"
import { merged, type Update } from "../../model/actions/update.ts"
import { equivariantGiven } from "../../model/reduction/equivariant.ts"
import { functions, range } from "../../model/variables/domain.ts"
import type { Blueprint } from "../blueprint.ts"
import type { PlannedClock, Timer } from "../environment/clock.ts"
import { ageMessages, ageOf } from "../environment/in-flight.ts"
import type { SystemSteps } from "./step.ts"
import type { SystemLanguage } from "./system-language.ts"

/** The number of local ticks that pass for each process. */
type Elapsed = { readonly [process: string]: number }

/** Builds the actions that advance time in one system. */
export class TimeActions {
  readonly #blueprint: Blueprint
  readonly #steps: SystemSteps

  constructor(blueprint: Blueprint, steps: SystemSteps) {
    this.#blueprint = blueprint
    this.#steps = steps
  }

  all({ action }: SystemLanguage): Actions<any> {
    const { clock, names } = this.#blueprint
    if (clock === undefined) return {}
    const { jumps, rate: { max, min }, skew } = clock
    const evenly: Elapsed = Object.fromEntries(names.map((name) => [name, min]))
    // Time is symmetric in the processes. Only a receiver's handler, which may defer an overdue message, can
    // distinguish them.
    const tick = equivariantGiven(
      (s) => this.#isAnyMessageOverdue(s),
      (s: AnyState, { by = evenly }: { readonly by?: Elapsed } = {}) =>
        this.#mayAdvance(s, clock) && this.#tickUpdate(s, clock, by),
    )
    const moved = (s: AnyState, process: string, by: number) => ({ offset: { [process]: s.offset[process] + by } })
    return {
      tick: min === max ? action(tick) : action({ by: functions(names, range(min, max)) }, tick),
      ...(skew > 0 && {
        drift: action({ process: names, by: [-1, 1] }, (s, { by, process }) => {
          const isOverdue = by > 0 && this.#isAnyTimerOverdue(s.timers.where({ _tag: "Timer", process }), s)
          return Math.abs(s.offset[process] + by) <= skew && !isOverdue && moved(s, process, by)
        }),
      }),
      ...(jumps.total !== 0 && {
        jump: action({ process: names, by: jumps.by }, (s, { by, process }) => {
          const spent = this.#steps.spend(s, "jumps")
          return spent && merged(spent, moved(s, process, by))
        }),
      }),
    }
  }

  /** Whether time waits for one of these timers to fire. */
  #isAnyTimerOverdue(timers: Iterable<Timer>, s: AnyState): boolean {
    return Array.from(timers).some((timer) => this.#steps.isOverdue(s, timer))
  }

  /**
   * Whether time may advance: the horizon is not reached, and no timer or deliverable message is overdue. Undeliverable
   * messages do not count, or they would stop time forever.
   */
  #mayAdvance(s: AnyState, { horizon }: PlannedClock): boolean {
    if (horizon !== undefined && s.clock >= horizon) return false
    return !this.#isAnyTimerOverdue(s.timers, s) && !this.#isAnyMessageOverdue(s)
  }

  /** Whether a message that can be delivered has reached the maximum delay. */
  #isAnyMessageOverdue(s: AnyState): boolean {
    const { delay } = this.#blueprint.definition.network
    return delay !== undefined &&
      this.#steps.next(s).some((envelope) =>
        ageOf(envelope) >= delay.max && this.#steps.arrival(s, envelope) !== undefined
      )
  }

  /** Whether something is due after the horizon: a timer, or a message that has not reached its minimum delay. */
  continuesPastHorizon(s: AnyState): boolean {
    const { clock, definition: { network: { delay } } } = this.#blueprint
    if (clock?.horizon === undefined || s.clock < clock.horizon) return false
    return Array.from<Timer>(s.timers).some(({ at, process }) =>
      this.#steps.isUp(s, process) && this.#steps.now(s, process) < (at as number)
    ) || (delay !== undefined &&
      this.#steps.next(s).some((envelope) =>
        ageOf(envelope) < delay.min && this.#steps.arrival(s, envelope) !== undefined
      ))
  }

  /** The update for one tick of the global clock. */
  #tickUpdate(s: AnyState, clock: PlannedClock, elapsed: Elapsed): Update {
    return { ...this.#clocks(s, clock, elapsed), ...ageMessages(this.#blueprint.definition.network, s) }
  }

  #clocks(s: AnyState, { horizon, late }: PlannedClock, elapsed: Elapsed): Update {
    if (horizon === undefined) {
      // `-late` would be -0 if `late` is 0.
      const earliest = 0 - late
      const sooner = (timer: Timer): Timer => ({
        ...timer,
        at: Math.max(timer.at as number - elapsed[timer.process], earliest),
      })
      return { timers: Array.from<Timer>(s.timers).map(sooner) }
    }
    const drifted = Object.entries(elapsed).filter(([, by]) => by !== 1)
    return {
      clock: s.clock + 1,
      ...(drifted.length > 0 && {
        offset: Object.fromEntries(drifted.map(([process, by]) => [process, s.offset[process] + by - 1])),
      }),
    }
  }
}
