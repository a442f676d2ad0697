/**
 * Time slicing: an exploration runs in short slices, between which the caller can report progress or cancel it.
 *
 * A slice may end before any call of a user's function, which can take arbitrarily long, and after each *unit* of work:
 * expanding a state, or checking a step or state. It ends by throwing {@link Paused}. The next slice restarts the
 * interrupted unit, which must give the same result: decision trees keep what they have learned, and the results of
 * directly evaluated functions are cached until the unit is done.
 *
 * @module
 */
import { SLICE_WORK } from "./thresholds.ts"

/** The slice is over. Only who began it catches this. */
export class Paused extends Error {}

/** There is one, since to note where it was made would take longer than many a call. */
const PAUSED = new Paused()

/**
 * Reading the clock costs as much as a short call. So after `QUICK_STREAK` looks in a row that came within `QUICK`
 * milliseconds of each other, the next `UNWATCHED` calls go without one.
 */
const QUICK = 0.02
const QUICK_STREAK = 64
const UNWATCHED = 7

/** The slice of one exploration that is under way. */
export class Slice {
  /** The number of the unit of work; negative where there are no slices, and no unit is ever taken up again. */
  unit = -1
  #deadline = Infinity
  /** Calls of users' functions and units of work in this slice: there is one of either at least, so each slice gets on. */
  #done = 0
  #work = 0
  /** The time of the latest look before a call, the streak of quick looks, and the calls left until the next look. */
  #lookedAt = 0
  #streak = 0
  #unwatched = 0

  /** Whether it is the unit that is under way, possibly for the second time. */
  isCurrent(unit: number): boolean {
    return unit === this.unit && unit >= 0
  }

  /** Begins a slice that ends at this time, by `performance.now()`. */
  begin(deadline: number): void {
    this.#deadline = deadline
    this.#done = this.#streak = this.#unwatched = 0
    if (this.unit < 0) this.unit = 0
  }

  /** Something was found that should be known before another function is called, if anybody looks between two slices. */
  cut(): void {
    if (this.#deadline < Infinity) this.#deadline = this.#unwatched = 0
  }

  /** Does what is not to be interrupted. */
  whole(work: () => void): void {
    const deadline = this.#deadline
    this.#deadline = Infinity
    try {
      work()
    } finally {
      this.#deadline = deadline
    }
  }

  /** The slice is over, however it ended: what is asked now is asked by others. */
  end(): void {
    this.#deadline = Infinity
  }

  /**
   * A user's function is about to be called.
   *
   * @throws {@link Paused}
   */
  beforeCall(): void {
    if (this.#done++ === 0 || this.#deadline === Infinity || this.#unwatched-- > 0) return
    const now = performance.now()
    this.#streak = now - this.#lookedAt < QUICK ? this.#streak + 1 : 0
    this.#lookedAt = now
    this.#unwatched = this.#streak >= QUICK_STREAK ? UNWATCHED : 0
    if (now > this.#deadline) throw PAUSED
  }

  /**
   * A unit is done, and so much work with it.
   *
   * @throws {@link Paused}; it is done nevertheless.
   */
  done(work: number): void {
    this.unit++
    this.#done++
    this.#work += work
    if (this.#work > SLICE_WORK) {
      this.#work = 0
      this.#look()
    }
  }

  #look(): void {
    if (this.#deadline !== Infinity && performance.now() > this.#deadline) throw PAUSED
  }
}
