/**
 * Divides the work between the progress phase, which searches a reduced graph for liveness, and the full phase.
 *
 * The full phase has a head start, so a small model needs only one search, and has shortest lassos. It then gets most of
 * the work, so a reduction that does not pay costs little. Its share shrinks as far as the reduced graph has fewer states
 * at the same depth, but never to nothing. The turns depend on counts, and not on the clock.
 *
 * @module
 */
import { effortOf, type ProgressSearch } from "../engine/explore/progress-search.ts"
import type { LivenessSearch } from "../engine/explore/search.ts"
import { UNREDUCED_START_BUDGET, UNREDUCED_TURN_BUDGET } from "../engine/thresholds.ts"
import type { PhaseTurns } from "./phase-turns.ts"
import { usedMemory } from "./process-memory.ts"

/** The total work of the progress phase grows by this factor in each of its turns. */
const TURN_GROWTH = 1.25
/** The work of the full phase is measured each time its states have grown by this factor. */
const MEASURED_GROWTH = 1.05
/** A check for fair cycles can multiply the work of the full phase by this factor. */
const CYCLE_CHECK = 2
/** A reduction pays for its slower steps once it leaves this many times fewer states. */
const BREAK_EVEN = 3
/** Removing dead messages typically leaves at least this many times fewer states. */
const DEAD_MESSAGE_GAIN = 2
/** The share of the full phase shrinks by at most this factor. */
const MAX_ADVANTAGE = 128
/** The progress phase gives way at this fraction of the check's memory, since the process cannot return all of it. */
const SHARED_MEMORY = 3 / 4

const factorial = (n: number): number => n < 2 ? 1 : n * factorial(n - 1)

/** The turns of the progress phase and the full phase of one check. Its generators yield after each time slice. */
export class ProgressTurns {
  /** Whether the progress phase has the current turn. */
  isReducing = false
  readonly #turns: PhaseTurns
  readonly #full: LivenessSearch
  /** The size of the process at which the progress phase gives way, in bytes. */
  #maxMemory: number

  /** @param memory - the bytes by which the process may grow from now on. */
  constructor(turns: PhaseTurns, full: LivenessSearch, memory = Infinity) {
    this.#turns = turns
    this.#full = full
    this.#maxMemory = usedMemory() + SHARED_MEMORY * memory
  }

  /** Gives the full phase its head start, and returns whether the progress phase could still help. */
  *headStart(): Generator<void, boolean> {
    yield* this.#fullUntil(UNREDUCED_START_BUDGET)
    return this.#isOpen
  }

  /**
   * Runs both searches in turns, until one of them ends or the check is stopped.
   *
   * @param mayEndCheck - whether the progress phase could make the full phase unnecessary.
   */
  *alternate(reduced: ProgressSearch, mayEndCheck: () => boolean): Generator<void, void> {
    for (const _ of this.#schedule(reduced, mayEndCheck)) {
      const room = this.#maxMemory - usedMemory()
      if (room < 0) return reduced.stop("memory")
      reduced.memoryLimit = reduced.progress().memoryBytes + room
      yield
    }
  }

  /** Ends the progress phase after the current time slice, because the memory is short. */
  giveWay(): void {
    this.#maxMemory = 0
  }

  *#schedule(reduced: ProgressSearch, mayEndCheck: () => boolean): Generator<void, void> {
    const [full, turns] = [this.#full, this.#turns]
    // The head start counts as the first turn.
    for (let allowance = 0; this.#isOpen;) {
      const spent = reduced.effort
      this.isReducing = true
      for (const effort = TURN_GROWTH * spent + 1; reduced.effort < effort && turns.stopped === undefined; yield) {
        if (reduced.run(turns.slice, effort)) return
      }
      const gain = mayEndCheck() ? this.#gainOf(reduced) : 1
      const advantage = Math.min(MAX_ADVANTAGE, Math.max(1, gain / BREAK_EVEN) ** 3)
      allowance += UNREDUCED_TURN_BUDGET / advantage * (reduced.effort - spent)
      while (!turns.isFullOver && turns.stopped === undefined && this.#fullEffort < allowance) {
        this.isReducing = false
        yield* this.#fullUntil(MEASURED_GROWTH * full.reached + 1)
      }
    }
  }

  /** Whether neither a stop nor the full phase has ended the check. The limit on states applies to each phase. */
  get #isOpen(): boolean {
    const { isFullOver, stopped } = this.#turns
    return stopped === undefined && (!isFullOver || this.#full.stopped === "max-states")
  }

  *#fullUntil(states: number): Generator<void, void> {
    const [full, turns] = [this.#full, this.#turns]
    for (; !turns.isFullOver && turns.stopped === undefined && full.reached < states; yield) {
      turns.isFullOver = full.run(turns.slice, states)
    }
  }

  /** Estimates how many times fewer states the reduced graph has, from the levels that both searches have finished. */
  #gainOf({ groups, levels }: ProgressSearch): number {
    if (levels === undefined) {
      // A round that only samples its states has no levels to compare, but it has shown that messages die.
      const permutations = groups.reduce((product, group) => product * factorial(group.length), 1)
      return DEAD_MESSAGE_GAIN * permutations
    }
    const depth = Math.min(levels.length, this.#full.progress().depth)
    if (depth <= 1) return 1
    // States are numbered breadth-first, so the first ID at a depth is the number of states at all lesser depths.
    const fullStates = this.#full.firstAt!(depth)
    const reducedStates = levels[depth - 1]
    return fullStates / reducedStates
  }

  /** The work of the full phase. A cycle check cannot be divided among turns, so it counts as soon as it is near. */
  get #fullEffort(): number {
    const full = this.#full
    return effortOf(full.progress()) * (MEASURED_GROWTH * full.reached < full.nextCheck ? 1 : CYCLE_CHECK)
  }
}
