/**
 * The periodic timer of a node, which stops while the node is idle.
 *
 * It runs after any event, even if nothing needs retransmitting. `TestClock.adjust` lets fibers run only at pending
 * timers, so without one it would skip its whole duration before a call that was just forked has taken its steps.
 *
 * @module
 */
import { Deferred, Effect } from "effect"

/** The milliseconds between ticks, and so between retransmissions. */
const INTERVAL = 200
/** After this many ticks without a wake-up, the node is idle. */
const TICKS_UNTIL_IDLE = 5

/** Ticks for a second after each wake-up. */
export class Ticker {
  #ticksLeft = TICKS_UNTIL_IDLE
  /** Unlike a latch, a Deferred resumes its fiber synchronously, so the timer is set before a test clock can advance. */
  #woken = Deferred.makeUnsafe<void>()

  wake(): void {
    this.#ticksLeft = TICKS_UNTIL_IDLE
    Deferred.doneUnsafe(this.#woken, Effect.void)
  }

  /** Runs an Effect at each tick, forever. */
  run(tick: Effect.Effect<unknown>): Effect.Effect<never> {
    return Effect.gen({ self: this }, function*() {
      for (;;) {
        if (this.#ticksLeft === 0) {
          this.#woken = Deferred.makeUnsafe()
          yield* Deferred.await(this.#woken)
        }
        this.#ticksLeft--
        yield* Effect.delay(tick, INTERVAL)
      }
    })
  }
}
