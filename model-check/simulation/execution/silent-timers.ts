/**
 * Thins out a periodic timer that does nothing while a process sleeps, as the reaper of a pool does. An hour of such rounds
 * would take more than `maxSteps`.
 *
 * @module
 */
import { getOrInsert } from "../../../src/model/values/lookup.ts"
import { keepsAlive } from "../base/actor.ts"
import type { Execution } from "./execution.ts"

/** A timer is left alone for this many rounds without an effect. */
const SILENT_ROUNDS = 100

/** It then skips this part of the time for which it has been silent. */
const GROWTH = 1 / 8

/** The periodic timers of one execution. */
export class SilentTimers {
  /** By actor, place and period. */
  readonly #loops = new Map<string, { since: number; isThinned: boolean }>()

  /** Is called after each step. */
  thinOut(execution: Execution): void {
    const { agenda: { events, now }, current, fresh, session } = execution
    const { actor, housekeeper, timer } = current?.event ?? {}
    if (current?.action !== "run" || housekeeper === undefined || timer === undefined) return
    const { delay } = timer
    const key = `${actor!.id} ${housekeeper.place} ${delay}`
    const loop = getOrInsert(this.#loops, key, () => ({ since: now, isThinned: false }))
    const next = fresh.length === 1 && fresh[0].housekeeper?.place === housekeeper.place ? fresh[0].timer : undefined
    if (next?.delay !== delay) return void (loop.since = now)
    const end = Math.min(...events.filter(keepsAlive).map((event) => event.timer?.due ?? now))
    if (end === Infinity || now - loop.since < SILENT_ROUNDS * delay) return
    // An execution that can afford all rounds takes them. Each has two steps, since the clock advances in one.
    loop.isThinned ||= (end - loop.since) / delay > session.settings.maxSteps / 2
    const skipped = Math.floor(Math.min((now - loop.since) * GROWTH, end - next.due - 1) / delay)
    if (!loop.isThinned || skipped <= 0) return
    Object.assign(next, { due: next.due + skipped * delay })
    execution.assume(
      `While a process sleeps for long, a timer of ${housekeeper.name} that does nothing skips rounds; a larger maxSteps ` +
        "lifts this.",
    )
  }
}
